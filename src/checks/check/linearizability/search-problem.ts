import { isObjectPrototype } from '../../../engine/input/any-realm.js'
import type { Operation } from '../../history/operation.js'
import { findTies } from '../../history/ties.js'
import { instanceKey, toCacheKey, toMapKey } from '../values.js'
import type { Model, RegisterView } from '../model.js'

/**
 * The input of the linearizability search: one independent part of a history, in flat arrays. To *place* an operation is to append it to
 * the candidate linearization.
 *
 * Completed operations are numbered in order of invocation. The search advances a *frontier* `k`: every operation among the first `k` to
 * return has been placed. An operation may be placed only if it was invoked no later than the frontier's return. Operations placed beyond
 * the frontier are therefore a subset of those open at that time. The number of bits for them is the largest number of concurrent
 * operations, for a history of any length.
 */
export interface SearchProblem {
  readonly model: Model
  readonly completed: readonly Operation[]
  /** For each completed operation, an index into `classes`. Operations with equal input and output share an index. */
  readonly classOf: Int32Array
  /** The indexes of the completed operations, sorted by completion time. `returnRank` is the inverse permutation. */
  readonly returned: Int32Array
  readonly returnRank: Int32Array
  /** `invokedBy[k]` is the number of completed operations that had been invoked when the k-th one returned. Equal timestamps count. */
  readonly invokedBy: Int32Array
  /** For each completed operation, the one that its process completed at the time of its invocation, or -1. That one must be placed first. */
  readonly tiedTo: Int32Array
  /** For each completed operation, the previous one to return with the same input and output, or -1. Tied operations have no twins. */
  readonly twinBefore: Int32Array
  /** For each completed operation, its bit in the mask of linearized operations. Operations that do not overlap in time may share a bit. */
  readonly slot: Int32Array
  readonly slots: number
  readonly classes: readonly OperationEquivalenceClass[]
  /** The numeric encoding of the operations, if the model is a register. */
  readonly register?: RegisterClassifier
  /** Operations with unknown outcome, grouped by equal input, in order of invocation. It makes no difference which operation of a group took effect. */
  readonly crashed: readonly UnknownOutcomeGroup[]
  /** The number of these operations that may take effect. Default: all. With a limit, a violation proves nothing. */
  readonly maxEffects?: number
}

interface UnknownOutcomeGroup {
  readonly classId: number
  /** The operations in order of invocation. The earliest is always used first, because it can take effect whenever a later one can. */
  readonly operations: readonly Operation[]
  /** For each operation of the group, how many completed operations had returned before it was invoked. */
  readonly availableFrom: readonly number[]
  /** For each operation of the group, the completed operation that must be placed first, or -1. It is empty if none has one. */
  readonly tiedTo: readonly number[]
}

/**
 * Converts a history to the flat arrays that the linearizability search works on.
 *
 * @param register the numeric encoding of the operations, if the model is a register
 * @throws Error if an operation completes before its invocation
 */
export function buildSearchProblem(
  operations: readonly Operation[],
  model: Model,
  register?: RegisterClassifier,
): SearchProblem {
  const completed: Operation[] = []
  const open: Operation[] = []
  for (const operation of operations) {
    if (operation.outcome === 'ok') completed.push(operation)
    // Failed operations did not take effect. Unanswered read-only operations constrain nothing. Both are dropped.
    else if (operation.outcome !== 'fail' && !model.pure?.(operation.input, undefined)) open.push(operation)
  }
  sortByInvocation(completed)
  sortByInvocation(open)

  const classes: OperationClassifier = register ?? new StructuralClassifier(model)
  const n = completed.length
  const classOf = new Int32Array(n)
  for (let i = 0; i < n; i++) classOf[i] = classes.classify(completed[i].input, completed[i].output)

  const ties = findTies(operations)
  const indexes = new Map(ties.size === 0 ? [] : completed.map((operation, i) => [operation, i]))
  const findTied = (operation: Operation): number => indexes.get(ties.get(operation)!) ?? -1
  const tiedTo = new Int32Array(n).fill(-1)
  if (ties.size > 0) for (let i = 0; i < n; i++) tiedTo[i] = findTied(completed[i])
  const tied = new Set([...ties].flat())

  const invokedAt = new Float64Array(n)
  const completedAt = new Float64Array(n)
  for (let i = 0; i < n; i++) {
    const operation = completed[i]
    invokedAt[i] = operation.invoked
    completedAt[i] = operation.completed!
  }
  const returned = sortIndexesByTime(completedAt)
  const returnRank = new Int32Array(n)
  const invokedBy = new Int32Array(n)
  const slot = new Int32Array(n)
  const twinBefore = new Int32Array(n).fill(-1)
  const lastOfClass = new Int32Array(classes.list.length).fill(-1)
  const free: number[] = []
  let slots = 0
  let invoked = 0
  for (let k = 0; k < n; k++) {
    const operation = returned[k]
    const at = completedAt[operation]
    while (invoked < n && invokedAt[invoked] <= at) slot[invoked++] = free.pop() ?? slots++
    returnRank[operation] = k
    const classId = classOf[operation]
    if (!tied.has(completed[operation])) {
      twinBefore[operation] = lastOfClass[classId]
      lastOfClass[classId] = operation
    }
    invokedBy[k] = invoked
    free.push(slot[operation])
  }

  return {
    model,
    completed,
    classOf,
    returned,
    returnRank,
    invokedBy,
    tiedTo,
    twinBefore,
    slot,
    slots,
    classes: classes.list,
    ...(register && { register }),
    crashed: groupCrashed(),
  }

  function groupCrashed(): UnknownOutcomeGroup[] {
    const byClass = new Map<number, { operations: Operation[]; availableFrom: number[] }>()
    let k = 0
    for (const operation of open) {
      while (k < n && completedAt[returned[k]] < operation.invoked) k++
      const id = classes.classify(operation.input, undefined)
      let group = byClass.get(id)
      if (!group) byClass.set(id, (group = { operations: [], availableFrom: [] }))
      group.operations.push(operation)
      group.availableFrom.push(k)
    }
    return Array.from(byClass, ([classId, { operations, availableFrom }]) => ({
      classId,
      operations,
      availableFrom,
      tiedTo: operations.some((operation) => ties.has(operation)) ? operations.map(findTied) : [],
    }))
  }
}

