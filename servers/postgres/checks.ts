import type { Check, RunView } from 'seedbed/check'
import * as rules from '../common/rules.js'
import type { ConfirmedRowsOptions } from '../common/rules.js'
import * as sql from '../common/sql-check.js'
import type { Dialect, SqlCheckOptions, SqlRow } from '../common/sql-check.js'
import { Database } from './database.js'

const dialect: Dialect = {
  word: 'postgres',
  quote: '"',
  databaseIn(process) {
    const { exports } = (process ?? {}) as { readonly exports?: unknown }
    return exports instanceof Database ? exports : undefined
  },
}

/**
 * Returns a check that fails if a query returns a row. Write a query that finds violations of a rule.
 *
 * @param name - in kebab case
 * @param query - a SELECT
 * @param message - returns the error text for the first row
 *
 * @example
 * ```ts
 * import { sqlCheck } from 'seedbed/postgres'
 * const placedOnce = sqlCheck(
 *   'placed-once',
 *   'SELECT reference, count(*) FROM orders GROUP BY reference HAVING count(*) > 1',
 *   ({ reference, count }) => `order ${reference} has been placed ${count} times`,
 * )
 * placedOnce.name // => 'placed-once'
 * ```
 * @public
 */
export function sqlCheck(
  name: string,
  query: string,
  message: (row: SqlRow) => string,
  options?: SqlCheckOptions,
): Check {
  return sql.sqlCheck(dialect, name, query, message, options)
}

/**
 * Runs a query in a database of the run and returns the rows, for your own checks at the end of a run. An open transaction is rolled back first.
 *
 * @param database - the node that runs the database. Default: the only database
 * @returns undefined while the database is down
 * @throws InputError when there are several databases and `database` is missing
 * @throws Error when PostgreSQL rejects the query
 * @public
 */
export function rowsOf(run: RunView, query: string, database?: string): readonly SqlRow[] | undefined {
  return sql.rowsOf(dialect, run, query, database)
}

/**
 * Returns a check that no two rows of a table have the same values in these columns.
 *
 * @example
 * ```ts
 * import { uniqueRows } from 'seedbed/postgres'
 * uniqueRows('users', 'email').name // => 'unique-users-email'
 * ```
 * @public
 */
export function uniqueRows(table: string, ...columns: readonly string[]): Check {
  return rules.uniqueRows(dialect, table, columns)
}

/**
 * Returns a check that a column, such as a stock or a balance, is never negative.
 *
 * @example
 * ```ts
 * import { neverNegative } from 'seedbed/postgres'
 * neverNegative('stock', 'pieces').name // => 'never-negative-stock-pieces'
 * ```
 * @public
 */
export function neverNegative(table: string, column: string): Check {
  return rules.neverNegative(dialect, table, column)
}

/**
 * Returns a check that the sum of a column stays the same, such as the money in all accounts.
 *
 * @example
 * ```ts
 * import { constantSum } from 'seedbed/postgres'
 * constantSum('accounts', 'balance', 300).name // => 'constant-sum-accounts-balance'
 * ```
 * @public
 */
export function constantSum(table: string, column: string, sum: number): Check {
  return rules.constantSum(dialect, table, column, sum)
}

/**
 * Returns a check that a table contains the row of each operation that its client saw succeed. An HTTP answer with a status from 400 on is no success.
 *
 * @example
 * ```ts
 * import { confirmedRows } from 'seedbed/postgres'
 * const kept = confirmedRows('orders', { column: 'reference', of: ({ input }) => input.order })
 * kept.name // => 'confirmed-rows-orders'
 * ```
 * @public
 */
export function confirmedRows<I = any>(table: string, options: ConfirmedRowsOptions<I>): Check {
  return rules.confirmedRows(dialect, table, options)
}
