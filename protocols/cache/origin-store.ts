import { uniform, type Env, type NodeId, type Makes, type ProcessFactory } from 'seedbed'
import { toMillis } from '../../src/engine/kernel/internal.js'
import { samplerOf } from 'seedbed/network'
import { Service } from 'seedbed/protocols/service'
import { kv, type Json, type KvCommand } from 'seedbed/protocols/state-machines'
import { readyFactory } from '../common/ready-factory.js'
import type { CacheMessage, StoreCopy } from './messages.js'
import { ORIGIN_STORE_RULES, type OriginStoreOptions } from './options.js'
import type { Versioned } from './read-through-cache.js'

interface WrittenRecord {
  readonly command: KvCommand
  readonly version: number
}

/** The store behind the caches: a key-value store on one disk that counts the writes of each key. @public */
export class OriginStore extends Service {
  protected readonly values = kv()
  protected readonly versions = new Map<string, number>()

  constructor(
    env: Env,
    protected readonly settings: Required<OriginStoreOptions>,
  ) {
    super(env)
  }

  start(): void {
    for (const { command, version } of this.env.disk.recover<WrittenRecord>('writes')) {
      this.values.apply(command)
      this.versions.set(command.key, version)
    }
  }

  /** Returns the current value of a key and its version, which is 0 if it was never written. */
  async read({ key }: { readonly key: string }): Promise<Versioned<Json>> {
    return { value: this.values.apply({ f: 'get', key }), version: this.versionOf(key) }
  }

  /** Writes first to the store and then invalidates the caches. In the other order, a cache could load the old value again. */
  async write(command: KvCommand): Promise<Json> {
    const result = await this.commit(command)
    this.invalidate(command.key, this.versionOf(command.key))
    return result
  }

  protected async commit(command: KvCommand): Promise<Json> {
    await this.env.sleep(toMillis(samplerOf(this.settings.commitTime)(this.env.random('commit').next())))
    const { key } = command
    const version = this.versionOf(key) + 1
    const written: WrittenRecord = { command, version }
    this.env.disk.append('writes', written)
    this.env.disk.flush()
    this.versions.set(key, version)
    const result = this.values.apply(command)
    const copy: StoreCopy = {
      type: 'store/copy',
      key,
      value: this.values.apply({ f: 'get', key }),
      version,
    }
    for (const replica of this.settings.replicas) this.env.send(replica, copy)
    return result
  }

  protected invalidate(key: string, version: number): void {
    for (const cache of this.settings.caches) this.env.send(cache, { type: 'cache/invalidate', key, version })
  }

  protected versionOf(key: string): number {
    return this.versions.get(key) ?? 0
  }
}

/** A copy of the store in memory. It is as recent as the last message that it has received. @internal */
export class OriginReplica extends Service {
  protected readonly copies = new Map<string, Versioned<Json>>()

  async read({ key }: { readonly key: string }): Promise<Versioned<Json>> {
    return this.copies.get(key) ?? { value: null, version: 0 }
  }

  override async receive(message: CacheMessage, from: NodeId): Promise<void> {
    if (message.type === 'store/copy') this.copy(message)
    else if (message.type !== 'cache/invalidate') await super.receive(message, from)
  }

  protected copy({ key, value, version }: StoreCopy): void {
    if (version > (this.copies.get(key)?.version ?? 0)) this.copies.set(key, { value, version })
  }
}

/**
 * Makes the store behind the caches.
 *
 * @example
 * ```ts
 * import { originStore } from 'seedbed/protocols/cache'
 * const store = originStore({ caches: ['cache-1', 'cache-2'] })
 * ```
 * @public
 */
export const originStore = readyFactory(
  'originStore',
  (
    options: OriginStoreOptions = {},
    store: typeof OriginStore = OriginStore,
  ): ProcessFactory & Makes<OriginStore> =>
    (env: Env) =>
      new store(env, { caches: [], replicas: [], commitTime: uniform(1, 5), ...options }),
  { options: ORIGIN_STORE_RULES },
)
