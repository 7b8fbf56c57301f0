/** The forms in which programs pass a secret on. They use no `Buffer`, so that they also work in a browser. */
import { tryDecodeUri } from '../../engine/input/stack-frame.js'

declare function btoa(bytes: string): string
declare function atob(text: string): string

const toUrlComponent = (text: string): string => encodeURIComponent(text.replace(/\p{Cs}/gu, '\uFFFD'))

/** Returns the UTF-8 bytes of a text, one in each character. */
export const toBytes = (text: string): string => unescape(toUrlComponent(text))

/** Returns the bytes of a text in either alphabet of Base64, one in each character, or undefined if it is no Base64. */
export function fromBase64(text: string): string | undefined {
  try {
    return atob(text.replaceAll('-', '+').replaceAll('_', '/'))
  } catch {
    return undefined
  }
}

/** Returns the bytes of a text in hexadecimal, one in each character. */
export const fromHex = (text: string): string =>
  unescape(text.replace(/..?/g, (byte) => (byte[1] ? `%${byte}` : '')))

/** Returns the numbers of bytes that a text has, one in each character. */
export const toNumbers = (bytes: string): number[] => Array.from(bytes, (byte) => byte.charCodeAt(0))

const toHex = (bytes: string, separator: string): string =>
  toNumbers(bytes)
    .map((byte) => byte.toString(16).padStart(2, '0'))
    .join(separator)

const toBase64Url = (base64: string): string => base64.replaceAll('+', '-').replaceAll('/', '_')

/** Returns the password of a URL, or an empty string. */
export const getPassword = (url: string): string =>
  tryDecodeUri(/^[a-z][\w+.:-]*:\/\/[^\s/:@]*:([^\s/]+)@/i.exec(url)?.[1] ?? '')

export type Encoding = (text: string) => string

/** Like `btoa`. It accepts any text, because a variable may have got another value. */
const bytesToBase64 = (bytes: string): string => btoa(bytes.replace(/[^\0-\xff]+/g, toBytes))

/** The notations of bytes, which a text has one in each character. Stored files contain their names. */
export const BYTE_ENCODINGS: Readonly<Record<string, Encoding>> = {
  base64: bytesToBase64,
  base64url: (bytes) => toBase64Url(bytesToBase64(bytes)).replace(/=+$/, ''),
  'unpadded-base64': (bytes) => bytesToBase64(bytes).replace(/=+$/, ''),
  'padded-base64url': (bytes) => toBase64Url(bytesToBase64(bytes)),
  hex: (bytes) => toHex(bytes, ''),
  'spaced-hex': (bytes) => toHex(bytes, ' '),
  'colon-hex': (bytes) => toHex(bytes, ':'),
  numbers: (bytes) => toNumbers(bytes).join(),
  'spaced-numbers': (bytes) => toNumbers(bytes).join(', '),
}

/** Other texts that give a secret away. Stored files contain their names. */
export const VARIANTS: Readonly<Record<string, Encoding>> = {
  // The steps of a failure's situation have a zero for each number. With one number, the result may be another ordinary name.
  zeros: (text) => (/\d\D+\d|.{16}/.test(text) ? text.replace(/\b[\da-f]{8}[\da-f-]*\b|\d+/g, '0') : text),
  lower: (text) => text.toLowerCase(),
  upper: (text) => text.toUpperCase(),
  utf16: (text) =>
    text.replace(/[^]/g, (unit) => String.fromCharCode(unit.charCodeAt(0) & 0xff, unit.charCodeAt(0) >> 8)),
  // A key is often the notation of bytes.
  'from-base64': (text) => fromBase64(text) ?? text,
  'from-hex': (text) => (/^[\da-f]+$/i.test(text) ? fromHex(text) : text),
}

/** Encodings that replace special characters. Stored files contain their names. */
export const ESCAPES: Readonly<Record<string, Encoding>> = {
  json: (text) => JSON.stringify(text).slice(1, -1),
  url: toUrlComponent,
  form: (text) =>
    toUrlComponent(text)
      .replace(/[!'()~]/g, (character) => `%${toHex(character, '').toUpperCase()}`)
      .replaceAll('%20', '+'),
  bytes: toBytes,
}
