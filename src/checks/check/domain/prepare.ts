/** What all checkers of one property do before they look at a history, so that it has one verdict through all interfaces. */
import type { Operation } from '../../history/operation.js'
import { separateTies } from '../../history/ties.js'
import { checkInBothOrders } from '../both-orders.js'
import { checkWithAndWithoutKeys, groupByKey, haveKeys } from '../keys.js'
import { selectDataOperations } from '../operator-commands.js'
import { checkWithHiddenValues } from '../values.js'
import { createCheckerResult, type DomainResult } from './history-check.js'

/** Returns a history in which each operation with this name that returned `undefined` has the output `empty`. */
export function fillEmptyResponses<T extends Operation<{ f: string }>>(
  history: readonly T[],
  f: string,
  empty: unknown,
): T[] {
  return history.map((operation) =>
    operation.input.f === f && operation.outcome === 'ok' && operation.output === undefined
      ? { ...operation, output: empty }
      : operation,
  )
}

/** Combines the results for several objects. Those without a response to check do not count, unless no other has one. */
export function mergeResults<K extends string>(results: readonly DomainResult<K>[]): DomainResult<K> {
  return createCheckerResult(
    results.flatMap(({ problems }) => problems),
    results.some(({ verdict }) => verdict === 'ok'),
    results.find(({ undecided }) => undecided !== undefined)?.undecided,
  )
}

/** Returns the history of each key. @throws InputError if only some operations have keys */
export const splitByKey = <T extends Operation>(history: readonly T[]): (readonly T[])[] =>
  haveKeys(history) ? groupByKey(history) : [history]

/** Calls a checker that takes each key as an object. Its verdict is `unknown` if it may be wrong for keys with another meaning. */
export const checkMeaningsOfKey = <T extends Operation, R extends DomainResult>(
  history: readonly T[],
  check: (history: readonly T[]) => R,
): R =>
  checkWithAndWithoutKeys(
    history,
    undefined,
    (some) => check(some),
    (undecided) => ({ undecided, problems: [] as R['problems'] }) as Partial<R>,
  )

/**
 * Calls a checker that compares times, without the commands of operators. It also sees the order of each process among equal times, and
 * both orders of a file. The first argument of `check` has times that show which operations precede others; the second has the recorded ones.
 */
export function checkInRealTime<T extends Operation, R extends DomainResult>(
  history: readonly T[],
  check: (history: readonly T[], recorded: readonly T[]) => R,
): R {
  const checkWithTies = (ordered: readonly T[]): R => {
    const result = check(ordered, ordered)
    if (result.verdict === 'violation') return result
    for (const separated of separateTies(ordered)) {
      const other = check(separated, ordered)
      if (other.verdict === 'violation') return restoreOperations(other, ordered)
    }
    return result
  }
  return checkInBothOrders(
    selectDataOperations(history),
    (ordered) => checkWithHiddenValues(() => checkWithTies(ordered)),
    (undecided) => ({ undecided, problems: [] as R['problems'] }) as Partial<R>,
  )
}

function restoreOperations<R extends DomainResult>(result: R, history: readonly Operation[]): R {
  const byId = new Map(history.map((operation) => [operation.id, operation]))
  const problems = result.problems.map((problem) => ({
    ...problem,
    operations: problem.operations.map(({ id }) => byId.get(id)!),
  }))
  return { ...result, problems }
}
