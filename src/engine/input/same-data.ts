import { isUint8Array } from './any-realm.js'
import { areSameBytes, viewAsBytes } from './bytes.js'
import { isObjectOrArray } from './is-object.js'
import { getValueKind, readContents } from './value-kind.js'

/**
 * Returns whether two messages or records are equal. Unlike `sameValue`, it tells a missing field from one that is undefined, and takes
 * objects with hidden contents for different.
 */
export function isSameData(one: unknown, other: unknown): boolean {
  if (one === other) return true
  if (!isObjectOrArray(one) || !isObjectOrArray(other)) return Number.isNaN(one) && Number.isNaN(other)
  if (Array.isArray(one) && Array.isArray(other)) {
    if (one.length !== other.length) return false
    for (let i = 0; i < one.length; i++) if (!isSameData(one[i], other[i])) return false
    return true
  }
  if (Object.getPrototypeOf(one) !== Object.prototype || Object.getPrototypeOf(other) !== Object.prototype) {
    const kind = getValueKind(one)
    if (kind !== getValueKind(other) || kind === 'hidden') return false
    if (isUint8Array(one) && isUint8Array(other)) return areSameBytes(one, other)
    if (kind === 'buffer') return areSameBytes(viewAsBytes(one as never), viewAsBytes(other as never))
    if (kind !== 'record') return isSameData(readContents(one, kind), readContents(other, kind))
  }
  const keys = Object.keys(one)
  for (const key of keys) if (!Object.hasOwn(other, key) || !isSameData(one[key], other[key])) return false
  return keys.length === Object.keys(other).length
}
