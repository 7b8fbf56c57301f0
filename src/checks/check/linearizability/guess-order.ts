import type { Operation } from '../../history/operation.js'
import { findTies, keepsTies } from '../../history/ties.js'
import { isModelError, type Model } from '../model.js'
import { toCacheKey } from '../values.js'
import { decidePartition, isLegalOrder } from './decide.js'
import { ElementFlow } from './element-flow.js'
import { Observations } from './observations.js'
import { type Assumptions, followObservedOrder } from './observed-order.js'
import { searchLinearization } from './search.js'
import { buildSearchProblem } from './search-problem.js'
import { findSimilarModel } from './similar-model.js'
import { findLate } from './strict.js'

/** The steps for all guesses of one history: a base, and an amount for each operation. */
const BASE_STEPS = 20_000
const STEPS_PER_OPERATION = 100

/** Each attempt to follow the observed order gets the steps divided by this. It rarely has to go back. */
const FOLLOWING_SHARE = 10

/** The attempts to follow the observed order. The others come after the split by a field, which needs the steps in a long history. */
const LIKELY_ASSUMPTIONS: readonly Assumptions[] = [{ listing: 'oldest-first' }, { listing: 'newest-first' }]
const OTHER_ASSUMPTIONS: readonly Assumptions[] = [
  {},
  { listing: 'oldest-first', areEarly: true },
  { listing: 'oldest-first', areDistinct: true },
]

export interface Guess {
  readonly steps: number
  /** A linearization that the model accepts. */
  readonly order?: readonly Operation[]
  /** A sentence about a faster way to check the history. */
  readonly advice?: string
}

/**
 * Looks for a linearization by solving easier problems. The general search finds a wrong choice only when a response contradicts it,
 * which for a queue or a map is much later, and it then tries all combinations of the choices in between.
 *
 * A guess can only prove that a history is linearizable: its order counts if the model accepts every step of it.
 *
 * @param searched - the steps that the general search has taken in vain. The guesses may take as many
 */
export function guessOrder(
  history: readonly Operation[],
  model: Model,
  budget: number,
  memory: number,
  searched = 0,
): Guess {
  const operations = history.filter(({ outcome }) => outcome !== 'fail')
  const most = Math.min(budget, Math.max(searched, BASE_STEPS + STEPS_PER_OPERATION * operations.length))
  if (most < 2 * operations.length) return { steps: 0 }
  const guesser = new OrderGuesser(operations, model, most, memory)
  let order: readonly Operation[] | undefined
  try {
    order = guesser.find()
  } catch (error) {
    // The model may throw in a state that the history cannot reach. If it can, the search reports the error.
    if (isModelError(error)) throw error
  }
  const { steps, advice } = guesser
  return { steps, ...(order && { order }), ...(advice !== undefined && { advice }) }
}

class OrderGuesser {
  steps = 0
  advice: string | undefined
  private observations: Observations | undefined

  constructor(
    private readonly operations: readonly Operation[],
    private readonly model: Model,
    private readonly budget: number,
    private readonly memory: number,
  ) {}

  find(): readonly Operation[] | undefined {
    const { operations, model } = this
    const flow = new ElementFlow(operations)
    const similar = findSimilarModel(flow, model)
    if (similar) {
      this.advice = `The model behaves like ${similar.name}() of seedbed/check, which is much faster for unique strings or numbers`
      const order = this.solve([...similar.originals.keys()], similar.model)
      const accepted = this.confirm(order?.map((operation) => similar.originals.get(operation)!))
      if (accepted) return accepted
    }
    const observed = this.follow(LIKELY_ASSUMPTIONS)
    if (observed) return observed
    const originals = flow.guessOutcomes()
    for (const [field, parts] of splitByFields([...originals.keys()], flow.kindOf)) {
      const orders = parts.map((part) => this.solve(part, model))
      const solved = orders.filter((order) => order !== undefined)
      if (solved.length === parts.length) {
        const accepted = this.confirm(mergeOrders(solved).map((operation) => originals.get(operation)!))
        if (accepted) return accepted
      } else if (2 * solved.length >= parts.length)
        this.advice ??= `If operations with different "${field}" are independent, as in kv(), give the model a partition function, which is much faster`
    }
    return this.follow(OTHER_ASSUMPTIONS) ?? this.deepen()
  }

