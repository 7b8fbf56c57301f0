import pc from 'picocolors'
import { Progress } from './progress.js'
import { publicOutput } from '../../files/private-text.js'
import { safeText } from '../../report/text/safe-text.js'

const wanted = pc.isColorSupported && (process.stdout.isTTY || 'FORCE_COLOR' in process.env)

/** Colours on a terminal that has them; plain text elsewhere, and always with `NO_COLOR`. */
export const colour = pc.createColors(wanted)

/** Prints human-readable text on stdout. */
export function print(text = ''): void {
  printRaw(printable(text))
}

/** Clears the progress line, and prints a status message on stderr. */
export function printNote(text: string): void {
  new Progress().clear()
  process.stderr.write(`seedbed: ${safeText(text)}\n`)
}

/** Prints a JSON object as one line on stdout. */
export function printJson(value: object): void {
  printRaw(jsonText(value))
}

/** Returns text that is safe to print, even if it contains text of a scenario. */
export function printable(text: string): string {
  return safeText(publicOutput(text), colour.isColorSupported)
}

/** Prints text that `printable` or `jsonText` returned. */
export function printRaw(text: string): void {
  process.stdout.write(`${text}\n`)
}

/** Returns a JSON object as text on one line. */
export function jsonText(value: object): string {
  return JSON.stringify(value, plain)
}

/** Removes private values, and converts those that JSON does not support: sets and large integers. */
function plain(_key: string, value: unknown): unknown {
  if (typeof value === 'string') return publicOutput(value)
  if (value instanceof Set) return [...(value as Set<unknown>)]
  return typeof value === 'bigint' ? String(value) : value
}
