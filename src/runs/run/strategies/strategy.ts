import type { Plan } from '../plan.js'
import type { ScenarioOptions } from '../../scenario/index.js'
import type { ScenarioInstance } from '../scenario-instance.js'
import type { TrialRunProfile } from '../trial-profile.js'

/** An earlier run that a strategy learns from. @public */
export interface Lesson {
  readonly seed: number
  readonly plan: Plan
  /** Hashes of the run's coverage. */
  readonly coverage: readonly number[]
}

/** The data that a strategy can use. @public */
export interface StrategySite {
  readonly parts: ScenarioOptions
  /**
   * Returns the plan that the scenario's own nemesis and workload draw for a seed.
   *
   * @param evenly - whether all families of faults have equal weights, instead of a profile drawn for each run
   */
  draw(seed: number, evenly?: boolean): Plan
  /** The runs that the strategy requested with `learnsFrom`, in the order of seeds. */
  readonly lessons: readonly Lesson[]
  /** The observations that `prepare` has returned. @internal */
  readonly observed?: unknown
  /** Whether all operations must be sent, in order, because a fast-check property relies on the array that it generated. @internal */
  readonly sendsAll?: boolean
  /** The measurements of the trial run, if the strategy sets `needsUsage`. @internal */
  readonly usage?: TrialRunProfile | undefined
}

/**
 * Makes the plan of a run from its seed. The same seed and strategy always give the same run; earlier runs have no effect. A strategy that
 * learns names the seeds from which it learns. These are run first if their results are not yet known.
 * @public
 */
export interface Strategy {
  readonly name: string
  /** Returns the strategy that plans this seed, if this strategy combines others. */
  member?(seed: number): Strategy
  /** Returns the seeds, below this one, whose runs must be known. Those seeds must not learn from others. */
  learnsFrom?(seed: number): readonly number[]
  /**
   * Returns whether a later seed learns from this one. If so, the coverage of its run is recorded, which makes the run a tenth longer.
   * Default: true for every seed that does not learn from others, if the strategy has `learnsFrom`.
   */
  teaches?(seed: number): boolean
  /** Executes the trial runs on which the strategy's plans depend. If it finds no fault targets, it may return a replacement strategy. @internal */
  prepare?(subject: ScenarioInstance): Promise<{ readonly observed?: unknown; readonly instead?: Strategy }>
  /** Whether the strategy's faults target the links that a trial run has used. @internal */
  readonly needsUsage?: boolean
  plan(seed: number, site: StrategySite): Plan
}

/** Returns the strategy that plans this seed. @public */
export function memberOf(strategy: Strategy, seed: number): Strategy {
  const member = strategy.member?.(seed)
  return member === undefined ? strategy : memberOf(member, seed)
}
