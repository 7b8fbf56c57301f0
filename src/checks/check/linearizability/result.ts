import type { Operation } from '../../history/operation.js'

/** The verdict of a check. `unknown` means that the budget was used up, and never counts as `ok`. @public */
export type Verdict = 'ok' | 'violation' | 'unknown'

/** The result for one partition of a history, or for the whole history if the model has no partitions. @public */
export interface PartitionResult extends Decision {
  /** The name of the partition in the model; absent for a model without partitions. */
  readonly partition?: string | number
  /**
   * The algorithm that decided. `zones`: reads and unique writes of a register, by their zones. `collection`: a queue, stack, priority
   * queue or unordered queue of unique values. `growth`: a set or log with only additions and reads of the whole. `search`: the general
   * search.
   */
  readonly algorithm: Algorithm
  readonly operations: number
}

/** The result of a linearizability algorithm for one partition. @public */
export interface Decision {
  readonly verdict: Verdict
  /** The number of operations that the search placed, including backtracking; 0 if no search was needed. */
  readonly steps: number
  /** Returns a linearization for the verdict `ok`, and otherwise the longest legal order that was found. */
  order(): readonly Operation[]
  /** For the verdict `violation`: operations that are not linearizable together. */
  readonly conflict?: readonly Operation[]
  /** For the verdict `violation`: an explanation, if the algorithm provides one. */
  readonly reason?: string
}

/** @public */
export type Algorithm = 'search' | 'zones' | 'collection' | 'growth'

/** The result of {@link checkLinearizability}. @public */
export interface LinearizabilityResult {
  readonly verdict: Verdict
  /** The algorithm that decided. If there were several, their names are joined by `+`. */
  readonly algorithm: string
  readonly steps: number
  readonly operations: number
  /** The first partition with a violation, or else the first undecided one. */
  readonly partition?: string | number
  /** For the verdict `violation`: a minimal sub-history, with an explanation. */
  readonly counterexample: Counterexample | undefined
  /** All checked partitions, in order of first appearance. */
  readonly partitions: readonly PartitionResult[]
}

/** An explanation why a history is not linearizable. @public */
export interface Counterexample {
  /**
   * A sub-history that still violates linearizability. Some of its operations have an unknown outcome, because only their possible effect
   * is needed for a reason below. Their outcome may be known in the original history.
   */
  readonly operations: readonly Operation[]
  /** The counterexample's completed operations, with the reason why each is needed. */
  readonly essential: readonly EssentialOperation[]
  /** Whether the counterexample is minimal, and all reasons were found within the budget. */
  readonly minimal: boolean
  /**
   * The sense in which the sub-history is minimal. `operation`: if any of `operations` is deleted, the rest is linearizable. `outcome`: if
   * the outcome of any completed operation were unknown, the sub-history would be linearizable. The deletion of an operation then leaves a
   * linearizable rest, or, in at least one case, a rest with a response that is impossible in every order.
   */
  readonly notion: 'operation' | 'outcome'
  /**
   * The operations of `operations` that still violate linearizability, and become linearizable if any of them is deleted. With the notion
   * `operation` these are all operations. With `outcome` there are fewer, often only the read of a value whose write was deleted.
   */
  readonly core: readonly Operation[]
  /** The longest legal order of `operations` that `blocked` cannot follow. */
  readonly prefix: readonly Operation[]
  readonly blocked: Operation
  /** A one-sentence summary of the violation. */
  readonly summary: string
}

/** An operation that is needed for the violation: without it, the rest is linearizable. @public */
export interface EssentialOperation {
  readonly operation: Operation
  /** A linearization of the other operations; absent if none was found within the budget. */
  readonly legalWithout?: readonly Operation[]
  readonly reason: string
}
