/** Reads the notations in which a text may have a secret: escape sequences, and bytes in Base64, in hexadecimal or as a list of numbers. */
import { fromBase64, fromHex } from './encodings.js'

/** Matches the escapes of JSON, JavaScript, URLs and HTML, and colours. Several backslashes count as one, because JSON is often nested. */
const ESCAPE =
  /\\+(?:u([\da-fA-F]{4})|x([\da-fA-F]{2})|([bfnrt])|(?![a-zA-Z\d\\]))|(\\)\\+|%([\da-fA-F]{2})|&(?:#(\d{1,5})|#x([\da-fA-F]{1,4})|(amp|lt|gt|quot|apos));|\p{Cc}\[\d+m/gu
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

function readEscape(escape: string, ...groups: (string | undefined)[]): string {
  const [unit, byte, letter, backslash, percent, decimal, inHtml, entity] = groups
  const hex = unit ?? byte ?? percent ?? inHtml
  if (hex ?? decimal) return String.fromCharCode(hex ? parseInt(hex, 16) : Number(decimal))
  if (letter) return JSON.parse(`"\\${letter}"`) as string
  if (entity) return ENTITIES[entity]
  return backslash ?? (escape.startsWith('\\') ? '' : ' ')
}

/** Removes one level of escapes. */
export const unescapeText = (text: string): string => text.replace(ESCAPE, readEscape)

/** Returns the positions in a text that correspond to ascending positions in its unescaped form. */
export function toEscapedPositions(text: string, positions: readonly number[]): number[] {
  const escapes = text.matchAll(ESCAPE)
  let [next, shift] = [escapes.next().value, 0]
  return positions.map((position) => {
    for (; next && next.index - shift < position; next = escapes.next().value)
      shift += next[0].length - readEscape(next[0], ...next.slice(1)).length
    return position + shift
  })
}

/** One way to decode a run of digits. */
export interface Reading {
  /** One byte in each character. */
  readonly bytes: string
  /** The number of bytes that share their digits. */
  readonly groupSize: number
  /** Returns the positions of the digits for whole groups of bytes. */
  locate(from: number, to: number): readonly [from: number, to: number]
}

/** Letters before the encoded bytes may have joined the run, so each alignment is a reading. */
const readPacked = (run: string, digits: number, groupSize: number, decode: (run: string) => string) =>
  Array.from({ length: digits }, (_, skipped): Reading => {
    const bytes = decode(run.slice(skipped))
    const toDigit = (byte: number): number => skipped + (byte / groupSize) * digits
    return {
      bytes,
      groupSize,
      locate: (from, to) => [toDigit(from), to < bytes.length ? toDigit(to) : run.length],
    }
  }).filter(({ bytes }) => bytes.length > 3)

/** @param item - matches each number in its first group, and also what is to be skipped */
function readList(run: string, item: RegExp, radix: number): Reading {
  const items = [...run.matchAll(item)].filter((match) => match[1] !== undefined)
  return {
    bytes: items.map((match) => String.fromCharCode(parseInt(match[1], radix))).join(''),
    groupSize: 1,
    locate: (from, to) => [items[from].index, items[to - 1].index + items[to - 1][0].length],
  }
}

function decodeBase64(run: string): string {
  const digits = run.replaceAll('=', '')
  return fromBase64(digits.length % 4 === 1 ? digits.slice(0, -1) : digits) ?? ''
}

/** The numbers of a list. The failed comparison of two lists mixes their lines, so each side is read without the other. */
const SIDES = [/"\d+":|-\s+\d+|(\d+)/g, /"\d+":|\+\s+\d+|(\d+)/g]

/** The runs have a maximum length, because a longer match would overflow the stack. */
export const NOTATIONS: readonly { readonly run: RegExp; read(run: string): Reading[] }[] = [
  {
    // Between the numbers may be the margin of a diff or a comment, or the index in the JSON of a Uint8Array. A cut may shorten the last one.
    run: /(?<!\d)\d{1,3}(?:(?:[,\s]|[-+#>|](?=\s)|"\d+":){1,64}\d{1,3}){2,100000}(?!\d|…|\.{3})/g,
    read: (run) => SIDES.slice(0, run.includes('-') ? 2 : 1).map((item) => readList(run, item, 10)),
  },
  {
    run: /(?:0x|\b)[\da-f]{2}(?:(?:[ :]|, ?)(?:0x)?[\da-f]{2}){3,100000}\b/gi,
    read: (run) => [readList(run, /(?:0x)?([\da-f]{2})/gi, 16)],
  },
  { run: /[\da-f]{8,1000000}/gi, read: (run) => readPacked(run, 2, 1, fromHex) },
  { run: /[\w+/-]{6,1000000}={0,2}/g, read: (run) => readPacked(run, 4, 3, decodeBase64) },
]
