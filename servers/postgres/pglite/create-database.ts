import crypto from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { catalog } from './catalog.js'
import { DataFiles, packed, type TemplateFile, unpacked } from './data-files.js'
import { Engine } from './engine.js'
import { mounted, pglite } from './package.js'
import { answerIn, query } from '../protocol.js'
import type { Statements } from '../../common/migrations.js'
import { problemIn } from '../script.js'

/**
 * Creates a database file in a separate process, because it needs much memory. The clock stands still and random bytes come from a fixed generator, so the
 * file is the same on every machine. Arguments: the file to write, and that of an empty database. The statements arrive on stdin as JSON. Without the
 * second argument, it writes an empty database.
 */
const [, , file, emptyFile] = process.argv
const NOON = Date.UTC(2030, 0, 1) - 12 * 3_600_000

let state = 1
function fill<T extends ArrayBufferView>(into: T): T {
  const bytes = new Uint8Array(into.buffer, into.byteOffset, into.byteLength)
  // The generator of Park and Miller.
  for (let i = 0; i < bytes.length; i++) bytes[i] = (state = (state * 48_271) % 2_147_483_647) >> 8
  return into
}

/** Removes the template databases. They are not needed, and each makes up a third of the files. */
const oneDatabase = [
  `UPDATE pg_database SET datistemplate = false, datallowconn = true WHERE datname LIKE 'template%'`,
  ...['DROP DATABASE template0', 'DROP DATABASE template1', 'VACUUM', 'CHECKPOINT'],
]

async function emptyDatabase(): Promise<readonly TemplateFile[]> {
  process.stderr.write('postgres: creating the first database of this project, which takes a few seconds\n')
  const files = new DataFiles()
  files.restore([], [])
  const fs = mounted(files, () => {})
  // PostgreSQL writes each new WAL segment in full, so they are small.
  const db = await pglite().PGlite.create({ fs, initDbStartParams: ['--wal-segsize=1'] })
  for (const statement of [...catalog, ...oneDatabase]) await db.exec(statement)
  return files.all()
}

async function create(): Promise<void> {
  const statements = JSON.parse(readFileSync(0, 'utf8')) as readonly Statements[]
  const template = unpacked(readFileSync(emptyFile))
  const engine = await Engine.create()
  const machine = { now: () => NOON, uptime: () => 0, fill, log: () => {} }
  engine.start({ machine, template, changes: [], safe: () => {}, settings: [] })
  for (const one of statements) {
    const message = runScript(engine, one)
    if (message !== undefined) return void process.stdout.write(JSON.stringify({ field: one.field, message }))
  }
  engine.ask(query('CHECKPOINT'))
  writeFileSync(file, packed(engine.allFiles()))
}

/** Runs a script. Returns the first error, or undefined. */
function runScript(engine: Engine, statements: Statements): string | undefined {
  const problem = problemIn(
    statements,
    ({ sql, rows }) =>
      answerIn((rows === undefined ? engine.ask(query(sql)) : engine.copy(sql, Buffer.from(rows))).answers)
        .error,
  )
  // The next script starts with default settings.
  engine.ask(query('RESET SESSION AUTHORIZATION; RESET ALL'))
  return problem
}

Date.now = () => NOON
performance.now = () => 0
crypto.randomFillSync = fill
if (emptyFile === undefined) writeFileSync(file, packed(await emptyDatabase()))
else await create()
// PGlite keeps Node alive.
process.exit()
