import { isArrayBuffer, isMap, isSet } from '../../../engine/input/any-realm.js'
import { type BinaryData, viewAsBytes } from '../../../engine/input/bytes.js'
import { loadBuiltinModule } from '../../../engine/kernel/guard/host.js'
import { isNative } from './closures.js'
import { isTrap } from '../../../engine/kernel/traps.js'

/** A read limit shared by many object snapshots. It keeps snapshotting fast even if a scenario references a huge amount of data. */
export class SnapshotBudget {
  constructor(
    /** The remaining number of object fields, array elements, and map or set entries to read. */
    public entries = 100_000,
    /** The remaining number of four-byte words to read from typed arrays. */
    public words = 16_000_000,
  ) {}
}

/** Limits on how much of a single object a snapshot reads. */
interface SnapshotLimits {
  readonly entries: number
  readonly words: number
  /** The largest typed array to copy, in bytes. A larger one gets a checksum instead and cannot be restored. */
  readonly copied: number
}

const DEFAULT_SNAPSHOT_LIMITS: SnapshotLimits = { entries: 10_000, words: 4_000_000, copied: 65_536 }
const NO_LIMITS: SnapshotLimits = { entries: Infinity, words: Infinity, copied: Infinity }

/** The content of an object at one moment. */
export interface ObjectSnapshot {
  /** The fields, elements or entries that were read; none for typed arrays and for copies of long lists. */
  readonly entries: readonly SnapshotEntry[]
  /** Whether the snapshot holds the object's complete contents. If the object was too large, `restore` does nothing. */
  readonly isWhole: boolean
  /** Returns whether the content is still the same. Only a part of a large object is compared. */
  isSame(): boolean
  /** Restores the content, if all of it was read. */
  restore(): void
}

type SnapshotEntry = readonly [key: unknown, value: unknown]

/** Reads an object: the entries of a map or set, the bytes of a typed array, or the own data fields of any other object. */
export function takeSnapshot(
  object: object,
  allowance = new SnapshotBudget(),
  most = DEFAULT_SNAPSHOT_LIMITS,
): ObjectSnapshot {
  return isBinary(object)
    ? new BytesSnapshot(object, allowance, most)
    : new EntriesSnapshot(hideOverrides(object), allowance, most)
}

/** Gives an instance of a subclass of Map or Set the built-in methods. Its own may evict entries, or change other fields. */
function hideOverrides(object: object): object {
  const base = isMap(object) ? Map.prototype : isSet(object) ? Set.prototype : undefined
  if (base === undefined || isNative(object.constructor)) return object
  return new Proxy(object, {
    get(_, key) {
      const value: unknown = Reflect.get(base, key, object)
      return typeof value === 'function' ? (value.bind(object) as unknown) : value
    },
  })
}

/** The length above which only the elements of an array are copied. That is far faster than reading them as fields. */
const LONG_ARRAY_LENGTH = 100

function snapshotArray(list: unknown[]): ObjectSnapshot {
  const copy = Array.from(list)
  return {
    entries: [],
    isWhole: true,
    isSame: () => list.length === copy.length && copy.every((item, i) => Object.is(item, list[i])),
    restore() {
      Reflect.set(list, 'length', copy.length)
      for (let i = 0; i < copy.length; i++) if (!Object.is(copy[i], list[i])) Reflect.set(list, i, copy[i])
    },
  }
}

/** Snapshots an object's own contents without size limits, so that they can always be restored. */
export function takeFullSnapshot(object: object): ObjectSnapshot {
  if (Array.isArray(object) && object.length > LONG_ARRAY_LENGTH) return snapshotArray(object)
  return takeSnapshot(object, new SnapshotBudget(Infinity, Infinity), NO_LIMITS)
}

/** Returns up to `most` key-value pairs of an object, array, map or set. Returns an empty array for binary data. */
export function listEntries(object: object, most = DEFAULT_SNAPSHOT_LIMITS.entries): SnapshotEntry[] {
  const found: SnapshotEntry[] = []
  if (isBinary(object)) return found
  if (isMap(object) || isSet(object)) {
    const entries = object.entries() as Iterable<SnapshotEntry>
    if (most > 0)
      for (const entry of entries) {
        found.push(entry)
        if (found.length >= most) break
      }
    return found
  }
  // Listing the names of a million elements would take longer than everything else.
  const names =
    Array.isArray(object) && object.length > most
      ? Array.from({ length: most }, (_, index) => String(index))
      : Object.getOwnPropertyNames(object).slice(0, most)
  // A function outside strict mode has both. Reading them searches the call stack.
  const isSloppy = typeof object === 'function' && names.includes('arguments') && names.includes('caller')
  for (const name of names) {
    const field =
      isSloppy && (name === 'arguments' || name === 'caller')
        ? { value: null }
        : Object.getOwnPropertyDescriptor(object, name)
    if (field === undefined || name === 'prototype') continue
    if ('value' in field ? !isTrap(field.value) : isTrap(Reflect.get(field, 'get')))
      found.push([name, 'value' in field ? field.value : Reflect.get(object, name)])
  }
  return found
}

