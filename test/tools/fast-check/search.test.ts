// @module-tag long
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type ClientEnv, type Env, invariant, nemesis, run, scenario, workloadOf } from 'seedbed'
import { holds, passes, planFor, Trial, workloadFor } from 'seedbed/fast-check'
import { describePlan, drawPlan } from 'seedbed/search'

/** Keeps a sum in memory only. */
class Account {
  sum = 0
  receive({ add }: { add: number }): void {
    this.sum += add
  }
}

class Payer {
  constructor(private readonly env: ClientEnv & Env) {}
  invoke(input: { add: number }): void {
    this.env.send('n1', input)
    this.env.ok()
  }
}

const keepsLargeSums = invariant<Account>('keeps-large-sums', () => {
  let most = 0
  return ({ id, process }) => {
    if (id !== 'n1' || process === null) return false
    most = Math.max(most, process.sum)
    return most >= 50 && process.sum < most && 'the sum is lost'
  }
})

const bank = scenario({
  name: 'bank',
  servers: { count: 3, process: Account },
  clients: { count: 2, process: Payer, workload: workloadOf(() => ({ add: 30 }), { requests: 5 }) },
  faults: nemesis(),
  duration: 1_000,
  checks: [keepsLargeSums],
})

const workload = fc.array(fc.record({ add: fc.nat(100) }), { minLength: 2 })
const inputsOf = ({ plan }: Trial): { add: number }[] =>
  plan.operations.map(({ input }) => input as { add: number })

/** Returns the counterexample of a property, after checking that its seed and path give it again with one call. */
async function replayed<T>(property: fc.IAsyncProperty<T>, seed: number): Promise<T> {
  const found = await fc.check(property, { seed, numRuns: 300 })
  expect(found.failed).toBe(true)
  const again = await fc.check(property, { seed, path: found.counterexamplePath!, endOnFailure: true })
  expect([again.numRuns, fc.stringify(again.counterexample)]).toEqual([1, fc.stringify(found.counterexample)])
  return found.counterexample!
}

describe('a drawn trial', () => {
  it('has the run that the command has for its seed, and then its whole plan', async () => {
    const strategies = new Set<string | undefined>()
    for (const trial of fc.sample(planFor(bank), { seed: 1, numRuns: 60 })) {
      const { digest, plan, strategy, verdict } = await run(bank, { seed: trial.seed })
      expect(fc.stringify(trial)).toContain('not yet run')
      expect([(await trial.run()).digest, trial.plan, (await trial.run()).digest]).toEqual([
        digest,
        plan,
        digest,
      ])
      const isHeld = await holds(trial).then(
        () => true,
        () => false,
      )
      expect([isHeld, await passes(trial)]).toEqual([verdict === 'pass', verdict === 'pass'])
      strategies.add(strategy)
    }
    expect([...strategies]).toEqual(expect.arrayContaining(['swarm', 'rounds', 'storm', 'probing']))
  })

  it('keeps a plan that is read before or during its first run', async () => {
    for (const [i, trial] of fc.sample(planFor(bank), { seed: 1, numRuns: 10 }).entries()) {
      const running = i % 2 === 0 ? trial.run() : undefined
      const { seed, plan } = { ...trial }
      expect(plan).toEqual(drawPlan(bank.options({}), seed))
      expect((await (running ?? trial.run())).plan).toEqual(plan)
    }
  })
})

describe.each([1, 2, 3])('a counterexample of seed %i shrinks and replays', (seed) => {
  it('for the checks of the scenario', async () => {
    const [trial] = await replayed(fc.asyncProperty(planFor(bank), holds), seed)
    expect([trial.plan.faults.length, trial.plan.operations.length]).toEqual([1, 2])
    expect(fc.stringify(trial)).toContain(describePlan(trial.plan).join('\n  '))
  })

  it('for a property of the user, between other arbitraries', async () => {
    const property = fc.asyncProperty(fc.nat(), planFor(bank), fc.nat(), async (a, trial, b) => {
      const { plan } = await trial.run()
      return a < 3 || b < 7 || plan.faults.length < 4
    })
    const [a, { plan }, b] = await replayed(property, seed)
    expect([a, plan.faults.length, plan.operations.length, b]).toEqual([3, 4, 0, 7])
  })

  it('for a property that only reads the plan, or ignores the trial', async () => {
    const [{ plan }] = await replayed(
      fc.asyncProperty(planFor(bank), (trial) => Promise.resolve(trial.plan.faults.length < 2)),
      seed,
    )
    expect(plan.faults).toHaveLength(2)
    await replayed(
      fc.asyncProperty(planFor(bank), () => Promise.resolve(false)),
      seed,
    )
  })

  it('for a workload of the user, within the limits of its arbitrary', async () => {
    const [trial] = await replayed(fc.asyncProperty(planFor(bank, {}, { workload }), holds), seed)
    expect(trial.plan.faults).toHaveLength(1)
    expect(inputsOf(trial).length).toBeGreaterThanOrEqual(2)
    expect(inputsOf(trial).reduce((sum, { add }) => sum + add, 0)).toBe(50)
  })

  it('as an example', async () => {
    const property = fc.asyncProperty(planFor(bank), holds)
    const [large] = (await fc.check(property, { seed, endOnFailure: true })).counterexample!
    const { numRuns, counterexample } = await fc.check(property, {
      examples: [[new Trial(bank, large.seed, {}, large.plan)]],
    })
    expect([numRuns, counterexample![0].plan.operations.length]).toEqual([1, 2])
  })
})

describe('a workload of the user', () => {
  it('is planned in its order by every strategy', async () => {
    const inputs = Array.from({ length: 80 }, (_, add) => ({ add }))
    for (const arbitrary of [planFor, workloadFor])
      for (const trial of fc.sample(arbitrary(bank, {}, { workload: fc.constant(inputs) }), {
        seed: 1,
        numRuns: 40,
      })) {
        await trial.run()
        expect(inputsOf(trial)).toEqual(inputs)
      }
  })

  it.each([
    [{ workload: 3 }, 'workload must be a fast-check arbitrary, such as fc.array(…), but got 3'],
    [{ workload: fc.constant(3) }, 'generates arrays of inputs, but got 3'],
    [{ worklod: workload }, 'did you mean "workload"?'],
  ])('is rejected if it is invalid: %#', (options, message) => {
    expect(() => fc.sample(planFor(bank, {}, options as never), 1)).toThrow(message)
  })

  it('needs clients', () => {
    const idle = scenario({ name: 'idle', servers: { count: 1, process: Account }, duration: 10, checks: [] })
    expect(() => planFor(idle, {}, { workload })).toThrow('workload: "idle" has no clients')
  })
})
