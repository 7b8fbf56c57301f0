import { type Analysis, analyseSql } from './analyse.js'
import { unquoted, withSqlValues } from './tokens.js'

/** A table that a statement reads or writes. */
export interface Access {
  readonly table: string
  readonly kind: 'read' | 'update' | 'insert' | 'delete'
  /** The constants that identify its rows: those after `WHERE`, or all values of new rows. */
  readonly constants: ReadonlySet<string>
  /** Whether an update computes the new value from the current one, as in `SET n = n - 1`. */
  readonly isRelative?: boolean
}

/** A statement that a database has answered, as it notes it. */
export interface NotedStatement {
  /** The node that sent it. */
  readonly by: string
  readonly connection: number
  readonly sql: string
  /** The values of its parameters. */
  readonly values: readonly (string | null)[]
  /** Whether a transaction is open afterwards. */
  readonly isOpen: boolean
  readonly rows?: readonly Readonly<Record<string, string | null>>[]
  readonly done?: string
  readonly error?: string
  /** The other connections of the deadlock that has ended it, if the database knows them. */
  readonly cycle?: readonly number[]
}

/** Returns the SQL of a statement on one line, with the values of its parameters. */
export const sqlOf = ({ sql, values }: NotedStatement): string => withSqlValues(sql, values)

/** Returns the tables that statements read and write, the reads of each statement first. Subqueries count as reads. */
export const footprintOf = (sql: string): readonly Access[] => analyseSql(sql).flatMap(accessesOf)

function accessesOf({ tokens, tables }: Analysis): Access[] {
  const where = tokens.includes('where') ? tokens.indexOf('where') : tokens.length
  const telling = tables.some(({ kind }) => kind === 'insert') ? tokens : tokens.slice(where)
  const constants = new Set(
    telling
      .filter((token) => /^(e?'|[\d.]*\d$)/i.test(token))
      .map((token) => unquoted(token.replace(/^e/i, ''))),
  )
  const isRelative = tokens.some((token, i) => token === '=' && i < where && repeatsColumn(tokens, i))
  const all = tables.flatMap(({ name, kind }): Access | [] => {
    const table = name.at(-1)!.toLowerCase()
    return kind === 'lock' ? [] : { table, kind, constants, ...(kind !== 'read' && { isRelative }) }
  })
  return [...all.filter(({ kind }) => kind === 'read'), ...all.filter(({ kind }) => kind !== 'read')]
}

/** Returns whether the `=` at a position is that of an assignment whose value begins with its column. */
function repeatsColumn(tokens: readonly string[], at: number): boolean {
  const start = tokens[at - 2] === '.' ? at - 4 : at - 2
  let next = at + 1
  while (tokens[next] === '(' || tokens[next + 1] === '.') next += tokens[next] === '(' ? 1 : 2
  const isOwn = tokens[next - 2] !== 'excluded' && unquoted(tokens[next] ?? '') === unquoted(tokens[at - 1])
  return /^(set|update|,)$/.test(tokens[start]) && isOwn
}