function countEntries(object: object): number {
  if (isMap(object) || isSet(object)) return object.size
  return Array.isArray(object) ? object.length : Object.getOwnPropertyNames(object).length
}

const asyncHooks = loadBuiltinModule<{ AsyncLocalStorage: new () => object }>('node:async_hooks')

/** Returns whether a field mirrors Node's internal list of enabled storages. It is no program state, and restoring it would corrupt that list. */
const isManagedByNode = (object: object, key: unknown): boolean =>
  key === 'enabled' && asyncHooks !== undefined && object instanceof asyncHooks.AsyncLocalStorage

class EntriesSnapshot implements ObjectSnapshot {
  readonly entries: readonly SnapshotEntry[]
  readonly isWhole: boolean
  private readonly size: number
  private readonly most: number

  constructor(
    private readonly object: object,
    allowance: SnapshotBudget,
    most: SnapshotLimits,
  ) {
    this.size = countEntries(object)
    this.most = Math.min(most.entries, allowance.entries)
    this.isWhole = this.size <= this.most
    this.entries = listEntries(object, this.most)
    allowance.entries -= this.entries.length
  }

  isSame(): boolean {
    const { object, entries, size, most } = this
    if (countEntries(object) !== size) return false
    const now = listEntries(object, most)
    return (
      now.length === entries.length &&
      now.every(
        ([key, value], i) =>
          Object.is(key, entries[i][0]) && (Object.is(value, entries[i][1]) || isManagedByNode(object, key)),
      )
    )
  }

  restore(): void {
    const { object, entries } = this
    if (!this.isWhole) return
    if (isMap(object) || isSet(object)) {
      // Keep matching keys in place instead of clearing the collection. A loop that is iterating over it would visit re-added keys twice.
      let kept = 0
      for (const key of object.keys()) {
        if (kept < entries.length && Object.is(key, entries[kept][0])) kept++
        else object.delete(key)
      }
      for (const [key, value] of entries) {
        if (isMap(object)) object.set(key, value)
        else object.add(value)
      }
      return
    }
    const before = new Map(entries as readonly (readonly [string, unknown])[])
    // Delete the fields added since the snapshot. Keep accessors, which snapshots never record.
    for (const key of Object.keys(object))
      if (!before.has(key) && 'value' in Object.getOwnPropertyDescriptor(object, key)!)
        Reflect.deleteProperty(object, key)
    for (const [key, value] of before) if (!isManagedByNode(object, key)) Reflect.set(object, key, value)
  }
}

class BytesSnapshot implements ObjectSnapshot {
  readonly entries = []
  readonly isWhole: boolean
  private readonly copy: Uint8Array | undefined
  private readonly most: number
  private readonly sum: number

  constructor(
    private readonly object: BinaryData,
    allowance: SnapshotBudget,
    { words, copied }: SnapshotLimits,
  ) {
    const bytes = viewAsBytes(object)
    const size = Math.ceil(bytes.length / 4)
    this.most = Math.min(size, words, allowance.words)
    allowance.words -= this.most
    this.isWhole = bytes.length <= copied && this.most === size
    this.copy = this.isWhole ? bytes.slice() : undefined
    this.sum = computeChecksum(bytes, this.most)
  }

  isSame(): boolean {
    return computeChecksum(viewAsBytes(this.object), this.most) === this.sum
  }

  restore(): void {
    const bytes = viewAsBytes(this.object)
    if (this.copy?.length === bytes.length) bytes.set(this.copy)
  }
}

export function isBinary(object: object): object is BinaryData {
  return ArrayBuffer.isView(object) || isArrayBuffer(object)
}

/** Returns a hash over at most `most` words, spread evenly over all bytes. */
function computeChecksum(bytes: Uint8Array, most: number): number {
  const { buffer, byteOffset, length } = bytes
  // An Int32Array must begin at a multiple of four bytes.
  const before = Math.min(length, (4 - (byteOffset % 4)) % 4)
  const wordCount = (length - before) >> 2
  const words = new Int32Array(buffer, wordCount === 0 ? 0 : byteOffset + before, wordCount)
  let sum = length | 0
  const add = (value: number): void => {
    sum = Math.imul(sum ^ value, 0x5bd1e995)
    sum ^= sum >>> 15
  }
  if (most === 0) return sum
  const step = Math.max(1, Math.ceil(words.length / most))
  for (let at = 0; at < words.length; at += step) add(words[at])
  for (let at = 0; at < before; at++) add(bytes[at])
  for (let at = before + words.length * 4; at < length; at++) add(bytes[at])
  return sum
}
