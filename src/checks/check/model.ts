import { isError } from '../../engine/input/any-realm.js'
import { InputError, shareAcrossCopies } from '../../engine/input/index.js'
import { inReleasedWording } from './released-wording.js'
import { formatHistoryValue, instanceKey } from './values.js'
import type { Operation } from '../history/operation.js'

/**
 * A sequential specification for checking histories: an initial state, and the effect of each operation on a state. States are immutable:
 * `step` returns a new one, and does not change its argument. A model that does, or that accepts an impossible response, is rejected.
 *
 * @example
 * ```ts
 * const counter: Model<number, { f: 'add' | 'read'; value?: number }, number> = {
 *   name: 'counter',
 *   init: () => 0,
 *   step: (n, input, output) => (input.f === 'add' ? n + input.value! : output === undefined || output === n ? n : undefined),
 * }
 * ```
 * @public
 */
export interface Model<S = any, I = any, O = any> {
  readonly name: string

  /** Returns the state before the first operation (of each partition, if there are partitions). Never `undefined`. */
  init(): S

  /**
   * Returns the state after `input` returned `output`, or `undefined` if that response is impossible in `state`. If `output` is `undefined`,
   * the response is unknown: every response that the state allows is accepted. A read that has returned `undefined` has found nothing, and
   * is checked as such. To say why a response is impossible, return an `Error`: the counterexample shows its message. A thrown error
   * counts as a mistake in the model.
   */
  step(state: S, input: I, output: O | undefined): S | undefined | Error

  /**
   * Returns all possible next states, for a model that allows several (none: the response is impossible). It replaces `step`, which such a
   * model can get from {@link nondeterministic}.
   */
  steps?(state: S, input: I, output: O | undefined): Iterable<S>

  /**
   * Returns the part of the state that this operation uses, for models with independent parts (the keys of a store). A history is
   * linearizable exactly if each part of it is (Herlihy and Wing 1990, theorem 1), and parts are far cheaper to check. `undefined` means
   * the whole state: a history with such an operation is not split. To say that the field `key` names an object of a built-in model, write
   * `{ ...register(), partition: (input) => input.key }`.
   */
  partition?(input: I & { readonly key?: string | number }): string | number | undefined

  /** Returns a string or number that is equal only for equal states. Default: the value itself; for objects, a key of their structure. */
  identity?(state: S): string | number

  /**
   * Returns whether the operation, with its output, never changes the state (a read, or a compare-and-set that returned false). Such
   * operations are linearized as soon as they are legal, so the search does not branch on them.
   */
  pure?(input: I, output: O | undefined): boolean

  /** Optional hints that let the linearizability search abandon hopeless orders early. See {@link Lookahead}. */
  readonly lookahead?: Lookahead<S, I, O>

  /** Declares that the model is a register, so that a polynomial algorithm can replace the exponential search. See {@link RegisterView}. */
  readonly register?: RegisterView<S, I, O>

  /** Declares that the model is a queue, stack or bag, so that a polynomial algorithm can replace the search. See {@link CollectionView}. */
  readonly collection?: CollectionView<I>

  /**
   * Declares that the model is a grow-only set or log, so that a polynomial algorithm can replace the search. It is used only if
   * `proven === step`, as in the built-in models.
   */
  readonly growth?: GrowthView<I>

  /**
   * Built-in models set this to their own `step`, to certify that `lookahead`, `register`, `collection` and `growth` match it exactly. If
   * it differs from `step`, these fields are only hints: a linearization found with their help is verified with `step`.
   */
  readonly proven?: unknown

  /** The memory of each state, if it is fixed. Default: states are measured. @internal */
  readonly stateBytes?: number

  /** Formats an operation for reports, such as `put x = 3`. By default, the fields of its input and its output are printed. */
  describe?(input: I, output: O | undefined): string
}

/**
 * Helps a search to detect that a state can no longer lead to a recorded response.
 *
 * There are three kinds of operations. A *jump* always leads to the same state, independent of the state before (write, put, delete, a
 * successful compare-and-set). An *observation* depends on the state: in whether it is possible, or in its effect (read, compare-and-set).
 * All others *grow* the state (append).
 * @public
 */
