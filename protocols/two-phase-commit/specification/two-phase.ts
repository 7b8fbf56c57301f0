import type { Model, Property, Visit } from 'seedbed/explore'
import {
  allAbort,
  agreement,
  allCommit,
  describeRms,
  packRms,
  Rm,
  formatRmName,
  type RmState,
} from './tcommit.js'

/** The states of the transaction manager. @internal */
export const Tm = { init: 0, committed: 1, aborted: 2 } as const
/** @internal */
export type TmState = (typeof Tm)[keyof typeof Tm]

/** A set of resource managers, one bit each. @internal */
export type RmSet = number

/** @internal */
export interface TwoPhaseState {
  readonly rms: readonly RmState[]
  readonly tm: TmState
  /** The resource managers whose `Prepared` the transaction manager has received. */
  readonly tmPrepared: RmSet
  /** All messages that were sent: `Prepared` by resource manager, `Commit` and `Abort`. Messages are never removed. */
  readonly sentPrepared: RmSet
  readonly sentCommit: boolean
  readonly sentAbort: boolean
}

/** @internal */
export interface TwoPhaseAction {
  readonly type: string
  /** Absent for steps of the transaction manager alone. */
  readonly rm?: number
}

/** AC2: a transaction commits only if all have voted yes. */
const unanimity: Property<TwoPhaseState> = {
  name: 'unanimity',
  kind: 'always',
  holds: ({ rms, sentPrepared }) => !rms.includes(Rm.committed) || sentPrepared === 2 ** rms.length - 1,
}

/** AC4 for the transaction manager: it has not sent both `Commit` and `Abort`. */
const oneDecision: Property<TwoPhaseState> = {
  name: 'one-decision',
  kind: 'always',
  holds: ({ sentCommit, sentAbort }) => !(sentCommit && sentAbort),
}

/**
 * Two-phase commit in atomic steps. Messages are never lost, and may be received late, repeatedly or not at all, so the
 * set of sent messages only grows. J. Gray and L. Lamport, _Consensus on Transaction Commit_, 2006, section 3.
 *
 * @example
 * ```ts
 * import { explore } from 'seedbed/explore'
 * import { TwoPhase } from 'seedbed/protocols/two-phase-commit/specification'
 * const { states, generated, depth } = explore(new TwoPhase(3))
 * const counts = [states, generated, depth]
 * counts // => [288, 1146, 11]
 * ```
 * @public
 */
export class TwoPhase<State extends TwoPhaseState = TwoPhaseState> implements Model<State, TwoPhaseAction> {
  readonly name: string = 'two-phase-spec'
  readonly properties: readonly Property<State>[] = [agreement, unanimity, oneDecision, allCommit, allAbort]
  protected readonly all: RmSet

  /** @param n - the number of resource managers */
  constructor(readonly n: number) {
    this.all = 2 ** n - 1
  }

  initial(): State[] {
    const rms = new Array<RmState>(this.n).fill(Rm.working)
    const begin: TwoPhaseState = {
      rms,
      tm: Tm.init,
      tmPrepared: 0,
      sentPrepared: 0,
      sentCommit: false,
      sentAbort: false,
    }
    return [begin as State]
  }

  successors(state: State, visit: Visit<State, TwoPhaseAction>): void {
    this.tmCommit(state, visit)
    this.tmAbort(state, visit)
    for (let rm = 0; rm < this.n; rm++) {
      this.tmReceivePrepared(state, rm, visit)
      this.rmPrepare(state, rm, visit)
      this.rmChooseToAbort(state, rm, visit)
      this.rmReceiveCommit(state, rm, visit)
      this.rmReceiveAbort(state, rm, visit)
    }
  }

  protected tmReceivePrepared(state: State, rm: number, visit: Visit<State, TwoPhaseAction>): void {
    if (state.tm === Tm.init && (state.sentPrepared & (1 << rm)) !== 0)
      visit({ type: 'TMRcvPrepared', rm }, { ...state, tmPrepared: state.tmPrepared | (1 << rm) })
  }

  protected tmCommit(state: State, visit: Visit<State, TwoPhaseAction>): void {
    if (state.tm === Tm.init && this.mayCommit(state))
      visit({ type: 'TMCommit' }, { ...state, tm: Tm.committed, sentCommit: true })
  }

  protected mayCommit({ tmPrepared }: State): boolean {
    return tmPrepared === this.all
  }

  protected tmAbort(state: State, visit: Visit<State, TwoPhaseAction>): void {
    if (state.tm === Tm.init) visit({ type: 'TMAbort' }, { ...state, tm: Tm.aborted, sentAbort: true })
  }

