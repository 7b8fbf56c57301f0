import { optionWhere, parseOptions, type OptionRule } from '../../../engine/input/parse-options.js'
import { bisectFirst } from '../../history/bisect.js'
import type { Operation } from '../../history/operation.js'
import type { Model } from '../model.js'
import {
  checkWeakerLevel,
  describeAccess,
  findImpossibleReads,
  hasRead,
  toConsistencyResult,
  type WeakerResult,
} from './causal.js'
import {
  type KeyAccess,
  CausalOrder,
  LastWrites,
  buildSessionOrder,
  type SessionOrder,
} from './causal-order.js'

/** The four session guarantees (Terry et al., *Session guarantees for weakly consistent replicated data*, 1994). @public */
export type SessionGuarantee =
  | 'read-your-writes'
  | 'monotonic-reads'
  | 'monotonic-writes'
  | 'writes-follow-reads'

const SESSION_GUARANTEES: readonly SessionGuarantee[] = [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
]

const GUARANTEES_OPTION: OptionRule = optionWhere(
  `an array with at least one of ${SESSION_GUARANTEES.join(', ')}`,
  (only) =>
    Array.isArray(only) && only.length > 0 && only.every((one) => SESSION_GUARANTEES.includes(one as never)),
)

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
  return checkWeakerLevel(history, model, (some) => judgeSessions(some, model, options))
}

function judgeSessions(
  history: readonly Operation[],
  model: Model,
  options: { only?: readonly SessionGuarantee[] },
): WeakerResult {
  parseOptions('checkSessionGuarantees', options, { only: GUARANTEES_OPTION })
  const { only = SESSION_GUARANTEES } = options
  const sessions = buildSessionOrder(history, model)
  const causal = new CausalOrder(sessions)
  const writes = new LastWrites(sessions)
  const sources = new WritesReadByProcess(sessions)
  const unfounded = new Set(sessions.unfounded)
  const contradictions = findImpossibleReads(sessions, causal)
  for (const [process, own] of sessions.processes.entries()) {
    const view = new SessionRequiredWrites(process, writes, sources)
    for (const read of own) {
      for (const guarantee of read.kind === 'write' || unfounded.has(read) ? [] : only) {
        const missed =
          findMissedWrite(listRequiredWrites(guarantee, view, read), read, causal) ??
          (guarantee === 'monotonic-reads' ? view.replacement(read) : undefined)
        if (!missed) continue
        contradictions.push({
          kind: guarantee,
          operations: [missed.operation, read.operation],
          description: `${guarantee}: ${describeAccess(read)}, but its session must observe ${describeAccess(missed)} or later`,
        })
      }
      view.passed(read)
    }
  }
  return toConsistencyResult(contradictions, hasRead(sessions))
}

/** Returns the writes that a session guarantee, such as read-your-writes, requires `read` to reflect. */
function listRequiredWrites(
  guarantee: SessionGuarantee,
  view: SessionRequiredWrites,
  read: KeyAccess,
): Iterable<KeyAccess> {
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

/** Returns a required write that the read missed, because the read returned a causally older value. */
function findMissedWrite(
  entitlement: Iterable<KeyAccess>,
  { source }: KeyAccess,
  causal: CausalOrder,
): KeyAccess | undefined {
  for (const write of entitlement)
    if (write !== source && (source === undefined || causal.precedes(source, write))) return write
  return undefined
}

/** The last write of each process, by key. */
type LatestWritesByKey = Map<string | number, Map<number, KeyAccess>>

/**
 * Tracks the writes that one client session's next read must reflect, while its operations are processed in order. For each key, only
 * the last such write of each process is kept: a read that reflects it also reflects that process's earlier writes.
 */
class SessionRequiredWrites {
  private readonly read: LatestWritesByKey = new Map()
  /** For each process, how many of its operations came before the latest of its writes that this session has read. */
  private readonly before: number[] = []
  /** The version that the session has read last, by key. */
  private readonly current = new Map<string | number, KeyAccess>()
  /** For each version that the session has read, the different version that it read next. */
  private readonly replaced = new Map<KeyAccess, KeyAccess>()

  constructor(
    private readonly process: number,
    private readonly writes: LastWrites,
    private readonly sources: WritesReadByProcess,
  ) {}

  /** Records which write a read of this session returned, because its later reads must not go back behind it. Ignores writes. */
  passed({ source }: KeyAccess): void {
    if (!source) return
    recordLatestWrite(this.read, source)
    const previous = this.current.get(source.key)
    if (previous && previous !== source) this.replaced.set(previous, source)
    this.current.set(source.key, source)
    const { process, position } = source.after ?? source
    this.before[process] = Math.max(this.before[process] ?? 0, source.after ? position + 1 : position)
  }

  /** Detects a session that reads A, then B, then A again. For the second read of A, returns the write of B. */
  replacement({ source }: KeyAccess): KeyAccess | undefined {
    return source && this.replaced.get(source)
  }

  /** Returns the session's own last write to the key. */
  ownWrites({ key, position }: KeyAccess): Iterable<KeyAccess> {
    return this.writes.before(key, (process) => (process === this.process ? position : 0))
  }

  /** Returns the writes to the key whose values the session has read. */
  ownReads({ key }: KeyAccess): Iterable<KeyAccess> {
    return this.read.get(key)?.values() ?? []
  }

  /**
   * Returns the writes that monotonic-writes requires: if the session has seen a process's write, that process's earlier writes to the
   * key.
   */
  earlierWrites({ key }: KeyAccess): Iterable<KeyAccess> {
    return this.writes.before(key, (process) => this.before[process] ?? 0)
  }

  /**
   * Returns the writes that writes-follow-reads requires: if the session has seen a process's write, the writes to the key that this
   * process had read before making it.
   */
  *writersReads({ key }: KeyAccess): Generator<KeyAccess> {
    for (const [process, position] of this.before.entries())
      if (position > 0) yield* this.sources.before(process, key, position)
  }
}

/** Answers "which writes to this key had this process read by its n-th operation?". Only the latest write of each writer is returned. */
class WritesReadByProcess {
  private readonly lists = new Map<string, Map<number, { positions: number[]; latest: KeyAccess[] }>>()

  constructor({ processes }: SessionOrder) {
    for (const { process, key, position, source } of processes.flat()) {
      if (!source) continue
      const name = toProcessKey(process, key)
      const byWriter = this.lists.get(name) ?? new Map<number, { positions: number[]; latest: KeyAccess[] }>()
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
  *before(process: number, key: string, until: number): Generator<KeyAccess> {
    for (const { positions, latest } of this.lists.get(toProcessKey(process, key))?.values() ?? []) {
      const count = bisectFirst(positions, (position) => position >= until)
      if (count > 0) yield latest[count - 1]
    }
  }
}

function recordLatestWrite(latest: LatestWritesByKey, write: KeyAccess): void {
  const latestForKey = latest.get(write.key) ?? new Map<number, KeyAccess>()
  latest.set(write.key, latestForKey)
  const known = latestForKey.get(write.process)
  if (!known || known.position < write.position) latestForKey.set(write.process, write)
}

function toProcessKey(process: number, key: string): string {
  return `${process} ${key}`
}
