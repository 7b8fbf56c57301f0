import { rejectUnknownFields, formatValue } from '../../../engine/input/index.js'
import { unpackValue } from '../packed-values.js'
import type { ClusterMember } from '../cluster-member.js'
import type { MemberContext } from '../member-context.js'
import { findCaller } from '../../node/caller.js'
import { CallContext } from './call-context.js'
import { persistLegacyStore, replayLegacyCall } from './legacy-persist.js'
import { PersistedStore, type PersistOptions } from './persisted-store.js'
import { StoreFiles } from './store-files.js'
import type { StoreMethods, RecordedStoreCall } from './values.js'
import { WriteLog } from './write-log.js'

const STORE_FILE = 'store'

/** A disk record of `ClusterMember.store`. A record without `value` deletes its key. */
interface KeyValueRecord {
  readonly key: string
  readonly value?: unknown
}

/** Implements `store` and `persist` on a cluster member's simulated disk. Each restart of the member creates a new instance. */
export class MemberStorage {
  private values: Map<string, unknown> | undefined
  private readonly openFiles: string[] = []
  private context: CallContext | undefined

  constructor(private readonly site: MemberContext) {}

  /** Returns the storage functions of `ClusterMember`. */
  functions(): Pick<ClusterMember, 'store' | 'persist'> {
    const persist: ClusterMember['persist'] = (store, writes, options = {}) => {
      const caller = findCaller(persist)
      return this.persist(
        store as StoreMethods,
        writes,
        options,
        `${caller?.getLineNumber()}:${caller?.getColumnNumber()}`,
      ) as Promise<typeof store>
    }
    return {
      store: {
        get: <T>(key: string) => unpackValue(this.read().get(key)) as T | undefined,
        keys: () => [...this.read().keys()],
        set: (key, value, options) =>
          this.write({ key, value: this.site.packed(value, this.values?.get(key)) }, options),
        delete: (key, options) => this.write({ key }, options),
        flush: () => this.flush(STORE_FILE),
      },
      persist,
    }
  }

  private read(): Map<string, unknown> {
    if (this.values === undefined) {
      const writes = this.recover<KeyValueRecord>(STORE_FILE)
      this.values = new Map()
      for (const write of writes) this.apply(write)
    }
    return this.values
  }

  private apply(write: KeyValueRecord): void {
    if ('value' in write) this.read().set(write.key, write.value)
    else this.read().delete(write.key)
  }

  private write(write: KeyValueRecord, options: { readonly flush?: boolean } | undefined): void {
    this.read()
    this.site.attempt('store.set', () => {
      if (options !== undefined) rejectUnknownFields('store.set', options, { flush: true })
      this.site.effects.env.disk.append(STORE_FILE, write)
    })
    this.apply(write)
    if (options?.flush !== false) this.flush(STORE_FILE)
  }

  /** @param position - the line and column at which the member calls `persist` */
  private async persist(
    store: StoreMethods,
    writes: readonly string[],
    options: PersistOptions,
    position: string,
  ): Promise<StoreMethods> {
    const { site, openFiles } = this
    site.attempt('persist', () => checkPersistArguments(store, writes, options))
    if (site.effects.over) return store
    const listed = [...new Set(options.flushedBy === undefined ? writes : [...writes, options.flushedBy])]
    const timing = site.threads.storage
    if (timing === undefined) {
      const name = openFiles.length === 0 ? 'persisted' : `persisted-${openFiles.length + 1}`
      openFiles.push(name)
      for (const call of this.recover<RecordedStoreCall>(name)) await replayLegacyCall(store, call)
      return persistLegacyStore(site, store, listed, name, options.flushedBy)
    }
    const file = StoreFiles.of(site.effects.env).open({ name: options.name, position, writes }, openFiles)
    openFiles.push(file.name)
    const context = (this.context ??= new CallContext(site.effects))
    const log = new WriteLog(site, store, file, context)
    await log.restore(this.recover(file.name))
    new PersistedStore({ site, store, file, context, log, timing }, options).wrap(store, listed)
    return store
  }

  private recover<R>(file: string): readonly R[] {
    const { effects } = this.site
    return effects.attempt(() => effects.env.disk.recover<R>(file), [])
  }

  private flush(file: string): void {
    const { effects } = this.site
    // A flush on a slow disk normally blocks the whole member. Inside an async method of a `persist` store, it delays only that method.
    const blocks = this.context?.current?.isAsync !== true
    effects.attempt(
      () => (blocks ? effects.env.disk.flushOnly([file]) : effects.env.disk.completeFlush(file)),
      undefined,
    )
  }
}

function checkPersistArguments(
  store: StoreMethods,
  writes: readonly string[],
  options: PersistOptions,
): void {
  rejectUnknownFields('persist', options, { flushedBy: true, ordered: true, name: true })
  for (const [option, type] of [
    ['ordered', 'boolean'],
    ['name', 'string'],
  ] as const)
    if (options[option] !== undefined && typeof options[option] !== type)
      throw new TypeError(`${option} must be a ${type}, but got ${formatValue(options[option])}`)
  if (!Array.isArray(writes))
    throw new TypeError(
      `found ${formatValue(writes)}; expected the names of the methods that write, such as ['set']`,
    )
  for (const name of [...(writes as readonly string[]), options.flushedBy])
    if (name !== undefined && typeof store?.[name] !== 'function')
      throw new TypeError(`found ${formatValue(name)}; expected the name of a method of the store`)
}
