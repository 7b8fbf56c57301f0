import type { CampaignResult } from 'seedbed/search'
import { describeTried } from '../../../runs/run/further/tally.js'
import { openNemeses } from '../../../runs/run/live-faults.js'
import { label } from '../output/layout.js'
import { count } from '../output/table.js'
import type { Job } from './prepare.js'

/** The number of seeds in which the portfolio uses each of its strategies. */
const ONE_ROUND = 20

/** Says what the pass of a campaign is worth: whether its last seeds still reached something new, and how to search deeper. */
export function depthLines(job: Job, result: CampaignResult): string[] {
  if (result.tried) return [`${label('depth')}${describeTried(result.tried, result.runs)}`]
  const parts = job.scenario.options(job.subject.parameters)
  // Without a nemesis, seeds differ only in latencies and operations.
  if (typeof parts.faults !== 'function') return []
  const { from, runs } = result
  const isOpen = openNemeses(parts).length > 0
  const more = `--from ${from + runs} --seeds ${10 * Math.max(runs, ONE_ROUND)}`
  const advice =
    isOpen || job.subject.reference.program !== undefined
      ? `${more}; deep flaws take thousands of seeds`
      : `${more}, or a plain nemesis() for more faults`
  return [`${label('depth')}${findingOf(result)}`, `${label('deeper')}${advice}`]
}

function findingOf({ runs, situations }: CampaignResult): string {
  if (runs < ONE_ROUND) return 'too few seeds to tell'
  if (situations === undefined) return 'unknown, because the state of programs is not visible'
  const { reached, late, lastNewSeed } = situations
  return late > 0
    ? `${count(late)} of ${count(reached)} situations were new in the last quarter of the seeds`
    : `${count(reached)} situations, none new since seed ${lastNewSeed}; rare orders may remain`
}
