/** Finds the tables on whose rows nothing depends. Their names do not count: `events` may be a log, or what a ticket shop sells. */
import type { DataRow, DataTables } from '../../../hosting/server/index.js'
import { type Change, rowIdOf } from '../trials/changes.js'
import { isFetching } from '../trials/http.js'
import type { Visit } from '../walk.js'
import { identifiersIn } from './normalise.js'
import { meet } from './schedules.js'

/** A table that only records what has happened in others. */
export interface Log {
  readonly table: string
  /** Whether one more entry is harmless too. One more row with an amount may be a second payment. */
  readonly mayRepeat: boolean
}

/**
 * Returns the logs among the tables that requests have changed. Rows are only added to a log, and neither a request that writes nor a worker reads them.
 * If one route fills it and another shows it, it is the data of these routes.
 *
 * @param polled - the tables that programs have read in the background
 */
export function logsIn(visits: readonly Visit[], polled: ReadonlySet<string>): Log[] {
  const readBy = (some: readonly Visit[]): Set<string> =>
    new Set(some.flatMap(({ statements }) => statements.flatMap(({ reads }) => reads)))
  const writers = visits.filter(({ request, outcome }) => !isFetching(request) || outcome.changes.length > 0)
  const needed = new Set([...polled, ...readBy(writers)])
  const shown = readBy(visits)
  const byTable = new Map<string, Set<Visit>>()
  for (const visit of visits)
    for (const { table, isSent } of visit.outcome.changes)
      if (isSent !== true && !needed.has(table))
        byTable.set(table, (byTable.get(table) ?? new Set()).add(visit))
  // A function of the database may read any table.
  const unread = [...byTable]
    .map(([table, own]) => ({ table, own: [...own] }))
    .filter(({ table, own }) => !meet([...readBy(own)], [table]))
  const logs = unread.flatMap(({ table, own }): Log[] => {
    const changesOf = ({ outcome }: Visit): Change[] => outcome.changes.filter((one) => one.table === table)
    const isShared = new Set(own.map(({ request }) => request.route)).size > 1
    if (own.flatMap(changesOf).some(({ change }) => change !== 'added') || (shown.has(table) && !isShared))
      return []
    const mayRepeat = own.every((visit) =>
      changesOf(visit).every(({ row }) => isNote(row, visit.base.tables, isShared)),
    )
    return [{ table, mayRepeat }]
  })
  // A statistic is a table that no statement writes, and that changes with a log: a trigger counts the entries there.
  const isStatistic = ({ table, own }: (typeof unread)[number]): boolean =>
    own.every(
      ({ outcome: { steps, changes } }) =>
        !steps.some(({ writes }) => meet(writes, [table])) &&
        logs.some((log) => log.table !== table && changes.some((one) => one.table === log.table)),
    )
  const statistics = unread.filter(isStatistic).map(({ table }) => ({ table, mayRepeat: true }))
  return [...statistics, ...logs.filter(({ table }) => !statistics.some((one) => one.table === table))]
}

const NUMBER = /^-?\d{1,8}(\.\d+)?$/

/**
 * Returns whether a row only describes something. It has no amount, which is a number that is the id of no row, and no flag that is still to be set.
 * If only one route writes the table, a row of ids and times is no note: it may be a shipment.
 */
function isNote(row: DataRow, tables: DataTables, isShared: boolean): boolean {
  const isId = (value: string): boolean =>
    Object.values(tables).some((rows) => rows.some((one) => rowIdOf(one)?.replaceAll('"', '') === value))
  const values = Object.values(row)
  const texts = values.flatMap((value) =>
    typeof value === 'string' || typeof value === 'number' ? String(value) : [],
  )
  const describes =
    texts.some((text) => /\p{L}{2}/u.test(text) && identifiersIn(text)[0] !== text) ||
    values.some((value) => typeof value === 'object' && value !== null)
  return (
    (describes || isShared) &&
    !values.includes(false) &&
    texts.every((text) => !NUMBER.test(text) || isId(text))
  )
}
