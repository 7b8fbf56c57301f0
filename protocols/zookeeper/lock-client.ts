import { CallTimeoutError, type ClientEnv, type NodeId, type ProcessFactory } from 'seedbed'
import type { StorageAnswer, StorageRequest } from 'seedbed/protocols/locks'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'
import { checkOperation } from '../common/operations.js'
import type { ConnectionMessage } from './messages.js'
import { Lock } from './recipes.js'
import { isError, ZooKeeperError } from './operations.js'
import { ZooKeeperProcess, type ZooKeeperClientOptions, CLIENT_RULES } from './zookeeper-process.js'

/** Options of `zookeeperLock`. @internal */
export interface ZooKeeperLockOptions extends ZooKeeperClientOptions {
  /** The server on which holders write. It does not belong to the ensemble. */
  readonly storage: NodeId
}

/**
 * An operation under a lock. `acquire` returns the token, `write` returns whether the storage accepted the write, and `use` does
 * all three.
 * @internal
 */
export interface LockOperation {
  readonly f: 'acquire' | 'write' | 'release' | 'use'
}

/** The lock from the view of its holder. @internal */
export interface HeldLock {
  readonly lock: Lock
  readonly session: number
  readonly token: number
}

/** A client that writes to a storage under a lock. @internal */
export class ZooKeeperLock extends ZooKeeperProcess<LockOperation> {
  private held: HeldLock | null = null
  private writes = 0

  constructor(
    env: ClientEnv,
    protected override readonly options: ZooKeeperLockOptions,
    private readonly recipe: typeof Lock,
  ) {
    super(env, options)
  }

  /** The lock that the client believes to hold. Its session may have ended without its knowledge. */
  get holds(): HeldLock | null {
    const { held, zookeeper } = this
    return held?.session === zookeeper?.session && zookeeper.state !== 'expired' ? held : null
  }

  protected override async perform(operation: LockOperation): Promise<unknown> {
    checkOperation('zookeeperLock', operation, ['acquire', 'write', 'release', 'use'])
    switch (operation.f) {
      case 'acquire':
        return this.acquire()
      case 'write':
        return this.write()
      case 'release':
        return this.release()
      case 'use':
        if (this.holds === null) await this.acquire()
        await this.write()
        return this.release()
    }
  }

  /** Waits for the lock. If the session ends, it continues with the next one. */
  private async acquire(): Promise<number> {
    if (this.holds !== null) throw new ZooKeeperError('NodeExists', '/lock')
    const lock = new this.recipe('/lock', `${this.env.id}-${this.env.random('guid').int(0, 1e9)}`)
    for (;;) {
      const { zookeeper } = this
      try {
        const token = await lock.acquire(zookeeper)
        this.held = { lock, session: zookeeper.session!, token }
        return token
      } catch (error) {
        if (!isError(error, 'SessionExpired')) throw error
      }
      if (zookeeper.state === 'expired') this.openSession()
    }
  }

  private async write(): Promise<{ readonly token: number; readonly accepted: boolean }> {
    const { token } = this.mustHold()
    try {
      const answer = await this.env.call<StorageAnswer>(this.options.storage, this.signed(token), {
        timeout: 200,
      })
      return { token, accepted: !('refused' in answer) }
    } catch (error) {
      if (error instanceof CallTimeoutError) throw new ZooKeeperError('ConnectionLoss')
      throw error
    }
  }

  private signed(token: number): StorageRequest {
    return { key: 'file', value: this.env.id, fence: { lock: '/lock', token, n: ++this.writes } }
  }

  /** Releases the lock. The client stops using it before it sends the request. */
  private async release(): Promise<void> {
    const { lock } = this.mustHold()
    this.held = null
    await lock.release(this.zookeeper)
  }

  private mustHold(): HeldLock {
    const { holds } = this
    if (holds === null) throw new ZooKeeperError('NoNode', '/lock')
    return holds
  }
}

/**
 * Makes clients that write to a storage under a lock.
 *
 * @example
 * ```ts
 * import { zookeeperLock } from './lock-client.js'
 * typeof zookeeperLock({ storage: 'n4' }) // => 'function'
 * ```
 * @internal
 */
export const zookeeperLock = readyFactory(
  'zookeeperLock',
  (
    options: ZooKeeperLockOptions,
    { client = ZooKeeperLock, lock = Lock }: { client?: typeof ZooKeeperLock; lock?: typeof Lock } = {},
  ): ProcessFactory<ConnectionMessage> =>
    (env: ClientEnv) =>
      new client(env, options, lock),
  {
    options: { ...CLIENT_RULES, storage: rule.required(rule.string) },
    classes: ['client', 'lock'],
  },
)
