import { pickStrategies } from '../../run/run-result.js'
import { invalidValue } from '../../../engine/input/index.js'
import { runWithGlobalsPatched } from '../../../engine/kernel/guard/guard.js'
import { realClock } from '../../../engine/kernel/guard/fake-timers.js'
import type { Plan } from '../../run/index.js'
import type { Scenario } from '../../scenario/index.js'
import { upgradeFailure } from '../../../stored/failure.js'
import { readBarePlan } from '../../../stored/plan.js'
import { failureOf, type Failure } from '../failure.js'
import { MAX_WORK } from '../../run/work.js'
import { hasDefaultMessage } from '../../../checks/check/default-message.js'
import { ShrinkAttempts } from './attempts.js'
import type { ShrinkCandidate } from './candidate-runner.js'
import { shrinkUnderWarp } from './long-plan.js'
import { planSize } from './plan-size.js'
import { ShrinkState } from './shrink-state.js'
import { type ShrinkStatus, shrinkAndVerify, STOPPED_STATUS } from './rounds.js'
import { assertFailure } from '../result-arguments.js'
import { checkScenario } from '../../scenario/scenario.js'
import type { Failing, ShrinkOptions, Shrunk, TracedShrinkOptions, TracedShrunk } from './types.js'
import { abbreviateRequests } from './request-text.js'

const MAX_RUNS = 3_000
/**
 * Shrinks the plan of a failing run. It removes faults, operations, nodes and single decisions that the violation does not need, simplifies
 * the rest, and rounds times. A smaller run must violate the same check in the same way. The same failure always shrinks to the same plan,
 * because the default budget is counted in runs and not in time.
 *
 * @returns null if the violation does not occur (any more)
 * @throws InputError if the failure does not fit the scenario
 *
 * @example
 * ```ts
 * import { invariant, scenario } from 'seedbed'
 * import { recordFailure, shrink } from 'seedbed/search'
 * const calm = invariant('calm', () => ({ id, up }) => (up ? undefined : `${id} went down`))
 * const faults = [{ fault: 'crash', node: 'n1', at: 20 }, { fault: 'pause', node: 'n2', at: 5 }]
 * const idle = scenario({ name: 'idle', servers: { count: 3, process: class {} }, faults, duration: 900, checks: [calm] })
 * const { failure } = await shrink(await recordFailure(idle, { seed: 1 }), idle)
 * failure.plan.faults // => [{ fault: 'crash', node: 'n1', at: 10 }]
 * ```
 * @public
 */
export async function shrink(
  failing: Failing,
  scenario: Scenario,
  options: ShrinkOptions = {},
): Promise<Shrunk | null> {
  assertFailure('shrink', failing)
  checkScenario(scenario)
  return (await shrinkTraced(failing, scenario, { ...options, detail: 'events' }))?.shrunk ?? null
}

