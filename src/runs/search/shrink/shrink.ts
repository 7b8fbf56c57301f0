import type { Violation } from '../../../checks/check/index.js'
import type { Fault } from '../../../engine/faults/index.js'
import { GO_TEST } from '../../../engine/faults/kinds/settings.js'
import { InputError, shown } from '../../../engine/input/index.js'
import { keepingTraps } from '../../../engine/kernel/guard/guard.js'
import { hostGlobals } from '../../../engine/kernel/guard/host.js'
import type { Plan, RunResult } from '../../run/index.js'
import type { Mutant, Parameters, Scenario } from '../../scenario/index.js'
import { failureOf, type Failure, storedPlan } from '../failure.js'
import { MOST_WORK } from '../work.js'
import { givesNoReason } from '../../../checks/check/no-reason.js'
import { Attempts } from './attempts.js'
import { countNeedless } from './needless.js'
import type { Candidate } from './judge.js'
import type { Others } from './other-threads.js'
import { cutAfter, isLong, largePieces, largePiecesOfPrograms, withMoreTime } from './passes/large-pieces.js'
import { onlyCauses } from './passes/causes.js'
import { calmer, fewerDecisions, fewerSplits, reseed } from './passes/decisions.js'
import { fewerLinesWithDelays } from './passes/go-delays.js'
import { withoutIdleEvents } from './passes/idle-events.js'
import { bisectCrowd, fewerNodes, plainNames, smallerCrowd } from './passes/nodes.js'
import { joinFaults, simplifyFaults, simplifyOperations } from './passes/simplify.js'
import { moveCloser, roundTimes } from './passes/times.js'
import { planSize, type PlanSize } from './plan-size.js'
import { LISTS, Reduction } from './reduction.js'
import { withDefiniteFaults } from './walk/definite.js'
import { isByChance } from './walk/link-faults.js'
import { isReadable, Walk } from './walk/walk.js'

/** The failure to shrink: a failure from a file, or the fields that determine the run. @public */
export interface Failing {
  readonly seed: number
  readonly parameters: Parameters
  readonly plan: Plan
  readonly violation: Violation
}

/** The progress of shrinking. @public */
export interface ShrinkProgress {
  /** The number of attempts so far. */
  readonly runs: number
  /** The size of the smallest failing plan so far. */
  readonly size: PlanSize
  /** The smallest failing plan, with its seed and parameters. */
  readonly smallest?: Pick<Failing, 'seed' | 'parameters' | 'plan'>
}

/** Options of `shrink`. @public */
export interface ShrinkOptions {
  /** The mutant with which the failure was found. */
  readonly mutant?: Mutant | undefined
  /** The maximum number of runs. Default: 3,000; fewer if runs are long or start large programs, and up to 24,000 if a plan with short runs stays large. */
  readonly runs?: number
  /**
   * The time limit, ms of real time. It replaces the default limit of work. The result is the smallest plan so far, which then depends on the
   * speed of the machine. Default: none.
   */
  readonly shrinkFor?: number
  /** Called after each attempt, and awaited. */
  readonly onRun?: (progress: ShrinkProgress) => void | Promise<void>
  /** Cancels the work, with the smallest plan so far. It is read before each run. For a time limit, use `shrinkFor`. */
  readonly signal?: { readonly aborted: boolean }
  /** Further threads that run candidates. The result is the same for any number of them. @internal */
  readonly others?: Others | undefined
}

/** The result of shrinking. @public */
export interface Shrunk {
  /** The small failure, which can be saved in a file and replayed. */
  readonly failure: Failure
  readonly before: PlanSize
  readonly after: PlanSize
  /** Whether no single fault, operation, delay or override can be removed without losing the violation. Each removal was tried. */
  readonly minimal: boolean
  /**
   * The number of parts that the violation does not need, and that stay on purpose; absent if there are none. An operator's command stays with the rest of
   * its task, and with a mutant, a part stays if the correct protocol fails without it.
   */
  readonly keptOnPurpose?: number
  /** Set if the check gives no reason, such as a condition that returns only `false`. The small plan may then show another bug than the original one. */
  readonly mayBeAnotherBug?: true
  /** Whether the budget of runs was used up before everything had been tried. If not, shrinking the small failure again changes nothing. */
  readonly exhausted: boolean
  /** Whether `shrinkFor` or `signal` ended the work before everything had been tried. Shrinking the small failure again continues the work. */
  readonly stopped: boolean
  /** The number of runs. */
  readonly runs: number
}

