import type { Check, CheckResult, MessageView, NodeView, RunEnd, RunView } from 'seedbed'
import { ofRun } from 'seedbed/check'
import type { Json } from 'seedbed/protocols/state-machines'
import {
  keyOf,
  type LogAnswer,
  type LogEntry,
  type LogRequest,
  type Polled,
  type Removal,
  type ReplicaMessage,
} from '../messages.js'
import { logFile } from '../partition-log.js'
import type { PartitionOperation, Skipped } from '../client.js'
import type { Broker } from '../broker.js'
import type { TableReader } from '../consumer.js'
import { guarantee } from '../../common/kinds.js'

/** A message as it was committed, even if it has been removed since. */
interface CommittedMessage extends LogEntry {
  /** The time when a leader first committed it, ms. */
  readonly at: number
}

/** The end of the committed log according to the leader. */
interface Committed {
  readonly partition: string
  readonly end: number
}

/**
 * All messages that leaders have committed, for checks of logs with removed messages. Leaders send the end of the committed part to
 * their followers, and acknowledge messages to clients. If no follower or client waits, a leader commits without sending anything,
 * so its high watermark counts too. The messages are read from the leader's disk at the end of that event.
 */
class CommittedMessages {
  private readonly logs = new Map<string, CommittedMessage[]>()
  /** The partition of each request that waits until its message is committed. */
  private readonly requests = new Map<string, string>()
  /** The messages that each leader has sent in its current event. */
  private readonly sentNow = new Map<string, Committed[]>()
  /** The newest values of all keys that are not deleted, by partition. */
  readonly tables = new Map<string, Map<string, Json>>()

  constructor(private readonly run: RunView) {}

  get partitions(): Iterable<string> {
    return this.logs.keys()
  }

  /** Records an acknowledged message, which is committed even if the leader has no follower. */
  received = ({ from, kind, call, body }: MessageView<LogRequest>): undefined => {
    if (kind === 'request' && body.f === 'send' && body.acks === 'all')
      this.requests.set(`${from} ${call}`, body.key)
  }

  sent = ({ from, to, kind, call, body }: MessageView<ReplicaMessage | LogAnswer | undefined>): undefined => {
    const partition = kind === 'reply' ? this.requests.get(`${to} ${call}`) : undefined
    if (body === undefined) return
    if ('type' in body) {
      if (body.type === 'fetched') this.ends(from, { partition: body.partition, end: body.highWatermark })
    } else if (partition !== undefined && 'result' in body && typeof body.result === 'number')
      this.ends(from, { partition, end: body.result + 1 })
  }

  private ends(leader: string, committed: Committed): void {
    this.sentNow.set(leader, [...(this.sentNow.get(leader) ?? []), committed])
  }

  /** Must be called after each event of a broker. */
  look(node: NodeView): void {
    const ends = this.sentNow.get(node.id) ?? []
    this.sentNow.delete(node.id)
    for (const { name, leads, highWatermark } of (node.process as Broker | null)?.partitions?.values() ?? [])
      if (leads) ends.push({ partition: name, end: highWatermark })
    for (const { partition, end } of ends)
      if (end > this.of(partition).length)
        this.add(partition, node.readDisk<LogEntry>(logFile(partition)).slice(this.of(partition).length, end))
  }

  private add(partition: string, entries: readonly LogEntry[]): void {
    const at = this.run.now()
    this.of(partition).push(...entries.map((entry) => ({ ...entry, at })))
    const rows = this.tables.get(partition) ?? new Map<string, Json>()
    this.tables.set(partition, rows)
    for (const { value } of entries) if (keyOf(value) !== undefined) applyTo(rows, value)
  }

  of(partition: string): CommittedMessage[] {
    const log = this.logs.get(partition) ?? []
    this.logs.set(partition, log)
    return log
  }
}

const committedMessages = ofRun((run) => new CommittedMessages(run))

type Finds = (offset: number, committed: readonly CommittedMessage[], now: number) => string | undefined

/** Makes a check of messages that were removed for this reason. It compares the logs on disk after each event with a write. */
const onRemoval = (name: string, reason: Removal, finds: Finds): Check => ({
  name,
  monitor: (run: RunView) => {
    const committed = committedMessages(run)
    const versions = new Map<string, number>()
    /** The removed offsets of each log. */
    const known = new Map<string, ReadonlySet<number>>()
    return {
      received: committed.received,
      sent: committed.sent,
      changed(node) {
        committed.look(node)
        if (node.role !== 'server' || versions.get(node.id) === node.version) return undefined
        versions.set(node.id, node.version)
        for (const partition of committed.partitions) {
          const log = `${node.id} ${partition}`
          const entries = node.readDisk<LogEntry>(logFile(partition))
          const removed = entries.flatMap((entry, offset) => (entry.removed === reason ? [offset] : []))
          const before = known.get(log)
          known.set(log, new Set(removed))
          for (const offset of removed) {
            const found = before?.has(offset) ? undefined : finds(offset, committed.of(partition), run.now())
            if (found !== undefined)
              return `${node.id} has removed offset ${offset} of ${partition}, ${found}`
          }
        }
        return undefined
      },
    }
  },
})

