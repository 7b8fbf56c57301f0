import type { RunEnd } from 'seedbed'

/** Returns the time until which no fault has disturbed a run, ms; Infinity if none had an effect. */
export const findEndOfCalm = ({ faults, calmUntil = 0, steeredFrom = Infinity }: RunEnd): number =>
  Object.values(faults).some(({ effective }) => effective > 0) ? calmUntil : steeredFrom
