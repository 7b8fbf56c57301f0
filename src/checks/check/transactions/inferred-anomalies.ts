import { formatHistoryValue, formatKey } from '../values.js'
import {
  type Anomaly,
  type AnomalyKind,
  type ConsistencyLevel,
  type Dependency,
  isAtLeastLevel,
  classifyLevels,
} from './anomaly.js'
import { createCycleAnomaly } from './classify-cycles.js'
import { AUXILIARY_EDGE, PROCESS_EDGE, REALTIME_EDGE, RW_EDGE, WR_EDGE, WW_EDGE } from './dependency-graph.js'
import { findInferredCycle } from './inferred-cycles.js'
import type { IsolationLevelChecker, ObservedTransactions } from './level-decisions.js'
import { createTimeDependency, findTimeOrder } from './time-order.js'
import type { Transaction } from './transaction.js'
import { inferVersions } from './version-inference.js'
import type { RegisterVersion, VersionsOfKey } from './version-index.js'
import { UNNAMED_PROCESS } from '../../history/operation.js'

const VISIBILITY_EDGES = WW_EDGE | WR_EDGE
const ALL_DATA_EDGES = WW_EDGE | WR_EDGE | RW_EDGE | AUXILIARY_EDGE

/** For each isolation level, weakest first, the dependency kinds from which the version order can be inferred. */
const EDGE_MASK_BY_ISOLATION_LEVEL: readonly { readonly level: ConsistencyLevel; readonly mask: number }[] = [
  { level: 'consistent-view', mask: VISIBILITY_EDGES },
  { level: 'snapshot-isolation', mask: VISIBILITY_EDGES },
  { level: 'serializable', mask: ALL_DATA_EDGES },
  { level: 'strong-session-snapshot-isolation', mask: VISIBILITY_EDGES | PROCESS_EDGE },
  { level: 'strong-session-serializable', mask: ALL_DATA_EDGES | PROCESS_EDGE },
  { level: 'strong-snapshot-isolation', mask: VISIBILITY_EDGES | PROCESS_EDGE | REALTIME_EDGE },
  { level: 'strict-serializable', mask: ALL_DATA_EDGES | PROCESS_EDGE | REALTIME_EDGE },
]

/**
 * Finds more anomalies in a register history by inferring the order of writes, for isolation levels that the anomalies in `found` do not
 * already violate. Inference is slow and may miss cycles, so it runs only if the backtracking search found no valid write order. It is
 * worth trying then, because it explains the violation with one cycle, where the search needs one for each possible order.
 */
export function inferAnomalies(
  found: ReadonlySet<AnomalyKind>,
  keys: readonly VersionsOfKey[],
  { graph, transactions, explain }: ObservedTransactions,
  decide: IsolationLevelChecker,
): readonly Anomaly[] {
  const { strongest, broken } = classifyLevels(found)
  if (strongest.length === 0 || (broken.length === 0 && decide('strict-serializable').order)) return []
  const cycles = new Map<number, Anomaly | undefined>()
  const contradiction = (mask: number): Anomaly | undefined => {
    if (!cycles.has(mask)) {
      const closed = inferVersions(graph, mask, keys, transactions)
      cycles.set(mask, findInferredCycle(closed, mask, (mask & RW_EDGE) !== 0, keys, transactions, explain))
    }
    return cycles.get(mask)
  }
  const first = findStaleRead(keys, transactions, 'process') ?? findStaleRead(keys, transactions, 'realtime')
  const stale = first ? [first] : []
  const kinds = new Set([...found, ...stale.map(({ kind }) => kind)])
  const inferred = EDGE_MASK_BY_ISOLATION_LEVEL.flatMap(({ level, mask }) => {
    const open = classifyLevels(kinds).strongest.filter((strong) => isAtLeastLevel(strong, level))
    if (open.length === 0 || [...open, level].some((name) => decide(name).order)) return []
    const anomaly = contradiction(mask)
    if (!anomaly || !classifyLevels(new Set([anomaly.kind])).broken.includes(level)) return []
    kinds.add(anomaly.kind)
    return [anomaly]
  })
  return [...stale, ...inferred]
}

