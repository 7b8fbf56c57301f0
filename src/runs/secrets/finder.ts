/** Finds known texts in another text: as they are, escaped, in encoded bytes, and cut. Escapes and encodings may be nested. */
import { ESCAPES, toBytes } from './encodings.js'
import { NOTATIONS, type Reading, toEscapedPositions, unescapeText } from './notations.js'
import { Pieces, type Span } from './pieces.js'

/** A text to find, and what it belongs to. */
export interface Needle<T> {
  readonly of: T
  readonly text: string
  /** Whether a piece of it counts too. */
  readonly hasPieces: boolean
  /** Returns the length of its occurrence at a position, or 0 if the surroundings make it another text. Default: its own length. */
  readonly measure?: ((whole: string, at: number, needle: string, isBytes: boolean) => number) | undefined
}

export interface Match<T> extends Span<T> {
  /** The text after the needle that its `measure` has included. */
  readonly extra?: string
  /** The bytes that the matched digits encode, and the matches in these. */
  readonly decoded?: { readonly bytes: string; readonly matches: readonly Match<T>[] }
}

export interface Search<T> {
  /** Whether to leave pieces, which other data may share with a needle by chance. */
  readonly isExact?: boolean
  /** Whether to leave encoded bytes. */
  readonly isLiteral?: boolean
  /** Whether the text has one byte in each character. */
  readonly isBytes?: boolean
  /** Whether these bytes may begin or end within a needle. */
  readonly isCut?: boolean
  readonly isWanted?: ((of: T) => boolean) | undefined
}

