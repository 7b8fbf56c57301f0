import type { Disk, NodeId } from 'seedbed'
import type { Json } from 'seedbed/protocols/state-machines'
import { sameJson } from '../state-machines/machines.js'
import { structureKey } from 'seedbed/check'
import { hashString, mix } from '../../src/engine/kernel/internal.js'

interface Written<S> {
  readonly key: string
  readonly record: S
}

const RECORDS = 'records'

/** The records of a replica on its disk. @internal */
export class RecordStore<S> {
  protected readonly records = new Map<string, S>()
  private lines = 0

  /**
   * @param combine - merges two copies of a record
   * @param outdated - the number of outdated lines after which the file is rewritten
   */
  constructor(
    private readonly disk: Disk,
    private readonly combine: (mine: S, theirs: S) => S,
    private readonly outdated = 200,
  ) {}

  /** Reads the records from disk. */
  open(): void {
    const written = this.disk.recover<Written<S>>(RECORDS)
    this.lines = written.length
    for (const { key, record } of written) this.records.set(key, record)
  }

  get(key: string): S | null {
    return this.records.get(key) ?? null
  }

  get all(): readonly (readonly [key: string, record: S])[] {
    return [...this.records]
  }

  /** Merges a received record with the stored one. The result is on disk when this returns. */
  merge(key: string, record: S): void {
    const before = this.get(key)
    const merged = before === null ? record : this.combine(before, record)
    if (before !== null && sameJson(before as Json, merged as Json)) return
    this.set(key, merged)
    this.disk.flush()
  }

  /** Changes a record, here and in the file. */
  protected set(key: string, record: S): void {
    this.records.set(key, record)
    this.save(key, record)
  }

  /** Adds a record to the file, or rewrites the file if it has too many outdated lines. */
  protected save(key: string, record: S): void {
    if (++this.lines > this.records.size + this.outdated) this.rewrite()
    else this.disk.append(RECORDS, { key, record })
  }

  /** Removes all matching records, and returns their keys. */
  remove(isDue: (record: S) => boolean): readonly string[] {
    const due = this.all.filter(([, record]) => isDue(record)).map(([key]) => key)
    if (due.length === 0) return due
    for (const key of due) this.records.delete(key)
    this.rewrite()
    this.disk.flush()
    return due
  }

  private rewrite(): void {
    this.lines = this.records.size
    this.disk.replace(
      RECORDS,
      [...this.records].map(([key, record]) => ({ key, record })),
    )
  }
}

/** A record that a replica has not confirmed. Another server keeps it until it does. @internal */
export interface Hint<S> {
  readonly replica: NodeId
  readonly key: string
  readonly record: S
}

const HINTS = 'hints'

/** The hints of a server on its disk (DeCandia et al., §4.6, which has a separate database for them). @internal */
export class HintStore<S> {
  all: readonly Hint<S>[] = []

  constructor(private readonly disk: Disk) {}

  /** Reads the hints from disk. */
  open(): void {
    this.all = [...this.disk.recover<Hint<S>>(HINTS)]
  }

  get replicas(): readonly NodeId[] {
    return [...new Set(this.all.map(({ replica }) => replica))]
  }

  /** Adds a hint. It is on disk when this returns. */
  add(hint: Hint<S>): void {
    this.all = [...this.all, hint]
    this.disk.append(HINTS, hint)
    this.disk.flush()
  }

  /** Removes all hints that do not match. Returns whether there were any. */
  keep(holds: (hint: Hint<S>) => boolean): boolean {
    const kept = this.all.filter(holds)
    if (kept.length === this.all.length) return false
    this.all = kept
    this.disk.replace(HINTS, kept)
    this.disk.flush()
    return true
  }
}

/** The number of children of a node as a power of two, and the number of levels below the root. */
const BITS = 4
const LEVELS = 2

/**
 * Hashes of records by ranges of keys (R. Merkle, 1987; DeCandia et al., §4.7). Two replicas find differing records by comparing
 * the root, then the children of differing nodes, down to the leaves.
 *
 * @example
 * ```ts
 * import { MerkleTree } from './record-store.js'
 * const here = new MerkleTree([['a', 1], ['b', 2]])
 * const there = new MerkleTree([['b', 2], ['a', 1]])
 * here.hashes(0, [0]).join() === there.hashes(0, [0]).join() // => true
 * ```
 * @internal
 */
export class MerkleTree {
  /** The level of the leaves. The root is level 0. */
  static readonly leaves = LEVELS
  private readonly levels: readonly Int32Array[]

  constructor(records: Iterable<readonly [key: string, record: unknown]>) {
    this.levels = Array.from({ length: LEVELS + 1 }, (_, level) => new Int32Array(1 << (BITS * level)))
    const leaves = this.levels[LEVELS]
    // A sum does not depend on the order of the records.
    for (const [key, record] of records)
      leaves[MerkleTree.leafOf(key)] += mix(hashString(key), hashString(structureKey(record)))
    for (let level = LEVELS; level > 0; level--)
      this.levels[level].forEach((hash, place) => {
        const above = this.levels[level - 1]
        above[place >> BITS] = mix(above[place >> BITS], hash)
      })
  }

  /** Returns the leaf that contains a key. */
  static leafOf(key: string): number {
    return mix(hashString(key), 1) >>> (32 - BITS * LEVELS)
  }

  /** Returns the places of all children, one level below. */
  static childrenOf(places: readonly number[]): readonly number[] {
    return places.flatMap((place) => Array.from({ length: 1 << BITS }, (_, i) => (place << BITS) + i))
  }

  hashes(level: number, places: readonly number[]): readonly number[] {
    return places.map((place) => this.levels[level][place])
  }
}
