import { describe, expect, it } from 'vitest'
import { type Env, invariant, nemesis, type Plan, run, scenario } from 'seedbed'
import { failureOf, replay } from 'seedbed/search'
import { searchNearby } from '../../../../src/runs/search/nearby/search.js'

interface Code {
  /** Whether the primary sends its value again until the backup has it. */
  readonly resends?: boolean
  /** Whether it first sends a message that the backup ignores. */
  readonly greets?: boolean
  /** The time at which it sends its value, ms. */
  readonly sendsAt?: number
}

/** A primary that copies a value to its backup. Without `resends`, one lost message loses the value. */
const copying = ({ resends = false, greets = false, sendsAt = 100 }: Code) =>
  scenario({
    name: 'copying',
    servers: {
      count: 2,
      process: (env: Env) => ({
        has: env.id === 'n1',
        start() {
          if (env.id !== 'n1') return
          if (greets) env.send('n2', 'hello')
          env.setTimer('copy', sendsAt)
        },
        timeout() {
          env.send('n2', 'value')
          if (resends) env.setTimer('copy', 20)
        },
        receive(this: { has: boolean }, message: string) {
          this.has ||= message === 'value'
        },
      }),
    },
    faults: nemesis({ only: ['partition', 'loss'] }),
    duration: 2_000,
    checks: [
      {
        name: 'copied',
        fairPhase: 1_000,
        monitor: ({ nodes }) => ({
          waits: () => !nodes[1].process.has,
          end: () =>
            nodes[1].process.has ? { verdict: 'pass' } : { verdict: 'fail', message: 'n2 has no value' },
        }),
      },
    ],
  })

const stored = async (of: ReturnType<typeof copying>, plan: Plan) =>
  failureOf(await run(of, { seed: 0, plan, trace: true }), of.name)

const lostMessage: Plan = { faults: [], operations: [], duration: 200, losses: [{ link: 'n1>n2', n: 0 }] }
const shortCut: Plan = {
  faults: [{ fault: 'partition', shape: 'custom', groups: [['n1'], ['n2']], at: 90, until: 120 }],
  operations: [],
  duration: 130,
}

describe.each([
  ['one more message', lostMessage, { greets: true }],
  ['a later timer', shortCut, { sendsAt: 250 }],
])('searchNearby after a code change (%s)', (_, plan, change) => {
  it('finds the bug with a similar plan although the stored plan now passes', async () => {
    const failure = await stored(copying({}), plan)
    expect((await replay(failure, copying(change))).result.verdict).toBe('pass')
    const { failed, runs } = await searchNearby(failure, copying(change))
    expect(failed?.violations[0].check).toBe('copied')
    expect((await searchNearby(failure, copying(change))).runs).toBe(runs)
  })

  it('finds no failing plan if the bug is fixed', async () => {
    const failure = await stored(copying({}), plan)
    expect(await searchNearby(failure, copying({ ...change, resends: true }))).toMatchObject({
      answer: 'survived',
    })
  })
})

it('searchNearby scales the fault times of a plan when a timer has become longer', async () => {
  const { failed, runs } = await searchNearby(await stored(copying({}), shortCut), copying({ sendsAt: 900 }))
  expect(failed?.plan.faults).toMatchObject([{ at: 810, until: 1080 }])
  expect(runs).toBeLessThan(8)
})

it('searchNearby tries no fault that lasts longer than the scenario allows', async () => {
  const patience = (ms: number) =>
    scenario({
      name: 'patience',
      servers: { count: 1, process: class {} },
      faults: [{ fault: 'crash', node: 'n1', at: 100, until: 200 }],
      duration: 2_000,
      checks: [
        invariant('back-in-time', ({ now }) => {
          let since = 0
          return ({ up, incarnation }) => {
            if (!up) since = now()
            return up && incarnation > 1 && now() - since > ms ? 'n1 was down for too long' : undefined
          }
        }),
      ],
    })
  const failure = failureOf(await run(patience(50), { seed: 0, trace: true }), 'patience')
  expect(await searchNearby(failure, patience(101))).toMatchObject({ answer: 'survived' })
})
