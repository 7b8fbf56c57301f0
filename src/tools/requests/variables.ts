import { integer, uuid } from 'fast-check'
import { InputError } from '../../engine/input/index.js'
import { formatted, shifted } from './dates.js'
import { textIn } from './operation.js'
import type { Values } from './values.js'

export const VARIABLE = /\{\{\s*([^{}\n]{1,300}?)\s*\}\}/g
const UUID_VARIABLE = /^\$(guid|(random\.?)?uuid)/i
/** Matches a variable such as `$datetime 'DD-MM-YYYY' 1 y`: its kind, its format, and the amount and unit of its offset. */
const DATE_VARIABLE =
  /^\$(timestamp|isoTimestamp|datetime|localDatetime)\b\s*(rfc1123|iso8601|'.+'|".+")?\s*(?:(-?\d{1,6})\s+(ms|[yMwdhms]))?/
const NUMBER_VARIABLE = /^\$random\.?(int|float|price)/i
/** Matches a call in a script that sets a variable to a path. */
const SETTER =
  /(?:\.set|\.set(?:Environment|Global)Variable)\(\s*['"`]([^'"`\n]+)['"`]\s*,\s*((?:[\w$.?]|\(\)|\[[^\]\n]{1,50}\]){1,200})\s*\)/g
/** Matches a call in a script that sets a variable to a constant. */
const CONSTANT_SETTER =
  /\.set(?:(?:Environment|Global)Variable)?\(\s*['"`]([^'"`\n]+)['"`]\s*,\s*(?:(['"])((?:(?!\2)[^\\\n])*)\2|(-?[\d.]+|true|false))\s*\)/g
const STRING_OR_COMMENT = /("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`\n]*`)|\/\/.*|\/\*[^]{0,5000}?\*\//g
const [DEEPEST, LONGEST] = [20, 1_000_000]

/**
 * Returns a text with the values of its variables. Variables for which `valueOf` returns nothing stay.
 *
 * @param place - the place of the text in messages
 * @throws InputError when a variable contains itself, or the text grows beyond 1 MB
 */
export function expanded(text: string, valueOf: (name: string) => string | undefined, place: string): string {
  let size = 0
  const expand = (part: string, above: readonly string[]): string =>
    part.replace(VARIABLE, (whole, name: string) => {
      if (above.includes(name))
        throw new InputError(place, `a variable contains itself: ${[...above, name].join(' → ')}`)
      if (above.length >= DEEPEST)
        throw new InputError(place, `the variable ${above[0]} is nested more than ${DEEPEST} levels deep`)
      const value = valueOf(name)
      size += (value?.length ?? 0) + 10
      if (size > LONGEST)
        throw new InputError(place, `the variable ${above[0] ?? name} expands to more than 1 MB`)
      return value === undefined ? whole : expand(value, [...above, name])
    })
  return expand(text, [])
}

/** Returns the last word of a variable, such as `token` for `login.response.body.$.token`. */
export const wordOf = (name: string): string => name.match(/[\p{L}_][\p{L}\d_-]*/gu)?.at(-1) ?? 'value'

/** Returns the value of a variable such as `$guid`, or a new value that fits the name of an unknown one. */
export function generated(name: string, values: Values): string {
  if (UUID_VARIABLE.test(name)) return values.draw(uuid({ version: 4 }))
  if (DATE_VARIABLE.test(name)) return dateFor(name)
  if (NUMBER_VARIABLE.test(name)) {
    const [min = 1, end = min + 1000] = (name.match(/-?\d{1,15}/g) ?? []).map(Number)
    return String(values.draw(integer({ min, max: Math.max(min, end - 1) })))
  }
  if (name === '$randomBoolean') return 'true'
  const choices = { known: () => undefined, corrections: new Map(), isMinimal: false, isFresh: false }
  return String(values.of(wordOf(name).replace(/^random/, ''), {}, choices))
}

function dateFor(name: string): string {
  const [, kind, format = 'iso8601', amount = '0', unit = 'ms'] = DATE_VARIABLE.exec(name)!
  const date = new Date(shifted(Date.now(), Number(amount), unit))
  if (kind === 'timestamp') return formatted(date.getTime(), 'X')
  if (format === 'rfc1123') return date.toUTCString()
  return format === 'iso8601' ? date.toISOString() : formatted(date.getTime(), format.slice(1, -1))
}

const withoutComments = (script: string): string => script.replace(STRING_OR_COMMENT, '$1')

/** Returns the variables that a script sets to a text, a number or a boolean. The script does not run. */
export function constantsIn(script: string): Map<string, string> {
  const found = [...withoutComments(script).matchAll(CONSTANT_SETTER)]
  return new Map(found.map(([, name, , text, other]) => [name, text ?? other]))
}

/** Returns the variables that a script sets from an answer, each with the path of its value. The script does not run. */
export function hintsIn(script: string): Map<string, string[]> {
  return new Map(
    [...withoutComments(script).matchAll(SETTER)].map(([, name, path]) => [
      name,
      path.match(/[\w$-]+/g) ?? [],
    ]),
  )
}

/** Returns the value whose path ends most like this one. The first names of a hint are variables of its script. */
export function valueAt(json: unknown, path: readonly string[]): string | undefined {
  let best: { value: string; score: number } | undefined
  const walk = (value: unknown, keys: readonly string[]): void => {
    if (typeof value === 'object' && value !== null) {
      if (keys.length < 8)
        for (const [key, one] of Object.entries(value).slice(0, 100)) walk(one, [...keys, key])
      return
    }
    let same = 0
    while (same < keys.length && keys.at(-1 - same) === path.at(-1 - same)) same++
    const score = same * 10 - keys.length
    if (same > 0 && value !== null && score > (best?.score ?? -Infinity))
      best = { value: textIn(value), score }
  }
  walk(json, [])
  return best?.value
}
