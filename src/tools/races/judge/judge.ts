import type { HttpRequest } from '../requests/source.js'
import type { RaceKind } from '../result.js'
import { keyOf, minus } from '../trials/changes.js'
import { isSuccess, NEVER_ANSWERED } from '../trials/http.js'
import { canonical, identifiersIn, type Normal, type NormalRow } from './normalise.js'

/** An outcome that would have been correct. */
export interface Reference extends Normal {
  readonly label: string
}

/** How a trial differs from all references. */
export interface Difference {
  readonly kind: RaceKind
  readonly trial: Normal
  /** The closest first. */
  readonly references: readonly Reference[]
  /** The tables that differ from those of the closest reference. */
  readonly tables: readonly string[]
  /** The position of a later request that fails only after this trial. */
  readonly breaks: number | undefined
}

const textOf = ({ text }: NormalRow): string => text

/** Returns the rows of two outcomes, and those among them that the other lacks. Links between new rows count only if nothing else differs. */
export function compared(
  a: Normal,
  b: Normal,
): Record<'a' | 'b' | 'extra' | 'missing', readonly NormalRow[]> {
  const differ = a.state === b.state || a.rows.map(textOf).join() !== b.rows.map(textOf).join()
  const [own, other] = differ ? [a.rows, b.rows] : [a.linked, b.linked]
  return { a: own, b: other, extra: minus(own, other, textOf), missing: minus(other, own, textOf) }
}

function differing(a: Normal, b: Normal): NormalRow[] {
  const { extra, missing } = compared(a, b)
  return [...extra, ...missing]
}

function differenceOf(kind: RaceKind, trial: Normal, references: readonly Reference[]): Difference {
  const tables = new Set(differing(trial, references[0]).map(({ table }) => table))
  return { kind, trial, references, tables: [...tables].sort(), breaks: brokenRead(trial, references) }
}

function brokenRead({ outcome }: Normal, references: readonly Normal[]): number | undefined {
  const known = references.flatMap((one) => (one.outcome.reads ? [one.outcome.reads] : []))
  const fails = ({ status }: { readonly status: number }): boolean => status === 0 || status >= 500
  const found = outcome.reads?.findIndex((answer, i) => fails(answer) && !known.some((all) => fails(all[i])))
  return found === -1 || known.length === 0 ? undefined : found
}

/** Returns whether a program has ended, or has left a request without an answer. */
export const isDead = ({ outcome }: Pick<Normal, 'outcome'>): boolean =>
  outcome.death !== undefined || outcome.answers.some((answer) => answer?.text === NEVER_ANSWERED)

/**
 * Judges concurrent requests. Returns undefined if they have ended like a serial order.
 *
 * @param alone - the outcomes of each request without the other
 */
export function judgeRace(
  trial: Normal,
  serial: readonly Reference[],
  alone: readonly Normal[],
  requests: readonly HttpRequest[],
): Difference | undefined {
  const distance = (one: Normal): number =>
    2 * differing(trial, one).length + Number(one.statuses.join() !== trial.statuses.join())
  const closest = [...serial].sort((a, b) => distance(a) - distance(b))
  const kind = kindOfRace(trial, closest, alone, requests)
  if (kind === undefined) return undefined
  const difference = differenceOf(kind, trial, closest)
  const isHarmful = ['leftover', 'overwritten'].includes(kind) && difference.breaks !== undefined
  return isHarmful ? { ...difference, kind: 'data' } : difference
}

function kindOfRace(
  trial: Normal,
  serial: readonly Normal[],
  alone: readonly Normal[],
  requests: readonly HttpRequest[],
): RaceKind | undefined {
  if (isDead(trial)) return 'died'
  const sameState = serial.filter(({ state }) => state === trial.state)
  const sameStatuses = sameState.filter(({ statuses }) => statuses.join() === trial.statuses.join())
  if (sameStatuses.length > 0)
    return sameStatuses.some(({ answers }) => answers === trial.answers) ? undefined : 'answer'
  const successesOf = ({ outcome }: Normal): boolean[] => outcome.answers.map(isSuccess)
  const successes = successesOf(trial)
  // A request that is refused and leaves nothing behind is like an aborted transaction.
  const isAborted = successes.includes(true)
    ? alone.some((one) => one.state === trial.state && successesOf(one).join() === successes.join())
    : trial.state === ''
  if (isAborted) return 'refused'
  if (sameState.length > 0) return successes.includes(false) ? 'refused' : 'accepted'
  if (serial.some((one) => hasOnlyOrphans(trial, one))) return 'leftover'
  return isOverwritten(trial, serial, requests) || isLostToggle(trial, serial[0]) ? 'overwritten' : 'data'
}

/** Returns whether a trial differs only by new rows that belong to a row which it has removed. */
function hasOnlyOrphans(trial: Normal, serial: Normal): boolean {
  const { extra, missing } = compared(trial, serial)
  const removed = trial.rows
    .filter(({ change }) => change === 'removed')
    .flatMap(({ row }) => identifiersIn(keyOf(row)))
  const isOrphan = ({ change, isSent, text }: NormalRow): boolean =>
    change === 'added' && isSent !== true && removed.some((id) => text.includes(id))
  return missing.length === 0 && extra.every(isOrphan)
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
function isOverwritten(trial: Normal, serial: readonly Normal[], requests: readonly HttpRequest[]): boolean {
  const { extra, missing } = compared(trial, serial[0])
  const given = requests.map(({ body }) => body).join()
  const servers = new Set(trial.rows.map(({ table }) => table.split('/')[0]))
  const versionsOf = ({ table, row }: NormalRow, rows: readonly NormalRow[]): NormalRow[] =>
    rows.filter((other) => other.table === table && keyOf(other.row) === keyOf(row))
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

/**
 * Judges an interrupted request. Returns undefined if it was done once or not at all.
 *
 * @param first - the outcome before the retry
 * @param last - the outcome after the retry, or `first` if the request has succeeded
 */
export function judgeInterruption(
  first: Normal,
  last: Normal,
  { none, once, twice }: Readonly<Record<'none' | 'once' | 'twice', Reference>>,
): Difference | undefined {
  if (last.outcome.death !== undefined) return differenceOf('died', last, [once, none])
  const hasSucceeded = last.outcome.answers.some(isSuccess)
  if (last.state === once.state || (last.state === none.state && !hasSucceeded))
    return [none.state, once.state].includes(first.state)
      ? undefined
      : differenceOf('repaired', first, [once, none])
  if (last.state === twice.state) return differenceOf('repeated', last, [once, none])
  const difference = differenceOf('leftover', last, [once, none, twice])
  const isSerious = difference.breaks !== undefined || isMiscounted(last, once)
  return { ...difference, references: [once, none], ...(isSerious && { kind: 'partial' }) }
}

/** Returns whether a call to another service was repeated, or the numbers in existing rows are neither all changed once nor all unchanged. */
function isMiscounted(last: Normal, once: Normal): boolean {
  const callsOf = ({ rows }: Normal): number => rows.filter(({ table }) => table.endsWith('/calls')).length
  if (callsOf(last) > callsOf(once)) return true
  const { extra, missing } = compared(last, once)
  const changesNumber = ({ row, before }: NormalRow): boolean =>
    before !== undefined &&
    Object.entries(row).some(
      ([field, value]) => /^"?-?\d{1,8}(\.\d+)?"?$/.test(canonical(value)) && value !== before[field],
    )
  return [...extra, ...missing].some(changesNumber)
}
