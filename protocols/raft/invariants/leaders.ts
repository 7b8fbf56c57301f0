import { readingInvariant, readingMonitor, reportedLast } from 'seedbed/protocols/view'
import { serverOn, serversOf } from './server-on.js'
import { PerNode, type RaftView } from './raft-view.js'
import type { Check, MessageView, NodeView, RunView } from 'seedbed'
import type { RaftMessage } from '../messages.js'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import { conformance } from '../../common/kinds.js'

/**
 * Checks that a server adopts a later term when it receives AppendEntries or a response to it (§5.1). Otherwise, a
 * leader that was replaced keeps leading, and its clients wait forever.
 * @public
 */
export const termsObserved: Check = conformance(
  reportedLast({
    name: 'terms-observed',
    monitor: (run: RunView) => {
      /** The message that a node is about to handle. */
      let handled: { readonly to: string; readonly from: string; readonly term: number } | undefined
      return readingMonitor(run, {
        received({ from, to, body }: MessageView<RaftMessage | undefined>) {
          const isOfLeader = body?.type === 'appendEntries' || body?.type === 'appendEntriesReply'
          handled = isOfLeader ? { from, to, term: body.term } : undefined
        },
        changed(node: NodeView) {
          if (handled?.to !== node.id) return undefined
          const { from, term } = handled
          handled = undefined
          const server = serverOn(node)
          if (server === null || !(server.currentTerm < term)) return undefined
          return `${node.id} received a message of term ${term} from ${from}, and is still ${server.role} in term ${server.currentTerm}`
        },
      })
    },
  }),
)

/** The additional state that this check reads: the leader that a server follows, and whether it hears that leader. */
interface FollowerView extends RaftView {
  readonly leaderId: string | null
  readonly hearsLeader: boolean
}

/**
 * Checks that no server starts an election while a majority hears its leader (dissertation §9.6): a server that returns
 * after a partition must not depose the leader. Use this check with pre-vote, in networks that lose messages only in
 * partitions.
 *
 * @param options.after - how long a server must have followed the leader to count, ms: a pre-vote that it granted before may
 * still be in flight
 * @internal
 */
export function steadyLeader({ after }: { readonly after: number }): Check {
  return conformance(
    readingInvariant('steady-leader', (run: RunView) => {
      const following = new PerNode(() => ({ leader: '', term: -1, since: 0 }))
      const started = new PerNode(() => ({ term: -1 }))
      const servers = serversOf(run)
      const quorum = Math.floor(servers.length / 2) + 1

      const follows = (node: NodeView, leader: NodeView): boolean => {
        const follower = serverOn(node) as FollowerView | null
        if (follower?.role !== 'follower' || !follower.hearsLeader || follower.leaderId !== leader.id)
          return false
        return run.now() - following.get(node.id).since >= after
      }

      return (node: NodeView): string | void => {
        const server = serverOn(node) as FollowerView | null
        if (server === null) return
        const seen = following.get(node.id)
        const leader = server.leaderId ?? ''
        if (seen.leader !== leader || seen.term !== server.currentTerm) {
          Object.assign(seen, { leader, term: server.currentTerm, since: run.now() })
        }
        const election = started.get(node.id)
        if (server.role !== 'candidate' || server.currentTerm === election.term) return
        election.term = server.currentTerm
        for (const other of servers) {
          const led = serverOn(other)
          if (led?.role !== 'leader') continue
          const followers = servers.filter((one) => follows(one, other)).length
          if (followers + 1 >= quorum) {
            return (
              `${node.id} started an election in term ${server.currentTerm}, while ${followers} servers ` +
              `heard ${other.id}, leader of term ${led.currentTerm}`
            )
          }
        }
      }
    }),
  )
}

/**
 * Checks that a leader steps down when no majority answers it (dissertation §6.2). Otherwise, its clients wait for a
 * leader that cannot commit anything. The check reads the messages that the leader receives. Use it with `checkQuorum`.
 *
 * @param within - how long it may lead without a majority, ms: several times the longest election timeout
 * @internal
 */
