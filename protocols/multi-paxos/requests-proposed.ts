import type { Check, MessageView } from 'seedbed'
import type { Ballot } from 'seedbed/protocols/paxos'
import type { MultiPaxosMessage } from './messages.js'

/** How long an idle leader may delay a request, ms: ten times the default heartbeat. */
const MAX_PROPOSAL_DELAY = 500

/** A leader in one ballot. */
interface Leadership {
  readonly ballot: Ballot
  /** The highest slot in which it has proposed a value. */
  lastSlot: number
  /** By client: the last request that the leader has received and neither proposed nor answered. */
  readonly ignored: Map<string, { readonly serial: number; readonly since: number }>
}

/**
 * Checks that a leader proposes the requests of clients: when all its proposals are chosen, no request may wait.
 * `recovers` does not notice an ignored request, because the client gives up and its next request succeeds. The check
 * reads the messages of leaders.
 * @internal
 */
export const requestsProposed: Check = {
  name: 'requests-proposed',
  kind: 'conformance',
  monitor(run) {
    const leaders = new Map<string, Leadership>()
    /** By client: the serial number of its last request. */
    const latest = new Map<string, number>()
    const findIgnoredRequest = (leader: string, { ignored }: Leadership): string | undefined => {
      for (const [client, { serial, since }] of ignored)
        if (latest.get(client) !== serial) ignored.delete(client)
        else if (run.now() - since > MAX_PROPOSAL_DELAY)
          return `${leader} leads, has received request ${serial} of ${client} at ${Math.round(since)} ms, and has neither proposed it nor responded, although no other proposal is pending`
      return undefined
    }
    return {
      received({ to, body }: MessageView<MultiPaxosMessage | undefined>) {
        if (body?.type !== 'clientRequest') return
        const { client, serial } = body
        const ignored = leaders.get(to)?.ignored
        if (ignored !== undefined && latest.get(client) === serial && ignored.get(client)?.serial !== serial)
          ignored.set(client, { serial, since: run.now() })
      },
      sent({ from, to, body }: MessageView<MultiPaxosMessage | undefined>) {
        if (body === undefined) return undefined
        const leader = leaders.get(from)
        switch (body.type) {
          case 'heartbeat': {
            const { ballot, chosenUpTo } = body
            if (leader?.ballot.round !== ballot.round)
              leaders.set(from, { ballot, lastSlot: 0, ignored: new Map() })
            else if (chosenUpTo >= leader.lastSlot) return findIgnoredRequest(from, leader)
            return undefined
          }
          case 'accept':
            if (leader === undefined) return undefined
            leader.lastSlot = Math.max(leader.lastSlot, body.slot)
            if (body.value !== null) leader.ignored.delete(body.value.client)
            return undefined
          case 'clientRequest':
            if (from === body.client) latest.set(from, body.serial)
            else leader?.ignored.delete(body.client)
            return undefined
          default:
            leader?.ignored.delete(to)
            return undefined
        }
      },
    }
  },
}
