import { truncate } from '../../engine/input/short-text.js'
import { showValue } from '../../engine/input/show-value.js'
import { getValueKind, type ValueKind } from '../../engine/input/value-kind.js'

/** Formats a value on one line, and truncates long values. */
export function abbreviate(value: unknown, most = 60): string {
  const text = typeof value === 'string' ? value : value === undefined ? 'nothing' : showValue(value, true)
  if (text.length > 2 * most) return `${joinLines(text.slice(0, 2 * most)).slice(0, most - 1)}…`
  const line = joinLines(text)
  return truncate(line, most)
}

const joinLines = (text: string): string => text.replace(/\s*[\r\n]\s*/g, ' ').trimEnd()

/** Formats a value on one line, like JSON but without quotes around keys and simple strings. */
export function formatPlain(value: unknown, most = Infinity): string {
  return truncate(formatUpTo(value, most), most)
}

/** Formats a name with its arguments: `put(k1, 3)`, `act(order: c1.7, step: 1)`. */
export function formatCall(name: string, given: unknown, most = 60): string {
  if (given === undefined || given === null) return name
  const isFields = getContainerKind(given) === 'record'
  const inside = isFields
    ? Object.entries(given)
        .map(([field, value]) => {
          const text = formatUpTo(value, most)
          return field === 'key' || field === 'value' ? text : `${field}: ${text}`
        })
        .join(', ')
    : formatUpTo(given, most)
  return inside === '' ? name : `${name}(${truncate(inside, most)})`
}

const CONTAINER_KINDS: readonly ValueKind[] = ['array', 'record', 'map', 'set']

/** Returns the kind of a value whose parts a report lays out. Returns undefined for other values, which `showValue` formats. */
export function getContainerKind(value: unknown): ValueKind | undefined {
  const kind = typeof value === 'object' && value !== null ? getValueKind(value) : undefined
  return kind !== undefined && CONTAINER_KINDS.includes(kind) ? kind : undefined
}

const UNQUOTED_STRING_PATTERN = /^(?![\s:])[^\p{Cc}"'{}[\](),]+$/u

/** Formats a value, and stops soon after `most` characters, because a message may contain a whole database. */
function formatUpTo(value: unknown, most: number): string {
  if (typeof value === 'string') return UNQUOTED_STRING_PATTERN.test(value) ? value : JSON.stringify(value)
  // Remove floating-point noise: times are whole microseconds, but their sums in ms are inexact.
  if (typeof value === 'number' && !Number.isInteger(value))
    return String(Number(value.toPrecision(Math.abs(value) < 1e9 ? 12 : 17)))
  const kind = getContainerKind(value)
  if (kind === undefined) return showValue(value, true)
  const isList = kind === 'array' || kind === 'set'
  const entries = isList
    ? [...(value as Iterable<unknown>)].map((part) => ['', part] as const)
    : kind === 'map'
      ? [...(value as ReadonlyMap<unknown, unknown>)]
      : Object.entries(value as object)
  const parts: string[] = []
  let length = 0
  for (const [field, part] of entries) {
    if (length > most) break
    const text = formatUpTo(part, most - length)
    parts.push(isList ? text : `${typeof field === 'string' ? field : formatUpTo(field, most)}: ${text}`)
    length += parts.at(-1)!.length + 2
  }
  return Array.isArray(value) ? `[${parts.join(', ')}]` : `{${parts.join(', ')}}`
}

/** Replaces lone surrogates, which truncation may leave, by U+FFFD, so that the string can be encoded as UTF-8. */
export function toWellFormed(text: string): string {
  return text.replace(/\p{Surrogate}/gu, '\uFFFD')
}

/** The usual fields with the name of an operation or a message, the most reliable first. Plans use `getMessageLabel` instead. */
export const NAME_FIELDS: readonly string[] = ['f', 'op', 'type', 'kind', 'method', 'action']
const OTHER_MESSAGE_NAME_FIELDS =
  /^(?:topic|subject|event|cmd|command|rpc|tag|t|[$_@]*(?:msg|message|rpc|event|packet)?_?(?:type|kind))$/i

/** Returns the one of these fields that most likely has the name of a message. */
export const pickMessageNameField = (fields: readonly string[]): string | undefined =>
  NAME_FIELDS.find((name) => fields.includes(name)) ??
  fields.find((name) => OTHER_MESSAGE_NAME_FIELDS.test(name))

/**
 * Returns the field of an operation's input with its kind, such as `f` in `{ f: 'put', key: 'k1', value: 3 }`; undefined if there is none.
 */
export function findOperationNameField(input: unknown): string | undefined {
  if (typeof input !== 'object' || input === null || Array.isArray(input)) return undefined
  const fields = input as Readonly<Record<string, unknown>>
  return NAME_FIELDS.find((name) => typeof fields[name] === 'string')
}

/** Returns the kind of an operation as one word. */
export function getOperationName(input: unknown, nameless = 'operation'): string {
  const field = findOperationNameField(input)
  return field === undefined ? nameless : (input as Readonly<Record<string, string>>)[field]
}

/** Returns up to `most` items with the smallest distance, in their original order. */
export function selectNearest<Thing>(
  things: readonly Thing[],
  most: number,
  distance: (thing: Thing) => number,
): readonly Thing[] {
  if (things.length <= most) return things
  const distances = things.map(distance)
  const farthest = Float64Array.from(distances).sort()[most - 1]
  return things.filter((_, i) => distances[i] <= farthest).slice(0, most)
}

/** Groups items by a key. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>()
  for (const item of items) {
    const key = keyOf(item)
    if (groups.has(key)) groups.get(key)!.push(item)
    else groups.set(key, [item])
  }
  return groups
}

/** Rounds a time to whole microseconds. */
export const roundMs = (ms: number): number => Number(ms.toFixed(3))

/** Returns whether a string is a short identifier that could be the type of a message or record. */
export const isTypeName = (text: string): boolean => /^[a-z][\w./:-]{0,31}$/i.test(text)
