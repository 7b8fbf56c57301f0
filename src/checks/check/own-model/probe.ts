/**
 * Tests a user-defined model with invented outputs. Return types prove nothing, because `false`, `null` and any string may be valid states.
 * A `step` that returns one of them for an impossible output therefore accepts that output.
 */
import type { Operation } from '../../history/operation.js'
import { shown } from '../../../engine/input/index.js'
import { UnusableCheck } from '../answers.js'
import { describeCall, isModelError, type Model, nextStates } from '../model.js'
import { structureKey } from '../values.js'

/** The number of operations of each kind with which a model is tested. */
const OF_EACH_KIND = 6

const MARKS = ['seedbed: no answer', 'seedbed: not an answer either'] as const
const NUMBERS = [-918_273_645.5, 564_738_291.25] as const

export interface Probed {
  readonly rejects: boolean
  readonly doubt?: string
}

/** A test case for a model: an operation, and a state that the history reaches. */
interface Probe {
  readonly state: unknown
  readonly input: unknown
  readonly output: unknown
  /** The states after the operation, if its response is unknown. */
  readonly unknown: readonly unknown[]
}

/**
 * Tests a model. `rejects` is true if it rejected any output of these operations. Otherwise it may still be correct, because writes need
 * no output. If the model ignores an output that varies, the result also has a warning.
 *
 * @throws UnusableCheck if `step` returns `false` or an error message for an impossible output, or is not deterministic
 */
export function probe(model: Model, operations: readonly Operation[]): Probed {
  const probes = probesOf(model, operations)
  assertRepeats(model, probes)
  const answered = probes.filter(({ output }) => output !== undefined)
  const rejects = probes.some(({ state, input, output }) =>
    [output, impossible(output, 0), true, false].some(
      (answer) => after(model, state, input, answer).length === 0,
    ),
  )
  let doubt: string | undefined
  for (const one of answered) {
    const { state, input, output } = one
    const answer = impossible(output, 0)
    const [next] = after(model, state, input, answer)
    if (next === undefined) continue
    const sentence = (): string =>
      `accepts an impossible output: seedbed has made up ${describeCall(input, answer)}. In the state ${shown(state)}, ` +
      `the model returned ${shown(next)}, which counts as the next state. Compare the third argument with the state, and return ${model.steps ? 'an empty array' : 'undefined'} if it does not fit`
    if (isMeantAsRefusal(one, next, rejects)) throw new UnusableCheck(sentence())
    if (!rejects && doubt === undefined && isDeaf(model, one, probes, operations)) doubt = sentence()
  }
  return { rejects, ...(doubt !== undefined && { doubt }) }
}

/** Builds test cases by applying a few operations of each kind in sequence, with unknown outputs. Each is also tried in the initial and the final state. */
function probesOf(model: Model, operations: readonly Operation[]): Probe[] {
  const kindOf = kindsIn(operations)
  const counts = new Map<unknown, number>()
  const chosen = operations.filter(({ input, outcome, output }) => {
    const kind = `${kindOf(input)} ${outcome === 'ok' ? typeof output : outcome}`
    return outcome !== 'fail' && counts.set(kind, (counts.get(kind) ?? 0) + 1).get(kind)! <= OF_EACH_KIND
  })
  const at = (state: unknown, { input, output, outcome }: Operation): Probe => ({
    state,
    input,
    output: outcome === 'ok' ? output : undefined,
    unknown: after(model, state, input, undefined),
  })
  const first: unknown = model.init()
  let state = first
  const walk = chosen.slice(0, 10 * OF_EACH_KIND).map((operation) => {
    const one = at(state, operation)
    if (one.unknown.length > 0) state = one.unknown[0]
    return { one, operation }
  })
  return walk.flatMap(({ one, operation }) => [one, at(first, operation), at(state, operation)])
}

/** The maximum number of distinct strings in an input field that still counts as the operation's name. */
const MOST_KINDS = 8

/** Returns a function that classifies an input by its field names, and by the first string field that has few distinct values. */
function kindsIn(operations: readonly Operation[]): (input: unknown) => string {
  const fieldsOf = (input: unknown): [string, unknown][] =>
    typeof input === 'object' && input !== null ? Object.entries(input).slice(0, MOST_KINDS) : [['', input]]
  const texts = new Map<string, Set<string>>()
  for (const { input } of operations.slice(0, 1000))
    for (const [field, value] of fieldsOf(input))
      if (typeof value === 'string') texts.set(field, (texts.get(field) ?? new Set<string>()).add(value))
  return (input) => {
    const fields = fieldsOf(input)
    const named = fields.find(
      ([field, value]) => typeof value === 'string' && (texts.get(field)?.size ?? Infinity) <= MOST_KINDS,
    )
    return `${fields.map(([field]) => field).join()} ${String(named?.[1])}`
  }
}

