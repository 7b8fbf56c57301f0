import { cloneBytes, isObjectPrototype, isUint8Array } from './any-realm.js'

/** Deeper data, which includes each cycle, is rejected when it is sent. */
const MAX_DEPTH = 100
const TOO_DEEP = new RangeError('the data is nested too deeply')

/**
 * Returns a deep, mutable copy of plain objects, arrays and bytes. Anything else, such as a class instance or a cycle, stays as it is, so
 * that the code that validates it can name the problem.
 */
export function copyData<T>(value: T): T {
  try {
    return copyAtDepth(value, 0) as T
  } catch (error) {
    if (error === TOO_DEEP) return value
    throw error
  }
}

function copyAtDepth(value: unknown, depth: number): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (depth > MAX_DEPTH) throw TOO_DEEP
  if (Array.isArray(value)) return value.map((item) => copyAtDepth(item, depth + 1))
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype !== null && !isObjectPrototype(prototype))
    return isUint8Array(value) ? cloneBytes(value) : value
  const copy: Record<string, unknown> = { ...value }
  for (const key in copy) if (typeof copy[key] === 'object') copy[key] = copyAtDepth(copy[key], depth + 1)
  return prototype === null ? Object.setPrototypeOf(copy, null) : copy
}
