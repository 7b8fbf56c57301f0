import { describe, expect, it } from 'vitest'
import { type Plan, run, scenario, seconds } from 'seedbed'
import { programs } from 'seedbed/node'

/** Runs one case of the program on each node, and returns what they print. */
async function printed(
  cases: readonly string[],
  seed: number,
  faults: Plan['faults'] = [],
): Promise<unknown[]> {
  const file = '../node/programs/orders-events.mjs'
  const nodes = Object.fromEntries(cases.map((name) => [name, { file, args: [name] }]))
  const servers = programs(nodes, { restartAfter: Infinity })
  const of = scenario({ name: 'loop', servers, duration: seconds(2), checks: [] })
  const { trace } = await run(of, { seed, trace: true, plan: { faults, operations: [] } })
  return [...trace!].flatMap(({ kind, payload }) => (kind === 'log' ? [payload] : []))
}

describe('the event loop of a program', () => {
  it('runs the promises of an ES module before its ticks', async () => {
    expect(await printed(['start'], 0)).toEqual(['promise', 'tick'])
  })

  it.each([0, 1, 2, 3])(
    'runs promises between the last messages of a worker and its exit, seed %i',
    async (seed) => {
      expect(await printed(['worker'], seed)).toEqual(
        ['a', 'b', 'c', 'exit'].flatMap((text) => [text, `promise of ${text}`]),
      )
    },
  )

  it('runs the immediates of input before the timers that a pause has delayed', async () => {
    const pause = { fault: 'pause', node: 'client', at: 100, until: 1000 } as const
    expect(await printed(['server', 'client'], 0, [pause])).toEqual(['data', 'immediate', 'timer'])
  })
})
