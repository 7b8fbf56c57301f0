/** The steps that only scenarios with programs have: the smoke test, and the standard outages. */
import type { CampaignSeeds } from '../campaign-seeds.js'
import { runAndSaveSmokeTest } from '../smoke-test.js'
import type { Findings, StepFacts } from './step.js'

export async function testWithoutFaults({ job }: CampaignSeeds): Promise<Findings> {
  const smokeTest = await runAndSaveSmokeTest(job)
  return { smokeTest, ...(smokeTest?.endsCampaign && { ended: 'smoke-test', skipsSeeds: true }) }
}

export async function testEarlyOutages(campaign: CampaignSeeds, soFar: StepFacts): Promise<Findings> {
  const { job, programs } = campaign
  if (soFar.skipsSeeds || job.stopsAt === 'any' || !hasOutages(campaign)) return {}
  const { outages, endsCampaign } = await programs!.keepOutages(job)
  return { outages, ...(endsCampaign && { ended: 'bail', skipsSeeds: true }) }
}

export async function testLateOutages(campaign: CampaignSeeds, { whole }: StepFacts): Promise<Findings> {
  const { job, programs, found } = campaign
  if (job.stopsAt !== 'any' || found.isOver || !hasOutages(campaign)) return {}
  const { outages, endsCampaign } = await programs!.keepOutages({ ...job, stopsAt: 'failure' })
  if (endsCampaign) await campaign.keepOutageFailures(whole, outages)
  return { outages }
}

/** A journal does not include outages, so a resumed campaign repeats them if they can affect the verdict. */
const hasOutages = ({ job, programs }: CampaignSeeds): boolean =>
  job.outages && programs !== undefined && (!job.known?.length || programs.countsOutages(job))
