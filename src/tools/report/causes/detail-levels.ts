/** `compact` is for rows that would not fit on one line. `all` leaves out no effect of a step, and `uncut` also shortens no value. */
export type DetailLevel = 'compact' | 'usual' | 'all' | 'uncut'

/** The limits of each detail level: the length of a value, the extra length for fields that differ between rows, and the numbers of listed items. */
export const LIMITS = {
  compact: { value: 20, extra: 8, changes: 3, effects: 4, logs: 2 },
  usual: { value: 50, extra: 110, changes: 10, effects: 4, logs: 3 },
  all: { value: 50, extra: 110, changes: Infinity, effects: Infinity, logs: Infinity },
  uncut: { value: Infinity, extra: 0, changes: Infinity, effects: Infinity, logs: Infinity },
}
