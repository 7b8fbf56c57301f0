/** Groups the failed seeds and standard outages of a campaign of programs by their causes. */
import { type CampaignResult, type RunSummary, summarize } from 'seedbed/search'
import { listCauseIds } from '../../../stored/accepted/former-ids.js'
import { NO_LEAKS } from '../../runs/leaks.js'
import { ANSWERS, groupOf, observedCauses, RECOVERS } from './causes-of-run.js'
import {
  type RunCause,
  type AcceptedFailures,
  type ViolationsWithCauses,
  type FailedOutage,
  type FailedSeed,
  type CauseFinding,
  type CauseFindings,
  countFailedRuns,
} from '../../../tools/campaign/findings.js'

/**
 * The checks whose failures are not the worst, in order. All others come first: wrong data and a dead program harm users at once. A service that never
 * recovers needs an operator, a leak will need one later, and a request without an answer affects one user.
 */
const MILDER: readonly string[] = [RECOVERS, NO_LEAKS, ANSWERS]

const causesOf = (run: ViolationsWithCauses): readonly RunCause[] =>
  run.violations.length === 0 ? [] : (run.causes ?? observedCauses(run))

/** Returns the lines of a file of accepted causes that match a cause. */
const acceptedIdsOf = (cause: RunCause, accepted: readonly string[]): string[] =>
  listCauseIds(cause).filter((id) => accepted.includes(id))

/** Returns whether a run has failed, and all its causes are accepted. */
export function isAccepted(run: ViolationsWithCauses, accepted: readonly string[]): boolean {
  const causes = accepted.length === 0 ? [] : causesOf(run)
  return causes.length > 0 && causes.every((cause) => acceptedIdsOf(cause, accepted).length > 0)
}

/** Returns the distinct causes, the worst first. Among equally bad ones, the most frequent is first. */
export function findingsOf(
  seeds: readonly FailedSeed[],
  outages: readonly FailedOutage[],
  accepted: readonly string[],
): CauseFinding[] {
  const byGroup = new Map<string, CauseFinding>()
  const runs = [...seeds.toSorted((a, b) => a.seed - b.seed), ...outages]
  // A cause whose faults strike several servers joins the first one of its group that has one server.
  const servers = new Map<string, string | undefined>()
  for (const { group, server } of runs.flatMap(causesOf)) servers.set(group, servers.get(group) ?? server)
  for (const run of runs)
    for (const cause of causesOf(run)) {
      const { id, violation, detail } = cause
      const group = groupOf(cause.group, cause.server ?? servers.get(cause.group))
      const matching = acceptedIdsOf(cause, accepted)
      const isAccepted = matching.length > 0
      const key = `${isAccepted} ${group}`
      const finding = byGroup.get(key) ?? {
        group,
        isAccepted,
        example: run,
        violation: run.violations[violation],
        detail,
        ids: new Set(),
        seeds: new Set(),
        outages: new Set(),
      }
      byGroup.set(key, finding)
      for (const one of isAccepted ? matching : [id]) finding.ids.add(one)
      if ('seed' in run) finding.seeds.add(run.seed)
      else finding.outages.add(`${run.node} ${run.outage}`)
    }
  const rankOf = ({ violation }: CauseFinding): number => MILDER.indexOf(violation.check)
  return [...byGroup.values()].sort(
    (a, b) => rankOf(a) - rankOf(b) || countFailedRuns(b) - countFailedRuns(a),
  )
}

/** Returns the causes of a campaign, and its result without the failures that are accepted. A smoke test cannot be accepted. */
export function judged(
  whole: CampaignResult,
  outages: readonly FailedOutage[],
  { file, ids }: AcceptedFailures,
): { readonly result: CampaignResult; readonly findings: CauseFindings } {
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
