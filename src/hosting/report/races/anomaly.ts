import type { Access } from '../../server/checks/sql/footprint.js'
import { NO_ROW, type Statement, type Unit } from './units.js'

/** Two requests that disturbed each other. */
export interface Race {
  /** The request that used outdated data, and the one that changed the data meanwhile. */
  readonly units: readonly [victim: Unit, other: Unit]
  /** The name of the anomaly, and what happened. */
  readonly text: string
}

/** An access, with the statement that made it. */
interface StatementAccess extends Access {
  readonly by: Statement
}

const stepsOf = ({ statements }: Unit): readonly StatementAccess[] =>
  statements.flatMap((by) => by.accesses.map((access) => ({ ...access, by })))

const isWrite = ({ kind, by }: StatementAccess): boolean => kind !== 'read' && by.visible < Infinity

/** Returns whether two statements may concern the same row: they share a constant, or one of them names none. */
const concernSameRow = ({ constants: a }: Access, { constants: b }: Access): boolean =>
  a.size === 0 || b.size === 0 || [...a].some((constant) => b.has(constant))

/** A read of the victim, and a change of the other request that it did not see. */
interface Missed {
  readonly read: StatementAccess
  readonly change: StatementAccess
  /** The later steps of the victim. */
  readonly later: readonly StatementAccess[]
  /** Everything that the other request did. */
  readonly others: readonly StatementAccess[]
}

interface RaceAnomaly {
  readonly name: string
  readonly happened: (missed: Missed) => boolean
  /** Describes it. The victim is `a`. */
  readonly describe: (a: string, b: string, missed: Missed) => string
}

/** The anomalies that transactions can have, the most specific ones first. */
const anomalies: readonly RaceAnomaly[] = [
  {
    name: 'lost update',
    happened: ({ read, change, later }) =>
      change.kind === 'update' &&
      concernSameRow(read, change) &&
      overwrites(later, change).some(
        (write) => write.kind === 'update' && write.isRelative !== true && concernSameRow(write, change),
      ),
    describe: (a, b, { read }) => `${a} read ${read.table}, ${b} changed it, and ${a} overwrote the change`,
  },
  {
    name: 'outdated read',
    happened: ({ change, later }) =>
      change.kind !== 'insert' && overwrites(later, change).some((write) => concernSameRow(write, change)),
    describe: (a, b, { read }) =>
      `${a} read ${read.table}, ${b} changed it, and ${a} wrote as if nothing had changed`,
  },
  {
    name: 'phantom',
    happened: ({ change, later }) =>
      change.kind === 'insert' && later.some((step) => writesAfter(step, change)),
    describe: (a, b, { read }) =>
      `${b} added a row to ${read.table} after ${a} had looked for rows, and ${a} did not see it`,
  },
  {
    name: 'write skew',
    happened: ({ change, later, others }) =>
      later.some(
        (write) =>
          writesAfter(write, change) &&
          others.some(
            ({ kind, table, by }) => kind === 'read' && table === write.table && by.n < write.by.visible,
          ),
      ),
    describe: (a, b) => `${a} and ${b} each changed rows that the other one had read before`,
  },
  {
    name: 'read skew',
    happened: ({ read, change, later, others }) =>
      later.some(
        ({ kind, table, by }) =>
          kind === 'read' &&
          table !== read.table &&
          by.n > change.by.visible &&
          others.some(
            (write) => isWrite(write) && write.table === table && write.by.visible === change.by.visible,
          ),
      ),
    describe: (a, b, { read }) =>
      `${a} read ${read.table} before ${b} changed it, and another table that ${b} changed afterwards`,
  },
  {
    name: 'late commit',
    happened: ({ read, change, later }) =>
      change.kind === 'insert' &&
      change.by.n < read.by.n &&
      later.some(({ kind, table }) => kind === 'read' && table === read.table),
    describe: (a, b, { read }) =>
      `${b} had added a row to ${read.table} but not committed it when ${a} read the table, so ${a} did not see it`,
  },
]

