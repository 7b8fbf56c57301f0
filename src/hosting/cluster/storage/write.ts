/** The record of one write of a persisted store. */
import type { ObservedWriteEffect } from './replay-check.js'
import type { RecordedCall } from './values.js'

/** The times and random numbers that a write has read. */
export type NondeterministicInputs = Partial<Record<'now' | 'random', number[]>>

/** A call in the callback of a transaction. */
export interface NestedCall extends RecordedCall {
  /** The index of the call's receiver among the callback's arguments, or -1 for the store. */
  readonly target: number
  isAsync?: boolean
}

/** The effects of one invocation of a write's callback. Values are serialised to plain data. */
export interface CallbackResult {
  readonly nestedCalls: readonly NestedCall[]
  readonly hasFailed: boolean
  readonly value: unknown
  /** The index of the argument that the callback returned, or -1. */
  readonly returnedArgument: number
  readonly argumentsAfter: readonly unknown[]
}

export interface StoreWrite {
  readonly call: RecordedCall
  readonly inputs: NondeterministicInputs
  /** The results of the write's callback invocations; undefined for one that has not finished. */
  readonly callbackResults: (CallbackResult | undefined)[]
  readonly evidence: ObservedWriteEffect
  isSettled?: boolean
  /** Whether the write's final record is in the log. */
  isCommitted?: boolean
}
