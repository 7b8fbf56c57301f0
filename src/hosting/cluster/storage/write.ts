/** The record of one write of a persisted store. */
import type { Evidence } from './replay-check.js'
import type { RecordedCall } from './values.js'

/** The times and random numbers that a write has read. */
export type Inputs = Partial<Record<'now' | 'random', number[]>>

/** A call in the callback of a transaction. */
export interface NestedCall extends RecordedCall {
  /** The position of its receiver among the callback's arguments, or -1 for the store. */
  readonly target: number
  isAsync?: boolean
}

/** The effects of one call of a write's callback. Values are packed. */
export interface CallbackResult {
  readonly nestedCalls: readonly NestedCall[]
  readonly hasFailed: boolean
  readonly value: unknown
  /** The position of the argument that it has returned, or -1. */
  readonly returnedArgument: number
  readonly argumentsAfter: readonly unknown[]
}

export interface Write {
  readonly call: RecordedCall
  readonly inputs: Inputs
  /** A callback that has not ended has no entry. */
  readonly callbackResults: (CallbackResult | undefined)[]
  readonly evidence: Evidence
  isSettled?: boolean
  /** Whether the log has its final record. */
  isCommitted?: boolean
}
