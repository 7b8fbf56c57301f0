import type { Check, Monitor, RunView } from '../../checks/check/index.js'
import { toMicros } from '../../engine/kernel/index.js'

/**
 * Returns a predicate for whether a check needs the recovery phase to continue. A check without `waits` cannot signal that it is
 * done, so it gets the whole phase that it requested.
 */
export function createWaitPredicate({ fairPhase }: Check, monitor: Monitor, run: RunView): Monitor['waits'] {
  if (monitor.waits !== undefined) return monitor.waits.bind(monitor)
  return fairPhase ? () => toMicros(run.now()) < toMicros(run.fairPhase!.from + fairPhase) : undefined
}
