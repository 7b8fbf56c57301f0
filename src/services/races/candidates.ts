/** Suspects as plain data, which other threads can merge and confirm. */
import type { MessageFormat } from '../../engine/trace/message-format.js'
import { groupBy } from '../../tools/report/values.js'
import { WorkExperiment } from './background/work-experiment.js'
import type { TestInput } from './confirm.js'
import { acceptedIdsOf, causeOf, decisiveOf, findingOf, subjectOf } from './findings.js'
import { meet } from './judge/schedules.js'
import { type RaceFinding, rankOf, SERIOUS } from './result.js'
import type { Search, Suspect } from './search.js'
import { leadTo, tablesOf } from './set-up.js'
import { isEdit } from './trials/edits.js'

/** A finding before it is merged with others of its cause. */
export type SingleFinding = Omit<RaceFinding, 'isAccepted' | 'also'>

/** A run that may confirm a suspect. */
export interface Attempt {
  readonly script: RaceFinding['script']
  readonly test: TestInput
  /** The HAR files whose private values it may have. */
  readonly recordings: readonly string[]
}

export interface Candidate {
  /** The position of its batch, and that of its task among all tasks. */
  readonly batch: number
  readonly position: number
  readonly rank: number
  readonly cause: string
  /** The tables of which a request must write one to show the same cause. Missing if any request may show it. */
  readonly tables?: readonly string[]
  /** Its id, and those that earlier releases gave it. */
  readonly ids: readonly string[]
  readonly subject: string
  /** The route of request A, if it was raced and not interrupted. */
  readonly raced?: string
  /** Whether it is confirmed, shown and counted as a failure. */
  readonly isShown: boolean
  /** Only the first candidates of a cause in each batch have these fields. */
  readonly unconfirmed?: SingleFinding
  readonly attempts?: readonly Attempt[]
}

/** The largest number of candidates with one cause that are tried in a new run. */
export const TRIED = 2

/** Groups candidates by their cause, worst first. */
export function byCause<T extends Pick<Candidate, 'rank' | 'position' | 'cause'>>(all: readonly T[]): T[][] {
  const sorted = all.toSorted((a, b) => a.rank - b.rank || a.position - b.position)
  return [...groupBy(sorted, ({ cause }) => cause).values()]
}

interface Context extends Pick<Attempt, 'recordings'> {
  readonly all: boolean
  readonly formats: ReadonlyMap<string, MessageFormat>
  readonly formerNames: ReadonlyMap<string, string>
}

export function candidatesOf(
  search: Search,
  { all, formats, formerNames, recordings }: Context,
): Candidate[] {
  const ranked = search.suspects.map((suspect) => {
    const { difference, how, position } = suspect
    return { suspect, position, rank: rankOf(difference), cause: causeOf(difference, how) }
  })
  const first = new Set(byCause(ranked).flatMap((same) => same.slice(0, TRIED)))
  return ranked.map((one): Candidate => {
    const { suspect, ...order } = one
    const { difference, experiment, how, group } = suspect
    const { requests } = experiment.setting
    const former = requests.map((sent) => ({ ...sent, route: formerNames.get(sent.route) ?? sent.route }))
    const isShown = all || SERIOUS.includes(difference.kind)
    const candidate = {
      ...order,
      ...causingTables(suspect),
      batch: search.batch,
      ids: [requests, former].flatMap((named) => acceptedIdsOf(difference, named, how)),
      subject: subjectOf(requests, how),
      ...('schedule' in how &&
        !(experiment instanceof WorkExperiment) && { raced: group.visit.request.route }),
      isShown,
    }
    if (!first.has(one)) return candidate
    if (isShown) return { ...candidate, attempts: attemptsOf(suspect, recordings) }
    const finding = findingOf(difference, { requests, reads: experiment.reads }, how, formats)
    return { ...candidate, unconfirmed: { ...finding, script: { setUp: [], requests, reads: [] } } }
  })
}

function causingTables({ difference }: Suspect): Pick<Candidate, 'tables'> {
  const writes = decisiveOf(difference)?.writes ?? []
  return difference.kind !== 'died' && meet(writes, difference.tables) ? { tables: writes } : {}
}

/** Returns the runs of a suspect: after the requests on which it seems to depend, and after all. */
function attemptsOf(suspect: Suspect, recordings: readonly string[]): Attempt[] {
  const { how, experiment } = suspect
  const { pace, restarts, logs, noise } = experiment.setting
  // A finding that does not need the edits of data should not state them.
  const isOrdinary = experiment.setting.requests.every(({ user = 'user' }) => user.startsWith('user'))
  const extents: Extent[] = isOrdinary ? ['unedited', 'short', 'whole'] : ['short', 'whole']
  const scripts = extents.map((extent) => scriptOf(suspect, extent))
  return scripts
    .filter(({ setUp }, i) => i === 0 || setUp.length > scripts[i - 1].setUp.length)
    .map((script) => ({
      script,
      recordings,
      test: {
        test: script.requests.slice(0, experiment.isSame ? 1 : 2),
        how,
        kind: suspect.difference.kind,
        reads: [...script.reads],
        // The answers of other routes do not matter.
        noise: [...noise].filter(
          (path) =>
            !/^([A-Z]+|query|mutation) /.test(path) ||
            script.requests.some(({ route }) => path.startsWith(route)),
        ),
        ...(logs.length > 0 && { logs: [...logs] }),
        patience: pace.patience,
        restarts,
        ...(experiment instanceof WorkExperiment && { work: experiment.plan }),
      },
    }))
}

/** The earlier requests of a script: those on which it seems to depend, without or with the edits of data, or all that have changed something. */
type Extent = 'unedited' | 'short' | 'whole'

/** Returns the requests that lead to a suspect from the start of the service. */
function scriptOf({ group, experiment }: Suspect, extent: Extent): RaceFinding['script'] {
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
