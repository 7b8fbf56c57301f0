/** Lets shards agree on a campaign's verdict without communicating. A shard reruns other shards' seeds when it needs their results. */
import type { CampaignOptions, CampaignResult, RunSummary } from 'seedbed/search'
import { campaignRuns } from '../../runs/search/internal.js'
import { keepCommonGaps } from '../../runs/search/campaign-result.js'
import { findCoverageGaps } from '../../runs/search/verdict.js'
import { estimateDefaultSeeds } from '../../runs/search/work.js'
import type { CampaignJob } from './job.js'
import { addTraffic } from '../../runs/run/traffic.js'
import { DEFAULT_SEEDS } from './declared-options.js'

/** If a shard's own seeds miss a required `sometimes` state, it runs up to this many seeds of other shards to see whether those reach it. */
const MAX_OTHER_SHARD_SEEDS = 10_000

/** Returns the total number of seeds for a sharded campaign with `seeds: 'auto'`. Every shard estimates it from the same initial runs. */
export async function estimateTotalSeeds(job: CampaignJob): Promise<number> {
  const sample = await runWithoutVerdict(job, { from: job.from, seeds: DEFAULT_SEEDS, signal: job.signal })
  return sample.passed === 0 || sample.passed + (sample.discarded ?? 0) < DEFAULT_SEEDS
    ? DEFAULT_SEEDS
    : estimateDefaultSeeds(sample)
}

/**
 * Returns the states and servers that all shards reach together. Stops as soon as no coverage gap affects the verdict.
 *
 * @param own - the result of this shard
 * @param seeds - the number of seeds of all shards
 */
export async function measureTotalCoverage(
  job: CampaignJob,
  own: CampaignResult,
  seeds: number,
): Promise<CampaignResult> {
  const all = { ...own, runs: Math.min(seeds, own.runs + MAX_OTHER_SHARD_SEEDS), reached: { ...own.reached } }
  const onRun = (run: RunSummary): void => {
    const { reached, traffic, optionalStates } = run
    keepCommonGaps(all, run)
    if (run.discarded) all.discarded = (all.discarded ?? 0) + 1
    for (const state of reached) all.reached[state]++
    if (traffic) all.traffic = addTraffic(all.traffic, traffic)
    if (optionalStates) all.optionalStates ??= optionalStates
  }
  const signal = {
    get aborted() {
      return job.signal.aborted || findCoverageGaps(all).length === 0
    },
  }
  const before = Math.min(own.from - job.from, MAX_OTHER_SHARD_SEEDS)
  const same = { onRun, signal, smokeTest: own.smokeTest }
  await runWithoutVerdict(job, { ...same, from: job.from, seeds: before })
  await runWithoutVerdict(job, { ...same, from: own.from + own.runs, seeds: all.runs - own.runs - before })
  return all
}

/** Runs seeds only for their statistics. Their failures are reported by the shard that owns them. */
function runWithoutVerdict(
  { code, executor }: CampaignJob,
  options: CampaignOptions,
): Promise<CampaignResult> {
  return campaignRuns(code.scenario, {
    ...options,
    parameters: code.parameters,
    concurrency: executor.size,
    runner: (seeds, onRun, signal) => executor.runSeeds({ seeds }, onRun, signal),
  })
}
