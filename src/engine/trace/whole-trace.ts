import { Excerpt } from './excerpt.js'
import type { Trace } from './trace.js'

/** The part of a run's result that contains its events. */
export interface TracedRun {
  readonly trace: Trace | null
}

/** Returns the trace of a run. @throws RangeError if it is missing or incomplete */
export function requireFullTrace({ trace }: TracedRun): Trace {
  if (trace === null || trace instanceof Excerpt)
    throw new RangeError(
      'a run must be traced as a whole: run it with `trace: true`, and without `traceAround`',
    )
  return trace
}
