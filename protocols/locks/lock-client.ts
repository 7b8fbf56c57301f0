import type { ClientEnv, ClientProcess, NodeId, ProcessFactory } from 'seedbed'
import type { ClientAnswer } from 'seedbed/protocols/replicated-log'
import { kv, type Json, type KvCommand } from 'seedbed/protocols/state-machines'
import { ask } from '../service/remote.js'
import { checkOperation } from '../common/operations.js'
import { readyFactory } from '../common/ready-factory.js'
import { LeaseLock } from './lease-lock.js'
import {
  LOCK_CLIENT_RULES,
  type Lease,
  type LockClientOptions,
  lockClientSettings,
  type LockClientSettings,
  type LockKeeper,
  type LockKeeperClass,
} from './lease.js'
import type { Fence, StorageAnswer, StorageRequest } from './messages.js'

/** The number of steps in the client's work. After each step it checks its clock. */
const STEPS = 5

/**
 * A client that works under a lock: it reads a file, works on it, and writes it back. It extends the lock in time. It stops when
 * the lock has ended by its own clock, even if the servers still consider it valid.
 * @public
 */
export class LockClient implements ClientProcess<ClientAnswer, KvCommand> {
  lease: Lease | undefined
  protected readonly locks: LockKeeper

  constructor(
    protected readonly env: ClientEnv,
    protected readonly settings: LockClientSettings,
    locks: LockKeeperClass,
  ) {
    this.locks = new locks(env, settings)
  }

  /** The lock that this client may use now. No two clients may use the same lock: see `oneHolder`. */
  get holds(): string | undefined {
    return this.timeLeft() > 0 ? this.lease!.lock : undefined
  }

  protected timeLeft(): number {
    return this.lease === undefined ? 0 : this.lease.until - this.env.uptime()
  }

  async invoke(command: KvCommand, id: number): Promise<void> {
    // A subclass may add operations in `workOn`.
    if (this.workOn === LockClient.prototype.workOn)
      checkOperation('lockClient', command, ['get', 'put', 'append', 'cas', 'delete'])
    this.locks.begin?.(id)
    if (command.f === 'get' && this.settings.storage !== undefined) return this.read(command.key)
    if (!(await this.acquire(command.key))) return this.env.fail('the lock could not be acquired')
    const end = await this.workOn(command)
    await this.release(command.key)
    end()
  }

  // These are async because they resolve promises that `invoke` awaits.
  async receive(message: ClientAnswer, from: NodeId): Promise<void> {
    this.locks.receive?.(message, from)
  }

  async timeout(name: string): Promise<void> {
    this.locks.timeout?.(name)
  }

  protected async acquire(lock: string): Promise<boolean> {
    const { patience, retry } = this.settings
    const giveUp = this.env.uptime() + patience
    while (this.env.uptime() < giveUp) {
      this.lease = await this.locks.acquire(lock)
      if (this.holds !== undefined) {
        this.env.note('acquired', { lock })
        return true
      }
      await this.env.sleep(this.env.random('retry').between(...retry))
    }
    await this.release(lock)
    return false
  }

  /** Releases the lock. The client stops using it before it informs the servers. */
  protected async release(lock: string): Promise<void> {
    this.lease = undefined
    this.env.note('released', { lock })
    await this.locks.release(lock)
  }

  /** Returns a function that reports the outcome of the operation. */
  protected async workOn(command: KvCommand): Promise<() => void> {
    const before = await this.access(command.key, 0)
    if (before === undefined) return () => this.env.fail('the file could not be read')
    if (!(await this.work())) return () => this.env.fail('the lock ended before the work was done')
    const { result, value } = carriedOut(command, before)
    // The draft may arrive after the result. Its number shows the storage that it is older.
    if (this.settings.drafts) void this.access(command.key, 1, before)
    const after = await this.access(command.key, 2, value)
    // A refusal may answer a copy of a request that was already carried out.
    return after === undefined ? () => this.env.info('not written') : () => this.env.ok(result)
  }

  /** Returns whether the client held the lock during the whole work. */
  protected async work(): Promise<boolean> {
    for (let step = 0; step < STEPS; step++) {
      await this.env.sleep(this.settings.work / STEPS)
      if (this.timeLeft() < this.settings.ttl / 2) await this.extend()
      if (this.holds === undefined) {
        this.env.note('overrun')
        return false
      }
    }
    return true
  }

  protected async extend(): Promise<void> {
    const longer = this.lease && (await this.locks.extend(this.lease))
    if (longer === undefined) return
    this.lease = longer
    this.env.note('extended')
  }

  /**
   * Reads or writes the file, as the n-th request under the lock. Resolves to undefined if the request was refused or there was
   * no answer.
   */
  protected async access(key: string, n: number, value?: Json): Promise<Json | undefined> {
    const { storage, timeout } = this.settings
    if (storage === undefined) return null
    const request: StorageRequest = { key, fence: this.fence(n), ...(value !== undefined && { value }) }
    const answer = await ask<StorageAnswer>(this.env, storage, request, timeout)
    return answer === undefined || 'refused' in answer ? undefined : answer.value
  }

  protected fence(n: number): Fence | undefined {
    const { lock, token } = this.lease ?? {}
    return lock === undefined || token === undefined ? undefined : { lock, token, n }
  }

  /** Reads a file without a lock, because no write depends on it. */
  protected async read(key: string): Promise<void> {
    const { storage, timeout } = this.settings
    const answer = await ask<StorageAnswer>(this.env, storage!, { key }, timeout)
    if (answer === undefined || 'refused' in answer) this.env.fail('the file could not be read')
    else this.env.ok(answer.value)
  }
}

/** Returns the result of a command on a file, and the new value of the file. */
export function carriedOut(
  command: KvCommand,
  before: Json,
): { readonly result: Json; readonly value: Json } {
  const { key } = command
  const file = kv()
  file.apply({ f: 'put', key, value: before })
  const result = file.apply(command)
  return { result, value: file.apply({ f: 'get', key }) }
}

/** The classes of a client. A mutant replaces one with a subclass. @internal */
export interface LockClientClasses {
  readonly client?: typeof LockClient
  /** The class that keeps the locks. Default: `LeaseLock`. */
  readonly locks?: LockKeeperClass
}

/**
 * Creates clients that work under locks.
 *
 * @throws InputError when an option is invalid
 *
 * @example
 * ```ts
 * import { lockClient, SessionLock } from 'seedbed/protocols/locks'
 * const onRedis = lockClient({ servers: ['lock'], storage: 'storage' })
 * const onLockService = lockClient({ lockDelay: 500 }, { locks: SessionLock })
 * ```
 * @public
 */
export const lockClient = readyFactory(
  'lockClient',
  (
    options: LockClientOptions = {},
    { client = LockClient, locks = LeaseLock }: LockClientClasses = {},
  ): ProcessFactory => {
    const settings = lockClientSettings(options)
    return (env: ClientEnv) => new client(env, settings, locks)
  },
  { options: LOCK_CLIENT_RULES, classes: ['client', 'locks'] },
)
