/** Logs each store write with all its external inputs, so that a replay restores the same data without calling the member's code. */
import { types } from 'node:util'
import { isObjectOrArray } from '../../../engine/input/is-object.js'
import { unpackValue } from '../packed-values.js'
import type { MemberContext } from '../member-context.js'
import type { StoreCall, CallContext } from './call-context.js'
import { CallbackReplay } from './callback-replay.js'
import { ReplayCheck } from './replay-check.js'
import type { StoreFile } from './store-files.js'
import {
  isFunction,
  isPlainData,
  isThenable,
  type StoreMethod,
  type StoreMethods,
  observeOutcome,
  recordCall,
  type RecordedStoreCall,
} from './values.js'
import type { CallbackResult, CallInTransaction, RouteStep, StoreWrite } from './write.js'

/** The property under which a disk record holds the data for replaying its write. It is a symbol, so that failure reports omit it. */
const WRITE_STATE_KEY = Symbol('seedbed.write')

type LogRecord = RecordedStoreCall & { readonly [WRITE_STATE_KEY]: StoreWrite }

export class WriteLog {
  private readonly check: ReplayCheck
  /** The last recorded call for each store method and key, such as `put log`. The next such call reuses its unchanged arguments. */
  private readonly lastCalls = new Map<string, RecordedStoreCall>()
  /** The results of the calls that a restart has replayed. Writes that shared a handle share it again. */
  private readonly replayedResults = new Map<RecordedStoreCall, unknown>()

  constructor(
    private readonly site: MemberContext,
    private readonly store: StoreMethods,
    private readonly file: StoreFile,
    private readonly context: CallContext,
  ) {
    this.check = new ReplayCheck(store, file, site.effects.env.version)
  }

  /** Starts recording a call of one of the store's write methods. @throws DiskFullError */
  begin(method: string, given: readonly unknown[], steps: readonly RouteStep[]): StoreWrite {
    const { site, lastCalls } = this
    site.attempt(method, () => site.effects.env.disk.assertSpace(this.file.name))
    const key = typeof given[0] === 'string' && given.length > 1 ? `${method} ${given[0]}` : method
    const call = recordCall(site, method, given, lastCalls.get(key))
    lastCalls.set(key, call)
    this.file.unlisted.noteDurableWrite()
    return {
      call,
      steps,
      sequence: this.file.writeCount++,
      inputs: {},
      callbackResults: [],
      evidence: this.check.begin(call),
      onAppend: site.effects.env.traceWrite?.(call),
    }
  }

  /** Called when a write method has returned a promise. */
  noteReturn({ evidence }: StoreWrite): void {
    this.check.noteReturn(evidence)
  }

  settle(write: StoreWrite, hasFailed: boolean, value: unknown, isListedHandle: boolean): void {
    write.isSettled = true
    this.check.settle(write.evidence, hasFailed, value, isListedHandle)
  }

  /** Appends a write to the log on disk. An unfinished write gets a second record later. */
  append(write: StoreWrite): void {
    const { site } = this
    if (write.isCommitted) return
    write.isCommitted = write.isSettled === true
    const state = write.isCommitted ? write : { ...write, callbackResults: [...write.callbackResults] }
    const record: LogRecord = Object.assign({ [WRITE_STATE_KEY]: state }, write.call)
    write.onAppend?.()
    site.attempt(write.call.method, () => site.effects.env.disk.append(this.file.name, record, false))
  }

  /**
   * Runs a callback passed to a store write, as in `update(key, fn)` or `transaction(fn)`. Records its result, its changes to its
   * arguments and a transaction's store calls, so that the write can be replayed after a restart without the callback.
   */
  recordCallback(
    write: StoreWrite,
    given: unknown[],
    isTransaction: boolean,
    run: (values: unknown[]) => unknown,
  ): unknown {
    const { store, site, context } = this
    const nestedCalls: CallInTransaction[] = []
    const transaction: StoreCall = { store, nestedCalls, transactionOf: write }
    const index = write.callbackResults.push(undefined) - 1
    const isHandle = (one: unknown): one is StoreMethods =>
      isTransaction && isObjectOrArray(one) && one !== store && !isPlainData(one) && !ArrayBuffer.isView(one)
    const values = given.map((one, i) => (isHandle(one) ? this.spyOn(one, transaction, i) : one))
    const pack = (value: unknown): unknown => (isStorable(value) ? site.packed(value) : undefined)
    return observeOutcome(
      () => context.within(isTransaction ? transaction : undefined, () => run(values)),
      (hasFailed, value) => {
        transaction.isSettled = true
        const returnedArgument = isObjectOrArray(value) ? values.indexOf(value) : -1
        const argumentsAfter = given.map((one) => (isPlainData(one) ? pack(one) : undefined))
        write.callbackResults[index] = {
          nestedCalls,
          hasFailed,
          returnedArgument,
          argumentsAfter,
          value: returnedArgument < 0 ? pack(value) : undefined,
        }
      },
    )
  }

  recordNested(
    transaction: StoreCall,
    receiver: Pick<CallInTransaction, 'target' | 'steps'>,
    method: string,
    given: readonly unknown[],
    original: StoreMethod,
  ): unknown {
    const { context } = this
    const nested: CallInTransaction = { ...receiver, ...recordCall(this.site, method, given) }
    const call: StoreCall = { store: this.store, write: transaction.transactionOf }
    transaction.nestedCalls!.push(nested)
    const result = observeOutcome(
      () => context.begin(call, () => original(...given)),
      () => context.settle(call),
    )
    nested.isAsync = isThenable(result)
    return result
  }

