/** Collects the outcome of a campaign from the facts of its steps and its records. Nothing here runs a scenario or changes its arguments. */
import type { RunVerdict } from 'seedbed'
import type { CampaignResult, RunSummary } from 'seedbed/search'
import { addExtraRefusals, type Review } from '../../runs/search/review-record.js'
import type { Reason } from '../../runs/search/verdict.js'
import { hasOnlyAccepted } from './acceptance-rules.js'
import { deriveOutcome, type OutcomeData } from './derive-outcome.js'
import {
  type AcceptedFailures,
  type CauseFindings,
  listFailedOutages,
  listNewFindings,
  type SavedOutage,
} from './findings.js'
import type { FoundFailures } from './found-failures.js'
import type { CampaignHooks } from './hooks.js'
import type { RunReviewer } from './run-reviewer.js'
import type { SavedFailure } from './saved-failure.js'
import type { SavedSmokeTest } from './smoke-test.js'
import { InputError } from '../../engine/input/index.js'
import { type Gap } from '../../engine/input/gap.js'

/** The complete outcome of a campaign, which the CLI, the test adapters and reports display. */
export interface CampaignOutcome {
  readonly verdict: RunVerdict
  readonly reasons: readonly Reason[]
  /** The runs, without the failures that are accepted. */
  readonly result: CampaignResult
  readonly ended: OutcomeData['ended']
  /** The requested number of seeds. Absent if only the budget limits it. */
  readonly seeds: number | undefined
  /** The number of further seeds that have run, because the requested ones had left a gap. They are not in `result`. */
  readonly addedSeeds: number
  /** The gaps that further seeds might have closed, if none were allowed. They do not count. */
  readonly openGaps?: readonly Gap[] | undefined
  /** The runs that were taken from a resumed journal. */
  readonly resumed: readonly RunSummary[]
  readonly outages: readonly SavedOutage[]
  /** The causes of the failures, if the scenario hosts programs. */
  readonly findings: CauseFindings | undefined
  /** The number of runs per accepted failure id, if the scenario hosts no programs. */
  readonly acceptedCounts?: Readonly<Record<string, number>> | undefined
  /** The entries of `reasons` that report a known, tolerated failure that has become more frequent or now occurs without faults. */
  readonly regressions?: readonly Reason[] | undefined
  /** The initial fault-free run (smoke test), if it did not pass and is listed in `result.failures`. */
  readonly smoke: SavedSmokeTest | undefined
  /** The failure to print in full: the example of the worst cause, or else the failure with the lowest seed. */
  readonly worst: SavedFailure | undefined
  readonly found: Pick<FoundFailures, 'kept' | 'exampleOf'>
  readonly wallMs: number
  /** The error that has ended the campaign after a violation. */
  readonly error?: unknown
}

/** Returns the text for an error that accompanies the report of a violation. */
export const describeErrorBesideFailure = (error: unknown): string =>
  `The test also has an error, which may be related: ${error instanceof InputError ? error.message : String(error)}`

/** The results of the steps that have run. */
export interface CampaignFacts extends Pick<CampaignOutcome, 'ended' | 'outages' | 'openGaps'> {
  /** The runs, with the failures that are accepted. */
  readonly whole: CampaignResult
  /** The ids that this campaign adds to the accepted failures. */
  readonly addedIds?: readonly string[]
  /** A run that passed, but gave a different result when it was repeated. */
  readonly unrepeated?: RunSummary | undefined
  /** The verdict on the extra runs. */
  readonly review?: Review
  /** The gaps besides those of single runs. */
  readonly gaps?: readonly Gap[]
  readonly addedSeeds?: number
}

/** The settings of a campaign, and the records of its runs. */
export interface CampaignRecords {
  readonly accepted: AcceptedFailures | undefined
  readonly programs: CampaignHooks | undefined
  readonly reviewer: Pick<RunReviewer, 'record' | 'known'>
  readonly found: Pick<FoundFailures, 'kept' | 'exampleOf'>
  readonly resumed: readonly RunSummary[]
  readonly requested: number | undefined
  readonly elapsed: number
}

export function collectOutcome(facts: CampaignFacts, records: CampaignRecords): CampaignOutcome {
  const { whole, ended, outages, addedIds = [], unrepeated, review, gaps, addedSeeds = 0 } = facts
  const { found, reviewer, requested: seeds } = records
  const { result: unaccepted, findings } = removeAccepted(
    { ...facts, whole: addExtraRefusals(whole, reviewer.record) },
    records,
  )
  const fresh = listNewFindings(findings)
  const regressions = reviewer.known?.listRegressions() ?? []
  const failedOutages = [...new Set(fresh.flatMap((one) => [...one.outages]))]
  const { verdict, reasons, result } = deriveOutcome({
    unaccepted,
    ended,
    requested: seeds,
    failedOutages,
    regressions,
    unrepeated,
    review,
    gaps,
  })
  const acceptedCounts = findings ? undefined : reviewer.known?.countsIn(whole, addedIds, result.failed > 0)
  const smokeRun = result.failures.find(
    ({ digest, strategy }) => digest === result.smokeTest?.run?.digest && strategy === undefined,
  )
  const recorded = result.failures.filter(
    (run) => run !== smokeRun && run.verdict === 'fail' && found.kept.has(run.seed),
  )
  const worst =
    fresh.map(found.exampleOf).find(Boolean) ?? found.kept.get(Math.min(...recorded.map(({ seed }) => seed)))
  return {
    verdict,
    reasons,
    result,
    ended,
    seeds,
    addedSeeds,
    openGaps: facts.openGaps,
    outages,
    findings,
    worst,
    found,
    acceptedCounts,
    regressions,
    smoke: smokeRun && result.smokeTest,
    resumed: records.resumed,
    wallMs: Math.round(records.elapsed),
  }
}

/** Returns the runs without the accepted failures, and for programs the causes of all failures. */
export function removeAccepted(
  { whole, outages, addedIds = [] }: Omit<CampaignFacts, 'ended'>,
  { accepted, programs, reviewer }: CampaignRecords,
): Pick<CampaignOutcome, 'result' | 'findings'> {
  if (accepted === undefined) return { result: whole, findings: undefined }
  const ids = [...accepted.ids, ...addedIds]
  if (programs === undefined) {
    const failures = whole.failures.filter((run) => !hasOnlyAccepted(run, ids))
    const failed = whole.failed - (whole.failures.length - failures.length)
    return { result: { ...whole, failures, failed }, findings: undefined }
  }
  const { result, findings } = programs.judged(whole, listFailedOutages(outages), {
    ...accepted,
    ids,
  })
  const unseen = findings.unseen.filter((id) => !reviewer.known!.seen.includes(id))
  return {
    result,
    findings: { ...findings, unseen, ...(addedIds.length > 0 && { added: addedIds.length }) },
  }
}
