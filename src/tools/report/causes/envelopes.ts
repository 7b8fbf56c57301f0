/** Finds the kind of a message that has no type name of its own, such as `vote` in `{ request: { type: 'vote' } }`, or `type 5` in `[5, { term: 2 }]`. */
import { asText, describeBytes } from '../../../engine/trace/message-format.js'
import { isTypeName, pickMessageNameField } from '../values.js'
import { isRecord } from './changes.js'
import { toBinaryString, viewAsBytes } from '../../../engine/input/bytes.js'

type Fields = Readonly<Record<string, unknown>>

export interface NamedContent {
  readonly name: string
  readonly content?: unknown
  /** Whether the name is the first element of a tuple. */
  readonly isTuple?: boolean
}

/** The fields in which an envelope usually has its message. In a message with a name, other fields are data, such as an entry of a log. */
const BODY_FIELD = /^(?:request|response|message|msg|m|payload|body|data|rpc|params|args|packet)$/i
/** The fields that name the operation of a client rather than a message. */
const OPERATION_FIELDS = new Set(['f', 'op', 'action', 'cmd', 'command'])
/** The fields that may have the number of a kind. With a number, `t` is a time or a term, and `command` is data. */
const NUMBER_FIELD = /^[$_@]*(?:(?:msg|message|rpc|event|packet)?_?(?:type|kind)|op|op_?code|cmd|method)$/i
const NUMBERED_NAME = /(?:^| )[$_@]*[a-z_]+ \d+$/i
const MAX_KIND_NUMBER = 0xffff
const MAX_DEPTH = 4
const MAX_PARSED_LENGTH = 100_000
/** The maximum number of bytes before the JSON text in a binary message, such as its length. */
const MAX_HEADER_LENGTH = 8

export const isNameless = (name: string): boolean => name === 'message' || name === 'request'

/** Returns whether a name is only the number of a kind, such as `type 5`. */
export const isNumbered = (name: string): boolean => NUMBERED_NAME.test(name)

/** Returns the name and the content of the message in an envelope. Any other message keeps its name. */
export function openEnvelope(name: string, content: unknown): NamedContent {
  const value = decodeContent(content)
  if (isNameless(name)) return findInner(value, 0, false) ?? { name, content: value }
  const inner = isRecord(value) ? findInBody(value, 0) : undefined
  return inner ? { ...inner, name: `${name} ${inner.name}` } : { name, content: value }
}

/** @param isStrict - whether the envelope has a name of its own, so that only a usual field can have a message */
function findInner(value: unknown, depth: number, isStrict: boolean): NamedContent | undefined {
  if (Array.isArray(value)) return findInArguments(value, depth, isStrict)
  if (!isRecord(value) || depth > MAX_DEPTH) return undefined
  const field = findNameField(value, isStrict)
  if (field !== undefined) return { name: value[field] as string, content: omit(value, field) }
  // The number of an envelope is less specific than the kind of the message in it.
  const inner = findInBody(value, depth, isStrict)
  if (inner !== undefined) return inner
  const numbered = findNumberField(value, isStrict)
  if (numbered !== undefined)
    return { name: `${numbered} ${value[numbered] as number}`, content: omit(value, numbered) }
  return isStrict ? undefined : findInOtherFields(value, depth)
}

export const omit = (fields: Fields, name: string): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([field]) => field !== name))

const isKindNumber = (value: unknown): value is number =>
  Number.isInteger(value) && (value as number) >= 0 && (value as number) <= MAX_KIND_NUMBER

const listKindFields = (fields: Fields, isStrict: boolean): string[] =>
  Object.keys(fields).filter((field) => !(isStrict && OPERATION_FIELDS.has(field)))

const findNameField = (fields: Fields, isStrict: boolean): string | undefined =>
  pickMessageNameField(
    listKindFields(fields, isStrict).filter(
      (field) => typeof fields[field] === 'string' && isTypeName(fields[field]),
    ),
  )

const findNumberField = (fields: Fields, isStrict: boolean): string | undefined =>
  listKindFields(fields, isStrict).find((field) => NUMBER_FIELD.test(field) && isKindNumber(fields[field]))

