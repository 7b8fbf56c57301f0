import type { HttpRequest } from '../../requests/index.js'
import type { Starvation } from '../pool/crowd.js'
import { type RaceKind, SERIOUS } from '../result.js'
import { isSuccess, NEVER_ANSWERED } from '../trials/http.js'
import { answersOtherwise, hasStoodBack } from './declined.js'
import { type Failed, failedIn } from './failures.js'
import { harmlessKindOf } from './harmless.js'
import { type Leak, leakIn } from './leaks.js'
import type { Log } from './logs.js'
import { canonical, compared, type Normal, type NormalRow, type Race } from './normalise.js'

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
  /** Whether it is minor only because an answer differs from the success. Noise in the answer may be the reason. */
  readonly isDeclined?: boolean
  /** The evidence for the kinds `deadlock` and `error`, `leak`, and `pool`. */
  readonly failed?: Failed
  readonly leak?: Leak
  readonly starvation?: Starvation
  /** The minor kind that it has without this evidence. Accepted ids may name it. */
  readonly minorKind?: RaceKind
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

/** Judges concurrent requests. Returns undefined if they have ended like a serial order. */
export function judgeRace(race: Race<Reference>, logs: readonly Log[]): Difference | undefined {
  const difference = compareRace(race, logs)
  if (difference === undefined || SERIOUS.includes(difference.kind)) return difference
  const minorKind = difference.kind
  const leak = leakIn(race)
  if (leak !== undefined) return { ...difference, kind: 'leak', leak, minorKind }
  const failed = failedIn(race)
  return failed === undefined ? difference : { ...difference, kind: failed.kind, failed, minorKind }
}

/** Returns the difference of requests that starve. Their data does not matter. */
export function judgeCrowd(trial: Normal, serial: Reference, starvation: Starvation): Difference {
  const references = [{ ...serial, rows: [], linked: [] }]
  return { kind: 'pool', trial, references, tables: [], breaks: undefined, starvation }
}

function compareRace(race: Race<Reference>, logs: readonly Log[]): Difference | undefined {
  const { trial, serial } = race
  const distance = (one: Normal): number =>
    2 * differing(trial, one).length + Number(one.statuses.join() !== trial.statuses.join())
  const closest = [...serial].sort((a, b) => distance(a) - distance(b))
  const kind = kindOfRace({ ...race, serial: closest }, logs)
  if (kind === undefined) return undefined
  const difference = differenceOf(kind, trial, closest)
  if (kind === 'data' && difference.breaks === undefined && hasStoodBack(race))
    return { ...difference, kind: 'refused', isDeclined: true }
  const isHarmful = ['leftover', 'logged', 'overwritten'].includes(kind) && difference.breaks !== undefined
  return isHarmful ? { ...difference, kind: 'data' } : difference
}

function kindOfRace(race: Race, logs: readonly Log[]): RaceKind | undefined {
  const { trial, serial, alone } = race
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
  return harmlessKindOf(race, logs) ?? 'data'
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
  request: HttpRequest,
  logs: readonly Log[],
): Difference | undefined {
  if (last.outcome.death !== undefined) return differenceOf('died', last, [once, none])
  const hasSucceeded = last.outcome.answers.some(isSuccess)
  if (last.state === once.state || (last.state === none.state && !hasSucceeded))
    return [none.state, once.state].includes(first.state)
      ? undefined
      : differenceOf('repaired', first, [once, none])
  if (last.state === twice.state) return differenceOf('repeated', last, [once, none])
  const difference = differenceOf('leftover', last, [once, none, twice])
  const isSerious = difference.breaks !== undefined || isMiscounted(last, once, logs)
  const successes = [once.replies[0], twice.replies[1]]
  if (
    isSerious &&
    last.state === none.state &&
    answersOtherwise(last.replies.findLast(Boolean), successes, request)
  )
    return { ...difference, references: [once, none], isDeclined: true }
  return { ...difference, references: [once, none], ...(isSerious && { kind: 'partial' }) }
}

/** Returns whether a call to another service was repeated, or the numbers in existing rows are neither all changed once nor all unchanged. */
function isMiscounted(last: Normal, once: Normal, logs: readonly Log[]): boolean {
  const callsOf = ({ rows }: Normal): number => rows.filter(({ table }) => table.endsWith('/calls')).length
  if (callsOf(last) > callsOf(once)) return true
  const changesNumber = ({ row, before }: NormalRow): boolean =>
    before !== undefined &&
    Object.entries(row).some(
      ([field, value]) => /^"?-?\d{1,8}(\.\d+)?"?$/.test(canonical(value)) && value !== before[field],
    )
  return differing(last, once).some(
    (row) => !logs.some(({ table }) => table === row.table) && changesNumber(row),
  )
}
