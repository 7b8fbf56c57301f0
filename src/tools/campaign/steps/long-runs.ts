import type { CampaignResult } from 'seedbed/search'
import { mergeGaps } from '../../../engine/input/gap.js'
import { addLongRuns } from '../../../runs/search/internal.js'
import { findTimerGaps } from '../../../runs/search/long/timer-gaps.js'
import type { CampaignSeeds } from '../campaign-seeds.js'
import { DEFAULT_SEEDS } from '../declared-options.js'
import { getProbeOptions } from '../job.js'
import { extrapolate, isFirstShard } from '../shards.js'
import type { Findings, StepFacts } from './step.js'

/** The first shard makes the search of the whole campaign. Another one does so only before it reports a timer as a gap. */
export async function testLongRuns(
  { job, allSeeds }: CampaignSeeds,
  { whole: own }: StepFacts,
): Promise<Findings> {
  if (job.isSingleSeed) return {}
  const add = (result: CampaignResult, searches: boolean): Promise<CampaignResult> =>
    addLongRuns(job.code.scenario, result, { ...getProbeOptions(job), searches })
  let all = extrapolate(own, job)
  const searches = allSeeds >= DEFAULT_SEEDS && all.runs >= DEFAULT_SEEDS / 2
  all = await add(all, searches && isFirstShard(job))
  if (searches && !isFirstShard(job) && mergeGaps([findTimerGaps(all)], all.untested).length > 0)
    all = await add(all, true)
  if (job.shard === undefined) return { whole: all }
  const { from, runs, events, loadedModules = 0 } = own
  return { whole: { ...all, from, runs, events, loadedModules } }
}
