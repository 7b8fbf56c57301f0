import type { NodeId } from 'seedbed'
import type { NewView } from '../primary-backup/messages.js'
import type { Json } from 'seedbed/protocols/state-machines'

/** A message of a producer in the log of a partition. @internal */
export interface LogEntry {
  /** The epoch of the leader that wrote it. */
  readonly epoch: number
  readonly producer: NodeId
  /** Increases with each message of the producer. A retry has the same number. */
  readonly sequence: number
  readonly value: Json
  readonly transaction?: Transaction
  /** The outcome of the transaction, if this entry records it. Such an entry is not a message. */
  readonly outcome?: Outcome
  /** The reason why the message was removed. The entry stays, because its epoch and producer are still needed. */
  readonly removed?: Removal
}

/**
 * The reason why a message was removed: it was too old (`expired`), a newer message has the same key (`superseded`), its
 * transaction was `aborted`, or it was a delete marker whose time had ended (`deleted`).
 * @internal
 */
export type Removal = 'expired' | 'superseded' | 'aborted' | 'deleted'

/**
 * The transaction of a consumer for the messages from an offset on. Only one of the transactions that begin at the same offset is
 * committed.
 * @internal
 */
export interface Transaction {
  readonly partition: string
  readonly from: number
  readonly id: string
}

/** The outcome of a transaction. @internal */
export type Outcome = 'committed' | 'aborted'

/** The replication of a partition, as decided by the controller. @internal */
export interface PartitionState {
  /** Null while no replica may lead. */
  readonly leader: NodeId | null
  /** Increases with each change by the controller itself: another leader, or a removed broker. */
  readonly epoch: number
  /** The replicas that have all acknowledged messages. Only these may lead. */
  readonly inSync: readonly NodeId[]
  /** Increases with each change, including those that the leader requests. */
  readonly version: number
  /** The replicas that may lead if no replica in sync is left (KIP-966); see `EligibleLeaders`. */
  readonly eligible?: readonly NodeId[]
  /** The brokers with a replica. Default: all. */
  readonly replicas?: readonly NodeId[]
  /** Replaces the setting `minInSync` for this partition. */
  readonly minInSync?: number
  /** Replaces the setting `uncleanElection` for this partition. */
  readonly uncleanElection?: boolean
}

/** All decisions of the controller. @internal */
export interface ClusterView {
  readonly number: number
  readonly partitions: Readonly<Record<string, PartitionState>>
  /** The start numbers of all brokers that have restarted. A broker ignores views from before its start. */
  readonly starts: Readonly<Record<NodeId, number>>
}

/** Reports to the controller that a broker is alive, with its start number and its current view. @internal */
export interface BrokerPing {
  readonly type: 'ping'
  readonly view: number
  readonly start: number
}

/** Requests a change of the in-sync set. It is valid only for this version of the partition. @internal */
export interface ChangeInSync {
  readonly type: 'changeInSync'
  readonly partition: string
  readonly version: number
  readonly inSync: readonly NodeId[]
}

/** Requests the entries after the end of a follower's log. The leader answers when it has news. @internal */
export interface Fetch {
  readonly type: 'fetch'
  readonly partition: string
  readonly epoch: number
  readonly offset: number
  /** The epoch of the follower's last entry; 0 if the log is empty. */
  readonly lastEpoch: number
  readonly highWatermark: number
}

/** Returns the entries from an offset on, and the leader's high watermark. @internal */
export interface Fetched {
  readonly type: 'fetched'
  readonly partition: string
  readonly epoch: number
  readonly offset: number
  readonly entries: readonly LogEntry[]
  readonly highWatermark: number
}

/** Reports that the follower's log is not a prefix of the leader's log. @internal */
export interface Diverged {
  readonly type: 'diverged'
  readonly partition: string
  readonly epoch: number
  readonly offset: number
  readonly lastEpoch: number
  /** The last epoch that both logs can have, with its end in the leader's log. */
  readonly common: EndOfEpoch
}

/** The end of an epoch in a log. @internal */
export interface EndOfEpoch {
  readonly epoch: number
  readonly end: number
}

/** Reports the start of the leader's log. All earlier messages have expired. @internal */
export interface LogStart {
  readonly type: 'logStart'
  readonly partition: string
  readonly epoch: number
  readonly start: number
}

/** The messages between replicas of a partition. Each is valid in only one epoch. @internal */
export type ReplicaMessage = Fetch | Fetched | Diverged | LogStart

/** Asks the coordinator for the outcomes of transactions. The leader of the output sends it. @internal */
export interface AskOutcomes {
  readonly type: 'askOutcomes'
  readonly partition: string
  readonly transactions: readonly Transaction[]
}

/** Returns the outcomes of all transactions that have ended. @internal */
export interface Outcomes {
  readonly type: 'outcomes'
  readonly partition: string
  readonly ended: readonly { readonly transaction: Transaction; readonly outcome: Outcome }[]
}

/** All messages between servers. @internal */
export type PartitionedLogMessage =
  | BrokerPing
  | NewView<ClusterView>
  | ChangeInSync
  | ReplicaMessage
  | AskOutcomes
  | Outcomes

/** A request of a producer or consumer. `key` is the partition. @internal */
export type LogRequest =
  | {
      readonly f: 'send'
      readonly key: string
      readonly value: Json
      readonly sequence: number
      readonly acks: Acks
      readonly transaction?: Transaction
    }
  | { readonly f: 'poll'; readonly key: string; readonly offset: number }
  | { readonly f: 'read'; readonly key: string; readonly offset: number; readonly most: number }
  | { readonly f: 'heartbeat'; readonly key: string }

/** The replicas that a producer waits for: all in sync, or only the leader. @internal */
export type Acks = 'all' | 'leader'

/** The answer of a broker: the result, or the leader of the partition. @internal */
export type LogAnswer = { readonly result: Json } | { readonly leader: NodeId | null }

/** Messages with their offsets. @internal */
export type Polled = readonly (readonly [offset: number, value: Json])[]

/** The answer to a poll with an expired offset: the start of the log, and the end of its committed part. @internal */
export interface OutOfRange {
  readonly start: number
  readonly end: number
}

/** A part of a compacted log, for readers that build tables. @internal */
export interface ReadResult {
  /** The epoch of the leader. */
  readonly epoch: number
  readonly messages: Polled
  /** The offset at which the reader must continue. */
  readonly next: number
  /** The end of the committed part of the log. */
  readonly end: number
}

/** A message with a key. A compacted log keeps the newest message of each key. The value null deletes the key. @internal */
export interface KeyedValue {
  readonly key: string
  readonly value: Json
}

/** Returns the key of a message, or undefined if it has none. */
export function keyOf(message: Json): string | undefined {
  const key = (message as Partial<KeyedValue> | null)?.key
  return typeof key === 'string' ? key : undefined
}

export const isDeleteMarker = (message: Json): boolean => (message as unknown as KeyedValue).value === null

/** Applies a message to a table with the newest value of each key. */
export function applyTo(rows: Map<string, Json>, message: Json): void {
  const { key, value } = message as unknown as KeyedValue
  if (value === null) rows.delete(key)
  else rows.set(key, value)
}
