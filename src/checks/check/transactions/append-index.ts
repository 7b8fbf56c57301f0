import { formatHistoryValue, formatKey } from '../values.js'
import { type Key, type Transaction, TransactionError } from './transaction.js'
import type { Anomaly } from './anomaly.js'

/** What a list-append history reveals about the list at one key: the order of its elements, and their writers and readers. */
export interface ObservedList {
  readonly key: Key
  /** The longest consistent list that was read, with all elements in order. */
  order: readonly unknown[]
  /** The transaction that read the longest list. */
  longest: Transaction | undefined
  /** The transaction that appended each element. */
  readonly writer: Map<unknown, number>
  /** Maps an element to the next one that the same transaction appended, if any. */
  readonly intermediate: Map<unknown, unknown>
  /** Maps an element to the previous one that the same transaction appended, if any. */
  readonly continuing: Map<unknown, unknown>
  /** `readers[n]` holds the committed transactions that read the list's first n elements, not counting their own appends. */
  readers: number[][]
  /** Transactions that committed appends to this list, none of which appear in its longest read. */
  unobserved: readonly number[]
  /** Transactions that committed several appends to this list, only some of which appear in its longest read. */
  unfinished: readonly number[]
}

/** The reconstructed list at each key of a list-append history, and the anomalies found on the way, such as duplicate elements. */
export interface AppendIndex {
  readonly lists: ReadonlyMap<Key, ObservedList>
  readonly anomalies: readonly Anomaly[]
}

/**
 * Determines the order of appends from the lists that were read.
 *
 * @throws TransactionError if a value is appended to a key twice
 */
export function indexAppends(transactions: readonly Transaction[]): AppendIndex {
  const lists = new Map<Key, ObservedList>()
  const anomalies: Anomaly[] = []
  const of = (key: Key): ObservedList => {
    let list = lists.get(key)
    if (!list)
      lists.set(
        key,
        (list = {
          key,
          order: [],
          longest: undefined,
          writer: new Map(),
          intermediate: new Map(),
          continuing: new Map(),
          readers: [],
          unobserved: [],
          unfinished: [],
        }),
      )
    return list
  }
  for (const { index, operation, steps } of transactions) {
    for (let i = 0; i < steps.length; i++) {
      const [f, key, value] = steps[i]
      if (f !== 'append') continue
      const { writer, intermediate, continuing } = of(key)
      const before = writer.get(value)
      if (before !== undefined) {
        const other = transactions[before].operation
        throw new TransactionError(
          `${formatHistoryValue(value)} is appended to ${formatKey(key)} twice, by operations ${other.id} and ${operation.id}; every append to a key must append another value`,
          [other, operation],
        )
      }
      writer.set(value, index)
      for (let j = i + 1; j < steps.length; j++) {
        if (steps[j][0] !== 'append' || steps[j][1] !== key) continue
        intermediate.set(value, steps[j][2])
        continuing.set(steps[j][2], value)
        break
      }
    }
  }

  // First finds the longest read of each key. Every other read of that key must be a prefix of it.
  const reads: { list: ObservedList; value: readonly unknown[]; own: number; transaction: Transaction }[] = []
  for (const transaction of transactions) {
    visitReads(transaction, (key, value, own) => {
      const list = of(key)
      reads.push({ list, value, own, transaction })
      if (value.length > list.order.length) {
        list.order = value
        list.longest = transaction
      }
    })
  }
  for (const list of lists.values()) {
    const repeated = list.longest && findDuplicateElement(list.order, list, list.longest)
    if (!repeated) continue
    anomalies.push(repeated)
    list.order = [...new Set(list.order)]
  }
  for (const { list, value, own, transaction } of reads) {
    if (isPrefix(value, list.order)) {
      const readers = (list.readers[value.length - own] ??= [])
      if (readers.at(-1) !== transaction.index) readers.push(transaction.index)
      continue
    }
    const repeated = findDuplicateElement(value, list, transaction)
    if (repeated) {
      if (!anomalies.some(({ kind, key }) => kind === repeated.kind && key === list.key))
        anomalies.push(repeated)
      continue
    }
    anomalies.push(
      ...findGarbageReads(
        value.filter((element) => !list.writer.has(element) && !list.order.includes(element)),
        list,
        transaction,
      ),
    )
    const other = list.longest!
    anomalies.push({
      kind: 'incompatible-order',
      transactions: [transaction, other],
      key: list.key,
      values: [value, list.order],
      description: `incompatible-order: T${transaction.operation.id} read ${formatKey(list.key)} as ${formatHistoryValue(value)}, T${other.operation.id} as ${formatHistoryValue(list.order)}; neither is a beginning of the other`,
    })
  }
  const happened = createIsCommittedPredicate(lists, transactions)
  for (const list of lists.values()) {
    const seen = new Set(list.order)
    if (list.longest) anomalies.push(...findGarbageReads(list.order, list, list.longest))
    const missing = new Set<number>()
    for (const [value, by] of list.writer) if (!seen.has(value) && happened(by)) missing.add(by)
    const unfinished: number[] = []
    for (const [value, by] of list.writer) if (seen.has(value) && missing.delete(by)) unfinished.push(by)
    list.unfinished = unfinished
    list.unobserved = [...missing]
  }
  return { lists, anomalies }
}

