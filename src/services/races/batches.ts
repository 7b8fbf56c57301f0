/** Splits the tasks of a search into batches. Each runs in a simulation of its own, so no result depends on which thread or shard runs which batch. */
import { groupBy } from '../../tools/report/values.js'
import type { Task } from './choose/tasks.js'
import { isWriter, type Visit, writesOf } from './walk.js'

/** The tasks of some routes. A task belongs to the route of its request A, because it is left out if that route cannot be raced. */
export interface Batch {
  readonly routes: readonly string[]
  readonly tasks: number
  /** Whether it has the task for work in the background. */
  readonly hasWork: boolean
  /** The tables that its requests may write. */
  readonly tables: readonly string[]
}

/** Estimated costs, in requests of the walk: of a task, and of the start of a service. */
const COST = { task: 8, start: 100 }
/** Each batch repeats the start and the walk. This may add so much to the cost of a search. */
const OVERHEAD = 0.25
const MOST = 16

export const routeOf = ({ group }: Task): string => group.visit.request.route

const pathOf = (route: string): string => route.slice(route.indexOf(' ') + 1)

/** Returns batches with similar numbers of tasks. Routes with similar paths stay together, because they often share tables and the causes of findings. */
export function batchesOf(tasks: readonly Task[], requests: number): Batch[] {
  const byRoute = [...groupBy(tasks, routeOf)].sort(
    ([a], [b]) => Number(pathOf(a) > pathOf(b)) - Number(pathOf(a) < pathOf(b)),
  )
  const parts = Array.from({ length: countOf(tasks.length, requests) }, (): Task[] => [])
  let before = 0
  for (const [, own] of byRoute) {
    parts[Math.floor((parts.length * (before + own.length / 2)) / tasks.length)].push(...own)
    before += own.length
  }
  return parts
    .filter(({ length }) => length > 0)
    .map((own) => ({
      tasks: own.length,
      hasWork: own.some(({ withWork }) => withWork !== undefined),
      routes: [...new Set(own.map(routeOf))],
      tables: [
        ...new Set(
          own.flatMap(({ group, withWork = [group.visit, group.partner] }) => withWork.flatMap(tablesOf)),
        ),
      ],
    }))
}

/** Returns a power of two, which the usual numbers of threads and shards divide evenly. */
function countOf(tasks: number, requests: number): number {
  const walk = COST.start + requests
  const affordable = 1 + (OVERHEAD * (walk + COST.task * tasks)) / walk
  let count = 1
  while (2 * count <= Math.min(affordable, MOST)) count *= 2
  return count
}

/** A request that was refused may write the tables that it has read. */
const tablesOf = (visit: Visit): string[] => [
  ...writesOf(visit),
  ...(isWriter(visit) ? [] : visit.statements.flatMap(({ reads }) => reads)),
]
