/**
 * Makes an in-memory store behave like a database. A method runs as soon as it is called, but its write becomes durable only after a
 * delay, and its result reaches the caller after a further one.
 */
import { types } from 'node:util'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { formatCall, type StorageTiming } from '../../machine/storage-timing.js'
import { current } from '../../node/incarnation.js'
import { inContextOf } from '../../node/stand-ins/async-context.js'
import type { MemberContext } from '../member-context.js'
import type { StoreCall, CallContext } from './call-context.js'
import { StoreConnection } from './connection.js'
import type { StoreFile } from './store-files.js'
import {
  copyData,
  isFunction,
  isThenable,
  listMethods,
  type StoreMethod,
  type StoreMethods,
  observeOutcome,
} from './values.js'
import type { StoreWrite } from './write.js'
import type { WriteLog } from './write-log.js'

export interface PersistOptions {
  readonly flushedBy?: string
  readonly ordered?: boolean
  readonly name?: string
}

interface StoreDependencies {
  readonly site: MemberContext
  readonly store: StoreMethods
  readonly file: StoreFile
  readonly context: CallContext
  readonly log: WriteLog
  readonly timing: StorageTiming
}

/** A member's call of a store method. */
interface StoreInvocation extends StoreCall {
  readonly method: PropertyKey
  readonly given: readonly unknown[]
  isAsync: boolean
  write?: StoreWrite
  /** Whether the store method has already returned without a promise, so it is either synchronous or callback-style. */
  hasReturned?: boolean
  hasCalledBack?: boolean
  outcome?: { readonly hasFailed: boolean; readonly value: unknown; readonly at: number }
}

export class PersistedStore {
  private readonly connection: StoreConnection
  /** The writes that have begun and are not durable, in order. */
  private readonly uncommitted = new Set<StoreWrite>()
  /** The cached wrappers of callbacks passed to read methods. `off(listener)` needs the same wrapper as `on(listener)`. */
  private readonly listeners = new WeakMap<StoreMethod, StoreMethod>()

  constructor(
    private readonly parts: StoreDependencies,
    private readonly options: PersistOptions,
  ) {
    this.connection = new StoreConnection(parts.timing, options.ordered ?? true)
  }

  /** Wraps the methods of the user's store, or of one of its async iterators, to add latency and to log the calls listed in `writes`. */
  wrap(object: StoreMethods, writes: readonly PropertyKey[]): void {
    const { store, file } = this.parts
    for (const method of new Set([...listMethods(object), ...writes])) {
      const original = object[method]
      const isWrite = writes.includes(method)
      const isDeclaredAsync = types.isAsyncFunction(original) && !types.isGeneratorFunction(original)
      const apply = (_: StoreMethod, self: unknown, given: unknown[]): unknown => {
        const isAsync = isDeclaredAsync || file.styles.get(method) === 'promise'
        return this.invoke({ store, method, given, isAsync }, original.bind(isWrite ? object : self), isWrite)
      }
      const attributes = Object.hasOwn(object, method) ? {} : { writable: true, configurable: true }
      Object.defineProperty(object, method, { value: new Proxy(original, { apply }), ...attributes })
    }
  }

  private invoke(call: StoreInvocation, original: StoreMethod, isWrite: boolean): unknown {
    const { site, store, context, log, timing } = this.parts
    const { method, given } = call
    const outer = context.current
    if (outer?.store === store) {
      if (isWrite && outer.nestedCalls) return log.recordNested(outer, -1, String(method), given, original)
      if (!isWrite || outer.write) return original(...given)
    }
    // Reads by checks and by the cluster's `view` callback only observe the store, so they get no simulated latency.
    if (!isWrite && (site.isViewed || current()?.effects !== site.effects)) return original(...given)
    site.effects.env.$traceStorageCall?.(() => formatInvocation(call), isWrite)
    if (this.options.ordered !== false || !call.isAsync) return this.start(call, original, isWrite)
    const delayed = { ...call, given: copyData(given) }
    return new Promise<void>((resolve) =>
      timing.after(timing.draw('result'), `${formatCall(method, given)} begins`, resolve),
    ).then(() => this.start(delayed, original, isWrite))
  }

  private start(call: StoreInvocation, original: StoreMethod, isWrite: boolean): unknown {
    const { site, store, context, log, file } = this.parts
    try {
      if (isWrite) this.uncommitted.add((call.write = log.begin(String(call.method), call.given)))
    } catch (error) {
      return this.fail(call, error as Error)
    }
    const { write } = call
    const values = call.given.map((one, i) => (isFunction(one) ? this.wrapCallback(one, call, i) : one))
    const run = (): unknown => {
      const result = original(...values)
      // Converts a write's thenable result to a real promise. A read's is left alone: it may be a query builder with chainable methods.
      return isWrite && isThenable(result) && !types.isPromise(result) ? Promise.resolve(result) : result
    }
    const settle = (hasFailed: boolean, value: unknown): void => {
      context.settle(call)
      if (write !== undefined) log.settle(write, hasFailed, value)
      call.outcome = {
        hasFailed,
        value: call.isAsync && !hasFailed ? copyData(value) : value,
        at: site.effects.uptime(),
      }
    }
    let result: unknown
    try {
      result = observeOutcome(() => context.begin(call, run), settle)
    } finally {
      call.isAsync = types.isPromise(result)
      call.hasReturned = !call.isAsync
      if (write !== undefined) this.afterReturn(call, write)
    }
    if (types.isPromise(result)) {
      file.styles.set(call.method, 'promise')
      return this.complete(call, result)
    }
    if (isObjectOrArray(result) && Symbol.asyncIterator in result && 'next' in result && result !== store)
      this.wrap(result as unknown as StoreMethods, [])
    return result
  }

