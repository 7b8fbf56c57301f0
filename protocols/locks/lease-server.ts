import type { Env, Process, Makes, ProcessFactory } from 'seedbed'
import { finiteTime } from '../common/number-limits.js'
import { readyFactory } from '../common/ready-factory.js'
import type { LeaseAnswer, LeaseRequest } from './messages.js'

const FILE = 'token'

/** Options of `leaseServer`. @public */
export interface LeaseServerOptions {
  /** The longest TTL that a client requests, ms. After a start the server refuses all locks for this time. Default: 300. */
  readonly longestTtl?: number
}

interface Held {
  readonly owner: string
  readonly token: number
  /** The end of the lease, by this server's `uptime`. */
  readonly until: number
}

/**
 * Expiring locks on one server, as they are commonly built on Redis (redis/redis-doc, docs/manual/patterns/distributed-locks.md).
 * Locks are kept only in memory, and a restarted server does not know how long it was down.
 * @public
 */
export class LeaseServer implements Process<LeaseRequest> {
  protected readonly held = new Map<string, Held>()
  protected lastToken = 0

  constructor(
    protected readonly env: Env,
    protected readonly settings: Required<LeaseServerOptions>,
  ) {}

  start(): void {
    this.lastToken = this.env.disk.recover<number>(FILE)[0] ?? 0
  }

  serve(request: LeaseRequest): LeaseAnswer {
    switch (request.f) {
      case 'acquire':
        return this.acquire(request.lock, request.owner, request.ttl)
      case 'extend':
        return { done: this.extend(request.lock, request.owner, request.ttl) }
      case 'release':
        return { done: this.release(request.lock, request.owner) }
    }
  }

  protected acquire(lock: string, owner: string, ttl: number): LeaseAnswer {
    if (this.staysOut()) {
      this.env.note('stays-out')
      return { done: false }
    }
    if (this.holder(lock) !== undefined) {
      this.env.note('taken', { lock })
      return { done: false }
    }
    // The lease is counted from before the disk write, because the client counts from its request.
    const until = this.env.uptime() + ttl
    const token = this.nextToken()
    this.hold(lock, { owner, token, until })
    return { done: true, token }
  }

  protected extend(lock: string, owner: string, ttl: number): boolean {
    const holder = this.holder(lock)
    if (holder?.owner !== owner) return false
    this.hold(lock, { ...holder, until: this.env.uptime() + ttl })
    return true
  }

  /** Compares the owner before it deletes the lock, which may have expired and belong to another client by now. */
  protected release(lock: string, owner: string): boolean {
    return this.holder(lock)?.owner === owner && this.held.delete(lock)
  }

  protected hold(lock: string, held: Held): void {
    this.held.set(lock, held)
    this.env.note('held', { lock })
  }

  protected holder(lock: string): Held | undefined {
    const held = this.held.get(lock)
    return held !== undefined && this.env.uptime() < held.until ? held : undefined
  }

  /** Returns whether earlier leases may still be valid. The server has forgotten them in a crash. */
  protected staysOut(): boolean {
    return this.env.uptime() < this.settings.longestTtl
  }

  /** Returns a new token. It is stored first, because a token that is used twice protects nothing. */
  protected nextToken(): number {
    this.env.disk.replace(FILE, [++this.lastToken])
    this.env.disk.flush()
    return this.lastToken
  }
}

/**
 * Creates lease servers.
 *
 * @example
 * ```ts
 * import { leaseServer } from 'seedbed/protocols/locks'
 * const server = leaseServer({ longestTtl: 10_000 })
 * ```
 * @public
 */
export const leaseServer = readyFactory(
  'leaseServer',
  (
    options: LeaseServerOptions = {},
    server: typeof LeaseServer = LeaseServer,
  ): ProcessFactory & Makes<LeaseServer> =>
    (env: Env) =>
      new server(env, { longestTtl: 300, ...options }),
  { options: { longestTtl: finiteTime } },
)
