import type { LogEntry } from 'seedbed/protocols/partitioned-log'
import { logFile } from '../../../protocols/partitioned-log/internal.js'
import { InputError } from 'seedbed'
import type { NodeView, RunView } from 'seedbed/check'
import { shown, unknownWord } from 'seedbed/server'
import { COORDINATOR, partitionName, type KafkaView } from '../controller.js'
import { type CommittedOffset, offsetKey } from '../groups/coordinator.js'
import { batchOf } from '../messages-replica.js'
import { ProducerStates } from '../producer-states.js'
import { headerOf } from '../wire/batches.js'
import { inflate, type KafkaRecord, recordsIn } from '../wire/records.js'

/** A message in the log of a topic. Keys, values and headers are text. @public */
export interface KafkaMessage extends KafkaRecord {
  readonly topic: string
  readonly partition: number
}

/**
 * Returns the messages in the log of a topic, by partition and offset, for your own checks. The log is that of the partition's leader. Messages of aborted and open
 * transactions are left out.
 *
 * @throws InputError when no broker of the run has this topic
 * @public
 */
export function messagesOf(run: RunView, topic: string): readonly KafkaMessage[] {
  const views = viewsOf(run)
  const view = views.find(({ topics }) => Object.hasOwn(topics, topic))
  if (view === undefined) {
    const known = views.flatMap(({ topics }) => Object.keys(topics))
    if (known.length > 0) throw unknownWord('topic', topic, known, 'a topic')
    throw new InputError('topic', `${shown(topic)} does not exist: the run has no topics`)
  }
  return Array.from({ length: view.topics[topic].partitions }, (_, partition) => {
    const entries = entriesOf(run, view, partitionName(topic, partition))
    const states = new ProducerStates().follow(entries)
    return entries.flatMap((entry, place) => {
      const { bytes } = batchOf(entry)
      if (!states.isVisible(headerOf(bytes), place)) return []
      return recordsIn(bytes, inflate).map((record) => ({ topic, partition, ...record }))
    })
  }).flat()
}

/** Returns the offsets that a consumer group has committed, by partition. It has finished all messages before them. @public */
export function committedOffsets(run: RunView, group: string, topic: string): ReadonlyMap<number, number> {
  const offsets = new Map<number, number>()
  for (const view of viewsOf(run))
    for (const { value } of entriesOf(run, view, COORDINATOR)) {
      const { key, value: row } = value as { readonly key: string; readonly value: CommittedOffset | null }
      if (row === null)
        for (const partition of offsets.keys())
          if (key === offsetKey({ group, topic, partition })) offsets.delete(partition)
      if (row?.group === group && row.topic === topic) offsets.set(row.partition, row.offset)
    }
  return offsets
}

/** Returns the decisions of each controller of the run. */
const viewsOf = ({ nodes }: RunView): readonly KafkaView[] =>
  nodes.flatMap((node) => {
    const [record] = node.readDisk<{ readonly view?: KafkaView }>('view')
    return record?.view?.topics === undefined ? [] : [record.view]
  })

/** Returns the log of a partition on the disk of its leader, or of a replica in sync while there is no leader. */
function entriesOf({ nodes }: RunView, { partitions }: KafkaView, name: string): readonly LogEntry[] {
  const { leader, inSync } = partitions[name]
  const node = nodes.find(({ id }: NodeView) => id === (leader ?? inSync[0]))
  return node?.readDisk<LogEntry>(logFile(name)) ?? []
}
