import {
  captureStack,
  findThrowLocation,
  InputError,
  invalidArgument,
  invalidValue,
  isObject,
  formatValue,
} from '../../../engine/input/index.js'
import type { Operation } from '../../history/operation.js'
import {
  requireDataReturnValue,
  interpretAsBoolean,
  asInputError,
  UnusableCheck,
  InvalidReturnValue,
} from '../return-values.js'
import { describeCall, type Model, nondeterministic, getOriginalModel } from '../model.js'
import { checkWithHiddenValues, instanceKey, searchWithHiddenValues, visibleKey } from '../values.js'
import { isTransactionStepArray } from '../response-steps.js'
import { ExactStateKeys } from './exact-key.js'
import { FreshStates } from './fresh-states.js'
import { hasCheckedResponse, testUserModel, type ModelTestResult } from './probe.js'
import { isObjectOrArray } from '../../../engine/input/is-object.js'

/** The user's call of a checker is deeper in the stack than the ten frames of an ordinary error. */
const MAX_FRAMES_TO_CALLER = 40

/** The number of initial `step` calls that are all checked for mutating their state. After that, every 16th call is checked. */
const MIN_STEPS_CHECKED_FOR_MUTATION = 10_000

/** The checks for mutation may serialize this many characters at first, and this many more for each call of `step`. */
const INITIAL_MUTATION_CHECK_CHARACTERS = 5_000_000
const MUTATION_CHECK_CHARACTERS_PER_STEP = 200

/** The base step budget for confirming a violation. Ten times the steps of the original search are added. */
const CONFIRMATION_BUDGET = 100_000

/** @throws InputError unless `model` has `init`, and `step` or `steps` */
export function assertModel(field: string, model: unknown): void {
  if (typeof model === 'function')
    throw new InputError(field, `the model is a function. Call it, and pass its result: ${model.name}()`)
  if (isObject(model) && model.init === undefined && typeof model.apply === 'function')
    throw new InputError(
      field,
      "expected a model, but got a state machine. Use a model of seedbed/check: import { kv as kvModel } from 'seedbed/check'",
    )
  if (!isObject(model) || typeof model.init !== 'function')
    throw invalidArgument(field, 'the model', 'a sequential specification, such as kv() or register()', model)
  if (typeof (model.steps ?? model.step) !== 'function')
    throw invalidValue(`${field}.step`, 'a function (state, input, output) => nextState', model.step)
}

/**
 * Runs a consistency search with a model, after making the model deterministic if it allows several next states. A user-defined model is
 * first tested for common mistakes, and all its return values are validated.
 *
 * A violation with a user's model may be false: the search skips a state that looks equal to a visited one, returns to states that `step`
 * may have changed, and trusts hints. So a second search confirms it from fresh states.
 *
 * @param reportsGap - whether the verdict is `unknown` if the model could not have rejected any response
 * @throws InputError if the model returns an invalid value, or mutates a state
 */
export function searchWithModel<R extends { readonly verdict: string; readonly steps: number }>(
  model: Model,
  operations: readonly Operation[],
  budget: number,
  search: (model: Model, budget: number) => R,
  reportsGap = true,
): R {
  const isBuiltIn = isBuiltInModel(model)
  const result = isBuiltIn
    ? searchWithHiddenValues(
        () => search(toDeterministic(model), budget),
        () => dependsOnInequality(model, operations),
      )
    : checkWithHiddenValues(() => searchWithUserModel(model, operations, budget, search, reportsGap))
  if (result.verdict !== 'ok' || !reportsGap) return result
  const isAnswered = operations.some(({ outcome }) => outcome === 'ok')
  if (isAnswered && (!isBuiltIn || hasCheckedResponse(operations, model))) return result
  const undecided = isAnswered
    ? `no operation has a response that the model ${model.name} checks, such as that of a read`
    : 'no operation completed with ok, so there is nothing to check'
  return { ...withhold(result, undecided), isUnchecked: true }
}

const withhold = <R>(result: R, undecided: string): R => ({ ...result, verdict: 'unknown', undecided })

function searchWithUserModel<R extends { readonly verdict: string; readonly steps: number }>(
  model: Model,
  operations: readonly Operation[],
  budget: number,
  search: (model: Model, budget: number) => R,
  reportsGap: boolean,
): R {
  const original = getOriginalModel(model)
  const own = new UserModelValidator(original)
  const { doubt } = own.test(operations)
  const validated = own.read(false)
  const first = search(toDeterministic(validated), budget)
  if (first.verdict === 'ok' && reportsGap && doubt !== undefined)
    return withhold(first, `the model ${model.name} ${doubt}`)
  if (first.verdict !== 'violation') return first
  const fresh = new FreshStates(validated, original.identity && validated.identity?.bind(validated))
  const second = search(
    toDeterministic(fresh.model),
    Math.min(budget, CONFIRMATION_BUDGET + 10 * first.steps),
  )
  if (second.verdict === 'ok') return second
  if (second.verdict === 'violation') return fresh.arePlain ? first : second
  // The second search blows up if the differences between states are irrelevant. With these fields, the model declares that they are.
  if (fresh.arePlain && (original.identity ?? original.register ?? original.collection)) return first
  const undecided =
    `no order seems to fit, but a search that tells all states of the model ${model.name} apart did not confirm it. ` +
    'If the order in its Maps, Sets and objects is irrelevant, or it has private fields, give the model an identity function'
  return { ...second, undecided, limit: undefined }
}

/** Returns whether a model accepts every output of these operations, even an impossible one. */
export const isVacuousModel = (model: Model, operations: readonly Operation[]): boolean =>
  isBuiltInModel(model)
    ? !hasCheckedResponse(operations, model)
    : !new UserModelValidator(getOriginalModel(model)).test(operations).rejects

