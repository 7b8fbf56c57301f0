import { kindOf } from '../../engine/faults/fault.js'
import type { Fault } from '../../engine/faults/index.js'
import { InputError } from '../../engine/input/index.js'
import { type RandomStream, RandomStreams } from '../../engine/kernel/index.js'
import { drawPlan, type Plan, type RunResult } from '../run/index.js'
import { run } from '../run/run.js'
import { hostsPrograms } from '../run/programs.js'
import { configure, type Mutant, type Scenario, type ScenarioOptions } from '../scenario/index.js'
import { type Failure, storedPlan } from './failure.js'
import { follower } from './follow-scenario.js'
import { MOST_WORK, workOf } from './work.js'

/** The result of `searchNearby`. @internal */
export interface Nearby {
  /** The number of plans that were run. */
  readonly runs: number
  /** The first run that violated the check of the stored failure; absent if none did. */
  readonly failed?: RunResult
}

const MOST_RUNS = 500
/** A test repeats the search for each stored failure every time, so it gets less work than shrinking. */
const WORK = MOST_WORK / 2
/** The number of seeds whose plans show the faults and operations of a scenario. */
const SAMPLED = 50

/**
 * Runs plans that are similar to the plan of a stored failure, until one violates the same check. A small plan needs exact timing, so a change of the code can
 * hide its bug without fixing it. Other checks are ignored: they may need faults that shrinking has removed. The plans are always the same, and their number is limited by work.
 *
 * @internal
 */
export async function searchNearby(failure: Failure, scenario: Scenario, mutant?: Mutant): Promise<Nearby> {
  const { seed, parameters, violation } = failure
  const stored = storedPlan(failure)
  const parts = scenario.options(configure(scenario, parameters))
  const samples = Array.from({ length: SAMPLED }, (_, seed) => drawPlan(parts, seed))
  const isFair = fairness([stored, ...samples], parts)
  const followed = follower(stored, parts, samples)
  const options = { seed, parameters, outsideModel: true, quiet: true, ...(mutant && { mutant }) }
  let runs = 0
  for (let attempt = 0, work = 0; runs < MOST_RUNS && work < WORK && attempt < 10 * MOST_RUNS; attempt++) {
    const plan = varied(followed(attempt), Math.max(parts.duration, stored.duration ?? 0), attempt)
    if (!isFair(plan)) continue
    const result = await run(scenario, { ...options, plan }).catch(ignoreMisfit)
    if (result === undefined) continue
    runs++
    if (result.violations.some(({ check }) => check === violation.check)) return { runs, failed: result }
    work += workOf(result, hostsPrograms(parts))
  }
  return { runs }
}

/** Ignores a plan that no longer fits the scenario, such as one with a fault after its end. */
function ignoreMisfit(error: unknown): undefined {
  if (error instanceof InputError) return undefined
  throw error
}

/**
 * Returns a test for whether no fault of a plan lasts longer than in the stored plan or in the plans of the scenario. A longer pause, for
 * example, could break a correct lease.
 */
function fairness(known: readonly Plan[], parts: ScenarioOptions): (plan: Plan) => boolean {
  const lengthOf = ({ at, until }: Fault, { duration = parts.duration }: Plan): number =>
    (until ?? duration) - at
  const longest = new Map<string, number>()
  for (const plan of known)
    for (const fault of plan.faults)
      longest.set(kindOf(fault), Math.max(longest.get(kindOf(fault)) ?? 0, lengthOf(fault, plan)))
  // Moving a fault may change its length by a rounding error.
  return (plan) => plan.faults.every((fault) => lengthOf(fault, plan) < longest.get(kindOf(fault))! + 0.01)
}

/**
 * Returns the plan with the same faults and operations in the same order, but with other random decisions, and mostly with other times.
 *
 * @param longest - the duration of the scenario, ms
 */
function varied(plan: Plan, longest: number, attempt: number): Plan {
  const random = new RandomStreams(attempt).get('nearby')
  const { calm, delays, losses, overrides, ...kept } = retimed(plan, longest, random)
  // Decisions name messages by their numbers, and changed code may send more or fewer messages before them.
  const shift = random.chance(0.5) ? 0 : random.int(-2, 4)
  const moved = <T extends { readonly n: number }>(decision: T): T => ({
    ...decision,
    n: Math.max(0, decision.n + (random.chance(0.8) ? shift : 0)),
  })
  return {
    ...kept,
    faults: kept.faults.map((fault) =>
      fault.fault === 'crash' && fault.afterEffects !== undefined
        ? { ...fault, afterEffects: Math.max(1, fault.afterEffects + shift) }
        : fault,
    ),
    chanceOf: attempt,
    ...(calm === true && random.chance(0.5) && { calm }),
    ...(delays && { delays: delays.map(moved) }),
    ...(losses && { losses: losses.map(moved) }),
    ...(overrides && { overrides: overrides.map(moved) }),
  }
}

/** The largest factors by which the times between planned events change. */
const SPREADS = [1, 1.1, 1.5, 3]

/** Changes the times between planned events: all by one factor, as after a change of a time-out, or each by its own. */
function retimed(plan: Plan, longest: number, random: RandomStream): Plan {
  const { faults, operations, duration = longest } = plan
  const spread = random.pick(SPREADS)
  // Larger factors are more frequent, because new code is more often slower than faster.
  const drawFactor = (): number => random.between(1 / spread, spread)
  const common = random.chance(0.5) ? drawFactor() : undefined
  const planned = [...faults, ...operations].map(({ at }) => at)
  const times = new Set([0, ...planned, ...faults.flatMap(({ until }) => until ?? []), duration])
  const moved = new Map<number, number>()
  let [before, now] = [0, 0]
  for (const time of [...times].sort((a, b) => a - b)) {
    now += (time - before) * (common ?? drawFactor())
    // A system may need more time to start.
    if (before === 0 && time > 0 && random.chance(0.25)) now += random.between(0, Math.max(time, 1_000))
    moved.set(time, Math.round(now * 1000) / 1000)
    before = time
  }
  const end = moved.get(duration)! * (random.chance(0.5) ? 1 : random.between(1, 3))
  return {
    ...plan,
    faults: faults.map((fault) => ({
      ...fault,
      at: moved.get(fault.at)!,
      ...(fault.until !== undefined && { until: moved.get(fault.until)! }),
    })),
    operations: operations.map((operation) => ({ ...operation, at: moved.get(operation.at)! })),
    duration: Math.min(longest, Math.ceil(end)),
  }
}
