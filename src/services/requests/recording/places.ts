/** Finds the places at which an answer has a value, so that the value of another answer can be taken from there. */
import { isScalar, itemsOf } from '../operation.js'
import { escaped } from '../styles.js'
import type { TextPlace } from './answer-text.js'

/** The lengths of the text before and after a value that describe its place, and the largest number of its places in one text. */
const [BEFORE, AFTER, MOST] = [70, 40, 4]
/** Matches a word that may be another in each instance. */
const VARYING = /([\w%.~+-]*\d[\w%.~+-]*|[\w-]{20,})/

export const quotedForPattern = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)

/** Returns a regular expression for a text, in which ids and tokens may be others. */
export const patternOf = (text: string): string =>
  text
    .split(VARYING)
    .map((part, i) => (i % 2 === 0 ? quotedForPattern(part) : String.raw`[\w%.~+-]{1,400}`))
    .join('')

/** A place in a text, with the text around it. */
export interface Occurrence extends TextPlace {
  readonly before: string
  readonly after: string
}

/** Returns the places of a value in a text from `searchable`, one for each kind of surroundings. */
export function occurrencesOf(
  value: string,
  text: string,
  accepts = (_before: string, _after: string) => true,
): Occurrence[] {
  const found = new Map<string, Occurrence | undefined>()
  for (const form of new Set([value, escaped(value)]))
    for (let at = -1; found.size < MOST && (at = text.indexOf(form, at + 1)) !== -1;) {
      const end = at + form.length
      if (/[\p{L}\d]/u.test(text.charAt(at - 1) + text[end]) || form.includes(text[end])) continue
      const { before, after } = surroundings(text, at, end)
      if (!accepts(before, after)) continue
      const start = before === '' ? String.raw`(?<=^|\n)` : patternOf(before)
      const stop = text[end].replace(/[\\\]^]/, String.raw`\$&`)
      const pattern = String.raw`${start}([^${stop}\n]{1,8000})(?=${patternOf(after)})`
      if (found.has(pattern)) continue
      // Cookies and locations are encoded, even if this value has no sign that shows it.
      const isEncoded = form !== value || (/^(set-cookie|location): /.test(before) && !value.includes('%'))
      const index = indexAmong(text.matchAll(new RegExp(pattern, 'g')), form)
      found.set(pattern, index === undefined ? undefined : { pattern, index, isEncoded, before, after })
    }
  return [...found.values()].filter((one) => one !== undefined)
}

/** The last stays the last if a list is longer or shorter, because new things are usually added at the end. */
function indexAmong(matches: Iterable<RegExpMatchArray>, value: string): number | undefined {
  const all = Array.from(matches, ([, one]) => one)
  const index = all.indexOf(value)
  return index === -1 ? undefined : index === all.length - 1 ? -1 : index
}

/** Returns the text around a value, within its line and its tag. Only in a tag, the text after it says what it is. */
function surroundings(text: string, start: number, end: number): { before: string; after: string } {
  const line = text.slice(Math.max(0, start - BEFORE), start).replace(/^[^]*\n/, '')
  const whole = line.length === BEFORE ? line.replace(/^[\w%.~+-]+/, '') : line
  const before = /<[^<]*$|(?<=[,{;])[^,{;<]{4,}$/.exec(whole)?.[0] ?? whole
  const rest = /^[^>\n]*(?=>)/.exec(text.slice(end, end + AFTER))?.[0]
  return { before, after: (/^<[^>]*$/.test(before) && rest) || text[end] }
}

/** Returns the values at these keys, for all positions in lists: first that of the keys, or else the last. */
export function valuesAt(json: unknown, [key, ...rest]: readonly string[]): string[] {
  if (key === undefined) return isScalar(json) ? [String(json)] : []
  if (!Array.isArray(json)) return valuesAt(Reflect.get(Object(json) as object, key), rest)
  const own = Math.min(Number(key), json.length - 1)
  return [json[own], ...itemsOf(json).toSpliced(own, 1)].flatMap((item) => valuesAt(item, rest))
}
