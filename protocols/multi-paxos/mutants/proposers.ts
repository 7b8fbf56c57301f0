import type { Mutant } from 'seedbed'
import type { Ballot } from 'seedbed/protocols/paxos'
import type { PromiseMessage } from '../messages.js'
import { MultiPaxos } from '../multi-paxos.js'
import type { Proposal } from '../leader.js'
import type { Quorums } from '../options.js'
import type { Value, Vote } from '../storage.js'
import { mutant } from './define.js'
import type { ClientRequest, Session } from 'seedbed/protocols/replicated-log'

export const proposerMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'ignores-votes',
      summary: 'a new leader proposes its own values in slots for which the promises contain votes',
      source: 'Lamport, "Paxos Made Simple", §2.2, P2c',
      caughtBy: 'votes-safe',
      difficulty: 'd1',
    },
    class extends MultiPaxos {
      protected override adopted(): Map<number, Vote> {
        return new Map()
      }
    },
  ),
  mutant(
    {
      name: 'adopts-any-vote',
      summary: 'a new leader adopts the last vote that it receives, not the one with the highest ballot',
      source: 'Lamport, "Paxos Made Simple", §2.2, P2c: "the highest-numbered proposal"; PMMC, §2.3: pmax',
      caughtBy: 'votes-safe',
      difficulty: 'd2',
    },
    class extends MultiPaxos {
      protected override preferHighest(adopted: Map<number, Vote>, vote: Vote): void {
        adopted.set(vote.slot, vote)
      }
    },
  ),
  mutant(
    {
      name: 'merges-by-position',
      summary: 'a new leader assumes that the n-th vote of each promise belongs to the n-th slot',
      source:
        'OCons pull request 21 (2021): logs that do not begin alike were merged with an offset, found by Jepsen',
      caughtBy: 'votes-safe',
      difficulty: 'd1',
    },
    class extends MultiPaxos {
      protected override adopted(): Map<number, Vote> {
        const adopted = new Map<number, Vote>()
        for (const votes of this.promises.values())
          votes.forEach((vote, i) => this.preferHighest(adopted, { ...vote, slot: this.lastApplied + 1 + i }))
        return adopted
      }
    },
  ),
  mutant(
    {
      name: 'slot-duplicate-ballots',
      summary: 'a ballot contains only a round: two proposers use the same one',
      source:
        'Lamport, "Paxos Made Simple", §2.5: "different proposers choose their numbers from disjoint sets"',
      caughtBy: 'one-value-per-ballot',
      difficulty: 'd1',
    },
    class extends MultiPaxos {
      protected override nextBallot(): Ballot {
        return { ...super.nextBallot(), node: 'any' }
      }
    },
  ),
  mutant(
    {
      name: 'counts-old-promises',
      summary: 'a late promise for an earlier ballot counts in the current one',
      source:
        'MyPaxos issue 18, "Stale PrepareResponse May Lead to Two Different Values Being Decided" (2026); PMMC, Figure 6(b)',
      caughtBy: 'votes-safe',
      difficulty: 'd2',
    },
    class extends MultiPaxos {
      protected override isAwaited(): boolean {
        return this.role === 'preparing'
      }
    },
  ),
  mutant(
    {
      name: 'asks-beyond-own-votes',
      summary:
        'a new leader asks only about slots in which it has not voted, and assumes that its own votes are chosen',
      source:
        'Lamport, "Paxos Made Simple", §3: phase 1 is for all instances whose value the leader does not know',
      caughtBy: 'votes-safe',
      difficulty: 'd1',
    },
    class extends MultiPaxos {
      protected override handlePromise(promise: PromiseMessage, acceptor: string): void {
        const own = this.votes.from(0).at(-1)?.slot ?? 0
        super.handlePromise({ ...promise, votes: promise.votes.filter(({ slot }) => slot > own) }, acceptor)
      }
    },
  ),
  mutant(
    {
      name: 'slot-quorum-two-of-four',
      summary: 'half of the servers are a quorum in both phases: two quorums may not overlap',
      source:
        'Howard, Malkhi & Spiegelman, "Flexible Paxos" (2016), §4: any quorum of phase 1 and any of phase 2 intersect',
      caughtBy: 'votes-safe',
      difficulty: 'd1',
      scenario: 'multi-paxos-flexible',
    },
    class extends MultiPaxos {
      protected override quorums(): Quorums {
        return { phase1: 2, phase2: 2 }
      }
    },
  ),
  mutant(
    {
      name: 'counts-acceptances',
      summary: 'an acceptance that arrives twice counts twice',
      source: 'PMMC, Figure 6(a): a commander waits for a set of acceptors',
      caughtBy: 'learned-is-chosen',
      difficulty: 'd1',
    },
    class extends MultiPaxos {
      protected override addAcceptor({ acceptors }: Proposal, acceptor: string): void {
        acceptors.push(acceptor)
      }
    },
  ),
  mutant(
    {
      name: 'counts-old-acceptances',
      summary: 'a late acceptance of an earlier ballot counts for the current proposal in that slot',
      source:
        'Lamport, "Paxos Made Simple", §2.2: a value is chosen when a majority accepts one proposal; SwiftPaxos issue 2 (2026): votes of an old ballot sent after a new one',
      caughtBy: 'learned-is-chosen',
      difficulty: 'd2',
      scenario: 'multi-paxos-late-acceptances',
    },
    class extends MultiPaxos {
      protected override leads(): boolean {
        return this.role === 'leader'
      }
    },
  ),
  mutant(
    {
      name: 'leaves-gaps',
      summary: 'a new leader proposes nothing in gaps: later slots are never applied',
      source: 'Lamport, "Paxos Made Simple", §3: the leader proposes no-ops in the gaps',
      caughtBy: 'recovers',
      difficulty: 'd2',
    },
    class extends MultiPaxos {
      protected override proposeIn(values: readonly (readonly [number, Value])[]): void {
        super.proposeIn(values.filter(([, value]) => value !== null))
      }
    },
  ),
  mutant(
    {
      name: 'duelling-proposers',
      summary:
        'no distinguished proposer: every server with a request begins a ballot, and another one as soon as it is overtaken',
      source:
        'Lamport, "Paxos Made Simple", §2.4: two proposers that keep issuing proposals, none of which are ever chosen',
      caughtBy: 'no-endless-duel',
      difficulty: 'd0',
      scenario: 'duelling-proposers',
    },
    class extends MultiPaxos {
      private readonly wishes = new Map<string, ClientRequest>()

      protected override redirect(request: ClientRequest): void {
        this.wishes.set(request.client, request)
        if (this.role === 'follower') this.prepare()
      }

      protected override lead(): void {
        super.lead()
        for (const request of this.wishes.values()) this.handleClientRequest(request)
      }

      protected override applied(client: string, session: Session | undefined): void {
        if ((session?.serial ?? -1) >= (this.wishes.get(client)?.serial ?? 0)) this.wishes.delete(client)
        super.applied(client, session)
      }

      protected override overtaken(): void {
        super.overtaken()
        if (this.wishes.size > 0) this.env.setTimer('election', 0)
      }
    },
  ),
  mutant(
    {
      name: 'answers-once',
      summary:
        'a command that has been applied is not answered again: if the answer was lost, the client retries in vain',
      source:
        'van Renesse & Altinbuken, "Paxos Made Moderately Complex", §2.1: a client sends again until it is answered',
      caughtBy: 'retries-answered',
      difficulty: 'd0',
      scenario: 'multi-paxos-lost-answers',
    },
    class extends MultiPaxos {
      protected override answerAgain(): void {
        // The bug: a retry gets no response.
      }
    },
  ),
  mutant(
    {
      name: 'ignores-earlier-proposals',
      summary:
        'a leader that is elected again ignores requests that it proposed in an earlier ballot, although they were not chosen',
      source:
        'van Renesse & Altinbuken, "Paxos Made Moderately Complex", Figure 1: a replica proposes a command again if another was decided in its slot',
      caughtBy: 'requests-proposed',
      difficulty: 'd1',
    },
    class extends MultiPaxos {
      protected override lead(): void {
        const { proposed } = this
        super.lead()
        this.proposed = { ...proposed, ...this.proposed }
      }
    },
  ),
]
