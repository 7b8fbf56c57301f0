import type { NodeId, NodeView, RunView } from 'seedbed'
import { ofRun } from 'seedbed/check'
import { Projection } from 'seedbed/protocols/journal'
import type { ReplicaEntry } from './data-node.js'
import type { FileRecord } from './name-node.js'

/** A replica on the disk of a data node. */
interface StoredReplica {
  stamp: number
  /** The oldest generation that the disk allows. */
  least: number
  values: string[]
}

const empty = (): StoredReplica => ({ stamp: 0, least: 0, values: [] })

/** Reads the disks of a file system, once for all checks of a run. */
export const disksOf = ofRun(({ nodes }: RunView) => {
  const byId = new Map<NodeId, NodeView>(nodes.map((node) => [node.id, node]))
  const nameNode = byId.get('name-node')!
  const files = new Projection<FileRecord, Map<string, FileRecord>>(
    'files',
    () => new Map(),
    (records, record) => records.set(record.file, record),
  )
  const replicas = new Projection<ReplicaEntry, Map<string, StoredReplica>>(
    'replicas',
    () => new Map(),
    (stored, { file, stamp, least = 0, values, value }) => {
      const replica = stored.get(file) ?? empty()
      replica.stamp = stamp ?? replica.stamp
      replica.least = Math.max(replica.least, least, replica.stamp)
      if (values !== undefined) replica.values = [...values]
      if (value !== undefined) replica.values.push(value)
      stored.set(file, replica)
    },
  )
  return {
    nameNode,
    /** Returns the present record of each file. */
    files: (): ReadonlyMap<string, FileRecord> => files.of(nameNode),
    replica: (node: NodeId, file: string): Readonly<StoredReplica> =>
      replicas.of(byId.get(node)!).get(file) ?? empty(),
  }
})

/** Makes a function that returns each change of a file on the disk of the name node once, with the record before it. */
export function changesOfFiles(): (
  node: NodeView,
) => readonly (readonly [FileRecord | undefined, FileRecord])[] {
  const known = new Map<string, FileRecord>()
  let length = 0
  return (node) => {
    if (node.id !== 'name-node' || !node.up) return []
    const records = node.readDisk<FileRecord>('files')
    const fresh = records.slice(length)
    length = records.length
    return fresh.map((record) => {
      const before = known.get(record.file)
      known.set(record.file, record)
      return [before, record]
    })
  }
}
