/** Serialises the messages and disk records of cluster members. The simulator transports only plain data, but user code also sends Maps, Dates and class instances. */
import { types } from 'node:util'
import { cloneBytes, isObjectPrototype, isUint8Array } from '../../engine/input/any-realm.js'
import { areSameBytes } from '../../engine/input/bytes.js'
import { current } from '../node/incarnation.js'
import { rejectLocalClass } from '../node/member-modules/member-mistakes.js'

/**
 * The property under which a serialized object keeps the function that restores its type, such as Map. It is a symbol, so that hashes
 * and failure reports ignore it.
 */
const RESTORE_KEY = Symbol('seedbed.restore')

type PackedFields = Record<string | symbol, unknown>
type RestoreFunction = (fields: PackedFields) => object

/** The nesting depth at which the simulator rejects a value as probably cyclic. */
const MAX_DEPTH = 64

/** Converts a built-in type whose contents are not in its fields, such as Map, to plain data and back. */
interface BuiltInCodec {
  readonly is: (value: object) => boolean
  /** Converts the object's contents to plain fields. */
  readonly open: (value: never) => PackedFields
  readonly restore: RestoreFunction
}

/** The field of a serialized error that holds the result of `readHiddenFields`. */
const HIDDEN_FIELDS = '$hidden'

const BUILT_IN_CODECS: readonly BuiltInCodec[] = [
  {
    is: types.isMap,
    open: (map: Map<unknown, unknown>) => ({ map: [...map] }),
    restore: ({ map }) => new Map(map as []),
  },
  {
    is: types.isSet,
    open: (set: Set<unknown>) => ({ set: [...set] }),
    restore: ({ set }) => new Set(set as []),
  },
  {
    is: types.isDate,
    open: (date: Date) => ({ date: date.getTime() }),
    restore: ({ date }) => new Date(date as number),
  },
  {
    is: (value) => Buffer.isBuffer(value),
    open: (bytes: Buffer) => ({ bytes: new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length) }),
    // `unpackValue` has copied the bytes, so they fill their own buffer.
    restore: ({ bytes }) => Buffer.from((bytes as Uint8Array).buffer),
  },
  {
    is: types.isNativeError,
    open: (error: Error) => {
      const hidden = readHiddenFields(error).filter(([, value]) => isTree(value, [error]))
      const fields = { ...error, name: error.name, message: error.message }
      return hidden.length === 0 ? fields : { ...fields, [HIDDEN_FIELDS]: hidden }
    },
    restore: ({ [HIDDEN_FIELDS]: hidden = [], ...fields }) => {
      const error = Object.assign(new Error(), fields)
      for (const [name, value] of hidden as [string, unknown][])
        Object.defineProperty(error, name, { value, writable: true, configurable: true })
      return error
    },
  },
]

/** Returns the data of an error that is not enumerable: its cause, and the errors of an `AggregateError`. */
const readHiddenFields = (error: Error): [name: string, value: unknown][] =>
  ['cause', 'errors'].flatMap((name) => {
    const field = Object.getOwnPropertyDescriptor(error, name)
    return field?.enumerable === false ? [[name, field.value]] : []
  })

/** Detects built-in objects that cannot be converted to plain data, such as promises. They are left for the simulator to reject. */
const isUnserializableBuiltIn = (value: object): boolean =>
  ArrayBuffer.isView(value) ||
  [types.isAnyArrayBuffer, types.isPromise, types.isRegExp, types.isWeakMap, types.isWeakSet].some((is) =>
    is(value),
  )

/**
 * Returns a copy of a value as plain data.
 *
 * @param keepsClasses - whether unpacking restores class instances. Members of `cluster(file)` get plain objects
 */
