import type { Env, NodeId, Process } from 'seedbed'
import {
  type Branch,
  type BranchWork,
  type Outcome,
  type Prepare,
  Records,
  type Resource,
  type Transaction,
} from 'seedbed/protocols/atomic-commit'
import { isInDoubt } from '../atomic-commit/resource-manager.js'
import { participantsOf } from '../atomic-commit/transaction-manager.js'
import {
  type CommitMessage,
  TwoPhaseCoordinator,
  TwoPhaseParticipant,
} from 'seedbed/protocols/two-phase-commit'
import { toBeTold } from '../two-phase-commit/coordinator.js'
import { allServers, readyFactory } from '../common/ready-factory.js'
import {
  roundTrip,
  type State,
  type StateReport,
  type StateRequest,
  type ThirdPhaseMessage,
  type ThreePhaseMessage,
  type ThreePhaseOptions,
  type ThreePhaseSettings,
  threePhaseSettings,
  THREE_PHASE_RULES,
} from './messages.js'
import type { CommitServers } from '../common/role-servers.js'

/**
 * The coordinator of three-phase commit (D. Skeen, "Nonblocking Commit Protocols", 1981). Before any participant
 * commits, all know that all have voted yes. A participant that does not acknowledge this in time is down, and learns
 * of it later.
 * @public
 */
export class ThreePhaseCoordinator extends TwoPhaseCoordinator {
  /** The participants that know that all have voted yes, by transaction. */
  protected readonly precommitted = new Map<string, Set<NodeId>>()
  /** Clients that ask about transactions that were in progress before a crash. */
  private readonly asking = new Map<string, NodeId>()

  constructor(
    protected override readonly env: Env<ThreePhaseMessage>,
    protected readonly times: ThreePhaseSettings,
  ) {
    super(env, times)
  }

  protected override handle(message: CommitMessage | ThirdPhaseMessage, from: NodeId): void {
    if (message.type === 'precommitted') this.handlePrecommitted(message.transaction, from)
    else if (message.type === 'stateRequest') this.reportState(message.transaction, from)
    else if (message.type === 'state') this.handleState(message)
    else super.handle(message as CommitMessage, from)
  }

  /** Begins phase 2, after all have voted yes. */
  protected override commit(transaction: Transaction): void {
    const { id } = transaction
    if (this.precommitted.has(id)) return
    this.precommitted.set(id, new Set())
    const told = toBeTold(transaction)
    if (told.length === 0) return super.commit(transaction)
    this.wait(transaction, roundTrip(this.times))
    for (const participant of told) this.env.send(participant, { type: 'precommit', transaction: id })
  }

  private handlePrecommitted(id: string, from: NodeId): void {
    const transaction = this.transactions.get(id)
    if (transaction === undefined || transaction.outcome !== null) return
    const known = this.precommitted.get(id)!.add(from)
    if (toBeTold(transaction).every((participant) => known.has(participant))) super.commit(transaction)
  }

  /**
   * Handles a timeout. Before phase 2, it aborts. In phase 2, it commits: a participant without an answer is down, and
   * all others know the votes.
   */
  protected override waited(transaction: Transaction): void {
    if (transaction.outcome === null && this.precommitted.has(transaction.id)) super.commit(transaction)
    else super.waited(transaction)
  }

  protected reportState(id: string, to: NodeId): void {
    const outcome = this.transactions.get(id)?.outcome
    const state: State =
      outcome === undefined
        ? 'unknown'
        : outcome === null
          ? 'active'
          : outcome === 'commit'
            ? 'committed'
            : 'aborted'
    this.env.send(to, { type: 'state', transaction: id, state, recovered: outcome === undefined })
  }

  /** Asks the participants about a transaction, because they may have ended it without this coordinator. */
  protected override answerForgotten(id: string, client: NodeId, branches: readonly BranchWork[]): void {
    this.asking.set(id, client)
    for (const participant of participantsOf({ branches }))
      this.env.send(participant, { type: 'stateRequest', transaction: id, leads: false })
  }

  private handleState({ transaction, state }: StateReport): void {
    const client = this.asking.get(transaction)
    if (client === undefined || (state !== 'committed' && state !== 'aborted')) return
    this.asking.delete(transaction)
    this.tell(client, transaction, state === 'committed' ? 'commit' : 'abort', {})
  }
}

