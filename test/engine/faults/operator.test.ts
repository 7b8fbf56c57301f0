import { describe, expect, it } from 'vitest'
import { at, invariant, operator, run, scenario, seconds, type Env } from 'seedbed'
import type { FaultSource } from 'seedbed/faults'
import { failureOf, shrink } from 'seedbed/search'

/** Counts backwards when an operator tells it to. */
class Counter {
  count = 0

  constructor(private readonly env: Env) {}

  start(): void {
    this.env.setTimer('tick', 50)
  }

  timeout(): void {
    this.count++
    this.env.setTimer('tick', 50)
  }

  operate(command: string, given: { readonly by: number }): void {
    if (command === 'take') this.count -= given.by
  }
}

const counters = (faults: readonly FaultSource[]) =>
  scenario({
    name: 'counters',
    servers: { count: 2, process: Counter },
    duration: seconds(2),
    faults,
    checks: [
      invariant<Counter>(
        'never-below-zero',
        () =>
          ({ id, process }) =>
            process !== null && process.count < 0 ? `${id} is at ${process.count}` : undefined,
      ),
    ],
  })

describe('operator commands', () => {
  it('are passed to the operate() method of the process with their arguments', async () => {
    const { verdict, violations, faults } = await run(counters([at(100).operate('n2', 'take', { by: 10 })]), {
      seed: 1,
    })
    expect(verdict).toBe('fail')
    expect(violations[0]).toMatchObject({ node: 'n2', at: 100, message: 'n2 is at -8' })
    expect(faults).toEqual({ 'operate:take': { injected: 1, effective: 1 } })
  })

  it('are deferred while the node is paused, and dropped while it is down', async () => {
    const paused = [at(10).pause('n1').until(200), at(20).operate('n1', 'take', { by: 1 })]
    expect((await run(counters(paused), { seed: 1 })).violations[0]).toMatchObject({ at: 200 })
    const down = [at(10).crash('n1').until(200), at(20).operate('n1', 'take', { by: 1 })]
    expect((await run(counters(down), { seed: 1 })).verdict).toBe('pass')
  })

  it('are generated from the seed, and shrinking keeps the one that a failure needs', async () => {
    const taking = scenario({
      name: 'taking',
      servers: { count: 2, process: Counter },
      duration: seconds(2),
      faults: operator({
        every: [100, 300],
        gives: ({ random, servers }) => ({
          node: random.pick(servers),
          command: 'take',
          given: { by: random.int(5, 30) },
        }),
      }),
      checks: [
        invariant<Counter>(
          'never-below-zero',
          () =>
            ({ process }) =>
              process !== null && process.count < 0 ? 'below' : undefined,
        ),
      ],
    })
    const found = await run(taking, { seed: 3, trace: true })
    expect(found.verdict).toBe('fail')
    expect(found.plan.faults.length).toBeGreaterThan(3)
    const shrunk = await shrink(failureOf(found, 'taking'), taking)
    expect(shrunk!.failure.plan.faults).toMatchObject([{ fault: 'operate', command: 'take' }])
  })

  it('are rejected if the process has no operate() method, or their interval is invalid', async () => {
    class Deaf {}
    const deaf = scenario({
      name: 'deaf',
      servers: { count: 1, process: Deaf },
      duration: seconds(1),
      faults: [at(5).operate('n1', 'repair')],
      checks: [],
    })
    await expect(run(deaf, { seed: 1 })).rejects.toThrow(
      '"repair" is a command for n1, whose process has no method `operate`',
    )
    expect(() => operator({ every: [5, 1], gives: () => ({ node: 'n1', command: 'x' }) })).toThrow(
      'operator.every',
    )
  })
})