function packValue(value: unknown, keepsClasses: boolean, depth = 0, previous?: PackedFields): unknown {
  if (typeof value !== 'object' || value === null || depth > MAX_DEPTH) return value
  if (Array.isArray(value)) return mapArray(value, (item) => packValue(item, keepsClasses, depth + 1))
  const prototype = Object.getPrototypeOf(value) as object | null
  if (prototype === Object.prototype) return packFields(value as PackedFields, keepsClasses, depth, previous)
  return packInstance(value, prototype, keepsClasses, depth, previous)
}

/**
 * Copies a value as plain data like `packValue`, but reuses the unchanged parts of the `previous` copy. This keeps it cheap for a server
 * to save its whole log after each new entry.
 */
export function packValueIncrementally(value: unknown, previous: unknown, keepsClasses: boolean): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (typeof previous !== 'object' || previous === null) return packValue(value, keepsClasses)
  if (Array.isArray(value))
    return mapArray(value, (item, key) =>
      packValueIncrementally(item, (previous as PackedFields)[key], keepsClasses),
    )
  if (isUnchanged(value, previous)) return previous
  return packValue(value, keepsClasses, 0, previous as PackedFields)
}

/**
 * The property under which a serialized class instance's restore function keeps the original prototype, so that `isUnchanged` can
 * compare classes. Not set for built-in types such as Map.
 */
const PROTOTYPE_KEY = Symbol('seedbed.prototype')

function isUnchanged(value: unknown, copy: unknown): boolean {
  if (typeof value !== 'object' || value === null) return Object.is(value, copy)
  if (typeof copy !== 'object' || copy === null) return false
  if (Array.isArray(value)) return Array.isArray(copy) && isArrayUnchanged(value, copy)
  const restore = (copy as PackedFields)[RESTORE_KEY] as PackedFields | undefined
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype !== (restore ? restore[PROTOTYPE_KEY] : Object.getPrototypeOf(copy))) return false
  if (prototype !== Object.prototype && isUint8Array(value)) return areSameBytes(value, copy as Uint8Array)
  const keys = Object.keys(copy)
  let i = 0
  for (const key in value) {
    const field = (value as PackedFields)[key]
    const other = (copy as PackedFields)[key]
    if (key !== keys[i++]) return false
    // Most fields are strings and numbers, which need no call.
    if (typeof field === 'object' ? !isUnchanged(field, other) : !Object.is(field, other)) return false
  }
  return i === keys.length
}

function isArrayUnchanged(array: readonly unknown[], copy: readonly unknown[]): boolean {
  if (array.length !== copy.length) return false
  for (let i = 0; i < array.length; i++)
    if (i in array !== i in copy || !isUnchanged(array[i], copy[i])) return false
  return listNamedKeys(array).length + listNamedKeys(copy).length === 0
}

/** Returns the keys of an array that are not indexes, such as `offset` after `log.offset = 5`. */
function listNamedKeys(array: readonly unknown[]): string[] {
  // Counting the values is much faster than creating a string for each index.
  if (Object.values(array).length === array.length && !array.includes(undefined)) return []
  return Object.keys(array).slice(array.filter(() => true).length)
}

/** Returns whether a value has no cycles or functions. Libraries attach such values to arrays, and they are not data. */
function isTree(value: unknown, ancestors: readonly unknown[]): boolean {
  if (typeof value !== 'object' || value === null || isUint8Array(value))
    return typeof value !== 'function' && typeof value !== 'symbol'
  if (ancestors.includes(value) || isUnserializableBuiltIn(value)) return false
  const items: unknown[] = types.isMap(value) || types.isSet(value) ? [...value] : Object.values(value)
  if (types.isNativeError(value))
    items.push(...readHiddenFields(value).filter(([, item]) => typeof item === 'object'))
  return items.every((item) => isTree(item, [...ancestors, value]))
}

/** Maps the elements and the named data properties of an array, and keeps its holes. */
function mapArray(
  array: readonly unknown[],
  convert: (item: unknown, key: number | string) => unknown,
): unknown[] {
  const copy = array.map(convert)
  for (const key of listNamedKeys(array)) {
    const item: unknown = Reflect.get(array, key)
    if (isTree(item, [array])) Reflect.set(copy, key, convert(item, key))
  }
  return copy
}

