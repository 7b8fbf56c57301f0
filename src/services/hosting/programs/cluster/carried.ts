/** Copies the messages and records of members. The kernel carries only plain data, and existing code also sends maps, dates and instances of its classes. */
import { types } from 'node:util'
import { isObjectPrototype } from '../../../../engine/input/any-realm.js'

/** The key under which a packed object has the means to restore its kind. Hashes and reports ignore symbols. */
const RESTORE = Symbol('seedbed.restore')

type Fields = Record<string | symbol, any>
type Restore = (fields: Fields) => object

/** The depth at which the kernel refuses a value, which probably has a cycle. */
const DEEPEST = 64

/** Built-in objects whose contents are no fields: their test, the contents as plain data, and the way back. */
const BUILT_IN: readonly (readonly [(value: object) => boolean, (value: any) => Fields, Restore])[] = [
  [types.isMap, (map: Map<unknown, unknown>) => ({ map: [...map] }), ({ map }) => new Map(map)],
  [types.isSet, (set: Set<unknown>) => ({ set: [...set] }), ({ set }) => new Set(set)],
  [types.isDate, (date: Date) => ({ date: date.getTime() }), ({ date }) => new Date(date)],
  [Buffer.isBuffer, (bytes: Buffer) => ({ bytes: new Uint8Array(bytes) }), ({ bytes }) => Buffer.from(bytes)],
  [
    types.isNativeError,
    (error: Error) => ({ ...error, name: error.name, message: error.message }),
    (fields) => Object.assign(new Error(), fields),
  ],
]

/** Other built-in objects would lose their contents. They stay as they are, so the kernel copies bytes, and refuses the rest. */
const isOpaque = (value: object): boolean =>
  ArrayBuffer.isView(value) ||
  [types.isAnyArrayBuffer, types.isPromise, types.isRegExp, types.isWeakMap, types.isWeakSet].some((is) =>
    is(value),
  )

/**
 * Returns a copy of a value as plain data.
 *
 * @param keepsClasses - whether instances get their classes back. A member that loads its own modules must not get the classes of another
 */
export function packed(value: unknown, keepsClasses: boolean, depth = 0): unknown {
  if (typeof value !== 'object' || value === null || depth > DEEPEST) return value
  if (Array.isArray(value)) return value.map((item) => packed(item, keepsClasses, depth + 1))
  const prototype = Object.getPrototypeOf(value) as object | null
  if (prototype === Object.prototype) return packedFields(value, keepsClasses, depth)
  const [, contentsOf, restore] = (!isObjectPrototype(prototype) && BUILT_IN.find(([is]) => is(value))) || []
  if (restore === undefined && !isObjectPrototype(prototype) && isOpaque(value)) return value
  const copy = packedFields(contentsOf?.(value) ?? value, keepsClasses, depth)
  const withClass: Restore = (fields) =>
    Object.setPrototypeOf(restore?.(fields) ?? fields, prototype) as object
  if (keepsClasses || restore !== undefined) copy[RESTORE] = keepsClasses ? withClass : restore
  return copy
}

function packedFields(value: Fields, keepsClasses: boolean, depth: number): Fields {
  // The spread also keeps a field with the name `__proto__`.
  const copy = { ...value }
  for (const key in copy) {
    const field: unknown = copy[key]
    if (typeof field === 'object') copy[key] = packed(field, keepsClasses, depth + 1)
  }
  return copy
}

/** Returns a copy of a packed value, or of the plain data of a process. The receiver may change it. */
export function unpacked(value: unknown): any {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(unpacked)
  if (ArrayBuffer.isView(value)) return Uint8Array.prototype.slice.call(value)
  const copy: Fields = { ...value }
  for (const key in copy) {
    const field: unknown = copy[key]
    if (typeof field === 'object') copy[key] = unpacked(field)
  }
  const restore = copy[RESTORE] as Restore | undefined
  if (restore === undefined) return copy
  delete copy[RESTORE]
  return restore(copy)
}
