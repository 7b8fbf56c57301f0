import { isMember } from '../../common/nodes.js'
import type { Check, NodeView, RunView } from 'seedbed'
import { readingInvariant, reportedLast } from 'seedbed/protocols/view'
import { type Committed, committedBeyond } from './figure-3.js'
import { serverOn, serversOf } from './server-on.js'
import { entryAt, lastIndexOf, PerNode, isSameEntry, formatEntry } from './raft-view.js'
import { ObservedLog } from './others-log.js'
import { guarantee } from '../../common/kinds.js'

/**
 * Checks that every committed entry is in the logs or snapshots of a majority from the moment of its commitment on
 * (§5.3, §5.4). In a joint configuration, a majority of both parts is needed (dissertation §4.3). A server that is down
 * counts with the log that it had acknowledged. If it restarts with a shorter log, the lost entries are counted again.
 * @public
 */
export const committedOnQuorum = guarantee(
  readingInvariant('committed-on-quorum', (run: RunView) => {
    const committed: Committed[] = []
    const logs = new Map(serversOf(run).map(({ id }) => [id, new ObservedLog()]))
    const everyone = [...logs.keys()]

    const findUnderReplicated = (entries: readonly Committed[]): string | undefined => {
      for (const { index, entry, configuration } of entries) {
        if (entry === undefined) continue
        for (const voters of [configuration?.voters ?? everyone, configuration?.outgoing]) {
          if (voters === undefined) continue
          let holders = 0
          for (const id of voters) if (logs.get(id)!.has(index, entry)) holders++
          if (2 * holders > voters.length) continue
          return `${formatEntry(entry)} was committed at index ${index}, but is in the logs of only ${holders} of ${voters.length} servers`
        }
      }
      return undefined
    }

    return (node: NodeView): string | void => {
      if (!isMember(node)) return
      const server = serverOn(node)
      const log = logs.get(node.id)!
      if (server === null) return log.leave()
      const had = log.entries.length
      const changed = log.update(server.log)
      if (changed !== 0 && changed <= had) {
        const found = findUnderReplicated(committed.slice(changed - 1, had))
        if (found !== undefined) return found
      }
      const fresh = committedBeyond(committed.length, node.id, server)
      if (fresh.length === 0) return
      committed.push(...fresh)
      return findUnderReplicated(fresh)
    }
  }),
)

/**
 * Checks that lastApplied ≤ commitIndex ≤ last index, and that commitIndex never decreases while the server runs
 * (Figure 2). After a restart, the log must still contain the committed entries.
 *
 * A crash can interrupt the writes of the last event, so the check requires what was committed when that event began. A
 * leader that lets followers write first (dissertation §10.2.1) may lose entries that were not yet on its own disk.
 * @internal
 */
export const commitIndexWithinLog = guarantee(
  readingInvariant('commit-index-within-log', () => {
    const seen = new PerNode(() => ({ incarnation: 0, commitIndex: 0, durable: 0, written: 0 }))
    return (node): string | void => {
      const server = serverOn(node)
      if (server === null) return
      const before = seen.get(node.id)
      const { commitIndex, lastApplied } = server
      const lastIndex = lastIndexOf(server.log)
      if (commitIndex > lastIndex)
        return `${node.id} has commitIndex ${commitIndex}, although its last log index is ${lastIndex}${server.log.placeholderHint ?? ''}`
      if (lastApplied > commitIndex)
        return `${node.id} has applied index ${lastApplied}, although its commitIndex is only ${commitIndex}`
      if (before.incarnation !== node.incarnation) {
        if (lastIndex < before.written)
          return `${node.id} had committed up to ${before.written}, and after a restart its log ends at ${lastIndex}`
        before.incarnation = node.incarnation
      } else {
        if (commitIndex < before.commitIndex)
          return `${node.id} has reduced its commitIndex from ${before.commitIndex} to ${commitIndex}`
        before.written = Math.max(before.written, Math.min(before.commitIndex, before.durable))
      }
      before.commitIndex = commitIndex
      before.durable = server.durableIndex
    }
  }),
)

/**
 * Checks that a leader commits entries of an earlier term only together with one of its own term (§5.4.2). Otherwise,
 * another leader may still overwrite them (Figure 8). An entry that all servers have is safe.
 * @internal
 */
export const commitsOwnTerm: Check = guarantee(
  reportedLast(
    readingInvariant('commits-own-term', (run: RunView) => {
      const led = new PerNode(() => ({ term: -1, commitIndex: 0 }))
      return (node): string | void => {
        const server = serverOn(node)
        if (server?.role !== 'leader') return
        const before = led.get(node.id)
        const { currentTerm, commitIndex, log } = server
        const entry = entryAt(log, commitIndex)
        const isCounted = before.term === currentTerm && commitIndex > before.commitIndex
        before.term = currentTerm
        before.commitIndex = commitIndex
        if (!isCounted || entry === undefined || entry.term === currentTerm) return
        const holders = serversOf(run).filter((one) => {
          const other = serverOn(one)
          return other !== null && isSameEntry(entryAt(other.log, commitIndex), entry)
        })
        if (holders.length < serversOf(run).length)
          return `${node.id}, leader of term ${currentTerm}, committed an entry of term ${entry.term} at index ${commitIndex} without one of its own term`
      }
    }),
  ),
)
