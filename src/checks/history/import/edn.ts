import { parseEDNString } from 'edn-data'
import { parse } from 'lossless-json'
import { assertNesting } from './nesting.js'

/** Syntax that `parseEDNString` reads incorrectly: tagged values, integers beyond 2^53, `##Inf`, and characters such as `\{`. */
const MISPARSED_SYNTAX = /#[\w#:]|\d{16}|\dN|\\/
const EDN_TOKEN =
  /"(?:[^"\\]|\\.)*"|\\(?:u[\da-fA-F]{4}|[a-z]+|.)|##\w+|(?<![\w.+*!?$%&=<>/:-])[-+]?\d{16,}(?![\w./])/gs

/** Matches a small integer, or a vector of them. Most values in logs have this form, and `JSON.parse` reads them much faster. */
const SMALL_INTEGERS_PATTERN = /^(?:(?:0|[1-9]\d{0,14})|\[(?:0|[1-9]\d{0,14})(?: (?:0|[1-9]\d{0,14}))*\])$/

/**
 * Reads one EDN value. Keywords, symbols, characters and ratios become strings, lists become arrays, and tagged values lose their tags.
 * Integers beyond 2^53 become bigints.
 */
export function parseEdn(text: string): unknown {
  if (text === 'nil') return null
  if (SMALL_INTEGERS_PATTERN.test(text)) return JSON.parse(text.replaceAll(' ', ','))
  assertNesting(text)
  const special = MISPARSED_SYNTAX.test(text)
  const value: unknown = parseEDNString(special ? text.replace(EDN_TOKEN, escapeToken) : text, {
    mapAs: 'object',
    keywordAs: 'string',
    symbolAs: 'string',
    charAs: 'string',
    listAs: 'array',
    setAs: 'set',
    objectKeysAs: 'string',
    tagHandlers: { inst: (date) => date },
  })
  return special ? stripTags(value) : value
}

function escapeToken(token: string): string {
  if (token.startsWith('##') || token.startsWith('\\')) return JSON.stringify(token)
  return /^[-+\d]/.test(token) ? `${token}N` : token
}

function stripTags(value: unknown): unknown {
  if (typeof value === 'bigint') return narrowBigint(value)
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(stripTags)
  if (value instanceof Set) return new Set([...(value as Set<unknown>)].map(stripTags))
  const fields = value as Record<string, unknown>
  if (typeof fields.tag === 'string' && 'val' in fields) return stripTags(fields.val)
  return Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, stripTags(field)]))
}

/** Converts a bigint to a number if that is exact, so that `1N` equals `1`. */
function narrowBigint(value: bigint): number | bigint {
  const number = Number(value)
  return Number.isSafeInteger(number) ? number : value
}

/** Reads one JSON value. Integers beyond 2^53 become bigints. */
export function parseJson(text: string): unknown {
  assertNesting(text)
  return /\d{16}/.test(text) ? parse(text, undefined, parseJsonNumber) : JSON.parse(text)
}

function parseJsonNumber(text: string): number | bigint {
  return /^-?\d+$/.test(text) ? narrowBigint(BigInt(text)) : Number(text)
}
