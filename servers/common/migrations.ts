import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import path from 'node:path'
import { InputError } from 'seedbed'
import { option, type ServerOption } from 'seedbed/server'
import { decodeText } from '../../src/engine/input/decode-text.js'

/** SQL that runs in a new database, and the option that contains it. */
export interface Statements {
  readonly field: string
  readonly sql: string
}

type Scripts = string | URL | readonly (string | URL)[]

/** The options `schema` and `seedData`. */
export const sqlOption: ServerOption<Scripts | undefined> = option.other(
  undefined,
  'SQL or the path of a file with it',
  (given) => [given].flat().every((sql) => typeof sql === 'string' || sql instanceof URL),
)

/** Matches the path of a file with SQL, or of a folder. */
const PATH = /^\S+\.sql$|^(\.{1,2}\/|\/(?!\*)|[a-z]:\\)[^\n;]*$/i
/** Matches the names of files that undo a migration. */
const UNDOES = /(^|[._-])(down|undo|rollback)(\.[^.]+)?\.sql$|^U\d.*__/
/** Matches the part of a file that undoes it, as dbmate, goose, sql-migrate and node-pg-migrate mark it. */
const DOWN = /^--\s*(migrate:down|\+(goose|migrate) down|down migration)\b[^]*/im

/**
 * Returns the scripts that an option gives as text, as files, or as folders of migrations.
 *
 * @param locate - returns the absolute path of a file
 * @throws InputError when a path does not exist, or a folder has no SQL
 */
export function scriptsOf(
  field: string,
  given: Scripts,
  locate: (file: string | URL) => string,
): Statements[] {
  return [given].flat().flatMap((one): Statements[] => {
    if (typeof one === 'string' && !PATH.test(one)) return [{ field, sql: one }]
    const found = locate(one)
    if (!statSync(found).isDirectory())
      return [
        { field: Array.isArray(given) ? `${field} (${path.basename(found)})` : field, sql: textOf(found) },
      ]
    const files = migrationsIn(found)
    if (files.length === 0) throw new InputError(field, `the folder ${found} contains no .sql file`)
    return files.map((file) => ({
      field: `${field} (${file})`,
      sql: textOf(path.join(found, file)).replace(DOWN, ''),
    }))
  })
}

const textOf = (file: string): string => decodeText(readFileSync(file), file)

/** Returns the migrations of a folder in the order of their numbers. Some tools give each its own folder. */
function migrationsIn(folder: string): string[] {
  const padded = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, '0'))
  return readdirSync(folder)
    .sort((a, b) => (padded(a) < padded(b) ? -1 : 1))
    .flatMap((name) => (name.endsWith('.sql') ? [name] : [`${name}/migration.sql`, `${name}/up.sql`]))
    .filter((file) => !UNDOES.test(file) && existsSync(path.join(folder, file)))
}
