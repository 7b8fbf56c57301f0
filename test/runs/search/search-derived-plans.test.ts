// A changed plan is one that the scenario could have drawn: each client keeps the order of its requests, and fixed settings stay.
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  at,
  callers,
  type Check,
  type Env,
  nemesis,
  type Plan,
  run,
  type RunResult,
  scenario,
  services,
  setting,
  workloadOf,
} from 'seedbed'
import { holds, planFor } from 'seedbed/fast-check'
import { drawPlan, shrink } from 'seedbed/search'
import { getExtraFaultContext } from '../../../src/runs/run/further/allowed-faults.js'
import { DescribedRun } from '../../../src/runs/run/further/described-run.js'
import { runPlanVariant } from '../../../src/runs/run/further/survey.js'
import { instantiateScenario } from '../../../src/runs/run/scenario-instance.js'
import { extendPlan } from '../../../src/runs/search/nearby/extend-plan.js'
import { SimilarPlans, type TriedPlan } from '../../../src/runs/search/nearby/similar-plans.js'
import { matchFailurePattern } from '../../../src/runs/search/nearby/failure-pattern.js'

const DURATION = 2_000
const REQUESTS = 12
const CLIENTS = ['c1', 'c2']

const designs = fc.record({
  /** The number of values of the random field of a request. */
  amounts: fc.constantFrom(1, 5, 1_000_000),
  namesClient: fc.boolean(),
  simplifies: fc.boolean(),
  hasNemesis: fc.boolean(),
  /** The time at which the scenario lists its setting, ms. */
  fixedAt: fc.constantFrom(0, 700),
})
type Design = typeof designs extends fc.Arbitrary<infer T> ? T : never

const seeds = fc.nat(200)

/** Selects some requests of each client by their numbers. */
const selections = fc.tuple(
  ...CLIENTS.map(() => fc.uniqueArray(fc.integer({ min: 1, max: REQUESTS - 1 }), { maxLength: 4 })),
)

/** Numbers the requests of each client, and answers each with a setting whose usual value is not the fixed one. */
function numbered({ amounts, namesClient, simplifies, hasNemesis, fixedAt }: Design, checks: Check[] = []) {
  const workload = workloadOf(
    ({ client, n, random }) => ({ n, amount: random.int(1, amounts), ...(namesClient && { client }) }),
    { requests: REQUESTS },
  )
  const simpler = (inputs: readonly any[]) =>
    inputs.some(({ amount }) => amount > 0) ? [inputs.map((one) => ({ ...one, amount: 0 }))] : []
  const fixed = at(fixedAt).fault('setting', { name: 'batch', value: 1 })
  return scenario({
    name: 'numbered',
    servers: services({ store: (env: Env) => ({ serve: () => setting(env, 'batch', [64, 1, 2]) }) }),
    clients: callers('store', { count: 2, workload: { ...workload, ...(simplifies && { simpler }) } }),
    faults: hasNemesis ? [nemesis(), fixed] : [fixed],
    duration: DURATION,
    checks,
  })
}

/** Returns the numbers of a client's requests, with those after the faults. */
const numbersOf = (history: RunResult['history'], client: string): number[] =>
  history.filter(({ process }) => String(process).split('.')[0] === client).map(({ input }: any) => input.n)

function expectOrder(history: RunResult['history']): void {
  for (const client of CLIENTS) {
    const numbers = numbersOf(history, client)
    expect(numbers).toEqual([...new Set(numbers)].sort((a, b) => a - b))
  }
}

function expectSetting({ faults }: Plan): void {
  expect(faults.filter(({ fault }) => fault === 'setting')).toMatchObject([{ name: 'batch', value: 1 }])
}

/** Returns a plan as shrinking leaves it: with few operations, new ids and times, and perhaps exchanged clients and simpler inputs. */
function small(design: Design, origin: number, kept: number[][], isRenamed: boolean) {
  const parts = numbered(design).options({})
  const names = isRenamed && !design.namesClient ? CLIENTS.toReversed() : CLIENTS
  const operations = drawPlan(parts, origin)
    .operations.filter(({ client, input }: any) => kept[CLIENTS.indexOf(client)].includes(input.n))
    .map(({ client, input }: any, i) => ({
      id: i + 1,
      client: names[CLIENTS.indexOf(client)],
      at: 10 * (i + 1),
      input: design.simplifies ? { ...input, amount: 0 } : input,
    }))
  return { faults: [], operations, duration: 200 }
}

