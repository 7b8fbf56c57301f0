import type { Mutant } from 'seedbed'
import {
  type Branch,
  type Outcome,
  type ParticipantRecord,
  Records,
  type Resource,
  type Transaction,
} from 'seedbed/protocols/atomic-commit'
import type { CoordinatorRecord, HeuristicReport } from '../messages.js'
import { TwoPhaseParticipant } from '../participant.js'
import { PresumedAbort, PresumedCommit } from '../presumptions.js'
import { mutant } from './define.js'
import { heuristicCode, type XaCode, type XaRecord } from '../xa/codes.js'
import { HeuristicCoordinator } from '../xa/heuristic-coordinator.js'
import { XaParticipant } from '../xa/xa-participant.js'
import { XaResourceManager } from '../xa/xa-resource-manager.js'

const R_STAR_PAPER = 'Mohan, Lindsay & Obermarck, "Transaction Management in R*" (1986)'

const scenario = 'two-phase-commit-heuristic'
const XA_SPECIFICATION = 'X/Open, "The XA Specification" (1991)'

export const presumptionMutants: readonly Mutant[] = [
  mutant(
    {
      scenario: 'two-phase-commit-presumed-abort',
      name: 'commit-forgotten-early',
      summary:
        'with presumed abort, the coordinator forgets a commit as soon as it has sent it: a participant that asks gets abort',
      source: `${R_STAR_PAPER}, §3.1: it forgets a commit when all have acknowledged`,
      caughtBy: 'deciders-agree',
      difficulty: 'd1',
    },
    {
      coordinator: class extends PresumedAbort {
        protected override remembers(): boolean {
          return false
        }
      },
    },
  ),
  mutant(
    {
      scenario: 'two-phase-commit-presumed-abort',
      name: 'first-acknowledgement-suffices',
      summary: 'with presumed abort, the coordinator forgets a commit after the first acknowledgement',
      source: `${R_STAR_PAPER}, §3.1: when all have acknowledged`,
      caughtBy: 'deciders-agree',
      difficulty: 'd1',
    },
    {
      coordinator: class extends PresumedAbort {
        protected override handleAcknowledgement(id: string, from: string): void {
          this.awaited.get(id)?.clear()
          super.handleAcknowledgement(id, from)
        }
      },
    },
  ),
  mutant(
    {
      scenario: 'two-phase-commit-presumed-abort',
      name: 'acknowledged-before-forced',
      summary:
        'a participant acknowledges a commit before its record is on disk: when it asks after a crash, the coordinator has forgotten the commit',
      source: `${R_STAR_PAPER}, §2.1: a subordinate forces the commit record before it acknowledges`,
      caughtBy: 'decisions-are-final',
      difficulty: 'd2',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override recordOutcome(record: ParticipantRecord): void {
          this.log.write(record)
        }
      },
    },
  ),
  mutant(
    {
      scenario: 'two-phase-commit-presumed-commit',
      name: 'collecting-not-forced',
      summary:
        'with presumed commit, the coordinator asks for votes before the names of the participants are on disk: after a crash it answers commit',
      source: `${R_STAR_PAPER}, §3.2: the collecting record is forced before the prepare messages`,
      caughtBy: 'commit-only-if-all-voted-yes',
      difficulty: 'd2',
    },
    {
      coordinator: class extends PresumedCommit {
        protected override forceCollecting(record: CoordinatorRecord): void {
          this.log.write(record)
        }
      },
    },
  ),
  mutant(
    {
      scenario: 'two-phase-commit-presumed-commit',
      name: 'abort-forgotten-early',
      summary:
        'with presumed commit, the coordinator forgets an abort as soon as it has sent it: a participant that asks gets commit',
      source: `${R_STAR_PAPER}, §3.2: aborts are acknowledged`,
      caughtBy: 'deciders-agree',
      difficulty: 'd1',
    },
    {
      coordinator: class extends PresumedCommit {
        protected override remembers(_transaction: Transaction): boolean {
          return false
        }
      },
    },
  ),
  mutant(
    {
      scenario: 'two-phase-commit-presumed-nothing',
      name: 'never-acknowledges',
      summary:
        'participants do not acknowledge: the coordinator repeats its decisions forever, and its memory grows',
      source: `${R_STAR_PAPER}, §2.1: the coordinator forgets a transaction after all acknowledgements`,
      caughtBy: 'all-is-forgotten',
      difficulty: 'd0',
    },
    {
      participant: class extends TwoPhaseParticipant {
        protected override acknowledge(): void {}
      },
    },
  ),
  mutant(
    {
      scenario: 'two-phase-commit-presumed-abort',
      name: 'unknown-is-not-answered',
      summary: 'the coordinator does not answer questions about unknown transactions',
      source: `${R_STAR_PAPER}, §2.2: the answer for a transaction that is not in the log is abort`,
      caughtBy: 'participants-decide',
      difficulty: 'd1',
    },
    {
      coordinator: class extends PresumedAbort {
        protected override answerUnknown(): void {}
      },
    },
  ),
  mutant(
    {
      scenario,
      name: 'heuristic-forgotten-untold',
      summary: 'a participant reports its own decision once and then forgets it: the report may be lost',
      source: `${XA_SPECIFICATION}, §5, xa_forget: the resource manager keeps its heuristic decision until xa_forget`,
      caughtBy: 'heuristics-are-kept',
      difficulty: 'd0',
    },
    {
      participant: class extends XaParticipant {
        protected override report(branch: Branch, decided: Outcome, code: XaCode): void {
          super.report(branch, decided, code)
          this.rm.forget({ global: branch.transaction, branch: branch.id })
        }
      },
    },
  ),
  mutant(
    {
      scenario,
      name: 'heuristic-mixed-hidden',
      summary: "a participant whose own decision differs from the coordinator's reports that they are equal",
      source: `${XA_SPECIFICATION}, §5, xa_commit and xa_rollback: XA_HEURRB and XA_HEURCOM report the heuristic outcome, not the requested one`,
      caughtBy: 'heuristics-are-reported',
      difficulty: 'd0',
    },
    {
      participant: class extends XaParticipant {
        protected override report(branch: Branch, decided: Outcome): void {
          super.report(branch, decided, heuristicCode(decided))
        }
      },
    },
  ),
  mutant(
    {
      scenario,
      name: 'heuristic-not-forced',
      summary:
        "a participant's own decision takes effect before it is on disk: after a crash it is in doubt again, but others have read its changes",
      source: `${XA_SPECIFICATION}, §2.3.4: heuristic decisions must survive a failure`,
      caughtBy: 'heuristics-are-kept',
      difficulty: 'd1',
    },
    {
      participant: class extends XaParticipant {
        protected override opened(resource: Resource): XaResourceManager {
          return new (class extends XaResourceManager {
            protected override persist(record: XaRecord): void {
              if (record.type === 'heuristic') this.log.write(record)
              else super.persist(record)
            }
          })(this.env.disk, resource)
        }
      },
    },
  ),
  mutant(
    {
      scenario,
      name: 'heuristic-report-not-written',
      summary:
        'the coordinator keeps reports only in memory: after a crash, a report that the participant has forgotten is lost',
      source: `${XA_SPECIFICATION}, §5, xa_forget: only when the transaction manager no longer needs the information`,
      caughtBy: 'heuristics-are-reported',
      difficulty: 'd1',
    },
    {
      coordinator: class extends HeuristicCoordinator {
        protected override persist(): void {}
      },
    },
  ),
  mutant(
    {
      scenario,
      name: 'heuristic-forget-said-once',
      summary:
        'the coordinator sends `forget` only once and ignores repeated reports: if the message is lost, the participant keeps its report forever',
      source: `${XA_SPECIFICATION}, §5, xa_forget: the resource manager may not discard a heuristically completed branch before it`,
      caughtBy: 'nothing-stays-in-doubt',
      difficulty: 'd1',
    },
    {
      coordinator: class extends HeuristicCoordinator {
        private readonly told = new Set<string>()

        protected override allowForgetting(report: HeuristicReport): void {
          const { transaction, participant } = report
          if (this.told.has(`${transaction}/${participant}`)) return
          this.told.add(`${transaction}/${participant}`)
          super.allowForgetting(report)
        }
      },
    },
  ),
  mutant(
    {
      scenario,
      name: 'xa-recovered-unlocked',
      summary:
        'a resource manager does not lock the records of prepared branches after a crash: others change them before the decision',
      source: `${XA_SPECIFICATION}, §2.3.3: from xa_prepare on the branch can be committed and rolled back, whatever happens`,
      caughtBy: 'locks-are-held',
      difficulty: 'd1',
    },
    {},
    class extends Records {
      override recover(): void {}
    },
  ),
]