/** Returns whether a step of the victim writes, and becomes visible after a change of the other request. */
const writesAfter = (step: StatementAccess, change: StatementAccess): boolean =>
  isWrite(step) && step.by.visible > change.by.visible

const overwrites = (later: readonly StatementAccess[], change: StatementAccess): readonly StatementAccess[] =>
  later.filter((step) => step.table === change.table && writesAfter(step, change))

/** Describes the deadlock with the other request that has ended a statement of the victim, if there is one. */
function deadlockOf(victim: Unit, other: Unit, [a, b]: readonly string[]): string | undefined {
  for (const failed of victim.statements) {
    const inCycle = other.statements.filter(({ session }) => failed.cycle.includes(session))
    const waiting = inCycle.find(({ n }) => n > failed.n)
    if (waiting === undefined) continue
    const lockedGap = ({ statements }: Unit, insert: Statement): boolean =>
      /^insert\b/i.test(insert.sql) &&
      statements.some(
        ({ n, sql, result }) =>
          n < insert.n &&
          result === NO_ROW &&
          /^(update|delete)\b|\bfor (update|share)\b|\bshare mode\b/i.test(sql),
      )
    const cause =
      lockedGap(victim, failed) && lockedGap(other, waiting)
        ? 'each locked the gap of a row that did not exist, and then waited for the other to insert there'
        : `waited for each other's locks${failed.cycle.length > 1 ? ', through further requests' : ''}`
    return `deadlock: ${a} and ${b} ${cause}; ${a} was rolled back`
  }
  return undefined
}

/** Returns what happened if the victim was rolled back or used outdated data because of the other request. */
function raceBetween(victim: Unit, other: Unit): string | undefined {
  const names = victim.client === other.client ? [victim.title, other.title] : [victim.client, other.client]
  const deadlock = deadlockOf(victim, other, names)
  if (deadlock !== undefined) return deadlock
  const own = stepsOf(victim)
  const others = stepsOf(other)
  const missed = own.flatMap((read): Missed[] => {
    if (read.kind !== 'read') return []
    const later = own.filter(({ by }) => by.n > read.by.n)
    return others
      .filter((step) => isWrite(step) && step.table === read.table && step.by.visible > read.by.n)
      .map((change) => ({ read, change, later, others }))
  })
  for (const { name, happened, describe: told } of anomalies) {
    const found = missed.find(happened)
    if (found !== undefined) return `${name}: ${told(names[0], names[1], found)}`
  }
  return undefined
}

/** The largest number of requests to compare. */
const MOST = 300

/**
 * Returns the race that explains a violation. If there are several, the last one is the most likely.
 *
 * @param isNamed - returns whether the violation names a request or something in a statement
 * @param message - the text of the violation
 */
export function raceIn(
  units: readonly Unit[],
  isNamed: (text: string) => boolean,
  message: string,
): Race | undefined {
  const last = units.slice(-MOST)
  const writers = last.filter(
    (unit) => stepsOf(unit).some(isWrite) || unit.statements.some(({ waited }) => waited !== undefined),
  )
  let best: (Race & { readonly score: number }) | undefined
  for (const victim of last)
    for (const other of writers) {
      if (victim === other || !overlap(victim, other)) continue
      const text = raceBetween(victim, other)
      if (text === undefined) continue
      const texts = [victim, other].map(({ title, statements }) =>
        [title, ...statements.map(({ sql }) => sql)].join(' '),
      )
      const isMeant = text.startsWith('deadlock') && /deadlock/i.test(message)
      const score = texts.filter(isNamed).length + (isMeant ? texts.length + 1 : 0)
      if (best === undefined || score >= best.score) best = { text, units: [victim, other], score }
    }
  return best
}

function overlap({ statements: a }: Unit, { statements: b }: Unit): boolean {
  return a[0].n < b.at(-1)!.n && b[0].n < a.at(-1)!.n
}
