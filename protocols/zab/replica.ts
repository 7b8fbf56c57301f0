import type { Env, NodeId } from 'seedbed'
import { decodeSnapshot, encodeSnapshot } from '../../src/engine/kernel/internal.js'
import { Sessions, type LogCommand, type ReplicatedLog, type Session } from 'seedbed/protocols/replicated-log'
import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import { asLogged } from '../state-machines/machines.js'
import { applyClientCommand } from '../common/unknown-command.js'
import { History, type Transaction, type ZabSnapshot, ZabStorage } from './history.js'
import type { ZabMessage, ZabSettings } from './messages.js'

/** The common state of all servers: a history, the state machine that applies delivered transactions, and snapshots. */
export abstract class Replica implements ReplicatedLog {
  /** Persistent: the last epoch that this server has promised. It ignores leaders of earlier ones (the paper's f.p). */
  acceptedEpoch = 0
  /** Persistent: the epoch of the leader whose history this server has adopted (f.a). */
  currentEpoch = 0
  /** Persistent: its accepted transactions (hf). */
  readonly history = new History()
  /** Persistent: the snapshot that replaces the first of them. */
  snapshot: ZabSnapshot | null = null
  /** The last committed and delivered index. */
  delivered = 0
  readonly stateMachine: StateMachine
  readonly sessions = new Sessions()
  protected readonly storage: ZabStorage

  constructor(
    protected readonly env: Env<ZabMessage>,
    protected readonly settings: ZabSettings,
  ) {
    this.storage = new ZabStorage(env.disk)
    this.stateMachine = settings.stateMachine()
  }

  get chosenIndex(): number {
    return this.delivered
  }

  get appliedIndex(): number {
    return this.delivered
  }

  chosen(index: number): LogCommand | undefined {
    return index <= this.delivered ? this.history.at(index)?.command : undefined
  }

  /** The size of a quorum. Any two quorums have a server in common. */
  protected get quorum(): number {
    return Math.floor((this.env.peers.length + 1) / 2) + 1
  }

  /**
   * Restores the persistent state after a restart. A leader will report which transactions after the snapshot are
   * committed.
   */
  protected restore(): void {
    this.acceptedEpoch = this.storage.readNumber('acceptedEpoch')
    this.currentEpoch = this.storage.readNumber('currentEpoch')
    const transactions = this.storage.readHistory()
    this.history.replaceAfter(0, transactions)
    this.snapshot = this.storage.readSnapshot()
    if (this.snapshot === null) return
    this.history.startAfter(this.snapshot.index, this.snapshot.zxid)
    this.adopt(this.snapshot)
    // The server crashed before it had deleted the transactions that the snapshot covers.
    if (this.history.transactions.length < transactions.length)
      this.storage.replaceHistory(this.history.transactions)
  }

  /** Accepts a transaction by writing it to disk. */
  protected accept(transaction: Transaction): void {
    this.history.append(transaction)
    this.storage.appendTransaction(transaction)
    this.storage.flush()
  }

  /** Delivers the next transaction, which is committed. */
  protected deliverNext(): void {
    this.delivered++
    const { command } = this.history.at(this.delivered)!
    this.delivering(command.client, this.apply(command))
    if (this.snapshotIsDue()) this.env.setTimer('snapshot', 0)
  }

  protected apply(command: LogCommand): Session {
    const { client, serial, input } = command
    const session: Session = {
      serial,
      result: asLogged(command, () => applyClientCommand(this.stateMachine, command.client, input)),
    }
    this.sessions.record(client, session)
    return session
  }

  /** Handles the result of a client's command. */
  protected abstract delivering(client: NodeId, session: Session): void

  protected snapshotIsDue(): boolean {
    const { snapshotThreshold } = this.settings
    return snapshotThreshold > 0 && this.delivered - this.history.start >= snapshotThreshold
  }

  protected takeSnapshot(): void {
    if (!this.snapshotIsDue()) return
    const content: SnapshotContent = {
      state: this.stateMachine.snapshot(),
      sessions: this.sessions.snapshot(),
    }
    const index = this.delivered
    this.save(
      { index, zxid: this.history.zxidAt(index), data: encodeSnapshot(content) },
      this.history.after(index),
    )
  }

  /** Writes a snapshot to disk before the transactions that it replaces are deleted. */
  protected save(snapshot: ZabSnapshot, following: readonly Transaction[]): void {
    this.storage.writeSnapshot(snapshot)
    this.storage.flush()
    this.storage.replaceHistory(following)
    this.storage.flush()
    this.snapshot = snapshot
    this.history.startAfter(snapshot.index, snapshot.zxid)
    this.history.replaceAfter(snapshot.index, following)
  }

  /** Replaces the state by that of the snapshot. */
  protected adopt({ data, index }: ZabSnapshot): void {
    const { state, sessions } = decodeSnapshot(data) as SnapshotContent
    this.stateMachine.restore(state)
    this.sessions.restore(sessions)
    this.delivered = index
  }
}

interface SnapshotContent {
  readonly state: Json
  readonly sessions: Json
}