const MOST_RUNS = 3_000
/** The share of the remaining runs that a round may use to remove events. The rest is for simplifying the remaining ones. */
const SHARE = 0.8

type Ending = Pick<Shrunk, 'minimal' | 'exhausted' | 'stopped' | 'keptOnPurpose'>

const STOPPED: Ending = { minimal: false, exhausted: true, stopped: true }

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
  return (await shrinkTraced(failing, scenario, { ...options, detail: 'events' }))?.shrunk ?? null
}

/** A small failure, and its run with a trace. The run has only the violation of the failure. @internal */
export interface TracedShrunk {
  readonly shrunk: Shrunk
  readonly result: RunResult
}

/** Options of `shrinkTraced`. @internal */
export interface TracedShrinkOptions extends Omit<ShrinkOptions, 'onRun'> {
  /** The share of the default work that may be done, if `runs` is not given. Default: 1. */
  readonly share?: number
  /** Whether the trace of the result has only the events, or also what a report needs. */
  readonly detail: 'events' | 'trace'
  /** @param record - returns the result that shrinking would have if it were stopped now. This may cost a run */
  readonly onRun?: (
    progress: ShrinkProgress,
    record: (detail: 'events' | 'trace') => Promise<TracedShrunk | undefined>,
  ) => void | Promise<void>
}

/** Does the same as `shrink`, and also returns the run of the small failure. @internal */
export async function shrinkTraced(
  failing: Failing,
  scenario: Scenario,
  options: TracedShrinkOptions,
): Promise<TracedShrunk | null> {
  const { seed, parameters, violation } = failing
  const plan = 'seedbed' in failing ? storedPlan(failing) : failing.plan
  const { mutant, onRun, runs, shrinkFor, share = shrinkFor === undefined ? 1 : Infinity } = options
  const signal = signalOf(options)
  const first = { seed, parameters, plan }
  let reduction: Reduction | undefined
  /** Returns undefined if only a lean run of the candidate has the violation. */
  const record = async (
    current: Candidate,
    ending: Ending,
    detail = options.detail,
  ): Promise<TracedShrunk | undefined> => {
    const traced = await attempts.traced(current, detail)
    // A run may have several violations at its end. The run with a trace also contains the line of a failed call.
    const own = attempts.sameIn(traced)
    if (own === undefined && attempts.isLean) return undefined
    const last = own ?? traced.violations.find(({ check }) => check === violation.check)
    const result = {
      ...traced,
      ...('strategy' in failing && { strategy: failing.strategy as string }),
      violations: [last ?? reduction?.violation ?? violation],
    }
    const sizes = { before: planSize(plan), after: planSize(current.plan) }
    const doubt = eventsText(current.plan) !== eventsText(plan) &&
      givesNoReason(violation) && { mayBeAnotherBug: true as const }
    const failure = failureOf(result, scenario.name)
    return { shrunk: { failure, ...sizes, ...ending, ...doubt, runs: attempts.runs }, result }
  }
  const attempts: Attempts = new Attempts({
    scenario,
    mutant,
    parameters,
    violation,
    most: runs ?? MOST_RUNS,
    work: runs === undefined ? MOST_WORK * share : Infinity,
    isRenewable: runs === undefined,
    signal,
    others: options.others,
    onRun: () => {
      const smallest = reduction?.smallest.current ?? first
      const progress = { runs: attempts.runs, size: planSize(smallest.plan), smallest }
      return onRun?.(progress, (detail) => record(smallest, STOPPED, detail))
    },
  })
  const found = await attempts.begin(first)
  if (found === null) return null
  const shrinking = async (): Promise<TracedShrunk | undefined> => {
    const own = (reduction = new Reduction(scenario, mutant, attempts, first, found))
    const reducing = (): Promise<Ending> => reduceAndProve(own, attempts, runs)
    // Programs change built-in objects, so each of their runs installs its own traps.
    const ending = await (attempts.isCostly ? reducing() : keepingTraps(reducing))
    return record((ending.stopped ? own.smallest : own).current, ending)
  }
  const confirmed = await shrinking()
  if (confirmed !== undefined) return confirmed
  // A process has changed what it had sent, which only a full run prevents.
  attempts.endLeanRuns()
  attempts.renew(1)
  return (await shrinking())!
}

const eventsText = ({ faults, operations }: Plan): string => JSON.stringify([faults, operations])

