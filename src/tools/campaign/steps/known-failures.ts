/** The steps that compare the failures with the accepted ones, and add new ones to their file. */
import type { CampaignResult } from 'seedbed/search'
import type { CampaignSeeds } from '../campaign-seeds.js'
import { listNewFindings } from '../findings.js'
import { removeAccepted } from '../outcome.js'
import type { Findings, StepFacts } from './step.js'

/** This is the last step that a campaign with failures needs, so it also records why the seeds have ended. */
export async function examineKnownFailures(campaign: CampaignSeeds, soFar: StepFacts): Promise<Findings> {
  await campaign.reviewer.known?.examine(soFar.whole)
  const ended = findEnd(campaign, soFar.whole)
  return { ended, ...(campaign.job.accept && { addedIds: listIdsToAccept(campaign, soFar) }) }
}

function findEnd({ job, found }: CampaignSeeds, { interrupted }: CampaignResult): StepFacts['ended'] {
  if (interrupted && found.isOver) return 'bail'
  if (job.signal.aborted && (interrupted || found.kept.size === 0)) return 'interrupt'
  return interrupted ? 'budget' : 'seeds'
}

/** Returns the ids of the campaign's failures that the file lacks. */
function listIdsToAccept(campaign: CampaignSeeds, soFar: StepFacts): string[] {
  const ofCauses = listNewFindings(removeAccepted(soFar, campaign).findings).flatMap(({ ids }) => [...ids])
  return [...new Set([...ofCauses, ...campaign.reviewer.known!.seen])].filter(
    (id) => !campaign.accepted!.ids.includes(id),
  )
}

/** If the file is not written, the new failures count. */
export function writeAccepted(
  { job, reviewer: { known } }: CampaignSeeds,
  { whole, addedIds = [] }: StepFacts,
): Findings {
  if (job.accept === undefined) return {}
  if (job.signal.aborted) return { addedIds: [], ended: 'interrupt' }
  return job.accept([...new Set([...addedIds, ...known!.seen])], known!.measure(whole))
    ? {}
    : { addedIds: [] }
}
