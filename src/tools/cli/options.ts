import { InputError, invalidValue } from '../../engine/input/index.js'
import { parseInteger as checked } from '../../runs/run/option-rules.js'

/** Returns a parser for an integer option within these bounds. */
export function wholeNumber(option: string, least: number, most: number): (text: string) => number {
  return (text) => checked(option, text, least, most)
}

/** Throws an `InputError` if `option` is given together with any of `others`. */
export function exclude(option: unknown, name: string, others: Readonly<Record<string, unknown>>): void {
  if (option === undefined || option === false) return
  for (const [other, value] of Object.entries(others))
    if (value !== undefined) throw new InputError(`--${other}`, `cannot be used with ${name}`)
}

/** The formats of `--export`, by the ending of the file name. */
export const EXPORTS = { '.mmd': 'Mermaid', '.log': 'ShiViz', '.json': 'Perfetto' } as const

/** Returns the format of a file for `--export`; undefined if its name has another ending. */
export function exportFormat(path: string): (typeof EXPORTS)[keyof typeof EXPORTS] | undefined {
  return Object.entries(EXPORTS).find(([ending]) => path.toLowerCase().endsWith(ending))?.[1]
}

/** Returns a parser for a repeatable file option whose extension selects the export format. */
export function exportFile(option: string): (path: string, before?: readonly string[]) => readonly string[] {
  return (path, before = []) => {
    if (exportFormat(path) !== undefined) return [...before, path]
    const allowed = Object.entries(EXPORTS).map(([ending, format]) => `${ending} (${format})`)
    throw invalidValue(
      option,
      `a file name that ends in ${allowed.slice(0, -1).join(', ')} or ${allowed.at(-1)}`,
      path,
    )
  }
}

type Pairs = Readonly<Record<string, string>>

/** Returns a parser for a repeatable `key=value` option. */
export function pair(option: string): (text: string, before?: Pairs) => Pairs {
  return (text, before = {}) => {
    const at = text.indexOf('=')
    if (at < 1) throw invalidValue(option, 'of the form key=value', text)
    const key = text.slice(0, at)
    if (Object.hasOwn(before, key)) throw new InputError(option, `"${key}" is set twice`)
    return { ...before, [key]: text.slice(at + 1) }
  }
}

/** Parses a header of the form `name: value`. */
export function headerIn(text: string): [name: string, value: string] {
  const [, name, value] = /^([\w!#$%&'*+.^`|~-]+):[ \t]*([ -~]*)$/.exec(text) ?? []
  if (name === undefined)
    throw invalidValue('--header', 'of the form NAME: VALUE, such as x-api-key: 123', text)
  return [name, value]
}

const units = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 } as const
const LONGEST = 30 * 24 * units.h

/** Returns a parser that converts a duration such as `30s`, `5m` or `1.5h` to ms. */
export function budget(option: string): (text: string) => number {
  return (text) => {
    const [, amount, unit] = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text) ?? []
    const ms = Number(amount) * units[unit as keyof typeof units]
    if (ms > 0 && ms <= LONGEST) return ms
    throw invalidValue(option, 'a duration such as 30s, 5m or 2h, at most 30 days', text)
  }
}

/** The default number of seeds of `seedbed node`. Shorter campaigns skip the standard outages. */
export const NODE_SEEDS = 50
