import { shareAcrossCopies } from '../../engine/input/copies.js'
import { warningState } from '../../engine/input/warn.js'
import { concealSecrets } from './conceal.js'

/** A property test can generate any number of different warnings. */
const MAX_REMEMBERED_WARNINGS = 1000

const printed = shareAcrossCopies('printed-warnings', new Set<string>())

/** Prints a warning to the console, in Node or a browser. Use it only if there is no result object to add the warning to. */
export function printWarning(text: string): void {
  const host = globalThis as { readonly console?: { warn(text: string): void } }
  host.console?.warn(concealSecrets(text))
}

/** Prints a warning unless this thread has printed one with the same key. It also appears during a run that drops console output. */
export function warnOnce(sentence: string, key = sentence): void {
  if (printed.has(key)) return
  if (printed.size >= MAX_REMEMBERED_WARNINGS) printed.clear()
  printed.add(key)
  warningState.isPrinting = true
  try {
    printWarning(`seedbed: ${sentence}`)
  } finally {
    warningState.isPrinting = false
  }
}
