/** Decides where an object keeps its contents. All comparers and formatters use it, so that they see the same contents. */
import { isError, isMap, isObjectPrototype, isSet } from './any-realm.js'
import { type BinaryData, viewAsBytes } from './bytes.js'

/**
 * - `record`: a plain object, or an instance whose contents are its enumerable fields
 * - `bytes`: a typed array. `buffer`: an `ArrayBuffer` or a `DataView`
 * - `text`: an object without fields whose contents are its string, such as a URL or a regular expression
 * - `hidden`: an object whose contents cannot be read, such as a `WeakMap`, a promise, or an instance with `#private` fields
 */
export type ValueKind =
  | 'array'
  | 'record'
  | 'map'
  | 'set'
  | 'bytes'
  | 'buffer'
  | 'date'
  | 'boxed'
  | 'error'
  | 'text'
  | 'hidden'

const getTag = (value: object): string => Object.prototype.toString.call(value).slice('[object '.length, -1)

const KINDS_BY_TAG: ReadonlyMap<string, ValueKind> = new Map([
  ['Date', 'date'],
  ['RegExp', 'text'],
  ...['ArrayBuffer', 'SharedArrayBuffer', 'DataView'].map((tag) => [tag, 'buffer'] as const),
  ...['Number', 'String', 'Boolean', 'BigInt', 'Symbol'].map((tag) => [tag, 'boxed'] as const),
])

export function getValueKind(value: object): ValueKind {
  if (Array.isArray(value)) return 'array'
  const prototype = Object.getPrototypeOf(value) as object | null
  if (prototype === null || isObjectPrototype(prototype)) return 'record'
  if (isMap(value)) return 'map'
  if (isSet(value)) return 'set'
  const tag = getTag(value)
  return (
    KINDS_BY_TAG.get(tag) ?? (ArrayBuffer.isView(value) ? 'bytes' : getInstanceKind(value, prototype, tag))
  )
}

function getInstanceKind(value: object, prototype: object, tag: string): ValueKind {
  if (/^Weak|Iterator$|Generator$|^Promise$/.test(tag)) return 'hidden'
  if (isError(value)) return hasPrivateFields(prototype) ? 'hidden' : 'error'
  if (Object.keys(value).length > 0) return hasPrivateFields(prototype) ? 'hidden' : 'record'
  const text: unknown = (value as { toString?(): unknown }).toString?.()
  if (typeof text === 'string' && text !== `[object ${tag}]`)
    return tag !== 'Object' || printsAllFields(prototype) ? 'text' : 'hidden'
  // An instance without fields is empty only if nothing suggests another place for its contents.
  const isEmpty =
    tag === 'Object' &&
    Reflect.ownKeys(value).length === 0 &&
    hasOnlyMethods(prototype) &&
    !hasPrivateFields(prototype)
  return isEmpty ? 'record' : 'hidden'
}

/** Returns false for a `toString` that leaves out a private field, as that of a secret does. */
function printsAllFields(prototype: object): boolean {
  const source = String(Reflect.get(prototype, 'toString'))
  return listPrivateFields(prototype).every((name) => source.includes(name))
}

function hasOnlyMethods(prototype: object | null): boolean {
  if (prototype === null || isObjectPrototype(prototype)) return true
  return (
    Object.values(Object.getOwnPropertyDescriptors(prototype)).every(
      ({ value }) => typeof value === 'function',
    ) && hasOnlyMethods(Object.getPrototypeOf(prototype) as object | null)
  )
}

/** Returns the contents of an object as an array, a record or a primitive. For a `hidden` one, these are only its public fields. */
export function readContents(value: object, kind: ValueKind): unknown {
  switch (kind) {
    case 'array':
    case 'record':
      return value
    case 'map':
    case 'set':
    case 'bytes':
      return Array.from(value as Iterable<unknown>)
    case 'buffer':
      return Array.from(viewAsBytes(value as BinaryData))
    case 'date':
    case 'boxed':
      return value.valueOf()
    case 'error': {
      const { name, message, cause, errors } = value as AggregateError
      return Object.assign({ name, message }, value, cause !== undefined && { cause }, errors && { errors })
    }
    case 'text':
      return (value as { toString(): string }).toString()
    case 'hidden':
      return { ...value }
  }
}

/** Returns the name of an object's class, for a message. */
export function getTypeName(value: object): string {
  const name: unknown = (value as { constructor?: { name?: unknown } }).constructor?.name
  return typeof name === 'string' && name !== '' && name !== 'Object' ? name : getTag(value)
}

const privateFieldCache = new WeakMap<object, readonly string[]>()

export const hasPrivateFields = (type: object): boolean => listPrivateFields(type).length > 0

/** Finds `#private` fields, which no reflection shows, in the source of a class and its ancestors. */
function listPrivateFields(type: object | null): readonly string[] {
  if (type === null) return []
  if (!privateFieldCache.has(type))
    privateFieldCache.set(type, [
      ...parsePrivateFields(String(type.constructor)),
      ...listPrivateFields(Object.getPrototypeOf(type) as object | null),
    ])
  return privateFieldCache.get(type)!
}

/** Private methods and static fields hold no contents of an instance. Compilers may have replaced `#name` with calls such as `__privateGet`. */
function parsePrivateFields(source: string): string[] {
  const list = (pattern: RegExp): string[] => source.match(pattern) ?? []
  const harmless = list(/(?<!\.)#[\p{IDC}$]+(?=\s*\()|(?<=\bstatic\s*)#[\p{IDC}$]+/gu)
  return [
    ...list(/(?<=\.)#[\p{IDC}$]+/gu).filter((name) => !harmless.includes(name)),
    ...list(/__private(?:Get|Set)|_class_?private_?field/gi),
  ]
}