  /** Searches the orders in which no unanswered operation takes effect, then those with one, and so on. This needs no hints. */
  private deepen(): readonly Operation[] | undefined {
    const problem = buildSearchProblem(this.operations, this.model)
    const unanswered = problem.crashed.reduce((sum, { operations }) => sum + operations.length, 0)
    for (let maxEffects = 0; maxEffects < unanswered; maxEffects++) {
      const decision = searchLinearization({ ...problem, maxEffects }, this.budget - this.steps, this.memory)
      this.steps += decision.steps
      if (decision.verdict === 'ok') return this.confirm(decision.order())
      if (decision.verdict === 'unknown') break
    }
    return undefined
  }

  private follow(attempts: readonly Assumptions[]): readonly Operation[] | undefined {
    const { model } = this
    const operations = this.operations.toSorted((a, b) => a.invoked - b.invoked)
    const observations = (this.observations ??= new Observations(operations, model))
    for (const assumptions of attempts) {
      const most = Math.min(this.budget - this.steps, this.budget / FOLLOWING_SHARE)
      const { order, steps } = followObservedOrder(operations, model, observations, assumptions, most)
      this.steps += steps
      const accepted = this.confirm(order)
      if (accepted) return accepted
    }
    return undefined
  }

  /** Each attempt gets half of the remaining steps, so that a wrong guess leaves some for the next. */
  private solve(operations: readonly Operation[], model: Model): readonly Operation[] | undefined {
    const decision = decidePartition(operations, model, (this.budget - this.steps) / 2, this.memory)
    this.steps += decision.steps
    return decision.verdict === 'ok' ? decision.order() : undefined
  }

  /** Returns the order if it is a linearization. */
  private confirm(order: readonly Operation[] | undefined): readonly Operation[] | undefined {
    if (!order) return undefined
    this.steps += order.length
    return agreesWithRealTime(order, this.operations) && isLegalOrder(order, this.operations, this.model)
      ? order
      : undefined
  }
}

/** Returns whether an order has each completed operation once, and none before an operation that had completed before its invocation. */
function agreesWithRealTime(order: readonly Operation[], operations: readonly Operation[]): boolean {
  const placed = new Set(order)
  let latest = -Infinity
  return (
    placed.size === order.length &&
    keepsTies(order, findTies(operations)) &&
    findLate(
      order,
      operations.filter(({ isBounded }) => isBounded),
    ) === undefined &&
    operations.every((operation) => operation.outcome !== 'ok' || placed.has(operation)) &&
    order.every(({ invoked, outcome, completed }) => {
      latest = Math.max(latest, invoked)
      return outcome !== 'ok' || completed! >= latest
    })
  )
}

/** Splits a history by each input field that may be a key: all operations have it, and operations of different kinds share a value. */
function* splitByFields(
  operations: readonly Operation<unknown>[],
  kindOf: (input: unknown) => string,
): Generator<[string, Operation[][]]> {
  const first = operations[0]?.input
  if (typeof first !== 'object' || first === null) return
  for (const field of Object.keys(first).slice(0, MAX_FIELDS)) {
    const read = ({ input }: Operation<unknown>): unknown => (Object(input) as Record<string, unknown>)[field]
    if (operations.some((operation) => (read(operation) ?? null) === null)) continue
    const byValue = new Map<unknown, Operation[]>()
    for (const operation of operations) {
      const key = toCacheKey(read(operation))
      if (!byValue.get(key)?.push(operation)) byValue.set(key, [operation])
    }
    const parts = [...byValue.values()]
    const isMixed = (part: readonly Operation[]): boolean =>
      part.some(({ input }) => kindOf(input) !== kindOf(part[0].input))
    if (parts.length > 1 && parts.some(isMixed)) yield [field, parts]
  }
}

const MAX_FIELDS = 8

/** Merges the linearizations of parts. Each operation takes effect as early as its own order allows, which keeps the order in real time. */
export function mergeOrders(orders: readonly (readonly Operation[])[]): Operation[] {
  const points = orders.flatMap((order) => {
    let at = -Infinity
    return order.map((operation) => ({ operation, at: (at = Math.max(at, operation.invoked)) }))
  })
  return points.sort((a, b) => a.at - b.at).map(({ operation }) => operation)
}
