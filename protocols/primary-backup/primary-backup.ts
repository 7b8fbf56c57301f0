import type { Env, NodeId, Process } from 'seedbed'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import { Copy } from './copy.js'
import {
  type Answer,
  type CatchUp,
  type Held,
  type Ping,
  type PrimaryBackupMessage,
  type PrimaryBackupOptions,
  type PrimaryBackupSettings,
  primaryBackupSettings,
  type ReplicationMessage,
  type Transfer,
  type Update,
  type View,
  PRIMARY_BACKUP_RULES,
} from './messages.js'
import { ViewMember } from './view-member.js'
import { kv } from 'seedbed/protocols/state-machines'
import { allServers, readyFactory } from '../common/ready-factory.js'
import { ViewService } from './view-service.js'
import type { RoleServers } from '../common/role-servers.js'

const NO_VIEW: View = { number: 0, primary: '', backups: [] }

/**
 * A server with a copy of the data: the primary of a view, a backup, or neither. After a restart it is neither until
 * the view service has sent it the view.
 * @public
 */
export class Replica extends ViewMember implements Process<PrimaryBackupMessage> {
  view = NO_VIEW
  copy: Copy
  /** The last index that each backup has confirmed. */
  held = new Map<NodeId, number>()
  /** The clients that wait for an answer of this primary. */
  waiting = new Set<NodeId>()

  constructor(
    protected override readonly env: Env<PrimaryBackupMessage>,
    protected override readonly settings: PrimaryBackupSettings,
  ) {
    super(env, settings)
    this.copy = new Copy(settings.stateMachine(), env.disk, settings.logLength)
  }

  get isPrimary(): boolean {
    return this.view.primary === this.env.id
  }

  protected get followed(): NodeId | undefined {
    const { primary, backups } = this.view
    return backups.includes(this.env.id) ? primary : undefined
  }

  receive(message: PrimaryBackupMessage, from: NodeId): void {
    switch (message.type) {
      case 'view':
        return this.handleView(message.view)
      case 'clientRequest':
        return this.handleRequest(message)
      case 'update':
      case 'transfer':
      case 'held':
      case 'catchUp':
        if (this.isOfThisView(message)) this.handleReplication(message, from)
    }
  }

  protected handleReplication(message: ReplicationMessage, from: NodeId): void {
    switch (message.type) {
      case 'update':
        return this.handleUpdate(message, from)
      case 'transfer':
        return this.handleTransfer(message, from)
      case 'held':
        return this.handleHeld(message, from)
      case 'catchUp':
        return this.handleCatchUp(message, from)
    }
  }

  protected report(): Ping {
    const { backups, number } = this.view
    const inSync = this.isPrimary && backups.every((backup) => this.held.has(backup))
    return { type: 'ping', view: number, index: this.copy.last.index, inSync }
  }

  protected handleView(view: View): void {
    if (view.number <= this.view.number) return
    this.view = view
    this.held.clear()
    this.waiting.clear()
    if (this.isPrimary) this.beginView()
    else this.catchUp()
  }

  // The primary.

  protected handleRequest(request: ClientRequest): void {
    if (!this.isPrimary) return this.redirect(request, this.view.primary || null)
    const { client, serial } = request
    const last = this.copy.answers.get(client)?.serial ?? -1
    if (serial < last) return
    this.waiting.add(client)
    if (serial === last) this.env.note('retry', { client, serial })
    else this.replicate(request)
    this.answerClients()
  }

  protected forward(update: Update): void {
    for (const backup of this.view.backups) this.env.send(backup, update)
  }

  protected handleHeld({ index }: Held, from: NodeId): void {
    this.held.set(from, Math.max(index, this.held.get(from) ?? 0))
    this.answerClients()
  }

  protected answerClients(): void {
    const replicated = this.replicatedUpTo()
    for (const client of this.waiting) {
      const answer = this.copy.answers.get(client)!
      if (answer.index <= replicated) this.answer(client, answer)
    }
  }

  protected answer(client: NodeId, { serial, result, index, write }: Answer): void {
    this.waiting.delete(client)
    this.env.note('answered', { view: this.view.number, client, serial, index, write })
    this.env.send(client, { type: 'clientReply', serial, result })
  }

  /** Returns the index up to which enough backups have the log for an answer. */
  protected replicatedUpTo(): number {
    const { backups } = this.view
    const all = { synchronous: backups.length, 'semi-synchronous': 1, asynchronous: 0 }
    const needed = Math.min(all[this.settings.replication], backups.length)
    const held = backups.map((backup) => this.held.get(backup) ?? 0).sort((a, b) => b - a)
    return needed === 0 ? this.copy.last.index : held[needed - 1]
  }

  protected override handleCatchUp(message: CatchUp, from: NodeId): void {
    if (this.held.get(from) !== this.copy.last.index) super.handleCatchUp(message, from)
  }

  // A backup.

  protected handleUpdate(update: Update, from: NodeId): void {
    this.take(update)
    this.acknowledge(update.view, from)
  }

  protected handleTransfer({ view, snapshot }: Transfer, from: NodeId): void {
    if (this.isNews(snapshot)) this.copy.install(snapshot)
    this.acknowledge(view, from)
  }

  /** Acknowledges the log up to its end, which is on disk. */
  protected acknowledge(view: number, primary: NodeId): void {
    if (!this.isInLine) return
    this.copy.flush()
    this.env.send(primary, { type: 'held', view, index: this.copy.last.index })
  }
}

/** The classes of primary–backup replication. Subclasses can change a rule. @internal */
export interface PrimaryBackupClasses {
  readonly viewService?: typeof ViewService
  readonly replica?: typeof Replica
}

/**
 * Makes the servers of primary–backup replication: the first node is the view service, all others have a copy of the data.
 *
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { primaryBackup } from 'seedbed/protocols/primary-backup'
 * import { kv } from 'seedbed/protocols/state-machines'
 * const server = primaryBackup({ stateMachine: kv, replication: 'semi-synchronous' })
 * ```
 * @public
 */
export const primaryBackup = readyFactory(
  'primaryBackup',
  <Classes>(
    options: PrimaryBackupOptions,
    classes?: Classes & PrimaryBackupClasses,
  ): RoleServers<ViewService | Replica, Classes> => {
    const { viewService = ViewService, replica = Replica }: PrimaryBackupClasses = classes ?? {}
    const settings = primaryBackupSettings(options)
    return (env: Env<PrimaryBackupMessage>): Process<PrimaryBackupMessage> =>
      env.id === env.nodes('server')[0] ? new viewService(env, settings) : new replica(env, settings)
  },
  {
    options: PRIMARY_BACKUP_RULES,
    quorum: allServers,
    usual: { stateMachine: kv },
    classes: ['viewService', 'replica'],
  },
)