/** The answers that a participant has received as the leader of the termination. @internal */
export class Termination {
  /** Whether all running participants know that all have voted yes. */
  allKnow = false
  private readonly reports = new Map<NodeId, StateReport>()

  constructor(
    private readonly id: NodeId,
    private readonly branch: Branch,
    private readonly recovered: boolean,
  ) {}

  hear(from: NodeId, report: StateReport): void {
    this.reports.set(from, report)
  }

  /**
   * Returns the next step. If a participant has decided, the others follow. If no running participant knows that all
   * have voted yes, none can have committed, so they abort. If some know it, all must learn it before they commit. A
   * participant that was down does not count, unless all were, including the coordinator.
   */
  next(): Outcome | 'precommit' | 'wait' {
    const states = [...this.reports.values()].map(({ state }) => state)
    if (states.includes('committed')) return 'commit'
    if (states.includes('aborted')) return 'abort'
    if (this.recovered && !this.allHaveBeenDown()) return 'wait'
    if (this.allKnow) return 'commit'
    const precommitted = this.counted().some(({ state }) => state === 'precommitted')
    return precommitted || this.branch.status === 'precommitted' ? 'precommit' : 'abort'
  }

  /** Returns the participants that do not know yet that all have voted yes. */
  uncertain(): NodeId[] {
    return [...this.reports].flatMap(([node, { state }]) => (state === 'prepared' ? [node] : []))
  }

  private counted(): readonly StateReport[] {
    const all = [...this.reports.values()]
    return this.recovered ? all : all.filter(({ recovered }) => !recovered)
  }

  /** Returns whether all have answered, and all were down, so that only the disks count. */
  private allHaveBeenDown(): boolean {
    const { coordinator, prepare } = this.branch
    return [coordinator, ...prepare!.participants].every((node) => {
      const report = this.reports.get(node)
      return node === this.id || (report !== undefined && (report.recovered || report.state === 'read-only'))
    })
  }
}

/**
 * A participant of three-phase commit. When the coordinator is silent, the running participants end the transaction
 * themselves. The first of them leads: the termination protocol (D. Skeen, "Nonblocking Commit Protocols", 1981, §5).
 * @public
 */
export class ThreePhaseParticipant extends TwoPhaseParticipant {
  /** The transactions for which it was down since its vote. */
  protected readonly recovered = new Set<string>()
  private readonly terminations = new Map<string, Termination>()

  constructor(
    protected override readonly env: Env<ThreePhaseMessage>,
    protected readonly times: ThreePhaseSettings,
  ) {
    super(env, times.resource(env.id), times)
  }

  override start(): void {
    this.log.open((record) => this.redo(record))
    for (const branch of this.branches.values())
      if (isInDoubt(branch)) {
        this.recovered.add(branch.transaction)
        this.inDoubt(branch)
      }
  }

  protected override handle(message: CommitMessage | ThirdPhaseMessage, from: NodeId): void {
    switch (message.type) {
      case 'precommit':
        return this.handlePrecommit(message.transaction, from)
      case 'precommitted':
        return
      case 'stateRequest':
        return this.reportState(message, from)
      case 'state':
        return this.terminations.get(message.transaction)?.hear(from, message)
      default:
        return super.handle(message, from)
    }
  }

  override timeout(name: string): void {
    const [timer, transaction] = name.split('/') as [string, string]
    const branch = this.branches.get(transaction)
    if (timer !== 'terminate') super.timeout(name)
    else if (branch !== undefined && isInDoubt(branch)) this.terminate(branch)
  }

  /** Remembers a read-only vote, because others may ask for its state. */
  protected override becomeReadOnly(branch: Branch, prepare: Prepare): void {
    super.becomeReadOnly(branch, prepare)
    const { id, coordinator } = branch
    this.log.force({ type: 'read-only', branch: id, coordinator, prepare })
  }

  /** Sets the timeout, which is shortest for the first participant. */
  protected override awaitDecision({ transaction, prepare }: Branch): void {
    const rank = prepare!.participants.indexOf(this.env.id)
    const { inquiry, bound } = this.times
    this.env.setTimer(`branch/${transaction}`, inquiry + rank * 10 * bound)
  }

