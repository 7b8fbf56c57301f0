import type { Disk, Env, NodeId, Process } from 'seedbed'
import {
  AppliedState,
  type CatchUp,
  type Entry,
  type Snapshot,
  type Transfer,
  type Update,
} from 'seedbed/protocols/primary-backup'
import { Copy, isAfter, same } from '../primary-backup/copy.js'
import { ViewMember } from '../primary-backup/view-member.js'
import type { Json, StateMachine } from 'seedbed/protocols/state-machines'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import type {
  Chain,
  ChainAcknowledgement,
  ChainLease,
  ChainMessage,
  ChainPing,
  ChainReplicationSettings,
  LinkMessage,
} from './messages.js'

/**
 * A copy that knows how much of its log the tail has. These entries are clean, and are never removed. The later ones
 * are dirty versions of the objects that they change.
 * @internal
 */
export class VersionedCopy extends Copy {
  readonly clean: AppliedState

  constructor(machine: () => StateMachine, disk: Disk, logLength: number) {
    super(machine(), disk, logLength)
    this.clean = new AppliedState(machine())
  }

  /** The list `Sent` of the paper: the entries that were forwarded and are not confirmed. */
  get sent(): readonly Entry[] {
    return this.after(this.clean.last)!
  }

  /** Records that the tail has the log up to this index. Returns the newly confirmed entries. */
  confirm(index: number): readonly Entry[] {
    const confirmed = this.sent.filter((entry) => entry.index <= index)
    for (const entry of confirmed) this.clean.apply(entry)
    return confirmed
  }

  /** Returns whether the object of a command has a dirty version. */
  isDirty(command: Json): boolean {
    return this.sent.some(({ request }) => request !== null && keyOf(request.command) === keyOf(command))
  }

  /** Replaces only confirmed entries by a snapshot, so that a server can always return to the confirmed state. */
  protected override compact(): void {
    if (!same(this.clean.last, this.base)) super.compact(this.clean.snapshot())
  }

  override restore(snapshot: Snapshot): void {
    super.restore(snapshot)
    this.clean.restore(snapshot)
  }
}

/** Returns the object of a command. State machines without keys have one object. */
const keyOf = (command: Json): unknown => (command as { readonly key?: Json } | null)?.key

const NO_CHAIN: Chain = { number: 0, servers: [], tail: '' }

/**
 * A server of a chain (R. van Renesse and F. B. Schneider, 2004). Writes enter at the head and go from server to
 * server. The tail answers them, and all reads. After a restart, a server has no place in the chain until the master
 * has sent it.
 * @public
 */
export class ChainServer extends ViewMember<ChainPing> implements Process<ChainMessage> {
  view = NO_CHAIN
  copy: VersionedCopy
  /** The end of its lease by its own clock. Until then, this server may answer reads. */
  protected leaseEnd = 0
  /** A number that is different after each restart, because the clock begins anew. */
  private readonly life: number

  constructor(
    protected override readonly env: Env<ChainMessage>,
    protected override readonly settings: ChainReplicationSettings,
  ) {
    super(env, settings)
    this.copy = new VersionedCopy(settings.stateMachine, env.disk, settings.logLength)
    this.life = env.random('life').int(0, 1e9)
  }

  get isHead(): boolean {
    return this.view.servers[0] === this.env.id
  }

  get isTail(): boolean {
    return this.view.tail === this.env.id
  }

  /** Whether this server is the head, the tail or between them, so that all acknowledged writes pass through it. */
  get isMember(): boolean {
    return this.place >= 0 && this.place <= this.view.servers.indexOf(this.view.tail)
  }

  get predecessor(): NodeId | undefined {
    return this.view.servers[this.place - 1]
  }

  get successor(): NodeId | undefined {
    return this.place < 0 ? undefined : this.view.servers[this.place + 1]
  }

  protected get followed(): NodeId | undefined {
    return this.predecessor
  }

  private get place(): number {
    return this.view.servers.indexOf(this.env.id)
  }

  receive(message: ChainMessage, from: NodeId): void {
    switch (message.type) {
      case 'view':
        return this.handleView(message.view)
      case 'lease':
        return this.handleLease(message)
      case 'clientRequest':
        return this.isRead(message) ? this.handleRead(message) : this.handleWrite(message)
      case 'update':
      case 'transfer':
      case 'catchUp':
      case 'acknowledgement':
      case 'versionQuery':
      case 'version':
        if (this.isOfThisView(message)) this.handleLink(message, from)
    }
  }

  protected handleLink(message: LinkMessage, from: NodeId): void {
    switch (message.type) {
      case 'update':
        return this.handleUpdate(message)
      case 'transfer':
        return this.handleTransfer(message)
      case 'catchUp':
        return this.handleCatchUp(message, from)
      case 'acknowledgement':
        return this.handleAcknowledgement(message)
    }
  }

  // The master.

  protected report(): ChainPing {
    const { view, copy, isInLine: inSync, life } = this
    return {
      type: 'ping',
      view: view.number,
      index: copy.last.index,
      inSync,
      at: this.env.uptime(),
      life,
    }
  }

