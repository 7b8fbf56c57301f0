import { InputError, invalidValue } from '../../engine/input/index.js'
import { parseInteger as checked } from '../../runs/run/option-rules.js'

/** Returns a parser for an integer option within these bounds. */
export function integerParser(option: string, least: number, most: number): (text: string) => number {
  return (text) => checked(option, text, least, most)
}

/** Throws an `InputError` if `option` is given together with any of `others`. */
export function rejectCombination(
  option: unknown,
  name: string,
  others: Readonly<Record<string, unknown>>,
): void {
  if (option === undefined || option === false) return
  for (const [other, value] of Object.entries(others))
    if (value !== undefined) throw new InputError(`--${other}`, `cannot be used with ${name}`)
}

/** The formats of `--export`, by the ending of the file name. */
export const EXPORT_FORMATS = {
  '.svg': 'SVG',
  '.mmd': 'Mermaid',
  '.log': 'ShiViz',
  '.json': 'Perfetto',
} as const

/** Returns the format of a file for `--export`; undefined if its name has another ending. */
export function getExportFormat(
  path: string,
): (typeof EXPORT_FORMATS)[keyof typeof EXPORT_FORMATS] | undefined {
  return Object.entries(EXPORT_FORMATS).find(([ending]) => path.toLowerCase().endsWith(ending))?.[1]
}

/** Returns a parser for a repeatable file option whose extension selects the export format. */
export function exportFileParser(
  option: string,
): (path: string, before?: readonly string[]) => readonly string[] {
  return (path, before = []) => {
    if (getExportFormat(path) !== undefined) return [...before, path]
    const allowed = Object.entries(EXPORT_FORMATS).map(([ending, format]) => `${ending} (${format})`)
    throw invalidValue(
      option,
      `a file name that ends in ${allowed.slice(0, -1).join(', ')} or ${allowed.at(-1)}`,
      path,
    )
  }
}

type KeyValuePairs = Readonly<Record<string, string>>

/** Returns a parser for a repeatable `key=value` option. */
export function keyValueParser(option: string): (text: string, before?: KeyValuePairs) => KeyValuePairs {
  return (text, before = {}) => {
    const at = text.indexOf('=')
    if (at < 1) throw invalidValue(option, 'of the form key=value', text)
    const key = text.slice(0, at)
    if (Object.hasOwn(before, key)) throw new InputError(option, `"${key}" is set twice`)
    return { ...before, [key]: text.slice(at + 1) }
  }
}

/** Parses a header of the form `name: value`. */
export function parseHeader(text: string): [name: string, value: string] {
  const [, name, value] = /^([\w!#$%&'*+.^`|~-]+):[ \t]*([ -~]*)$/.exec(text) ?? []
  if (name === undefined)
    throw invalidValue('--header', 'of the form NAME: VALUE, such as x-api-key: 123', text)
  return [name, value]
}

const MS_PER_UNIT = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 } as const
const MAX_DURATION_MS = 30 * 24 * MS_PER_UNIT.h

/** Returns a parser that converts a duration such as `30s`, `5m` or `1.5h` to ms. */
export function durationParser(option: string): (text: string) => number {
  return (text) => {
    const [, amount, unit] = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text) ?? []
    const ms = Number(amount) * MS_PER_UNIT[unit as keyof typeof MS_PER_UNIT]
    if (ms > 0 && ms <= MAX_DURATION_MS) return ms
    throw invalidValue(option, 'a duration such as 30s, 5m or 2h, at most 30 days', text)
  }
}

/** The default number of seeds of `seedbed node`. Shorter campaigns skip the standard outages. */
export const DEFAULT_NODE_SEEDS = 50
