import type { Violation } from '../../checks/check/index.js'
import { isObject } from '../../engine/input/index.js'
import { drawPlan, type Plan, type RunResult } from '../run/index.js'
import { simulate } from '../run/simulate.js'
import type { Mutant, Scenario, ScenarioOptions } from '../scenario/index.js'
import { run, type RunOptions } from '../run/run.js'
import { partingOf, type TraceEvent } from '../../engine/trace/index.js'
import { upgradeFailure } from '../../stored/failure.js'
import { validateFailure, type Failure } from './failure.js'
import { excuseIdleChecks, hasCheck } from './idle-checks.js'
import { instantiateScenario } from '../run/scenario-instance.js'
import type { OnStep } from '../run/simulation-options.js'
import { assertFailure } from './result-arguments.js'
import { checkScenario } from '../scenario/scenario.js'
import { applyGaps } from './verdict.js'

/** The result of running a failure again. @public */
export interface Replay {
  readonly result: RunResult
  /** Whether the same check was violated, or the run was undecided again. */
  readonly reproduced: boolean
  /** The violation of the same check, if it occurs only when the run goes on after the violations of other checks. */
  readonly later?: Violation
  /** Whether exactly the same events happened. */
  readonly sameDigest: boolean
  /** The first event that differs, as it is in the new run. The event is undefined if the new run ended earlier. */
  readonly divergence?: { readonly index: number; readonly event: TraceEvent | undefined }
}

/**
 * Runs a failure's plan again, and returns whether it fails in the same way. If the violated check now holds, other checks that have
 * nothing to judge do not make the run undecided.
 *
 * @param mutant - the mutant with which the failure was found; omit it to test whether the correct protocol passes
 * @throws InputError if the failure does not fit the scenario
 * @public
 */
export async function replay(failure: Failure, scenario: Scenario, mutant?: Mutant): Promise<Replay> {
  assertFailure('replay', failure)
  checkScenario(scenario)
  const first = await replayOnce(failure, scenario, mutant)
  const plan = first.sameDigest
    ? undefined
    : withDrawnKeyOrder(failure, scenario.options(first.result.parameters))
  const second = plan && (await replayOnce({ ...failure, plan }, scenario, mutant))
  return second?.sameDigest === true ? second : first
}

/**
 * Restores the scenario's key order in a plan's requests and commands; undefined if the order is already the same. A digest
 * depends on that order, and some tools sort the keys of JSON.
 */
function withDrawnKeyOrder({ plan, seed }: Failure, parts: ScenarioOptions): Plan | undefined {
  const orders = new Map<string, string[]>()
  const setOf = (value: object): string => Object.keys(value).sort().join()
  const learn = (value: unknown): void => {
    if (isObject(value)) orders.set(setOf(value), Object.keys(value))
    if (typeof value === 'object' && value !== null) Object.values(value).forEach(learn)
  }
  const { faults, operations } = drawPlan(parts, seed)
  // Only nested values matter: the key order of the fault or operation itself has no effect.
  for (const item of [...faults, ...operations]) Object.values(item).forEach(learn)
  const text = JSON.stringify(plan, (_, value: unknown) => {
    const keys = isObject(value) && orders.get(setOf(value))
    return keys ? Object.fromEntries(keys.map((key) => [key, value[key]])) : value
  })
  return text === JSON.stringify(plan) ? undefined : (JSON.parse(text) as Plan)
}

/** Runs a plan quietly with a trace, and calls a function before each step. @internal */
export const runInSteps = (
  scenario: Scenario,
  input: Pick<Failure, 'seed' | 'parameters' | 'plan'> & { readonly mutant?: Mutant },
  onStep: OnStep,
  { snapshots = true }: { readonly snapshots?: boolean } = {},
): Promise<RunResult> =>
  simulate(instantiateScenario(scenario, input), input.plan, input.seed, {
    outsideModel: true,
    quiet: true,
    trace: true,
    snapshots,
    onStep,
  })

/** Runs the plan as it is. With `onStep`, each handler runs only once, as a debugger needs it. @internal */
export async function replayOnce(
  failure: Failure,
  scenario: Scenario,
  mutant?: Mutant,
  onStep?: OnStep,
): Promise<Replay> {
  validateFailure(failure, scenario)
  const { seed, parameters, violation, digest, trail } = failure
  const options = {
    seed,
    parameters,
    plan: upgradeFailure(failure).plan,
    outsideModel: true,
    ...(mutant && { mutant }),
  }
  const subject = instantiateScenario(scenario, options)
  const plain = await simulate(subject, options.plan, seed, { outsideModel: true, trace: true, onStep })
  // If the check has a new name, it may be among those that had nothing to judge.
  const result = hasCheck(subject.parts, violation.check) ? excuseIdleChecks(plain, violation.check) : plain
  // Failures that a test stores have no per-event hashes (`trail`).
  const index = trail === '' ? undefined : partingOf(trail, result.trace!.trail.toString())
  const isSame =
    failure.verdict === 'undecided'
      ? result.verdict === 'undecided'
      : result.violations.some(({ check }) => check === violation.check)
  const later =
    isSame || onStep ? undefined : await findMaskedViolation(violation.check, result, scenario, options)
  const replayed = {
    result: applyGaps(result, subject.parts.untested),
    reproduced: isSame || later !== undefined,
    sameDigest: result.digest === digest,
    ...(later && { later }),
  }
  if (index === undefined) return replayed
  const event = index < result.trace!.length ? result.trace!.get(index) : undefined
  return { ...replayed, divergence: { index, event } }
}

/**
 * If another check ended a replay early, reruns it with only the originally violated check, and returns that check's violation. A check
 * that was added since the failure was stored may detect the same bug sooner, and so hide it.
 */
async function findMaskedViolation(
  recorded: string,
  { violations, parameters }: RunResult,
  scenario: Scenario,
  options: RunOptions,
): Promise<Violation | undefined> {
  const { checks } = scenario.options(parameters)
  const endedEarly = violations.some(
    ({ check, at }) => at !== undefined && checks.some(({ name }) => name === check),
  )
  if (!endedEarly) return undefined
  const withOneCheck: Scenario['options'] = (given) => {
    const parts = scenario.options(given)
    // The other checks keep their recovery phases, so that the run stays the same.
    return {
      ...parts,
      checks: parts.checks.map((check) =>
        check.name === recorded ? check : { ...check, monitor: () => ({}) },
      ),
    }
  }
  const again = await run({ ...scenario, options: withOneCheck }, { ...options, quiet: true })
  return again.violations.find(({ check }) => check === recorded)
}
