import { Repetition } from '../../runs/search/internal.js'
import type { CampaignContext } from './job.js'

/** Creates the determinism check, which repeats passing runs. @param from - the first seed across all shards */
export function createDeterminismCheck(
  { code, source, signal, isListed }: CampaignContext,
  from: number,
): Repetition {
  const { scenario, ...options } = code
  const runFirst = async (seed: number) => (await source.runFirst([{ seed }]))[0]
  return new Repetition(scenario, from, {
    ...options,
    signal,
    isListed,
    runFirst,
    outer: source.outer,
  })
}
