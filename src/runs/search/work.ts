import { estimateCampaignWork } from '../run/work.js'
import { type CampaignResult, ENOUGH_RUNS } from './campaign-result.js'

/** The work budget (estimated CPU time) of a campaign with `seeds: 'auto'`. */
export const DEFAULT_CAMPAIGN_WORK = 6_000_000

/** The size of a campaign whose number of seeds follows from the cost of its runs. */
export interface SeedBudget {
  readonly work: number
  readonly maxSeeds: number
  /** The work of one event. */
  readonly eventWeight: number
}

export const AUTO_BUDGET: SeedBudget = { work: DEFAULT_CAMPAIGN_WORK, maxSeeds: Infinity, eventWeight: 1 }

/** Returns the default budget of `simTest`. An event of a cluster's member costs about as much as four of a process. */
export const getTestBudget = (isCluster: boolean): SeedBudget => ({
  work: 1_000_000,
  maxSeeds: 1_000,
  eventWeight: isCluster ? 4 : 1,
})

/** A campaign with a budget grows by multiples of this many seeds. */
const AUTO_SEED_COUNT_MULTIPLE = 20

/** The factor by which a budget grows while no run has reached a key situation that the scenario allows. */
const UNREACHED_FACTOR = 2

type Totals = Pick<CampaignResult, 'runs' | 'events' | 'loadedModules' | 'keySituations'>

/**
 * Returns the number of seeds to add to a campaign with a budget: none after a run that did not pass, or when the budget is spent. The count at most doubles,
 * because few runs give a poor estimate of the work of a run.
 */
export function countAdditionalSeeds(
  result: Totals & Pick<CampaignResult, 'passed' | 'discarded'>,
  budget = AUTO_BUDGET,
): number {
  const { passed, discarded = 0 } = result
  return passed === 0 || passed + discarded < result.runs
    ? 0
    : Math.min(result.runs, estimateDefaultSeeds(result, budget) - result.runs)
}

/** Estimates the number of seeds of a campaign with a budget from its first runs. */
export function estimateDefaultSeeds(result: Totals, { work, maxSeeds, eventWeight } = AUTO_BUDGET): number {
  const { runs, events, loadedModules, keySituations = {} } = result
  const spent = estimateCampaignWork({ runs, events: eventWeight * events, loadedModules })
  const factor = Object.values(keySituations).includes(0) ? UNREACHED_FACTOR : 1
  const possible = factor * Math.min(maxSeeds, Math.max(ENOUGH_RUNS, (runs * work) / spent))
  return (
    runs + Math.max(0, AUTO_SEED_COUNT_MULTIPLE * Math.floor((possible - runs) / AUTO_SEED_COUNT_MULTIPLE))
  )
}

/** The smallest budget near the fixes of a test, for tests with very few seeds. It takes about a second. */
const MIN_SHARED_WORK = 50_000

/** Returns the budget that all stored failures of a test share near their fixes: the work of its seeds. */
export const getSharedWork = (seeds: CampaignResult, isCostly: boolean): number =>
  Math.max(MIN_SHARED_WORK, estimateCampaignWork(seeds, isCostly))
