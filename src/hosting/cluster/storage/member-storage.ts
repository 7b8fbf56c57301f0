import { rejectUnknownFields, formatValue, findCaller } from '../../../engine/input/index.js'
import { unpackValue } from '../packed-values.js'
import type { ClusterMember } from '../cluster-member.js'
import type { MemberContext } from '../member-context.js'
import { current } from '../../node/incarnation.js'
import type { Legacy } from '../../../engine/kernel/legacy.js'
import { registerMember } from './async-store.js'
import { excludeFromHandles } from './handles.js'
import { hashFields } from './replay-check.js'
import { CallContext } from './call-context.js'
import { persistLegacyStore, replayLegacyCall } from './legacy-persist.js'
import { PersistedStore, type PersistOptions } from './persisted-store.js'
import { StoreFiles, type StoreFile } from './store-files.js'
import { findSynchronousProperty, type StoreMethods, type RecordedStoreCall } from './values.js'
import { WriteLog } from './write-log.js'

const STORE_FILE = 'store'

/** A disk record of `ClusterMember.store`. A record without `value` deletes its key. */
interface KeyValueRecord {
  readonly key: string
  readonly value?: unknown
}

interface OpenedStore {
  readonly file: StoreFile
  /** The line and column at which the member has opened it last. */
  readonly position: string
  readonly persisted: PersistedStore
}

/** Implements `store` and `persist` on a cluster member's simulated disk. Each restart of the member creates a new instance. */
export class MemberStorage {
  private values: Map<string, unknown> | undefined
  private readonly openFiles: string[] = []
  private context: CallContext | undefined
  private readonly opened = new Map<object, OpenedStore>()
  /** The adapter whose `store.set` is not durable yet. */
  private unflushedBy: object | undefined
  private flushCount = 0
  private readonly legacy: Legacy

