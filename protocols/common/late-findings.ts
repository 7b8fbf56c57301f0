import type { RunView } from 'seedbed'

/** A step of a node. It is undefined in a run that records no steps. */
export type Step = ReturnType<NonNullable<RunView['currentStep']>> | undefined

/** Returns the later of two steps. Two facts conflict from the later one on. */
export const laterStep = (a: Step, b: Step): Step =>
  a === undefined || (b !== undefined && b.order > a.order) ? b : a

/** Returns a finding that is reported later than its step, and makes its violation name that step. Default: the current step. */
export function attributed<F extends string | undefined>(run: RunView, finding: F, step?: Step): F {
  if (finding !== undefined) run.attribute?.(finding, step)
  return finding
}
