import { RandomStreams } from '../../../../engine/kernel/index.js'
import type { Plan } from '../../../run/index.js'
import { MAX_WORK } from '../../../run/work.js'
import { applyFixedSettings } from '../../../scenario/fixed-settings.js'
import type { ShrinkAttempts } from '../attempts.js'
import { countFaults, countUnorderedCommands } from '../operator-tasks.js'
import type { ShrinkCandidate } from '../candidate-runner.js'
import { moveOverride, withDistinctValues } from '../distinct-values.js'
import { mapLazily, type LookaheadPredicate } from '../lookahead.js'
import { countPlanEntries, planSize } from '../plan-size.js'
import { type ShrinkState, getViolationTime } from '../shrink-state.js'
import { MutationBandit } from './bandit.js'
import { FaultBounds } from './bounds.js'
import { withDeterministicFaults } from './deterministic-faults.js'
import { withActualStartTimes, type DraftPlan, truncateDraft, sortByTime } from './draft.js'
import { type DraftMutation, REDUCING_MUTATIONS, perturb } from './mutations.js'
import { replaceOverridesWithSeed } from './seed-search.js'
import { isNodeStream, isRecordedStream, RandomTapePlayer, RandomTape } from './tape.js'
import { abbreviateRequests } from '../request-text.js'

/** The size up to which a plan is easy to read. Individual delays, losses and overrides count as faults. */
const MAX_READABLE_SIZE = { faults: 10, operations: 5 }
/** Once a plan is small, shrinking by random mutation gives up after this much CPU cost per plan entry without an improvement. */
const MAX_WORK_WITHOUT_GAIN = MAX_WORK / 20
/** A step may increase a plan's weight (its size score) by up to this factor, so that the random walk can leave a local minimum. */
const MAX_WEIGHT_GROWTH = 1.15
/** A mutated plan runs longer by this factor, because its violation may come later. */
const DURATION_SLACK_FACTOR = 1.15
/** The fractions of the remaining shrink budget for mutating the plan, and then for finding a seed that reproduces the result. */
const BUDGET_SHARES = { steps: 0.75, seed: 0.95 }
/** The maximum number of consecutive mutations that produce no plan worth running. */
const MAX_SKIPPED_MUTATIONS = 1_000

/** Returns whether a plan is so small that it is easy to read. */
export function isReadable(plan: Plan): boolean {
  const { operations, decisions } = planSize(plan)
  return (
    countFaults(plan.faults) + decisions <= MAX_READABLE_SIZE.faults &&
    operations <= MAX_READABLE_SIZE.operations
  )
}

/** A failing plan with recorded random numbers (`draft`), and an equivalent plan that uses overrides instead. */
interface ShrinkWalkStep {
  readonly draft: DraftPlan
  readonly plan: Plan
}

/**
 * Shrinks a plan in which the removal of nearly any part changes the rest of the run. It takes random steps from one failing plan to another,
 * and prefers smaller ones. A recording keeps the run's random numbers stable, and a seed replaces it at the end. The walk is deterministic.
 */
export class RandomWalkShrinker {
  private readonly random = new RandomStreams(0).get('walk')
  /** The duration of the scenario, ms. */
  private readonly longest: number
  /** Caches the mutated plans that did not reproduce the failure, with the cost of their runs. It is cleared when a mutation is accepted. */
  private readonly passed = new Map<string, number>()

  /**
   * @param original - a plan for the current nodes, whose faults limit the allowed faults
   * @param mostWorkWithoutGain - the minimum work without improvement after which the walk ends, if its plan is still large
   */
  constructor(
    private readonly reduction: ShrinkState,
    private readonly attempts: ShrinkAttempts,
    private readonly original: Plan,
    private readonly mostWorkWithoutGain: number,
  ) {
    this.longest = Math.max(reduction.longest, reduction.duration)
  }

  /** Replaces the current plan if the walk finds a smaller one. */
  async run(): Promise<void> {
    const { reduction, attempts } = this
    attempts.grant(BUDGET_SHARES.steps)
    if (reduction.shownAt === undefined) await reduction.excludeProbes()
    await attempts.screenIfUseful(reduction.current)
    await reduction.withDrafts(() => this.walk())
  }