  protected rmPrepare(state: State, rm: number, visit: Visit<State, TwoPhaseAction>): void {
    if (state.rms[rm] !== Rm.working) return
    const sentPrepared = state.sentPrepared | (1 << rm)
    visit({ type: 'RMPrepare', rm }, { ...this.become(state, rm, Rm.prepared), sentPrepared })
  }

  protected rmChooseToAbort(state: State, rm: number, visit: Visit<State, TwoPhaseAction>): void {
    if (state.rms[rm] === Rm.working)
      visit({ type: 'RMChooseToAbort', rm }, this.become(state, rm, Rm.aborted))
  }

  protected rmReceiveCommit(state: State, rm: number, visit: Visit<State, TwoPhaseAction>): void {
    if (state.sentCommit) visit({ type: 'RMRcvCommitMsg', rm }, this.become(state, rm, Rm.committed))
  }

  protected rmReceiveAbort(state: State, rm: number, visit: Visit<State, TwoPhaseAction>): void {
    if (state.sentAbort) visit({ type: 'RMRcvAbortMsg', rm }, this.become(state, rm, Rm.aborted))
  }

  /** Returns a copy of the state in which resource manager `rm` is in state `next`. */
  protected become(state: State, rm: number, next: RmState): State {
    return { ...state, rms: state.rms.with(rm, next) }
  }

  key(state: State): number {
    const flags = state.tm * 4 + (state.sentCommit ? 2 : 0) + (state.sentAbort ? 1 : 0)
    const sets = state.tmPrepared * (this.all + 1) + state.sentPrepared
    return (packRms(state.rms) * (this.all + 1) * (this.all + 1) + sets) * 12 + flags
  }

  canonical(state: State): State {
    const bits = (rm: number): number => this.column(state, rm)
    const order = state.rms.map((_, rm) => rm).sort((one, other) => bits(one) - bits(other))
    return this.permuted(state, order)
  }

  /** Returns the whole state of one resource manager as a number. */
  protected column({ rms, tmPrepared, sentPrepared }: State, rm: number): number {
    return rms[rm] * 4 + ((tmPrepared >> rm) & 1) * 2 + ((sentPrepared >> rm) & 1)
  }

  /** Returns the state with renamed resource managers: `order[i]` becomes the i-th. */
  protected permuted(state: State, order: readonly number[]): State {
    return {
      ...state,
      rms: order.map((rm) => state.rms[rm]),
      tmPrepared: permuteSet(state.tmPrepared, order),
      sentPrepared: permuteSet(state.sentPrepared, order),
    }
  }

  /**
   * Returns whether two steps commute. Sending a message never disables another step. Therefore, steps of two resource
   * managers commute, and so do a step of one and a step of the transaction manager.
   */
  independent(one: TwoPhaseAction, other: TwoPhaseAction): boolean {
    const byTm = isTmAction(one)
    if (byTm !== isTmAction(other)) return true
    if (!byTm) return one.rm !== other.rm
    return one.type === 'TMRcvPrepared' && other.type === 'TMRcvPrepared'
  }

  actionKey({ type, rm }: TwoPhaseAction): string {
    return rm === undefined ? type : `${type} ${rm}`
  }

  describeAction({ type, rm }: TwoPhaseAction): string {
    return rm === undefined ? type : `${type}(${formatRmName(rm)})`
  }

  describeState({ rms, tm, tmPrepared, sentPrepared, sentCommit, sentAbort }: State): string[] {
    const set = (members: RmSet): string[] =>
      rms.flatMap((_, rm) => ((members >> rm) & 1 ? [formatRmName(rm)] : []))
    const messages = [
      ...set(sentPrepared).map((rm) => `Prepared(${rm})`),
      ...(sentCommit ? ['Commit'] : []),
      ...(sentAbort ? ['Abort'] : []),
    ]
    return [
      describeRms(rms),
      `TM ${Object.keys(Tm)[tm]}, has received from ${set(tmPrepared).join(' ') || 'none'}`,
      `sent: ${messages.join(' ') || 'nothing'}`,
    ]
  }
}

function isTmAction({ type }: TwoPhaseAction): boolean {
  return type.startsWith('TM')
}

/** Renames the elements of a set like `permuted`. */
function permuteSet(set: RmSet, order: readonly number[]): RmSet {
  let permuted = 0
  for (let i = 0; i < order.length; i++) permuted |= ((set >> order[i]) & 1) << i
  return permuted
}

/** @internal */
export interface TwoPhaseCrashesState extends TwoPhaseState {
  /** The resource managers whose vote is in their log. Received decisions are always logged. */
  readonly votesForced: RmSet
  /** Whether the decision is in the log of the transaction manager. */
  readonly decisionForced: boolean
}

