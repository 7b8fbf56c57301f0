/** Finds secrets in bytes that a text has in Base64, in hexadecimal or as a list of numbers. It decodes them, so encodings may be nested. */
import { fromBase64, fromHex } from './encodings.js'

/** Returns a text without its secrets. It passes each replacement through `mark`. */
export type Concealer = (text: string, mark: (replacement: string) => string) => string

/** Bytes with secrets: the other bytes at even positions, one in each character, and the replacements between them. */
export type SplitBytes = readonly string[]

/** The first character of Unicode's private use area. No byte can be mistaken for one of these. */
const FIRST_MARK = 0xe000

/**
 * Returns bytes split at their secrets, or undefined if they have none.
 *
 * @param isCut - whether the bytes may begin or end within a secret
 */
export function splitAtSecrets(bytes: string, conceal: Concealer, isCut = false): SplitBytes | undefined {
  const replacements: string[] = []
  const marked = conceal(isCut ? `…${bytes}…` : bytes, (replacement) => {
    if (!replacements.includes(replacement)) replacements.push(replacement)
    return String.fromCharCode(FIRST_MARK + replacements.indexOf(replacement))
  })
  if (replacements.length === 0) return undefined
  return (isCut ? marked.slice(1, -1) : marked)
    .split(/(\p{Co})/u)
    .map((part, i) => (i % 2 === 0 ? part : replacements[part.charCodeAt(0) - FIRST_MARK]))
}

/** Returns the different replacements of split bytes as one text. */
export const joinReplacements = (parts: SplitBytes): string =>
  [...new Set(parts.filter((_, i) => i % 2 === 1))].join('')

interface Notation {
  /** Its name in `BYTE_ENCODINGS`. */
  readonly name: string
  readonly run: RegExp
  /** Matches each digit of a run in its first group. */
  readonly digit: RegExp
  /** The smallest number of digits that stands for whole bytes, and the number of these bytes. */
  readonly group: readonly [digits: number, bytes: number]
  /** Returns the bytes of a run without its first `skipped` digits. */
  readonly decode: (run: string, skipped: number) => string
}

function decodeBase64(run: string, skipped: number): string {
  const digits = unescape(run).replace(/[\\=]/g, '').replaceAll('-', '+').replaceAll('_', '/').slice(skipped)
  return fromBase64(digits.length % 4 === 1 ? digits.slice(0, -1) : digits)!
}

const HEX_BYTE = String.raw`(?:0x|\\{1,4}x|\b)[\da-f]{2}`
const QUOTE = String.raw`(?:\\{0,7}"|&quot;)`
/** What may stand between two numbers: also an escaped line break, a colour, or the index in the JSON of a Uint8Array. */
const GAP = String.raw`[,\s]|\\{1,4}n|%2C|(?:\x1b|\\{1,4}u001b)\[\d+m|${QUOTE}\d+${QUOTE}:`
const NUMBER = new RegExp(`${GAP}|(\\d+)`, 'g')

/** Their runs have a maximum length, because a longer match would overflow the stack. */
const NOTATIONS: readonly Notation[] = [
  {
    name: 'numbers',
    // A cut may have shortened the last number.
    run: new RegExp(String.raw`(?<!\d)\d{1,3}(?:(?:${GAP}){1,64}\d{1,3}){2,100000}(?!\d|…|\.{3})`, 'g'),
    digit: NUMBER,
    group: [1, 1],
    decode: (run) =>
      run.replace(NUMBER, (_, code?: string) => (code ? String.fromCharCode(Number(code)) : '')),
  },
  {
    name: 'spaced-hex',
    run: new RegExp(String.raw`${HEX_BYTE}(?:(?:[ :]|, ?|(?=\\))${HEX_BYTE}){3,100000}\b`, 'gi'),
    digit: /((?:0x|\\{1,4}x)?[\da-f]{2})/gi,
    group: [1, 1],
    decode: (run) => fromHex(run.replace(/0x|[^\da-f]/gi, '')),
  },
  {
    name: 'hex',
    run: /[\da-f]{8,1000000}/gi,
    digit: /(.)/g,
    group: [2, 1],
    decode: (run, skipped) => fromHex(run.slice(skipped)),
  },
  {
    name: 'base64url',
    run: /(?<![\w-])(?=[a-z\d]*[_-])[\w-]{6,1000000}={0,2}/gi,
    digit: /([^=])/g,
    group: [4, 3],
    decode: decodeBase64,
  },
  {
    name: 'base64',
    run: /(?=[\w+/%\\]{6})(?:[a-z\d+/]|%2[BF]|\\{1,4}\/){1,1000000}(?:=|%3D){0,2}/gi,
    digit: /%3D|(%..|\\*[^=])/gi,
    group: [4, 3],
    decode: decodeBase64,
  },
]