  /**
   * Decides when a write becomes durable, once its method has returned. A synchronous write is committed now. One whose callback has not
   * run yet is committed after a simulated delay. `complete` commits one that returned a promise.
   */
  private afterReturn(call: StoreInvocation, write: StoreWrite): void {
    if (call.isAsync) return this.parts.log.noteReturn(write)
    if (call.hasCalledBack || !isFunction(call.given.at(-1))) return this.commit(write, true)
    this.connection.send(
      formatInvocation(call),
      () => this.commit(write, false),
      () => {},
    )
  }

  /** Reports a disk error as the method reports its own errors: by rejecting, calling back or throwing. */
  private fail(call: StoreInvocation, error: Error): unknown {
    const callback = call.given.at(-1)
    const label = formatInvocation(call)
    if (call.isAsync)
      return new Promise((_, reject) => this.connection.send(label, undefined, () => reject(error), 'fails'))
    if (!isFunction(callback) || this.parts.file.styles.get(call.method) !== 'callback') throw error
    return this.connection.send(label, undefined, () => callback(error), 'fails')
  }

  private complete(call: StoreInvocation, result: Promise<unknown>): Promise<unknown> {
    const { write } = call
    const label = formatInvocation(call)
    const begun = this.parts.site.effects.uptime()
    const commit = write && (() => this.commit(write, false))
    return new Promise((resolve, reject) => {
      const deliver = (): void => (call.outcome!.hasFailed ? reject : resolve)(call.outcome!.value)
      // If the method is still running when its simulated latency ends, for example because it waits for a lock, it must not hold up later
      // calls. It joins the connection's queue again when it has finished.
      const requeue = (): void => this.connection.send(label, commit, deliver)
      this.connection.send(label, commit, () => {
        const isComplete = write ? write.isCommitted : call.outcome?.at === begun
        if (isComplete) deliver()
        else result.then(requeue, requeue)
      })
    })
  }

  /** Makes a write durable, and all earlier ones. @param blocks - whether a slow disk blocks the member */
  private commit(write: StoreWrite, blocks: boolean): void {
    const {
      site: { effects },
      file,
      log,
    } = this.parts
    const { flushedBy = write.call.method } = this.options
    for (const earlier of this.uncommitted.has(write) ? this.uncommitted : [write]) {
      this.uncommitted.delete(earlier)
      log.append(earlier)
      if (earlier === write) break
    }
    const { disk } = effects.env
    if (write.call.method === flushedBy)
      effects.attempt(() => (blocks ? disk.flushOnly([file.name]) : disk.completeFlush(file.name)), undefined)
  }

  /** Wraps a function that the member passes to the store: a callback in Node's style, a listener, an updater or a transaction. */
  private wrapCallback(callback: StoreMethod, call: StoreInvocation, position: number): StoreMethod {
    const { context, log, file } = this.parts
    const { write } = call
    if (write === undefined && this.listeners.has(callback)) return this.listeners.get(callback)!
    const apply = (_: StoreMethod, self: unknown, given: unknown[]): unknown => {
      const run = (values: unknown[]): unknown => callback.apply(self, values)
      const incarnation = current()
      // Adds latency to a Node-style completion callback: the last argument, called after the method has returned. An event listener looks the
      // same, but fires during another store call, so it is not delayed.
      if (
        call.hasReturned &&
        position === call.given.length - 1 &&
        context.current === undefined &&
        incarnation
      ) {
        const values = copyData(given)
        file.styles.set(call.method, 'callback')
        return this.connection.send(
          formatInvocation(call),
          undefined,
          inContextOf(incarnation, () => run(values)),
        )
      }
      if (write === undefined || call.isSettled) return context.within(undefined, () => run(given))
      call.hasCalledBack = true
      // A callback that runs synchronously may tell the member that the write is done, so the write must be committed first.
      if (!call.isAsync) this.commit(write, true)
      const isTransaction =
        call.method !== this.options.flushedBy && (position === 0 || isObjectOrArray(given[0]))
      return log.recordCallback(write, given, isTransaction, run)
    }
    const wrapper = new Proxy(callback, { apply })
    if (write === undefined) this.listeners.set(callback, wrapper)
    return wrapper
  }
}

const formatInvocation = ({ method, given }: StoreInvocation): string => formatCall(method, given)
