import type { Gap } from '../../engine/input/gap.js'

/** The key of a state. Two states are the same if their keys are equal. Numbers must be integers of at most 2^53 − 1. @public */
export type StateKey = string | number

/** Receives a possible action and the state to which it leads. @public */
export type Visit<State, Action> = (action: Action, next: State) => void

/** A property of the states of a model. @public */
export interface Property<State> {
  readonly name: string
  /** `always`: the property must hold in every state. `sometimes`: it must hold in at least one state. */
  readonly kind: 'always' | 'sometimes'
  /** Returns whether the property holds. An `always` property may return a failure message instead of false. */
  holds(state: State): boolean
}

/**
 * A system described by its initial states and their possible successors. States are immutable. A specification with atomic steps is a
 * model, and so is a world of processes (`worldModel`).
 * @public
 */
export interface Model<State, Action = unknown> {
  readonly name: string
  readonly properties: readonly Property<State>[]
  initial(): readonly State[]
  /** Visits each successor of a state, in a fixed order, including successors equal to the state itself. */
  successors(state: State, visit: Visit<State, Action>): void
  key(state: State): StateKey
  /** Maps all states that differ only in the names of interchangeable parts to one representative. Used with the option `symmetry`. */
  canonical?(state: State): State
  /**
   * Returns the key of an action, for partial-order reduction (the option `reduction`). From one state, each key must lead to only one
   * state. Default: numbers and strings are their own keys, and all other actions use their JSON text.
   */
  actionKey?(action: Action): StateKey
  /** Returns whether two possible actions lead to the same state in either order, and neither disables the other. */
  independent?(one: Action, other: Action): boolean
  /**
   * Bounds the search, like a state constraint in TLC. If it returns false, the state is counted, but its successors are not explored, so
   * the exploration is incomplete. Default: true for all states.
   */
  within?(state: State): boolean
  /**
   * Lets the model switch to more precise state keys after an exploration that found no violation. Returns true if it did, because its old
   * keys treated different states as equal; `explore` then starts again. Without this function, `explore` detects such keys itself, by
   * comparing the contents of states.
   * @internal
   */
  refine?(): boolean
  /** The gaps that are intended, each as `'code:subject'`. The message of a gap prints its entry. Default: none. */
  readonly untested?: readonly string[]
  /** Returns what the exploration so far has not tested. Default: the fields that the properties read, but no state has. @internal */
  listGaps?(): readonly Gap[]
  /** Present if the states consist of parts that the model stores itself. @internal */
  readonly tables?: ModelTables<State>
  /** Describes an action on one line. */
  describeAction(action: Action): string
  /** Describes a state on a few short lines. */
  describeState(state: State): readonly string[]
}

/** The tables in which a model stores the parts of its states. @internal */
export interface ModelTables<State> {
  /** The model's functions for which `countState` and `restore` hold. A copy of the model may have others. */
  readonly key: unknown
  readonly successors: unknown
  countBytes(): number
  /** Returns the bytes of a state without its parts. */
  countState(state: State): number
  restore(key: StateKey): State
}

/** One step of a path: the action, and the state after it. @public */
export interface Step<State = unknown, Action = unknown> {
  readonly action: Action
  readonly state: State
}

/** A path whose last state violates a property that must always hold. @public */
export interface Counterexample<State = unknown, Action = unknown> {
  readonly property: string
  readonly initial: State
  /** The steps from the initial state. Empty if the initial state violates the property. */
  readonly path: readonly Step<State, Action>[]
}

/**
 * The reason why an exploration ended: no state was left (`exhausted`), it reached a limit of depth, states or memory, the model's own `within`
 * limited it, it found a violation, or the signal interrupted it.
 * @public
 */
export type EndedBy = 'exhausted' | 'depth' | 'states' | 'memory' | 'within' | 'violation' | 'interrupted'

/** The order and the limits of an exploration. @public */
export interface ExploreOptions {
  /**
   * `breadth`: the nearest states first, so that counterexamples are as short as possible. `depth`: the newest states first. Default:
   * `breadth`.
   */
  readonly order?: 'breadth' | 'depth'
  /**
   * The largest depth. States at this depth are counted, but their successors are not explored. Initial states have depth 1. Default: no
   * limit.
   */
  readonly depth?: number
  /** The largest number of distinct states. Default: no limit. */
  readonly states?: number
  /** The memory for stored states, in MB. It is counted from their sizes, so the result is the same on every machine. Default: 256. */
  readonly memory?: number
  /** Whether to use symmetry reduction: states with the same `model.canonical` form are explored only once. Default: false. */
  readonly symmetry?: boolean
  /**
   * Whether to omit orders of independent actions that lead to the same states as other orders. This generates fewer successors, and finds
   * the same states. A counterexample may then be longer than the shortest one. Default: false.
   */
  readonly reduction?: boolean
  /**
   * The violation that ends the exploration: the `first`, none (`never`: one counterexample of each property is kept), or the first of the
   * named property. Default: `first`.
   */
  readonly stopAt?: 'first' | 'never' | { readonly property: string }
  /** Ends the exploration soon after it is aborted. The results so far are kept. */
  readonly signal?: { readonly aborted: boolean }
}

/** The progress of an exploration. @public */
export interface ExplorationProgress {
  readonly states: number
  readonly generated: number
  readonly depth: number
  /** The number of states whose successors have not been explored yet. */
  readonly waiting: number
}

/** The result of an exploration. @public */
export interface Exploration<State = unknown, Action = unknown> {
  readonly model: string
  /**
   * `fail`: a property was violated. `undecided`: the exploration ended before it was complete, or has a gap.
   */
  readonly verdict: 'pass' | 'fail' | 'undecided'
  /** The number of distinct states. */
  readonly states: number
  /**
   * The number of generated states: all successors of all explored states, including those equal to their origin, and the initial states.
   */
  readonly generated: number
  /** The depth of the deepest state, in the order of this exploration. Initial states have depth 1. */
  readonly depth: number
  /** Whether all reachable states were found. */
  readonly complete: boolean
  readonly endedBy: EndedBy
  /** One counterexample of each violated property, in the order found. */
  readonly violations: readonly Counterexample<State, Action>[]
  /** The properties of kind `sometimes` that some state satisfies. `unreached` contains those that no explored state satisfies. */
  readonly reached: readonly string[]
  readonly unreached: readonly string[]
  /** The gaps of a complete exploration without a violation, such as a timer without a budget or an unreached state. */
  readonly gaps: readonly Gap[]
  /** The memory for each state, in bytes: its key, its parent, and its share of the hash table. */
  readonly bytesPerState: number
}
