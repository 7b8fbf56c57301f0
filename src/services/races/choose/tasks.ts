import type { RacesOptions } from '../options.js'
import { holdingIn } from '../pool/second-connection.js'
import { isSuccess } from '../trials/http.js'
import { isWriter, type Visit, type Walk } from '../walk.js'
import { checksWhatItWrites, edgeOf, edgeOfQuantity, quantitiesOf } from './edges.js'
import { type Group, pairsOf, refusedPairs, twice, withVariants, writersIn } from './groups.js'
import { edgeOfStates, setsState } from './other-values.js'
import { mirrored } from './users.js'
import {
  groupOf,
  isReader,
  mirroredGroup,
  readersGroup,
  withDisjointFields,
  withOtherValue,
  withReversedLists,
  withSwappedRows,
} from './variations.js'

/** A part of the search. It depends only on the walk, and not on other tasks. */
export interface Task {
  readonly group: Group
  readonly phase: 'races' | 'interruptions'
  readonly isPair?: boolean
  /** Whether the request is sent as often at once as its pool has connections. */
  readonly isCrowd?: boolean
  /** The visits that race with work in the background. This task lets days pass, so it is the last. */
  readonly withWork?: readonly Visit[]
  /** Finds the group to test instead of `group`, by sending requests. Returns undefined if there is none. */
  readonly derive?: () => Promise<Group | undefined>
}

export const isSelected = (
  route: string,
  only: RacesOptions['only'],
  formerNames: ReadonlyMap<string, string>,
): boolean => only?.some((text) => route.includes(text) || formerNames.get(route)?.includes(text)) ?? true

/** Returns a task for each route that uses a second connection, and for each way in which it does so. */
function crowdsOf(walk: Walk, visits: readonly Visit[]): Task[] {
  const found = new Map<string, Task>()
  for (const visit of visits.filter(({ answer }) => isSuccess(answer))) {
    const holding = holdingIn(visit.outcome.steps)
    const key = `${visit.request.route} ${holding?.isTransaction}`
    if (holding === undefined || found.has(key)) continue
    const group = { ...twice(walk, visit), onlyReads: !isWriter(visit) }
    found.set(key, { phase: 'races', group, isCrowd: true })
  }
  return [...found.values()]
}

/** Returns the tasks for the requests of a walk, and the number of pairs that are left out. */
export function tasksOf(
  walk: Walk,
  options: RacesOptions,
  formerNames: ReadonlyMap<string, string>,
): { tasks: Task[]; skippedPairs: number } {
  const { only, pairs = 3, interrupt = true } = options
  const visits = walk.visits.filter(({ request }) => isSelected(request.route, only, formerNames))
  const { first: writers, later } = writersIn(visits)
  const { groups, skipped } = pairsOf(walk, writers, pairs)
  const race = (group: Group): Task => ({ phase: 'races', group })
  const derived = (visit: Visit, derive: Task['derive'] & {}): Task => ({
    ...race(twice(walk, visit)),
    derive,
  })
  const varied = writers.flatMap((visit) =>
    [withDisjointFields(visit), withReversedLists(visit), withSwappedRows(visit), withOtherValue(visit)]
      .filter((candidates) => candidates.length > 0)
      .map((candidates) => derived(visit, () => groupOf(walk, visit, candidates))),
  )
  const edges = writers
    .filter(checksWhatItWrites)
    .flatMap((visit) => [
      derived(visit, () => edgeOf(walk, visit)),
      ...(setsState(visit) ? [derived(visit, () => edgeOfStates(walk, visit))] : []),
      ...quantitiesOf(visit).map((place) => derived(visit, () => edgeOfQuantity(walk, visit, place))),
    ])
  const readers = new Map(visits.filter(isReader).map((visit) => [visit.request.route, visit]))
  const tasks: Task[] = [
    ...[...writers, ...later].map((visit) => race(twice(walk, visit))),
    ...writers.flatMap((visit) => withVariants(walk, visit)).map(race),
    ...[...refusedPairs(walk, visits), ...groups].map((group) => ({ ...race(group), isPair: true })),
    ...varied,
    ...writers
      .filter((visit) => mirrored(visit, walk.visits.at(-1)!, walk.visits).length > 0)
      .map((visit) => derived(visit, () => mirroredGroup(walk, visit))),
    ...[...readers.values()].map((visit) => derived(visit, () => readersGroup(walk, visit))),
    // Repetitions may use up a rate limit, so they come late.
    ...edges,
    ...(interrupt ? writers : []).map((visit): Task => ({
      phase: 'interruptions',
      group: twice(walk, visit),
    })),
    ...crowdsOf(walk, visits),
    ...visits.slice(0, 1).map((visit) => ({ ...race(twice(walk, visit)), withWork: visits })),
  ]
  return { tasks, skippedPairs: skipped }
}
