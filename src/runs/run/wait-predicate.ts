import type { Check, Monitor, RunView } from '../../checks/check/index.js'
import { toMicros } from '../../engine/kernel/time.js'

/**
 * Returns a function that tells whether a check needs the run to continue after the faults have ended. That is the monitor's `waits`
 * callback if it has one. Otherwise the run continues for the check's full `fairPhase` time.
 */
export function createWaitPredicate({ fairPhase }: Check, monitor: Monitor, run: RunView): Monitor['waits'] {
  if (monitor.waits !== undefined) return monitor.waits.bind(monitor)
  return fairPhase ? () => toMicros(run.now()) < toMicros(run.fairPhase!.from + fairPhase) : undefined
}
