import { sameValue, formatHistoryValue, formatKey } from '../values.js'
import type { Anomaly } from './anomaly.js'
import { type Key, hasRepeatedKey, type Transaction } from './transaction.js'

/** Tells the anomaly detectors which transaction wrote each value, for both list-append and register histories. */
export interface VersionLookup {
  /** Whether keys contain lists, which show all appended elements, or registers. */
  readonly lists: boolean
  /** Returns the transaction that wrote the version which a read shows. */
  writerOf(key: Key, read: unknown): number | undefined
  /** For each key, the committed transactions that wrote it in an unknown order. */
  readonly unordered: Iterable<readonly [Key, readonly number[]]>
}

/** The maximum number of transaction pairs to compare when looking for write conflicts, which takes quadratic time. */
const MAX_PAIRS = 1_000_000

/**
 * Finds committed transactions that saw one write of another transaction, but not another write of it: fractured reads (Bailis et al.,
 * *Scalable Atomic Visibility with RAMP Transactions*, SIGMOD 2014).
 */
export function findFracturedReads(transactions: readonly Transaction[], versions: VersionLookup): Anomaly[] {
  return transactions.flatMap((reader): Anomaly[] => {
    const reads = getFirstReads(reader)
    if (reads.size < 2) return []
    for (const [key, read] of reads) {
      const by = versions.writerOf(key, read)
      const writer = by === undefined ? undefined : transactions[by]
      if (writer === undefined || writer === reader || writer.status === 'aborted') continue
      const missed = findMissedWrite(reads, writer, versions)
      if (missed === undefined || missed.key === key) continue
      const [from, to] = [writer, reader].map(({ operation }) => `T${operation.id}`)
      return [
        {
          kind: 'fractured-read',
          transactions: [writer, reader],
          key: missed.key,
          values: [missed.value],
          description: `fractured-read: ${to} read what ${from} wrote to ${formatKey(key)}, and not the ${formatHistoryValue(missed.value)} that ${from} wrote to ${formatKey(missed.key)}`,
        },
      ]
    }
    return []
  })
}

/**
 * Finds pairs of committed transactions that wrote the same key, and of which neither saw the other's value. The one that wrote later began
 * without seeing the earlier write, and overwrote it.
 */
export function findWriteConflicts(transactions: readonly Transaction[], versions: VersionLookup): Anomaly[] {
  const anomalies: Anomaly[] = []
  let pairs = 0
  for (const [key, writers] of versions.unordered) {
    const seen = writers
      .map((index) => ({ by: transactions[index], reads: getFirstReads(transactions[index]) }))
      .filter(({ reads }) => reads.size > 0)
    for (const [i, one] of seen.entries())
      for (let j = i + 1; j < seen.length && pairs++ < MAX_PAIRS; j++) {
        const other = seen[j]
        // Skips pairs in which both transactions read the key before writing it. The lost-update check covers those.
        if (one.reads.has(key) && other.reads.has(key)) continue
        if (
          !findMissedWrite(one.reads, other.by, versions) ||
          !findMissedWrite(other.reads, one.by, versions)
        )
          continue
        const value = getLastWrites(one.by).get(key)
        anomalies.push({
          kind: 'write-conflict',
          transactions: [one.by, other.by],
          key,
          values: [value, getLastWrites(other.by).get(key)],
          description: `write-conflict: T${one.by.operation.id} and T${other.by.operation.id} both wrote ${formatKey(key)}, and neither saw what the other wrote`,
        })
      }
  }
  return anomalies
}

/** Returns the values that a committed transaction read from others: its first step at each key, if that is a read. */
function getFirstReads({ status, steps }: Transaction): Map<Key, unknown> {
  const reads = new Map<Key, unknown>()
  if (status !== 'committed') return reads
  const touched = new Set<Key>()
  for (const [f, key, value] of steps) {
    if (f === 'r' && !touched.has(key)) reads.set(key, value)
    touched.add(key)
  }
  return reads
}

function getLastWrites({ steps }: Transaction): Map<Key, unknown> {
  return new Map(steps.flatMap(([f, key, value]) => (f === 'r' ? [] : [[key, value] as const])))
}

/**
 * Returns a write of `writer` that another transaction's `reads` certainly missed: the list read lacks the element, or the register read
 * returned `null` or the value that `writer` overwrote.
 */
function findMissedWrite(
  reads: ReadonlyMap<Key, unknown>,
  writer: Transaction,
  { lists }: VersionLookup,
): { readonly key: Key; readonly value: unknown } | undefined {
  for (const [key, value] of getLastWrites(writer)) {
    if (!reads.has(key)) continue
    const read = reads.get(key)
    const before = getFirstReads(writer).get(key)
    const missed = lists
      ? !((read ?? []) as unknown[]).includes(value)
      : read === null || (before !== undefined && sameValue(before, read) && !sameValue(value, read))
    if (missed) return { key, value }
  }
  return undefined
}

/**
 * Finds committed transactions that read the same version of a key and then both wrote it. One of the two updates was made without
 * knowledge of the other.
 */
export function findLostUpdates(transactions: readonly Transaction[], { lists }: VersionLookup): Anomaly[] {
  const readAndWrote = new Map<Key, Map<unknown, { by: Transaction; value: unknown }>>()
  const anomalies: Anomaly[] = []
  for (const transaction of transactions) {
    const { steps, status } = transaction
    if (status !== 'committed' || !hasRepeatedKey(steps)) continue
    steps.forEach(([f, key, value], i) => {
      if (f !== 'r' || steps.findIndex(([, k]) => k === key) !== i) return
      if (!steps.some(([g, k], j) => j > i && g !== 'r' && k === key)) return
      // The last element identifies a list, because elements are unique.
      const version = lists ? (value as unknown[] | null)?.at(-1) : value
      let versions = readAndWrote.get(key)
      if (!versions)
        readAndWrote.set(key, (versions = new Map<unknown, { by: Transaction; value: unknown }>()))
      const other = versions.get(version)
      if (!other) versions.set(version, { by: transaction, value })
      // A lost update needs identical reads. Lists that only share their last element are reported elsewhere, as an inconsistent order.
      else if (sameValue(other.value ?? [], value ?? [])) {
        anomalies.push({
          kind: 'lost-update',
          transactions: [other.by, transaction],
          key,
          values: [value ?? null],
          description: `lost-update: T${other.by.operation.id} and T${transaction.operation.id} both read ${formatKey(key)} as ${formatHistoryValue(value ?? null)}, and both wrote it`,
        })
      }
    })
  }
  return anomalies
}