  /** Rebuilds the in-memory store after a restart, by replaying the writes that reached the disk, one after the other. */
  async restore(records: readonly LogRecord[]): Promise<void> {
    const durable = new Map<RecordedStoreCall, StoreWrite>()
    for (const { [WRITE_STATE_KEY]: write } of records) {
      // A transaction may be logged while it runs and again when it ends. It takes effect at its end, so it is replayed at the later position.
      if (write.callbackResults.some((result) => result?.nestedCalls.length)) durable.delete(write.call)
      durable.set(write.call, write)
    }
    const { context, store, check, file } = this
    const callbacks = new CallbackReplay()
    for (const write of durable.values()) {
      const earlier = callbacks.waitBefore(write.sequence)
      if (earlier !== undefined) await earlier
      const call = createReplayCall(store, write.inputs)
      let hasFailed = false
      let value: unknown
      check.beforeReplay(write.evidence)
      try {
        value = context.begin(call, () => this.replay(write, call, callbacks))
        if (isThenable(value)) value = await value
        this.replayedResults.set(write.call, value)
      } catch (error) {
        ;[hasFailed, value] = [true, error]
      }
      context.settle(call)
      if (write.isSettled) check.afterReplay(write.evidence, hasFailed, value)
    }
    const remaining = callbacks.waitBefore(file.writeCount)
    if (remaining !== undefined) await remaining
    this.replayedResults.clear()
  }

  private replay(write: StoreWrite, call: StoreCall, callbacks: CallbackReplay): unknown {
    const { progress, callbackResults } = write
    let next = 0
    const values = restoreArguments(write.call, (...given) => {
      if (progress !== undefined) return callbacks.complete(progress)
      return call.isSettled ? undefined : this.replayCallback(callbackResults[next++], given)
    })
    if (progress !== undefined) {
      progress.endedBefore ??= this.file.writeCount
      callbacks.add(progress)
    }
    return this.follow(this.store, write.steps, (handle) => handle[write.call.method](...values))
  }

  /** Calls `use` with the handle at the end of the steps. It is synchronous unless a step returns a promise. */
  private follow(
    from: unknown,
    steps: readonly RouteStep[],
    use: (handle: StoreMethods) => unknown,
  ): unknown {
    if (types.isPromise(from)) return from.then((handle) => this.follow(handle, steps, use))
    const handle = from as StoreMethods
    if (steps.length === 0) return use(handle)
    const [step, ...rest] = steps
    if (typeof step === 'string') return this.follow(handle[step], rest, use)
    const { call, inputs } = step
    if (!this.replayedResults.has(call)) {
      if (call.callbacks !== undefined)
        this.file.reportMismatch(
          call.method,
          `persist cannot replay ${call.method}() after a restart: it creates a handle from a function`,
        )
      const replayed = createReplayCall(this.store, inputs)
      const create = (): unknown => handle[call.method](...restoreArguments(call, () => {}))
      this.replayedResults.set(
        call,
        observeOutcome(
          () => this.context.begin(replayed, create),
          () => this.context.settle(replayed),
        ),
      )
    }
    return this.follow(this.replayedResults.get(call), rest, use)
  }

  private spyOn(handle: StoreMethods, transaction: StoreCall, target: number): StoreMethods {
    return new Proxy(handle, {
      get: (_, name) => {
        if (!isFunction(handle[name]) || name === 'constructor') return handle[name]
        const original = handle[name].bind(handle)
        if (typeof name === 'symbol' || transaction.isSettled) return original
        return (...given: unknown[]) =>
          this.recordNested(transaction, { target, steps: [] }, name, given, original)
      },
    })
  }

  /** Replays the recorded effects of a callback. @param from - the index of the first nested call to replay */
  private replayCallback(result: CallbackResult | undefined, given: unknown[], from = 0): unknown {
    if (result === undefined) throw new Error('the member has crashed during this callback')
    for (let i = from; i < result.nestedCalls.length; i++) {
      const nested = result.nestedCalls[i]
      const receiver = (given[nested.target] ?? this.store) as StoreMethods
      // Ignores errors of the replayed store call. The original callback either caught them, or threw, which is replayed below.
      const done = new Promise((resolve) =>
        resolve(
          this.follow(receiver, nested.steps, (handle) =>
            handle[nested.method](...restoreArguments(nested, () => {})),
          ),
        ),
      ).catch(() => {})
      if (nested.isAsync) return done.then(() => this.replayCallback(result, given, i + 1))
    }
    result.argumentsAfter.forEach(
      (data, i) => data && overwriteInPlace(given[i] as Record<string, unknown>, unpackValue(data)),
    )
    if (result.hasFailed) throw unpackValue(result.value)
    return given[result.returnedArgument] ?? unpackValue(result.value)
  }
}

const createReplayCall = (store: object, { now, random }: StoreWrite['inputs']): StoreCall => ({
  store,
  replayedInputs: { now: now?.slice(), random: random?.slice() },
})

function restoreArguments({ given, callbacks = [] }: RecordedStoreCall, callback: StoreMethod): unknown[] {
  const values = unpackValue(given) as unknown[]
  for (const i of callbacks) values[i] = callback
  return values
}

/** Returns whether a callback's result can be logged. A callback may return anything by accident, such as a timer. */
const isStorable = (value: unknown, depth = 0): boolean =>
  isObjectOrArray(value)
    ? depth < 32 && !isThenable(value) && Object.values(value).every((one) => isStorable(one, depth + 1))
    : !isFunction(value)

function overwriteInPlace(target: Record<string, unknown>, data: unknown): void {
  if (Object.isFrozen(target)) return
  if (Array.isArray(target)) target.length = 0
  for (const key of Object.keys(target)) delete target[key]
  Object.assign(target, data)
}
