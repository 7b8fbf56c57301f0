import { showValue } from '../values.js'
import {
  type Anomaly,
  type AnomalyKind,
  type ConsistencyLevel,
  type Dependency,
  includes,
  levelsOf,
} from './anomaly.js'
import { cycleAnomaly } from './classify-cycles.js'
import { LINK, PROCESS, REALTIME, RW, WR, WW } from './dependency-graph.js'
import { inferredCycle } from './inferred-cycles.js'
import type { Decide, Observed } from './level-decisions.js'
import { dependencyOfTime, timeOrder } from './time-order.js'
import type { Transaction } from './transaction.js'
import { inferVersions } from './version-inference.js'
import type { Version, VersionsOfKey } from './version-index.js'
import { UNNAMED_PROCESS } from '../../history/operation.js'

const VISIBLE = WW | WR
const ALL = WW | WR | RW | LINK

/** For each isolation level, weakest first, the dependency kinds from which the version order can be inferred. */
const INFERENCES: readonly { readonly level: ConsistencyLevel; readonly mask: number }[] = [
  { level: 'consistent-view', mask: VISIBLE },
  { level: 'snapshot-isolation', mask: VISIBLE },
  { level: 'serializable', mask: ALL },
  { level: 'strong-session-snapshot-isolation', mask: VISIBLE | PROCESS },
  { level: 'strong-session-serializable', mask: ALL | PROCESS },
  { level: 'strong-snapshot-isolation', mask: VISIBLE | PROCESS | REALTIME },
  { level: 'strict-serializable', mask: ALL | PROCESS | REALTIME },
]

/**
 * Finds cycles that exist for every order of the versions of registers, for levels that the anomalies in `found` do not violate. The
 * inference is incomplete and slow, so it runs only where the search found no order. Its one cycle is easier to read than several cases.
 */
export function inferredAnomalies(
  found: ReadonlySet<AnomalyKind>,
  keys: readonly VersionsOfKey[],
  { graph, transactions, explain }: Observed,
  decide: Decide,
): readonly Anomaly[] {
  const { strongest, broken } = levelsOf(found)
  if (strongest.length === 0 || (broken.length === 0 && decide('strict-serializable').order)) return []
  const cycles = new Map<number, Anomaly | undefined>()
  const contradiction = (mask: number): Anomaly | undefined => {
    if (!cycles.has(mask)) {
      const closed = inferVersions(graph, mask, keys, transactions)
      cycles.set(mask, inferredCycle(closed, mask, (mask & RW) !== 0, keys, transactions, explain))
    }
    return cycles.get(mask)
  }
  const first = staleRead(keys, transactions, 'process') ?? staleRead(keys, transactions, 'realtime')
  const stale = first ? [first] : []
  const kinds = new Set([...found, ...stale.map(({ kind }) => kind)])
  const inferred = INFERENCES.flatMap(({ level, mask }) => {
    const open = levelsOf(kinds).strongest.filter((strong) => includes(strong, level))
    if (open.length === 0 || [...open, level].some((name) => decide(name).order)) return []
    const anomaly = contradiction(mask)
    if (!anomaly || !levelsOf(new Set([anomaly.kind])).broken.includes(level)) return []
    kinds.add(anomaly.kind)
    return [anomaly]
  })
  return [...stale, ...inferred]
}

/**
 * Returns the first read of a register that returned an overwritten version: its writer, the writer of a newer version and the reader
 * followed each other, in one process or in real time. The cost is always O(n log n).
 */
function staleRead(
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
      order === 'process' ? newerInProcess(written, transactions) : newerInTime(written, transactions)
    for (const version of written) {
      for (const index of version.readers) {
        const next = newer(version, transactions[index])
        if (next === undefined) continue
        const [older, over, reader] = [version.writer!, next.writer!, index].map((i) => transactions[i])
        const before = dependencyOfTime(order, older, over)
        const overwritten: Dependency = {
          kind: 'rw',
          from: reader,
          to: over,
          reason:
            `the former read ${key} as ${showValue(version.value)}, and the latter overwrote that with ${showValue(next.value)} ` +
            `(T${older.operation.id} wrote ${showValue(version.value)} before: ${before.reason})`,
          evidence: { key, before: version.value, after: next.value, order: [before] },
        }
        return cycleAnomaly(`G-single-${order}`, [overwritten, dependencyOfTime(order, over, reader)])
      }
    }
  }
  return undefined
}

type Newer = (version: Version, reader: Transaction) => Version | undefined

/** Finds a newer version of the same process. Only its next version has to be checked: if that came after the read, so did all others. */
function newerInProcess(written: readonly Version[], transactions: readonly Transaction[]): Newer {
  const next = new Map<Version, Version>()
  const last = new Map<string | number, Version>()
  const inOrder = written.toSorted((a, b) => byInvocation(transactions[a.writer!], transactions[b.writer!]))
  for (const version of inOrder) {
    const { process } = transactions[version.writer!].operation
    const before = process === UNNAMED_PROCESS ? undefined : last.get(process)
    if (before) next.set(before, version)
    last.set(process, version)
  }
  return (version, reader) => {
    const over = next.get(version)
    return over && timeOrder(transactions[over.writer!], reader, PROCESS) ? over : undefined
  }
}

/**
 * Finds a newer version by real time. Only the one that returned first has to be checked, among all versions whose writes began after the
 * read version's writer had returned: if that was concurrent with the read, so were all others.
 */
function newerInTime(written: readonly Version[], transactions: readonly Transaction[]): Newer {
  const inOrder = written.toSorted((a, b) => byInvocation(transactions[a.writer!], transactions[b.writer!]))
  const returned = ({ writer }: Version): number => transactions[writer!].operation.completed ?? Infinity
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
    return low < first.length && over && timeOrder(transactions[over.writer!], reader, REALTIME)
      ? over
      : undefined
  }
}

function byInvocation({ operation: a }: Transaction, { operation: b }: Transaction): number {
  return a.invoked - b.invoked || a.id - b.id
}
