import type { Mutant, NodeId } from 'seedbed'
import type { BranchWork, Branch } from 'seedbed/protocols/atomic-commit'
import { participantsOf } from '../atomic-commit/transaction-manager.js'
import type { CommitMessage } from 'seedbed/protocols/two-phase-commit'
import type { ThirdPhaseMessage, ThreePhaseOptions } from './messages.js'
import {
  type ThreePhaseClasses,
  threePhaseCommit,
  ThreePhaseCoordinator,
  ThreePhaseParticipant,
} from './three-phase-commit.js'
import { mutantsOf } from '../common/mutants-of.js'

/**
 * Makes a mutant of three-phase commit: the servers of `three-phase-commit` with a mistake in one of their classes, or
 * with a wrong bound.
 */
const mutant = mutantsOf(
  'three-phase-commit',
  'three-phase-commit',
  (classes: ThreePhaseClasses, options?: Partial<ThreePhaseOptions>) =>
    threePhaseCommit.with(classes, options),
)

const answersAbort = mutant(
  {
    name: 'restarted-coordinator-presumes-abort',
    summary:
      'after a crash, the coordinator assumes that undecided transactions were aborted, although the participants may have committed them',
    source:
      'Bernstein, Hadzilacos & Goodman (1987), §7.5: in three-phase commit, the participants continue without it',
    caughtBy: 'answers-hold',
    difficulty: 'd2',
  },
  {
    coordinator: class extends ThreePhaseCoordinator {
      protected override answerForgotten(id: string, client: NodeId, _branches: readonly BranchWork[]): void {
        this.tell(client, id, 'abort', {})
      }
    },
  },
)

const deniesRestart = mutant(
  {
    name: 'coordinator-denies-restart',
    summary:
      'a coordinator does not say that it was down, so after a crash of all servers the participants wait forever',
    source:
      'D. Skeen, "Nonblocking Commit Protocols" (1981), §6: after a total failure, the participants decide when all have recovered',
    caughtBy: 'participants-decide',
    difficulty: 'd2',
  },
  {
    coordinator: class extends ThreePhaseCoordinator {
      protected override reportState(transaction: string, to: NodeId): void {
        if (this.transactions.has(transaction)) super.reportState(transaction, to)
        else this.env.send(to, { type: 'state', transaction, state: 'unknown', recovered: false })
      }
    },
  },
)

const firstSuffices = mutant(
  {
    name: 'first-precommitted-suffices',
    summary:
      'the coordinator commits when the first participant knows that all have voted yes: the others may still be uncertain, and would abort without the coordinator',
    source:
      'D. Skeen, "Nonblocking Commit Protocols" (1981), §3: no participant may commit while another is uncertain',
    caughtBy: 'nobody-is-uncertain',
    difficulty: 'd0',
  },
  {
    coordinator: class extends ThreePhaseCoordinator {
      protected override handle(message: CommitMessage | ThirdPhaseMessage, from: NodeId): void {
        const transaction = message.type === 'precommitted' && this.transactions.get(message.transaction)
        if (transaction)
          for (const id of participantsOf(transaction)) this.precommitted.get(transaction.id)?.add(id)
        super.handle(message, from)
      }
    },
  },
)

const skeen = 'D. Skeen, "Nonblocking Commit Protocols" (1981)'

const timeoutTooShort = mutant(
  {
    name: 'timeout-too-short',
    summary:
      'participants wait for a shorter time than a running coordinator may be silent: they continue without it, although it is up',
    source: `${skeen}, §2: a server that does not answer in time has failed`,
    caughtBy: 'nobody-is-uncertain',
    difficulty: 'd0',
  },
  {},
  { bound: 3, inquiry: 12, patience: 200, workTimeout: 200 },
)

const terminatesAlone = mutant(
  {
    name: 'terminates-as-in-a-partition',
    summary: 'when the coordinator is silent, each participant decides alone by its own state',
    source:
      'D. Skeen & M. Stonebraker, "A Formal Model of Crash Recovery" (1983): no protocol survives partitions without blocking',
    caughtBy: 'nobody-is-uncertain',
    difficulty: 'd2',
  },
  {
    participant: class extends ThreePhaseParticipant {
      protected override handle(message: CommitMessage | ThirdPhaseMessage, from: NodeId): void {
        const ofOthers = message.type === 'state' || message.type === 'decision'
        const cut = ofOthers && from !== this.env.nodes('server')[0]
        if (!cut || this.recovered.has(message.transaction)) super.handle(message, from)
      }
    },
  },
)

const recoveredTakesPart = mutant(
  {
    name: 'recovered-takes-part',
    summary: 'a participant that returns after a crash decides by its own state, without asking the others',
    source: `${skeen}, §6: a recovering site asks the others`,
    caughtBy: 'deciders-agree',
    difficulty: 'd1',
  },
  {
    participant: class extends ThreePhaseParticipant {
      override start(): void {
        super.start()
        for (const branch of this.branches.values())
          if (branch.status === 'prepared') this.decide(branch.transaction, 'abort')
          else if (branch.status === 'precommitted') this.decide(branch.transaction, 'commit')
      }
    },
  },
)

const uncertainCommits = mutant(
  {
    name: 'uncertain-commits',
    summary: 'a participant that waits in vain for the second phase commits, because it has voted yes',
    source: `${skeen}, §4: the timeout transition of a state next to which nobody can have committed leads to abort`,
    caughtBy: 'deciders-agree',
    difficulty: 'd1',
  },
  {
    participant: class extends ThreePhaseParticipant {
      protected override terminate(branch: Branch): void {
        this.decide(branch.transaction, 'commit')
      }
    },
  },
)

const neverTerminates = mutant(
  {
    name: 'waits-for-the-coordinator',
    summary:
      'a participant that waits in vain does not ask the others: it blocks in spite of the third phase',
    source: `${skeen}, §5: the termination protocol`,
    caughtBy: 'participants-decide',
    difficulty: 'd1',
  },
  {
    participant: class extends ThreePhaseParticipant {
      protected override inDoubt(): void {}
    },
  },
)

const precommitNotForced = mutant(
  {
    name: 'precommit-not-forced',
    summary:
      'a participant acknowledges that all have voted yes before this is on disk: after a crash of all, they abort a transaction that one has committed',
    source:
      'https://unseel.com/cs/three-phase-commit: one more forced log write a node than in two phases, the pre-commit record',
    caughtBy: 'precommits-kept',
    difficulty: 'd1',
  },
  {
    participant: class extends ThreePhaseParticipant {
      protected override forcePrecommit({ transaction }: Branch): void {
        this.log.write({ type: 'precommitted', transaction })
      }
    },
  },
)

/** Known mistakes in three-phase commit. Each mutant changes a few lines or an assumption. @internal */
export const threePhaseMutants: readonly Mutant[] = [
  timeoutTooShort,
  terminatesAlone,
  recoveredTakesPart,
  uncertainCommits,
  neverTerminates,
  precommitNotForced,
  answersAbort,
  deniesRestart,
  firstSuffices,
]
