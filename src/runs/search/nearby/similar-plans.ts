import type { SettingFault } from '../../../engine/faults/kinds/settings.js'
import { RandomStreams } from '../../../engine/kernel/index.js'
import { drawPlan, type Plan } from '../../run/index.js'
import { fixedSettingsOf, withSettings } from '../../scenario/fixed-settings.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import { Claims } from './claims.js'
import { Crowd } from './crowd.js'
import { follower } from './follow-scenario.js'
import type { Happenings } from '../../run/further/happenings.js'
import { retimed, type Timed, timesOf, withTimes } from './retime.js'
import { factorsIn, type Progress, type Situation } from './situation.js'
import {
  ADJUSTMENTS,
  afterHistory,
  withDecisionsAfter,
  EXTENSIONS,
  otherChance,
  type Site,
  withDelays,
} from './variations.js'

/** A plan that has been run. */
export interface Tried extends Progress {
  readonly plan: Timed
  readonly run: Happenings
  readonly digest: string
}

/** The number of seeds that are sampled to learn a scenario's faults and operations. */
export const SAMPLED = 50
/** The number of best plans that are kept as parents for mutation. */
const PARENTS = 6
/** The number of plans per round. The search then restarts, because it may have reached a dead end. */
const [LONG_ROUND, SHORT_ROUND] = [120, 30]
/** The number of plans at the start of a round that derive from the stored plan instead of a parent. */
const WITHOUT_PARENT = 12

/** A generator that yields plans and receives the run of each; undefined if the plan could not run. */
type Attempts<Result = void> = Generator<Timed | undefined, Result, Tried | undefined>

/** Generates plans similar to a stored plan. It prefers to mutate the plans that reproduced the most steps of the stored failure. */
export class SimilarPlans {
  private readonly random = new RandomStreams(0).get('nearby')
  private readonly samples: readonly Plan[]
  private readonly fixed: readonly SettingFault[]
  private readonly claims: Claims
  private readonly crowd: Crowd
  private readonly follow: ReturnType<typeof follower>
  private readonly factors: readonly number[]
  private readonly wanted: ReadonlySet<string>
  private parents: Tried[] = []

  /** @param first - the runs of the stored plans */
  constructor(
    private readonly first: readonly Tried[],
    parts: ScenarioOptions,
    seed: number,
    situation: Situation | undefined,
  ) {
    this.fixed = fixedSettingsOf(parts)
    const plan = withSettings(first[0].plan, this.fixed)
    this.samples = Array.from({ length: SAMPLED }, (_, i) => drawPlan(parts, i === 0 ? seed : i))
    this.claims = new Claims(parts, plan, this.samples)
    this.crowd = new Crowd(parts, plan.crowd)
    this.follow = follower(plan, parts, this.samples)
    this.factors = situation === undefined ? [] : first.flatMap(({ run }) => factorsIn(run, situation))
    this.wanted = new Set(situation?.steps.map(({ text }) => text))
  }

  /** Alternates between plans for the failure alone and plans with preceding activity. Yields undefined for a plan with harsher faults than the scenario allows. */
  *attempts(): Attempts<never> {
    const { random } = this
    for (let round = 0; ; round++) {
      // Odd rounds continue from the best runs, and even rounds restart from the stored plans.
      if (round % 2 === 0) this.parents = [...this.first]
      for (let i = 0; i < LONG_ROUND; i++) {
        const isNew = i < WITHOUT_PARENT || random.chance(0.15)
        yield* this.attempt(
          isNew ? this.adapted(i < WITHOUT_PARENT / 2) : this.varied(random.pick(this.parents)),
        )
      }
      const { parents } = this
      // The stored plan is the simplest one.
      const best = this.first.find(({ followed }) => followed >= parents[0].followed) ?? parents[0]
      for (let i = best.missing === undefined ? 4 : 1; i > 0; i--) yield* this.withHistory(best)
      this.parents = parents
    }
  }

  private *withHistory(parent: Tried): Attempts {
    this.parents = []
    for (let i = 0; i < WITHOUT_PARENT / 2; i++) {
      const [plan, length] = afterHistory(parent.plan, this.siteOf(parent))
      const { delays, losses, ...undecided } = plan
      const tried = yield* this.attempt(undecided)
      if (tried && (delays ?? losses ?? plan.overrides))
        yield* this.attempt(withDecisionsAfter(plan, tried.run, length))
    }
    for (let i = 0; i < SHORT_ROUND && this.parents.length > 0; i++)
      yield* this.attempt(this.varied(this.random.pick(this.parents)))
  }

  private *attempt(drawn: Timed): Attempts<Tried | undefined> {
    const plan = withSettings(
      { ...drawn, duration: Math.min(this.claims.duration, drawn.duration) },
      this.fixed,
    )
    const tried = yield this.claims.allows(plan) ? plan : undefined
    if (tried !== undefined) this.learn(tried)
    return tried
  }

  private learn(tried: Tried): void {
    const { parents } = this
    if (parents.some(({ digest }) => digest === tried.digest)) return
    // Among equal runs, a new one replaces an old one, unless it costs more than twice as much as the cheapest.
    const isCostly = parents.some(
      ({ followed, run }) => followed >= tried.followed && 2 * run.events.length < tried.run.events.length,
    )
    if (!isCostly)
      this.parents = [tried, ...parents].sort((a, b) => b.followed - a.followed).slice(0, PARENTS)
  }

  /** Returns the stored plan, adapted to the scenario's current nodes, requests and timers. */
  private adapted(isExact = false): Timed {
    const { random, factors, claims } = this
    const factor = factors.length > 0 && random.chance(0.7) ? random.pick(factors) : 1
    const scale = (ms: number): number => ms * factor
    const scaled = withDelays(withTimes(this.follow(random) as Timed, scale), claims, scale)
    if (isExact) return scaled
    const plan = retimed(scaled, random)
    return random.chance(0.3) ? plan : otherChance(plan, { random })
  }

  private varied(parent: Tried): Timed {
    const { random } = this
    const { missing } = parent
    let { plan } = parent
    for (let left = random.pick([1, 1, 2, 3]); left > 0;) {
      const changes = random.chance(missing === undefined ? 0.6 : 0.35) ? EXTENSIONS : ADJUSTMENTS
      const changed = random.pick(changes)(plan, this.siteOf(parent))
      if (changed === undefined) continue
      plan = { ...changed, duration: Math.ceil(timesOf(changed).at(-1)!) }
      left--
    }
    return plan
  }

  private siteOf(parent: Tried): Site {
    const { random, claims, crowd, samples, wanted } = this
    return { random, claims, crowd, samples, wanted, run: parent.run, focus: this.focusIn(parent) }
  }

  /** Chooses the time to mutate: where the run diverged from the stored failure, or the time of one of its steps. */
  private focusIn({ run, missing, due }: Tried): number {
    const { random, wanted } = this
    if (missing !== undefined && random.chance(0.5)) return due
    const steps = run.all.filter(({ text, disturbs }) => disturbs || wanted.size === 0 || wanted.has(text))
    if (steps.length === 0) return due
    // Each kind of step is equally likely, however often it occurs.
    const text = random.pick([...new Set(steps.map((one) => one.text))])
    return random.pick(steps.filter((one) => one.text === text)).event.at
  }
}
