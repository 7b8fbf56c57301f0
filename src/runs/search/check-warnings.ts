/** Collects warnings that a campaign's checks may have tested less than intended. Warnings never change the verdict. */
import { formatCount, formatThousands } from '../../engine/input/format-count.js'
import { appendWarningCode } from '../../engine/input/index.js'
import { listUnmatchedTypeWarnings } from '../run/type-filters.js'
import type { CampaignResult } from './campaign-result.js'

/** The number of consecutive seeds after which the default strategy, `portfolio`, has used each fault strategy that it combines. */
export const PORTFOLIO_CYCLE_SEEDS = 20

/** The fraction of operations that must succeed to avoid a warning. History checks learn little from failed operations. */
const MIN_SUCCESS_RATIO = 0.25

export function collectCheckWarnings(result: CampaignResult): string[] {
  const { unknownFields = [], doubts = [] } = result
  const ofFaults = result.failures.length > 0 ? [] : listUnmatchedTypeWarnings(result.typeFilters)
  return [...unknownFields, ...doubts, ...ofFaults, ...getSuccessWarnings(result)]
}

const countOperations = ({ operations: { ok, fail, info, open } }: CampaignResult): number =>
  ok + fail + info + open

/** Returns the percentage of operations that have succeeded, if there were any. It is rounded down, so that 100 means all. */
export function getSuccessPercent(result: CampaignResult): number | undefined {
  const all = countOperations(result)
  return all === 0 ? undefined : Math.floor((100 * result.operations.ok) / all)
}

/** Returns warnings if few operations succeeded, or none of one kind. If none succeeded at all, a default `sometimes` state reports that instead. */
function getSuccessWarnings(result: CampaignResult): string[] {
  const { ok } = result.operations
  if (result.failures.length > 0 || result.runs < PORTFOLIO_CYCLE_SEEDS || ok === 0) return []
  const counted = countOperations(result) - (result.scriptedFailures ?? 0)
  const few = appendWarningCode(
    'few-successes',
    `only ${getSuccessPercent(result)} % of ${formatCount(countOperations(result), 'operation')} succeeded, so the checks had little to evaluate. The errors are in the \`history\` of each run, and \`seedbed run --stats\` counts them; clients may need retries or a longer timeout`,
  )
  return [
    ...(ok < MIN_SUCCESS_RATIO * counted ? [few] : []),
    ...Object.entries(result.requestKinds ?? {}).flatMap(([kind, [succeeded, sent]]) =>
      succeeded === 0 && sent >= PORTFOLIO_CYCLE_SEEDS
        ? appendWarningCode(
            'operation-never-succeeds',
            `none of ${formatThousands(sent)} operations "${kind}" succeeded, so no check has seen a response to one`,
          )
        : [],
    ),
  ]
}
