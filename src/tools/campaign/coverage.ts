/** Runs further seeds while a campaign has gaps: first those of other shards, and then those after the last. */
import { preventsCampaignPass } from '../../runs/run/run-result.js'
import type { CampaignResult } from '../../runs/search/campaign-result.js'
import { findLastingGaps, type LastingGaps } from '../../runs/search/more-seeds.js'
import type { Review } from '../../runs/search/review-record.js'
import type { CampaignSeeds } from './campaign-seeds.js'
import type { CampaignJob } from './job.js'
import type { AnnotatedRunSummary } from './runs.js'

/** A shard runs up to this many seeds of other shards. */
const MAX_OTHER_SHARD_SEEDS = 10_000

/** The number of seeds that a thread gets at once. */
const SEEDS_PER_TASK = 5

/** Returns the gaps that remain, and the verdict on the further seeds. Each counts like an extra run, unless another shard reports it. */
export async function measureCoverage(
  { job, allSeeds, reviewer }: CampaignSeeds,
  own: CampaignResult,
): Promise<LastingGaps & { readonly review: Review }> {
  const { code, from, shard } = job
  const before = own.from - from
  const ownSeeds = Math.max(1, own.runs)
  const ofOthers = shard === undefined ? 0 : Math.min(allSeeds - ownSeeds, MAX_OTHER_SHARD_SEEDS)
  const warnings: string[] = []
  let failed: Review['failed']
  const lasting = await findLastingGaps(own, {
    parts: code.scenario.options(code.parameters),
    extra: Math.max(0, ofOthers),
    async runBatch(first, count) {
      const seeds = Array.from(
        { length: count },
        (_, i) => from + first + i + (first + i < before ? 0 : ownSeeds),
      )
      const runs = await runSeeds(job, seeds)
      for (const { seed, plan, digest, violations, undecided, extraRuns = [], ...rest } of runs) {
        if (shard !== undefined && seed < from + allSeeds) continue
        if (preventsCampaignPass(rest))
          reviewer.record.add({
            seed,
            parameters: code.parameters,
            plan: plan!,
            digest,
            violations,
            undecided,
          })
        for (const run of extraRuns) reviewer.record.add(run)
      }
      const review = await reviewer.review()
      warnings.push(...review.warnings)
      failed = review.failed
      return failed !== undefined || job.signal.aborted ? undefined : runs
    },
  })
  // A further seed that has not passed stops the search, so the open gaps may be false.
  return { ...lasting, ...(failed !== undefined && { gaps: [] }), review: { failed, warnings } }
}

/** Runs seeds on all threads, and returns their results in order. */
async function runSeeds(
  { executor, signal }: CampaignJob,
  given: readonly number[],
): Promise<AnnotatedRunSummary[]> {
  const waiting = [...given]
  const runs: AnnotatedRunSummary[] = []
  const runTasks = async (): Promise<void> => {
    while (waiting.length > 0 && !signal.aborted) {
      const task = { seeds: waiting.splice(0, SEEDS_PER_TASK), notesPlans: true }
      await executor.runSeeds(task, (run) => void runs.push(run), signal)
    }
  }
  await Promise.all(Array.from({ length: executor.size }, runTasks))
  return runs.sort((a, b) => a.seed - b.seed)
}
