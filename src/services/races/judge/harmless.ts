import type { RaceKind } from '../result.js'
import { rowIdOf } from '../trials/changes.js'
import type { Log } from './logs.js'
import { canonical, compared, type Normal, type NormalRow, type Race } from './normalise.js'

/** Returns the minor kind of data that equals no serial order, if it has one of the forms that rarely do harm. The closest order must be the first. */
export function harmlessKindOf(race: Race, logs: readonly Log[]): RaceKind | undefined {
  const { trial, serial } = race
  if (serial.some((one) => hasOnlyOrphans(trial, one) || hasOnlySpareTokens(trial, one))) return 'leftover'
  if (serial.some((one) => differInLogs(trial, one, logs) && onlyLogsItsWork(race, one, logs)))
    return 'logged'
  return isOverwritten(race) || isLostToggle(trial, serial[0]) ? 'overwritten' : undefined
}

/** Returns whether two outcomes differ in logs, and in nothing else. */
function differInLogs(a: Normal, b: Normal, logs: readonly Log[]): boolean {
  const { extra, missing } = compared(a, b)
  const countOf = (rows: readonly NormalRow[], name: string): number =>
    rows.filter(({ table }) => table === name).length
  return [...extra, ...missing].every(({ table }) =>
    logs.some(
      (log) => log.table === table && (log.mayRepeat || countOf(extra, table) === countOf(missing, table)),
    ),
  )
}

/** Returns whether the requests also write other data than logs, and none succeeds that should be refused. A second deletion does no harm. */
function onlyLogsItsWork({ trial, requests }: Race, serial: Normal, logs: readonly Log[]): boolean {
  const isLog = (name: string): boolean => logs.some(({ table }) => table === name)
  const writesOthers = trial.outcome.steps.some(({ writes }) => !writes.every(isLog))
  const isAllowed = trial.statuses.every(
    (status, by) => status === serial.statuses[by] || requests[by].method === 'DELETE',
  )
  return isAllowed && writesOthers
}

/** Returns whether a trial differs only by new rows that belong to a row which it has removed. */
function hasOnlyOrphans(trial: Normal, serial: Normal): boolean {
  const { extra, missing } = compared(trial, serial)
  const removed = trial.rows
    .filter(({ change }) => change === 'removed')
    .map(({ row }) => rowIdOf(row).replaceAll('"', ''))
    .filter((id) => id.length >= 9)
  const isOrphan = ({ change, isSent, text }: NormalRow): boolean =>
    change === 'added' && isSent !== true && removed.some((id) => text.includes(id))
  return missing.length === 0 && extra.every(isOrphan)
}

/** Matches the neutral names of values that are random. */
const RANDOM = /<new token>|<new id>|<varies>/

/**
 * Returns whether the requests succeed as in a serial order, and only leave one more valid code or token for the user. Such a row has a random value, and
 * its request revokes the earlier ones: it updates or deletes in the table before it inserts.
 */
function hasOnlySpareTokens(trial: Normal, serial: Normal): boolean {
  const { extra, missing } = compared(trial, serial)
  const isReplacedBy = (by: number, table: string): boolean => {
    const own = trial.outcome.steps.filter(
      ({ cause, writes }) => cause.owner.by === by && writes.includes(table),
    )
    return own.length > 1 && own[0].reads.includes(table) && !own.at(-1)!.reads.includes(table)
  }
  const isToken = ({ table, change, text, isSent }: NormalRow): boolean =>
    change === 'added' && isSent !== true && RANDOM.test(text) && [0, 1].some((by) => isReplacedBy(by, table))
  const isMail = ({ table, isSent }: NormalRow): boolean => isSent === true && table.endsWith('/mails')
  const all = [...extra, ...missing]
  return (
    trial.statuses.join() === serial.statuses.join() &&
    all.some(isToken) &&
    all.every((one) => isToken(one) || isMail(one))
  )
}

/** Returns whether two requests have switched a flag once, instead of forth and back. */
function isLostToggle(trial: Normal, serial: Normal): boolean {
  const switches = ({ row, before }: NormalRow): boolean =>
    before !== undefined &&
    Object.entries(row).every(
      ([field, value]) => typeof value === 'boolean' || canonical(value) === canonical(before[field]),
    )
  return serial.rows.length === 0 && trial.rows.every(switches)
}

/** Returns whether each row differs only in texts of the requests, and each of these is there after some serial order. */
function isOverwritten({ trial, serial, requests }: Race): boolean {
  const { extra, missing } = compared(trial, serial[0])
  const given = requests.map(({ body }) => body).join()
  const servers = new Set(trial.rows.map(({ table }) => table.split('/')[0]))
  const versionsOf = ({ table, row }: NormalRow, rows: readonly NormalRow[]): NormalRow[] =>
    rows.filter((other) => other.table === table && rowIdOf(other.row) === rowIdOf(row))
  const isMixed = (one: NormalRow): boolean => {
    const [closest] = versionsOf(one, missing)
    const versions = serial.flatMap(({ rows }) => versionsOf(one, rows))
    return Object.keys({ ...one.row, ...closest?.row }).every((field) => {
      const value = one.row[field]
      if (closest !== undefined && canonical(closest.row[field]) === canonical(value)) return true
      return (
        typeof value === 'string' && given.includes(value) && versions.some(({ row }) => row[field] === value)
      )
    })
  }
  const isUpdate = extra.length === missing.length && extra.every(({ change }) => change === 'changed')
  return servers.size === 1 && isUpdate && extra.every(isMixed)
}
