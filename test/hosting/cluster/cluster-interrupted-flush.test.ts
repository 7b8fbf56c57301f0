import { describe, expect, it } from 'vitest'
import { Durable, type Env, run, scenario, type Servers } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { atMostOnce } from 'seedbed/check'
import type { Fault } from 'seedbed/faults'
import { cluster } from 'seedbed/node'

type Step = 'save' | 'note'

/** Each start issues one number after 100 ms, with these steps. */
const createProcess = (steps: readonly Step[]): Servers => ({
  count: 1,
  process: (env: Env) => ({
    start: () => env.setTimer('issue', 100),
    timeout() {
      const last = new Durable<number>(env, 'last', 0)
      const n = last.value + 1
      for (const step of steps)
        if (step === 'save') last.set(n)
        else env.note('issued', n)
    },
  }),
})

const createMember = (steps: readonly Step[]): Servers =>
  cluster(
    ({ store, note }) => {
      setTimeout(() => {
        const n = Number(store.get('last') ?? 0) + 1
        for (const step of steps)
          if (step === 'save') store.set('last', n)
          else note('issued', n)
      }, 100)
    },
    { count: 1 },
  )

const faults: Fault[] = [
  { at: 50, fault: 'disk-slow', node: 'n1', by: 50 },
  { at: 120, until: 130, fault: 'crash', node: 'n1' },
  { at: 250, until: 260, fault: 'crash', node: 'n1' },
]

describe.each([
  ['process', createProcess],
  ['member', createMember],
])('a %s that crashes twice during a slow flush', (_, create) => {
  const issuer = (...steps: Step[]) =>
    scenario({
      name: 'issuer',
      servers: create(steps),
      faults,
      duration: 600,
      checks: [atMostOnce('issued', (n: number) => n)],
    })

  it('discards the note() call after the interrupted flush, so no duplicate is reported', async () => {
    expect((await judgeCampaign(issuer('save', 'note'), { seeds: 2 })).verdict).toBe('pass')
  })

  it.each<[string, Step[]]>([
    ['before the flush', ['note', 'save']],
    ['twice after a completed flush', ['save', 'note', 'note']],
  ])('still violates atMostOnce if it calls note() %s', async (_when, steps) => {
    expect((await run(issuer(...steps), { seed: 1 })).violations).toMatchObject([
      { check: 'issued-at-most-once' },
    ])
  })
})
