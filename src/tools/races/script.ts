import { WorkExperiment } from './background/work-experiment.js'
import type { RaceFinding } from './result.js'
import type { Suspect } from './search.js'
import { leadTo, tablesOf } from './set-up.js'
import { isEdit } from './trials/edits.js'

/** The earlier requests of a script: those on which it seems to depend, without or with the edits of data, or all that have changed something. */
export type Extent = 'unedited' | 'short' | 'whole'

/** Returns the requests that lead to a suspect from the start of the service. */
export function scriptOf({ group, experiment }: Suspect, extent: Extent): RaceFinding['script'] {
  if (experiment instanceof WorkExperiment)
    return { setUp: experiment.plan.setUp, requests: experiment.setting.requests, reads: [] }
  const { walk, visit, partner, other } = group
  const tables = [visit, partner].flatMap(({ statements }) => tablesOf(statements))
  const all = [visit.request, other, ...experiment.reads]
  const earlier = walk.visits
    .slice(0, visit.n)
    .filter(({ request }) => extent !== 'unedited' || !isEdit(request))
  const { setUp, requests } = leadTo(earlier, all, tables, extent === 'whole')
  return { setUp, requests: requests.slice(0, 2), reads: requests.slice(2) }
}
