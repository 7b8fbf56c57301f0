import { assertOptions, type OptionRule } from '../assert-options.js'
import { firstWhere } from '../../history/first-where.js'
import type { Operation } from '../../history/operation.js'
import { describeCall, type Model } from '../model.js'
import { impossibleReads, weakerResult, type WeakerResult } from './causal.js'
import { type Access, CausalOrder, LastWrites, sessionOrder, type SessionOrder } from './causal-order.js'

/** The four session guarantees (Terry et al., *Session guarantees for weakly consistent replicated data*, 1994). @public */
export type SessionGuarantee =
  | 'read-your-writes'
  | 'monotonic-reads'
  | 'monotonic-writes'
  | 'writes-follow-reads'

const guarantees: readonly SessionGuarantee[] = [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
]

const ONLY: OptionRule = [
  `an array with at least one of ${guarantees.join(', ')}`,
  (only) => Array.isArray(only) && only.length > 0 && only.every((one) => guarantees.includes(one as never)),
]

/**
 * Checks the session guarantees on a history of reads and writes. A read is a violation if it returns an older version than its session may
 * expect. The expected version follows from the session's own writes, its own reads, writes that preceded a write which it has seen, or
 * earlier reads of the writer of such a write. Causality determines which version is later. The initial version comes before all others.
 * Reads are also not monotonic if a session returns to a version after it has read another one. A read of a value that was never written,
 * or that was written as a consequence of the read, violates every guarantee.
 *
 * @param options.only the guarantees to check (default: all four)
 * @throws Error for operations other than reads and writes, or if a value is written to a key twice
 * @example
 * ```ts
 * checkSessionGuarantees(history, kv(), { only: ['monotonic-reads'] }).verdict
 * ```
 * @public
 */
export function checkSessionGuarantees(
  history: readonly Operation[],
  model: Model,
  options: { only?: readonly SessionGuarantee[] } = {},
): WeakerResult {
  assertOptions('checkSessionGuarantees', options, { only: ONLY })
  const { only = guarantees } = options
  const sessions = sessionOrder(history, model)
  const causal = new CausalOrder(sessions)
  const writes = new LastWrites(sessions)
  const sources = new ReadSources(sessions)
  const unfounded = new Set(sessions.unfounded)
  const contradictions = impossibleReads(sessions, causal)
  for (const [process, own] of sessions.processes.entries()) {
    const view = new SessionView(process, writes, sources)
    for (const read of own) {
      for (const guarantee of read.kind === 'write' || unfounded.has(read) ? [] : only) {
        const missed =
          firstMissed(entitled(guarantee, view, read), read, causal) ??
          (guarantee === 'monotonic-reads' ? view.replacement(read) : undefined)
        if (!missed) continue
        contradictions.push({
          kind: guarantee,
          operations: [missed.operation, read.operation],
          description: `${guarantee}: ${name(read)}, but it was entitled to ${name(missed)} or later`,
        })
      }
      view.passed(read)
    }
  }
  return weakerResult(contradictions)
}

/** Returns the writes to the key of `read` that its session may expect to see. */
function entitled(guarantee: SessionGuarantee, view: SessionView, read: Access): Iterable<Access> {
  switch (guarantee) {
    case 'read-your-writes':
      return view.ownWrites(read)
    case 'monotonic-reads':
      return view.ownReads(read)
    case 'monotonic-writes':
      return view.earlierWrites(read)
    case 'writes-follow-reads':
      return view.writersReads(read)
  }
}

/** Returns a write that is later than the one that was read. */
function firstMissed(
  entitlement: Iterable<Access>,
  { source }: Access,
  causal: CausalOrder,
): Access | undefined {
  for (const write of entitlement)
    if (write !== source && (source === undefined || causal.precedes(source, write))) return write
  return undefined
}

function name({ operation: { process, input, output } }: Access): string {
  return `${process}: ${describeCall(input, output)}`
}

/** The last write of each process, by key. */
type Latest = Map<string | number, Map<number, Access>>

/**
 * The versions that one session may expect, while its accesses are processed in order. For each key, only the last write of each process
 * counts: a read that returns it, or a later one, also satisfies the expectations for earlier writes.
 */
class SessionView {
  private readonly read: Latest = new Map()
  /** For each process, the number of its accesses that preceded a write which this session has read. */
  private readonly before: number[] = []
  /** The version that the session has read last, by key. */
  private readonly current = new Map<string | number, Access>()
  /** For each version that the session has read, the different version that it read next. */
  private readonly replaced = new Map<Access, Access>()

  constructor(
    private readonly process: number,
    private readonly writes: LastWrites,
    private readonly sources: ReadSources,
  ) {}

  /** Updates the session's expectations after one of its accesses. */
  passed({ source }: Access): void {
    if (!source) return
    noteLatest(this.read, source)
    const previous = this.current.get(source.key)
    if (previous && previous !== source) this.replaced.set(previous, source)
    this.current.set(source.key, source)
    const { process, position } = source.after ?? source
    this.before[process] = Math.max(this.before[process] ?? 0, source.after ? position + 1 : position)
  }

  /** If a read returns to an earlier version, returns the version that the session read in between. */
  replacement({ source }: Access): Access | undefined {
    return source && this.replaced.get(source)
  }

  /** Returns the session's own last write to the key. */
  ownWrites({ key, position }: Access): Iterable<Access> {
    return this.writes.before(key, (process) => (process === this.process ? position : 0))
  }

  /** Returns the writes to the key whose values the session has read. */
  ownReads({ key }: Access): Iterable<Access> {
    return this.read.get(key)?.values() ?? []
  }

  /** Returns the writes to the key that preceded a write which the session has read, in the same process. */
  earlierWrites({ key }: Access): Iterable<Access> {
    return this.writes.before(key, (process) => this.before[process] ?? 0)
  }

  /** Returns the earlier reads of the key by the writers whose values the session has read. */
  *writersReads({ key }: Access): Generator<Access> {
    for (const [process, position] of this.before.entries())
      if (position > 0) yield* this.sources.before(process, key, position)
  }
}

/** Indexes, for each process and key, the latest write of each writer that the process had read by any position. */
class ReadSources {
  private readonly lists = new Map<string, Map<number, { positions: number[]; latest: Access[] }>>()

  constructor({ processes }: SessionOrder) {
    for (const { process, key, position, source } of processes.flat()) {
      if (!source) continue
      const name = listName(process, key)
      const byWriter = this.lists.get(name) ?? new Map<number, { positions: number[]; latest: Access[] }>()
      this.lists.set(name, byWriter)
      const list = byWriter.get(source.process) ?? { positions: [], latest: [] }
      byWriter.set(source.process, list)
      const last = list.latest.at(-1)
      if (last && last.position >= source.position) continue
      list.positions.push(position)
      list.latest.push(source)
    }
  }

  /** Yields the writes to `key` that `process` had read in its first `until` accesses. */
  *before(process: number, key: string | number, until: number): Generator<Access> {
    for (const { positions, latest } of this.lists.get(listName(process, key))?.values() ?? []) {
      const count = firstWhere(positions, (position) => position >= until)
      if (count > 0) yield latest[count - 1]
    }
  }
}

function noteLatest(latest: Latest, write: Access): void {
  const latestForKey = latest.get(write.key) ?? new Map<number, Access>()
  latest.set(write.key, latestForKey)
  const known = latestForKey.get(write.process)
  if (!known || known.position < write.position) latestForKey.set(write.process, write)
}

function listName(process: number, key: string | number): string {
  return `${process} ${typeof key} ${key}`
}