export const leaderHearsMajority = ({ within }: { readonly within: number }): Check =>
  conformance(
    reportedLast({
      name: 'leader-hears-majority',
      monitor: (run: RunView) => {
        const servers = new Map(serversOf(run).map((node) => [node.id, node]))
        const heard = new Map<string, number>()
        /** For each leader, its term and the time since which it leads, by its own clock. */
        const leading = new Map<string, { readonly term: string; readonly since: number }>()
        const clocks = new PerNode(() => ({ last: 0, paused: 0 }))
        /** Returns a server's time without its pauses, in which it cannot step down. */
        const readClock = (node: NodeView): number => {
          const clock = clocks.get(node.id)
          const now = node.monotonic!()
          if (now - clock.last > within / 3 || node.isHeldUp) clock.paused += now - clock.last
          clock.last = now
          return now - clock.paused
        }
        return {
          received({ from, to }: MessageView) {
            const node = servers.get(to)
            if (node !== undefined && leading.has(to) && servers.has(from))
              heard.set(`${to} ${from}`, readClock(node))
          },
          changed(node: NodeView) {
            const server = serverOn(node)
            if (server?.role !== 'leader') return void leading.delete(node.id)
            const now = readClock(node)
            const term = `${node.incarnation} ${server.currentTerm}`
            if (leading.get(node.id)?.term !== term) leading.set(node.id, { term, since: now })
            const { since } = leading.get(node.id)!
            if (now - since <= within) return undefined
            const answering = [...servers.keys()].filter(
              (id) => id === node.id || now - (heard.get(`${node.id} ${id}`) ?? -Infinity) <= within,
            )
            if (2 * answering.length > servers.size) return undefined
            return `${node.id} still leads term ${server.currentTerm}, though no majority of the servers has sent it anything for ${within} ms`
          },
        }
      },
    }),
  )

/**
 * Checks that a server grants its vote only to a candidate of its own term (Figure 2, RequestVote RPC, rule 1). Otherwise, it wastes the vote
 * of the current term on an election that is over. The check compares each vote with the requests that the voter has received.
 * @internal
 */
export const votesInOwnTerm: Check = conformance(
  reportedLast({
    name: 'votes-in-own-term',
    monitor: () => {
      /** For each voter and candidate, the latest term in which the candidate has asked. */
      const asked = new Map<string, number>()
      return {
        received({ from, to, body }: MessageView<RaftMessage | undefined>) {
          if (body?.type !== 'requestVote') return
          const pair = `${to} ${from}`
          asked.set(pair, Math.max(body.term, asked.get(pair) ?? 0))
        },
        sent({ from, to, body }: MessageView<RaftMessage | undefined>) {
          if (body?.type !== 'requestVoteReply' || !body.voteGranted) return undefined
          const term = asked.get(`${from} ${to}`)
          if (term === undefined || !(term < body.term)) return undefined
          return `${from} granted ${to} its vote in term ${body.term}, though ${to} had asked for it in term ${term}`
        },
      }
    },
  }),
)

/** A vote, with the time of the voter's own clock. */
interface Vote {
  readonly at: number
  /** The same time by the clock of the simulation, ms. */
  readonly trueAt: number
  readonly incarnation: number
  readonly to: string
}

/**
 * Checks that a follower that grants its vote waits for a whole election timeout before it starts an election itself (§5.2, Figure 2, Rules
 * for Followers). Otherwise, it competes with the candidate that it has just elected. The check reads the messages and the clock of the voter.
 *
 * @param timeout - the shortest election timeout, ms
 * @internal
 */