export interface Lookahead<S = any, I = any, O = any> {
  /** Returns whether the operation's legality or effect depends on the current state, as for a read or a compare-and-set. */
  observes(input: I, output: O | undefined): boolean
  /** Returns the state that the operation sets regardless of the previous one, as a write does; otherwise `undefined`. */
  jump(input: I, output: O | undefined): S | undefined
  /**
   * Returns whether a state-dependent operation, such as a read, can return `output` in `state` or after further appends. For example, the
   * state `"a"` can reach a read of `"ab"`, but not of `"b"`. A false result must stay false after appends.
   * If `output` is unknown, returns whether the operation can take effect. If it cannot, it must be legal as a no-op.
   */
  reaches(state: S, input: I, output: O | undefined): boolean
  /** Declares that a string reaches exactly the observations whose goal begins with it, so that they can be indexed. @internal */
  readonly prefixes?: {
    /** The function `reaches` for which this holds. */
    readonly proven: unknown
    /** Returns the string that an observation needs; `true` if every string reaches the observation, and `false` if none does. */
    goal(input: I, output: O | undefined): string | boolean
    /** Returns the string that an operation appends, if it is an append. */
    suffix(input: I): string | undefined
  }
}

/** Describes operations as reads and writes of one register. @public */
export interface RegisterView<S = any, I = any, O = any> {
  /**
   * Classifies an operation as a read, an unconditional write, or `other`. A history with any `other` operation needs a search instead of
   * the O(n log n) algorithm for registers.
   */
  kind(input: I): 'read' | 'write' | 'other'
  /** Returns the written value, or the value that a completed read returned. Values are compared like keys of a `Map`. */
  value(input: I, output: O | undefined): unknown
  /**
   * Describes an operation of kind `other`: it writes `to`. If `from` is present, it does so only if the register contains `from`, and
   * returns whether it did. Returns `undefined` for operations with another effect.
   */
  change?(input: I): { readonly to: unknown; readonly from?: unknown } | undefined
  /** Extracts the register's value from the model's initial state. */
  initial(state: S): unknown
}

/**
 * Describes operations as insertions of one element into a collection, and removals of one. The collection is empty at first. A removal
 * returns the element, or `null` if the collection is empty.
 * @public
 */
export interface CollectionView<I = any> {
  /** The order in which elements are removed. For `smallest`, elements must be numbers. */
  readonly order: 'first-in-first-out' | 'last-in-first-out' | 'smallest' | 'any'
  /** Classifies an operation as an insertion, a removal, or `other`. A history with any `other` operation needs the slow general search. */
  kind(input: I): 'put' | 'take' | 'other'
  /** Returns the inserted element. */
  element(input: I): unknown
}

/** Describes operations as additions to a growing set or log, and reads of all its elements. It is empty at first. @public */
export interface GrowthView<I = any> {
  /**
   * `set`: each element occurs once, without an order; an addition may return whether the element was new, and `has` whether it is in the
   * set. `log`: entries keep the order of their addition; an addition may return the position.
   */
  readonly shape: 'set' | 'log'
  /** Classifies an operation; `has` is a membership test. A history with any `other` operation needs the slow general search. */
  kind(input: I): 'add' | 'read' | 'has' | 'other'
  /** Returns the element that is added or tested. */
  element(input: I): unknown
  /** Returns the offset at which a read of a log starts. */
  from?(input: I): number
  /** Returns an equivalent model with cheaper states, for one search. @internal */
  link?(model: Model, operations: readonly Operation[]): Model
}

/**
 * Converts a model with several possible next states to one with a single next state, which is the set of all possible states. An operation
 * is impossible if that set becomes empty.
 *
 * @example
 * ```ts
 * const coin = nondeterministic({ name: 'coin', init: () => 'edge', steps: () => ['heads', 'tails'] })
 * ```
 * @public
 */
export function nondeterministic<S, I, O>(
  model: Pick<
    Model<S, I, O>,
    'name' | 'init' | 'identity' | 'partition' | 'pure' | 'collection' | 'describe'
  > &
    Required<Pick<Model<S, I, O>, 'steps'>>,
): Model<readonly S[], I, O> {
  const identify = model.identity?.bind(model) ?? instanceKey
  const { name, partition, collection, describe } = model
  const pure = model.pure?.bind(model)
  const made: Model<readonly S[], I, O> = {
    name,
    identity: (states) => instanceKey(states.map((state) => identify(state))),
    ...(partition && { partition: partition.bind(model) }),
    // A read with a known output rules out some of the possible states, which changes the set. So only unanswered reads stay read-only.
    ...(pure && { pure: (input: I, output: O | undefined) => output === undefined && pure(input, output) }),
    ...(collection && { collection }),
    ...(describe && { describe: describe.bind(model) }),
    init: () => [model.init()],
    step(states, input, output) {
      const next = new Map<string | number, S>()
      for (const state of states)
        for (const after of model.steps(state, input, output)) next.set(identify(after), after)
      if (next.size === 0) return undefined
      // The states are sorted by identity, so that equal sets are equal arrays.
      return [...next].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)).map(([, state]) => state)
    },
  }
  originalModels.set(made, model as Model)
  return made
}