function findDuplicateElement(
  read: readonly unknown[],
  { key }: ObservedList,
  by: Transaction,
): Anomaly | undefined {
  if (new Set(read).size === read.length) return undefined
  const repeated = read.find((value, i) => read.indexOf(value) !== i)
  return {
    kind: 'duplicate-elements',
    transactions: [by],
    key,
    values: [repeated],
    description: `duplicate-elements: T${by.operation.id} read ${formatHistoryValue(repeated)} twice in ${formatKey(key)}: ${formatHistoryValue(read)}`,
  }
}

function findGarbageReads(
  read: readonly unknown[],
  { key, writer }: ObservedList,
  by: Transaction,
): Anomaly[] {
  return read
    .filter((value) => !writer.has(value))
    .map((value) => ({
      kind: 'garbage-read',
      transactions: [by],
      key,
      values: [value],
      description: `garbage-read: T${by.operation.id} read ${formatHistoryValue(value)} in ${formatKey(key)}, which was never appended`,
    }))
}

/** Returns a test for whether a transaction took effect: it committed, or its outcome is unknown and one of its appends was read. */
function createIsCommittedPredicate(
  lists: ReadonlyMap<Key, ObservedList>,
  transactions: readonly Transaction[],
): (index: number) => boolean {
  const observed = new Set<number>()
  for (const { order, writer } of lists.values()) {
    for (const value of order) {
      const by = writer.get(value)
      if (by !== undefined && transactions[by].status === 'unknown') observed.add(by)
    }
  }
  return (index) => transactions[index].status === 'committed' || observed.has(index)
}

/**
 * Visits every read of a committed transaction, including repeated reads of a key, which may differ under weak isolation. `own` is the
 * number of elements at the end of the list that the transaction itself had appended.
 */
function visitReads(
  { status, steps }: Transaction,
  visit: (key: Key, value: readonly unknown[], own: number) => void,
): void {
  if (status !== 'committed') return
  for (let i = 0; i < steps.length; i++) {
    const [f, key, value] = steps[i]
    if (f !== 'r') continue
    const read = (value ?? []) as readonly unknown[]
    let own = 0
    for (let j = i - 1; j >= 0; j--) {
      if (steps[j][1] !== key || steps[j][0] === 'r') continue
      // A read that lacks its own transaction's appends is also reported as an `internal` anomaly.
      if (read[read.length - 1 - own] !== steps[j][2]) break
      own++
    }
    visit(key, read, own)
  }
}

function isPrefix(short: readonly unknown[], long: readonly unknown[]): boolean {
  if (short.length > long.length) return false
  for (let i = 0; i < short.length; i++) if (short[i] !== long[i]) return false
  return true
}

/** Finds reads of invalid values: appends of aborted transactions, and intermediate states between two appends of one transaction. */
export function findInvalidListReads(list: ObservedList, transactions: readonly Transaction[]): Anomaly[] {
  return [...findAbortedReads(list, transactions), ...findIntermediateReads(list, transactions)]
}

function findAbortedReads(list: ObservedList, transactions: readonly Transaction[]): Anomaly[] {
  return findReadsByWriter(list, transactions, (by) => by.status === 'aborted').map(
    ({ value, by, reader }) => ({
      kind: 'G1a',
      transactions: [by, reader],
      key: list.key,
      values: [value],
      description: `G1a: T${reader.operation.id} read ${formatHistoryValue(value)} in ${formatKey(list.key)}, which T${by.operation.id} had appended; but T${by.operation.id} was aborted`,
    }),
  )
}