const MIN_PACKED_BYTES = 4
/** Words and paths make up most texts, and are no encoded secrets. */
const ORDINARY = /^(?![a-f]+$)[A-Z]?[a-z/_-]*$/
const CUT = /…|\.{3}/
/** The number of characters that may stand between a list and its cut, such as a part of the next index. */
const CUT_DISTANCE = 32

export interface EncodedSecret {
  /** The text from the group with the first secret to the end of the run. */
  readonly found: string
  readonly parts: SplitBytes
  readonly notation: string
}

export interface EncodedOptions {
  /** Whether to leave the pieces of a secret, which other data may share with it by chance. */
  readonly isExact?: boolean
  /** Returns the text that replaces `found`. Default: only the digits of the secrets are replaced. */
  readonly embed?: (secret: EncodedSecret) => string
}

function replaceRun(
  run: string,
  { name, digit, group: [digits, size], decode }: Notation,
  split: (bytes: string) => SplitBytes | undefined,
  mark: (replacement: string) => string,
  embed: EncodedOptions['embed'],
): string {
  // Letters before the encoded bytes may have joined the run.
  for (let skipped = 0; skipped < digits; skipped++) {
    const bytes = decode(run, skipped)
    // A few letters of any word may decode to a piece of a secret.
    const parts = digits > 1 && bytes.length < MIN_PACKED_BYTES ? undefined : split(bytes)
    if (parts === undefined) continue
    const places = [...run.matchAll(digit)].filter((match) => match[1] !== undefined).slice(skipped)
    const groupsBefore = Math.floor(parts[0].length / size)
    const from = places[groupsBefore * digits].index
    const before = run.slice(0, from)
    const own = [parts[0].slice(groupsBefore * size), ...parts.slice(1)]
    if (embed) return before + mark(embed({ found: run.slice(from), parts: own, notation: name }))
    const end = Math.ceil((bytes.length - parts.at(-1)!.length) / size) * digits
    const after = end < places.length ? run.slice(places[end - 1].index + places[end - 1][0].length) : ''
    return before + mark(joinReplacements(parts)) + after
  }
  return run
}

/** Replaces the secrets in all encoded bytes of a text. @param conceal - receives the bytes of each run, one in each character */
export function replaceEncoded(
  text: string,
  conceal: Concealer,
  mark: (replacement: string) => string,
  { isExact = false, embed }: EncodedOptions = {},
): string {
  return NOTATIONS.reduce((whole, notation) => {
    const withoutSecret = new Set<string>()
    return whole.replace(notation.run, (run: string, at: number) => {
      if (ORDINARY.test(run) || withoutSecret.has(run)) return run
      // Long bytes are shown on several lines. An array of JSON is whole, and may begin like the end of a secret by chance.
      const isArray = notation.name === 'numbers' ? !/\s|\\n/.test(run) : /^\d+,[\d,]+$/.test(run)
      const around = whole.slice(Math.max(0, at - CUT_DISTANCE), at + run.length + CUT_DISTANCE)
      const isCut = !isExact && (!isArray || CUT.test(around))
      const replaced = replaceRun(
        run,
        notation,
        (bytes) => splitAtSecrets(bytes, conceal, isCut),
        mark,
        embed,
      )
      if (replaced === run && !isArray) withoutSecret.add(run)
      return replaced
    })
  }, text)
}
