import type { Env, NodeId, Process } from '../../engine/kernel/index.js'
import { type Body, KEY_DOES_NOT_EXIST, NOT_SUPPORTED, PRECONDITION_FAILED } from './messages.js'
import { sameValue, structureKey } from '../../checks/check/index.js'
import { formatValue } from '../../engine/input/index.js'

/** The file on the node's disk that contains the records of a service. */
const FILE = 'records'

/** An error, with a code of the protocol. */
interface Refused {
  readonly code: number
  readonly text: string
}

/**
 * A service of Maelstrom: a node that answers each request immediately. Each change is a record that is flushed before the answer is sent, so a crash loses
 * nothing.
 */
abstract class Service<R> implements Process<Body> {
  constructor(protected readonly env: Env<Body>) {}

  /** Returns the answer to a request, or undefined for an unknown request. */
  protected abstract answer(request: Body, from: NodeId): object | undefined
  /** Applies a record to the state in memory. */
  protected abstract apply(record: R): void

  start(): void {
    for (const record of this.env.disk.recover<R>(FILE)) this.apply(record)
  }

  receive(request: Body, from: NodeId): void {
    const { type, msg_id: in_reply_to } = request
    const answer = this.answer(request, from) ?? refused(NOT_SUPPORTED, `there is no request "${type}"`)
    const kind = 'code' in answer ? 'error' : `${type}_ok`
    this.env.send(from, { type: kind, ...answer, ...(in_reply_to !== undefined && { in_reply_to }) })
  }

  protected keep(record: R): void {
    const { disk } = this.env
    disk.append(FILE, record)
    disk.flush()
    this.apply(record)
  }
}

const refused = (code: number, text: string): Refused => ({ code, text })

/** The result of a request for one key. */
interface KeyResult {
  readonly answer: object
  /** The new value of the key. Absent if nothing changes. */
  readonly write?: unknown
}

/** Returns the result of a request that all key-value stores support. `value` is undefined if the key does not exist. Returns undefined for other requests. */
function outcomeOf(request: Body, value: unknown): KeyResult | undefined {
  const { type, key, from, to } = request
  const missing = (): { answer: Refused } => ({
    answer: refused(KEY_DOES_NOT_EXIST, `there is no key ${formatValue(key)}`),
  })
  if (type === 'read') return value === undefined ? missing() : { answer: { value } }
  if (type === 'write') return changed(value, request.value)
  if (type !== 'cas') return undefined
  if (value === undefined) return request.create_if_not_exists === true ? changed(value, to) : missing()
  if (sameValue(value, from)) return changed(value, to)
  return {
    answer: refused(
      PRECONDITION_FAILED,
      `${formatValue(key)} is ${formatValue(value)}, not ${formatValue(from)}`,
    ),
  }
}

/** Returns the result of a write. Writing the existing value changes nothing. */
const changed = (before: unknown, after: unknown): KeyResult =>
  before !== undefined && sameValue(before, after) ? { answer: {} } : { answer: {}, write: after }

interface Write {
  readonly key: unknown
  readonly value: unknown
}

/** A linearizable key-value store. It has one copy and handles one request after the other. */
class LinKv extends Service<Write> {
  private readonly values = new Map<string, unknown>()

  protected answer(request: Body): object | undefined {
    const { key } = request
    const outcome = outcomeOf(request, this.values.get(structureKey(key)))
    if (outcome !== undefined && 'write' in outcome) this.keep({ key, value: outcome.write })
    return outcome?.answer
  }

  protected apply({ key, value }: Write): void {
    this.values.set(structureKey(key), value)
  }
}

/** A timestamp oracle. Each number that it returns is larger than all earlier ones. */
class LinTso extends Service<number> {
  private last = -1

  protected answer({ type }: Body): object | undefined {
    if (type !== 'ts') return undefined
    this.keep(this.last + 1)
    return { ts: this.last }
  }

  protected apply(ts: number): void {
    this.last = ts
  }
}

const REPLICAS = 5
/** The maximum difference between the clocks of replicas, ms. */
const SKEW = 10
/** The interval at which two replicas exchange their data, ms. */
const GOSSIP = 100

interface LwwWrite {
  readonly key: unknown
  readonly value: unknown
  /** The time of the write by the clock of its replica. The latest write wins. */
  readonly at: number
  readonly replica: number
}