class StructuralClassifier implements OperationClassifier {
  readonly list: OperationEquivalenceClass[] = []
  private readonly ids = new Map<string, number>()
  private readonly answers = new Map<unknown, number>()

  constructor(private readonly model: Model) {}

  classify(input: unknown, output: unknown): number {
    const key = `${this.answer(output)}→${serializeOperationInput(input)}`
    let id = this.ids.get(key)
    if (id === undefined) {
      id = this.list.length
      this.ids.set(key, id)
      this.list.push({ input, output, pure: this.model.pure?.(input, output) ?? false })
    }
    return id
  }

  /** Returns a numeric id for an output. Outputs may be long strings, so the id replaces them in the key that groups equal operations. */
  private answer(output: unknown): number {
    const key = toCacheKey(output)
    let number = this.answers.get(key)
    if (number === undefined) this.answers.set(key, (number = this.answers.size))
    return number
  }
}

function sortByInvocation(operations: Operation[]): void {
  let sorted = true
  let last = -Infinity
  for (let i = 0; i < operations.length; i++) {
    const { id, invoked, completed } = operations[i]
    if (completed !== undefined && completed < invoked) {
      throw new Error(`operation ${id} completed at ${completed}, before it was invoked at ${invoked}`)
    }
    if (invoked < last) sorted = false
    last = invoked
  }
  // Most histories are already sorted.
  if (!sorted) operations.sort((a, b) => a.invoked - b.invoked || a.id - b.id)
}

/**
 * Returns the indexes of `times`, stably sorted by time. Operations return nearly in the order of their invocation, so an insertion sort
 * is usually fast. If it needs too many moves, the built-in sort is used instead.
 */
function sortIndexesByTime(times: Float64Array): Int32Array {
  const n = times.length
  const sorted = new Int32Array(n)
  let moves = 16 * n
  for (let i = 0; i < n; i++) {
    let at = i
    for (; at > 0 && times[sorted[at - 1]] > times[i]; at--) sorted[at] = sorted[at - 1]
    sorted[at] = i
    moves -= i - at
    if (moves < 0) return Int32Array.from(times.keys()).sort((a, b) => times[a] - times[b] || a - b)
  }
  return sorted
}

/**
 * Serializes an operation's input, to group equal operations. Unlike `instanceKey`, it does not sort properties, so `{ a, b }` and
 * `{ b, a }` fall into different groups. That only costs search time, and is rare, because usually one line of code creates all inputs.
 */
function serializeOperationInput(value: unknown): string {
  if (typeof value === 'number') return `n${value};`
  if (typeof value !== 'object' || value === null || !isObjectPrototype(Object.getPrototypeOf(value)))
    return instanceKey(value)
  let key = '{'
  for (const name in value) {
    const field = (value as Record<string, unknown>)[name]
    key +=
      typeof field === 'string'
        ? `${name.length}:${name}s${field.length}:${field}`
        : `${name.length}:${name}${typeof field === 'number' ? `n${field};` : instanceKey(field)}`
  }
  return key + '}'
}

