/**
 * Recognises built-in values of any realm. jest and vitest's `vmThreads` give tests their own `Object`, `Map` and so on. The results of
 * `structuredClone` and of Node's modules are not instances of these.
 */
const hasTag = (value: unknown, tag: string): boolean => Object.prototype.toString.call(value) === tag

const isFromOtherRealm = (value: unknown, tag: string): boolean =>
  typeof value === 'object' && !(value instanceof Object) && hasTag(value, tag)

export const isMap = (value: unknown): value is Map<unknown, unknown> =>
  value instanceof Map || isFromOtherRealm(value, '[object Map]')

export const isSet = (value: unknown): value is Set<unknown> =>
  value instanceof Set || isFromOtherRealm(value, '[object Set]')

export const isRegExp = (value: unknown): value is RegExp =>
  value instanceof RegExp || isFromOtherRealm(value, '[object RegExp]')

export const isNativePromise = (value: unknown): value is Promise<unknown> =>
  value instanceof Promise || isFromOtherRealm(value, '[object Promise]')

export const isError = (value: unknown): value is Error =>
  value instanceof Error ||
  isFromOtherRealm(value, '[object Error]') ||
  isFromOtherRealm(value, '[object DOMException]')

// Unlike above, `instanceof Object` is no shortcut: a test runner may take `Uint8Array` and `ArrayBuffer` from another realm than `Object`.
export const isUint8Array = (value: unknown): value is Uint8Array =>
  ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array'

export const isArrayBuffer = (value: unknown): value is ArrayBuffer => hasTag(value, '[object ArrayBuffer]')

/** Returns whether a prototype is the `Object.prototype` of a realm. */
export const isObjectPrototype = (prototype: unknown): boolean =>
  prototype === Object.prototype ||
  (prototype !== null &&
    Object.getPrototypeOf(prototype) === null &&
    Object.hasOwn(prototype as object, 'isPrototypeOf'))

/** Copies a Uint8Array or Buffer, and keeps its class. `Buffer.slice` would share the memory. */
export const cloneBytes = (bytes: Uint8Array): Uint8Array => Uint8Array.prototype.slice.call(bytes)
