import { decodeSnapshot } from '../../../src/engine/kernel/internal.js'
import type { NodeView } from 'seedbed'
import { readingInvariant, reportedLast } from 'seedbed/protocols/view'
import { type Configuration, isSameConfiguration } from '../extensions/configuration.js'
import type { Snapshot, SnapshotContent } from '../extensions/snapshots.js'
import { entryAt, PerNode } from './raft-view.js'
import { serverOn } from './server-on.js'
import { conformance } from '../../common/kinds.js'

/**
 * Checks that a snapshot on disk has the configuration as of its last entry (dissertation §5.1). A later configuration
 * may still be removed from the log, and the server could not return to the one before it. Snapshots from before the
 * first change are not checked.
 */
export const snapshotsMatchLog = conformance(
  reportedLast(
    readingInvariant('snapshots-match-log', () => {
      const committed: { readonly index: number; readonly configuration: Configuration }[] = []
      /** The index up to which `committed` is complete. */
      let known = 0
      const lastChecked = new PerNode(() => ({ index: 0 }))

      const checkSnapshot = (node: NodeView): string | void => {
        const [snapshot] = node.readDisk<Partial<Snapshot>>('snapshot')
        const { lastIndex = Infinity, data } = snapshot ?? {}
        const expected = committed.findLast(({ index }) => index <= lastIndex)?.configuration
        if (lastIndex > known || data === undefined || expected === undefined) return
        const found = (decodeSnapshot(data) as SnapshotContent).configuration as Configuration | undefined
        if (found === undefined || isSameConfiguration(found, expected)) return
        return `the snapshot of ${node.id} up to index ${lastIndex} has ${formatConfiguration(found)}, but at this index the log has ${formatConfiguration(expected)}`
      }

      return (node): string | void => {
        const server = serverOn(node)
        if (server === null) return
        const { log, commitIndex } = server
        for (; known < commitIndex; known++) {
          const entry = entryAt(log, known + 1)
          if (entry === undefined) break
          const { configuration } = entry
          if (configuration !== undefined) committed.push({ index: known + 1, configuration })
        }
        const last = lastChecked.get(node.id)
        if (last.index === log.snapshotIndex) return
        last.index = log.snapshotIndex
        return checkSnapshot(node)
      }
    }),
  ),
)

function formatConfiguration({ voters, outgoing, learners }: Configuration): string {
  const joint = outgoing === undefined ? '' : ` joint with ${outgoing.join(' ')}`
  const others = learners.length === 0 ? '' : ` and the learners ${learners.join(' ')}`
  return `the voters ${voters.join(' ')}${joint}${others}`
}
