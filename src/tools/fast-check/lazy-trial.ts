import { toStringMethod } from 'fast-check'
import type { Plan, RunResult } from '../../runs/run/index.js'
import { checkedOptions } from '../../runs/run/check-options.js'
import { OPTIONS_OF_RUNS } from '../../runs/run/run.js'
import { Trial } from './holds.js'
import type { Stage } from './smaller.js'
import { warnOfEarlyRead } from './warnings.js'

/** A shrink stage that may need asynchronous runs. fast-check generates and shrinks synchronously, so the stage is resolved when the property runs the trial or reads its plan. */
export class LazyStage {
  /** The resolved stage. Once set, it never changes. */
  known: Stage | undefined

  constructor(
    private readonly withoutRuns: () => Stage,
    private readonly withRuns: () => Stage | Promise<Stage> = withoutRuns,
  ) {}

  static of(known: Stage): LazyStage {
    return Object.assign(new LazyStage(() => known), { known })
  }

  read(): Stage {
    return (this.known ??= this.withoutRuns())
  }

  async decide(): Promise<Stage> {
    const stage = this.known ?? (await this.withRuns())
    return (this.known ??= stage)
  }

  /** Returns the lazy stage that follows a shrink step. Resolving it also resolves this stage, in the same mode. */
  after(step: (stage: Stage) => LazyStage): LazyStage {
    if (this.known !== undefined) return step(this.known)
    return new LazyStage(
      () => step(this.read()).read(),
      async () => step(await this.decide()).decide(),
    )
  }
}

/** The fields of a trial that shrinking never changes. */
export type Origin = Pick<Trial, 'scenario' | 'seed' | 'parameters'>

export const stageOf = ({ plan, violations }: RunResult): Stage => ({ plan, violation: violations.at(0) })

/** A trial whose plan is generated when it is first run or read. */
export class LazyTrial extends Trial {
  readonly #stage: LazyStage
  readonly #search: Trial['run'] | undefined
  /** Whether `plan` was read before the run, which bypasses the search strategies. */
  #isReadEarly = false

  /** @param search - performs the run that generates the plan. Absent for shrunk trials */
  constructor({ scenario, seed, parameters }: Origin, stage: LazyStage, search?: Trial['run']) {
    super(scenario, seed, parameters, { faults: [], operations: [] })
    this.#stage = stage
    this.#search = search
    const get = (): Plan => {
      this.#isReadEarly ||= stage.known === undefined && search !== undefined
      return stage.read().plan
    }
    Object.defineProperty(this, 'plan', { get })
  }

  override async run(options: Parameters<Trial['run']>[0] = {}): Promise<RunResult> {
    checkedOptions('run', options, OPTIONS_OF_RUNS)
    const stage = this.#stage
    const result = stage.known === undefined ? await this.#search?.(options) : undefined
    // The plan may have been read during the run.
    if (result !== undefined && stage.known === undefined) {
      stage.known = stageOf(result)
      return result
    }
    if (this.#isReadEarly) warnOfEarlyRead(this.scenario)
    await stage.decide()
    return super.run(options)
  }

  /** Formats the trial without resolving its plan, because fast-check's `skipEqualValues` compares these strings before the run. */
  override [toStringMethod](): string {
    if (this.#stage.known !== undefined) return super[toStringMethod]()
    return `${this.scenario.name}, seed ${this.seed}, not yet ${this.#search === undefined ? 'shrunk' : 'run'}`
  }
}
