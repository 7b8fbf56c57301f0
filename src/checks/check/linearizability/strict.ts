/** Strict linearizability (Aguilera and Frølund 2003): an operation that has ended with an error takes effect before that end, or never. */
import { type Operation, UNNAMED_PROCESS } from '../../history/operation.js'
import { describeCall, type Model, type PreparedHistory } from '../model.js'
import { formatShortList } from '../values.js'
import { formatProcess } from './describe-read.js'
import type { Algorithm, Decision, LinearizabilityResult } from './result.js'

type AlgorithmDecision = Decision & { readonly algorithm: Algorithm }

/** The decision of a branch. A violation needs only the bounds of the operations in `late`. */
type Branch = AlgorithmDecision & { readonly late: readonly Operation[] }

/** Marks the operations that must not take effect after their completion. */
export const boundErrors = ({ history, model }: PreparedHistory): PreparedHistory => ({
  model,
  history: history.map((operation) =>
    operation.outcome === 'info' && operation.completed !== undefined && !operation.isAbandoned
      ? { ...operation, isBounded: true }
      : operation,
  ),
})

/** Returns whether some operation must not take effect after its error. */
export const hasBounds = (operations: readonly Operation[]): boolean =>
  operations.some(({ isBounded }) => isBounded)

/**
 * Decides a history with bounded operations by means of an ordinary checker, so that its fast algorithms apply. If an order has such an
 * operation too late, there are two branches: it has failed, or it has completed with an unknown response.
 */
export function decideStrictly(
  operations: readonly Operation[],
  model: Model,
  budget: number,
  decide: (operations: readonly Operation[], budget: number) => AlgorithmDecision,
): AlgorithmDecision {
  let steps = 0
  /** The operations that have been given an outcome, with whether they took effect. */
  const settled = new Map<Operation, boolean>()
  const attempt = (outcomes: ReadonlyMap<Operation, boolean>): Branch => {
    const originals = new Map<Operation, Operation>()
    for (const one of operations)
      if (outcomes.get(one) !== false)
        originals.set(outcomes.has(one) ? { ...one, outcome: 'ok', output: undefined } : one, one)
    const decision = decide([...originals.keys()], Math.max(0, budget - steps))
    steps += decision.steps + (outcomes.size > 0 ? operations.length : 0)
    return { ...decision, late: [], order: () => decision.order().map((one) => originals.get(one)!) }
  }
  const search = (bounded: readonly Operation[], found: Branch = attempt(settled)): Branch => {
    const first = found.verdict === 'ok' ? findLate(found.order(), bounded) : undefined
    if (first === undefined) return found
    if (steps >= budget) return { ...found, verdict: 'unknown' }
    const branch = (tookEffect: boolean): Branch => {
      settled.set(first, tookEffect)
      const result = search(bounded)
      settled.delete(first)
      return result
    }
    const never = branch(false)
    if (never.verdict === 'ok') return never
    // A violation among later operations would otherwise be found again in both branches of each earlier one.
    const alone = never.verdict === 'violation' && never.late.length > 0 ? search(never.late, found) : found
    if (alone.verdict === 'violation') return alone
    const inTime = branch(true)
    if (inTime.verdict === 'ok') return inTime
    const result = never.verdict === 'unknown' ? never : inTime
    return { ...result, late: [...new Set([first, ...never.late, ...inTime.late])] }
  }

  const bounded = operations.filter(({ isBounded }) => isBounded)
  const ordinary = attempt(settled)
  if (ordinary.verdict !== 'ok' || findLate(ordinary.order(), bounded) === undefined) return ordinary
  // Usually the right operations took effect, and only their places are wrong.
  const placed = new Set(ordinary.order())
  const guess = attempt(new Map(bounded.map((one) => [one, placed.has(one)])))
  const { late, ...result } = guess.verdict === 'ok' ? guess : search(bounded, ordinary)
  if (result.verdict !== 'violation') return { ...result, steps }
  const reason = describeLate(late, model)
  return { ...result, steps, conflict: operations, reason, releasedReason: () => reason }
}

/** Returns the first of the bounded operations that an order places after an operation that was invoked after its end. */
export function findLate(order: readonly Operation[], bounded: readonly Operation[]): Operation | undefined {
  const candidates = new Set(bounded)
  let latest = -Infinity
  return order.find((one, i) => {
    latest = Math.max(latest, one.invoked)
    if (!candidates.has(one) || one.completed! > latest) return false
    return one.completed! < latest || order.slice(0, i).some((other) => followsInProcess(other, one))
  })
}

const followsInProcess = (later: Operation, { id, process, invoked, completed }: Operation): boolean =>
  later.process === process &&
  (process ?? UNNAMED_PROCESS) !== UNNAMED_PROCESS &&
  later.invoked === completed &&
  (invoked < later.invoked || id < later.id)

function describeLate(late: readonly Operation[], model: Model): string {
  const names = late.map(
    (one) =>
      `${formatProcess(one)}'s ${model.describe?.(one.input, undefined) ?? describeCall(one.input, undefined)}`,
  )
  return `${formatShortList(names)} ended with an error, but the responses are possible only if ${late.length === 1 ? 'it' : 'one of them'} took effect after that end`
}

/** Returns what a history with a violation is, such as `not linearizable`. */
export function nameViolation({ ordinaryVerdict }: LinearizabilityResult): string {
  if (ordinaryVerdict === undefined) return 'not linearizable'
  return ordinaryVerdict === 'ok' ? 'linearizable, but not strictly' : 'not strictly linearizable'
}
