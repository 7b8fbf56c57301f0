/** Lets shards agree on the number of seeds without communicating. */
import { campaignRuns } from '../../runs/search/internal.js'
import { estimateDefaultSeeds } from '../../runs/search/work.js'
import type { CampaignJob } from './job.js'
import { DEFAULT_SEEDS } from './declared-options.js'

/** Returns the total number of seeds for a sharded campaign with `seeds: 'auto'`. Every shard estimates it from the same initial runs. */
export async function estimateTotalSeeds({
  code,
  executor,
  from,
  signal,
  seedBudget,
}: CampaignJob): Promise<number> {
  // The shard that owns a seed reports its failure.
  const sample = await campaignRuns(code.scenario, {
    from,
    seeds: DEFAULT_SEEDS,
    signal,
    parameters: code.parameters,
    concurrency: executor.size,
    runner: (seeds, onRun, aborts) => executor.runSeeds({ seeds }, onRun, aborts),
  })
  return sample.passed === 0 || sample.passed + (sample.discarded ?? 0) < DEFAULT_SEEDS
    ? DEFAULT_SEEDS
    : estimateDefaultSeeds(sample, seedBudget)
}
