import type { Env, NodeId, Process } from 'seedbed'
import { ConfigurationService } from '../primary-backup/view-service.js'
import {
  type Chain,
  type ChainMessage,
  type ChainPing,
  type ChainReplicationOptions,
  type ChainReplicationSettings,
  chainReplicationSettings,
  CHAIN_RULES,
} from './messages.js'
import { kv } from 'seedbed/protocols/state-machines'
import { allServers, readyFactory } from '../common/ready-factory.js'
import { ChainServer } from './chain-server.js'
import { CraqServer } from './craq-server.js'
import type { RoleServers } from '../common/role-servers.js'

/**
 * The master (§3.1, Coping with Server Failures). It tells each server its neighbours, removes silent servers, and adds
 * others at the end.
 * @public
 */
export class ChainMaster extends ConfigurationService<Chain, ChainMessage> {
  constructor(
    protected override readonly env: Env<ChainMessage>,
    protected override readonly settings: ChainReplicationSettings,
  ) {
    super(env, settings)
  }

  protected firstView(): Chain {
    const servers = this.replicas
    return { number: 1, servers, tail: servers.at(-1)! }
  }

  receive(message: ChainMessage, from: NodeId): void {
    if (message.type === 'ping') this.handlePing(message, from)
    else if (message.type === 'clientRequest')
      this.env.send(from, { type: 'notLeader', serial: message.serial, leader: this.view.servers[0] })
  }

  protected handlePing({ view, index, inSync, at, life }: ChainPing, from: NodeId): void {
    this.heard.set(from, { at: this.env.uptime(), index })
    if (view !== this.view.number) return this.env.send(from, { type: 'view', view: this.view })
    this.env.send(from, { type: 'lease', at, life })
    if (inSync) this.caughtUp(from)
  }

  /** The members, from the head to the tail. */
  protected get members(): readonly NodeId[] {
    const { servers, tail } = this.view
    return servers.slice(0, servers.indexOf(tail) + 1)
  }

  /**
   * Makes the server behind the tail the new tail. From then on, all writes wait for it. It is in sync when it also has
   * all earlier ones.
   */
  protected caughtUp(id: NodeId): void {
    const { members, view } = this
    if (id === view.servers[members.length]) this.changeChain(view.servers, id)
    else if (members.includes(id) && !this.inSync.includes(id)) this.inSync = [...this.inSync, id]
  }

  /** Removes silent servers from the chain, keeps the order of the others, and adds new ones at the end. */
  protected look(): void {
    const members = this.survivors()
    if (members.length === 0) return
    const { servers } = this.view
    const joining = this.replicas.filter((id) => !servers.includes(id))
    const alive = [...servers, ...joining].filter((id) => this.isAlive(id))
    this.changeChain(alive, members.at(-1)!)
  }

  /**
   * Returns the remaining servers of the chain. A server that has just joined may lack acknowledged writes, so it must
   * not continue alone.
   */
  protected survivors(): readonly NodeId[] {
    const members = this.members.filter((id) => this.isAlive(id))
    return this.inSync.includes(members[0]) ? members : []
  }

  protected changeChain(servers: readonly NodeId[], tail: NodeId): void {
    const before = this.view
    if (tail === before.tail && servers.join() === before.servers.join()) return
    const view: Chain = { number: before.number + 1, servers, tail }
    this.announce(view, servers, { failover: servers[0] !== before.servers[0] })
  }
}

/** The classes of chain replication. Subclasses can change a rule. @internal */
export interface ChainReplicationClasses {
  readonly master?: typeof ChainMaster
  /** Default: `CraqServer` if all servers answer reads, otherwise `ChainServer`. */
  readonly server?: typeof ChainServer
}

/**
 * Makes the servers of chain replication: the first node is the master, the others are the chain.
 *
 * @throws InputError for invalid options
 *
 * @example
 * ```ts
 * import { chainReplication } from 'seedbed/protocols/chain-replication'
 * import { kv } from 'seedbed/protocols/state-machines'
 * const server = chainReplication({ stateMachine: kv, reads: 'anywhere' })
 * ```
 * @public
 */
export const chainReplication = readyFactory(
  'chainReplication',
  <Classes>(
    options: ChainReplicationOptions,
    classes?: Classes & ChainReplicationClasses,
  ): RoleServers<ChainMaster | ChainServer | CraqServer, Classes> => {
    const { master = ChainMaster, server }: ChainReplicationClasses = classes ?? {}
    const settings = chainReplicationSettings(options)
    const link = server ?? (settings.reads === 'anywhere' ? CraqServer : ChainServer)
    return (env: Env<ChainMessage>): Process<ChainMessage> =>
      env.id === env.nodes('server')[0] ? new master(env, settings) : new link(env, settings)
  },
  { options: CHAIN_RULES, quorum: allServers, usual: { stateMachine: kv }, classes: ['master', 'server'] },
)
