import { formatHistoryValue, formatKey } from '../values.js'
import type { Anomaly, Dependency } from './anomaly.js'
import {
  createCycleAnomaly,
  toDependency,
  describeCycle,
  type EdgeExplainer,
  mergeTimeDependencies,
} from './classify-cycles.js'
import { WW_EDGE } from './dependency-graph.js'
import { findWeakestCycleKind } from './inferred-cycles.js'
import type { Key, Transaction } from './transaction.js'
import { type DependencyEdge, createVersionEdge, type VersionPair } from './version-history.js'
import type { Refutation } from './version-search.js'

/** The maximum number of write orders that an anomaly's description lists. */
const MAX_DESCRIBED_CASES = 4

/**
 * Converts the search's proof that an isolation level is violated to an anomaly, with one dependency cycle for each possible write
 * order.
 *
 * @param keys - the database keys, indexed by the `label` of a dependency edge
 */
export function createRefutationAnomaly(
  refutation: Refutation,
  transactions: readonly Transaction[],
  keys: readonly Key[],
  explain: EdgeExplainer,
): Anomaly {
  const dependency = ({ kind, from, to, label, order }: DependencyEdge): Dependency =>
    toDependency(
      kind,
      transactions[from],
      transactions[to],
      label,
      order ? explainAssumedWriteOrder(order, transactions, keys[label]) : explain,
    )
  const cases: NonNullable<Anomaly['cases']>[number][] = []
  const open = [{ refutation, assumed: [] as Dependency[] }]
  for (let next = open.pop(); next; next = open.pop()) {
    if ('cycle' in next.refutation) {
      const cycle = mergeTimeDependencies(
        removeAuxiliaryVertices(next.refutation.cycle, transactions.length).map(dependency),
      )
      cases.push({ assumed: next.assumed, cycle })
      continue
    }
    for (const { assumed, refutation: rest } of next.refutation.cases.toReversed())
      open.push({
        refutation: rest,
        assumed: [...next.assumed, dependency(createVersionEdge(WW_EDGE, assumed[0].writer!, assumed))],
      })
  }
  const kind = findWeakestCycleKind(cases.map(({ cycle }) => cycle))
  if (cases.length === 1) return createCycleAnomaly(kind, cases[0].cycle)
  const sentences = cases
    .slice(0, MAX_DESCRIBED_CASES)
    .map(({ assumed, cycle }) => `If ${assumed.map(describeOrder).join(' and ')}: ${describeCycle(cycle)}.`)
  if (cases.length > MAX_DESCRIBED_CASES)
    sentences.push(`Other orders (${cases.length - MAX_DESCRIBED_CASES}) give cycles too.`)
  return {
    kind,
    transactions: [
      ...new Set(cases.flatMap(({ assumed, cycle }) => [...assumed, ...cycle].map(({ from }) => from))),
    ],
    cases,
    description: `${kind}: no read shows the order of some writes, but each order gives a cycle. ${sentences.join(' ')} So no order of these transactions is possible`,
  }
}

function describeOrder({ from, to, evidence }: Dependency): string {
  return `T${from.operation.id} wrote ${formatKey(evidence!.key)} before T${to.operation.id}`
}

/** Explains the dependencies that follow from an assumed order of two versions. */
function explainAssumedWriteOrder(
  order: VersionPair,
  transactions: readonly Transaction[],
  key: Key,
): EdgeExplainer {
  const [before, after] = order.map(
    ({ writer }) => transactions[writer!].steps.findLast(([f, k]) => f !== 'r' && k === key)![2],
  )
  const older = formatHistoryValue(before)
  const newer = formatHistoryValue(after)
  return (kind) => ({
    reason:
      kind === 'ww'
        ? `the latter wrote ${newer} to ${formatKey(key)} after the former's ${older}`
        : `the former read ${formatKey(key)} as ${older}, and the latter overwrote that with ${newer}`,
    evidence: { key, before, after },
  })
}

/** Shortens a dependency cycle to its transactions. A path through helper vertices becomes one edge, with the kind of its first edge. */
function removeAuxiliaryVertices(cycle: readonly DependencyEdge[], transactions: number): DependencyEdge[] {
  const starts = cycle.filter(({ from }) => from < transactions)
  return starts.map((link, i) => ({ ...link, to: starts[(i + 1) % starts.length].from }))
}