/** Throws unless `step` is deterministic. Backtracking fails if the model keeps data outside its state. */
function assertRepeats(model: Model, probes: readonly Probe[]): void {
  const ask = ({ state, input, output }: Probe): string => keyOf(after(model, state, input, output))
  const before = probes.map(ask)
  for (let i = probes.length - 1; i >= 0; i--)
    if (ask(probes[i]) !== before[i])
      throw new UnusableCheck(
        `gave two results for ${describeCall(probes[i].input, probes[i].output)} in the same state. Keep all data in the state that step returns`,
      )
}

/**
 * Returns whether `step` tried to reject an impossible output by returning `false`, `null` or an error message. A real state with such a value
 * would also follow an unknown output. That proves nothing for a model that rejects no output at all, unless its states have that type.
 */
function isMeantAsRefusal({ state, input, unknown }: Probe, next: unknown, rejects: boolean): boolean {
  const isComplaint =
    typeof next === 'string' && typeof state !== 'string' && /\s/.test(next) && !isImpossible(next)
  if (!(next === false || next === null || isComplaint) || next === state) return false
  if (Object.values(Object(input) as object).includes(next)) return false
  return !unknown.includes(next) || (!rejects && next === false && typeof state !== 'boolean')
}

/**
 * Returns whether the model ignores an output that carries information. It is called only for a model that rejects nothing.
 * Such a model may still be correct: writes need no output, and an output may become part of the state.
 */
function isDeaf(model: Model, one: Probe, probes: readonly Probe[], history: readonly Operation[]): boolean {
  const { state, input, output } = one
  const [wrong, other, ...likely] = [impossible(output, 0), impossible(output, 1), output, state].map(
    (answer) => keyOf(after(model, state, input, answer)),
  )
  // The next state contains the output, or is computed from it.
  if (wrong !== other || (wrong.includes('NaN') && wrong !== likely[0])) return false
  const same = keyOf([state])
  // The model distinguishes correct from impossible outputs, but returns a new state for both, such as `[false, state]`.
  if (wrong !== same && likely.some((key) => key !== wrong && key !== same)) return true
  const isRead = probes.every((each) => each.input !== input || isUnchanged(each))
  const kindOf = kindsIn(history)
  const isConstant =
    probes.some((each) => kindOf(each.input) !== kindOf(input)) &&
    probes.every((each) => keyOf(each.unknown) === wrong)
  return (isRead || isConstant) && tellsSomething(one, probes, history)
}

const isUnchanged = ({ state, unknown }: Probe): boolean =>
  keyOf(unknown) === keyOf([state]) || unknown[0] === null

/** Returns whether an output carries information. `pong` is constant, but a read's output varies or repeats a written value. */
function tellsSomething(
  { input, output }: Probe,
  probes: readonly Probe[],
  history: readonly Operation[],
): boolean {
  const asked = keyOf(input)
  const answer = keyOf(output)
  const isOwn = (other: unknown): boolean => keyOf(other) === asked
  if (history.some((other) => other.outcome === 'ok' && isOwn(other.input) && keyOf(other.output) !== answer))
    return true
  const states = new Set(probes.map(({ state }) => keyOf(state)))
  const isWritten = (other: unknown): boolean => !isOwn(other) && keyOf(other).includes(answer)
  const isData = typeof output !== 'boolean' && output !== null && !asked.includes(answer)
  return isData && (states.has(answer) || history.some((other) => isWritten(other.input)))
}

/** Returns the next states. A model that throws has not accepted the response. */
function after(model: Model, state: unknown, input: unknown, output: unknown): readonly unknown[] {
  try {
    return nextStates(model, state, input, output)
  } catch (error) {
    if (isModelError(error)) throw error
    return []
  }
}

/** Returns one of two invented outputs that have the shape of a real one, but that no system returns. */
function impossible(output: unknown, which: 0 | 1): unknown {
  if (typeof output === 'number') return NUMBERS[which]
  if (Array.isArray(output)) return [impossible(output[0], which)]
  if (typeof output !== 'object' || output === null || Object.keys(output).length === 0) return MARKS[which]
  return Object.fromEntries(Object.entries(output).map(([name, part]) => [name, impossible(part, which)]))
}

const isImpossible = (text: string): boolean => text === MARKS[0]

function keyOf(value: unknown): string {
  try {
    return structureKey(value)
  } catch {
    // The value contains a function, which has no structural key.
    return ''
  }
}
