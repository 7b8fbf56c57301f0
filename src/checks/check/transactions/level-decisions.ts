import type { Anomaly, ConsistencyLevel } from './anomaly.js'
import type { EdgeExplainer } from './classify-cycles.js'
import type { DependencyGraph } from './dependency-graph.js'
import { createRefutationAnomaly } from './refutation.js'
import type { Key, Transaction } from './transaction.js'
import type { KeyVersion } from './version-history.js'
import { searchVersions } from './version-search.js'

/** The result of checking one isolation level. At most one field is present; none if the level holds without a search. */
export interface IsolationLevelResult {
  /** If the isolation level holds: the indexes of the transactions that took effect, in a commit order that satisfies it. */
  readonly order?: readonly number[]
  /** If the isolation level is violated: the anomaly that proves it. */
  readonly anomaly?: Anomaly
  /** If the isolation level is undecided: the number of steps after which the search for a valid write order gave up. */
  readonly steps?: number
}

/** Checks an isolation level that no known anomaly violates. */
export type IsolationLevelChecker = (level: ConsistencyLevel) => IsolationLevelResult

/** The transactions of a history, with their dependencies and versions. */
export interface ObservedTransactions {
  readonly graph: DependencyGraph
  readonly transactions: readonly Transaction[]
  readonly lists: boolean
  /** The database keys. A dependency edge's `label` is an index into this array. */
  readonly keys: readonly Key[]
  readonly explain: EdgeExplainer
  /** Returns each key's initial version and the versions that committed transactions wrote. Call it only after `graph.seal()`. */
  readonly versions: () => readonly KeyVersion[]
}

/** Returns a memoized function that checks an isolation level by searching for a version order. */
export function createIsolationLevelChecker({
  graph,
  transactions,
  lists,
  keys,
  explain,
  versions,
}: ObservedTransactions): IsolationLevelChecker {
  const decisions = new Map<ConsistencyLevel, IsolationLevelResult>([
    // These levels allow stale reads, so any write order that respects the known dependencies satisfies them. No search is needed.
    ['read-uncommitted', {}],
    ['read-committed', {}],
  ])
  const search: IsolationLevelChecker = (level) => {
    const result = searchVersions({ graph, transactions, lists, versions: versions() }, level)
    return 'refutation' in result
      ? { anomaly: createRefutationAnomaly(result.refutation, transactions, keys, explain) }
      : result
  }
  return (level) => {
    if (!decisions.has(level)) decisions.set(level, search(level))
    return decisions.get(level)!
  }
}
