import type { ClientEnv, NodeId } from 'seedbed'
import { belowOne, finiteTime, positiveTime, retryRange } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'

/** A lock that is held for a limited time. @public */
export interface Lease {
  readonly lock: string
  /** The time until which its holder may use it, by the holder's `uptime`. */
  readonly until: number
  /**
   * Increases with each grant of the lock, so that a resource can distinguish old holders from the current one. Absent if the
   * servers cannot count grants.
   */
  readonly token?: number
}

/** Acquires, extends and releases locks for a client, independent of the kind of lock server. @public */
export interface LockKeeper {
  /** Makes one attempt. Resolves to undefined if the lock is taken or there is no answer in time. */
  acquire(lock: string): Promise<Lease | undefined>
  /** Resolves to the lease with a later end, or to undefined if the old end stays. */
  extend(lease: Lease): Promise<Lease | undefined>
  /** Releases a lock, or stops waiting for it. */
  release(lock: string): Promise<void>
  /** Called before each operation of the client with its number. Numbers increase, also after crashes. */
  begin?(operation: number): void
  /** Receives messages and timers of the client. Needed only if the keeper does not use `env.call`. */
  receive?(message: any, from: NodeId): void
  timeout?(name: string): void
}

/** The class that keeps a client's locks: `LeaseLock`, `SessionLock` or your own. @internal */
export type LockKeeperClass = new (env: ClientEnv, settings: LockClientSettings) => LockKeeper

/**
 * Returns how long a holder may use a lease of `ttl` ms, by its own clock and counted from before its request. This is less than
 * `ttl`, because the holder's clock may be slow and the server's clock fast.
 *
 * @param clockError - the maximum error of the rate of any clock, as a fraction
 *
 * @example
 * ```ts
 * import { validity } from './lease.js'
 * Math.round(validity(10_000, 0.005)) // => 9900
 * ```
 * @internal
 */
export function validity(ttl: number, clockError: number): number {
  return (ttl * (1 - clockError)) / (1 + clockError)
}

/** Options of `lockClient` and `leaseLeader`. Times in ms. @public */
export interface LockClientOptions {
  /** The servers that keep the locks. Default: all servers. */
  readonly servers?: readonly NodeId[]
  /** The storage that is written under the lock. Default: none; the client only holds the lock. */
  readonly storage?: NodeId
  /** The time after which a lock or a session ends if it is not extended. Default: 300. */
  readonly ttl?: number
  /** The maximum error of the rate of any clock, as a fraction. Default: 0.05. */
  readonly clockError?: number
  /** The time for which a lock stays taken after its holder has failed. Only for sessions. Default: 0. */
  readonly lockDelay?: number
  /** The timeout for a server's answer. Default: 50. */
  readonly timeout?: number
  /** The range of the pause before the client requests a taken lock again. Default: 20 to 60. */
  readonly retry?: readonly [min: number, max: number]
  /** The time after which the client stops waiting for a lock. Default: 2000. */
  readonly patience?: number
  /** The duration of the work under the lock. Default: 200. */
  readonly work?: number
  /**
   * Whether the client writes the unchanged file just before it writes the result, without waiting for the answer. Default:
   * false.
   */
  readonly drafts?: boolean
}

export const LOCK_CLIENT_RULES: rule.OptionRules<LockClientOptions> = {
  servers: rule.array,
  storage: rule.string,
  ttl: positiveTime,
  clockError: belowOne,
  lockDelay: finiteTime,
  timeout: positiveTime,
  retry: retryRange,
  patience: positiveTime,
  work: finiteTime,
  drafts: rule.boolean,
}

/** Options with every default filled in. @public */
export type LockClientSettings = Required<Omit<LockClientOptions, 'servers' | 'storage'>> &
  Pick<LockClientOptions, 'servers' | 'storage'>

/** Returns the options with their defaults. @throws RangeError when an option is invalid. */
export function lockClientSettings(options: LockClientOptions): LockClientSettings {
  const filled: LockClientSettings = {
    ttl: 300,
    clockError: 0.05,
    lockDelay: 0,
    timeout: 50,
    retry: [20, 60],
    patience: 2_000,
    work: 200,
    drafts: false,
    ...options,
  }
  const { ttl, timeout } = filled
  if (2 * timeout >= ttl)
    throw new RangeError(
      `timeout is ${timeout} ms and ttl ${ttl} ms; ttl must be more than twice the timeout, otherwise a lock ends before it can be extended`,
    )
  return filled
}