/**
 * Two-phase commit with crashes, which lose everything that is not in the log, and with timeouts of resource managers.
 *
 * Forcing a record and sending the message that depends on it is one step. A crash and the recovery from the log are
 * one step. A resource manager without a vote in its log aborts when it recovers. A transaction manager without a
 * decision in its log has lost the votes that it received. It collects them again, or aborts, by its ordinary steps.
 *
 * @example
 * ```ts
 * import { explore } from 'seedbed/explore'
 * import { TwoPhaseCrashes } from 'seedbed/protocols/two-phase-commit/specification'
 * explore(new TwoPhaseCrashes(3)).verdict // => 'pass'
 * ```
 * @public
 */
export class TwoPhaseCrashes extends TwoPhase<TwoPhaseCrashesState> {
  override readonly name: string = 'two-phase-crashes'

  override initial(): TwoPhaseCrashesState[] {
    return super.initial().map((state) => ({ ...state, votesForced: 0, decisionForced: false }))
  }

  override successors(state: TwoPhaseCrashesState, visit: Visit<TwoPhaseCrashesState, TwoPhaseAction>): void {
    super.successors(state, visit)
    visit({ type: 'TMCrash' }, this.tmRecovered(state))
    for (let rm = 0; rm < this.n; rm++) {
      visit({ type: 'RMCrash', rm }, this.become(state, rm, this.rmRecovered(state, rm)))
      const decision = this.onTimeout(state.rms[rm])
      if (decision !== undefined) visit({ type: 'RMTimeout', rm }, this.become(state, rm, decision))
    }
  }

  protected override tmCommit(
    state: TwoPhaseCrashesState,
    visit: Visit<TwoPhaseCrashesState, TwoPhaseAction>,
  ): void {
    super.tmCommit(state, (action, next) => visit(action, this.forceDecision(next)))
  }

  protected override tmAbort(
    state: TwoPhaseCrashesState,
    visit: Visit<TwoPhaseCrashesState, TwoPhaseAction>,
  ): void {
    super.tmAbort(state, (action, next) => visit(action, this.forceDecision(next)))
  }

  protected override rmPrepare(
    state: TwoPhaseCrashesState,
    rm: number,
    visit: Visit<TwoPhaseCrashesState, TwoPhaseAction>,
  ): void {
    super.rmPrepare(state, rm, (action, next) => visit(action, this.forceVote(next, rm)))
  }

  protected forceDecision(state: TwoPhaseCrashesState): TwoPhaseCrashesState {
    return { ...state, decisionForced: true }
  }

  protected forceVote(state: TwoPhaseCrashesState, rm: number): TwoPhaseCrashesState {
    return { ...state, votesForced: state.votesForced | (1 << rm) }
  }

  protected tmRecovered(state: TwoPhaseCrashesState): TwoPhaseCrashesState {
    return state.decisionForced ? state : { ...state, tm: Tm.init, tmPrepared: 0 }
  }

  protected rmRecovered({ rms, votesForced }: TwoPhaseCrashesState, rm: number): RmState {
    const decided = rms[rm] === Rm.committed || rms[rm] === Rm.aborted
    if (decided) return rms[rm]
    return ((votesForced >> rm) & 1) !== 0 ? Rm.prepared : Rm.aborted
  }

  /** Returns the decision of a resource manager after a timeout. A prepared one is blocked and decides nothing. */
  protected onTimeout(rm: RmState): RmState | undefined {
    return rm === Rm.working ? Rm.aborted : undefined
  }

  override key(state: TwoPhaseCrashesState): number {
    const forced = state.votesForced * 2 + (state.decisionForced ? 1 : 0)
    return super.key(state) * (this.all + 1) * 2 + forced
  }

  protected override column(state: TwoPhaseCrashesState, rm: number): number {
    return super.column(state, rm) * 2 + ((state.votesForced >> rm) & 1)
  }

  protected override permuted(state: TwoPhaseCrashesState, order: readonly number[]): TwoPhaseCrashesState {
    return { ...super.permuted(state, order), votesForced: permuteSet(state.votesForced, order) }
  }

  override describeState(state: TwoPhaseCrashesState): string[] {
    const { votesForced, decisionForced } = state
    const votes = state.rms.flatMap((_, rm) =>
      (votesForced >> rm) & 1 ? [`vote of ${formatRmName(rm)}`] : [],
    )
    const forced = [...votes, ...(decisionForced ? ['decision of the TM'] : [])]
    return [...super.describeState(state), `in logs: ${forced.join(', ') || 'nothing'}`]
  }
}
