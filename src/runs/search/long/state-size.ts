/** Estimates the memory that the state of a process holds. It counts fields and items, so the result is the same on every machine. */
import { readClosureVariables, readPrivateFields } from '../../../engine/kernel/guard/private-fields.js'

const MAX_OBJECTS = 300
/** Of a collection with more items than this, only `SAMPLED_ITEMS` are read. */
const MAX_ITEMS = 32
const SAMPLED_ITEMS = 4
/** The number of objects whose private fields are read. Each takes as long as a hundred events. */
const MAX_INSPECTED = 12

const OBJECT_WORDS = 3
const BYTES_PER_WORD = 8

/** The number of an object's items, and all or some of them. */
type Contents = readonly [count: number, items: readonly unknown[]]

/**
 * Returns the size of a state in words of 8 bytes.
 *
 * @param env - the `env` of its process, which does not count
 * @param inspects - whether to read `#private` fields and the closure of a method too, which is slow
 */
export function estimateStateSize(state: object, env: object, inspects: boolean): number {
  const seen = new Set<unknown>([env, Reflect.get(env, 'disk')])
  const queue: [value: unknown, weight: number][] = [[state, 1]]
  let words = 0
  for (const [value, weight] of queue) {
    if (typeof value === 'string') words += (weight * value.length) / BYTES_PER_WORD
    if (typeof value !== 'object' || value === null || seen.has(value) || seen.size > MAX_OBJECTS) continue
    seen.add(value)
    const [count, items] = readContents(value)
    words += weight * (OBJECT_WORDS + count)
    // The first item stands only for itself, so that an object to which all items refer counts once.
    const share = Math.max(1, (count - 1) / Math.max(1, items.length - 1))
    for (const [i, item] of items.entries()) queue.push([item, i === 0 ? weight : weight * share])
    if (!inspects || seen.size > MAX_INSPECTED) continue
    const method = value === state && items.find((item) => typeof item === 'function')
    const hidden = [
      ...readPrivateFields(value),
      ...Object.entries(method ? readClosureVariables(method, env) : {}),
    ]
    for (const [, item] of hidden) queue.push([item, weight])
  }
  return Math.round(words)
}

/** Calls no getter of the user's objects. */
function readContents(value: object): Contents {
  try {
    if (ArrayBuffer.isView(value)) return [value.byteLength / BYTES_PER_WORD, []]
    if (Array.isArray(value)) return [value.length, sample(value)]
    if (Symbol.iterator in value && /Map|Set/.test(Object.prototype.toString.call(value))) {
      const { size } = value as Map<unknown, unknown>
      const iterator = (value as Map<unknown, unknown>).values()
      const length = size > MAX_ITEMS ? SAMPLED_ITEMS : size
      return [size, Array.from({ length }, (): unknown => iterator.next().value)]
    }
    const keys = Object.keys(value)
    const some = keys.length > MAX_OBJECTS ? sample(keys) : keys
    return [keys.length, some.map((key): unknown => Object.getOwnPropertyDescriptor(value, key)?.value)]
  } catch {
    // A proxy may throw.
    return [0, []]
  }
}

const sample = <T>(items: readonly T[]): readonly T[] =>
  items.length > MAX_ITEMS ? items.slice(-SAMPLED_ITEMS) : [...items]
