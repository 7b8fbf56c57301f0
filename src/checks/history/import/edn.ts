import { parseEDNString } from 'edn-data'
import { parse, type ParseOptions } from 'lossless-json'
import { toFieldName } from '../key-name.js'
import { formatEventValue } from './history-event.js'
import { assertNesting } from './nesting.js'

/** Syntax that `parseEDNString` reads incorrectly: integers beyond 2^53, `##Inf`, characters such as `\{`, and forms that only Clojure has. */
const MISPARSED_SYNTAX = /#[#"'<]|\d{16}|\\/
/** Matches a string, so that its contents are skipped, or a token with such syntax. Clojure prints `#"a\d"`, `#'var` and `#<Atom 1>`. */
const EDN_TOKEN =
  /#?"[^"\\]*(?:\\.[^"\\]*)*"|\\(?:u[\da-fA-F]{4}|[a-z]+|.)|(?<![^\s,[({])#(?:[#'][^\s,\])}]+|<.*?>(?=[\s,\])}]|$))|(?<![\w.+*!?$%&=<>/:#'-])[-+]?\d{16,}(?![\w./-])/gs

/** Follows the value in a vector. The parser may accept an unmatched bracket, but then the vector does not end with this mark. */
const END_MARK = '$'

const MIN_LONG_STRING = 24

/** Matches a small integer, or a vector of them. Most values in logs have this form, and `JSON.parse` reads them much faster. */
const SMALL_INTEGERS_PATTERN = /^(?:(?:0|[1-9]\d{0,14})|\[(?:0|[1-9]\d{0,14})(?: (?:0|[1-9]\d{0,14}))*\])$/

/**
 * Reads one EDN value. Keywords, symbols, characters and ratios become strings, lists become arrays, and tagged values lose their tags.
 * Integers beyond 2^53 become bigints.
 *
 * @throws Error if brackets or quotes do not match
 */
export function parseEdn(text: string): unknown {
  if (text === 'nil') return null
  if (SMALL_INTEGERS_PATTERN.test(text)) return JSON.parse(text.replaceAll(' ', ','))
  assertNesting(text)
  const forms = parseForms(MISPARSED_SYNTAX.test(text) ? text.replace(EDN_TOKEN, escapeToken) : text)
  if (!Array.isArray(forms) || forms.length < 2 || forms.at(-1) !== END_MARK)
    throw new Error(`expected a value in EDN, found ${formatEventValue(text)}`)
  return toPlainData(forms[0])
}

/** Returns the forms of a text and the end mark; undefined for invalid syntax. */
function parseForms(text: string): unknown {
  const strings: string[] = []
  // The parser builds a string character by character, so a tag stands for a long one. With other tags or escapes, that could change the value.
  const short = /[#\\;]/.test(text)
    ? text
    : text.replace(/"[^"]*"/g, (found) =>
        found.length < MIN_LONG_STRING ? found : ` #text ${strings.push(found.slice(1, -1)) - 1} `,
      )
  try {
    return parseEDNString(`[${short}\n${END_MARK}]`, {
      mapAs: 'map',
      keywordAs: 'string',
      symbolAs: 'string',
      charAs: 'string',
      listAs: 'array',
      setAs: 'set',
      tagHandlers: {
        inst: (date: unknown) => date,
        ...(strings.length > 0 && { text: (index: unknown) => strings[index as number] }),
      },
    })
  } catch {
    return undefined
  }
}

function escapeToken(token: string): string {
  if (token.startsWith('#') || token.startsWith('\\')) return JSON.stringify(token)
  return token.startsWith('"') ? token : `${token}N`
}

/** Converts a result of the parser. Its maps are Maps, so each plain object is a tagged value. */
function toPlainData(value: unknown): unknown {
  if (typeof value === 'bigint') return narrowBigint(value)
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(toPlainData)
  if (value instanceof Set) return new Set(Array.from(value, toPlainData))
  if (value instanceof Map) return toObject(value, '')
  const { tag, val } = value as { tag: string; val: unknown }
  // Clojure prints `{:user/id 1}` as `#:user{:id 1}`.
  return tag.startsWith(':') && val instanceof Map ? toObject(val, `${tag.slice(1)}/`) : toPlainData(val)
}

/** Converts a map to an object. It stays a Map if two keys would name the same field, as `1` and `"1"` do. */
function toObject(map: ReadonlyMap<unknown, unknown>, namespace: string): object {
  const fields: Record<string, unknown> = {}
  for (const [key, value] of map) {
    const name = typeof key === 'string' ? namespace + key : toFieldName(toPlainData(key))
    if (Object.hasOwn(fields, name)) return new Map(toPlainData([...map]) as [unknown, unknown][])
    const field = toPlainData(value)
    if (name !== '__proto__') fields[name] = field
    else Object.defineProperty(fields, name, { value: field, enumerable: true, writable: true })
  }
  return fields
}

/** Converts a bigint to a number if that is exact, so that `1N` equals `1`. */
function narrowBigint(value: bigint): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}

/** Of two fields with the same name the last one counts, as in `JSON.parse`. */
const LOSSLESS_OPTIONS: ParseOptions = {
  parseNumber: parseJsonNumber,
  onDuplicateKey: ({ newValue }) => newValue,
}

/** Reads one JSON value. Integers beyond 2^53 become bigints. */
export function parseJson(text: string): unknown {
  assertNesting(text)
  return /\d{16}/.test(text) ? parse(text, undefined, LOSSLESS_OPTIONS) : JSON.parse(text)
}

function parseJsonNumber(text: string): number | bigint {
  return /^-?\d+$/.test(text) ? narrowBigint(BigInt(text)) : Number(text)
}