/** Checks that a compacted log removes a message only after a newer one with its key is committed. @internal */
export const compactionKeepsNewest: Check = guarantee(
  onRemoval('compaction-keeps-newest', 'superseded', (offset, committed) => {
    const removed = committed[offset]
    if (removed === undefined) return 'which is not committed'
    const key = keyOf(removed.value)
    const isSuperseded = committed.some((one, at) => at > offset && keyOf(one.value) === key)
    return isSuperseded ? undefined : `the newest committed message of ${key}`
  }),
)

/**
 * Checks that delete markers stay in a compacted log for the time of the option `deleteRetention`, so that slow readers can read
 * them.
 *
 * @param retention - the option, ms
 *
 * @example
 * ```ts
 * import { deleteMarkersStay } from './cleanup.js'
 * deleteMarkersStay(1_000).name // => 'delete-markers-stay'
 * ```
 * @internal
 */
export const deleteMarkersStay = (retention: number): Check =>
  guarantee(
    onRemoval('delete-markers-stay', 'deleted', (offset, committed, now) => {
      const since = now - (committed[offset]?.at ?? now)
      return since >= retention ? undefined : `a delete marker that was committed ${since} ms ago`
    }),
  )

/**
 * Checks that a client receives every message of a partition, or a failed poll that names the skipped messages. Use it only for
 * logs without compaction.
 * @internal
 */
export const skippedMessagesTold: Check = {
  name: 'skipped-messages-told',
  kind: 'guarantee',
  needsClients: true,
  monitor: () => ({
    end({ history }: RunEnd): CheckResult {
      const positions = new Map<string, number>()
      for (const { process, input, outcome, output } of history) {
        const { f, key } = input as PartitionOperation
        if (f !== 'poll' || output === undefined || outcome === 'info') continue
        // After a poll without an answer, the same client continues as another process, such as c1.1.
        const [client] = String(process).split('.')
        const reader = `${client} ${key}`
        if (outcome === 'fail') {
          positions.set(reader, (output as Skipped).skipped.to)
          continue
        }
        for (const [offset] of output as Polled) {
          const next = positions.get(reader) ?? 0
          positions.set(reader, offset + 1)
          if (offset > next)
            return {
              verdict: 'fail',
              message: `${client} received offset ${offset} of ${key}, but was not informed about the ${offset - next} skipped messages from ${next} on`,
            }
        }
      }
      return { verdict: 'pass' }
    },
  }),
}

/**
 * Checks that a reader of a compacted log ends with the newest value of each key and without deleted keys. The copies of all
 * brokers must have the same content.
 *
 * @param within - the time limit after the end of the faults, ms
 *
 * @example
 * ```ts
 * import { tablesEqualLog } from './cleanup.js'
 * tablesEqualLog({ within: 5_000 }).name // => 'tables-equal-log'
 * ```
 * @internal
 */
export function tablesEqualLog({ within }: { readonly within: number }): Check {
  return {
    name: 'tables-equal-log',
    kind: 'guarantee',
    fairPhase: within,
    monitor: (run) => {
      const committed = committedMessages(run)
      return {
        received: committed.received,
        sent: committed.sent,
        changed: (node) => void committed.look(node),
        waits: () => difference(run, committed) !== undefined,
        end({ recovery }): CheckResult {
          const found = difference(run, committed)
          if (found === undefined) return { verdict: 'pass' }
          if (recovery === undefined || recovery.core.length === 0)
            return { verdict: 'undecided', reason: `tables-equal-log: ${found}, but not all servers were up` }
          return { verdict: 'fail', message: `${found}, ${within} ms after the end of the faults` }
        },
      }
    },
  }
}

type Rows = ReadonlyMap<string, Json>

/** Returns the first difference. The logs of all brokers are compared, because any broker may lead next. */
function difference({ nodes }: RunView, committed: CommittedMessages): string | undefined {
  for (const { id, process } of nodes)
    for (const [partition, rows] of [
      ...tablesOf(process as TableReader | null),
      ...tablesInLogs(process as Broker | null),
    ]) {
      const truth: Rows = committed.tables.get(partition) ?? new Map()
      const key = [...truth.keys(), ...rows.keys()].find((one) => rows.get(one) !== truth.get(one))
      if (key !== undefined)
        return `${id} has ${shown(rows.get(key))} for ${key} of ${partition}, but ${shown(truth.get(key))} was committed`
    }
  return undefined
}

const tablesOf = (process: TableReader | null): readonly (readonly [string, Rows])[] =>
  [...(process?.tables ?? [])].map(([partition, { rows }]) => [partition, rows])

const tablesInLogs = (process: Broker | null): readonly (readonly [string, Rows])[] =>
  [...(process?.partitions?.values() ?? [])].map((replica) => {
    const rows = new Map<string, Json>()
    for (const [, message] of replica.poll(0)) if (keyOf(message) !== undefined) applyTo(rows, message)
    return [replica.name, rows]
  })

const shown = (value: Json | undefined): string => (value === undefined ? 'nothing' : JSON.stringify(value))

/** Applies a message to a table with the newest value of each key. A message without a value deletes the key. */
function applyTo(rows: Map<string, Json>, message: Json): void {
  const { key, value } = message as { readonly key: string; readonly value: Json }
  if (value === null) rows.delete(key)
  else rows.set(key, value)
}