export const votersWait = ({ timeout }: { readonly timeout: number }): Check =>
  conformance(
    reportedLast({
      name: 'voters-wait',
      monitor: (run: RunView) => {
        const servers = new Map(run.nodes.map((node) => [node.id, node]))
        /** The first arrival of each request for a vote. A slow disk delays the reply, but not the timer. */
        const requests = new Map<string, Vote>()
        /** The last vote of each server. */
        const votes = new Map<string, Vote | undefined>()
        /** The last term in which each server has started an election, or a pre-vote. */
        const started = new Map<string, number>()
        return {
          received({ from, to, body }: MessageView<RaftMessage | undefined>) {
            if (body?.type === 'timeoutNow') votes.delete(to)
            if (body?.type !== 'requestVote') return
            const node = servers.get(to)!
            const key = `${to} ${from} ${body.term}`
            if (requests.get(key)?.incarnation !== node.incarnation)
              requests.set(key, {
                at: node.monotonic!(),
                trueAt: run.now(),
                incarnation: node.incarnation,
                to: from,
              })
          },
          sent({ from, to, body }: MessageView<RaftMessage | undefined>) {
            if (body?.type === 'requestVoteReply' && body.voteGranted)
              votes.set(from, requests.get(`${from} ${to} ${body.term}`))
            if (body?.type !== 'requestVote' && body?.type !== 'preVote') return undefined
            // A pre-vote does not increment the term. It and the following election count as one attempt.
            const term = body.type === 'preVote' ? body.term : body.term - 1
            if (term <= (started.get(from) ?? -1)) return undefined
            started.set(from, term)
            const vote = votes.get(from)
            const node = servers.get(from)!
            if (vote === undefined || vote.incarnation !== node.incarnation) return undefined
            const waited = node.monotonic!() - vote.at
            // Allow for rounded clocks. A timer keeps the clock rate at which it was set, so it can fire early by the
            // node's clock if the drift changes.
            const hasDrifted = Math.abs(run.now() - vote.trueAt - waited) > 1
            if (waited >= (hasDrifted ? timeout / 2 : timeout - 2)) return undefined
            return `${from} started an election ${Math.round(waited)} ms after it had voted for ${vote.to}, and should have waited for at least ${timeout} ms`
          },
        }
      },
    }),
  )

/** The longest time that a leader may collect requests before it writes them, ms. */
const MAX_BATCH_DELAY = 50

/**
 * Checks that a leader handles requests: when a client repeats a request within a term, the leader has it in its log or answers (§8).
 * Use this check for clusters whose reads go through the log.
 * @internal
 */
export const requestsTakenUp: Check = conformance(
  reportedLast({
    name: 'requests-taken-up',
    monitor: (run: RunView) => {
      /** For each client, the request that a leader has received and not reacted to. */
      const ignored = new Map<string, { readonly request: string; readonly at: number }>()
      let handled: { readonly to: string; readonly client: string; readonly serial: number } | undefined
      return readingMonitor(run, {
        received({ to, body }: MessageView<ClientRequest | undefined>) {
          handled =
            body?.type === 'clientRequest' ? { to, client: body.client, serial: body.serial } : undefined
        },
        sent({ to, body }: MessageView<Partial<ClientRequest> | undefined>) {
          if (body?.serial === undefined) return
          ignored.delete(body.client ?? to)
          if ((body.client ?? to) === handled?.client) handled = undefined
        },
        changed(node: NodeView) {
          if (handled?.to !== node.id) return undefined
          const { client, serial } = handled
          handled = undefined
          const server = serverOn(node)
          if (server?.role !== 'leader') return undefined
          const { entries, snapshotIndex } = server.log
          // A snapshot may contain the request.
          if (snapshotIndex > 0) return undefined
          for (let i = entries.length - 1; i >= 0; i--) {
            const command = entries[i].command as Partial<ClientRequest> | null
            if (command === null) continue
            // A user's implementation may log commands in another format.
            if (command.serial === undefined) return undefined
            if (command.client === client && command.serial >= serial) return undefined
          }
          const request = `${node.id} ${node.incarnation} ${server.currentTerm} ${serial}`
          const first = ignored.get(client)
          const now = node.monotonic!()
          if (first?.request !== request) return void ignored.set(client, { request, at: now })
          // The first request may still be waiting in a batch.
          if (now - first.at < MAX_BATCH_DELAY) return undefined
          return `${node.id}, leader of term ${server.currentTerm}, has received request ${serial} of ${client} again, and has neither responded nor appended it to its log`
        },
      })
    },
  }),
)
