/** A table that a statement reads or writes. */
export interface Access {
  readonly table: string
  readonly kind: 'read' | 'update' | 'insert' | 'delete'
  /** The constants that identify its rows: those after `WHERE`, or all values of new rows. */
  readonly constants: ReadonlySet<string>
  /** Whether an update computes the new value from the current one, as in `SET n = n - 1`. */
  readonly isRelative?: boolean
}

const NAME = '(?:only\\s+)?((?:"[^"]+"|`[^`]+`|[\\w$]+)(?:\\s*\\.\\s*(?:"[^"]+"|`[^`]+`|[\\w$]+))?)'
const READS = new RegExp(`\\b(?:from|join)\\s+${NAME}`, 'gi')
const WRITES = new RegExp(`\\b(update|insert\\s+(?:ignore\\s+)?into|delete\\s+from)\\s+${NAME}`, 'gi')
/** Parts that look like an access: row locks, `ON CONFLICT … DO UPDATE SET` and `ON DUPLICATE KEY UPDATE`. */
const OTHERS = /\bfor\s+(?:no\s+key\s+)?update\b|\bdo\s+update\s+set\b|\bkey\s+update\b/gi
const CONSTANTS = /'((?:[^']|'')*)'|\b\d+(?:\.\d+)?\b/g

const plainName = (name: string): string =>
  name.replace(/^.*\./, '').replace(/["`]/g, '').trim().toLowerCase()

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
export const sqlOf = ({ sql, values }: NotedStatement): string =>
  sql
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/\$(\d+)/g, (whole, n: string) => {
      const value = values[Number(n) - 1]
      return value === undefined ? whole : value === null ? 'NULL' : `'${value.replaceAll("'", "''")}'`
    })

/** Returns the tables that a statement reads and writes. Subqueries count as reads. */
export function footprintOf(sql: string): readonly Access[] {
  const condition = /\bwhere\b[^]*/i.exec(sql)?.[0] ?? ''
  const telling = /^\s*insert\b/i.test(sql) ? sql : condition
  const constants = new Set(Array.from(telling.matchAll(CONSTANTS), ([all, text]) => text ?? all))
  const text = sql.replace(/'(?:[^']|'')*'/g, "''").replace(OTHERS, '')
  const writes = Array.from(text.matchAll(WRITES), ([, verb, name]): Access => ({
    table: plainName(name),
    kind: verb.slice(0, 6).toLowerCase() as Access['kind'],
    constants,
    isRelative: /\bset\s[^]*?\b(\w+)`?\s*=\s*`?\1\b/i.test(text),
  }))
  const reads = Array.from(
    text.replace(/\bdelete\s+from\b/gi, 'delete').matchAll(READS),
    ([, name]): Access => ({
      table: plainName(name),
      kind: 'read',
      constants,
    }),
  )
  return [...reads, ...writes]
}
