/** The memory budget of searches. Memory is counted from the sizes of stored values, and never read from the heap, so verdicts repeat. */
import { isMap, isSet } from '../../engine/input/any-realm.js'
import { optionWhere } from '../../engine/input/parse-options.js'

export const MEGABYTE = 2 ** 20

/** The default of the option `memory`, in MB. It leaves half of a heap of 512 MB to the program and to garbage. */
export const DEFAULT_MEMORY_MB = 256

export const isMemoryBudget = (megabytes: unknown): boolean => typeof megabytes === 'number' && megabytes > 0

export const MEMORY_OPTION = optionWhere('a positive number of MB', isMemoryBudget)

/** The approximate sizes of V8's structures in bytes, including their spare capacity. */
const HEADER_BYTES = 32
const COLLECTION_HEADER_BYTES = 160
const SLOT_BYTES = 12
export const MAP_ENTRY_BYTES = 56

/** An object with more fields than this is a hash table. */
const MAX_INLINE_FIELDS = 16

/** A string with a character beyond Latin-1 uses two bytes for each character. */
const TWO_BYTE_CHARACTER = /[\u0100-\uffff]/

/** Returns the bytes of a primitive that are not in the slot that refers to it. */
export const measurePrimitive = (value: unknown): number =>
  typeof value === 'string' ? HEADER_BYTES + value.length * (TWO_BYTE_CHARACTER.test(value) ? 2 : 1) : 0

/** A prime, so that the sample does not follow the period of a model's successors. */
const SAMPLE_INTERVAL = 17

/** States of at least this size are all measured, because a few of them can fill the budget. */
const LARGE_STATE_BYTES = MEGABYTE

/**
 * Estimates the memory that each new state of a search adds. Measuring a state costs as much as computing it, so only a sample is
 * measured, and the states in between count like the last one. An object that several states share counts once.
 */
export class StateSizeEstimator {
  private counted: WeakSet<object> | undefined
  private skips = 0
  private bytes = 0
  private keyLength = 0

  /** @param key - the state's key. A state is also measured if its key is much longer than that of the last sample */
  estimate(state: unknown, key: unknown): number {
    if (typeof state !== 'object' || state === null) return measurePrimitive(state)
    const keyLength = typeof key === 'string' ? key.length : 0
    if (--this.skips > 0 && keyLength <= 2 * this.keyLength && this.bytes < LARGE_STATE_BYTES)
      return this.bytes
    this.skips = SAMPLE_INTERVAL
    this.keyLength = keyLength
    // The key is a lower bound for contents that cannot be read, such as `#private` fields.
    return (this.bytes = Math.max(this.measure(state), keyLength))
  }

  private measure(state: object): number {
    const counted = (this.counted ??= new WeakSet())
    const waiting = [state]
    let bytes = 0
    const add = (part: unknown): void => {
      if (typeof part !== 'object' || part === null) bytes += measurePrimitive(part)
      else if (!counted.has(part)) {
        counted.add(part)
        waiting.push(part)
      }
    }
    for (let value = waiting.pop(); value !== undefined; value = waiting.pop()) {
      if (Array.isArray(value)) {
        bytes += COLLECTION_HEADER_BYTES + value.length * SLOT_BYTES
        value.forEach(add)
      } else if (
        ArrayBuffer.isView(value) ||
        Object.prototype.toString.call(value) === '[object ArrayBuffer]'
      )
        bytes += COLLECTION_HEADER_BYTES + (value as ArrayBuffer).byteLength
      else if (isSet(value) || isMap(value)) {
        bytes += COLLECTION_HEADER_BYTES + value.size * MAP_ENTRY_BYTES
        for (const item of value.values()) add(item)
        if (isMap(value)) for (const name of value.keys()) add(name)
      } else {
        const fields = Object.values(value)
        bytes +=
          HEADER_BYTES + fields.length * (fields.length > MAX_INLINE_FIELDS ? MAP_ENTRY_BYTES : SLOT_BYTES)
        fields.forEach(add)
      }
    }
    return bytes
  }
}
