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

const FIRST_CHUNK_BYTES = 1 << 10
const MAX_CHUNK_BYTES = 1 << 22

/** The numbers of a stored key: its hash, its chunk, and its start and end in that chunk. */
const CHUNK = 1
const START = 2
const END = 3
const RECORD_WIDTH = 4

/** A character from this code on is stored as this byte, followed by two more. */
const WIDE_CHARACTER = 0xff

/** Stores string keys as bytes, outside the heap. They need about 30 bytes more than their length, and cost the garbage collector nothing. */
export class StringStateKeyTable implements StateKeyTable<string> {
  size = 0
  private readonly chunks = [new Uint8Array(FIRST_CHUNK_BYTES)]
  /** The free space of the last chunk begins at `start`. The key that was looked up last is there, up to `end`. */
  private start = 0
  private end = 0
  private hash = 0
  private textBytes = 0
  private readonly records = new GrowableInt32Array()
  /** The hash table's slots, as in `IntegerStateKeyTable`. */
  private slots = new Int32Array(1 << 7)

  add(key: string): number {
    const slot = this.slotOf(key)
    if (this.slots[slot] !== EMPTY_SLOT) return -this.slots[slot]
    const { records } = this
    const at = this.size * RECORD_WIDTH
    records.set(at, this.hash)
    records.set(at + CHUNK, this.chunks.length - 1)
    records.set(at + START, this.start)
    records.set(at + END, this.end)
    this.textBytes += this.end - this.start
    this.start = this.end
    this.slots[slot] = ++this.size
    if (2 * this.size > this.slots.length) this.grow()
    return this.size - 1
  }

  find(key: string): number {
    return this.slots[this.slotOf(key)] - 1
  }

  at(index: number): string {
    const record = index * RECORD_WIDTH
    const chunk = this.chunks[this.records.get(record + CHUNK)]
    let key = ''
    for (let at = this.records.get(record + START); at < this.records.get(record + END); at++)
      key += String.fromCharCode(chunk[at] === WIDE_CHARACTER ? (chunk[++at] << 8) | chunk[++at] : chunk[at])
    return key
  }

  get bytes(): number {
    return this.textBytes + this.records.bytes + this.slots.byteLength
  }

  /** Returns the slot that contains a key, or the free slot for it. */
  private slotOf(key: string): number {
    this.encode(key)
    const { slots, hash } = this
    const mask = slots.length - 1
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      if (slots[slot] === EMPTY_SLOT) return slot
      const record = (slots[slot] - 1) * RECORD_WIDTH
      if (this.records.get(record) === hash && this.isEncoded(record)) return slot
    }
  }

  /** Writes a key to the free space, and computes its hash. */
  private encode(key: string): void {
    if (typeof key !== 'string')
      throw new TypeError(
        invalidValue(
          'the key of a state',
          'a string',
          key,
          'Return only strings or only integers from key(state).',
        ).message,
      )
    let chunk = this.chunks[this.chunks.length - 1]
    const most = 3 * key.length
    if (this.start + most > chunk.length) {
      this.chunks.push(
        (chunk = new Uint8Array(Math.max(4 * most, Math.min(2 * chunk.length, MAX_CHUNK_BYTES)))),
      )
      this.start = 0
    }
    let at = this.start
    let hash = 0x811c9dc5 | 0
    for (let i = 0; i < key.length; i++) {
      const code = key.charCodeAt(i)
      if (code >= WIDE_CHARACTER) {
        chunk[at++] = WIDE_CHARACTER
        chunk[at++] = code >>> 8
      }
      chunk[at++] = code
      hash = Math.imul(hash ^ (hash >>> 15) ^ code, 0x9e3779b1)
    }
    this.end = at
    hash = Math.imul(hash ^ (hash >>> 16), 0xc2b2ae35)
    this.hash = hash ^ (hash >>> 15)
  }

  /** Returns whether a stored key is the one in the free space. */
  private isEncoded(record: number): boolean {
    const { records, chunks, start, end } = this
    const from = records.get(record + START)
    if (records.get(record + END) - from !== end - start) return false
    const stored = chunks[records.get(record + CHUNK)]
    const last = chunks[chunks.length - 1]
    for (let i = 0; i < end - start; i++) if (stored[from + i] !== last[start + i]) return false
    return true
  }

  private grow(): void {
    const slots = (this.slots = new Int32Array(this.slots.length * 2))
    const mask = slots.length - 1
    for (let index = 0; index < this.size; index++) {
      let slot = this.records.get(index * RECORD_WIDTH) & mask
      while (slots[slot] !== EMPTY_SLOT) slot = (slot + 1) & mask
      slots[slot] = index + 1
    }
  }
}

/** A growing list of integers with four bytes for each. */
export class GrowableInt32Array {
  private values = new Int32Array(1 << 6)
  private length = 0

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
    if (index >= this.length) this.length = index + 1
  }

  /** Spare capacity does not count, because it uses no memory until it is written. */
  get bytes(): number {
    return this.length * Int32Array.BYTES_PER_ELEMENT
  }
}
