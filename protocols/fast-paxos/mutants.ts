import type { Mutant } from 'seedbed'
import { paxosRegisters, type Proposal } from 'seedbed/protocols/paxos'
import type { PaxosClass } from '../paxos/paxos.js'
import { FAST, FastPaxos, type Propose } from './fast-paxos.js'

function mutant(description: Omit<Mutant, 'family' | 'scenario' | 'server'>, server: PaxosClass): Mutant {
  return {
    ...description,
    family: 'fast-paxos',
    scenario: 'fast-paxos-registers',
    server: paxosRegisters.with(server),
  }
}

/** Known mistakes in Fast Paxos. Each mutant changes one method. @internal */
export const fastPaxosMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'majority-is-fast-enough',
      summary:
        'a majority chooses in the fast round, too: two such quorums and a third may have no acceptor in common',
      source: 'Lamport, "Fast Paxos" (2006), §2.2.2, quorum requirement (b)',
      caughtBy: 'agreement',
      difficulty: 'd2',
    },
    class extends FastPaxos {
      protected override get fastQuorum(): number {
        return this.quorum
      }
    },
  ),
  mutant(
    {
      name: 'picks-any-fast-vote',
      summary:
        'after a collision, the coordinator picks any reported value, even if another one may have been chosen',
      source:
        'Lamport, "Fast Paxos" (2006), §2.2.2, observation O4; Vieira & Buzato, "On the Coordinator\'s Rule for Fast Paxos" (2008)',
      caughtBy: 'fast-votes-safe',
      difficulty: 'd1',
    },
    class extends FastPaxos {
      protected override perhapsChosenFast(): Proposal | null {
        return null
      }
    },
  ),
  mutant(
    {
      name: 'votes-for-each-value',
      summary: 'an acceptor votes in the fast round for every value that it receives',
      source: 'Lamport, "Fast Paxos" (2006), §3.1: an acceptor votes at most once in a round',
      caughtBy: 'agreement',
      difficulty: 'd1',
    },
    class extends FastPaxos {
      protected override handlePropose({ proposal }: Propose): void {
        if (this.mayVoteFast()) this.voteFast(proposal)
      }

      protected override addFastVote(from: string, proposal: Proposal): void {
        this.fastVotes.delete(from)
        super.addFastVote(from, proposal)
      }
    },
  ),
  mutant(
    {
      name: 'fast-vote-after-promise',
      summary: 'an acceptor that has promised a later round still votes in the fast one',
      source: 'Lamport, "Fast Paxos" (2006), §2.2.1: an acceptor never takes part in a round below its own',
      caughtBy: 'promises-kept',
      difficulty: 'd1',
    },
    class extends FastPaxos {
      protected override mayVoteFast(): boolean {
        return true
      }
    },
  ),
  mutant(
    {
      name: 'votes-before-writing',
      summary:
        'an acceptor sends its vote of the fast round before the vote is on disk: a crash in between forgets it',
      source: 'Lamport, "Paxos Made Simple", §2.5: "before actually sending the response"',
      caughtBy: 'votes-kept',
      difficulty: 'd1',
    },
    class extends FastPaxos {
      protected override voteFast(proposal: Proposal): void {
        this.tellAll({ type: 'voted', proposal })
        this.accept(FAST, proposal)
        this.addFastVote(this.env.id, proposal)
      }
    },
  ),
]
