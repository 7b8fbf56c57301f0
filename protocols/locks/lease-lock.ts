import type { Env, NodeId } from 'seedbed'
import { ask } from '../service/remote.js'
import { type Lease, type LockClientSettings, type LockKeeper, validity } from './lease.js'
import type { LeaseAnswer, LeaseRequest } from './messages.js'

/** The margin that implementations of Redlock add for the precision with which Redis expires keys, ms. */
const PRECISION = 2

/**
 * Locks on several independent lease servers: Redlock (redis/redis-doc, docs/manual/patterns/distributed-locks.md). With one
 * server it is the simple lock with `SET NX PX`.
 * @public
 */
export class LeaseLock implements LockKeeper {
  /** The value that identifies this client's last attempt on the servers. */
  protected owner = ''

  constructor(
    protected readonly env: Env,
    protected readonly settings: LockClientSettings,
  ) {}

  protected get servers(): readonly NodeId[] {
    return this.settings.servers ?? this.env.nodes('server')
  }

  async acquire(lock: string): Promise<Lease | undefined> {
    this.owner = this.newOwner()
    const lease = await this.hold('acquire', lock)
    if (lease === undefined) await this.release(lock)
    return lease
  }

  protected newOwner(): string {
    return `${this.env.id}-${this.env.random('owner').int(0, 1e12)}`
  }

  async extend({ lock, token }: Lease): Promise<Lease | undefined> {
    const lease = await this.hold('extend', lock)
    return lease && { ...lease, ...(token !== undefined && { token }) }
  }

  /** Acquires or extends a lock. The client holds it if more than half of the servers have agreed before the lease ends. */
  protected async hold(f: 'acquire' | 'extend', lock: string): Promise<Lease | undefined> {
    const { ttl } = this.settings
    const asked = this.env.uptime()
    const answers = await this.askAll({ f, lock, owner: this.owner, ttl })
    const until = this.endOfLease(asked)
    const held = answers.filter((answer) => answer?.done === true)
    if (held.length <= this.servers.length / 2 || !this.isInTime(until)) {
      this.env.note('not-held', { f, servers: held.length })
      return undefined
    }
    // Tokens of different servers cannot be compared, so Redlock has none.
    const token = this.servers.length === 1 ? held[0]?.token : undefined
    return { lock, until, ...(token !== undefined && { token }) }
  }

  /**
   * Returns the end of a lease. It is counted from the request, because the first server may have granted the lock immediately.
   */
  protected endOfLease(asked: number): number {
    const { ttl, clockError } = this.settings
    return asked + validity(ttl, clockError) - PRECISION
  }

  protected isInTime(until: number): boolean {
    return this.env.uptime() < until
  }

  /** Releases the lock on every server, because one that has not answered may have granted it. */
  async release(lock: string): Promise<void> {
    await this.askAll({ f: 'release', lock, owner: this.owner })
  }

  protected askAll(request: LeaseRequest): Promise<(LeaseAnswer | undefined)[]> {
    const { timeout } = this.settings
    return Promise.all(this.servers.map((server) => ask<LeaseAnswer>(this.env, server, request, timeout)))
  }
}