/** The id shared by all register values that are never read or compared. No operation can distinguish them. */
export const UNOBSERVED_VALUE = 0

/** The effect of an operation on a register. `Refused` is a failed compare-and-set, which requires another value than the expected one. */
export const enum RegisterEffect {
  Nothing,
  Read,
  Write,
  Swapped,
  Refused,
  PerhapsSwapped,
}

/**
 * Encodes the reads, writes and compare-and-sets of a register as small integers, so that the linearizability search need not call the
 * model. Equivalent operations form a *class*, and share an id.
 */
export class RegisterClassifier implements OperationClassifier {
  readonly list: OperationEquivalenceClass[] = []
  readonly effects: RegisterEffect[] = []
  /** For each distinct operation, the id of the value that it read or that its compare-and-set expects; else {@link UNOBSERVED_VALUE}. */
  readonly compared: number[] = []
  /** For each distinct operation, the id of the value that it writes; {@link UNOBSERVED_VALUE} if there is none, or if nothing reads it. */
  readonly left: number[] = []
  /** The numeric id of the register's initial value. */
  readonly initial: number
  private readonly numbers = new Map<unknown, number>()
  private readonly ids = new Map<number, number>()

  private constructor(
    private readonly view: RegisterView,
    operations: readonly Operation[],
    initial: unknown,
  ) {
    for (const { input, output, outcome } of operations) {
      if (outcome === 'fail') continue
      const kind = view.kind(input)
      if (kind === 'read' && outcome === 'ok' && output !== undefined) this.mention(output)
      if (kind !== 'other') continue
      const change = view.change!(input)!
      if ('from' in change) this.mention(change.from)
    }
    this.initial = this.number(initial)
  }

  /** Encodes a register history. Returns `undefined` if it contains other operations. */
  static of(operations: readonly Operation[], model: Model): RegisterClassifier | undefined {
    const view = model.register
    if (!view) return undefined
    for (const { input, output, outcome } of operations) {
      if (outcome === 'fail' || view.kind(input) !== 'other') continue
      const change = view.change?.(input)
      if (!change) return undefined
      if ('from' in change && outcome === 'ok' && output !== undefined && typeof output !== 'boolean')
        return undefined
    }
    return new RegisterClassifier(view, operations, view.initial(model.init()))
  }

  /** The number of distinct value ids. */
  get values(): number {
    return this.numbers.size + 1
  }

  classify(input: unknown, output: unknown): number {
    const kind = this.view.kind(input)
    if (kind === 'read')
      return output === undefined
        ? this.id(RegisterEffect.Nothing, UNOBSERVED_VALUE, UNOBSERVED_VALUE, input, output)
        : this.id(RegisterEffect.Read, this.number(output), UNOBSERVED_VALUE, input, output)
    if (kind === 'write')
      return this.id(
        RegisterEffect.Write,
        UNOBSERVED_VALUE,
        this.number(this.view.value(input, output)),
        input,
        output,
      )
    const change = this.view.change!(input)!
    const to = this.number(change.to)
    if (!('from' in change)) return this.id(RegisterEffect.Write, UNOBSERVED_VALUE, to, input, output)
    const from = this.number(change.from)
    if (output === false) return this.id(RegisterEffect.Refused, from, UNOBSERVED_VALUE, input, output)
    return this.id(
      output === undefined ? RegisterEffect.PerhapsSwapped : RegisterEffect.Swapped,
      from,
      to,
      input,
      output,
    )
  }

  private id(
    effect: RegisterEffect,
    compared: number,
    left: number,
    input: unknown,
    output: unknown,
  ): number {
    const key = (compared * this.values + left) * 6 + effect
    let id = this.ids.get(key)
    if (id === undefined) {
      id = this.list.length
      this.ids.set(key, id)
      const pure =
        effect === RegisterEffect.Nothing ||
        effect === RegisterEffect.Read ||
        effect === RegisterEffect.Refused
      this.list.push({ input, output, pure })
      this.effects.push(effect)
      this.compared.push(compared)
      this.left.push(left)
    }
    return id
  }

  private mention(value: unknown): void {
    const key = toMapKey(value)
    if (!this.numbers.has(key)) this.numbers.set(key, this.numbers.size + 1)
  }

  private number(value: unknown): number {
    return this.numbers.get(toMapKey(value)) ?? UNOBSERVED_VALUE
  }
}

export interface OperationEquivalenceClass {
  readonly input: unknown
  readonly output: unknown
  readonly pure: boolean
}

/** Assigns the same number to operations with equal inputs and outputs. */
interface OperationClassifier {
  readonly list: readonly OperationEquivalenceClass[]
  classify(input: unknown, output: unknown): number
}
