import { describe, expect, it } from 'vitest'
import { type Mutant, type Plan, run, type Scenario } from 'seedbed'
import { type Failure, failureOf, shrink, type ShrinkOptions } from 'seedbed/search'
import { runCandidate } from '../../../../src/runs/search/shrink/shrink-workers.js'
import { adding, forgetful } from '../broken.js'
import { densePlan, DURATION, elections } from './elections.js'

/** Threads that clone tasks and results, and answer out of order. */
class FakeThreads {
  readonly tasks: unknown[] = []
  mostOpen = 0
  private open = 0

  constructor(
    readonly size: number,
    private readonly scenario: Scenario,
    private readonly mutant?: Mutant,
  ) {}

  hasIdle(): boolean {
    return this.open < this.size
  }

  async run(task: unknown): Promise<unknown> {
    const copy = structuredClone(task)
    const turns = (this.tasks.push(copy) * 7) % 11
    this.mostOpen = Math.max(this.mostOpen, ++this.open)
    const result = await runCandidate(this.scenario, this.mutant, copy)
    for (let i = 0; i < turns; i++) await new Promise((resolve) => setImmediate(resolve))
    this.open--
    return structuredClone(result)
  }
}

async function firstFailure(
  scenario: Scenario,
  options: (seed: number) => { plan?: Plan; mutant?: Mutant },
  after = 0,
): Promise<Failure> {
  for (let seed = 0; ; seed++) {
    const result = await run(scenario, { seed, trace: true, ...options(seed) })
    if (result.verdict === 'fail' && result.virtualMs > after) return failureOf(result, scenario.name)
  }
}

describe('shrinking with worker threads', () => {
  const mutant = forgetful
  const shrunk = async (options: ShrinkOptions): Promise<unknown> =>
    shrink(await firstFailure(adding, () => ({ mutant })), adding, { mutant, ...options })

  it.each([{}, { runs: 25 }, { share: 0.04 }])(
    'gives the same result and progress for any number of workers, with the options %o',
    async (limit) => {
      const course = async (others?: FakeThreads): Promise<unknown[]> => {
        const steps: unknown[] = []
        return [steps, await shrunk({ ...limit, others, onRun: (step) => void steps.push(step) })]
      }
      const alone = await course()
      for (const size of [0, 1, 3]) {
        const others = new FakeThreads(size, adding, mutant)
        expect(await course(others)).toEqual(alone)
        expect(Math.sign(others.tasks.length)).toBe(Math.sign(size))
        expect(others.mostOpen).toBeLessThanOrEqual(size)
      }
    },
  )

  it('gives the same result as one thread for a plan with many faults', { timeout: 600_000 }, async () => {
    const failure = await firstFailure(elections, (seed) => ({ plan: densePlan(seed) }), DURATION / 2)
    const alone = await shrink(failure, elections)
    const others = new FakeThreads(2, elections)
    expect(await shrink(failure, elections, { others })).toEqual(alone)
    expect(others.tasks).not.toEqual([])
  })

  it('continues on the main thread if a worker fails', async () => {
    const others = { hasIdle: () => true, run: () => Promise.reject(new Error('the thread has ended')) }
    expect(await shrunk({ others })).toEqual(await shrunk({}))
  })
})
