import { RW_EDGE, WR_EDGE, WW_EDGE } from './dependency-graph.js'

/** One version of a key: the final value that a transaction wrote to it, or its initial value. */
export interface KeyVersion {
  /** The index of the key. Dependency edges caused by this key store the same number as their `label`. */
  readonly label: number
  /** The transaction that wrote this version; undefined for the initial version. */
  readonly writer: number | undefined
  /** The committed transactions that read this version. */
  readonly readers: readonly number[]
  /** Whether the history shows for every other version of the key if it came before or after this one. */
  readonly isOrdered: boolean
}

/** An edge between two vertices of the graph of dependencies. */
export interface DependencyEdge {
  readonly kind: number
  readonly from: number
  readonly to: number
  readonly label: number
  /** The assumed version order from which the edge follows, if the history does not show that order. */
  readonly order?: VersionPair
}

/** Two versions of one key, the older one first. */
export type VersionPair = readonly [older: KeyVersion, newer: KeyVersion]

interface InstalledVersion extends KeyVersion {
  /** The version's index among its key's versions, in the commit order that is being tried. */
  slot: number
}

/**
 * Simulates the database while the search tries a commit order: each transaction installs (commits) new versions of the keys that it
 * writes. Commits can be undone in reverse order, for backtracking.
 */
export class VersionHistory {
  /** The number of versions that were visited in searches for cycles. */
  steps = 0
  private readonly reads: InstalledVersion[][]
  private readonly writes: InstalledVersion[][]
  /** For each key, the versions committed so far in the order that is being tried, beginning with the initial one. */
  private readonly installed: InstalledVersion[][] = []
  private readonly trail: InstalledVersion[] = []
  private readonly places: number[] = []

  constructor(versions: readonly KeyVersion[], transactions: number) {
    this.reads = Array.from({ length: transactions }, () => [])
    this.writes = Array.from({ length: transactions }, () => [])
    for (const { label, writer, readers, isOrdered } of versions) {
      const version = { label, writer, readers, isOrdered, slot: 0 }
      if (writer === undefined) this.installed[label] = [version]
      else this.writes[writer].push(version)
      for (const reader of readers) this.reads[reader].push(version)
    }
  }

  /** Applies a transaction's writes to the simulated database. `place` is the transaction's index in the commit order. */
  install(transaction: number, place: number): void {
    for (const version of this.writes[transaction]) {
      version.slot = this.installed[version.label].push(version) - 1
      this.trail.push(version)
      this.places.push(place)
    }
  }

  /** Undoes the writes of all transactions at or after index `place` of the commit order. */
  rewind(place: number): void {
    while (this.places.length > 0 && this.places[this.places.length - 1] >= place) {
      this.places.pop()
      this.installed[this.trail.pop()!.label].pop()
    }
  }

  /** Finds a read of the transaction that is stale in the commit order so far. Returns the version read, its successor and the newest one. */
  staleRead(transaction: number): { read: KeyVersion; next: KeyVersion; latest: KeyVersion } | undefined {
    const read = this.reads[transaction].find((version) => this.next(version))
    return read && { read, next: this.next(read)!, latest: this.latest(read) }
  }

  /** Finds a key that the transaction is about to overwrite, and whose last writer satisfies `condition`. Returns the old and new versions. */
  overwritten(transaction: number, condition: (writer: number) => boolean): VersionPair | undefined {
    for (const version of this.writes[transaction]) {
      const latest = this.latest(version)
      if (latest.writer !== undefined && condition(latest.writer)) return [latest, version]
    }
    return undefined
  }

  /**
   * Returns a cycle in which a transaction saw one write of another one and missed another write of it.
   *
   * @param lists - whether a read shows all earlier versions too
   */
  fracturedRead(reader: number, lists: boolean): DependencyEdge[] | undefined {
    const stale = this.staleReads(reader)
    if (stale.size === 0) return undefined
    for (const { label, slot } of this.reads[reader]) {
      for (const { writer } of this.installed[label].slice(lists ? 0 : slot, slot + 1)) {
        const missed = writer === undefined ? undefined : this.missed(reader, stale, writer)
        if (missed) return [missed, { kind: WR_EDGE, from: missed.to, to: reader, label }]
      }
    }
    return undefined
  }

  /** Finds a G-single cycle through `reader`, the transaction committed last: it missed a write of a transaction on which it depends. */
  singleAntiDependency(reader: number, place: Int32Array): DependencyEdge[] | undefined {
    const stale = this.staleReads(reader)
    let earliest = place[reader]
    for (const read of stale.values()) earliest = Math.min(earliest, place[this.next(read)!.writer!])
    if (earliest === place[reader]) return undefined
    // For each transaction on which the reader depends, the first edge of a shortest path to the reader.
    const paths = new Map<number, DependencyEdge | undefined>([[reader, undefined]])
    for (const transaction of paths.keys()) {
      const missed = transaction === reader ? undefined : this.missed(reader, stale, transaction)
      if (missed) {
        const cycle = [missed]
        for (let link = paths.get(transaction); link; link = paths.get(link.to)) cycle.push(link)
        return cycle
      }
      for (const link of this.dependencies(transaction))
        if (place[link.from] >= earliest && !paths.has(link.from)) paths.set(link.from, link)
    }
    return undefined
  }

  /** Returns the edges into transaction `to` from the writers of the versions that it read or overwrote, in the current commit order. */
  private dependencies(to: number): DependencyEdge[] {
    const links: DependencyEdge[] = []
    for (const { writer, label } of this.reads[to])
      if (writer !== undefined) links.push({ kind: WR_EDGE, from: writer, to, label })
    for (const version of this.writes[to]) {
      const older = this.installed[version.label][version.slot - 1]
      if (older.writer !== undefined) links.push(createVersionEdge(WW_EDGE, older.writer, [older, version]))
    }
    this.steps += links.length
    return links
  }

  /** Returns the overwritten versions that a transaction read, by key. */
  private staleReads(reader: number): Map<number, InstalledVersion> {
    return new Map(this.reads[reader].filter((read) => this.next(read)).map((read) => [read.label, read]))
  }

  /** Returns the anti-dependency from `reader` to `writer`, if `writer` overwrote a version that `reader` read. */
  private missed(
    reader: number,
    stale: ReadonlyMap<number, InstalledVersion>,
    writer: number,
  ): DependencyEdge | undefined {
    const newer = this.writes[writer].find(({ label, slot }) => (stale.get(label)?.slot ?? slot) < slot)
    return newer && createVersionEdge(RW_EDGE, reader, [stale.get(newer.label)!, newer])
  }

  private next({ label, slot }: InstalledVersion): InstalledVersion | undefined {
    return this.installed[label].at(slot + 1)
  }

  private latest({ label }: InstalledVersion): InstalledVersion {
    return this.installed[label].at(-1)!
  }
}

/**
 * Creates an edge that follows from the order of two versions: from the older one's writer (`ww`) or reader (`rw`) to the newer one's
 * writer.
 */
export function createVersionEdge(kind: number, from: number, order: VersionPair): DependencyEdge {
  const [{ label, isOrdered }, { writer }] = order
  return { kind, from, to: writer!, label, ...(!isOrdered && { order }) }
}
