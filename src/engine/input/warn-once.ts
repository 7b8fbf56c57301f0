import { shareAcrossCopies } from './copies.js'
import { warn } from './warn.js'

/** A property test can generate any number of different warnings. */
const MAX_REMEMBERED_WARNINGS = 1000

const printed = shareAcrossCopies('printed-warnings', new Set<string>())
const state = shareAcrossCopies('warning-state', { isPrinting: false })

/** Prints a warning unless this thread has printed one with the same key. It also appears during a run that drops console output. */
export function warnOnce(sentence: string, key = sentence): void {
  if (printed.has(key)) return
  if (printed.size >= MAX_REMEMBERED_WARNINGS) printed.clear()
  printed.add(key)
  state.isPrinting = true
  try {
    warn(sentence)
  } finally {
    state.isPrinting = false
  }
}

/** Returns whether the current console call comes from `warnOnce`. */
export const isPrintingWarning = (): boolean => state.isPrinting
