import { asData, type DataRow, type DataTables, ReceivedLog } from 'seedbed/server'
import type { KafkaBroker } from './broker.js'
import type { MessagesReplica } from './messages-replica.js'
import { headerOf } from './wire/batches.js'
import { inflate, recordsIn } from './wire/records.js'

const valueOf = (text: string | null): unknown =>
  text === null ? null : asData(Buffer.from(text).toString('latin1'))

/** Returns a row for each message of a batch. Messages in a compression other than gzip are only counted. */
function rowsIn(batch: string): readonly DataRow[] {
  const { base, next, compression } = headerOf(batch)
  if (compression > 1) return Array.from({ length: next - base }, () => ({ isCompressed: true }))
  return recordsIn(batch, inflate).map(({ key, value }) => ({ key: valueOf(key), value: valueOf(value) }))
}

/** The messages that consumers can read in the partitions that a broker leads, by topic. */
export class ReceivedMessages {
  private readonly log = new ReceivedLog()
  /** The position in each partition up to which it has been read. */
  private readonly places = new WeakMap<MessagesReplica, number>()

  constructor(private readonly broker: KafkaBroker) {}

  get tables(): DataTables {
    const { broker, places, log } = this
    for (const [topic, { partitions }] of Object.entries(broker.cluster.topics))
      for (let i = 0; i < partitions; i++) {
        const replica = broker.replicaOf(topic, i)
        if (replica === undefined) continue
        const { batches, end } = replica.visibleFrom(places.get(replica) ?? 0)
        places.set(replica, end)
        if (replica.leads) for (const row of batches.flatMap(rowsIn)) log.add(topic, () => row)
      }
    return log.tables
  }
}
