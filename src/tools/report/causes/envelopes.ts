/** Finds the kind of a message that an envelope wraps, such as `vote` in `{ request: { type: 'vote', term: 2 } }`. */
import { isTypeName, pickMessageNameField } from '../values.js'
import { isRecord } from './changes.js'

type Fields = Readonly<Record<string, unknown>>

interface NamedContent {
  readonly name: string
  readonly content: unknown
}

/** The fields in which an envelope usually has its message. In a message with a name, other fields are data, such as an entry of a log. */
const BODY_FIELD = /^(?:request|response|message|msg|payload|body|data|rpc|params|args|packet)$/i
/** The fields that name the operation of a client rather than a message. */
const OPERATION_FIELDS = new Set(['f', 'op', 'action', 'cmd', 'command'])
const MAX_DEPTH = 4
const MAX_PARSED_LENGTH = 100_000

export const isNameless = (name: string): boolean => name === 'message' || name === 'request'

/** Returns the name and the content of the message in an envelope. Returns any other message unchanged. */
export function openEnvelope(name: string, content: unknown): NamedContent {
  const value = parseJson(content)
  if (isNameless(name)) return findInner(value, 0) ?? { name, content }
  if (!isRecord(value)) return { name, content }
  const inner = findInFields(value, 0, true)
  return inner ? { ...inner, name: `${name} ${inner.name}` } : { name, content }
}

/** @param isStrict - whether the envelope has a name of its own, so that only a usual field can have a message */
function findInner(value: unknown, depth: number, isStrict = false): NamedContent | undefined {
  if (Array.isArray(value)) return depth === 0 ? findInArguments(value) : undefined
  if (!isRecord(value) || depth > MAX_DEPTH) return undefined
  const field = findNameField(value, isStrict)
  if (field === undefined) return findInFields(value, depth, isStrict)
  const { [field]: name, ...content } = value
  return { name: name as string, content }
}

function findNameField(fields: Fields, isStrict: boolean): string | undefined {
  const words = Object.entries(fields).flatMap(([field, value]) =>
    typeof value === 'string' && isTypeName(value) && !(isStrict && OPERATION_FIELDS.has(field)) ? field : [],
  )
  return pickMessageNameField(words)
}

/** Searches the arguments of a call or an event, such as `['vote', { term: 2 }]`. */
function findInArguments([first, ...others]: readonly unknown[]): NamedContent | undefined {
  if (others.length === 0) return findInner(first, 1)
  const isNamed = typeof first === 'string' && isTypeName(first) && others.every(isRecord)
  return isNamed ? { name: first, content: others.length === 1 ? others[0] : others } : undefined
}

/** Searches the fields of an envelope. The result has the fields of the message, and then those of the envelope. */
function findInFields(envelope: Fields, depth: number, isStrict: boolean): NamedContent | undefined {
  for (const [field, value] of Object.entries(envelope)) {
    const isBody = BODY_FIELD.test(field)
    if (isStrict && !isBody) continue
    const { [field]: _, ...others } = envelope
    const isOnly = Object.keys(others).length === 0
    const body = parseJson(value)
    // In `{ vote: { term: 2 } }`, the only field is the name.
    if (isOnly && !isBody && isRecord(body) && findNameField(body, false) === undefined)
      return isTypeName(field) ? { name: field, content: body } : undefined
    const inner = findInner(body, depth + 1, isStrict)
    if (inner === undefined) continue
    const own = inner.content as Fields
    const canMerge = (isBody || isOnly) && !Object.keys(others).some((name) => name in own)
    return { ...inner, content: canMerge ? { ...own, ...others } : { ...envelope, [field]: own } }
  }
  return undefined
}

function parseJson(value: unknown): unknown {
  if (typeof value !== 'string' || !/^[{[]/.test(value) || value.length > MAX_PARSED_LENGTH) return value
  try {
    return JSON.parse(value)
  } catch {
    return value
  }
}
