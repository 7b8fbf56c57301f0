import type { Env, NodeId, Process } from 'seedbed'
import type { NotLeader } from 'seedbed/protocols/replicated-log'
import type {
  Failover,
  NewView,
  Ping,
  PrimaryBackupMessage,
  PrimaryBackupSettings,
  View,
} from './messages.js'

const FILE = 'view'

/** The persistent state of a service that creates views. @internal */
export interface ConfigurationRecord<V> {
  readonly view: V
  /** The servers that are known to have every acknowledged write. */
  readonly inSync: readonly NodeId[]
}

/**
 * Decides which servers replicate, in numbered views, from the messages that it receives. It is a single server: while
 * it is down, no view changes.
 * @internal
 */
export abstract class ConfigurationService<
  V extends { readonly number: number },
  M extends { readonly type: string },
> implements Process<M> {
  view: V
  inSync: readonly NodeId[]
  /** The time of the last message of each server, and the end of its log. */
  protected readonly heard = new Map<NodeId, { readonly at: number; readonly index: number }>()

  constructor(
    protected readonly env: Env<NewView<V> | NotLeader>,
    protected readonly settings: { readonly ping: number; readonly silence: number },
  ) {
    this.view = this.firstView()
    this.inSync = this.replicas
  }

  protected abstract firstView(): V

  /** Changes the view if this is necessary and possible. */
  protected abstract look(): void

  abstract receive(message: M, from: NodeId): void

  protected get replicas(): readonly NodeId[] {
    return this.env.nodes('server').slice(1)
  }

  start(): void {
    const [record] = this.env.disk.recover<ConfigurationRecord<V>>(FILE)
    if (record !== undefined) ({ view: this.view, inSync: this.inSync } = record)
    for (const id of this.replicas) this.heard.set(id, { at: this.env.uptime(), index: 0 })
    this.env.setTimer('look', this.settings.ping)
  }

  timeout(): void {
    this.look()
    this.env.setTimer('look', this.settings.ping)
  }

  protected isAlive(id: NodeId): boolean {
    return this.env.uptime() - this.heard.get(id)!.at < this.settings.silence
  }

  /**
   * Writes the view to disk before it is sent. A server that is not a member misses all later writes, so it is no
   * longer in sync.
   */
  protected announce(view: V, members: readonly NodeId[], note: object): void {
    this.view = view
    this.inSync = this.inSync.filter((id) => members.includes(id))
    this.persist({ view, inSync: this.inSync })
    this.env.note('view', { view, ...note })
    for (const id of this.replicas) this.env.send(id, { type: 'view', view })
  }

  protected persist(record: ConfigurationRecord<V>): void {
    this.env.disk.replace(FILE, [record])
    this.env.disk.flush()
  }
}

/** Chooses the primary and its backups. @public */
export class ViewService extends ConfigurationService<View, PrimaryBackupMessage> {
  constructor(
    protected override readonly env: Env<PrimaryBackupMessage>,
    protected override readonly settings: PrimaryBackupSettings,
  ) {
    super(env, settings)
  }

  protected firstView(): View {
    const [primary, ...backups] = this.replicas
    return { number: 1, primary, backups }
  }

  receive(message: PrimaryBackupMessage, from: NodeId): void {
    if (message.type === 'ping') this.handlePing(message, from)
    else if (message.type === 'clientRequest')
      this.env.send(from, { type: 'notLeader', serial: message.serial, leader: this.view.primary })
  }

  protected handlePing({ view, index, inSync }: Ping, from: NodeId): void {
    this.heard.set(from, { at: this.env.uptime(), index })
    if (view !== this.view.number) this.env.send(from, { type: 'view', view: this.view })
    else if (inSync) this.inSync = [this.view.primary, ...this.view.backups]
  }

  /**
   * Keeps a primary that still sends messages. Otherwise, it promotes a backup that is in sync. Without one, all wait.
   */
  protected look(): void {
    const { primary } = this.view
    if (this.isAlive(primary)) this.changeView(primary)
    else if (this.settings.failover === 'automatic') this.failOver()
  }

  protected failOver(): void {
    const [next] = this.byProgress(this.candidates())
    if (next !== undefined) this.changeView(next)
  }

  /** Returns the servers that may become the primary. A copy that lacks an acknowledged write would lose it for all. */
  protected candidates(): readonly NodeId[] {
    return this.inSync.filter((id) => id !== this.view.primary && this.isAlive(id))
  }

  /** Sorts the servers by the length of their logs. They differ if an answer does not wait for every backup. */
  protected byProgress(candidates: readonly NodeId[]): readonly NodeId[] {
    return [...candidates].sort((a, b) => this.heard.get(b)!.index - this.heard.get(a)!.index)
  }

  /** Makes another server the primary for an operator, if it has all acknowledged writes. */
  operate(command: string, { to }: Failover): void {
    const done = command === 'failover' && this.candidates().includes(to)
    this.env.note('operator', { command, to, done })
    if (done) this.changeView(to)
  }

  /** Creates a view with all servers that send messages. A new server must catch up before it counts as in sync. */
  protected changeView(primary: NodeId): void {
    const backups = this.replicas.filter((id) => id !== primary && this.isAlive(id))
    const { number, ...before } = this.view
    if (primary === before.primary && backups.join() === before.backups.join()) return
    const view: View = { number: number + 1, primary, backups }
    this.announce(view, [primary, ...backups], { failover: primary !== before.primary })
  }
}
