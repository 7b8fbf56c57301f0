import { formatHistoryValue, formatKey } from '../values.js'
import { type Key, type Transaction, TransactionError } from './transaction.js'
import type { Anomaly } from './anomaly.js'

/** One value of a register, with the transactions that wrote and read it. */
export interface RegisterVersion {
  readonly value: unknown
  /** The transaction that wrote this version; undefined for the initial value. */
  writer: number | undefined
  /** Whether the writing transaction itself overwrote this value, so that no other transaction should see it. */
  intermediate: boolean
  /** Committed transactions that read this version before they wrote the key themselves. */
  readonly readers: number[]
  /** Committed transactions that read this version after they had read or written another one. `read-committed` allows this. */
  readonly laterReaders: number[]
  /** Versions that certainly come after this one, but not necessarily immediately. */
  readonly later: RegisterVersion[]
}

/** The known versions of the register at one key. */
export interface VersionsOfKey {
  readonly key: Key
  readonly initial: RegisterVersion
  readonly versions: Map<unknown, RegisterVersion>
}

/**
 * Collects the versions of every register. If a transaction reads a version and then writes the key, its own version comes after the one
 * that it read. The initial version, `null`, comes before all others.
 *
 * @throws TransactionError if a value is written to a key twice
 */
export function indexVersions(transactions: readonly Transaction[]): {
  keys: ReadonlyMap<Key, VersionsOfKey>
  anomalies: readonly Anomaly[]
} {
  const keys = new Map<Key, VersionsOfKey>()
  const anomalies: Anomaly[] = []
  const of = (key: Key): VersionsOfKey => {
    let register = keys.get(key)
    if (!register) {
      const initial: RegisterVersion = {
        value: null,
        writer: undefined,
        intermediate: false,
        readers: [],
        laterReaders: [],
        later: [],
      }
      keys.set(key, (register = { key, initial, versions: new Map([[null, initial]]) }))
    }
    return register
  }
  for (const { index, operation, steps } of transactions) {
    for (let i = 0; i < steps.length; i++) {
      const [f, key, value] = steps[i]
      if (f === 'r') continue
      const { versions } = of(key)
      const other = versions.get(value)
      if (other) {
        const written = `operation ${operation.id} writes ${formatHistoryValue(value)} to ${formatKey(key)}`
        if (other.writer === undefined)
          throw new TransactionError(
            `${written}, which is what a register holds before any write; every write to a key must write a value of its own`,
            [operation],
          )
        const first = transactions[other.writer].operation
        throw new TransactionError(
          `${formatHistoryValue(value)} is written to ${formatKey(key)} twice, by operations ${first.id} and ${operation.id}; every write to a key must write another value`,
          [first, operation],
        )
      }
      const intermediate = steps.some(([g, k], j) => j > i && g !== 'r' && k === key)
      versions.set(value, { value, writer: index, intermediate, readers: [], laterReaders: [], later: [] })
    }
  }
  for (const transaction of transactions) {
    if (transaction.status !== 'committed') continue
    const { steps, operation, index } = transaction
    for (let i = 0; i < steps.length; i++) {
      const [f, key, value] = steps[i]
      if (f !== 'r') continue
      const previous = steps.findLast(([, k], j) => j < i && k === key)
      if (previous?.[2] === value) continue
      const version = of(key).versions.get(value)
      if (!version) {
        anomalies.push({
          kind: 'garbage-read',
          transactions: [transaction],
          key,
          values: [value],
          description: `garbage-read: T${operation.id} read ${formatHistoryValue(value)} in ${formatKey(key)}, which was never written`,
        })
        continue
      }
      if (previous) version.laterReaders.push(index)
      else version.readers.push(index)
    }
  }
  for (const register of keys.values()) orderVersions(register, transactions)
  return { keys, anomalies }
}

function orderVersions(
  { key, initial, versions }: VersionsOfKey,
  transactions: readonly Transaction[],
): void {
  for (const version of versions.values()) {
    if (version === initial || version.intermediate) continue
    if (transactions[version.writer!].status !== 'aborted') initial.later.push(version)
  }
  for (const version of versions.values()) {
    if (version === initial) continue
    for (const reader of [...version.readers, ...version.laterReaders]) {
      const steps = transactions[reader].steps.filter(([, k]) => k === key)
      const after = steps.slice(steps.findIndex(([f, , value]) => f === 'r' && value === version.value))
      const own = after.findLast(([f]) => f !== 'r')
      const written = own && versions.get(own[2])
      if (written && written !== version) version.later.push(written)
    }
  }
}
