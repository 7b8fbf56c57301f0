/** Turns the requests of plans into text. Thousands of candidates share the same requests, which may be large, so each is read once. */
import { isUint8Array } from '../../../engine/input/any-realm.js'
import { toBinaryString } from '../../../engine/input/bytes.js'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import type { Plan } from '../../run/plan.js'
import { hashToKey } from './hash-to-key.js'

const texts = new WeakMap<object, { readonly text: string; readonly key: string }>()

function describe(input: object): { readonly text: string; readonly key: string } {
  if (!texts.has(input)) {
    const text = JSON.stringify(hashBytes(input))
    texts.set(input, { text, key: hashToKey(text) })
  }
  return texts.get(input)!
}

/** Returns a copy with a hash in place of each byte array. A replacer of `JSON.stringify` would come after the slow `toJSON` of a Buffer. */
function hashBytes(value: unknown): unknown {
  if (!isObjectOrArray(value)) return value
  if (isUint8Array(value)) return hashToKey(toBinaryString(value)).replaceAll(/\W/g, '_')
  if (Array.isArray(value)) return value.map(hashBytes)
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, hashBytes(part)]))
}

/** Returns a request, or a part of it, as JSON. Each byte array is one word. */
export const formatRequest = (input: unknown): string =>
  isObjectOrArray(input) ? describe(input).text : (JSON.stringify(input) ?? '')

/** Returns a plan whose JSON is short, and equal only for equal plans. It cannot be run. */
export const abbreviateRequests = <P extends Pick<Plan, 'operations'>>(plan: P): P => ({
  ...plan,
  operations: plan.operations.map((operation) =>
    isObjectOrArray(operation.input) ? { ...operation, input: [describe(operation.input).key] } : operation,
  ),
})