const originalModels = shareAcrossCopies('model-sources', new WeakMap<Model, Model>())

/** Returns the original model that `nondeterministic` wrapped. Returns other models unchanged. */
export const getOriginalModel = (model: Model): Model => originalModels.get(model) ?? model

/** A history with the model that checks it. */
export interface PreparedHistory {
  readonly history: readonly Operation[]
  readonly model: Model
}

const METHODS = ['init', 'step', 'steps', 'partition', 'identity', 'pure', 'describe'] as const

/** Returns a copy of a model with some other fields. The methods of a class keep their instance. */
export function deriveModel(model: Model, changes: Partial<Model>): Model {
  if (model.proven !== undefined && model.proven === model.step) return { ...model, ...changes }
  const original = getOriginalModel(model)
  const methods = METHODS.flatMap((name) => (original[name] ? [[name, original[name].bind(original)]] : []))
  return { ...original, name: model.name, ...(Object.fromEntries(methods) as Partial<Model>), ...changes }
}

/** Returns whether an error reports a mistake in the user's sequential model, such as a `step` that mutates its state. */
export const isModelError = (error: unknown): error is InputError =>
  error instanceof InputError && error.field === 'model'

/** Returns the error for a model that rejects a sequence of operations which it has accepted before. */
export const createUnrepeatableStepError = ({ name }: Model): InputError =>
  new InputError(
    'model',
    `${name} gave two results for the same operations after init. Its step must not change the state that it is given, including private fields, and must keep all data in the state that it returns`,
  )

const UNKNOWN_OPERATION_ERROR = 'UnknownOperationError'

/** Returns the error for an input that a built-in model does not know. */
export function createUnknownOperationError(model: string, f: unknown, known: readonly string[]): Error {
  const error = new Error(`the model ${model} knows ${known.join(', ')}; found ${formatHistoryValue(f)}`)
  error.name = UNKNOWN_OPERATION_ERROR
  return error
}

/** Returns whether an error means that a model does not know an operation. */
export function isUnknownOperation(error: unknown): error is Error {
  return error instanceof Error && error.name === UNKNOWN_OPERATION_ERROR
}

/**
 * Throws unless the model knows all operations, whatever their outcome. Algorithms that do not call `step` for each
 * operation, and searches that end early, would not notice an unknown one.
 *
 * @throws Error naming the unknown operation, and the known ones
 */
export function assertKnownOperations(operations: readonly Operation<unknown>[], model: Model): void {
  const state: unknown = model.init()
  for (const { id, process, input } of operations) {
    try {
      if (model.steps) model.steps(state, input, undefined)[Symbol.iterator]().next()
      else model.step(state, input, undefined)
    } catch (error) {
      if (isModelError(error)) throw error
      // Other errors may depend on the state. If they matter, the search finds them.
      if (!isUnknownOperation(error)) continue
      error.message += ` (operation ${id} by ${process}: ${describeCall(input, undefined)})`
      throw error
    }
  }
}

/** Describes an operation of the usual form `{ f, key?, value? }`: `push 3`, `pop → 3`. */
export function describeCall(input: unknown, output: unknown): string {
  if (typeof input !== 'object' || input === null || !('f' in input))
    return formatHistoryValue(input) + formatOutput(output)
  const { f, ...rest } = input as Record<string, unknown>
  const words = Object.entries(rest).map(([name, value]) =>
    name === 'value' || name === 'key' ? formatHistoryValue(value) : `${name} ${formatHistoryValue(value)}`,
  )
  return [String(f), ...words].join(' ') + formatOutput(output)
}

function formatOutput(output: unknown): string {
  return output === undefined ? '' : ` → ${formatHistoryValue(output)}`
}

/**
 * Calls `step` of a model and returns its result.
 *
 * @throws Error naming the operation if the model throws
 */
export function callModelStep(model: Model, state: unknown, input: unknown, output: unknown): unknown {
  try {
    return model.step(state, input, output)
  } catch (cause) {
    if (isModelError(cause)) throw cause
    const why = cause instanceof Error ? cause.message : String(cause)
    const advice =
      output === undefined ? '' : '\nIf this means that the response is impossible, return the error'
    throw Object.assign(
      new Error(
        `the model ${model.name} threw at ${inReleasedWording(() => describeCall(input, output))}: ${why}${advice}`,
      ),
      { cause },
    )
  }
}

/** Returns all states that a model allows after an operation; none if its response is impossible. */
export function listNextStates<S, I, O>(
  model: Model<S, I, O>,
  state: S,
  input: I,
  output: O | undefined,
): readonly S[] {
  if (model.steps) return [...model.steps(state, input, output)]
  const after = model.step(state, input, output)
  return after === undefined || isError(after) ? [] : [after]
}