describe('derived plans preserve per-client request order and pinned settings', () => {
  it('with the probing strategy', () =>
    fc.assert(
      fc.asyncProperty(designs, seeds, async (design, seed) => {
        const { history, plan } = await run(numbered(design), { seed, strategy: 'probing' })
        expectOrder(history)
        expectSetting(plan)
      }),
      { seed: 1, numRuns: 10 },
    ))

  it('when a stored plan is extended, whichever seed generated its requests', () =>
    fc.assert(
      fc.asyncProperty(
        designs,
        seeds,
        fc.option(seeds, { freq: 2 }),
        selections,
        fc.boolean(),
        async (design, seed, origin, kept, isRenamed) => {
          const subject = () => instantiateScenario(numbered(design), {})
          const stored = small(design, origin ?? seed, kept, isRenamed)
          const { plan } = extendPlan(stored, seed, await getExtraFaultContext(subject()))
          const result = await runPlanVariant({ subject, seed }, plan, false)
          expectOrder(result.history)
          expectSetting(result.plan)
          if (origin !== null || design.amounts === 5) return
          // The search loses no request: each client goes on to the last one.
          for (const id of CLIENTS)
            expect(plan.operations.findLast(({ client }) => client === id)!.input).toHaveProperty(
              'n',
              REQUESTS,
            )
        },
      ),
      { seed: 1, numRuns: 40 },
    ))

  it('in a nearby search, even if the stored plan has another setting value', () =>
    fc.assert(
      fc.asyncProperty(designs, seeds, selections, async (design, seed, kept) => {
        const of = numbered(design)
        const attempt = async (plan: TriedPlan['plan']): Promise<TriedPlan> => {
          const { history, trace, digest } = await run(of, { seed, plan, trace: true })
          expectOrder(history)
          const events = new DescribedRun(trace!)
          return { plan, run: events, digest, ...matchFailurePattern(events, { steps: [], waits: {} }) }
        }
        const faults = [{ fault: 'setting', at: 0, name: 'batch', value: 2 } as const]
        const stored = await attempt({ ...small(design, seed, kept, false), faults })
        const attempts = new SimilarPlans([stored], of.options({}), seed, undefined).attempts()
        let tried: TriedPlan | undefined
        // The plans with a history begin after 120 others.
        for (let i = 0; i < 150; i++) {
          const { value: plan } = attempts.next(tried)
          expectSetting(plan!)
          const isValid = [...plan!.faults, ...plan!.operations].every(({ at }) => at <= plan!.duration)
          tried = isValid ? await attempt(plan!) : undefined
        }
      }),
      { seed: 1, numRuns: 2 },
    ))

  /** Fails once c1 has sent all these requests, in any order. It records the history of each run. */
  const sendsAll = (numbers: number[], histories: RunResult['history'][] = []): Check => ({
    name: 'not-all',
    monitor: () => ({
      end({ history }) {
        histories.push(history)
        const sent = numbersOf(history, 'c1')
        return numbers.every((n) => sent.includes(n))
          ? { verdict: 'fail', message: 'all' }
          : { verdict: 'pass' }
      },
    }),
  })

  it('in each run of shrinking, whatever the times of the requests', () =>
    fc.assert(
      fc.asyncProperty(
        designs,
        seeds,
        fc.uniqueArray(fc.integer({ min: 1, max: REQUESTS + 1 }), { minLength: 2, maxLength: 8 }),
        fc.infiniteStream(fc.integer({ min: 1, max: DURATION / 2 })),
        async (design, seed, needed, times) => {
          const histories: RunResult['history'][] = []
          const of = numbered(design, [sendsAll(needed, histories)])
          const drawn = drawPlan(of.options({}), seed)
          const operations = drawn.operations.map((one) => ({ ...one, at: times.next().value as number }))
          const { plan, violations } = await run(of, { seed, plan: { ...drawn, operations } })
          fc.pre(violations.length > 0)
          const failing = { seed, parameters: {}, plan, violation: violations[0] }
          const shrunk = await shrink(failing, of, { onRun: ({ smallest }) => expectSetting(smallest!.plan) })
          histories.forEach(expectOrder)
          expectSetting(shrunk!.failure.plan)
          expect(shrunk).toMatchObject({ minimal: false, keptOnPurpose: 1 })
        },
      ),
      { seed: 1, numRuns: 2 },
    ))

  it('when fast-check shrinks a trial', async () => {
    const [design] = fc.sample(designs, { seed: 1, numRuns: 1 })
    const trials = planFor(numbered(design, [sendsAll([2, 7])]))
    const { counterexample } = await fc.check(fc.asyncProperty(trials, holds), { seed: 1 })
    expectSetting(counterexample![0].plan)
  })
})