const MAX_ESCAPE_LEVELS = 4
const MAX_HARMLESS_RUNS = 50_000
/** Matches placeholders, references to variables, and links to earlier answers. */
const KEPT = /\{\{(?:seedbed:|recorded-)[^{}]*\}\}|recorded-(?:secret|value)-\d+|\$\{[\w.#|:%-]+\}/g
/** Words and paths make up most texts, and are no encoded secrets. */
const ORDINARY = /^(?![a-f]+$)[A-Z]?[a-z/_-]*$/
/** Matches what precedes the password in the bytes of Basic authentication. */
export const BASIC_USER = /^[\w.@-]*:$/

/** Returns a text as JSON, a form, SQL and UTF-8 have it, and as it is left when its surroundings are unescaped. */
function listSpellings(text: string): Set<string> {
  const forms = [text, ESCAPES.json(text), text.replaceAll(' ', '+'), text.replaceAll("'", "''")]
  return new Set(
    forms.flatMap((one) => [one, toBytes(one)]).flatMap((one) => [one, unescapeText(one) || one]),
  )
}

/** Returns whether a run may be a part of longer bytes, which are shown on several lines or cut. A number or a closed array is whole. */
function mayBeCut(text: string, run: string, at: number): boolean {
  const [before, after] = [
    text.slice(Math.max(0, at - 32), at),
    text.slice(at + run.length, at + run.length + 32),
  ]
  if (/^[\d-]+$/.test(run)) return false
  const isArray = /^[\d,":]+$/.test(run) || (/\[\s*$/.test(before) && /^\s*\]/.test(after))
  return !isArray || /…|\.{3}/.test(before + after)
}

/** Returns matches in order and without overlaps. Of two that begin together, the longer one counts. */
function separate<T>(matches: readonly Match<T>[]): Match<T>[] {
  const apart: Match<T>[] = []
  for (const match of [...matches].sort((a, b) => a.from - b.from || b.to - a.to)) {
    const done = apart.at(-1)?.to ?? 0
    if (match.to > done) apart.push({ ...match, from: Math.max(done, match.from) })
  }
  return apart
}

/** Returns a text with replacements for its matches. @param keep - changes the text between them */
export function replaceMatches<T>(
  text: string,
  matches: readonly Match<T>[],
  replace: (match: Match<T>, found: string) => string,
  keep: (text: string) => string = String,
): string {
  const parts = matches.map(
    (match, i) =>
      keep(text.slice(matches[i - 1]?.to ?? 0, match.from)) +
      replace(match, text.slice(match.from, match.to)),
  )
  return parts.join('') + keep(text.slice(matches.at(-1)?.to ?? 0))
}

export class Finder<T> {
  private readonly needles: readonly Needle<T>[]
  private readonly pieces: Pieces<T>
  /** Runs of digits without any needle. The words of an output recur. */
  private readonly harmless = new Set<string>()

  constructor(needles: readonly Needle<T>[]) {
    this.needles = needles
      .filter(({ text }) => text !== '')
      .flatMap((needle) => Array.from(listSpellings(needle.text), (text) => ({ ...needle, text })))
    this.pieces = new Pieces(this.needles.filter(({ hasPieces }) => hasPieces))
  }

  /** Returns the matches in order. They do not overlap. */
  find(text: string, search: Search<T> = {}, level = 0): Match<T>[] {
    if (this.needles.length === 0) return []
    const plain = level < MAX_ESCAPE_LEVELS ? unescapeText(text) : text
    const whole = separate(this.findWhole(text, search))
    // A key in Base64 or hexadecimal must not be decoded with the letters around it.
    const others = (): string => replaceMatches(text, whole, (_, found) => '\0'.repeat(found.length))
    const matches = [
      ...whole,
      ...(search.isExact ? [] : this.pieces.find(text, search.isCut)),
      ...(plain === text ? this.findEncoded(others(), search) : this.findEscaped(text, plain, search, level)),
    ]
    if (matches.length === 0) return matches
    const kept = [...text.matchAll(KEPT)]
    return separate(
      matches.filter(
        ({ from, to }) => !kept.some((one) => one.index <= from && to <= one.index + one[0].length),
      ),
    )
  }

  private findWhole(text: string, { isBytes = false, isWanted }: Search<T>): Match<T>[] {
    const matches: Match<T>[] = []
    for (const { of, text: needle, measure } of this.needles)
      for (let from = text.indexOf(needle); from !== -1; from = text.indexOf(needle, from + 1)) {
        const to = from + (measure?.(text, from, needle, isBytes) ?? needle.length)
        if (to > from && isWanted?.(of) !== false)
          matches.push({ of, from, to, extra: text.slice(from + needle.length, to) })
      }
    return matches
  }

  private findEscaped(text: string, plain: string, search: Search<T>, level: number): Match<T>[] {
    const matches = this.find(plain, search, level + 1)
    const positions = toEscapedPositions(
      text,
      matches.flatMap(({ from, to }) => [from, to]),
    )
    return matches.map((match, i) => ({ ...match, from: positions[2 * i], to: positions[2 * i + 1] }))
  }

  private findEncoded(text: string, search: Search<T>): Match<T>[] {
    const matches: Match<T>[] = []
    for (const [i, notation] of search.isLiteral ? [] : NOTATIONS.entries())
      for (const { 0: run, index } of text.matchAll(notation.run)) {
        if (ORDINARY.test(run) || this.harmless.has(i + run)) continue
        const isCut = !search.isExact && mayBeCut(text, run, index)
        const found = notation
          .read(run)
          .flatMap((reading) => this.findInReading(run, reading, { ...search, isCut }))
        if (found.length === 0 && isCut && run.length < 200 && this.harmless.size < MAX_HARMLESS_RUNS)
          this.harmless.add(i + run)
        for (const match of found) matches.push({ ...match, from: index + match.from, to: index + match.to })
      }
    return matches
  }

  /** Returns one match for the digits from the first needle in some bytes to the last. */
  private findInReading(run: string, reading: Reading, search: Search<T>): Match<T> | [] {
    const { bytes, groupSize } = reading
    const inner = this.find(bytes, { ...search, isBytes: true })
    if (inner.length === 0) return []
    const isLogin = BASIC_USER.test(bytes.slice(0, inner[0].from))
    const first = isLogin ? 0 : Math.floor(inner[0].from / groupSize) * groupSize
    let last = Math.ceil(inner.at(-1)!.to / groupSize) * groupSize
    // If a secret of another length is put in, the bytes after it get other digits.
    if (search.isExact && this.find(run.slice(reading.locate(first, last)[1]), search).length === 0)
      last = bytes.length
    const [from, to] = reading.locate(first, last)
    const matches = inner.map((match) => ({ ...match, from: match.from - first, to: match.to - first }))
    return { of: inner[0].of, from, to, decoded: { bytes: bytes.slice(first, last), matches } }
  }
}

/** Measures a needle that may be a word or a number: it counts only if it is no part of a longer one. */
export function measureWord(whole: string, at: number, needle: string, isBytes: boolean): number {
  // Decoded bytes are often random.
  if (isBytes && needle.length < 6 && needle !== whole) return 0
  const sign = /^\d{6,}$/.test(needle) ? /\d/ : /[a-z\d]/i
  return sign.test(whole.charAt(at - 1) + whole.charAt(at + needle.length)) ? 0 : needle.length
}

/** Returns whether a value cannot be a word or a number that a page, a script or JSON has anyway. */
export const isDistinctive = (value: string): boolean =>
  value.length >= 8 && /\p{L}/u.test(value) && /[\d@]| .+ |[^ -~]/.test(value)
