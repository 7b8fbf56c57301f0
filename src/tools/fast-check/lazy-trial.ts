import { toStringMethod } from 'fast-check'
import type { Plan, RunResult } from '../../runs/run/index.js'
import { applyOptionRules } from '../../runs/run/option-rules.js'
import { RUN_OPTION_RULES } from '../../runs/run/run.js'
import { formatTrialHeading, Trial } from './holds.js'
import type { PlanShrinkStage } from './shrink-steps.js'
import { warnOfEarlyRead } from './review-trial.js'

/**
 * A plan that is computed on demand. Generating or shrinking a plan may need asynchronous runs, but fast-check does both synchronously.
 * So the work is deferred until the property runs the trial or reads its plan.
 */
export class LazyShrinkStage {
  /** The computed plan with its shrinking progress; undefined until it is first needed. Once set, it never changes. */
  known: PlanShrinkStage | undefined

  constructor(
    private readonly withoutRuns: () => PlanShrinkStage,
    private readonly withRuns: () => PlanShrinkStage | Promise<PlanShrinkStage> = withoutRuns,
  ) {}

  static of(known: PlanShrinkStage): LazyShrinkStage {
    return Object.assign(new LazyShrinkStage(() => known), { known })
  }

  read(): PlanShrinkStage {
    return (this.known ??= this.withoutRuns())
  }

  async decide(): Promise<PlanShrinkStage> {
    const stage = this.known ?? (await this.withRuns())
    return (this.known ??= stage)
  }

  /**
   * Chains a shrink step onto this deferred plan. Calling `read` (sync) or `decide` (async) on the result calls the same method here
   * first.
   */
  after(step: (stage: PlanShrinkStage) => LazyShrinkStage): LazyShrinkStage {
    if (this.known !== undefined) return step(this.known)
    return new LazyShrinkStage(
      () => step(this.read()).read(),
      async () => step(await this.decide()).decide(),
    )
  }
}

/** The fields of a trial that shrinking never changes. The seed is final only once the plan is known. */
export type TrialIdentity = Pick<Trial, 'scenario' | 'seed' | 'parameters'>

export const toShrinkStage = ({ plan, violations }: RunResult): PlanShrinkStage => ({
  plan,
  violation: violations.at(0),
})

/** A trial whose plan is generated when it is first run or read. */
export class LazyTrial extends Trial {
  readonly #origin: TrialIdentity
  readonly #stage: LazyShrinkStage
  readonly #search: Trial['run'] | undefined
  /**
   * Whether `plan` was read before the run. It must then be generated synchronously, without the strategies that need runs to place
   * faults.
   */
  #isReadEarly = false

  /** @param search - performs the run that generates the plan. Absent for shrunk trials */
  constructor(origin: TrialIdentity, stage: LazyShrinkStage, search?: Trial['run']) {
    super(origin.scenario, origin.seed, origin.parameters, { faults: [], operations: [] })
    this.#origin = origin instanceof LazyTrial ? origin.#origin : origin
    this.#stage = stage
    this.#search = search
    const get = (): Plan => {
      this.#isReadEarly ||= stage.known === undefined && search !== undefined
      return stage.read().plan
    }
    Object.defineProperties(this, { plan: { get }, seed: { get: () => this.#origin.seed } })
  }

  override async run(options: Parameters<Trial['run']>[0] = {}): Promise<RunResult> {
    applyOptionRules('run', options, RUN_OPTION_RULES)
    const stage = this.#stage
    const result = stage.known === undefined ? await this.#search?.(options) : undefined
    // Use this run's plan, unless other code has read `plan` during the `await` and thereby fixed a different one.
    if (result !== undefined && stage.known === undefined) {
      stage.known = toShrinkStage(result)
      return result
    }
    if (this.#isReadEarly) warnOfEarlyRead(this.scenario)
    await stage.decide()
    return super.run(options)
  }

  /** Formats the trial without resolving its plan, because fast-check's `skipEqualValues` compares these strings before the run. */
  override [toStringMethod](): string {
    if (this.#stage.known !== undefined) return super[toStringMethod]()
    return `${formatTrialHeading(this)}, not yet ${this.#search === undefined ? 'shrunk' : 'run'}`
  }
}
