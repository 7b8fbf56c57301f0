/** SQL with which `seedbed races` reads the constraints of tables, and changes rows. */
import type { DataEdit } from '../../src/hosting/server/server-data.js'
import { literal } from './protocol.js'

const nameOf = (relation: string): string =>
  `(SELECT CASE nspname WHEN 'public' THEN '' ELSE nspname || '.' END FROM pg_catalog.pg_namespace WHERE oid = ${relation}.relnamespace) || ${relation}.relname`

/** Selects the columns of the tables `c` with a condition, for `columnOf`. The field `tab` names the table. */
export const columnsSql = (condition: string): string => `SELECT ${nameOf('c')} AS tab, a.attname AS name,
    CASE WHEN e.labels IS NULL THEN format_type(CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.oid END, a.atttypmod)
      WHEN t.typelem = 0 THEN 'enum' ELSE 'enum[]' END AS type,
    NOT a.attnotnull AS "isNullable", a.atthasdef OR a.attidentity <> '' AS "hasDefault",
    coalesce('enum(' || e.labels, (SELECT string_agg(pg_get_constraintdef(oid), E'\\n' ORDER BY conname) FROM pg_catalog.pg_constraint
      WHERE contype = 'c' AND (conrelid = c.oid AND conkey = ARRAY[a.attnum] OR contypid = t.oid))) AS rules,
    k.parent, k.attname AS "parentColumn"
  FROM pg_catalog.pg_class c JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
    JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
    CROSS JOIN LATERAL (SELECT string_agg(quote_literal(enumlabel), ',' ORDER BY enumsortorder) AS labels FROM pg_catalog.pg_enum
      WHERE enumtypid IN (t.oid, t.typelem)) e
    LEFT JOIN LATERAL (SELECT ${nameOf('p')} AS parent, b.attname FROM pg_catalog.pg_constraint f JOIN pg_catalog.pg_class p ON p.oid = f.confrelid
      JOIN pg_catalog.pg_attribute b ON b.attrelid = p.oid AND b.attnum = f.confkey[array_position(f.conkey, a.attnum)]
      WHERE f.contype = 'f' AND f.conrelid = c.oid ORDER BY f.conname LIMIT 1) k ON true
  WHERE ${condition} AND c.relkind IN ('r', 'p') AND NOT c.relispartition AND a.attgenerated = '' ORDER BY 1, a.attnum`

/** @param table - its quoted name */
export function editSql(table: string, { values, where }: DataEdit): string {
  const names = (row: object): string =>
    Object.keys(row)
      .map((name) => `"${name.replaceAll('"', '""')}"`)
      .join()
  // PostgreSQL itself converts JSON to the types of the columns.
  const select = (row: object): string =>
    `SELECT ${names(row)} FROM json_populate_record(NULL::${table}, ${literal(JSON.stringify(row))})`
  if (where !== undefined)
    return `UPDATE ${table} SET (${names(values)}) = (${select(values)}) WHERE (${names(where)}) = (${select(where)})`
  return `INSERT INTO ${table} ${names(values) === '' ? 'DEFAULT VALUES' : `(${names(values)}) ${select(values)}`}`
}
