/** Groups the failed seeds and standard outages of a campaign of programs by their causes. */
import type { Violation } from 'seedbed'
import { type CampaignResult, type RunSummary, summarize } from 'seedbed/search'
import { NO_LEAKS } from '../../runs/leaks.js'
import { ANSWERS, groupOf, observedCauses, RECOVERS, type RunCause } from './causes-of-run.js'

/** The violations of a failed run, and their causes. */
export interface Explained {
  readonly violations: readonly Violation[]
  /** Absent if the run was repeated in a new thread. */
  readonly causes?: readonly RunCause[]
}

export type FailedSeed = Explained & { readonly seed: number }

export type FailedOutage = Explained & { readonly node: string; readonly outage: string }

/** A distinct cause, with the runs that it has failed. */
export interface Finding {
  readonly group: string
  /** The ways in which it has shown itself. Each is accepted on its own, because it may be another bug. */
  readonly ids: Set<string>
  readonly isAccepted: boolean
  readonly seeds: Set<number>
  /** Each as `db is cut off`. */
  readonly outages: Set<string>
  /** The evidence of its example, if that says more than the violation. */
  readonly detail: string | undefined
  /** The run that shows it: its first seed, or else its first outage. */
  readonly example: FailedSeed | FailedOutage
  readonly violation: Violation
}

/**
 * The checks whose failures are not the worst, in order. All others come first: wrong data and a dead program harm users at once. A service that never
 * recovers needs an operator, a leak will need one later, and a request without an answer affects one user.
 */
const MILDER: readonly string[] = [RECOVERS, NO_LEAKS, ANSWERS]

const causesOf = (run: Explained): readonly RunCause[] =>
  run.violations.length === 0 ? [] : (run.causes ?? observedCauses(run))

/** Returns whether a run has failed, and all its causes are accepted. */
export function isAccepted(run: Explained, accepted: readonly string[]): boolean {
  const causes = accepted.length === 0 ? [] : causesOf(run)
  return causes.length > 0 && causes.every(({ id }) => accepted.includes(id))
}

export const runsOf = ({ seeds, outages }: Finding): number => seeds.size + outages.size

/** Returns the distinct causes, the worst first. Among equally bad ones, the most frequent is first. */
export function findingsOf(
  seeds: readonly FailedSeed[],
  outages: readonly FailedOutage[],
  accepted: readonly string[],
): Finding[] {
  const byGroup = new Map<string, Finding>()
  const runs = [...seeds.toSorted((a, b) => a.seed - b.seed), ...outages]
  // A cause whose faults strike several servers joins the first one of its group that has one server.
  const servers = new Map<string, string | undefined>()
  for (const { group, server } of runs.flatMap(causesOf)) servers.set(group, servers.get(group) ?? server)
  for (const run of runs)
    for (const cause of causesOf(run)) {
      const { id, violation, detail } = cause
      const group = groupOf(cause.group, cause.server ?? servers.get(cause.group))
      const isAccepted = accepted.includes(id)
      const key = `${isAccepted} ${group}`
      const finding = byGroup.get(key) ?? {
        ...{ group, isAccepted, example: run, violation: run.violations[violation], detail },
        ...{ ids: new Set(), seeds: new Set(), outages: new Set() },
      }
      byGroup.set(key, finding)
      finding.ids.add(id)
      if ('seed' in run) finding.seeds.add(run.seed)
      else finding.outages.add(`${run.node} ${run.outage}`)
    }
  const rankOf = ({ violation }: Finding): number => MILDER.indexOf(violation.check)
  return [...byGroup.values()].sort((a, b) => rankOf(a) - rankOf(b) || runsOf(b) - runsOf(a))
}

/** The causes of a campaign. */
export interface Findings {
  readonly all: readonly Finding[]
  /** The number of seeds that have failed only by accepted causes. */
  readonly acceptedRuns: number
  /** The accepted ids that no run had. */
  readonly unseen: readonly string[]
  /** The file of accepted causes. */
  readonly file: string
  /** The number of ids that this command has added to it. */
  readonly added?: number
}

/** The file of accepted causes, and its ids. */
export interface Accepted {
  readonly file: string
  readonly ids: readonly string[]
}

/** Returns the causes of a campaign, and its result without the failures that are accepted. A smoke test cannot be accepted. */
export function judged(
  whole: CampaignResult,
  outages: readonly FailedOutage[],
  { file, ids }: Accepted,
): { readonly result: CampaignResult; readonly findings: Findings } {
  const smoke = whole.smokeTest?.run
  const isSmoke = (run: RunSummary): boolean => run.digest === smoke?.digest && run.strategy === undefined
  const seeds = whole.failures.filter((run) => run.verdict === 'fail' && !isSmoke(run))
  const all = findingsOf(seeds, outages, ids)
  const known = new Set(seeds.filter((run) => isAccepted(run, ids)))
  const failures = whole.failures.filter((run) => !known.has(run))
  const result = { ...whole, failed: whole.failed - known.size, failures }
  // A campaign counts its smoke test only if no seed has failed.
  if (smoke !== undefined && known.size > 0 && result.failed === 0) {
    failures.push(summarize(smoke))
    result.runs++
    result[smoke.verdict === 'fail' ? 'failed' : 'undecided']++
  }
  const unseen = [...new Set(ids)].filter((id) => !all.some((one) => one.ids.has(id)))
  return { result, findings: { all, acceptedRuns: known.size, unseen, file } }
}

export const newFindings = (findings: Findings | undefined): Finding[] =>
  findings?.all.filter(({ isAccepted }) => !isAccepted) ?? []