/** Shrinks the plan. It counts as minimal only after a full run without each of its parts. */
async function reduceAndProve(reduction: Reduction, attempts: Attempts, runs = Infinity): Promise<Ending> {
  if (reduction.violation.check === GO_TEST.check) {
    const ofLines = await fewerLinesWithDelays(reduction, attempts)
    return { ...ofLines, minimal: ofLines.minimal && (await countNeedless(reduction, attempts)) === 0 }
  }
  const ending = await (runs < FEWEST_RUNS_OF_WALK ? reduceFully : reduce)(reduction, attempts)
  return proved(ending, reduction, attempts)
}

async function proved(ending: Ending, reduction: Reduction, attempts: Attempts): Promise<Ending> {
  if (!ending.minimal) return ending
  const needless = await countNeedless(reduction, attempts)
  if (needless === undefined) return STOPPED
  if (needless === 0) return ending
  if (!attempts.isLean || !(await attempts.failsInFull(reduction.current)))
    return { ...ending, minimal: false, keptOnPurpose: needless }
  // Only lean runs may need these parts.
  attempts.endLeanRuns()
  attempts.renew(1)
  return proved(await reduceFully(reduction, attempts, false), reduction, attempts)
}

/** Returns a signal that is also aborted when the time limit has passed. @throws InputError for an invalid limit */
function signalOf({
  signal,
  shrinkFor,
}: Pick<ShrinkOptions, 'signal' | 'shrinkFor'>): ShrinkOptions['signal'] {
  if (shrinkFor === undefined) return signal
  if (!(typeof shrinkFor === 'number' && shrinkFor > 0))
    throw new InputError('shrinkFor', `${shown(shrinkFor)} is not a number of ms above 0`)
  // Only this limit reads the real clock. No run depends on it.
  const end = hostGlobals.performance.now() + shrinkFor
  return {
    get aborted() {
      return signal?.aborted === true || hostGlobals.performance.now() >= end
    },
  }
}

/** The largest number of faults in a plan that is not dense. */
const SPARSE = 24
/** The share of the budget of the rounds that a dense plan gets before a walk. */
const QUICK_PASS_SHARE = 0.15
/** The budgets of the first walk and of a second one, as multiples of the budget of the rounds. */
const WALKS = [3, 2]
/** The smallest limit of runs that is enough for a walk. */
const FEWEST_RUNS_OF_WALK = 1_000
/** The most work of one run with which a walk takes enough steps to pay. */
const MOST_WORK_FOR_WALK = 6_000

/** Returns whether a plan has many faults, or one that strikes messages by chance for nearly the whole run. */
function hasDensePlan({ plan, duration }: Reduction): boolean {
  const isStorm = (fault: Fault): boolean =>
    isByChance(fault) && (fault.until ?? duration) - fault.at >= 0.9 * duration
  return plan.faults.length > SPARSE || plan.faults.some(isStorm)
}

/** Shrinks in rounds. If they leave a large plan whose runs are cheap, a walk makes it small, and further rounds tidy the result. */
async function reduce(reduction: Reduction, attempts: Attempts): Promise<Ending> {
  const mayWalk = (): boolean =>
    !attempts.isCostly && attempts.workOfFailure <= MOST_WORK_FOR_WALK && !attempts.stopped
  const isDense = mayWalk() && hasDensePlan(reduction)
  const { plan: whole } = reduction
  if (isDense) await quickPass(reduction, attempts)
  const skipsRounds = isDense && mayWalk() && !isReadable(reduction.plan)
  let ending = skipsRounds ? undefined : await reduceFully(reduction, attempts)
  const isSmall = async (): Promise<boolean> =>
    isReadable(isDense ? await withDefiniteFaults(reduction, attempts) : reduction.plan)
  for (const factor of WALKS) {
    if (ending !== undefined && (!mayWalk() || (await isSmall()))) return ending
    const before = reduction.plan
    attempts.renew(factor)
    // Rounds may remove and rename nodes. A glance does not, so the whole plan still says which faults are possible.
    await new Walk(reduction, attempts, ending ? before : whole, isDense ? MOST_WORK : MOST_WORK / 4).run()
    if (ending !== undefined && reduction.plan === before && !attempts.stopped) return ending
    attempts.renew(1)
    ending = await (reduction.plan === before ? reduceFully : tidy)(reduction, attempts)
  }
  // Another walk may make a large plan smaller.
  return isReadable(reduction.plan) ? ending! : { ...ending!, exhausted: true }
}

