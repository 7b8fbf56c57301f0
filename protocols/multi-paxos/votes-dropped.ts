import type { Check } from 'seedbed'
import { type Snapshot, SNAPSHOT_FILE, type Vote, VOTES_FILE } from './storage.js'

/** Checks that a new snapshot replaces the votes on disk for its slots. Otherwise disk and memory grow without limit. */
export const votesDropped: Check = {
  name: 'votes-dropped',
  kind: 'conformance',
  monitor() {
    const slots = new Map<string, number>()
    return {
      wrote(node) {
        const [snapshot] = node.readDisk<Snapshot>(SNAPSHOT_FILE)
        const key = `${node.id}/${node.incarnation}`
        const before = slots.get(key)
        const slot = snapshot?.slot ?? 0
        slots.set(key, slot)
        // A crash may come between the snapshot and the removal of votes. The next snapshot removes them.
        if (!node.up || before === undefined || slot === before) return undefined
        const kept = node.readDisk<Vote>(VOTES_FILE).filter((vote) => vote.slot <= slot).length
        return kept === 0
          ? undefined
          : `${node.id} has replaced all slots up to ${slot} by a snapshot, but still has ${kept} votes for them on its disk`
      },
    }
  },
}