  constructor(private readonly site: MemberContext) {
    this.legacy = site.effects.env.legacy
  }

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
    const functions: Pick<ClusterMember, 'store' | 'persist'> = {
      store: {
        get: <T>(key: string) => unpackValue(this.read().get(key)) as T | undefined,
        keys: () => [...this.read().keys()],
        set: (key, value, options) =>
          this.write({ key, value: this.site.packed(value, this.values?.get(key)) }, options),
        delete: (key, options) => this.write({ key }, options),
        flush: () => this.flush(),
      },
      persist,
    }
    for (const own of Object.values(functions)) excludeFromHandles(this.site, own)
    registerMember(functions, this.site)
    return functions
  }

  private read(): Map<string, unknown> {
    const adapter = this.context?.current?.store
    if (adapter !== undefined && this.opened.has(adapter))
      this.opened.get(adapter)!.file.unlisted.isAdapter = true
    // Only the adapter's own reads wait for its writes, so other code must not see them before they are durable.
    if (
      this.unflushedBy !== undefined &&
      this.unflushedBy !== adapter &&
      !this.site.isViewed &&
      current()?.effects === this.site.effects
    )
      this.flushNow(false)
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
    for (const { file } of this.opened.values()) file.unlisted.noteDurableWrite()
    if (options?.flush !== false) this.flush()
  }

  /** @param position - the line and column at which the member calls `persist` */
  private async persist(
    store: StoreMethods,
    writes: readonly string[],
    options: PersistOptions,
    position: string,
  ): Promise<StoreMethods> {
    const { site, openFiles, legacy } = this
    site.attempt('persist', () => checkPersistArguments(store, writes, options))
    if (site.effects.over) return store
    const listed = [...new Set(options.flushedBy === undefined ? writes : [...writes, options.flushedBy])]
    if (legacy.has('instant-storage')) {
      const name = openFiles.length === 0 ? 'persisted' : `persisted-${openFiles.length + 1}`
      openFiles.push(name)
      for (const call of this.recover<RecordedStoreCall>(name)) await replayLegacyCall(store, call)
      return persistLegacyStore(site, store, listed, name, options.flushedBy)
    }
    const previous = this.findReopened(store, options.name, position)
    if (previous?.[0] === store) return store
    previous?.[1].persisted.close()
    const identity = {
      name: options.name,
      position,
      writes,
      fingerprint: !legacy.has('shallow-persist') ? String([...hashFields(store)]) : '',
    }
    const file = previous?.[1].file ?? StoreFiles.of(site.effects.env).open(identity, openFiles)
    openFiles.push(file.name)
    file.unlisted.noteRestart()
    excludeFromHandles(site, store)
    const context = (this.context ??= new CallContext(site.effects))
    const log = new WriteLog(site, store, file, context)
    await log.restore(this.recover(file.name))
    const persisted = new PersistedStore(
      { site, store, file, context, log, timing: site.threads.storage!, legacy },
      listed,
      options,
    )
    this.opened.set(store, { file, position, persisted })
    return store
  }

  /** Returns the open store whose data a store with its name takes over. */
  private findReopened(
    store: object,
    name: string | undefined,
    position: string,
  ): [object, OpenedStore] | undefined {
    const { legacy, site } = this
    if (name === undefined || legacy.has('named-stores-start-empty')) return undefined
    const namesakes = [...this.opened].filter(([, { file }]) => file.identity.name === name)
    if (legacy.has('namesakes-share-store')) return namesakes.at(-1)
    const ofLine = namesakes.findLast(([other, opened]) => other === store || opened.position === position)
    if (ofLine !== undefined || !site.isStarting) return ofLine ?? namesakes.at(-1)
    for (const [, { persisted }] of namesakes) persisted.noteNamesake()
    return undefined
  }

  private recover<R>(file: string): readonly R[] {
    const { effects } = this.site
    return effects.attempt(() => effects.env.disk.recover<R>(file), [])
  }

  /** A flush normally blocks the whole member. Inside an asynchronous method of a persisted store, it delays only that method. */
  private flush(): void {
    const { effects } = this.site
    const { assertIo } = effects.env.disk
    // A deferred flush cannot report an error, so its writes must not be lost.
    if (assertIo && this.unflushedBy === undefined)
      effects.attempt(() => assertIo('flush', STORE_FILE), undefined)
    const call = this.context?.current
    if (call?.deferFlush === undefined || this.mayShowWrite(call.store))
      return this.flushNow(call?.isAsync !== true)
    const { flushCount } = this
    this.unflushedBy = call.store
    call.deferFlush(() => void (flushCount === this.flushCount && this.flushNow(false)))
  }

  /** Returns whether an adapter could show a write before it is durable. The write then cannot be delayed, which is a gap. */
  private mayShowWrite(adapter: object): boolean {
    const key = this.legacy.has('visible-writes-unflushed') ? undefined : findSynchronousProperty(adapter)
    if (key === undefined) return false
    this.opened
      .get(adapter)
      ?.file.reportNoDelay(
        String(key),
        `persist cannot delay the writes of an adapter with the property "${String(key)}", which is not an async method. So it would miss a write that is not awaited. Use asyncStore, or give the adapter only async methods`,
      )
    return true
  }

  private flushNow(blocks: boolean): void {
    const { effects } = this.site
    this.flushCount++
    this.unflushedBy = undefined
    effects.attempt(
      () => (blocks ? effects.env.disk.flushOnly([STORE_FILE]) : effects.env.disk.completeFlush(STORE_FILE)),
      undefined,
    )
  }
}

function checkPersistArguments(
  store: StoreMethods,
  writes: readonly string[],
  options: PersistOptions,
): void {
  rejectUnknownFields('persist', options, { flushedBy: true, ordered: true, name: true, callbacks: true })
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
  const { callbacks = [] } = options
  if (!Array.isArray(callbacks) || callbacks.some((name) => typeof name !== 'string'))
    throw new TypeError(`callbacks must be an array of method names, but got ${formatValue(callbacks)}`)
  const isPath = (name: unknown): boolean =>
    typeof name === 'string' && name.includes('.') && name.split('.')[0] in Object(store)
  for (const name of [
    ...([writes, callbacks].flat() as string[]).filter((write) => !isPath(write)),
    options.flushedBy,
  ])
    if (name !== undefined && typeof store?.[name] !== 'function')
      throw new TypeError(`found ${formatValue(name)}; expected the name of a method of the store`)
}