  protected handlePrecommit(transaction: string, from: NodeId): void {
    const branch = this.branches.get(transaction)
    if (branch === undefined || !isInDoubt(branch)) return
    this.precommit(branch)
    this.env.send(from, { type: 'precommitted', transaction })
    this.awaitDecision(branch)
  }

  private precommit(branch: Branch): void {
    if (branch.status === 'precommitted') return
    branch.status = 'precommitted'
    this.forcePrecommit(branch)
  }

  protected forcePrecommit({ transaction }: Branch): void {
    this.log.force({ type: 'precommitted', transaction })
  }

  /** Reports the state of a transaction. If this participant has not voted yet, it will no longer vote yes. */
  private reportState({ transaction, leads }: StateRequest, to: NodeId): void {
    const branch = this.branches.get(transaction)
    if (branch?.status === 'working') this.abandon(branch)
    const state: State = branch === undefined || branch.status === 'working' ? 'aborted' : branch.status
    this.env.send(to, { type: 'state', transaction, state, recovered: this.recovered.has(transaction) })
    if (leads && branch !== undefined && isInDoubt(branch)) this.awaitDecision(branch)
  }

  /** Begins the termination, because the coordinator is silent: asks all for their state. */
  protected override inDoubt(branch: Branch): void {
    const { transaction, coordinator, prepare } = branch
    this.env.note('in-doubt', { transaction })
    const leads = !this.recovered.has(transaction)
    this.terminations.set(transaction, new Termination(this.env.id, branch, !leads))
    for (const node of [coordinator, ...prepare!.participants])
      if (node !== this.env.id) this.env.send(node, { type: 'stateRequest', transaction, leads })
    this.env.setTimer(`terminate/${transaction}`, roundTrip(this.times))
    this.awaitDecision(branch)
  }

  /** Continues the termination after all running participants have answered. */
  protected terminate(branch: Branch): void {
    const { transaction } = branch
    const termination = this.terminations.get(transaction)
    const next = termination?.next()
    if (termination === undefined || next === 'wait') return
    if (next !== 'precommit') return this.conclude(branch, next!)
    this.env.note('precommitted-by-termination', { transaction })
    this.precommit(branch)
    for (const node of termination.uncertain()) this.env.send(node, { type: 'precommit', transaction })
    termination.allKnow = true
    this.env.setTimer(`terminate/${transaction}`, roundTrip(this.times))
  }

  /** Decides for all, and writes the decision to disk. */
  private conclude({ transaction, coordinator, prepare }: Branch, outcome: Outcome): void {
    this.log.force({ type: outcome === 'commit' ? 'committed' : 'aborted', transaction })
    this.env.note('decided', { transaction, outcome })
    this.env.note('terminated', { transaction, outcome })
    this.decide(transaction, outcome)
    for (const node of [coordinator, ...prepare!.participants])
      if (node !== this.env.id) this.env.send(node, { type: 'decision', transaction, outcome })
  }
}

/** The classes of three-phase commit. Subclasses can change a rule. @internal */
export interface ThreePhaseClasses {
  readonly coordinator?: typeof ThreePhaseCoordinator
  readonly participant?: typeof ThreePhaseParticipant
}

/**
 * Makes the servers of three-phase commit: the first node coordinates, all others are participants.
 *
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { Records } from 'seedbed/protocols/atomic-commit'
 * import { threePhaseCommit } from 'seedbed/protocols/three-phase-commit'
 * const server = threePhaseCommit({ resource: () => new Records({ a: 100 }), bound: 10 })
 * ```
 * @public
 */
export const threePhaseCommit = readyFactory(
  'threePhaseCommit',
  <R extends Resource = Resource, Classes = unknown>(
    options: ThreePhaseOptions<R>,
    classes?: Classes & ThreePhaseClasses,
  ): CommitServers<ThreePhaseCoordinator | ThreePhaseParticipant, Classes, R> => {
    const settings = threePhaseSettings(options)
    const { coordinator = ThreePhaseCoordinator, participant = ThreePhaseParticipant }: ThreePhaseClasses =
      classes ?? {}
    return (env: Env<ThreePhaseMessage>): Process =>
      env.id === env.nodes('server')[0] ? new coordinator(env, settings) : new participant(env, settings)
  },
  {
    options: THREE_PHASE_RULES,
    quorum: allServers,
    usual: { resource: () => new Records() },
    classes: ['coordinator', 'participant'],
  },
)
