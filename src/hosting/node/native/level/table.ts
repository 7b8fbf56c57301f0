import { types } from 'node:util'

/** Bytes as latin1 text, which compares in the order of LevelDB. */
export type Bytes = string
export type Entry = readonly [key: Bytes, value: Bytes]
/** A put, or without a value a deletion. */
export type Change = readonly [key: Bytes, value?: Bytes]
/** Entries in the order of their keys. */
export type Snapshot = readonly Entry[]

export const bytesOf = (given: unknown): Bytes =>
  Buffer.from(types.isUint8Array(given) ? given : `${(given ?? '') as string}`).toString('latin1')

/** Returns bytes as a buffer or as text. */
export function decoded(bytes: Bytes | undefined, asBuffer: boolean): Buffer | string | undefined {
  if (bytes === undefined) return undefined
  // Programs read `buffer.buffer`, so the memory must not come from Node's pool.
  if (asBuffer) return Buffer.alloc(bytes.length, bytes, 'latin1')
  return Buffer.from(bytes, 'latin1').toString()
}

/** Returns the number of entries with a lower key. */
export function rank(entries: Snapshot, key: Bytes): number {
  let low = 0
  let high = entries.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (entries[middle][0] < key) low = middle + 1
    else high = middle
  }
  return low
}

export function valueIn(entries: Snapshot, key: Bytes): Bytes | undefined {
  const entry = entries.at(rank(entries, key))
  return entry?.[0] === key ? entry[1] : undefined
}

/** The content of a database. The first change after a snapshot copies the list of entries. */
export class Table {
  private entries: Entry[] = []
  private isShared = false

  get(key: Bytes): Bytes | undefined {
    return valueIn(this.entries, key)
  }

  snapshot(): Snapshot {
    this.isShared = true
    return this.entries
  }

  apply(changes: readonly Change[]): void {
    if (this.isShared) this.entries = this.entries.slice()
    this.isShared = false
    for (const [key, value] of changes) {
      const at = rank(this.entries, key)
      const old = Number(this.entries.at(at)?.[0] === key)
      if (value === undefined) this.entries.splice(at, old)
      else this.entries.splice(at, old, [key, value])
    }
  }
}