/** Searches the arguments of a call or an event, such as `['vote', { term: 2 }]`, or a tuple such as `[5, 'n1', { term: 2 }]`. */
function findInArguments(
  [first, ...others]: readonly unknown[],
  depth: number,
  isStrict: boolean,
): NamedContent | undefined {
  if (others.length === 0) return depth === 0 ? findInner(first, 1, isStrict) : undefined
  const content = others.length === 1 ? others[0] : others
  // A list whose elements have one type is data.
  if (isStrict || others.every((other) => typeof other === typeof first)) return undefined
  if (typeof first === 'string' && isTypeName(first)) return { name: first, content, isTuple: true }
  return isKindNumber(first) ? { name: `type ${first}`, content, isTuple: true } : undefined
}

function findInBody(envelope: Fields, depth: number, isStrict = true): NamedContent | undefined {
  for (const [field, value] of Object.entries(envelope)) {
    const inner = BODY_FIELD.test(field) ? findInner(decodeContent(value), depth + 1, isStrict) : undefined
    if (inner !== undefined) return addEnvelope(inner, envelope, field)
  }
  return undefined
}

/** Searches an envelope whose message is in a field with an unusual name. It is the only object there: one of several is data. */
function findInOtherFields(envelope: Fields, depth: number): NamedContent | undefined {
  const objects = Object.entries(envelope).flatMap(([field, value]) => {
    const body = decodeContent(value)
    return typeof body === 'object' && body !== null ? { field, body } : []
  })
  if (objects.length !== 1) return undefined
  const [{ field, body }] = objects
  if (!isRecord(body) || BODY_FIELD.test(field)) return undefined
  const isOnly = Object.keys(envelope).length === 1
  // In `{ vote: { term: 2 } }`, the only field is the name.
  if (isOnly && findNameField(body, false) === undefined && findNumberField(body, true) === undefined)
    return isTypeName(field) ? { name: field, content: body } : undefined
  const inner = findInner(body, depth + 1, !isOnly)
  return inner && addEnvelope(inner, envelope, field)
}

/** Returns a message with its own fields, and then those of its envelope. It stays nested if their names would be ambiguous. */
function addEnvelope({ name, content }: NamedContent, envelope: Fields, field: string): NamedContent {
  const others = omit(envelope, field)
  const names = Object.keys(others)
  if (names.length === 0) return { name, content }
  const isAmbiguous = (other: string): boolean => other in (content as Fields) || name.startsWith(`${other} `)
  const canMerge = BODY_FIELD.test(field) && isRecord(content) && !names.some(isAmbiguous)
  return { name, content: canMerge ? { ...content, ...others } : { ...envelope, [field]: content } }
}

/** Returns the value in a JSON text or in its bytes, a description of other bytes, and any other value unchanged. */
export function decodeContent(value: unknown): unknown {
  // A member's `Buffer` travels as `{ bytes }`.
  const data = isRecord(value) && Object.keys(value).join() === 'bytes' ? value.bytes : value
  if (typeof data === 'string') return parseJson(data) ?? value
  if (!ArrayBuffer.isView(data) || data.byteLength > MAX_PARSED_LENGTH) return value
  const bytes = viewAsBytes(data)
  const text = toBinaryString(bytes)
  for (let start = 0; start <= MAX_HEADER_LENGTH; start++) {
    const parsed = /[{[]/.test(text.charAt(start)) ? parseJson(asText(text.slice(start))) : undefined
    // A header of one byte is too short for a length, so it is the kind.
    if (parsed !== undefined) return start === 1 ? [bytes[0], parsed] : parsed
  }
  const described = describeBytes(text)
  // A whole message that is no UTF-8 is binary, so its bytes are no letters.
  return described === text ? text.replace(/[\x7f-\xff]/g, escapeByte) : described
}

const escapeByte = (byte: string): string => `\\x${byte.charCodeAt(0).toString(16)}`

function parseJson(text: string): unknown {
  if (!/^[{[]/.test(text) || text.length > MAX_PARSED_LENGTH) return undefined
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
