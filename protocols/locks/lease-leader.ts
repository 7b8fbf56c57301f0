import type { Env, NodeId, Process, Makes, ProcessFactory } from 'seedbed'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import type { Json, KvCommand } from 'seedbed/protocols/state-machines'
import { ask } from '../service/remote.js'
import { readyFactory } from '../common/ready-factory.js'
import { LeaseLock } from './lease-lock.js'
import {
  LOCK_CLIENT_RULES,
  type Lease,
  type LockClientOptions,
  lockClientSettings,
  type LockClientSettings,
} from './lease.js'
import { carriedOut } from './lock-client.js'
import type { StorageAnswer, StorageRequest } from './messages.js'

/** The holder of this lock is the leader. */
const LEADER_LOCK = 'leader'

const NOT_DONE = Symbol('not done')

/** Announces the leader. Clients use it only as a hint. */
interface Leads {
  readonly type: 'leads'
}

/** The state of a leader since its election. */
interface Term {
  readonly token: number
  /** The files that it has read or written. */
  readonly files: Map<string, Json>
  /** The number of requests that it has sent to the storage. */
  sent: number
}

/**
 * A server that takes part in the election of a leader by a lease. The leader keeps files in memory and answers reads without
 * asking other servers, because only the leader can change them while its lease lasts (C. Gray and D. Cheriton, "Leases", 1989).
 * This is correct only if the clocks are within their bound.
 * @public
 */
export class LeaseLeader implements Process<ClientRequest | Leads> {
  lease: Lease | undefined
  protected term: Term | undefined
  protected readonly locks: LeaseLock
  /** The last server that announced itself as leader. */
  protected leader: NodeId | null = null
  /** The last write. The next one waits for it. */
  private lastWrite: Promise<void> = Promise.resolve()

  constructor(
    protected readonly env: Env,
    protected readonly settings: LockClientSettings,
  ) {
    this.locks = new LeaseLock(env, settings)
  }

  /** The lock that this server may use now, as in `LockClient.holds`. */
  get holds(): string | undefined {
    return this.timeLeft() > 0 ? LEADER_LOCK : undefined
  }

  get role(): 'leader' | 'follower' {
    return this.holds === undefined ? 'follower' : 'leader'
  }

  protected timeLeft(): number {
    return this.lease === undefined ? 0 : this.lease.until - this.env.uptime()
  }

  async start(): Promise<void> {
    for (;;) {
      this.lease = await this.locks.acquire(LEADER_LOCK)
      if (this.holds !== undefined) await this.lead()
      await this.env.sleep(this.env.random('retry').between(...this.settings.retry))
    }
  }

  protected async lead(): Promise<void> {
    const token = this.lease!.token!
    this.env.note('leads', { token })
    this.term = { token, files: new Map(), sent: 0 }
    while (this.holds !== undefined) {
      for (const peer of this.env.peers) this.env.send(peer, { type: 'leads' })
      await this.env.sleep(this.settings.ttl / 4)
      await this.extend()
    }
    this.resign()
    await this.locks.release(LEADER_LOCK)
  }

  protected async extend(): Promise<void> {
    const longer = this.lease && (await this.locks.extend(this.lease))
    // The server may have resigned in the meantime.
    if (this.lease !== undefined && longer !== undefined) this.lease = longer
  }

  protected resign(): void {
    this.lease = undefined
    this.term = undefined
  }

  async receive(message: ClientRequest | Leads, from: NodeId): Promise<void> {
    if (message.type === 'leads') this.leader = from
    else await this.handleRequest(message)
  }

  protected async handleRequest(request: ClientRequest): Promise<void> {
    const { client, serial } = request
    const command = request.command as KvCommand
    const { term } = this
    if (term === undefined || this.holds === undefined) return this.sendOn(client, serial)
    const known = term.files.get(command.key)
    const inMemory = command.f === 'get' && known !== undefined
    const result = inMemory ? known : await this.inTurn(() => this.carryOut(command, term))
    if (result === NOT_DONE) this.refuse(client, serial, 'the file cannot be read')
    else if (result !== undefined) this.env.send(client, { type: 'clientReply', serial, result })
  }

  protected sendOn(client: NodeId, serial: number): void {
    const { leader } = this
    if (leader !== null) this.env.send(client, { type: 'notLeader', serial, leader })
    else this.refuse(client, serial, 'there is no leader')
  }

  protected refuse(client: NodeId, serial: number, reason: string): void {
    this.env.send(client, { type: 'refused', serial, reason })
  }

  protected async inTurn<T>(work: () => Promise<T>): Promise<T> {
    const before = this.lastWrite
    let done = (): void => {}
    this.lastWrite = new Promise((resolve) => (done = resolve))
    await before
    const result = await work()
    done()
    return result
  }

  /** Carries out a command on a file. Resolves to undefined if the outcome is unknown. */
  protected async carryOut(command: KvCommand, term: Term): Promise<Json | typeof NOT_DONE | undefined> {
    const { key } = command
    const known = term.files.get(key)
    const before = known === undefined ? await this.access({ key }, term) : known
    if (before === undefined) return NOT_DONE
    const { result, value } = carriedOut(command, before)
    if (command.f !== 'get' && (await this.access({ key, value }, term)) === undefined) return undefined
    term.files.set(key, value)
    return result
  }

  /**
   * Sends a request to the storage. If the outcome is unknown, the leader resigns, because the request may still be carried out.
   */
  protected async access(request: StorageRequest, term: Term): Promise<Json | undefined> {
    const { storage, timeout } = this.settings
    if (term !== this.term || this.holds === undefined) return undefined
    const fence = { lock: LEADER_LOCK, token: term.token, n: ++term.sent }
    const answer = await ask<StorageAnswer>(this.env, storage!, { ...request, fence }, timeout)
    if (answer !== undefined && 'value' in answer) return answer.value
    if (term === this.term) this.resign()
    return undefined
  }
}

/**
 * Creates servers that elect a leader by a lease. Use `logClient` for their clients, as for a replicated log.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { leaseLeader } from 'seedbed/protocols/locks'
 * const server = leaseLeader({ servers: ['lock'], storage: 'storage', clockError: 0.1 })
 * ```
 * @public
 */
export const leaseLeader = readyFactory(
  'leaseLeader',
  (
    options: LockClientOptions,
    server: typeof LeaseLeader = LeaseLeader,
  ): ProcessFactory & Makes<LeaseLeader> => {
    const settings = lockClientSettings(options)
    return (env: Env) => new server(env, settings)
  },
  { options: LOCK_CLIENT_RULES, usual: { servers: ['lock'], storage: 'storage' } },
)
