import type { Mutant, NodeId } from 'seedbed'
import {
  type Branch,
  type Executed,
  type Outcome,
  type ParticipantRecord,
  type Prepare,
  type Prepared,
  Records,
  type RecordsWork,
} from 'seedbed/protocols/atomic-commit'
import { isInDoubt } from '../../atomic-commit/resource-manager.js'
import { TwoPhaseParticipant } from '../participant.js'
import { mutant } from './define.js'

export const participantMutants: readonly Mutant[] = [
  mutant(
    {
      name: 'vote-not-forced',
      summary: 'a participant votes yes before its changes are on disk: it loses them in a crash',
      source: 'Mohan, Lindsay & Obermarck (1986), §2.1: force-writes a prepare record before it votes',
      caughtBy: 'participants-decide',
      difficulty: 'd1',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override forceVote(record: ParticipantRecord): void {
          this.log.write(record)
        }
      },
    },
  ),
  mutant(
    {
      name: 'prepared-times-out-and-aborts',
      summary: 'a prepared participant aborts after a timeout, although the others may commit',
      source: 'Gray & Lamport (2006), §3: a prepared resource manager cannot abort, it is blocked',
      caughtBy: 'deciders-agree',
      difficulty: 'd1',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override inDoubt({ transaction }: Branch): void {
          this.decide(transaction, 'abort')
        }
      },
    },
  ),
  mutant(
    {
      name: 'prepared-times-out-and-commits',
      summary: 'a prepared participant commits after a timeout, although another may have voted no',
      source: 'Gray & Lamport (2006), §3: a prepared resource manager cannot commit without a decision',
      caughtBy: 'deciders-agree',
      difficulty: 'd1',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override inDoubt({ transaction }: Branch): void {
          this.decide(transaction, 'commit')
        }
      },
    },
  ),
  mutant(
    {
      name: 'prepared-never-asks',
      summary:
        'a prepared participant never asks for the decision: if the message is lost, it is blocked forever',
      source: 'Bernstein, Hadzilacos & Goodman (1987), §7.4: the termination protocol',
      caughtBy: 'participants-decide',
      difficulty: 'd1',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override inDoubt(): void {}
      },
    },
  ),
  mutant(
    {
      name: 'votes-for-what-is-gone',
      summary: 'a participant votes yes for a branch that it has already rolled back',
      source:
        'Mohan, Lindsay & Obermarck (1986), §2.1: a subordinate without a record of the transaction votes no',
      caughtBy: 'deciders-agree',
      difficulty: 'd2',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override handlePrepare(prepare: Prepare, from: NodeId): void {
          const branch = this.branches.get(prepare.transaction)
          if (branch?.id === prepare.branch && branch.status !== 'aborted')
            return super.handlePrepare(prepare, from)
          this.env.note('voted', { transaction: prepare.transaction, vote: 'yes' })
          this.castVote(prepare, 'yes', from)
        }
      },
    },
  ),
  mutant(
    {
      name: 'in-doubt-aborted-at-restart',
      summary: 'a participant rolls back all open branches after a crash, including prepared ones',
      source:
        'J. Gray, "Notes on Data Base Operating Systems" (1978), §5.8.3.3: at restart in-doubt transactions are kept, with their locks',
      caughtBy: 'deciders-agree',
      difficulty: 'd2',
    },
    {
      participant: class extends TwoPhaseParticipant {
        override start(): void {
          this.log.open((record) => this.redo(record))
          for (const { transaction, status } of this.branches.values())
            if (status === 'prepared') this.decide(transaction, 'abort')
        }
      },
    },
  ),
  mutant(
    {
      name: 'one-prepared-at-a-time',
      summary: 'a participant votes no while another transaction is prepared',
      source:
        'PostgreSQL documentation, max_prepared_transactions: how many can be prepared at once; one more is an error',
      caughtBy: 'votes-no-only-for-cause',
      difficulty: 'd0',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override prepareWork(branch: Branch): Prepared {
          if (![...this.branches.values()].some(isInDoubt)) return super.prepareWork(branch)
          this.undoWork(branch)
          return { vote: 'no' }
        }
      },
    },
  ),
  mutant(
    {
      name: 'prepared-asks-late',
      summary:
        'a prepared participant asks for the decision only after 3 s, and keeps its records locked until then',
      source:
        'Bernstein, Hadzilacos & Goodman (1987), §7.4: the termination protocol starts when a timeout expires',
      caughtBy: 'asks-in-time',
      difficulty: 'd1',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override awaitDecision(branch: Branch): void {
          super.awaitDecision(branch)
          this.env.setTimer(`branch/${branch.transaction}`, 3_000)
        }
      },
    },
  ),
  mutant(
    {
      name: 'decision-carried-out-twice',
      summary: 'a participant applies its changes again when the commit message arrives again',
      source: 'Gray & Lamport (2006), appendix A.2: a message that was sent can be received again',
      caughtBy: 'records-add-up',
      difficulty: 'd1',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override decide(transaction: string, outcome: Outcome): void {
          const branch = this.branches.get(transaction)
          if (branch?.status === 'committed' && outcome === 'commit') this.commitWork(branch)
          super.decide(transaction, outcome)
        }
      },
    },
  ),
  mutant(
    {
      name: 'in-doubt-unlocked-at-restart',
      summary:
        'a participant does not lock the records of prepared branches after a crash: others change them before the decision',
      source:
        'J. Gray, "Notes on Data Base Operating Systems" (1978), §5.8.3.3: at restart in-doubt transactions are kept, with their locks',
      caughtBy: 'locks-are-held',
      difficulty: 'd1',
    },
    {},
    class extends Records {
      override recover(): void {}
    },
  ),
  mutant(
    {
      name: 'abort-keeps-locks',
      summary: 'a participant does not roll back after an abort: the records stay locked forever',
      source:
        'Bernstein, Hadzilacos & Goodman (1987), §3.2: strict two-phase locking holds locks until the outcome, and no longer',
      caughtBy: 'locks-are-held',
      difficulty: 'd0',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override undoWork(branch: Branch): void {
          if (branch.status === 'working') super.undoWork(branch)
        }
      },
    },
  ),
  mutant(
    {
      name: 'one-lock-for-all-records',
      summary: 'a transaction that uses one record locks all records: work is refused without a conflict',
      source: 'MySQL 8.4 Reference Manual, §10.11.1: MyISAM locks whole tables, InnoDB rows',
      caughtBy: 'refuses-only-for-cause',
      difficulty: 'd0',
    },
    {},
    class extends Records {
      override execute(transaction: string, work: RecordsWork): Executed<any> {
        for (const holder of this.locks.values()) if (holder !== transaction) return { ok: false }
        return super.execute(transaction, work)
      }
    },
  ),
]