  protected override ping(): void {
    super.ping()
    this.acknowledge()
  }

  /**
   * Handles a new chain. A server that has written in a chain ignores earlier ones, which may arrive late after a
   * restart.
   */
  protected handleView(chain: Chain): void {
    if (chain.number <= this.view.number || chain.number < this.copy.last.view) return
    this.view = chain
    if (this.isHead) this.beginView()
    else this.catchUp()
    this.commit()
  }

  protected handleLease({ at, life }: ChainLease): void {
    if (life === this.life) this.leaseEnd = Math.max(this.leaseEnd, at + this.settings.lease)
  }

  /**
   * Returns whether this server has a lease. It may not know that it was replaced, but the master replaces it only
   * after its lease has ended.
   */
  protected hasLease(): boolean {
    return this.env.uptime() < this.leaseEnd
  }

  // Writes, down the chain (§3, Update Processing).

  protected handleWrite(request: ClientRequest): void {
    if (!this.isHead) return this.redirect(request, this.view.servers[0] ?? null)
    if (this.isNew(request)) this.replicate(request)
    else this.answerAgain(request)
  }

  /**
   * Returns whether a request is new. A client repeats a request without an answer, and a new head may already have it
   * from the old one.
   */
  protected isNew({ client, serial }: ClientRequest): boolean {
    return serial > (this.copy.answers.get(client)?.serial ?? -1)
  }

  /** Writes an update to disk before it is forwarded. If earlier ones are missing, it requests them at once. */
  protected handleUpdate(update: Update): void {
    const after = this.copy.last
    this.take(update)
    const entries = this.copy.after(after)!
    if (entries.length > 0) {
      this.copy.flush()
      this.forward({ type: 'update', view: this.view.number, after, entries })
    } else if (isAfter(update.after, after)) this.catchUp()
  }

  /** Forwards an update to the successor, which may be a server that catches up behind the tail. */
  protected forward(update: Update): void {
    if (this.successor !== undefined) this.env.send(this.successor, update)
    this.commit()
  }

  /**
   * Commits all entries of the tail, because every server before it has them, and also the one that catches up behind
   * it.
   */
  protected commit(): void {
    const upToTail = this.isTail || !this.isMember
    if (upToTail && this.isInLine) this.confirm(this.copy.last.index)
  }

  // Acknowledgements, up the chain (§3.1, Failure of Other Servers).

  protected handleAcknowledgement({ index }: ChainAcknowledgement): void {
    this.confirm(index)
  }

  /** Records that the tail has the log up to this index. If this server is the tail, it answers the clients. */
  protected confirm(index: number): void {
    const confirmed = this.copy.confirm(index)
    if (confirmed.length === 0) return
    if (this.isTail) for (const { request } of confirmed) if (request !== null) this.answer(request)
    this.acknowledge()
  }

  protected acknowledge(): void {
    if (!this.isMember || this.predecessor === undefined) return
    const { index } = this.copy.clean.last
    this.env.send(this.predecessor, { type: 'acknowledgement', view: this.view.number, index })
  }

  /** Answers a retry if its entry is confirmed. Otherwise, the tail will answer it. */
  protected answerAgain(request: ClientRequest): void {
    this.env.note('retry', { client: request.client, serial: request.serial })
    this.answer(request)
  }

  protected answer({ client, serial }: ClientRequest, state: AppliedState = this.copy.clean): void {
    const answer = state.answers.get(client)
    if (answer?.serial !== serial) return
    const { result, index, write } = answer
    this.env.note('answered', { view: this.view.number, client, serial, index, write })
    this.env.send(client, { type: 'clientReply', serial, result })
  }

  // Reads (§3, Query Processing).

  protected isRead({ command }: ClientRequest): boolean {
    return this.copy.machine.isRead?.(command) ?? false
  }

  protected handleRead(request: ClientRequest): void {
    if (this.mayRead()) this.read(request)
    else this.redirect(request, this.isTail ? null : this.view.tail || null)
  }

  protected mayRead(): boolean {
    return this.isTail && this.isInLine && this.hasLease()
  }

  protected read({ client, serial, command }: ClientRequest): void {
    this.env.send(client, { type: 'clientReply', serial, result: this.copy.clean.machine.apply(command) })
  }

  // A new successor, and a new server at the end (§3.1, Extending a Chain).

  protected override handleCatchUp(message: CatchUp, from: NodeId): void {
    if (!same(message.last, this.copy.last)) super.handleCatchUp(message, from)
  }

  /** Returns a snapshot of the confirmed entries. The others follow as updates. */
  protected override snapshot(): Snapshot {
    return this.copy.clean.snapshot()
  }

  protected handleTransfer({ snapshot }: Transfer): void {
    if (this.isNews(snapshot)) this.copy.install(snapshot)
    this.catchUp()
  }

  /**
   * Returns whether a snapshot is newer than this copy. A former head may have entries that no other server has. The
   * snapshot removes them.
   */
  protected override isNews(snapshot: Snapshot): boolean {
    return !this.isInLine || super.isNews(snapshot)
  }
}
