import type { Operation } from '../../history/operation.js'
import { askStep, type GrowthView, type Model } from '../model.js'
import { decideCollection } from './collections.js'
import { forNullElements } from './null-elements.js'
import { layOut, RegisterClasses } from './problem.js'
import type { Algorithm, Decision } from './result.js'
import { search } from './search.js'
import { decideByZones } from './zones.js'
import { decideGrowingLog } from './growing-log.js'
import { decideGrowingSet } from './growing-set.js'

type Decided = Decision & { readonly algorithm: Algorithm }

/**
 * Checks one partition for linearizability with the cheapest algorithm that applies. `budget` is the number of operations that a search may place, including
 * backtracking.
 */
export function decide(operations: readonly Operation[], model: Model, budget: number): Decided {
  const isProven = model.proven !== undefined && model.proven === model.step
  const decided = decideByParts(operations, model, budget, isProven)
  if (isProven || decided.verdict !== 'ok' || isAllowed(decided.order(), operations, model)) return decided
  const stepAlone = Object.create(model, { lookahead: { value: undefined } }) as Model
  return { algorithm: 'search', ...search(layOut(operations, stepAlone), budget) }
}

/** Tries the specialised algorithms that the model's optional fields enable, and then the general search. */
function decideByParts(
  operations: readonly Operation[],
  model: Model,
  budget: number,
  isProven: boolean,
): Decided {
  const zones = decideByZones(operations, model)
  if (zones) return { algorithm: 'zones', ...zones }
  const collection = decideCollection(operations, model, budget)
  if (collection) return { algorithm: 'collection', ...collection }
  const growth = isProven && model.growth && decideGrowth(operations, model.growth)
  if (growth) return { algorithm: 'growth', ...growth }
  const register = isProven ? RegisterClasses.of(operations, model) : undefined
  return {
    algorithm: 'search',
    ...search(layOut(operations, forNullElements(model, operations), register), budget),
  }
}

/**
 * Returns whether `step` allows an order. Operations with unknown outcome that are not in the order are also passed to `step`, because a
 * model that throws for an unknown operation has not checked the history.
 */
function isAllowed(order: readonly Operation[], operations: readonly Operation[], model: Model): boolean {
  let state: unknown = model.init()
  for (const { input, output, outcome } of order as readonly Operation<unknown, unknown>[]) {
    state = askStep(model, state, input, outcome === 'ok' ? output : undefined)
    if (state === undefined) return false
  }
  const placed = new Set(order)
  for (const operation of operations)
    if (operation.outcome !== 'fail' && !placed.has(operation))
      askStep(model, state, operation.input, undefined)
  return true
}

/**
 * Checks linearizability of a grow-only set or log, in time linear in the size of all responses.
 *
 * The response of each read determines its position among the additions. Therefore at most one order is possible, except for operations that
 * can be swapped freely. It remains to check whether this order agrees with real time.
 *
 * @returns `undefined` if responses do not determine the order, because elements are removed or a log has equal entries
 */
function decideGrowth(operations: readonly Operation[], view: GrowthView): Decision | undefined {
  if (operations.some(({ input }) => view.kind(input) === 'other')) return undefined
  return view.shape === 'set' ? decideGrowingSet(operations, view) : decideGrowingLog(operations, view)
}