export const isBuiltInModel = (model: Model): boolean =>
  model.proven !== undefined && model.proven === model.step

/**
 * Returns whether a built-in model may accept a response because two values differ, as after a refused compare-and-set or for another
 * key.
 */
const dependsOnInequality = (model: Model, operations: readonly Operation[]): boolean =>
  model.name === 'set' ||
  model.name === 'mutex' ||
  (operations as readonly Operation<{ f?: unknown; value?: unknown }>[]).some(
    ({ input }) =>
      input.f === 'cas' ||
      isObjectOrArray(model.partition?.(input)) ||
      (input.f === 'txn' &&
        isTransactionStepArray(input.value) &&
        input.value.some(([, key]) => isObjectOrArray(key))),
  )

const toDeterministic = (model: Model): Model =>
  model.steps ? nondeterministic(model as Required<Model>) : model

class UserModelValidator {
  private readonly exact = new ExactStateKeys()
  private readonly keys = new WeakMap<object, string>()
  private steps = 0
  private checkedCharacters = 0

  constructor(private readonly model: Model) {}

  test(operations: readonly Operation[]): ModelTestResult {
    return this.asking('', () => testUserModel(this.read(true), operations))
  }

  /** Wraps the model, to validate each of its return values. */
  read(isExact: boolean): Model {
    const { model } = this
    const { name, lookahead, register, collection } = model
    const STATE = 'a state, which may be any data but undefined'
    const state = (answer: unknown): unknown => {
      if (answer === undefined) throw new InvalidReturnValue(answer, STATE)
      return requireDataReturnValue(answer, STATE)
    }
    return {
      name,
      init: () => this.asking('init', () => state(model.init())),
      step: (before, input, output) =>
        this.stepping(before, input, output, () => {
          const after: unknown = requireDataReturnValue(
            model.step(before, input, output),
            'the next state, or undefined for an impossible output',
          )
          if (after !== undefined) this.assertPure(before, input, output, after)
          return after
        }),
      ...(model.steps && {
        steps: (before: unknown, input: unknown, output: unknown) =>
          this.stepping(before, input, output, () =>
            requireStateArray(model.steps!(before, input, output)).map(state),
          ),
      }),
      identity: (one) => (isExact ? this.keyOf(one) : this.identityOf(one)),
      ...(model.partition && {
        partition: (input: unknown) =>
          this.asking('partition', () => requirePrimitiveKey(model.partition!(input))),
      }),
      ...(model.pure && {
        pure: (input: unknown, output: unknown) =>
          this.asking('pure', () => interpretAsBoolean(model.pure!(input, output))),
      }),
      ...(model.describe && { describe: model.describe.bind(model) }),
      ...(lookahead && { lookahead }),
      ...(register && { register }),
      ...(collection && { collection }),
    }
  }

  private stepping<T>(state: unknown, input: unknown, output: unknown, step: () => T): T {
    const isWatched =
      typeof state === 'object' &&
      state !== null &&
      (++this.steps < MIN_STEPS_CHECKED_FOR_MUTATION || this.steps % 16 === 0) &&
      this.checkedCharacters <
        INITIAL_MUTATION_CHECK_CHARACTERS + this.steps * MUTATION_CHECK_CHARACTERS_PER_STEP
    const before = isWatched ? this.keyOf(state) : ''
    this.checkedCharacters += before.length
    return this.asking('step', () => {
      const after = step()
      if (isWatched && this.exact.of(state) !== before)
        throw new UnusableCheck(
          `has changed the state that it was given, at ${describeCall(input, output)}. Return a changed copy, because the search goes back to earlier states`,
        )
      return after
    })
  }

  /** Throws if an operation that the model declares `pure` changes the state, because the search does not apply such operations. */
  private assertPure(before: unknown, input: unknown, output: unknown, after: unknown): void {
    const { model } = this
    if (after === before || output === undefined || model.pure?.(input, output) !== true) return
    const identity = model.identity?.bind(model) ?? visibleKey
    if (identity(after) !== identity(before))
      throw new UnusableCheck(
        `returned another state, ${formatValue(after)}, for ${describeCall(input, output)}, which the model calls pure`,
      )
  }

  private identityOf(state: unknown): string | number {
    const { model } = this
    return model.identity
      ? this.asking('identity', () => requirePrimitiveKey(model.identity!(state)))
      : instanceKey(state)
  }

  /** Returns the serialized form that a model state had when it was first seen. Comparing with it later reveals a mutation. */
  private keyOf(state: unknown): string {
    if (typeof state !== 'object' || state === null) return this.exact.of(state)
    if (!this.keys.has(state)) this.keys.set(state, this.exact.of(state))
    return this.keys.get(state)!
  }

  private asking<T>(method: string, ask: () => T): T {
    try {
      return ask()
    } catch (error) {
      const place = findThrowLocation(captureStack(MAX_FRAMES_TO_CALLER))?.place
      throw asInputError(error, 'model', `${method && `${method} of `}the model ${this.model.name}`, {
        place,
      })
    }
  }
}

function requireStateArray(states: unknown): unknown[] {
  if (typeof states !== 'object' || states === null || !(Symbol.iterator in states))
    throw new InvalidReturnValue(
      states,
      'an array of the next states, which is empty for an impossible output',
    )
  return [...(states as Iterable<unknown>)]
}

/** Rejects objects as partition or identity keys. They would be compared by reference, so no two would be equal. */
function requirePrimitiveKey<T>(answer: T): T {
  if (Object(answer) === answer) throw new InvalidReturnValue(answer, 'a string or a number')
  return answer
}
