import type { Check, MessageView } from 'seedbed'
import type { ChannelEnd } from 'seedbed/protocols/zab'
import { compareZxids, type Zxid } from '../zab/history.js'
import type { ZooKeeperMessage } from './messages.js'

/**
 * Checks that a leader answers the `sync` of a follower only after it has committed all proposals that it had sent to
 * this follower. Otherwise a client that has lost an answer reads before its own write takes effect. The check reads
 * the messages between the two servers.
 */
export const syncAwaitsProposals: Check = {
  name: 'sync-awaits-proposals',
  kind: 'conformance',
  monitor() {
    /** The last proposal and the last commit on each channel. */
    const proposed = new Map<string, Zxid>()
    const committed = new Map<string, Zxid>()
    /** The last proposal before each `sync`. A copy of the message does not change it. */
    const awaited = new Map<string, Zxid | undefined>()
    return {
      received({ from, body }: MessageView<ZooKeeperMessage | undefined>) {
        if (body?.type !== 'sync') return
        const channel = channelOf(from, body.sender)
        const sync = `${channel} ${body.connection} ${body.serial}`
        if (!awaited.has(sync)) awaited.set(sync, proposed.get(channel))
      },
      sent({ from, to, body }: MessageView<ZooKeeperMessage | undefined>) {
        if (body?.type === 'proposal') raise(proposed, channelOf(to, body.receiver!), body.transaction.zxid)
        else if (body?.type === 'commit' || body?.type === 'upToDate')
          raise(committed, channelOf(to, body.receiver!), body.zxid)
        if (body?.type !== 'synced') return undefined
        const channel = channelOf(to, body.receiver!)
        const due = awaited.get(`${channel} ${body.connection} ${body.serial}`)
        if (due === undefined || includes(committed.get(channel), due)) return undefined
        return `${from} answered a sync of ${to} before it had committed the earlier proposal ⟨${due.epoch}, ${due.counter}⟩`
      },
    }
  },
}

/** Returns the name of a channel. The follower's end identifies it. */
const channelOf = (follower: string, { life, opened }: ChannelEnd): string => `${follower} ${life} ${opened}`

const includes = (last: Zxid | undefined, zxid: Zxid): boolean =>
  last !== undefined && compareZxids(last, zxid) >= 0

function raise(last: Map<string, Zxid>, channel: string, zxid: Zxid): void {
  if (!includes(last.get(channel), zxid)) last.set(channel, zxid)
}
