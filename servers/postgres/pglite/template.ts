import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import path from 'node:path'
import { InputError } from 'seedbed'
import { cachedTemplate } from 'seedbed/server'
import { catalog } from './catalog.js'
import { type TemplateFile, unpacked } from './data-files.js'
import { pgliteVersion } from './package.js'
import type { Statements } from '../../common/migrations.js'
import { statementsIn } from '../script.js'

/** The version of the files of a new database. Cached databases of other versions are not used. */
const FORMAT = 3

/** The longest real time for creating a database, ms. */
const CREATION_MS = 600_000

/** The name of the file with a packed database. */
const FILE = 'database'

const known = new Map<string, readonly TemplateFile[]>()

/**
 * Returns the files of a new database after these statements. They are created once and kept in the project's cache folder.
 *
 * @throws InputError when PostgreSQL rejects a statement or PGlite is not installed
 */
export function templateOf(statements: readonly Statements[]): readonly TemplateFile[] {
  const name = `pglite-${pgliteVersion()}-${FORMAT}`
  for (const { field, sql } of statements) statementsIn(field, sql)
  const folder = cachedTemplate(name, [catalog, statements], (own) => {
    // All schemas begin with the same empty database.
    const empty = cachedTemplate(name, catalog, (first) => create([path.join(first, FILE)], []))
    create([path.join(own, FILE), path.join(empty, FILE)], statements)
  })
  const files = known.get(folder) ?? unpacked(readFileSync(path.join(folder, FILE)))
  known.set(folder, files)
  return files
}

/** @param files - the arguments of `create-database.ts` */
function create(files: readonly string[], statements: readonly Statements[]): void {
  const manifest = createRequire(import.meta.url).resolve('seedbed/package.json')
  const program = path.join(path.dirname(manifest), 'dist/postgres/pglite/create-database.js')
  // The process runs for a few seconds only, so optimizing its code would take longer than it saves.
  const given = ['--liftoff-only', program, ...files]
  const { status, stdout, error } = spawnSync(process.execPath, given, {
    input: JSON.stringify(statements),
    stdio: ['pipe', 'pipe', 'inherit'],
    encoding: 'utf8',
    timeout: CREATION_MS,
    killSignal: 'SIGKILL',
  })
  if (error !== undefined && 'code' in error && error.code === 'ETIMEDOUT')
    throw new Error('postgres: the database was not created within ten minutes')
  if (stdout !== '') {
    const { field, message } = JSON.parse(stdout) as { readonly field: string; readonly message: string }
    throw new InputError(field, message)
  }
  if (status !== 0)
    throw new Error(`postgres: the database could not be created: the process exited with code ${status}`)
}
