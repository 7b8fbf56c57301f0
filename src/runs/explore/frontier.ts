import { GrowableInt32Array } from './state-tables.js'

/** A state whose successors have not been explored yet. */
export interface FrontierEntry<State> {
  readonly state: State
  /** The state's index in the key table. */
  readonly index: number
  readonly depth: number
  /** The memory of the state and this entry. */
  readonly bytes: number
  /** How many states the frontier had dropped before this one came. */
  droppedBefore: number
}

/** The states whose successors are still to be explored, in search order. */
export interface Frontier<State> {
  readonly size: number
  readonly bytes: number
  /** Adds the new successors of one state, in the order in which they were found. */
  add(found: readonly FrontierEntry<State>[]): void
  next(): Pick<FrontierEntry<State>, 'state' | 'index' | 'depth'> | undefined
}

/** A dropped state still counts with this share of its size. Otherwise a model with large states and short keys would run for hours. */
const DROPPED_SHARE = 1 / 16

/**
 * Explores the oldest state first, which is the nearest to an initial state. Most of the known states may be waiting, so beyond a limit it
 * keeps only their indexes, and has them computed again when their turn comes.
 */
export class BreadthFirstFrontier<State> implements Frontier<State> {
  /** The kept states, in two stacks. A queue with an offset would hold on to states that have left it. */
  private older: FrontierEntry<State>[] = []
  private newer: FrontierEntry<State>[] = []
  private keptBytes = 0
  /** The index, the depth and the counted bytes of each dropped state. */
  private readonly dropped = new GrowableInt32Array()
  private droppedBytes = 0
  private droppedCount = 0
  private restoredCount = 0

  constructor(
    private readonly mostKeptBytes: number,
    private readonly recompute: (index: number) => State,
  ) {}

  get size(): number {
    return this.older.length + this.newer.length + this.droppedCount - this.restoredCount
  }

  get bytes(): number {
    return this.keptBytes + this.droppedBytes + this.dropped.bytes
  }

  add(found: readonly FrontierEntry<State>[]): void {
    for (const entry of found) {
      if (this.keptBytes + entry.bytes <= this.mostKeptBytes) {
        entry.droppedBefore = this.droppedCount
        this.newer.push(entry)
        this.keptBytes += entry.bytes
      } else {
        const at = 3 * this.droppedCount++
        const bytes = Math.floor(entry.bytes * DROPPED_SHARE)
        this.dropped.set(at, entry.index)
        this.dropped.set(at + 1, entry.depth)
        this.dropped.set(at + 2, bytes)
        this.droppedBytes += bytes
      }
    }
  }

  next(): ReturnType<Frontier<State>['next']> {
    if (this.older.length === 0) [this.older, this.newer] = [this.newer.reverse(), this.older]
    const entry = this.older.at(-1)
    if (this.restoredCount < (entry?.droppedBefore ?? this.droppedCount)) {
      const at = 3 * this.restoredCount++
      this.droppedBytes -= this.dropped.get(at + 2)
      const index = this.dropped.get(at)
      return { state: this.recompute(index), index, depth: this.dropped.get(at + 1) }
    }
    if (entry === undefined) return undefined
    this.older.pop()
    this.keptBytes -= entry.bytes
    return entry
  }
}

/** Explores the newest state first. Among the successors of one state, the first comes first. */
export class DepthFirstFrontier<State> implements Frontier<State> {
  bytes = 0
  private readonly stack: FrontierEntry<State>[] = []

  get size(): number {
    return this.stack.length
  }

  add(found: readonly FrontierEntry<State>[]): void {
    for (let i = found.length - 1; i >= 0; i--) {
      this.stack.push(found[i])
      this.bytes += found[i].bytes
    }
  }

  next(): FrontierEntry<State> | undefined {
    const entry = this.stack.pop()
    this.bytes -= entry?.bytes ?? 0
    return entry
  }
}
