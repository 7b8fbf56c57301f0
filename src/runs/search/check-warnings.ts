/** Collects warnings that a campaign's checks may have tested less than intended. Warnings never change the verdict. */
import { withCode } from '../../engine/input/index.js'
import { counted, grouped } from '../run/further/tally.js'
import type { CampaignResult } from './campaign-result.js'

/** The number of seeds in which the portfolio uses each of its strategies. */
export const ONE_ROUND = 20

/** The fraction of operations that must succeed to avoid a warning. History checks learn little from failed operations. */
const ENOUGH_SUCCESS = 0.25

export function checkWarnings(result: CampaignResult): string[] {
  const { unknownFields = [], doubts = [], idleChecks = [] } = result
  return [...unknownFields, ...doubts, ...idleChecks, ...successWarnings(result)]
}

const allOperations = ({ operations: { ok, fail, info, open } }: CampaignResult): number =>
  ok + fail + info + open

/** Returns the percentage of operations that have succeeded, if there were any. It is rounded down, so that 100 means all. */
export function successPercent(result: CampaignResult): number | undefined {
  const all = allOperations(result)
  return all === 0 ? undefined : Math.floor((100 * result.operations.ok) / all)
}

/** Returns warnings if few operations succeeded, or none of one kind. If none succeeded at all, a default `sometimes` state reports that instead. */
function successWarnings(result: CampaignResult): string[] {
  const { ok } = result.operations
  if (result.failures.length > 0 || result.runs < ONE_ROUND || ok === 0) return []
  const few = withCode(
    'few-successes',
    `only ${successPercent(result)} % of ${counted(allOperations(result), 'operation')} succeeded, so the checks had little to evaluate. \`seedbed run --stats\` lists the errors; clients may need retries or a longer timeout`,
  )
  return [
    ...(ok < ENOUGH_SUCCESS * allOperations(result) ? [few] : []),
    ...Object.entries(result.requestKinds ?? {}).flatMap(([kind, [succeeded, sent]]) =>
      succeeded === 0 && sent >= ONE_ROUND
        ? withCode(
            'operation-never-succeeds',
            `none of ${grouped(sent)} operations "${kind}" succeeded, so no check has seen a response to one`,
          )
        : [],
    ),
  ]
}
