import { footprintOf } from './sql/footprint.js'
import { withSqlValues } from './sql/tokens.js'

/** A table that an SQL statement reads or writes. @public */
export interface TableAccess {
  /** The name in lower case, without its schema. */
  readonly table: string
  readonly kind: 'read' | 'update' | 'insert' | 'delete'
  /** The constants that identify the rows: those after `WHERE`, or all values of new rows. */
  readonly constants: ReadonlySet<string>
}

/**
 * Returns the tables that an SQL statement reads and writes. It knows no schema, so it does not see through views and triggers.
 *
 * @param values - the values of the parameters `$1`, `$2` and so on
 *
 * @example
 * ```ts
 * import { tablesUsedBy } from 'seedbed/server'
 * const [{ kind, table, constants }] = tablesUsedBy('DELETE FROM orders WHERE id = $1', ['o-1'])
 * const words = [kind, table, ...constants]
 * words // => ['delete', 'orders', 'o-1']
 * ```
 * @public
 */
export function tablesUsedBy(sql: string, values: readonly (string | null)[] = []): readonly TableAccess[] {
  return footprintOf(withSqlValues(sql, values))
}
