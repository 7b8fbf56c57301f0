/** The forms in which programs pass a secret on. They use no `Buffer`, so that they also work in a browser. */

declare function btoa(bytes: string): string
declare function atob(text: string): string

export const toUrlComponent = (text: string): string => encodeURIComponent(text.replace(/\p{Cs}/gu, '\uFFFD'))

/** Returns the UTF-8 bytes of a text, one in each character. */
export const toBytes = (text: string): string => unescape(toUrlComponent(text))

export const toBase64 = (text: string): string => btoa(toBytes(text))

/** Returns the bytes of a text in Base64, one in each character, or undefined if it is no Base64. */
export function fromBase64(text: string): string | undefined {
  try {
    return atob(text)
  } catch {
    return undefined
  }
}

/** Returns the characters that Base64 always has for a text that begins `offset` bytes after a group of three. */
const toInnerBase64 = (text: string, offset: number): string =>
  toBase64(' '.repeat(offset) + text).slice(
    Math.ceil((offset * 4) / 3),
    Math.floor(((offset + toBytes(text).length) * 4) / 3),
  )

const toHex = (text: string, separator: string): string =>
  Array.from(toBytes(text), (byte) => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(separator)

const toBase64Url = (base64: string): string => base64.replaceAll('+', '-').replaceAll('/', '_')

/** Returns the password of a URL, or an empty string. */
export function getPassword(url: string): string {
  const password = /^[a-z][\w+.:-]*:\/\/[^\s/:@]*:([^\s/]+)@/i.exec(url)?.[1] ?? ''
  try {
    return decodeURIComponent(password)
  } catch {
    return password
  }
}

/** Returns the user and the password in the Base64 of HTTP's Basic authentication. */
export function parseBasicCredentials(base64: string): { user: string; password: string } | undefined {
  const [, user, password] = /^([\w.@-]*):([ -~]+)$/.exec(fromBase64(base64) ?? '') ?? []
  return password === undefined ? undefined : { user, password }
}

export type Encoding = (text: string) => string

/** Encodings that replace the whole text. Stored files contain their names. */
export const RECODINGS: Readonly<Record<string, Encoding>> = {
  base64: toBase64,
  base64url: (text) => toBase64Url(toBase64(text)).replace(/=+$/, ''),
  ...Object.fromEntries(
    [0, 1, 2].flatMap((offset): [string, Encoding][] => [
      [`base64.${offset}`, (text) => toInnerBase64(text, offset)],
      [`base64url.${offset}`, (text) => toBase64Url(toInnerBase64(text, offset))],
    ]),
  ),
  hex: (text) => toHex(text, ''),
  'spaced-hex': (text) => toHex(text, ' '),
  numbers: (text) => Array.from(toBytes(text), (byte) => byte.charCodeAt(0)).join(),
  // The steps of a failure's situation have a zero for each number. With one number, the result may be another ordinary name.
  zeros: (text) => (/\d\D+\d|.{16}/.test(text) ? text.replace(/\b[\da-f]{8}[\da-f-]*\b|\d+/g, '0') : text),
  lower: (text) => text.toLowerCase(),
  upper: (text) => text.toUpperCase(),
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
