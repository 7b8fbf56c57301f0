/** Finds the operations that a campaign has not tested, because they failed. Checks of the history learn little from a failed operation. */
import { formatCount } from '../../engine/input/format-count.js'
import type { Gap } from '../../engine/input/gap.js'
import {
  ALL_KINDS,
  type KindCounts,
  mergeErrors,
  type RequestCounts,
  UNNAMED_KIND,
} from '../run/request-kinds.js'
import { type CampaignResult, ENOUGH_RUNS } from './campaign-result.js'

/** The share of operations that must succeed, either in all or before the first fault. */
const MIN_SUCCESS_RATIO = 0.25

const ENOUGH_ATTEMPTS = 500

/** A value may be rare data that seldom succeeds, so it needs this many attempts. */
const MIN_ATTEMPTS_PER_TRAIT = 30

const COMMON_TRAIT_SHARE = 0.2

const FIND_ERRORS = 'The errors are in the `history` of each run, and `seedbed run --stats` counts them'

/** The number of runs, and the distance in standard errors, from which further seeds would not lift a share of successes over its limit. */
const CONCLUSIVE = { runs: 10, standardErrors: 3 }

function describeErrors(kinds: readonly KindCounts[]): string {
  const [commonest] = mergeErrors(kinds.flatMap(({ errors = [] }) => errors))
  return commonest === undefined ? FIND_ERRORS : `The commonest error is: ${commonest[0]}`
}

/** Returns the percentage of operations that have succeeded, if there were any. It is rounded down, so that 100 means all. */
export function getSuccessPercent({
  operations: { ok, fail, info, open },
}: CampaignResult): number | undefined {
  const all = ok + fail + info + open
  return all === 0 ? undefined : Math.floor((100 * ok) / all)
}

/** Returns the gaps of operations that so many attempts have shown that further seeds would not close them. */
export function findSettledGaps(result: CampaignResult): Gap[] {
  const { runs, requestKinds = {} } = result
  const ofShare =
    runs < CONCLUSIVE.runs ? [] : findFewSuccesses(Object.values(requestKinds), CONCLUSIVE.standardErrors)
  return [...ofShare, ...(runs < ENOUGH_RUNS ? [] : findOperationGaps(result, ENOUGH_ATTEMPTS))]
}

/**
 * Returns the gaps of operations. If none has succeeded, a default `sometimes` state reports that instead.
 *
 * @param least - the number of attempts below which a kind is ignored
 */
export function findOperationGaps(
  { operations, requestKinds = {}, unknownCommand }: CampaignResult,
  least = 0,
): Gap[] {
  if (operations.ok > 0) {
    const kinds = Object.entries(requestKinds).filter(([, { all }]) => all >= least)
    const ofKinds = kinds.flatMap(
      ([kind, counts]) => findGapOfKind(kind, counts) ?? findGapsOfTraits(kind, counts, least),
    )
    return ofKinds.length > 0 ? ofKinds : findFewSuccesses(kinds.map(([, counts]) => counts))
  }
  if (unknownCommand === undefined) return []
  const message = `no operation succeeded, and the state machine ${unknownCommand}. Change the workload`
  return [{ code: 'operation-never-succeeds', subject: 'workload', message }]
}

const isNamed = (kind: string): boolean => kind !== UNNAMED_KIND && kind !== ALL_KINDS

const countAttempts = (values: Readonly<Record<string, RequestCounts>> | null): number =>
  Object.values(values ?? {}).reduce((sum, { all }) => sum + all, 0)

/** Returns the gaps of the field whose failing values cover most requests. Other fields often describe the same requests. */
function findGapsOfTraits(kind: string, { traits }: KindCounts, least: number): Gap[] {
  let worst = { gaps: [] as Gap[], attempts: 0 }
  const fields = Object.entries(traits ?? {})
  const all = Math.max(...fields.map(([, values]) => countAttempts(values)))
  for (const [field, values] of fields) {
    // A field that only some requests have is an option. The key and value of a named operation are its data.
    if (countAttempts(values) < all || (isNamed(kind) && ['key', 'value'].includes(field))) continue
    const found = { gaps: [] as Gap[], attempts: 0 }
    for (const [value, counts] of Object.entries(values ?? {})) {
      const attempts = counts.ok === 0 ? counts.all : counts.duringFaults
      // A common value that has never succeeded gets further seeds, like a named kind.
      const isCommon = counts.ok === 0 && attempts >= all * COMMON_TRAIT_SHARE
      if (attempts < Math.max(least, isCommon ? 0 : MIN_ATTEMPTS_PER_TRAIT)) continue
      const name = /^"(.+)"$/s.exec(value)?.[1] ?? `${field} ${value}`
      const label = `${isNamed(kind) ? ` "${kind}"` : ''} with ${field} ${value}`
      const gap = findGapOfKind(isNamed(kind) ? `${kind} ${name}` : name, counts, label)
      if (gap === undefined) continue
      found.gaps.push(gap)
      found.attempts += counts.all
    }
    if (found.attempts > worst.attempts) worst = found
  }
  return worst.gaps
}

function findGapOfKind(
  kind: string,
  counts: KindCounts,
  label = isNamed(kind) ? ` "${kind}"` : '',
): Gap | undefined {
  const describe = (count: number): string => formatCount(count, 'operation') + label
  if (counts.ok === 0)
    return {
      code: 'operation-never-succeeds',
      subject: kind,
      message: `none of ${describe(counts.all)} succeeded, so no check has seen a response to one. Correct the request or its handler. ${describeErrors([counts])}`,
    }
  if (counts.duringFaults === 0 || counts.okDuringFaults > 0) return undefined
  return {
    code: 'success-only-after-faults',
    subject: kind,
    message: `none of ${describe(counts.duringFaults)} succeeded before the faults ended, so no fault has followed a success. Raise \`duration\`, or let the system start sooner`,
  }
}

/** @param margin - the number of standard errors by which the shares must be too low */
function findFewSuccesses(kinds: readonly KindCounts[], margin = 0): Gap[] {
  const sum = (field: keyof RequestCounts): number => kinds.reduce((total, one) => total + one[field], 0)
  const [ok, all, okCalm, calm] = [sum('ok'), sum('all'), sum('okBeforeFaults'), sum('beforeFaults')]
  const getMinimum = (count: number): number =>
    MIN_SUCCESS_RATIO * count - margin * Math.sqrt(MIN_SUCCESS_RATIO * (1 - MIN_SUCCESS_RATIO) * count)
  if (ok >= getMinimum(all) || okCalm >= getMinimum(calm)) return []
  const message = `only ${Math.floor((100 * ok) / all)} % of ${formatCount(all, 'operation')} succeeded, and ${Math.floor((100 * okCalm) / calm)} % before the first fault, so the checks had little to evaluate. Correct the cause, or let the clients retry or wait longer. ${describeErrors(kinds)}`
  return [{ code: 'few-successes', subject: 'operations', message }]
}