/** Does the same as `shrink`, and also returns the run of the small failure. @internal */
export async function shrinkTraced(
  failing: Failing,
  scenario: Scenario,
  options: TracedShrinkOptions,
): Promise<TracedShrunk | null> {
  const { seed, parameters, violation } = failing
  const plan = 'seedbed' in failing ? upgradeFailure(failing).plan : readBarePlan(failing.plan)
  if (plan.stretch !== undefined && plan.stretch.pauses !== 'warp') {
    const warped = await shrinkUnderWarp({ ...failing, plan }, scenario, options, shrinkTraced)
    if (warped !== null) return warped
  }
  const { mutant, onRun, runs, shrinkFor, share = shrinkFor === undefined ? 1 : Infinity } = options
  const signal = createDeadlineSignal(options)
  const first = { seed, parameters, plan }
  let reduction: ShrinkState | undefined
  /** Reruns a candidate with a trace, and builds the shrink result. Returns undefined if it failed only in the fast `lean` mode, or only with one check. */
  const record = async (
    current: ShrinkCandidate,
    ending: ShrinkStatus,
    detail = options.detail,
  ): Promise<TracedShrunk | undefined> => {
    const traced = await attempts.traced(current, detail)
    // Pick the violation that matches the original one, since a run may have several. Take it from the traced run, which adds source lines.
    const own = attempts.sameIn(traced)
    if (own === undefined && (attempts.isLean || attempts.screening)) return undefined
    const last = own ?? traced.violations.find(({ check }) => check === violation.check)
    const result = {
      ...traced,
      ...pickStrategies(failing as Partial<Failure>),
      violations: [last ?? reduction?.violation ?? violation],
    }
    const sizes = { before: planSize(plan), after: planSize(current.plan) }
    const doubt = serialiseEvents(current.plan) !== serialiseEvents(plan) &&
      hasDefaultMessage(violation) && { mayBeAnotherBug: true as const }
    const failure = failureOf(result, scenario.name)
    return { shrunk: { failure, ...sizes, ...ending, ...doubt, runs: attempts.runs }, result }
  }
  const attempts: ShrinkAttempts = new ShrinkAttempts({
    scenario,
    mutant,
    parameters,
    violation,
    most: runs ?? MAX_RUNS,
    work: runs === undefined ? MAX_WORK * share : Infinity,
    isRenewable: runs === undefined,
    signal,
    others: options.others,
    onRun: () => {
      const smallest = reduction?.smallest.current ?? first
      const progress = { runs: attempts.runs, size: reduction?.leastSize ?? planSize(plan), smallest }
      return onRun?.(progress, (detail) => record(smallest, STOPPED_STATUS, detail))
    },
  })
  const found = await attempts.begin(first)
  if (found === null) return null
  const shrinking = async (): Promise<TracedShrunk | undefined> => {
    const own = (reduction = new ShrinkState(scenario, mutant, attempts, first, found))
    const reducing = (): Promise<ShrinkStatus> => shrinkAndVerify(own, attempts, runs)
    // For speed, the patches that detect calls such as `Date.now()` stay installed between runs. Real programs modify built-in objects too,
    // so with them each run installs the patches again.
    const ending = await (attempts.isCostly ? reducing() : runWithGlobalsPatched(reducing))
    // A round that was stopped has not confirmed its result.
    if (ending.stopped) await own.confirm()
    attempts.screening = false
    const traced = await record((ending.stopped ? own.smallest : own).current, ending)
    const other = traced && !ending.stopped && (await recordOtherFailure(attempts, scenario.name))
    return other ? { ...traced, shrunk: { ...traced.shrunk, other } } : traced
  }
  const confirmed = await shrinking()
  if (confirmed !== undefined) return confirmed
  // The shrunk plan fails only in the fast mode, where messages are not frozen and a process can mutate one after sending it. Shrink again
  // without that mode.
  attempts.endLeanRuns()
  attempts.renew(1)
  return (await shrinking())!
}

/** Returns the second bug that shrinking has met, if it also occurs in a full run with all checks. */
async function recordOtherFailure(attempts: ShrinkAttempts, name: string): Promise<Failure | undefined> {
  const { other } = attempts
  if (other?.candidate === undefined) return undefined
  const result = await attempts.traced(other.candidate, 'events')
  const violation = result.violations.find(other.isOther)
  return violation && failureOf({ ...result, violations: [violation] }, name)
}

const serialiseEvents = ({ faults, operations }: Plan): string =>
  JSON.stringify(abbreviateRequests({ faults, operations }))

/** Returns a signal that is also aborted when the time limit has passed. @throws InputError for an invalid limit */
function createDeadlineSignal({
  signal,
  shrinkFor,
}: Pick<ShrinkOptions, 'signal' | 'shrinkFor'>): ShrinkOptions['signal'] {
  if (shrinkFor === undefined) return signal
  if (!(typeof shrinkFor === 'number' && shrinkFor > 0))
    throw invalidValue('shrinkFor', 'a positive number of milliseconds', shrinkFor)
  // Only this limit reads the real clock. No run depends on it.
  const end = realClock.now() + shrinkFor
  return {
    get aborted() {
      return signal?.aborted === true || realClock.now() >= end
    },
  }
}
