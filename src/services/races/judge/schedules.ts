import type { DataStatement } from '../../../hosting/server/index.js'
import type { Interruption, Turn } from '../trials/trial.js'

type Statements = readonly DataStatement[]

/** The longest time between two polls of a worker that the search waits for, ms. */
export const POLL = 1100

/** Returns whether two lists have a table in common. `db/*` stands for all tables of a server. */
export const meet = (a: readonly string[], b: readonly string[]): boolean =>
  a.some((one) => b.some((other) => one === other || covers(one, other) || covers(other, one)))

const covers = (all: string, table: string): boolean =>
  all.endsWith('/*') && table.startsWith(all.slice(0, -1))

const conflict = (a: DataStatement, b: DataStatement): boolean =>
  meet(a.writes, [...b.reads, ...b.writes]) || meet(a.reads, b.writes)

export const isWrite = ({ writes, commits }: DataStatement): boolean => writes.length > 0 || commits === true

/** Returns the number of pairs of statements whose order matters. With fewer than two, every interleaving equals a serial order. */
export const conflictsOf = (a: Statements, b: Statements): number =>
  a.reduce((sum, one) => sum + b.filter((other) => conflict(one, other)).length, 0)

/** Returns the numbers of statements after which a request is worth pausing, the most promising first. */
function cutsOf(own: Statements, others: Statements): number[] {
  const isHot = (one: DataStatement): boolean => others.some((other) => conflict(one, other))
  const first = own.findIndex(isHot)
  const rankOf = (k: number): number => {
    const { writes, commits } = own[k]
    const earlier = own.slice(0, k)
    const isFirstWrite = !earlier.some((one) => meet(one.writes, writes))
    if (isFirstWrite && earlier.some(({ reads }) => meet(reads, writes))) return 0
    return writes.length > 0 && isFirstWrite ? 1 : commits === true ? 2 : writes.length > 0 ? 3 : 4
  }
  return own
    .map((_, k) => k)
    .filter((k) => first !== -1 && k > first && (isHot(own[k]) || own[k].commits === true))
    .sort((a, b) => rankOf(a) - rankOf(b))
}

/**
 * Returns schedules for two requests with these statements, the most promising first. One request pauses while the other runs; later schedules pause both.
 *
 * @param hasPollers - whether programs read in the background. They get time to see a transaction that commits before an earlier one
 */
export function schedulesOf(traces: readonly Statements[], isSame: boolean, hasPollers: boolean): Turn[][] {
  const cuts = [cutsOf(traces[0], traces[1]), cutsOf(traces[1], traces[0])]
  // A request that polls for a lock gets a few more statements, and then lets the other continue.
  const whole = (by: number): Turn => ({ by, statements: 2 * traces[by].length + 2 })
  const ranked = (isSame ? [0] : [0, 1]).flatMap((by) =>
    cuts[by].flatMap((k, i) => {
      const first: Turn = { by, statements: k }
      const pause = hasPollers && traces[by][k].commits === true ? { pause: POLL } : {}
      return [
        { rank: i, turns: [first, { ...whole(1 - by), ...pause }] },
        ...cuts[1 - by].map((statements, j) => ({
          rank: 1.5 + 2 * Math.max(i, j) + Math.abs(i - j),
          turns: [first, { by: 1 - by, statements }],
        })),
      ]
    }),
  )
  // The statements of the second request may differ when it meets the first, and a program may keep state in memory.
  const early = { rank: 2.7, turns: [{ by: 0, statements: 1 }, whole(1)] }
  // Requests that only read can meet only in memory, at any statement.
  const inMemory = traces.flat().some(isWrite)
    ? []
    : [2, 1, 3].map((statements, i) => ({ rank: 3, turns: [{ by: i % 2, statements }, whole(1 - (i % 2))] }))
  const all = [...ranked, early, ...inMemory].sort((a, b) => a.rank - b.rank).map(({ turns }) => turns)
  return [...new Map(all.map((turns) => [JSON.stringify(turns), turns])).values()]
}

/** Returns the places at which to reset a connection: before each statement and after each write. Those between two writes come first. */
export function interruptionsOf(
  statements: Statements,
): (Interruption & { readonly isBetweenWrites: boolean })[] {
  const first = statements.findIndex(isWrite)
  const last = statements.findLastIndex(isWrite)
  return statements
    .flatMap((one, statement) => [
      { statement, when: 'before' as const, isBetweenWrites: first < statement && statement <= last },
      ...(isWrite(one) ? [{ statement, when: 'after' as const, isBetweenWrites: false }] : []),
    ])
    .sort((a, b) => Number(b.isBetweenWrites) - Number(a.isBetweenWrites))
}
