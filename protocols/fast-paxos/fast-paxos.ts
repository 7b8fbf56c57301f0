import type { Env, NodeId, ProcessFactory } from 'seedbed'
import {
  type Ballot,
  compareBallots,
  Paxos,
  type PaxosMessage,
  type PaxosOptions,
  paxosRegisters,
  type PeerMessage,
  type Proposal,
} from 'seedbed/protocols/paxos'
import type { AboutRegister } from '../paxos/registers.js'
import type { RegisterRequest } from 'seedbed/protocols/register'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'

/**
 * The fast round, which comes before all others. It needs no phase 1, because there are no earlier votes, so any value
 * may be proposed.
 * @internal
 */
export const FAST: Ballot = Object.freeze({ round: 0, node: 'fast' })

export const isFast = (ballot: Ballot): boolean => compareBallots(ballot, FAST) === 0

/**
 * Returns how many acceptors choose a value in the fast round. Any two such quorums and any majority must have an
 * acceptor in common (§2.2.2, §3.4.1).
 * @public
 */
export function fastQuorumOf(servers: number): number {
  const classic = Math.floor(servers / 2) + 1
  return Math.floor((2 * servers - classic) / 2) + 1
}

/**
 * Fast Paxos (L. Lamport, "Fast Paxos", 2006) with one fast round before the rounds of classic Paxos. Without competing
 * values, a value is chosen one message delay sooner. If two values compete, neither may get enough votes, and classic
 * Paxos continues.
 * @public
 */
export class FastPaxos extends Paxos {
  /** The known votes of the acceptors in the fast round. */
  fastVotes = new Map<NodeId, Proposal>()

  protected get servers(): number {
    return this.env.peers.length + 1
  }

  protected get fastQuorum(): number {
    return fastQuorumOf(this.servers)
  }

  /**
   * Sends a client's value to all acceptors at once, unless a later round has begun. If it is not chosen, a classic
   * round follows after a timeout.
   */
  protected override handleRequest(request: RegisterRequest, client: NodeId): void {
    if (this.chosen !== null || request.type !== 'put' || !this.mayVoteFast())
      return super.handleRequest(request, client)
    this.waiting.set(client, request)
    this.setRetryTimer()
    const message: Propose = { type: 'propose', proposal: { client, id: request.id, value: request.value } }
    this.tellAll(message)
    this.handlePropose(message, this.env.id)
  }

  /** Returns whether this acceptor has not promised a later round. */
  protected mayVoteFast(): boolean {
    return compareBallots(this.promised, FAST) <= 0
  }

  protected override handlePeer(message: PeerMessage | Propose | Voted, from: NodeId): void {
    if (message.type === 'propose') this.handlePropose(message, from)
    else if (message.type === 'voted') this.addFastVote(from, message.proposal)
    else super.handlePeer(message, from)
  }

  protected override handleBelated(message: PeerMessage | Propose | Voted, from: NodeId): void {
    if (message.type === 'voted') return
    if (message.type !== 'propose') return super.handleBelated(message, from)
    this.env.send(from, { type: 'chosen', ballot: this.promised, proposal: this.chosen! })
  }

  /** Phase 2b of the fast round: an acceptor votes only for the first value that it receives. */
  protected handlePropose({ proposal }: Propose, from: NodeId): void {
    if (!this.mayVoteFast()) return
    if (this.accepted !== null) return this.voteAgain(from)
    this.voteFast(proposal)
  }

  protected voteFast(proposal: Proposal): void {
    this.accept(FAST, proposal)
    this.tellAll({ type: 'voted', proposal })
    this.addFastVote(this.env.id, proposal)
  }

  /** Repeats the vote, which may have been lost. */
  protected voteAgain(from: NodeId): void {
    if (from === this.env.id) this.tellAll({ type: 'voted', proposal: this.accepted!.proposal })
    else this.tell(from, { type: 'voted', proposal: this.accepted!.proposal })
  }

  /**
   * Counts a vote. A value with enough votes is chosen. If no value can get enough votes any more, there is a
   * collision.
   */
  protected addFastVote(from: NodeId, proposal: Proposal): void {
    if (this.fastVotes.has(from)) return
    this.fastVotes.set(from, proposal)
    const votes = (of: Proposal): number =>
      [...this.fastVotes.values()].filter((vote) => same(vote, of)).length
    if (votes(proposal) >= this.fastQuorum) {
      this.env.note('chosen-fast', { proposal })
      return this.learn(FAST, proposal)
    }
    const most = Math.max(...[...this.fastVotes.values()].map(votes))
    if (most + this.servers - this.fastVotes.size < this.fastQuorum) this.recoverCollision()
  }

  /** Coordinated recovery (§3.2): one server begins the next round at once. The others do so only after a timeout. */
  protected recoverCollision(): void {
    this.env.note('collision', {})
    if (this.env.id === this.env.nodes('server')[0] && this.mayVoteFast()) this.attempt()
  }

  /**
   * Chooses the value by the coordinator's rule (§2.2.2, Figure 1; §3.1): the value that may have been chosen in the
   * fast round, or else any value.
   */
  protected override chooseValue(): Proposal | null {
    const highest = this.highestAccepted()
    if (highest === null || !isFast(highest.ballot)) return super.chooseValue()
    return this.perhapsChosenFast() ?? highest.proposal
  }

  /** Returns the value for which a fast quorum may have voted, although only some of the votes are known. */
  protected perhapsChosenFast(): Proposal | null {
    const reported = [...this.promises.values()].flatMap((accepted) => accepted?.proposal ?? [])
    const unheard = this.servers - this.promises.size
    return (
      reported.find((one) => {
        const votes = reported.filter((other) => same(one, other)).length
        return votes + unheard >= this.fastQuorum
      }) ?? null
    )
  }

  protected tellAll(message: Propose | Voted): void {
    for (const peer of this.env.peers) this.tell(peer, message)
  }

  protected tell(to: NodeId, message: Propose | Voted): void {
    ;(this.env as Env<FastPaxosMessage>).send(to, message)
  }
}

export function same(a: Proposal, b: Proposal): boolean {
  return a.client === b.client && a.id === b.id
}

/** A client's value, which goes to all acceptors at once without a leader (§3.1). @internal */
export interface Propose {
  readonly type: 'propose'
  readonly proposal: Proposal
}

/** Phase 2b of the fast round: the vote for the first value that the acceptor received, sent to all. @internal */
export interface Voted {
  readonly type: 'voted'
  readonly proposal: Proposal
}

/** All messages of servers and clients. @public */
export type FastPaxosMessage = PaxosMessage | Propose | Voted

/**
 * Makes servers of many registers, each of which is written once, and decided by Fast Paxos. Their clients are those of Paxos.
 *
 * @param server - a subclass of `FastPaxos`, to change a rule
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { fastPaxosRegisters, fastQuorumOf } from 'seedbed/protocols/fast-paxos'
 * const server = fastPaxosRegisters({ retry: [30, 120] })
 * fastQuorumOf(5) // => 4
 * ```
 * @public
 */
export function fastPaxosRegisters(
  options: PaxosOptions = {},
  server: typeof FastPaxos = FastPaxos,
): ProcessFactory<AboutRegister> {
  const isUnchanged = server === FastPaxos
  // `paxosRegisters` validates the values, but accepts any name for a subclass.
  const names = { retry: rule.anything, longestRetry: rule.anything }
  const factory = paxosRegisters(readOptions('fastPaxosRegisters', options, names, !isUnchanged), server)
  return Object.assign(factory, { isUnchanged })
}
