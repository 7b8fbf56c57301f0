import type { Operation } from '../../history/operation.js'
import type { Decision } from './result.js'

/** The shortest prefix of a history that is not linearizable. */
export interface IllegalPrefix {
  /** The operations invoked before the first impossible response. Those that were still running then have an unknown outcome. */
  readonly operations: readonly Operation[]
  /** The first operation whose response is impossible in every linearization. */
  readonly blocked: Operation
  /** A legal order of `operations` if the outcome of `blocked` were unknown. */
  readonly order: readonly Operation[]
}

/**
 * Finds the first response that makes a history non-linearizable. Every prefix of a linearizable history is linearizable, so a binary search
 * over the responses finds it. Returns undefined if an attempt is not decided.
 *
 * @param operations - operations that are not linearizable
 * @param attempt - checks a sub-history; returns undefined if that costs too much
 */
export function findShortestIllegalPrefix(
  operations: readonly Operation[],
  attempt: (operations: readonly Operation[]) => Decision | undefined,
): IllegalPrefix | undefined {
  const possible = operations.filter(({ outcome }) => outcome !== 'fail')
  const answered = possible
    .filter(({ outcome }) => outcome === 'ok')
    .sort((a, b) => a.completed! - b.completed! || a.id - b.id)
  /** Returns a history prefix: the operations invoked by `until`, of which only the first `answers` keep their responses. */
  const beginning = (answers: number, until = answered[answers - 1].completed!): Operation[] => {
    const later = new Set(answered.slice(answers))
    return possible
      .filter(({ invoked }) => invoked <= until)
      .map((operation) => (later.has(operation) ? withoutOutcome(operation) : operation))
  }
  let legal = 0
  let illegal = answered.length
  while (illegal - legal > 1) {
    const middle = (legal + illegal) >> 1
    const verdict = attempt(beginning(middle))?.verdict
    if (verdict === 'ok') legal = middle
    else if (verdict === 'violation') illegal = middle
    else return undefined
  }
  const blocked = answered[illegal - 1]
  const before = attempt(beginning(legal, blocked.completed))
  return before?.verdict === 'ok'
    ? { operations: beginning(illegal), blocked, order: before.order() }
    : undefined
}

/** Returns an operation as if its client had got no response. */
export function withoutOutcome({ output: _output, ...operation }: Operation): Operation {
  return { ...operation, outcome: 'info' }
}
