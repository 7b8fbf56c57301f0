import { invalidValue } from '../../engine/input/index.js'
import type { StateKey } from './model.js'

/** The keys of all states that the model checker has found, indexed from 0 in insertion order. */
export interface StateKeyTable<Key extends StateKey = StateKey> {
  readonly size: number
  /** Adds a state key. Returns its new index, or the negative number `~index` if the key is already present. */
  add(key: Key): number
  /** Returns the index of a state key, or -1 if it is absent. */
  find(key: Key): number
  at(index: number): Key
  /** The memory of the table, in bytes. */
  readonly bytes: number
}

const EMPTY_SLOT = 0

/**
 * Stores integer keys in typed arrays. They need 20 to 30 bytes each. A Map of numbers needs twice as much, and slows down beyond a million
 * entries (bench/explore.ts measures both). The table uses open addressing with linear probing, and is at most half full.
 */
export class IntegerStateKeyTable implements StateKeyTable<number> {
  size = 0
  private keys = new Float64Array(1 << 6)
  /** The hash table's slots. Each holds an index into `keys` plus one, so that 0 can mark an empty slot. */
  private slots = new Int32Array(1 << 7)

  add(key: number): number {
    if (!Number.isSafeInteger(key))
      throw new TypeError(
        invalidValue('the key of a state', 'a safe integer if the first key is a number', key).message,
      )
    const slot = this.slotOf(key)
    const held = this.slots[slot]
    if (held !== EMPTY_SLOT) return -held
    if (this.size === this.keys.length) {
      this.grow()
      return this.add(key)
    }
    this.keys[this.size] = key
    this.slots[slot] = ++this.size
    return this.size - 1
  }

  find(key: number): number {
    return this.slots[this.slotOf(key)] - 1
  }

  at(index: number): number {
    return this.keys[index]
  }

  get bytes(): number {
    return this.keys.byteLength + this.slots.byteLength
  }

  /** Returns the slot that contains a key, or the free slot for it. */
  private slotOf(key: number): number {
    const mask = this.slots.length - 1
    // Bit operations see only 32 bits and a key has up to 53, so its low and high parts are hashed separately.
    let hash = Math.imul(key | 0, 0x9e3779b1) ^ Math.imul((key / 0x1_0000_0000) | 0, 0x85ebca6b)
    hash = Math.imul(hash ^ (hash >>> 15), 0xc2b2ae35)
    let slot = (hash ^ (hash >>> 13)) & mask
    for (;;) {
      const held = this.slots[slot]
      if (held === EMPTY_SLOT || this.keys[held - 1] === key) return slot
      slot = (slot + 1) & mask
    }
  }

  private grow(): void {
    const keys = new Float64Array(this.keys.length * 2)
    keys.set(this.keys)
    this.keys = keys
    this.slots = new Int32Array(keys.length * 2)
    for (let index = 0; index < this.size; index++) this.slots[this.slotOf(keys[index])] = index + 1
  }
}

/** A Map can hold at most 2^24 entries. After this number of entries, the table starts another Map. */
const MAX_ENTRIES_PER_MAP = 1 << 23
/** The estimated memory per key without its characters, in bytes: the string header, the Map entry and the array slot. */
const STRING_OVERHEAD_BYTES = 16 + 40 + 8

/** Matches characters beyond Latin-1. A string that contains one uses two bytes for each character. */
const TWO_BYTE_CHARACTER = /[\u0100-\uffff]/

/** Stores string keys. */
export class StringStateKeyTable implements StateKeyTable<string> {
  private readonly maps = [new Map<string, number>()]
  private readonly keys: string[] = []
  private textBytes = 0

  get size(): number {
    return this.keys.length
  }

  add(key: string): number {
    if (typeof key !== 'string')
      throw new TypeError(
        invalidValue(
          'the key of a state',
          'a string',
          key,
          'Return only strings or only integers from key(state).',
        ).message,
      )
    const held = this.find(key)
    if (held >= 0) return ~held
    let last = this.maps[this.maps.length - 1]
    if (last.size === MAX_ENTRIES_PER_MAP) this.maps.push((last = new Map<string, number>()))
    last.set(key, this.keys.length)
    this.textBytes += TWO_BYTE_CHARACTER.test(key) ? 2 * key.length : key.length
    return this.keys.push(key) - 1
  }

  find(key: string): number {
    for (const map of this.maps) {
      const held = map.get(key)
      if (held !== undefined) return held
    }
    return -1
  }

  at(index: number): string {
    return this.keys[index]
  }

  get bytes(): number {
    return this.textBytes + this.keys.length * STRING_OVERHEAD_BYTES
  }
}

/** A growing list of integers with four bytes for each. */
export class GrowableInt32Array {
  private values = new Int32Array(1 << 6)

  get(index: number): number {
    return this.values[index]
  }

  set(index: number, value: number): void {
    if (index >= this.values.length) {
      const larger = new Int32Array(Math.max(this.values.length * 2, index + 1))
      larger.set(this.values)
      this.values = larger
    }
    this.values[index] = value
  }

  get bytes(): number {
    return this.values.byteLength
  }
}