  private async walk(): Promise<void> {
    const { reduction, attempts } = this
    const { smallest } = reduction
    const first = attempts.hasBudget ? await this.firstStep() : undefined
    const last = first && (await this.descend(first))
    const plan =
      last && countPlanEntries(last.draft) < countPlanEntries(first.draft)
        ? await this.seeded(last.plan)
        : undefined
    attempts.grant(1)
    if (reduction.isOver) return
    reduction.smallest = smallest
    if (plan === undefined) return
    if (!isReadable(plan) && countPlanEntries(plan) >= countPlanEntries(reduction.plan)) return
    const distinct = await withDistinctValues(plan, reduction, attempts)
    if (distinct !== undefined) await reduction.takePlan({ schedule: undefined, ...distinct })
  }

  /** Searches for a seed with which the plan still fails without most or all of its pinned random values, and returns that shorter plan. */
  private async seeded(plan: Plan): Promise<Plan> {
    const { attempts } = this
    const { current } = this.reduction
    attempts.grant(BUDGET_SHARES.seed)
    await attempts.screenIfUseful({ ...current, plan })
    const candidateOf = (other: Plan): ShrinkCandidate => ({ ...current, plan: other })
    const fails: LookaheadPredicate<Plan> = async (other, upcoming) =>
      (await attempts.violationOf(candidateOf(other), mapLazily(upcoming, candidateOf))) !== null
    return replaceOverridesWithSeed(plan, fails, () => !attempts.hasBudget)
  }

  /** Records the current plan's random numbers, if possible with deterministic faults in place of probabilistic ones. */
  private async firstStep(): Promise<ShrinkWalkStep | undefined> {
    const { plan, duration } = this.reduction
    const recorded = (one: Plan): Promise<ShrinkWalkStep | undefined> =>
      this.attempt({ ...one, duration, tape: new RandomTape(), isTimed: false })
    const definite = await withDeterministicFaults(this.reduction, this.attempts)
    const step = (await recorded(definite)) ?? (definite === plan ? undefined : await recorded(plan))
    // The recording now contains the latencies and the overrides of all recorded streams.
    const overrides = (plan.overrides ?? []).filter(({ stream }) => !isRecordedStream(stream))
    return step && { ...step, draft: { ...step.draft, calm: true, overrides } }
  }

  /** Keeps mutating the failing plan at random until it has not become smaller for a while. Returns the smallest failing plan found. */
  private async descend(first: ShrinkWalkStep): Promise<ShrinkWalkStep> {
    const { reduction, attempts, random } = this
    const arms = new MutationBandit([
      [perturb],
      ...REDUCING_MUTATIONS.flatMap((move) => [[move], [move, perturb]]),
    ])
    const { faults, duration = this.longest } = this.original
    const bounds = new FaultBounds([...faults, ...first.draft.faults], reduction.parts, duration)
    const begin = attempts.work
    let here = first
    let best = first
    let lastGain = begin
    for (let idle = 0; attempts.hasBudget && idle < MAX_SKIPPED_MUTATIONS; idle++) {
      const mostWorkWithoutGain = isReadable(best.draft)
        ? Math.min(this.mostWorkWithoutGain, MAX_WORK_WITHOUT_GAIN * countPlanEntries(best.draft))
        : Math.max(this.mostWorkWithoutGain, lastGain - begin)
      if (attempts.work - lastGain > mostWorkWithoutGain) break
      const arm = arms.pick(random)
      const weight = computeWeight(here.draft)
      const next = this.moved(here.draft, arm.moves, bounds)
      if (next === undefined || computeWeight(next) > weight * random.between(1, MAX_WEIGHT_GROWTH)) continue
      idle = 0
      const { work } = attempts
      const step = await this.attemptOnce(this.withSlack(next), here.draft)
      arms.reward(arm, step === undefined ? 0 : 1 - computeWeight(step.draft) / weight, attempts.work - work)
      if (step === undefined) continue
      here = step
      this.passed.clear()
      if (!isBetter(step.draft, best.draft)) continue
      if (countEntriesAndLinks(step.draft) < countEntriesAndLinks(best.draft)) lastGain = attempts.work
      best = step
      if (isReadable(step.draft)) await this.keepAsInterim(step.plan)
      reduction.noteDraft(step.draft)
    }
    return best
  }

