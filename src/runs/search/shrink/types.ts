/** The options and results of shrinking. */
import type { Violation } from '../../../checks/check/index.js'
import type { Plan, RunResult } from '../../run/index.js'
import type { Mutant, Parameters } from '../../scenario/index.js'
import type { Failure } from '../failure.js'
import type { PlanSize } from './plan-size.js'
import type { ShrinkWorkers } from './shrink-workers.js'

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
  /** The smallest plan that can be replayed, with its seed and parameters. It exceeds `size` until a seed is found for a smaller plan. */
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
  /** Worker threads that run candidates. The result is the same for any number of threads. @internal */
  readonly others?: ShrinkWorkers | undefined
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
   * its task, and so does a setting that the scenario lists. With a mutant, a part stays if the correct protocol fails without it.
   */
  readonly keptOnPurpose?: number
  /** Set if the check gives no reason, such as a condition that returns only `false`. The small plan may then show another bug than the original one. */
  readonly mayBeAnotherBug?: true
  /** Another way in which a smaller plan has violated the same check, so probably a second bug. It is not minimal. */
  readonly other?: Failure
  /** Whether the budget of runs was used up before everything had been tried. If not, shrinking the small failure again rarely changes it. */
  readonly exhausted: boolean
  /** Whether `shrinkFor` or `signal` ended the work before everything had been tried. Shrinking the small failure again continues the work. */
  readonly stopped: boolean
  /** The number of simulation runs that shrinking has made. */
  readonly runs: number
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
