import type { Mutant } from 'seedbed'
import type { NodeId } from 'seedbed'
import {
  type Accept,
  type Acceptance,
  type Ballot,
  LOWEST,
  type Prepare,
  type Proposal,
} from '../messages.js'
import { Paxos } from '../paxos.js'
import { mutant } from './define.js'

export const acceptorMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'forgets-promises',
      summary: 'an acceptor does not record its promises: it still accepts lower ballots',
      source: 'Lamport, "Paxos Made Simple", §2.2, P1a',
      caughtBy: 'agreement',
      difficulty: 'd1',
    },
    class extends Paxos {
      protected override handlePrepare({ ballot }: Prepare, from: NodeId): void {
        this.env.send(from, { type: 'promise', ballot, accepted: this.accepted })
      }
    },
  ),
  mutant(
    {
      name: 'accepts-lower-ballots',
      summary: 'an acceptor accepts every request, also below the ballot that it has promised',
      source: 'Lamport, "Paxos Made Simple", §2.2, P1a',
      caughtBy: 'promises-kept',
      difficulty: 'd1',
    },
    class extends Paxos {
      protected override mayAccept(): boolean {
        return true
      }
    },
  ),
  mutant(
    {
      name: 'accepts-without-promise',
      summary: 'an acceptor does not update its promise when it accepts under a higher ballot',
      source: 'M. Brooker, "The Bug in Paxos Made Simple" (2021)',
      caughtBy: 'promises-kept',
      difficulty: 'd2',
    },
    class extends Paxos {
      protected override accept(ballot: Ballot, proposal: Proposal): void {
        this.accepted = { ballot, proposal }
        this.persist()
      }
    },
  ),
  mutant(
    {
      name: 'hides-accepted',
      summary: 'a promise does not contain the accepted proposal, so the proposer uses its own value',
      source: 'Lamport, "Paxos Made Simple", §2.2, phase 1 (b)',
      caughtBy: 'votes-safe',
      difficulty: 'd1',
    },
    class extends Paxos {
      protected override reportAccepted(): Acceptance | null {
        return null
      }
    },
  ),
  mutant(
    {
      name: 'promise-not-persisted',
      summary: 'an acceptor forgets its promises in a crash',
      source:
        'Lamport, "Paxos Made Simple", §2.5: "stable storage … is used to maintain the information that the acceptor must remember"',
      caughtBy: 'promises-kept',
      difficulty: 'd1',
    },
    class extends Paxos {
      protected override persist(): void {
        const { promised } = this
        this.promised = LOWEST
        super.persist()
        this.promised = promised
      }
    },
  ),
  mutant(
    {
      name: 'acceptance-not-persisted',
      summary: 'an acceptor forgets in a crash what it has accepted: the chosen value may lose its majority',
      source:
        'Lamport, "Paxos Made Simple", §2.5: "stable storage … is used to maintain the information that the acceptor must remember"',
      caughtBy: 'votes-safe',
      difficulty: 'd3',
      scenario: 'paxos-two-majorities',
    },
    class extends Paxos {
      protected override persist(): void {
        const { accepted } = this
        this.accepted = null
        super.persist()
        this.accepted = accepted
      }
    },
  ),
  mutant(
    {
      name: 'answers-before-flush',
      summary: 'an acceptor answers before its promises and acceptances are on disk',
      source: 'Lamport, "Paxos Made Simple", §2.5: "before actually sending the response"',
      caughtBy: 'promises-kept',
      difficulty: 'd1',
    },
    class extends Paxos {
      protected override persist(): void {
        const { promised, accepted, chosen } = this
        this.env.disk.replace('acceptor', [{ promised, accepted, chosen }])
      }
    },
  ),
  mutant(
    {
      name: 'accepts-in-silence',
      summary: 'an acceptor does not report what it accepts: no server learns that a value is chosen',
      source:
        'Lamport, "Paxos Made Simple", §2.3: the acceptors must tell a learner whenever they accept a proposal',
      caughtBy: 'recovers',
      difficulty: 'd0',
    },
    class extends Paxos {
      protected override handleAccept({ ballot, proposal }: Accept, from: NodeId): void {
        if (this.mayAccept(ballot)) this.accept(ballot, proposal)
        else this.refuse(ballot, from)
      }
    },
  ),
]
