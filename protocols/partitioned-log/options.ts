import { finiteInteger, finiteTime, positiveTime, timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import type { OutOfRange } from './messages.js'

/** Options of `partitionedLog`. Times in ms. @public */
export interface PartitionedLogOptions extends CleanupOptions {
  /** The number of partitions: p0, p1, … Default: 2. */
  readonly partitions?: number
  /**
   * The number of brokers. The servers after them are consumers. Default: all servers except the first, which is the controller.
   */
  readonly brokers?: number
  /** The number of replicas that must be in sync before a message with `acks: 'all'` is acknowledged. Default: 2. */
  readonly minInSync?: number
  /** Whether a replica that is not in sync may lead if no other can. Messages that it lacks are lost. Default: false. */
  readonly uncleanElection?: boolean
  /** Whether the controller remembers complete replicas outside the in-sync set (KIP-966). Default: false. */
  readonly eligibleLeaders?: boolean
  /**
   * The interval at which entries are flushed. With 0 they are flushed before the broker sends anything about them. Default: 0.
   */
  readonly flushInterval?: number
  /** The interval of pings to the controller, and of fetches if the leader has nothing new. Default: 30. */
  readonly ping?: number
  /** The time without a ping after which the controller treats a broker as dead. Default: 150. */
  readonly silence?: number
  /** The time for which a follower may be behind before it is out of sync. Default: 200. */
  readonly lag?: number
  /**
   * The time at which a consumer commits its offset: before it processes the messages, after it, or in one transaction with the
   * results. Default: `after`.
   */
  readonly commit?: 'before' | 'after' | 'with-output'
  /** The time that a consumer needs for a message. Default: 2. */
  readonly work?: number
  /** The time without a heartbeat after which a consumer loses its partitions. Default: 200. */
  readonly session?: number
}

export const PARTITIONED_LOG_RULES: rule.OptionRules<PartitionedLogOptions> = {
  partitions: finiteInteger(1),
  brokers: rule.integer(1),
  minInSync: finiteInteger(1),
  uncleanElection: rule.boolean,
  eligibleLeaders: rule.boolean,
  flushInterval: finiteTime,
  ping: positiveTime,
  silence: positiveTime,
  lag: positiveTime,
  commit: rule.oneOf('before', 'after', 'with-output'),
  work: finiteTime,
  session: positiveTime,
  cleanup: rule.oneOf('none', 'delete', 'compact'),
  segment: finiteInteger(1),
  retention: timeOrInfinity,
  retained: rule.integer(0),
  reset: rule.oneOf('earliest', 'latest'),
  compactionLag: timeOrInfinity,
  deleteRetention: timeOrInfinity,
}

/** Options with all defaults filled in. @internal */
export type PartitionedLogSettings = Required<PartitionedLogOptions>

/** The rules for removing messages. Times in ms, by the clock of each broker. @internal */
export interface CleanupOptions {
  /** Removes no messages, old ones (`delete`), or those with a newer message of the same key (`compact`). Default: `none`. */
  readonly cleanup?: 'none' | 'delete' | 'compact'
  /** The number of messages in a segment. The newest segment is never cleaned. Default: 5. */
  readonly segment?: number
  /** For `delete`: the age after which a message may be removed. Default: Infinity. */
  readonly retention?: number
  /** For `delete`: the number of newest messages that stay. Older ones may be removed at any age. Default: Infinity. */
  readonly retained?: number
  /**
   * The position at which a consumer continues if its offset has expired: the oldest message, or the end of the log. Default:
   * `earliest`.
   */
  readonly reset?: Reset
  /** For `compact`: the minimum time for which every message stays, so that fast readers see all of them. Default: 100. */
  readonly compactionLag?: number
  /** For `compact`: the time for which a delete marker stays after all messages that it deletes are gone. Default: 1000. */
  readonly deleteRetention?: number
}

/** The position at which a reader continues if its offset has expired. @internal */
export type Reset = 'earliest' | 'latest'

/** Returns the options with their defaults. @throws RangeError when an option is invalid. */
export function partitionedLogSettings(options: PartitionedLogOptions = {}): PartitionedLogSettings {
  const filled: PartitionedLogSettings = {
    partitions: 2,
    brokers: Infinity,
    minInSync: 2,
    uncleanElection: false,
    eligibleLeaders: false,
    flushInterval: 0,
    ping: 30,
    silence: 150,
    lag: 200,
    commit: 'after',
    work: 2,
    session: 200,
    cleanup: 'none',
    segment: 5,
    retention: Infinity,
    retained: Infinity,
    reset: 'earliest',
    compactionLag: 100,
    deleteRetention: 1_000,
    ...options,
  }
  const { brokers, minInSync, ping } = filled
  if (minInSync > brokers)
    throw new RangeError(
      `minInSync is ${minInSync}, but there are ${brokers} brokers: nothing would ever be acknowledged`,
    )
  for (const name of ['silence', 'lag', 'session'] as const)
    if (filled[name] <= ping)
      throw new RangeError(`${name} is ${filled[name]} ms; it must be above ping, which is ${ping} ms`)
  return filled
}

/** Returns the offset at which a reader continues if its own has expired. */
export const offsetAfter = ({ start, end }: OutOfRange, reset: Reset): number =>
  reset === 'earliest' ? start : end
