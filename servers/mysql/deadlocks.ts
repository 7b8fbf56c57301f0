import type { Client } from './client.js'
import type { RealServer } from './real-server.js'
import { literal } from './sql.js'
import type { Statement } from './statement.js'
import type { Wait } from './waits.js'

/** A statement that waits for a lock. */
interface Waiter {
  readonly client: Client
  readonly statement: Statement
  readonly wait?: Wait
}

/** Matches an INSERT of one row. The first group is its table. */
const ONE_ROW =
  /^insert (?:ignore )?into (?:\w+\.)?(\w+) ?(?:\([^()]*\) ?)?values? ?\((?:[^()]|\([^()]*\))*\)$/

/** Returns statements that wait for each other in a cycle. It prefers a short one with the youngest statement. */
export function cycleIn<T extends Waiter>(waiters: readonly T[]): T[] | undefined {
  for (const start of [...waiters].reverse()) {
    const paths = new Map([[start, [start]]])
    // The loop also visits the paths that it adds.
    for (const [{ wait }, path] of paths)
      for (const next of waiters.filter(({ client }) => wait!.blockers.includes(client.connection.id))) {
        if (next === start) return path
        if (!paths.has(next)) paths.set(next, [...path, next])
      }
  }
  return undefined
}

/**
 * Sorts statements so that the last one is the victim of their deadlock. Among equally light transactions, InnoDB chooses the one that has closed the cycle.
 *
 * @param waiters - oldest first
 */
export function heaviestFirst<T extends Waiter>(waiters: readonly T[]): T[] {
  const measure = waiters.some(({ client }) => client.wasWoken) ? 'changes' : 'weight'
  return [...waiters].sort((a, b) => b.wait!.transaction![measure] - a.wait!.transaction![measure])
}

/**
 * Returns inserts of one key that wait for the end of a transaction, heaviest first. In InnoDB they all get their shared lock at once. Then all fail, or only the
 * heaviest survives their deadlock.
 *
 * @param waiters - the statements that wait for this transaction
 * @param end - the code of the statement that ends it
 */
export function rivalsIn<T extends Waiter>(waiters: readonly T[], end: string, server: RealServer): T[] {
  const lockOf = ({ wait }: T) => wait!.transaction!.wanted!
  const tableOf = (one: T): string => lockOf(one).table.replace(/`| \/\*.*/g, '')
  const inserts = waiters.filter((one) => {
    const { mode, index = '' } = lockOf(one)
    const sharesGap = end === 'rollback' || (end === 'commit' && /^`?PRIMARY`?$/.test(index))
    const table = one.statement.isAtomic ? ONE_ROW.exec(one.statement.code)?.[1] : undefined
    // The check of a foreign key also waits for a shared lock, but in the table of the parent.
    return mode === 'S' && sharesGap && tableOf(one).toLowerCase().endsWith(`.${table}`)
  })
  const recordOf = (one: T): string => `${lockOf(one).place} ${lockOf(one).records[0]}`
  const group = inserts
    .map((one) => inserts.filter((other) => recordOf(other) === recordOf(one)))
    .find(({ length }) => length > 1)
  return group === undefined || isOwnParent(tableOf(group[0]), server) ? [] : heaviestFirst(group)
}

function isOwnParent(table: string, { control, edition }: RealServer): boolean {
  const keys = `information_schema.innodb_${edition.isMariaDb ? 'sys_' : ''}foreign`
  const name = literal(table.replace('.', '/'))
  return control.rows(`SELECT 1 FROM ${keys} WHERE for_name = ref_name AND for_name = ${name}`).length > 0
}
