import pc from 'picocolors'
import { Progress } from './progress.js'
import { sanitizeText } from '../../report/text/safe-text.js'
import { concealJson } from '../../../runs/secrets/conceal.js'

const usesColour = pc.isColorSupported && (process.stdout.isTTY || 'FORCE_COLOR' in process.env)

/** Colours on a terminal that has them; plain text elsewhere, and always with `NO_COLOR`. */
export const colour = pc.createColors(usesColour)

/** Prints human-readable text on stdout. */
export function print(text = ''): void {
  printRaw(toPrintable(text))
}

/** Clears the progress line, and prints a status message on stderr. */
export function printNote(text: string): void {
  new Progress().clear()
  process.stderr.write(`seedbed: ${sanitizeText(text)}\n`)
}

/** Prints a JSON object as one line on stdout. */
export function printJson(value: object): void {
  printRaw(toJsonLine(value))
}

/** Returns text that is safe to print, even if it contains text of a scenario. */
export function toPrintable(text: string): string {
  return sanitizeText(text, colour.isColorSupported)
}

/** Prints text that `toPrintable` or `toJsonLine` returned. */
export function printRaw(text: string): void {
  process.stdout.write(`${text}\n`)
}

/** Returns a JSON object as text on one line, without secrets. */
export function toJsonLine(value: object): string {
  return concealJson(JSON.stringify(value, replaceJsonValue))
}

/** Converts the values that JSON does not support: sets and large integers. */
export function replaceJsonValue(_key: string, value: unknown): unknown {
  if (value instanceof Set) return [...(value as Set<unknown>)]
  return typeof value === 'bigint' ? String(value) : value
}
