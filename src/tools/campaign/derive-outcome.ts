/** Decides the verdict of a campaign. This is a pure function of plain data. */
import type { RunVerdict } from 'seedbed'
import type { CampaignResult, RunSummary } from 'seedbed/search'
import { addReview, type Review } from '../../runs/search/review-record.js'
import { deriveVerdict, getVerdictReasons, type Reason } from '../../runs/search/verdict.js'
import { withFailure } from '../../runs/search/campaign-result.js'
import { type Gap } from '../../engine/input/gap.js'

/** Everything on which the verdict depends. */
export interface OutcomeData {
  /** The runs, without the failures that are accepted. */
  readonly unaccepted: CampaignResult
  readonly ended: 'seeds' | 'budget' | 'interrupt' | 'bail' | 'smoke-test'
  /** The requested number of seeds. Undefined if only the budget limits it. */
  readonly requested: number | undefined
  /** The outages whose failures are not accepted. */
  readonly failedOutages: readonly string[]
  /** The accepted failures that have become more frequent, or no longer need a fault. */
  readonly regressions: readonly Reason[]
  /** A run that passed, but gave a different result when it was repeated. */
  readonly unrepeated?: RunSummary | undefined
  /** The verdict on the extra runs. */
  readonly review?: Review | undefined
  /** The gaps besides those of single runs. */
  readonly gaps?: readonly Gap[] | undefined
}

export function deriveOutcome(data: OutcomeData): {
  verdict: RunVerdict
  reasons: Reason[]
  result: CampaignResult
} {
  const { unaccepted, ended, requested, unrepeated, review = { warnings: [] }, gaps } = data
  const result =
    unrepeated === undefined ? addReview(unaccepted, review) : withFailure(unaccepted, unrepeated)
  const cutShort = describeEarlyEnd(result, ended, requested)
  const reasons = [
    ...data.regressions,
    ...getVerdictReasons(result, { outages: data.failedOutages, cutShort, gaps }),
  ]
  return { verdict: deriveVerdict(reasons), reasons, result }
}

/** Returns a message if the campaign ended early, and might have passed with its remaining seeds. */
function describeEarlyEnd(
  { runs, failures }: CampaignResult,
  ended: OutcomeData['ended'],
  requested: number | undefined,
): string | undefined {
  const after = `after ${runs}${requested === undefined ? '' : ` of ${requested}`} runs`
  if (ended === 'interrupt')
    return `the campaign was interrupted ${runs > 0 ? after : 'before its first run had ended'}`
  if (ended === 'budget' && (requested !== undefined || runs === 0))
    return `the time limit was reached ${after}`
  // The failure that stopped the campaign may have turned out to be an accepted one when it was rerun in a new thread.
  return ended === 'bail' && runs > 0 && failures.length === 0 ? `the campaign ended ${after}` : undefined
}
