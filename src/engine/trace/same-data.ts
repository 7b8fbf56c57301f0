import { isObjectOrArray } from '../input/is-object.js'

/** Returns whether two values of plain data are equal. */
export function isSameData(one: unknown, other: unknown): boolean {
  if (one === other) return true
  if (!isObjectOrArray(one) || !isObjectOrArray(other)) return Number.isNaN(one) && Number.isNaN(other)
  if (Array.isArray(one) && Array.isArray(other)) {
    if (one.length !== other.length) return false
    for (let i = 0; i < one.length; i++) if (!isSameData(one[i], other[i])) return false
    return true
  }
  if (Array.isArray(one) || Array.isArray(other)) return false
  let more = 0
  for (const key in one) {
    if (!isSameData(one[key], other[key]) || !(key in other)) return false
    more++
  }
  for (const _key in other) more--
  return more === 0
}