function packInstance(
  value: object,
  prototype: object | null,
  keepsClasses: boolean,
  depth: number,
  previous?: PackedFields,
): object {
  // Recognizes plain objects from another realm, such as jest's sandbox, which has its own `Object.prototype`.
  const isPlain = isObjectPrototype(prototype)
  const kind = isPlain ? undefined : BUILT_IN_CODECS.find(({ is }) => is(value))
  if (kind === undefined && isUint8Array(value)) return cloneBytes(value)
  if (kind === undefined && !isPlain && isUnserializableBuiltIn(value)) return value
  const copy = packFields(
    kind?.open(value as never) ?? (value as PackedFields),
    keepsClasses,
    depth,
    previous,
  )
  const restore = keepsClasses ? createClassRestorer(prototype, kind?.restore) : kind?.restore
  if (restore !== undefined && kind === undefined) Object.assign(restore, { [PROTOTYPE_KEY]: prototype })
  return restore === undefined ? copy : Object.assign(copy, { [RESTORE_KEY]: restore })
}

/**
 * Returns a function that gives a deserialized object its class back. If sender and receiver each loaded their own copy of the class's
 * module, the receiver's copy is used, so that `instanceof` works there.
 */
function createClassRestorer(
  prototype: object | null,
  restore: RestoreFunction | undefined,
): RestoreFunction {
  const sender = current()?.loadedClasses
  const address = prototype && sender?.addressOf(prototype)
  const owner = address === undefined && sender?.usesOwnVariables(prototype!) ? sender : undefined
  const version = current()?.effects.env.version
  return (fields) => {
    const classes = current()?.loadedClasses
    if (owner && owner !== classes) rejectLocalClass(prototype!)
    const isSameVersion = current()?.effects.env.version === version
    const own =
      address && (isSameVersion ? classes?.prototypeAt(address) : classes?.counterpartOf(address, prototype))
    if (own === null) return restore?.(fields) ?? fields
    return Object.setPrototypeOf(restore?.(fields) ?? fields, own ?? prototype) as object
  }
}

/**
 * Returns a shallow copy. It prefers `Object.assign`, because in Node 20 each spread copy gets its own hidden class when it is frozen, which
 * is slow. An own field named `__proto__` needs the spread, because `Object.assign` would lose it.
 */
const copyFields = (value: PackedFields): PackedFields =>
  Object.hasOwn(value, '__proto__') ? { ...value } : Object.assign({}, value)

function packFields(
  value: PackedFields,
  keepsClasses: boolean,
  depth: number,
  previous?: PackedFields,
): PackedFields {
  const copy = copyFields(value)
  for (const key in copy) {
    const field = copy[key]
    if (typeof field === 'object')
      copy[key] = previous
        ? packValueIncrementally(field, previous[key], keepsClasses)
        : packValue(field, keepsClasses, depth + 1)
  }
  return copy
}

/** Returns a mutable deep copy of a message or disk record, with its serialized Maps, Dates and class instances restored. */
export function unpackValue(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return mapArray(value, unpackValue)
  if (isUint8Array(value)) return cloneBytes(value)
  const copy = copyFields(value as PackedFields)
  for (const key in copy) {
    const field = copy[key]
    if (typeof field === 'object') copy[key] = unpackValue(field)
  }
  const restore = copy[RESTORE_KEY] as RestoreFunction | undefined
  if (restore === undefined) return copy
  delete copy[RESTORE_KEY]
  return restore(copy)
}

/** Returns whether a serialized message or record contains a Map, a Date, a class instance or another object that must be restored. */
export function hasPackedInstances(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || isUint8Array(value)) return false
  return RESTORE_KEY in value || Object.values(value).some(hasPackedInstances)
}
