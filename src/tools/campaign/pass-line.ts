/** Says what a campaign that has passed has tried. */
import type { CampaignResult } from 'seedbed/search'
import { counted, describeTried, grouped } from '../../runs/run/further/tally.js'
import { keptRuns } from '../../runs/search/campaign-result.js'

/** The number of seeds in which the portfolio uses each of its strategies. */
export const ONE_ROUND = 20

/** Returns the line that a test prints. */
export function passLine(result: CampaignResult): string {
  const { discarded, virtualMs, tried } = result
  const kept = keptRuns(result)
  return [
    `no violation in ${counted(kept, 'run')}${discarded ? ` (${discarded} more discarded)` : ''}`,
    `${durationText(virtualMs)} of virtual time`,
    outcomesText(result),
    tried ? describeTried(tried, kept) : `depth: ${depthText(result)}`,
  ].join(' · ')
}

function durationText(ms: number): string {
  const [size, unit] =
    ms < 2000 ? [1, 'ms'] : ms < 120_000 ? [1000, 's'] : ms < 7_200_000 ? [60_000, 'min'] : [3_600_000, 'h']
  return `${Math.round(ms / size)} ${unit}`
}

const allOperations = ({ operations: { ok, fail, info, open } }: CampaignResult): number =>
  ok + fail + info + open

/** It is rounded down, so that 100 % means all. */
const share = (part: number, whole: number): string =>
  `${Math.floor((100 * part) / whole)} % of ${counted(whole, 'operation')}`

function outcomesText(result: CampaignResult): string {
  const { ok, fail } = result.operations
  const all = allOperations(result)
  return all === 0 ? 'no operations of clients' : `${share(ok + fail, all)} had a known outcome`
}

/** Says whether the last seeds still reached something new. */
export function depthText({ runs, situations }: CampaignResult): string {
  if (runs < ONE_ROUND) return 'too few seeds to tell'
  if (situations === undefined) return 'unknown, because the state of programs is not visible'
  const { reached, late, lastNewSeed } = situations
  return late > 0
    ? `${grouped(late)} of ${grouped(reached)} situations were new in the last quarter of the seeds`
    : `${grouped(reached)} situations, none new since seed ${lastNewSeed}; rare orders may remain`
}

/** The share of operations that must succeed. Checks of histories learn little from the others. */
const ENOUGH_SUCCESS = 0.25

/** Returns warnings if few operations have succeeded, or none of one kind. If none at all has, a default state reports that. */
export function successWarnings(result: CampaignResult): string[] {
  const [{ ok }, all] = [result.operations, allOperations(result)]
  if (result.failures.length > 0 || result.runs < ONE_ROUND || ok === 0) return []
  const few = `only ${share(ok, all)} succeeded, so the checks had little to judge. \`seedbed run --stats\` lists the errors; clients may need retries or a longer timeout`
  return [
    ...(ok < ENOUGH_SUCCESS * all ? [few] : []),
    ...Object.entries(result.requestKinds ?? {}).flatMap(([kind, [succeeded, sent]]) =>
      succeeded === 0 && sent >= ONE_ROUND
        ? `none of ${grouped(sent)} operations "${kind}" succeeded, so no check has seen an answer to one`
        : [],
    ),
  ]
}
