/** The steps that judge the simulations beside the seeds, and store the one that has failed. */
import { type CampaignSeeds, withExemptRuns } from '../campaign-seeds.js'
import { evaluateRun } from '../evaluate-run.js'
import type { Findings, StepFacts } from './step.js'

export async function reviewExtraRuns({ reviewer }: CampaignSeeds): Promise<Findings> {
  return { review: await reviewer.review() }
}

export async function storeExtraFailure(
  { job, found }: CampaignSeeds,
  { review }: StepFacts,
): Promise<Findings> {
  if (review?.failed === undefined) return {}
  const { result, kept } = await evaluateRun(withExemptRuns(job), review.failed)
  if (kept !== undefined) found.kept.set(result.seed, kept)
  return { review: { ...review, failed: result } }
}
