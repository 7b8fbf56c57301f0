export { mysql, type MysqlOptions } from './mysql.js'
export { confirmedRows, constantSum, neverNegative, rowsOf, sqlCheck, uniqueRows } from './checks.js'
export type { ConfirmedRowsOptions } from '../common/rules.js'
export type { SqlCheckOptions, SqlRow } from '../common/sql-check.js'