/**
 * Returns the first read of a register that returned an overwritten version: its writer, the writer of a newer version and the reader
 * followed each other, in one process or in real time. The cost is always O(n log n).
 */
function findStaleRead(
  keys: readonly VersionsOfKey[],
  transactions: readonly Transaction[],
  order: 'process' | 'realtime',
): Anomaly | undefined {
  for (const { key, versions } of keys) {
    const written = [...versions.values()].filter(
      ({ writer, intermediate }) =>
        writer !== undefined && !intermediate && transactions[writer].status === 'committed',
    )
    const newer =
      order === 'process'
        ? indexOverwritesByProcess(written, transactions)
        : indexOverwritesByRealTime(written, transactions)
    for (const version of written) {
      for (const index of version.readers) {
        const next = newer(version, transactions[index])
        if (next === undefined) continue
        const [older, over, reader] = [version.writer!, next.writer!, index].map((i) => transactions[i])
        const before = createTimeDependency(order, older, over)
        const overwritten: Dependency = {
          kind: 'rw',
          from: reader,
          to: over,
          reason:
            `the former read ${formatKey(key)} as ${formatHistoryValue(version.value)}, and the latter overwrote that with ${formatHistoryValue(next.value)} ` +
            `(T${older.operation.id} wrote ${formatHistoryValue(version.value)} before: ${before.reason})`,
          evidence: { key, before: version.value, after: next.value, order: [before] },
        }
        return createCycleAnomaly(`G-single-${order}`, [
          overwritten,
          createTimeDependency(order, over, reader),
        ])
      }
    }
  }
  return undefined
}

type NewerVersionLookup = (version: RegisterVersion, reader: Transaction) => RegisterVersion | undefined

/**
 * Returns a lookup for stale reads within one process: it finds a write that the process made after the version read, but before the
 * read. Only the process's next write needs checking: if that came after the read, so did all later ones.
 */
function indexOverwritesByProcess(
  written: readonly RegisterVersion[],
  transactions: readonly Transaction[],
): NewerVersionLookup {
  const next = new Map<RegisterVersion, RegisterVersion>()
  const last = new Map<string | number, RegisterVersion>()
  const inOrder = written.toSorted((a, b) =>
    compareByInvocation(transactions[a.writer!], transactions[b.writer!]),
  )
  for (const version of inOrder) {
    const { process } = transactions[version.writer!].operation
    const before = process === UNNAMED_PROCESS ? undefined : last.get(process)
    if (before) next.set(before, version)
    last.set(process, version)
  }
  return (version, reader) => {
    const over = next.get(version)
    return over && findTimeOrder(transactions[over.writer!], reader, PROCESS_EDGE) ? over : undefined
  }
}

/**
 * Returns a lookup for stale reads in real time: it finds a write that began after the version read was committed, and ended before the
 * read began. Of the writes that began late enough, only the first to end needs checking.
 */
function indexOverwritesByRealTime(
  written: readonly RegisterVersion[],
  transactions: readonly Transaction[],
): NewerVersionLookup {
  const inOrder = written.toSorted((a, b) =>
    compareByInvocation(transactions[a.writer!], transactions[b.writer!]),
  )
  const returned = ({ writer }: RegisterVersion): number =>
    transactions[writer!].operation.completed ?? Infinity
  const first = inOrder.slice()
  for (let i = first.length - 2; i >= 0; i--)
    if (returned(first[i + 1]) < returned(first[i])) first[i] = first[i + 1]
  return (version, reader) => {
    let low = 0
    let high = inOrder.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (transactions[inOrder[middle].writer!].operation.invoked > returned(version)) high = middle
      else low = middle + 1
    }
    const over = first.at(low)
    return low < first.length && over && findTimeOrder(transactions[over.writer!], reader, REALTIME_EDGE)
      ? over
      : undefined
  }
}

function compareByInvocation({ operation: a }: Transaction, { operation: b }: Transaction): number {
  return a.invoked - b.invoked || a.id - b.id
}