/** Shrinks the result of a walk in rounds. A walk has chosen its seed from thousands, so other seeds rarely help, and are tried only at the end. */
async function tidy(reduction: Reduction, attempts: Attempts): Promise<Ending> {
  for (;;) {
    const ending = await reduceFully(reduction, attempts, false)
    const { steps } = reduction
    if (isReadable(reduction.plan)) await reseed(reduction)
    if (attempts.stopped) return STOPPED
    if (reduction.steps === steps) return ending
  }
}

/** Spends a small share of the budget on removals. That is enough for a failure that needs only a few of its many faults. */
async function quickPass(reduction: Reduction, attempts: Attempts): Promise<void> {
  attempts.grant(QUICK_PASS_SHARE)
  await attempts.screenIfUseful(reduction.current)
  await onlyCauses(reduction, attempts)
  await largePieces(reduction)
  await fewerEvents(reduction)
}

/** The share of the budget that is added for idle events if the rounds have used it up. */
const IDLE_SHARE = 0.25

/**
 * Shrinks in rounds, and then removes idle events. These come last, because a plan without overrides is easier to read. Programs keep theirs,
 * because their runs take seconds.
 *
 * @param reseeds - whether removals are also tried with other seeds
 */
async function reduceFully(reduction: Reduction, attempts: Attempts, reseeds = true): Promise<Ending> {
  for (let turn = 0; ; turn++) {
    const ending = await inRounds(reduction, attempts, reseeds)
    if (ending.stopped || attempts.isCostly || isLong(reduction.plan)) return ending
    if (turn === 0 && ending.exhausted) attempts.renew(IDLE_SHARE)
    const { steps } = reduction
    const { refused } = attempts
    await withoutIdleEvents(reduction, attempts)
    if (attempts.stopped) return STOPPED
    if (reduction.steps === steps)
      return { ...ending, exhausted: ending.exhausted || attempts.refused > refused }
  }
}

/**
 * Repeats rounds until one finds nothing smaller, or until the budget is used up. Shrinking the result again would therefore find nothing
 * either. Candidates are screened if that saves work. At the end of each round, every single removal is tried without screening, so all
 * checks judge it.
 */
async function inRounds(reduction: Reduction, attempts: Attempts, reseeds: boolean): Promise<Ending> {
  for (;;) {
    const { steps } = reduction
    const { refused, runs } = attempts
    await round(reduction, attempts, reseeds)
    if (attempts.stopped) return STOPPED
    attempts.grant(1)
    attempts.screening = false
    const refusedBefore = attempts.refused
    await removals(reduction)
    const minimal = attempts.refused === refusedBefore
    const exhausted = attempts.refused > refused
    const nothingFound = reduction.steps === steps
    if (nothingFound && (!exhausted || attempts.runs === runs))
      return { minimal, exhausted, stopped: attempts.stopped }
  }
}

async function round(reduction: Reduction, attempts: Attempts, reseeds: boolean): Promise<void> {
  attempts.grant(SHARE)
  await attempts.screenIfUseful(reduction.current)
  if (attempts.isCostly) {
    await bisectCrowd(reduction)
    await fewerSplits(reduction)
    await largePiecesOfPrograms(reduction)
    await fewerEvents(reduction)
  } else await onlyCauses(reduction, attempts)
  await largePieces(reduction)
  if (reseeds) await reseed(reduction)
  await fewerEvents(reduction)
  // Random decisions are removed before simplification, so that there is less to simplify.
  await calmer(reduction)
  if (reseeds) await reseed(reduction)
  attempts.grant(SHARE)
  await simplified(reduction)
  await fewerDecisions(reduction)
  await simplified(reduction)
  await withMoreTime(reduction)
}

async function simplified(reduction: Reduction): Promise<void> {
  await untilNothingHelps(reduction, async () => {
    await fewerEvents(reduction)
    await moveCloser(reduction)
    await fewerNodes(reduction)
    await joinFaults(reduction)
    await simplifyFaults(reduction)
    await simplifyOperations(reduction)
    await roundTimes(reduction)
    await plainNames(reduction)
  })
}

async function fewerEvents(reduction: Reduction): Promise<void> {
  await untilNothingHelps(reduction, async () => {
    await cutAfter(reduction)
    await removals(reduction)
  })
}

async function removals(reduction: Reduction): Promise<void> {
  await untilNothingHelps(reduction, async () => {
    for (const list of LISTS) await reduction.without(list)
    await smallerCrowd(reduction)
  })
}

async function untilNothingHelps(reduction: Reduction, round: () => Promise<void>): Promise<void> {
  let before
  do {
    before = reduction.steps
    await round()
  } while (reduction.steps > before)
}
