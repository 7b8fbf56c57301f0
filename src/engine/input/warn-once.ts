import { shareAcrossCopies } from './copies.js'
import { warn } from './warn.js'

/** A property test can generate any number of different warnings. */
const MAX_REMEMBERED_WARNINGS = 1000

const state = shareAcrossCopies('warnings', { printed: new Set<string>(), isPrinting: false })

/** Prints a warning unless this thread has printed one with the same key. It also appears during a run that drops console output. */
export function warnOnce(sentence: string, key = sentence): void {
  if (state.printed.has(key)) return
  if (state.printed.size >= MAX_REMEMBERED_WARNINGS) state.printed.clear()
  state.printed.add(key)
  state.isPrinting = true
  try {
    warn(sentence)
  } finally {
    state.isPrinting = false
  }
}

/** Returns whether the current console call comes from `warnOnce`. */
export const isPrintingWarning = (): boolean => state.isPrinting