  /** Keeps a plan as the result in case shrinking is interrupted. It pins many random values, but is clearer than a plan with many faults. */
  private async keepAsInterim(plan: Plan): Promise<void> {
    const overrides = plan.overrides!.map((one) =>
      isNodeStream(one.stream) && isRecordedStream(one.stream) ? moveOverride(one, -1) : one,
    )
    const current = { ...this.reduction.current, plan: { ...plan, overrides } }
    const violation = await this.attempts.violationOf(current, [])
    if (violation !== null) this.reduction.smallest = { current, violation }
  }

  /** Applies mutations to a plan; undefined if one does not apply, or if the result is not allowed. */
  private moved(
    draft: DraftPlan,
    moves: readonly DraftMutation[],
    bounds: FaultBounds,
  ): DraftPlan | undefined {
    let next: DraftPlan | undefined = draft
    for (const move of moves) next &&= move(next, this.random, bounds)
    if (next === undefined || next === draft || next.duration <= 0) return undefined
    next = truncateDraft(next, Math.min(this.longest, next.duration))
    next = sortByTime(applyFixedSettings(next, this.reduction.fixed))
    const keepsOrder = countUnorderedCommands(next.faults) <= countUnorderedCommands(draft.faults)
    return keepsOrder && bounds.allows(next.faults, this.withSlack(next).duration) ? next : undefined
  }

  private withSlack(draft: DraftPlan): DraftPlan {
    if (!draft.isTimed) return draft
    return { ...draft, duration: Math.min(this.longest, Math.ceil(draft.duration * DURATION_SLACK_FACTOR)) }
  }

  /** Runs a plan unless it is known to pass. A cache hit still counts as work, so that a walk with nothing new to try ends. */
  private async attemptOnce(draft: DraftPlan, from: DraftPlan): Promise<ShrinkWalkStep | undefined> {
    if (!draft.tape.isPartOf(from.tape)) return this.attempt(draft)
    const { attempts, passed } = this
    const { work } = attempts
    const key = JSON.stringify({ ...abbreviateRequests(draft), tape: draft.tape.links })
    const known = passed.get(key)
    if (known !== undefined) return void (attempts.work += known)
    const step = await this.attempt(draft)
    if (step === undefined) passed.set(key, attempts.work - work)
    return step
  }

  /** Runs a plan. If it fails in the same way, returns the plan truncated at the violation, with this run's random numbers. */
  private async attempt(draft: DraftPlan): Promise<ShrinkWalkStep | undefined> {
    const { tape, isTimed, ...plan } = draft
    const player = new RandomTapePlayer(tape, draft.duration, draft.calm === true, true)
    const failed = await this.attempts.steered(
      { candidate: { ...this.reduction.current, plan }, player },
      isTimed,
    )
    if (failed === null) return undefined
    const end = Math.floor((getViolationTime(failed.violation) ?? Infinity) + 1)
    const played = {
      ...withActualStartTimes(draft, failed.history),
      tape: player.recorded,
      isTimed: end <= draft.duration,
    }
    const others = (plan.overrides ?? []).filter(({ stream }) => !isRecordedStream(stream))
    return {
      draft: truncateDraft(played, Math.min(end, draft.duration)),
      plan: { ...plan, overrides: [...others, ...player.overrides] },
    }
  }
}

/** Counts a plan's entries plus its links with random latencies. */
function countEntriesAndLinks(draft: DraftPlan): number {
  return countPlanEntries(draft) + draft.tape.links.length
}

function isBetter(draft: DraftPlan, other: DraftPlan): boolean {
  return isReadable(draft) === isReadable(other)
    ? computeWeight(draft) < computeWeight(other)
    : isReadable(draft)
}

/**
 * Returns the size score that the random walk minimises. Duration counts, because a short run is cheap and a change has fewer consequences in it. Links with
 * random latencies count, because their latencies may become overrides in the plan.
 */
function computeWeight(draft: DraftPlan): number {
  const { operations, decisions } = planSize(draft)
  const troubles = countFaults(draft.faults) + decisions + draft.tape.links.length / 2
  return (troubles + 3) * (operations + 2) * Math.sqrt(draft.duration)
}
