import { expect, it } from 'vitest'
import { run, type Plan } from 'seedbed'
import { small } from './small.js'

it('a result names the delays, losses and overrides of its plan that had no effect', async () => {
  const { plan, trace } = await run(small, { seed: 1, trace: true })
  const runWith = async (changes: Partial<Plan>) =>
    (await run(small, { seed: 1, plan: { ...plan, ...changes }, outsideModel: true })).unused
  const link = 'c1>n1'
  const stream = `link/${link}/latency`
  const never = 1_000_000
  expect(await runWith({})).toBeUndefined()
  expect(
    await runWith({
      delays: [0, never].map((n) => ({ link, n, ms: 1 })),
      losses: [1, never].map((n) => ({ link, n })),
      overrides: [0, never].map((n) => ({ stream, n, value: 0.5 })),
    }),
  ).toEqual({
    delays: [{ link, n: never, ms: 1 }],
    losses: [{ link, n: never }],
    overrides: [{ stream, n: never, value: 0.5 }],
  })

  // Faults end after the duration of the plan. Messages that are sent later are neither delayed nor lost.
  const first = [...trace!].find(({ kind, node, peer }) => kind === 'send' && `${node}>${peer}` === link)!
  const losses = [{ link, n: first.n! }]
  const faults = plan.faults.filter(({ at, until = at }) => until < first.at)
  expect(await runWith({ faults, duration: first.at + 1, losses })).toBeUndefined()
  expect(await runWith({ faults, duration: first.at, losses })).toEqual({ losses })
})
