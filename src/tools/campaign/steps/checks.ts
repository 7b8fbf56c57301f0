/** The steps that look for gaps with runs of their own: in the checks, and in the quorum of a cluster. */
import { addProbeFindings } from '../../../runs/search/campaign-result.js'
import { examineChecks, testMajorities } from '../../../runs/search/internal.js'
import type { CampaignSeeds } from '../campaign-seeds.js'
import { getProbeOptions } from '../job.js'
import { isLastShard } from '../shards.js'
import type { Findings, StepFacts } from './step.js'

export async function examineTheChecks({ job }: CampaignSeeds, { whole }: StepFacts): Promise<Findings> {
  if (!isLastShard(job)) return {}
  return { whole: addProbeFindings(whole, await examineChecks(job.code.scenario, getProbeOptions(job))) }
}

export async function testBareMajorities(
  { job, allSeeds }: CampaignSeeds,
  { whole }: StepFacts,
): Promise<Findings> {
  if (!isLastShard(job) || job.isSingleSeed) return {}
  const gaps = await testMajorities(job.code.scenario, allSeeds, getProbeOptions(job))
  return { whole: addProbeFindings(whole, { gaps }) }
}
