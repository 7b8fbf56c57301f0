/**
 * Tracks which call of a persisted store the running code belongs to, across `await` and timers. Its promise hooks are active only
 * while a call is in progress. An `AsyncLocalStorage` would slow down every promise of the run.
 */
import v8 from 'node:v8'
import type { Effects } from '../../machine/effects.js'
import type { NondeterministicInputs, CallInTransaction, StoreWrite } from './write.js'

const { promiseHooks } = v8

export interface StoreCall {
  readonly store: object
  readonly write?: StoreWrite | undefined
  readonly isAsync?: boolean
  /**
   * Inside a callback such as that of `store.transaction(callback)`: the record of that outer call. `nestedCalls` then collects the store
   * calls that the callback makes.
   */
  readonly transactionOf?: StoreWrite
  readonly nestedCalls?: CallInTransaction[]
  /** While a logged write is replayed after a restart: the clock readings and random numbers that its original execution got. */
  readonly replayedInputs?: NondeterministicInputs
  /** The clock readings and random numbers of a call that returns a handle with listed writes. */
  inputs?: NondeterministicInputs
  /** Schedules the flush of a `store.set` inside this call. It is absent if the call is synchronous. */
  deferFlush?: ((flush: () => void) => void) | undefined
  /** That flush. It does nothing if it has already happened. */
  flush?: () => void
  /** The unlisted method that has made this call. */
  readonly parent?: StoreCall | undefined
  /** Whether the call has waited for a simulated read. */
  hasWaited?: boolean
  isSettled?: boolean
}

export class CallContext {
  private running: StoreCall | undefined
  private readonly callOfPromise = new WeakMap<object, StoreCall>()
  private unsettled = 0
  private stopHooks: (() => void) | undefined

  constructor(effects: Effects) {
    const belongings = effects.env.belongingsOf(effects.env.id)
    belongings.get('storage-calls')?.release()
    belongings.set('storage-calls', this)
    effects.recorder = this
  }

  get current(): StoreCall | undefined {
    return this.running?.isSettled ? undefined : this.running
  }

  /** Runs a store method with `call` as the current call. Call `settle` when the method has finished. */
  begin<T>(call: StoreCall, act: () => T): T {
    if (this.unsettled++ === 0) this.stopHooks = promiseHooks.createHook(this.hooks) as () => void
    return this.within(call, act)
  }

  settle(call: StoreCall): void {
    call.isSettled = true
    if (--this.unsettled === 0) this.release()
  }

  within<T>(call: StoreCall | undefined, act: () => T): T {
    const outer = this.running
    this.running = call
    try {
      return act()
    } finally {
      this.running = outer
    }
  }

  /** Binds a timer's callback to the store call that sets the timer. */
  bind(act: () => void): () => void {
    const call = this.current
    return call === undefined ? act : () => this.within(call, act)
  }

  /**
   * Intercepts a clock reading or a random number. During a store write, it records `value`. When that write is replayed after a restart,
   * it returns the recorded value instead, so that the write stores the same data.
   */
  read(source: keyof NondeterministicInputs, value: number): number {
    const call = this.current
    const inputs = call?.write?.inputs ?? call?.inputs
    if (inputs !== undefined) (inputs[source] ??= []).push(value)
    return call?.replayedInputs?.[source]?.shift() ?? value
  }

  /** Completes the running call's deferred flush. Its code may tell others of the write, because `store.set` has returned. */
  flushEarly(): void {
    for (let call = this.running; call !== undefined; call = call.parent) call.flush?.()
  }

  release(): void {
    this.stopHooks?.()
    this.stopHooks = undefined
  }

  private readonly hooks: v8.HookCallbacks = {
    init: (promise) => void (this.running && this.callOfPromise.set(promise, this.running)),
    before: (promise) => void (this.running = this.callOfPromise.get(promise)),
    settled: (promise) => void (this.running && !this.callOfPromise.has(promise) && this.flushEarly()),
    after: () => void (this.running = undefined),
  }
}
