import { existsSync } from 'node:fs'

/** Whether better-sqlite3 is installed. It is no dependency, because its installation runs a compiler. */
export const hasBetterSqlite = existsSync(new URL('../../../node_modules/better-sqlite3', import.meta.url))

if (!hasBetterSqlite)
  console.warn(
    'skipped: tests of better-sqlite3; run npm install --no-save --ignore-scripts better-sqlite3@13',
  )
