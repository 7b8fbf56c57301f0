/** SQL with which `seedbed races` reads the constraints of tables, and changes rows. */
import type { DataColumn, DataEdit } from '../../src/hosting/server/server-data.js'
import { columnOf } from '../common/sql-columns.js'
import type { Connection } from './connection.js'
import { literal, quoted } from './sql.js'

/** Returns the columns of a table, and the names of referenced tables in lower case. */
export function columnsOf(connection: Connection, database: string, table: string): DataColumn[] {
  const own = `table_schema = ${literal(database)} AND table_name = ${literal(table)}`
  const keys =
    connection.rows(`SELECT column_name AS name, LOWER(referenced_table_name) AS parent, referenced_column_name AS parentColumn
    FROM information_schema.key_column_usage WHERE ${own} AND referenced_table_name IS NOT NULL ORDER BY constraint_name`)
  // MySQL and MariaDB list checks in different ways, but show them alike.
  const [{ 'Create Table': definition }] = connection.rows(
    `SHOW CREATE TABLE ${quoted(database)}.${quoted(table)}`,
  )
  const checks = [...definition!.matchAll(/ CHECK (.*)/g)].map(([, check]) => check)
  const columns =
    connection.rows(`SELECT column_name AS name, column_type AS type, IF(is_nullable = 'YES', 't', 'f') AS isNullable,
      IF(column_default IS NOT NULL AND column_default <> 'NULL' OR extra LIKE '%auto_increment%', 't', 'f') AS hasDefault
    FROM information_schema.columns WHERE ${own} AND extra NOT REGEXP '(virtual|stored) generated' ORDER BY ordinal_position`)
  return columns.map((row) => {
    const isOwn = (check: string): boolean =>
      check.match(/`[^`]+`/g)?.every((name) => name === quoted(row.name!)) === true
    const key = keys.find(({ name }) => name === row.name) ?? { parent: null }
    return columnOf({ ...row, ...key, rules: [row.type, ...checks.filter(isOwn)].join('\n') })
  })
}

function valueOf(value: unknown): string {
  if (typeof value === 'string')
    return literal(value.replace(/^(\d{4}-\d\d-\d\d)T([\d:]{8})[.\d]*Z$/, '$1 $2'))
  return typeof value === 'object' && value !== null ? literal(JSON.stringify(value)) : JSON.stringify(value)
}

/** @param table - its quoted name */
export function editSql(table: string, { values, where }: DataEdit): string {
  const pairs = (row: object): string[] =>
    Object.entries(row).map(([name, value]) => `${quoted(name)} = ${valueOf(value)}`)
  if (where !== undefined)
    return `UPDATE ${table} SET ${pairs(values).join()} WHERE ${pairs(where).join(' AND ')}`
  return `INSERT INTO ${table} (${Object.keys(values).map(quoted).join()}) VALUES (${Object.values(values).map(valueOf).join()})`
}
