import type { SettingFault } from '../../../engine/faults/kinds/settings.js'
import { RandomStreams } from '../../../engine/kernel/index.js'
import { drawPlan, type Plan } from '../../run/index.js'
import { getFixedSettings, applyFixedSettings } from '../../scenario/fixed-settings.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { ToleratedFaults } from './tolerated-faults.js'
import { ExtraClients } from './extra-clients.js'
import { createPlanAdapter } from './adapt-plan.js'
import type { DescribedRun } from '../../run/further/described-run.js'
import { jitterTimes, type TimedPlan, listPlanTimes, mapPlanTimes } from './retime.js'
import { getTimerRatios, type FailurePatternMatch, type FailurePattern } from './failure-pattern.js'
import {
  TIMING_VARIATIONS,
  prependActivity,
  shiftMessageNumbers,
  STRUCTURAL_VARIATIONS,
  reseedPlan,
  type VariationContext,
  withDelays,
} from './variations.js'

/** A plan that has been run. */
export interface TriedPlan extends FailurePatternMatch {
  readonly plan: TimedPlan
  readonly run: DescribedRun
  readonly digest: string
}

/** The number of seeds that are sampled to learn a scenario's faults and operations. */
export const SAMPLED_SEEDS = 50
/** The number of best plans that are kept as parents for mutation. */
const MAX_PARENT_PLANS = 6
/** The number of plans per round. The search then restarts, because it may have reached a dead end. */
const [LONG_ROUND_PLANS, SHORT_ROUND_PLANS] = [120, 30]
/** The number of plans at the start of a round that derive from the stored plan instead of a parent. */
const INITIAL_PLANS_PER_ROUND = 12

/** A generator that yields plans and receives the run of each; undefined if the plan could not run. */
type PlanGenerator<Result = void> = Generator<TimedPlan | undefined, Result, TriedPlan | undefined>

/** Generates plans similar to a stored plan. It prefers to mutate the plans that reproduced the most steps of the stored failure. */
export class SimilarPlans {
  private readonly random = new RandomStreams(0).get('nearby')
  private readonly samples: readonly Plan[]
  private readonly fixed: readonly SettingFault[]
  private readonly claims: ToleratedFaults
  private readonly crowd: ExtraClients
  private readonly follow: ReturnType<typeof createPlanAdapter>
  private readonly factors: readonly number[]
  private readonly wanted: ReadonlySet<string>
  private parents: TriedPlan[] = []

  /** @param first - the runs of the stored plans */
  constructor(
    private readonly first: readonly TriedPlan[],
    parts: ScenarioOptions,
    seed: number,
    situation: FailurePattern | undefined,
  ) {
    this.fixed = getFixedSettings(parts)
    const plan = applyFixedSettings(first[0].plan, this.fixed)
    this.samples = Array.from({ length: SAMPLED_SEEDS }, (_, i) => drawPlan(parts, i === 0 ? seed : i))
    this.claims = new ToleratedFaults(parts, plan, this.samples)
    this.crowd = new ExtraClients(parts, plan.crowd)
    this.follow = createPlanAdapter(plan, parts, this.samples)
    this.factors = situation === undefined ? [] : first.flatMap(({ run }) => getTimerRatios(run, situation))
    this.wanted = new Set(situation?.steps.map(({ text }) => text))
  }

  /**
   * Yields variants of the stored plan without end, some with extra activity inserted before the failure. Yields undefined in place of a
   * variant with harsher faults than the scenario allows.
   */
  *attempts(): PlanGenerator<never> {
    const { random } = this
    for (let round = 0; ; round++) {
      // Odd rounds continue from the best runs, and even rounds restart from the stored plans.
      if (round % 2 === 0) this.parents = [...this.first]
      for (let i = 0; i < LONG_ROUND_PLANS; i++) {
        const isNew = i < INITIAL_PLANS_PER_ROUND || random.chance(0.15)
        yield* this.attempt(
          isNew ? this.adapted(i < INITIAL_PLANS_PER_ROUND / 2) : this.varied(random.pick(this.parents)),
        )
      }
      const { parents } = this
      // Prefer a stored plan if it reproduces as many steps as the best variant, because it is simpler.
      const best = this.first.find(({ followed }) => followed >= parents[0].followed) ?? parents[0]
      for (let i = best.missing === undefined ? 4 : 1; i > 0; i--) yield* this.withHistory(best)
      this.parents = parents
    }
  }