/** For each list element whose appending transaction satisfies `condition` (such as "aborted"), returns another transaction that read it. */
function findReadsByWriter(
  list: ObservedList,
  transactions: readonly Transaction[],
  condition: (by: Transaction) => boolean,
) {
  return list.order.flatMap((value, i) => {
    const writer = list.writer.get(value)
    if (writer === undefined || !condition(transactions[writer])) return []
    for (let length = i + 1; length < list.readers.length; length++) {
      const reader = list.readers[length]?.find((other) => other !== writer)
      if (reader !== undefined) return [{ value, by: transactions[writer], reader: transactions[reader] }]
    }
    return []
  })
}

/** Finds reads of a list that contain some appends of a transaction, but not the ones immediately before or after these. */
function findIntermediateReads(list: ObservedList, transactions: readonly Transaction[]): Anomaly[] {
  const { key, order, writer, intermediate, continuing, readers, longest } = list
  if (intermediate.size === 0) return []
  const places = new Map(order.map((value, i) => [value, i]))
  return order.flatMap((value, i): Anomaly[] => {
    const index = writer.get(value)
    if (index === undefined) return []
    const next = intermediate.get(value)
    const previous = continuing.get(value)
    const T = `T${transactions[index].operation.id}`
    const g1b = (reader: number, what: string): Anomaly => ({
      kind: 'G1b',
      transactions: [transactions[index], transactions[reader]],
      key,
      values: [value],
      description: `G1b: T${transactions[reader].operation.id} read ${formatKey(key)} ${what}`,
    })
    const ended = next === undefined ? undefined : readers[i + 1]?.find((other) => other !== index)
    if (ended !== undefined)
      return [
        g1b(
          ended,
          `as it was after ${T} had appended ${formatHistoryValue(value)}, but ${T} went on to append more to it`,
        ),
      ]
    if (!longest) return []
    const place = (element: unknown) => places.get(element) ?? (element === next ? -1 : Infinity)
    if (longest.index === index)
      return continuing.has(value) && place(previous) > i
        ? [reportReorderedOwnAppends(longest, key, order, [previous, value])]
        : []
    if (next !== undefined && i + 1 < order.length && place(next) < i)
      return [
        g1b(
          longest.index,
          `with ${formatHistoryValue(value)} of ${T}, and others behind it, not ${formatHistoryValue(next)}`,
        ),
      ]
    if (previous !== undefined && place(previous) > i)
      return [
        g1b(
          longest.index,
          `with ${formatHistoryValue(value)} of ${T}, but not ${formatHistoryValue(previous)} before it`,
        ),
      ]
    return []
  })
}

/** Reports a transaction that read its own appends in another order, or the later one without the earlier one. */
function reportReorderedOwnAppends(
  by: Transaction,
  key: Key,
  read: readonly unknown[],
  [first, second]: readonly unknown[],
): Anomaly {
  return {
    kind: 'incompatible-order',
    transactions: [by],
    key,
    values: [first, second],
    description: `incompatible-order: T${by.operation.id} read ${formatKey(key)} as ${formatHistoryValue(read)}, but it had appended ${formatHistoryValue(first)} before ${formatHistoryValue(second)}`,
  }
}

/** Finds an append of an aborted transaction that is immediately followed by one of another transaction. */
export function findDirtyUpdates(list: ObservedList, transactions: readonly Transaction[]): Anomaly[] {
  for (let i = 0; i + 1 < list.order.length; i++) {
    const a = list.writer.get(list.order[i])
    const b = list.writer.get(list.order[i + 1])
    if (
      a === undefined ||
      b === undefined ||
      transactions[a].status !== 'aborted' ||
      transactions[b].status === 'aborted'
    )
      continue
    return [
      {
        kind: 'dirty-update',
        transactions: [transactions[a], transactions[b]],
        key: list.key,
        values: [list.order[i], list.order[i + 1]],
        ...(list.longest && { shownBy: list.longest }),
        description: `dirty-update: T${transactions[b].operation.id} appended ${formatHistoryValue(list.order[i + 1])} to ${formatKey(list.key)} on top of ${formatHistoryValue(list.order[i])}, which T${transactions[a].operation.id} had appended; but T${transactions[a].operation.id} was aborted`,
      },
    ]
  }
  return []
}
