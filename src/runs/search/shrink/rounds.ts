/** The order of the passes of shrinking, and their shares of the budget. */
import { leastLoad } from '../../run/under-load.js'
import type { Fault } from '../../../engine/faults/index.js'
import { GO_TEST } from '../../../engine/faults/kinds/settings.js'
import { MOST_WORK } from '../../run/work.js'
import type { Attempts } from './attempts.js'
import { cutAfter, isLong, largePieces, largePiecesOfPrograms, withMoreTime } from './passes/large-pieces.js'
import { onlyCauses } from './passes/causes.js'
import { calmer, fewerDecisions, fewerSplits, reseed } from './passes/decisions.js'
import { fewerLinesWithDelays } from './passes/go-delays.js'
import { withoutIdleEvents } from './passes/idle-events.js'
import { bisectCrowd, fewerNodes, plainNames, smallerCrowd } from './passes/nodes.js'
import { joinFaults, simplifyFaults, simplifyOperations } from './passes/simplify.js'
import { moveCloser, roundTimes } from './passes/times.js'
import { LISTS, type Reduction } from './reduction.js'
import { withDefiniteFaults } from './walk/definite.js'
import { isByChance } from './walk/link-faults.js'
import { isReadable, Walk } from './walk/walk.js'

/** The state in which shrinking has ended. `Shrunk` describes the fields. */
export interface Ending {
  readonly minimal: boolean
  readonly keptOnPurpose?: number
  readonly exhausted: boolean
  readonly stopped: boolean
}

export const STOPPED: Ending = { minimal: false, exhausted: true, stopped: true }

/** The share of the remaining runs that a round may use to remove events. The rest is for simplifying the remaining ones. */
const SHARE = 0.8

/** Shrinks the plan. It counts as minimal only after a full run without each of its parts. */
export async function reduceAndProve(
  reduction: Reduction,
  attempts: Attempts,
  runs = Infinity,
): Promise<Ending> {
  if (reduction.violation.check === GO_TEST.check) {
    const ofLines = await fewerLinesWithDelays(reduction, attempts)
    return { ...ofLines, minimal: ofLines.minimal && (await countNeedless(reduction, attempts)) === 0 }
  }
  // A client load after the faults makes every run longer, and few failures need it.
  const { load } = reduction.plan
  const least = leastLoad(reduction.parts)
  if (load !== undefined && load !== least) await reduction.takePlan({ load: least })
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
  // These plan entries may be needed only in `lean` runs, so shrink again with full runs.
  attempts.endLeanRuns()
  attempts.renew(1)
  return proved(await reduceFully(reduction, attempts, false), reduction, attempts)
}

/**
 * Counts the single faults, operations and decisions without which the current plan still has its violation in a full run. Shrinking keeps such a part on
 * purpose: an operator's command whose task is needed, a fixed setting, or a part without which the correct protocol fails too.
 *
 * @returns undefined if the work was stopped
 */
async function countNeedless(reduction: Reduction, attempts: Attempts): Promise<number | undefined> {
  const { current, plan } = reduction
  let count = 0
  for (const list of LISTS) {
    const items: readonly unknown[] = plan[list] ?? []
    for (let i = 0; i < items.length; i++) {
      if (attempts.aborted) return undefined
      const without = reduction.changed({ [list]: items.toSpliced(i, 1) })
      if (await attempts.failsInFull({ ...current, plan: without })) count++
    }
  }
  return count
}

/** A plan with more faults than this counts as dense. */
const SPARSE = 24
/** The fraction of the normal budget that a dense plan gets for simple removals before the random walk. */
const QUICK_PASS_SHARE = 0.15
/** The budgets of the first and second random walk, as multiples of the normal budget. */
const WALKS = [3, 2]
/** The smallest run limit that is enough for a random walk. */
const FEWEST_RUNS_OF_WALK = 1_000
/** The maximum work per run at which a random walk still takes enough steps to be worthwhile. */
const MOST_WORK_FOR_WALK = 6_000

/** Returns whether a plan has many faults, or a probabilistic message fault that lasts nearly the whole run. */
function hasDensePlan({ plan, duration }: Reduction): boolean {
  const isStorm = (fault: Fault): boolean =>
    isByChance(fault) && (fault.until ?? duration) - fault.at >= 0.9 * duration
  return plan.faults.length > SPARSE || plan.faults.some(isStorm)
}

/** Shrinks in rounds of passes. If the plan stays large and its runs are cheap, a random walk reduces it, and more rounds simplify the result. */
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
    // Full rounds may remove and rename nodes. The quick pass does not, so after it the original plan still defines the allowed faults.
    await new Walk(reduction, attempts, ending ? before : whole, isDense ? MOST_WORK : MOST_WORK / 4).run()
    if (ending !== undefined && reduction.plan === before && !attempts.stopped) return ending
    attempts.renew(1)
    ending = await (reduction.plan === before ? reduceFully : tidy)(reduction, attempts)
  }
  // Another random walk might reduce a large plan, so report the budget as exhausted.
  return isReadable(reduction.plan) ? ending! : { ...ending!, exhausted: true }
}

/** Shrinks the result of a random walk in rounds. The walk chose its seed from thousands, so other seeds rarely help, and are tried only at the end. */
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

/** The fraction of the budget that is added for `withoutIdleEvents` if the rounds have spent all of it. */
const IDLE_SHARE = 0.25

/**
 * Shrinks in rounds, and then removes events that only consume random numbers. That pass comes last, because it adds overrides, which are harder to read.
 * It is skipped for hosted programs, whose runs take seconds.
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
 * either. Candidates first run with only the violated check if that saves work. At the end of each round, every single removal is tried
 * with all checks.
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
