import type { KafkaBroker } from '../broker.js'
import type { Handlers } from '../conversation.js'
import type { MessagesReplica } from '../messages-replica.js'
import type { TransactionVerifier } from '../transactions/verifier.js'
import type { BatchHeader } from '../wire/batches.js'
import { errors } from '../wire/errors.js'
import type { Request, Response } from '../wire/messages.js'
import { eachPartition, eachPartitionLater } from './each.js'

/** The times with a special meaning in `ListOffsets`. */
const LATEST = -1
const EARLIEST = -2
const NEWEST = -3
/** The isolation level of consumers that read only messages of committed transactions. */
const COMMITTED = 1

/** Handles the requests that write, read and delete messages. */
export const messageHandlers = (
  broker: KafkaBroker,
  verifier: TransactionVerifier,
): Pick<Handlers, 'Produce' | 'Fetch' | 'ListOffsets' | 'DeleteRecords'> => ({
  async Produce({ topics, acks, timeout, transactionalId }, asker) {
    const answer = await eachPartitionLater(topics, async (topic, index, { records }) => {
      const replica = leaderOf(broker, topic, index)
      if (typeof replica === 'number') return { error: replica, baseOffset: -1 }
      if (![-1, 0, 1].includes(acks)) return { error: errors.INVALID_REQUIRED_ACKS, baseOffset: -1 }
      const late = { error: errors.REQUEST_TIMED_OUT, baseOffset: -1 }
      const verify = ({ producerId, producerEpoch }: BatchHeader): Promise<number> =>
        verifier.verify({ transactionalId: transactionalId ?? '', producerId, producerEpoch }, replica.name)
      const appended = replica.produce(records ?? '', { acks, now: Math.floor(broker.machine.now()), verify })
      return { appendTime: -1, ...(await inTime(broker, timeout, appended, late)), logStart: replica.start }
    })
    if (acks !== 0) return { topics: answer }
    // Only the end of the connection tells such a producer that it must ask for the leaders again.
    if (answer.some(({ partitions }) => partitions.some(({ error }) => error !== errors.NONE))) asker.close()
    return undefined
  },

  async Fetch(request) {
    const fetchNow = () => fetched(broker, request)
    const first = fetchNow()
    if (first.isEnough || request.maxWait <= 0) return first.response
    return new Promise((resolve) => {
      const end = (response: Response<'Fetch'>): void => {
        broker.watchers.delete(again)
        timer.close()
        resolve(response)
      }
      const again = (): void => {
        const { isEnough, response } = fetchNow()
        if (isEnough) end(response)
      }
      const timer = broker.machine.after(request.maxWait, () => end(fetchNow().response))
      broker.watchers.add(again)
    })
  },

  DeleteRecords: async ({ topics, timeout }) => ({
    topics: await eachPartitionLater(topics, async (topic, index, { offset }) => {
      const replica = leaderOf(broker, topic, index)
      if (typeof replica === 'number') return { error: replica, start: -1 }
      if (!replica.deletes) return { error: errors.POLICY_VIOLATION, start: -1 }
      const start = offset === LATEST ? replica.end : offset
      if (start < 0 || start > replica.end) return { error: errors.OFFSET_OUT_OF_RANGE, start: -1 }
      const isDone = await broker.trimTopic(topic, index, start, timeout)
      return { error: isDone ? errors.NONE : errors.REQUEST_TIMED_OUT, start: replica.start }
    }),
  }),

  ListOffsets: ({ topics, isolation }, _asker, version) => ({
    topics: eachPartition(topics, (topic, index, { timestamp, leaderEpoch: known }) => {
      const none = { timestamp: -1, offset: -1, leaderEpoch: -1 }
      const replica = leaderOf(broker, topic, index, known)
      if (typeof replica === 'number') return { ...none, error: replica }
      const leaderEpoch = replica.state.epoch
      if (timestamp === EARLIEST) return { ...none, offset: replica.start, leaderEpoch }
      const end = isolation === COMMITTED ? replica.stableEnd : replica.end
      const found =
        timestamp === LATEST ? undefined : timestamp === NEWEST ? replica.newest : replica.since(timestamp)
      if (found !== undefined && found.offset < end) return { ...found, leaderEpoch }
      // The end of a new leader may be before offsets that clients have seen (KIP-207).
      if (!replica.isLoaded)
        return { ...none, error: version < 5 ? errors.LEADER_NOT_AVAILABLE : errors.OFFSET_NOT_AVAILABLE }
      return timestamp === LATEST ? { ...none, offset: end, leaderEpoch } : none
    }),
  }),
})

/** Returns the messages for a consumer, and whether it need not wait for more. */
function fetched(
  broker: KafkaBroker,
  { topics, maxBytes, minBytes, isolation }: Request<'Fetch'>,
): { readonly isEnough: boolean; readonly response: Response<'Fetch'> } {
  let size = 0
  let hasFailed = false
  const answer = eachPartition(topics, (topic, index, asked) => {
    const replica = leaderOf(broker, topic, index, asked.leaderEpoch)
    const isOutside =
      typeof replica !== 'number' && (asked.offset < replica.start || asked.offset > replica.logEnd)
    if (typeof replica === 'number' || isOutside) {
      hasFailed = true
      const error = typeof replica === 'number' ? replica : errors.OFFSET_OUT_OF_RANGE
      return { error, highWatermark: -1, lastStable: -1, logStart: -1, readReplica: -1 }
    }
    const { start: logStart, end: highWatermark, stableEnd: lastStable } = replica
    const room = Math.min(asked.maxBytes, maxBytes - size)
    const batches = replica.batchesFrom(asked.offset, room, isolation === COMMITTED)
    // Only the first batch of a response may exceed the limits.
    const records = size === 0 || batches.length <= room ? batches : ''
    size += records.length
    const aborted = isolation === COMMITTED ? replica.abortedFrom(asked.offset) : null
    return { error: errors.NONE, highWatermark, lastStable, logStart, aborted, readReplica: -1, records }
  })
  return { isEnough: hasFailed || size >= minBytes, response: { topics: answer } }
}

/**
 * Returns the local replica of a partition if it leads, otherwise the error for the client.
 *
 * @param epoch - the epoch of the leader that the client knows. Epochs begin at 1
 */
function leaderOf(broker: KafkaBroker, topic: string, index: number, epoch = -1): MessagesReplica | number {
  if (!broker.hasPartition(topic, index)) return errors.UNKNOWN_TOPIC_OR_PARTITION
  const replica = broker.replicaOf(topic, index)
  if (replica === undefined) return errors.NOT_LEADER_OR_FOLLOWER
  if (epoch > 0 && epoch !== replica.state.epoch)
    return epoch < replica.state.epoch ? errors.FENCED_LEADER_EPOCH : errors.UNKNOWN_LEADER_EPOCH
  return replica.leads ? replica : errors.NOT_LEADER_OR_FOLLOWER
}

/** Resolves to `late` if the result does not come within `ms`. */
function inTime<T>({ machine }: KafkaBroker, ms: number, result: Promise<T>, late: T): Promise<T> {
  return new Promise((resolve) => {
    const timer = machine.after(ms, () => resolve(late))
    void result.then((value) => {
      timer.close()
      resolve(value)
    })
  })
}
