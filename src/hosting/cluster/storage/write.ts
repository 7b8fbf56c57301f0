/** The record of one write of a persisted store. */
import type { ObservedWriteEffect } from './replay-check.js'
import type { RecordedStoreCall } from './values.js'

/** The clock readings and random numbers that a store's write method used. Its replay after a restart gets the same values. */
export type NondeterministicInputs = Partial<Record<'now' | 'random', number[]>>

/** A step from a store to one of its handles: the name of a property, or a call. */
export type RouteStep = string | Pick<StoreWrite, 'call' | 'inputs'>

/** When a callback-style write has called back. */
export interface CallbackProgress {
  /** The sequence number of the first write that began afterwards. */
  endedBefore?: number
  /** The time from the call to the callback, ms. */
  duration?: number
}

/** A call made inside a store transaction's callback, such as `tx.put(…)` in `store.transaction((tx) => …)`. */
export interface CallInTransaction extends RecordedStoreCall {
  /** The object whose method was called: an index into the transaction callback's arguments, or -1 for the store itself. */
  readonly target: number
  readonly steps: readonly RouteStep[]
  isAsync?: boolean
}

/** The recorded effects of a callback passed to a store write, such as `fn` in `update(key, fn)`. Values are serialised to plain data. */
export interface CallbackResult {
  readonly nestedCalls: readonly CallInTransaction[]
  readonly hasFailed: boolean
  readonly value: unknown
  /** The index of the argument that the callback returned, or -1. */
  readonly returnedArgument: number
  readonly argumentsAfter: readonly unknown[]
}

export interface StoreWrite {
  readonly call: RecordedStoreCall
  readonly inputs: NondeterministicInputs
  /** The results of the write's callback invocations; undefined for one that has not finished. */
  readonly callbackResults: (CallbackResult | undefined)[]
  readonly evidence: ObservedWriteEffect
  /** The way to the handle whose method was called. It is empty for the store itself. */
  readonly steps: readonly RouteStep[]
  readonly sequence: number
  /** Tells the trace that the write is no longer pending. */
  readonly onAppend: (() => void) | undefined
  progress?: CallbackProgress
  isSettled?: boolean
  /** Whether the write's final record is in the log. */
  isCommitted?: boolean
}
