import type { NodeId } from 'seedbed'
import { TwoPhaseCoordinator } from '../coordinator.js'
import type { CommitMessage, CoordinatorRecord, HeuristicMessage, HeuristicReport } from '../messages.js'
import { heuristicCode } from './codes.js'

/**
 * A coordinator whose participants may decide by themselves (X/Open CAE Specification, "Distributed Transaction
 * Processing: The XA Specification", 1991, §2.3.3). It writes their reports to disk. When an operator has seen a
 * report, the participant may forget it.
 * @internal
 */
export class HeuristicCoordinator extends TwoPhaseCoordinator {
  /** The reports of the participants, by transaction and participant. */
  readonly reports = new Map<string, HeuristicReport>()
  /** The reports that an operator has seen. */
  private readonly seen = new Set<string>()

  override start(): void {
    super.start()
    for (const [key, report] of this.reports) if (!this.seen.has(key)) this.showOperator(report)
  }

  override timeout(name: string): void {
    if (!name.startsWith(OPERATOR_TIMER_PREFIX)) return super.timeout(name)
    const report = this.reports.get(name.slice(OPERATOR_TIMER_PREFIX.length))
    if (report !== undefined) this.operatorSees(report)
  }

  protected override handle(message: CommitMessage, from: NodeId): void {
    if (message.type === 'heuristic') this.handleHeuristic(message, from)
    else super.handle(message, from)
  }

  private handleHeuristic({ transaction, decided, code }: HeuristicMessage, participant: NodeId): void {
    const report = { transaction, participant, decided, code }
    const key = toReportKey(report)
    if (this.seen.has(key)) return this.allowForgetting(report)
    if (this.reports.has(key)) return
    this.reports.set(key, report)
    this.persist(report)
    this.env.note('heuristic-reported', { ...report, mixed: isMixedOutcome(report) })
    this.showOperator(report)
  }

  /** Writes a report to disk before the participant may forget it. */
  protected persist(report: HeuristicReport): void {
    this.log.force({ type: 'heuristic', ...report })
  }

  private showOperator(report: HeuristicReport): void {
    this.env.setTimer(
      OPERATOR_TIMER_PREFIX + toReportKey(report),
      this.env.random('operator').between(...OPERATOR_DELAY_RANGE),
    )
  }

  private operatorSees(report: HeuristicReport): void {
    const { transaction, participant } = report
    this.seen.add(toReportKey(report))
    // If a crash loses this record, the report is shown again.
    this.log.write({ type: 'seen', transaction, participant })
    this.env.note('heuristic-seen', { transaction, participant })
    this.allowForgetting(report)
  }

  protected allowForgetting({ transaction, participant }: HeuristicReport): void {
    this.env.send(participant, { type: 'forget', transaction })
  }

  protected override redo(record: CoordinatorRecord): void {
    if (record.type === 'heuristic') this.reports.set(toReportKey(record), record)
    else if (record.type === 'seen') this.seen.add(toReportKey(record))
    else super.redo(record)
  }
}

/** Returns whether the participant's decision differs from the coordinator's. */
export function isMixedOutcome({ decided, code }: HeuristicReport): boolean {
  return code !== heuristicCode(decided)
}

const toReportKey = ({
  transaction,
  participant,
}: Pick<HeuristicReport, 'transaction' | 'participant'>): string => `${transaction}/${participant}`

/** The prefix of the timers that simulate the operator's delay. */
const OPERATOR_TIMER_PREFIX = 'operator/'

/** The range of the time until an operator has seen a report, ms. */
const OPERATOR_DELAY_RANGE = [50, 500] as const
