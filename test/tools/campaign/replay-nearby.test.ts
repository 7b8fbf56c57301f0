import { expect, it } from 'vitest'
import { at, ensure, type Env, scenario } from 'seedbed'
import { replayNearby } from 'seedbed/campaign'
import { recordFailure, replay } from 'seedbed/search'

/** A server that forgets its count if it crashes before it saves. */
const counter = (savesAfter: number) =>
  scenario({
    name: 'counter',
    servers: {
      count: 1,
      process: (env: Env) => ({
        isLost: env.now() > 0 && env.disk.read('count').length === 0,
        start() {
          if (savesAfter === 0) this.timeout()
          else env.setTimer('save', savesAfter)
        },
        timeout() {
          env.disk.append('count', 1)
          env.disk.flush()
        },
      }),
    },
    faults: ({ random }) => [at(random.int(1, 50)).crash('n1').lasting(5)],
    duration: 100,
    checks: [ensure('keeps-count', ({ n1 }) => !n1.isLost)],
  })
const record = () => recordFailure(counter(60), { seed: 1 })

it('finds the bug that a changed timing hides from the stored plan', async () => {
  const failure = await record()
  const hidden = counter(failure.plan.faults[0].at - 0.5)
  expect((await replay(failure, hidden)).reproduced).toBe(false)
  const nearby = await replayNearby(failure, hidden)
  expect(nearby).toMatchObject({ verdict: 'fail', message: expect.stringContaining('still fails') })
  expect((await replay(nearby.failure!, hidden)).reproduced).toBe(true)
})

it('passes a complete fix, but not an aborted search', async () => {
  const failure = await record()
  const nearby = await replayNearby(failure, counter(0), { deep: false })
  expect([nearby.verdict, nearby.failure, nearby.runs > 20]).toEqual(['pass', undefined, true])
  expect((await replayNearby(failure, counter(0), { signal: { aborted: true } })).verdict).toBe('undecided')
})

it('rejects invalid arguments', async () => {
  await expect(replayNearby({} as never, counter(0))).rejects.toThrow('must be a failure')
  await expect(replayNearby(await record(), counter(0), { dep: 1 } as never)).rejects.toThrow('"deep"')
})