/**
 * A last-write-wins key-value store, which loses writes. Each replica answers on its own, and replicas exchange their data now and then. Of two writes, the
 * one with the later timestamp is kept, even if its client had not read the other.
 */
class LwwKv extends Service<LwwWrite> {
  private readonly replicas = Array.from({ length: REPLICAS }, () => new Map<string, LwwWrite>())
  private gossips = false

  override start(): void {
    super.start()
    // All replicas share one disk, so they have the same data after a crash.
    for (const replica of this.replicas) for (const other of this.replicas) merge(replica, other)
  }

  timeout(): void {
    const [a, b] = this.env.random('gossip').shuffle(this.replicas)
    merge(a, b)
    merge(b, a)
    this.gossips = false
    if (!this.agree()) this.gossip()
  }

  protected answer(request: Body): object | undefined {
    const { key } = request
    const random = this.env.random('replicas')
    const replica = random.int(0, REPLICAS - 1)
    const outcome = outcomeOf(request, this.replicas[replica].get(structureKey(key))?.value)
    if (outcome !== undefined && 'write' in outcome) {
      const at = this.env.now() + random.between(0, SKEW)
      this.keep({ key, value: outcome.write, at, replica })
      this.gossip()
    }
    return outcome?.answer
  }

  protected apply(write: LwwWrite): void {
    take(this.replicas[write.replica], write)
  }

  private gossip(): void {
    if (!this.gossips) this.env.setTimer('gossip', GOSSIP)
    this.gossips = true
  }

  private agree(): boolean {
    const [first, ...others] = this.replicas
    return others.every(
      (other) => other.size === first.size && [...first].every(([name, write]) => other.get(name) === write),
    )
  }
}

function merge(to: Map<string, LwwWrite>, from: ReadonlyMap<string, LwwWrite>): void {
  for (const write of from.values()) take(to, write)
}

function take(replica: Map<string, LwwWrite>, write: LwwWrite): void {
  const name = structureKey(write.key)
  const held = replica.get(name)
  if (held === undefined || isLater(write, held)) replica.set(name, write)
}

const isLater = (a: LwwWrite, b: LwwWrite): boolean => a.at > b.at || (a.at === b.at && a.replica > b.replica)

/** A value of a key, and the number of the store's state since which it is valid. */
interface Version {
  readonly since: number
  readonly value: unknown
}

/**
 * A key-value store that is only sequentially consistent. The seed selects a past state for each request, but none older than its sender has already seen. A
 * request that changes nothing in that state is answered from it. Other requests run in the latest state.
 */
export class SeqKv extends Service<Write> {
  /** The nodes whose last read returned an old value, with its key. */
  readonly staleReads = new Map<NodeId, unknown>()
  private readonly versions = new Map<string, Version[]>()
  private readonly seen = new Map<NodeId, number>()
  private latest = 0
  /** The state at the last restart. The states that clients had seen are lost in a crash, so no request gets an older state than this. */
  private oldest = 0

  override start(): void {
    super.start()
    this.oldest = this.latest
  }

  protected answer(request: Body, from: NodeId): object | undefined {
    const { key } = request
    const least = this.seen.get(from) ?? this.oldest
    const chosen = this.env.random('states').int(least, this.latest)
    const past = outcomeOf(request, this.valueAt(key, chosen))
    if (past === undefined || !('write' in past)) {
      this.seen.set(from, chosen)
      if (request.type !== 'read') return past?.answer
      if (sameValue(this.valueAt(key, chosen), this.valueAt(key, this.latest))) this.staleReads.delete(from)
      else this.staleReads.set(from, key)
      return past?.answer
    }
    const now = outcomeOf(request, this.valueAt(key, this.latest))!
    if ('write' in now) this.keep({ key, value: now.write })
    this.seen.set(from, this.latest)
    return now.answer
  }

  protected apply({ key, value }: Write): void {
    const name = structureKey(key)
    const versions = this.versions.get(name) ?? []
    versions.push({ since: ++this.latest, value })
    this.versions.set(name, versions)
  }

  private valueAt(key: unknown, state: number): unknown {
    return this.versions.get(structureKey(key))?.findLast(({ since }) => since <= state)?.value
  }
}

/** The services by the names that programs use. */
export const servicesByName = { 'lin-kv': LinKv, 'lin-tso': LinTso, 'lww-kv': LwwKv, 'seq-kv': SeqKv }
