/** The steps that run the seeds of a campaign, and repeat some of them. */
import type { CampaignSeeds } from '../campaign-seeds.js'
import type { Findings, StepFacts } from './step.js'

/** A campaign that has already ended gets a result without seeds, which contains its smoke test. */
export async function runAllSeeds(campaign: CampaignSeeds, soFar: StepFacts): Promise<Findings> {
  return { whole: await campaign.run(soFar.skipsSeeds ? 0 : campaign.count, soFar.smokeTest, soFar.outages) }
}

export async function repeatSeeds({ repetition }: CampaignSeeds): Promise<Findings> {
  return { unrepeated: await repetition.failure() }
}
