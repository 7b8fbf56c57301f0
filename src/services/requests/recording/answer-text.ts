/** Reads values and refusals in pages and headers. The script of a finding contains this file. */
import { at, jsonIn, keysIn, unescaped } from '../json.js'

interface Page {
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>
  readonly text: string
}

/** The place of a value in the text of an answer. */
export interface TextPlace {
  /** A regular expression whose group is the value. */
  readonly pattern: string
  /** The position among its matches; -1 for the last. */
  readonly index: number
  /** Whether the text has the value as a URL would. */
  readonly isEncoded: boolean
}

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', quot: '"', apos: "'", lt: '<', gt: '>' }
const ANY_ORIGIN = /https?:\/\/[\w.:[\]-]+/g

/** Returns the headers and the body of an answer as one text, without entities. It has no origins, because they differ between instances. */
export function searchable({ headers, text }: Page): string {
  const lines = Object.entries(headers).flatMap(([name, values = []]) =>
    name === 'date' || name === 'content-length' ? [] : [values].flat().map((value) => `${name}: ${value}\n`),
  )
  const plain = text.replace(/&(?:#(x[\da-f]{1,4}|\d{1,4})|(\w{2,4}));/gi, (all, code?: string, name = '') =>
    code === undefined ? (ENTITIES[name as string] ?? all) : String.fromCharCode(Number(`0${code}`)),
  )
  return `${lines.join('')}${plain.replaceAll('\\/', '/')}\n`.replace(ANY_ORIGIN, '')
}

/** Returns all values that match the pattern of a place. */
export function valuesLike(text: string, { pattern, isEncoded }: TextPlace): string[] {
  const values = Array.from(text.matchAll(new RegExp(pattern, 'g')), ([, value]) => value)
  return isEncoded ? values.map(unescaped) : values
}

/** Returns the value of an answer at a `TextPlace` that is written as JSON in Base64. */
function valueInText(answer: Page, written: string): string | undefined {
  const place = JSON.parse(Buffer.from(written, 'base64url').toString()) as TextPlace
  const values = valuesLike(searchable(answer), place)
  return values.at(place.index) ?? values.at(-1)
}

/**
 * Returns the status of an answer, or 400 if it redirects otherwise than in a recording. A form that is refused often answers with a redirection too.
 *
 * @param request - see `HttpRequest.redirect`
 */
export function redirectedStatus(
  { method, redirect }: { readonly method: string; readonly redirect?: string },
  status: number,
  location: string | undefined,
): number {
  if (redirect === undefined || status === 0 || status >= 400) return status
  const target = status >= 300 ? location?.replace(ANY_ORIGIN, '').replace(/#.*/, '') : undefined
  if (target === undefined) return redirect === '' || method === 'GET' ? status : 400
  return redirect !== '' && new RegExp(redirect).test(target || '/') ? status : 400
}

export const cookiesOf = ({ headers }: Page): [string, string][] =>
  [headers['set-cookie'] ?? []]
    .flat()
    .map((line) => /^([^=]*)=?([^;]*)/.exec(line)!.slice(1) as [string, string])

/** Returns the value of an answer that a link names: by a JSON pointer, or by the name of a cookie or a header. */
export function valueIn(
  answer: Page & { json?: unknown; effects?: unknown },
  part: string,
  place: string,
): unknown {
  if (part === 'text') return valueInText(answer, place)
  if (part === 'header') return answer.headers[place]
  if (part === 'cookie') return cookiesOf(answer).findLast(([name]) => name === place)?.[1]
  return at(part === 'json' ? (answer.json ?? jsonIn(answer.text)) : answer.effects, ...keysIn(place))
}