  private *withHistory(parent: TriedPlan): PlanGenerator {
    this.parents = []
    for (let i = 0; i < INITIAL_PLANS_PER_ROUND / 2; i++) {
      const [plan, length] = prependActivity(parent.plan, this.siteOf(parent))
      const { delays, losses, ...undecided } = plan
      const tried = yield* this.attempt(undecided)
      if (tried && (delays ?? losses ?? plan.overrides))
        yield* this.attempt(shiftMessageNumbers(plan, tried.run, length))
    }
    for (let i = 0; i < SHORT_ROUND_PLANS && this.parents.length > 0; i++)
      yield* this.attempt(this.varied(this.random.pick(this.parents)))
  }

  private *attempt(drawn: TimedPlan): PlanGenerator<TriedPlan | undefined> {
    const plan = applyFixedSettings(
      { ...drawn, duration: Math.min(this.claims.duration, drawn.duration) },
      this.fixed,
    )
    const tried = yield this.claims.allows(plan) ? plan : undefined
    if (tried !== undefined) this.learn(tried)
    return tried
  }

  private learn(tried: TriedPlan): void {
    const { parents } = this
    if (parents.some(({ digest }) => digest === tried.digest)) return
    // Of two runs that reproduce equally many steps, prefer the new one, unless it has more than twice as many events.
    const isCostly = parents.some(
      ({ followed, run }) => followed >= tried.followed && 2 * run.events.length < tried.run.events.length,
    )
    if (!isCostly)
      this.parents = [tried, ...parents].sort((a, b) => b.followed - a.followed).slice(0, MAX_PARENT_PLANS)
  }

  /** Returns the stored plan, adapted to the scenario's current nodes, requests and timers. */
  private adapted(isExact = false): TimedPlan {
    const { random, factors, claims } = this
    const factor = factors.length > 0 && random.chance(0.7) ? random.pick(factors) : 1
    const scale = (ms: number): number => ms * factor
    const scaled = withDelays(mapPlanTimes(this.follow(random) as TimedPlan, scale), claims, scale)
    if (isExact) return scaled
    const plan = jitterTimes(scaled, random)
    return random.chance(0.3) ? plan : reseedPlan(plan, { random })
  }

  private varied(parent: TriedPlan): TimedPlan {
    const { random } = this
    const { missing } = parent
    let { plan } = parent
    for (let left = random.pick([1, 1, 2, 3]); left > 0;) {
      const changes = random.chance(missing === undefined ? 0.6 : 0.35)
        ? STRUCTURAL_VARIATIONS
        : TIMING_VARIATIONS
      const changed = random.pick(changes)(plan, this.siteOf(parent))
      if (changed === undefined) continue
      plan = { ...changed, duration: Math.ceil(listPlanTimes(changed).at(-1)!) }
      left--
    }
    return plan
  }

  private siteOf(parent: TriedPlan): VariationContext {
    const { random, claims, crowd, samples, wanted } = this
    return { random, claims, crowd, samples, wanted, run: parent.run, focus: this.focusIn(parent) }
  }

  /** Chooses the time to mutate: where the run diverged from the stored failure, or the time of one of its steps. */
  private focusIn({ run, missing, due }: TriedPlan): number {
    const { random, wanted } = this
    if (missing !== undefined && random.chance(0.5)) return due
    const steps = run.all.filter(({ text, disturbs }) => disturbs || wanted.size === 0 || wanted.has(text))
    if (steps.length === 0) return due
    // Each kind of step is equally likely, however often it occurs.
    const text = random.pick([...new Set(steps.map((one) => one.text))])
    return random.pick(steps.filter((one) => one.text === text)).event.at
  }
}
