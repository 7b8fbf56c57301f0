import type { Env, NodeId } from 'seedbed'
import { decodeSnapshot, encodeSnapshot } from '../../src/engine/kernel/internal.js'
import { Sessions, type LogCommand, type ReplicatedLog, type Session } from 'seedbed/protocols/replicated-log'
import { applyLogged } from '../replicated-log/commands.js'
import { isRestorable, newStateMachine, spareRestores } from '../replicated-log/restorable.js'
import { recordedOptions, recordOptions } from '../replicated-log/stored-log.js'
import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import {
  Configurations,
  isMembershipChange,
  type MembershipChange,
  getLoggedWindow,
  getChangeWindow,
} from './configurations.js'
import { Learner } from './acceptor.js'
import type { MultiPaxosMessage } from './messages.js'
import { checkEarlierQuorums, type MultiPaxosSettings } from './options.js'
import { type Snapshot, type Value, VOTES_FILE } from './storage.js'

/** The content of a snapshot. */
interface SnapshotContent {
  readonly state: Json
  readonly sessions: Json
  readonly configurations: Json
}

/** The replica applies chosen commands to the state machine, each once, and replaces old slots by snapshots. */
export abstract class Replica extends Learner implements ReplicatedLog {
  readonly stateMachine: StateMachine
  readonly sessions = new Sessions()
  /** The acceptors of each slot. */
  readonly configurations: Configurations

  constructor(env: Env<MultiPaxosMessage>, settings: MultiPaxosSettings) {
    super(env, settings)
    this.stateMachine = newStateMachine(settings)
    this.configurations = new Configurations(this.firstMembers)
    const { window, quorums } = settings
    for (const earlier of recordedOptions<MultiPaxosSettings>(env.disk))
      checkEarlierQuorums(this.firstMembers.length, quorums, earlier.quorums)
    recordOptions(env.disk, { window, quorums }, VOTES_FILE, 'value')
  }

  /** The initial acceptors. `seedbed/real` connects two servers only if they agree on this set. */
  get firstMembers(): readonly NodeId[] {
    return this.env.nodes('server').slice(0, this.settings.members)
  }

  /** Implements `ReplicatedLog`, which the checks read. Its indexes are slots. */
  get chosenIndex(): number {
    return this.lastApplied
  }

  get appliedIndex(): number {
    return this.lastApplied
  }

  chosen(slot: number): Value | undefined {
    return slot <= this.lastApplied ? this.learned.get(slot) : undefined
  }

  protected override restore(): void {
    super.restore()
    if (this.snapshot !== null) this.adopt(this.snapshot)
  }

  protected override applyValue(value: Value): void {
    if (value !== null) this.applied(value.client, this.applyCommand(value))
    if (this.snapshotIsDue()) this.env.setTimer('snapshot', 0)
  }

  /**
   * Applies a command. It may be chosen in several slots (PMMC, §2.1): a repetition changes nothing, and returns the
   * same result.
   */
  protected applyCommand(command: LogCommand): Session | undefined {
    const { client, serial, input } = command
    const last = this.sessions.of(client)
    if (last !== undefined && serial < last.serial) return undefined
    if (last !== undefined && serial === last.serial) return this.applyAgain(client, last)
    const session: Session = { serial, ...applyLogged(this.env, command, () => this.carryOut(input)) }
    this.sessions.record(client, session)
    return session
  }

  /** Carries out a change of the acceptors, or passes the command to the state machine. */
  protected carryOut(input: Json): Json {
    return isMembershipChange(input)
      ? this.changeMembership(input as unknown as MembershipChange)
      : this.stateMachine.apply(input)
  }

  /**
   * Applies a membership change, effective α slots after its own slot. It fails with fixed quorum sizes. Both α and the
   * quorums are those of the leader that proposed the change.
   */
  protected changeMembership(change: MembershipChange): boolean {
    const [first = this.settings] = recordedOptions<MultiPaxosSettings>(this.env.disk)
    const window = getLoggedWindow(this.learned.get(this.lastApplied)) ?? getChangeWindow(first)
    return window > 0 && this.configurations.change(change, this.lastApplied + window)
  }

  protected applyAgain(client: NodeId, last: Session): Session {
    this.env.note('retry-recognised', { client, serial: last.serial })
    return last
  }

  /** Handles the result of a client's command. It is undefined if the client has sent a later one. */
  protected abstract applied(client: NodeId, session: Session | undefined): void

  /**
   * A snapshot is also due when the acceptors have changed. After a restart, the slots before the change could otherwise be
   * learned only from a quorum of the old acceptors, which may be gone.
   */
  protected snapshotIsDue(): boolean {
    const { snapshotThreshold } = this.settings
    if (this.configurations.beginningOf(this.lastApplied + 1) > this.snapshotSlot + 1) return true
    return snapshotThreshold > 0 && this.lastApplied - this.snapshotSlot >= snapshotThreshold
  }

  /** Replaces the applied slots by a snapshot. */
  protected takeSnapshot(): void {
    if (this.snapshotIsDue() && isRestorable(this.env, this.stateMachine, this.settings, this.lastApplied))
      this.saveApplied()
  }

  protected saveApplied(): void {
    this.save({ slot: this.lastApplied, data: encodeSnapshot(this.snapshotContent()) })
  }

  protected snapshotContent(): SnapshotContent {
    this.configurations.forget(this.lastApplied)
    return {
      state: this.stateMachine.snapshot(),
      sessions: this.sessions.snapshot(),
      configurations: this.configurations.snapshot(),
    }
  }

  /** Writes the snapshot to disk before the slots that it replaces are deleted. */
  protected save(snapshot: Snapshot): void {
    this.snapshot = snapshot
    this.storage.writeSnapshot(snapshot)
    this.storage.flush()
    this.dropVotes(snapshot.slot)
    for (const slot of [...this.learned.keys()]) if (slot <= snapshot.slot) this.learned.delete(slot)
  }

  protected dropVotes(slot: number): void {
    this.votes.dropUpTo(slot)
    this.storage.replaceVotes(this.votes.votes)
    this.storage.flush()
  }

  protected override install(snapshot: Snapshot): void {
    if (snapshot.slot <= this.lastApplied) return
    this.env.note('snapshot-installed', { slot: snapshot.slot })
    // If `restore` throws, the server must crash before its votes are deleted.
    if (!spareRestores(this.stateMachine, snapshot.data)) this.adopt(snapshot)
    this.save(snapshot)
    this.adopt(snapshot)
    this.applyLearned()
  }

  /** Replaces the state by that of the snapshot. */
  protected adopt(snapshot: Snapshot): void {
    const { state, sessions, configurations } = decodeSnapshot(snapshot.data) as SnapshotContent
    this.stateMachine.restore(state)
    this.sessions.restore(sessions)
    this.configurations.restore(configurations)
    this.lastApplied = snapshot.slot
  }
}
