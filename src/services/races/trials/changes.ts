import type { DataRow, DataTables } from '../../../hosting/server/index.js'

/** A row that was added, changed or removed. Mails, messages and calls are added rows. */
export interface Change {
  readonly table: string
  readonly change: 'added' | 'changed' | 'removed'
  readonly row: DataRow
  /** The earlier form of a changed row. */
  readonly before?: DataRow
  /** Whether it has left the service, and so cannot be restored. */
  readonly isSent?: boolean
}

/** Returns the items of a list that the other list lacks. Equal items count as often as they occur. */
export function minus<T>(items: readonly T[], others: readonly T[], rowIdOf: (item: T) => unknown): T[] {
  const counts = new Map<unknown, number>()
  for (const key of others.map(rowIdOf)) counts.set(key, (counts.get(key) ?? 0) + 1)
  return items.filter((item) => {
    const key = rowIdOf(item)
    const left = counts.get(key) ?? 0
    counts.set(key, left - 1)
    return left <= 0
  })
}

/** Returns the value that identifies a row: its id, or else its first column. */
export const rowIdOf = (row: DataRow): string =>
  JSON.stringify(row._id ?? row.id ?? row.uuid ?? Object.values(row)[0])

export function changesBetween(before: DataTables, after: DataTables): Change[] {
  const tables = Object.keys({ ...before, ...after }).filter((table) => before[table] !== after[table])
  return tables.sort().flatMap((table) => changesOf(table, before[table] ?? [], after[table] ?? []))
}

function changesOf(table: string, before: readonly DataRow[], after: readonly DataRow[]): Change[] {
  const old = minus(before, after, (row) => row)
  const fresh = minus(after, before, (row) => row)
  const removed = minus(old, fresh, serialised)
  const added = minus(fresh, old, serialised)
  const was = byUniqueKey(removed)
  const is = byUniqueKey(added)
  const earlier = (row: DataRow): DataRow | undefined => is.get(rowIdOf(row)) && was.get(rowIdOf(row))
  return [
    ...added.map((row): Change => {
      const found = earlier(row)
      return { table, row, ...(found ? { change: 'changed', before: found } : { change: 'added' }) }
    }),
    ...removed.filter((row) => !earlier(row)).map((row): Change => ({ table, change: 'removed', row })),
  ]
}

const serialised = (row: DataRow): string => JSON.stringify(row)

function byUniqueKey(rows: readonly DataRow[]): Map<string, DataRow | undefined> {
  const found = new Map<string, DataRow | undefined>()
  for (const row of rows) found.set(rowIdOf(row), found.has(rowIdOf(row)) ? undefined : row)
  return found
}

/** Returns what was sent between two moments. A provider carries out calls with the same idempotency key only once. */
export function sentBetween(before: DataTables, after: DataTables): Change[] {
  return Object.entries(after).flatMap(([table, all]) => {
    const rows = all.slice(before[table]?.length ?? 0)
    const isRepeated = ({ idempotencyKey, path }: DataRow, i: number): boolean =>
      idempotencyKey !== undefined &&
      rows.findIndex((other) => other.idempotencyKey === idempotencyKey && other.path === path) < i
    return rows
      .filter((row, i) => !isRepeated(row, i))
      .map((row): Change => ({ table, change: 'added', row, isSent: true }))
  })
}
