import { InputError } from 'seedbed'
import { cachedTemplate } from 'seedbed/server'
import type { Statements } from '../common/migrations.js'
import { attempt, ordinaryAccount } from './accounts.js'
import type { Connection } from './connection.js'
import { functionsFor } from './functions.js'
import type { Edition } from './installation.js'
import { ARGUMENTS, RealServer } from './real-server.js'
import { runScript } from './script.js'
import type { Settings } from './settings.js'
import { quoted } from './sql.js'

/** Everything that the first files of a server depend on, besides its edition. */
export interface Contents {
  readonly database: string
  readonly scripts: readonly Statements[]
  readonly settings: Settings
}

/** The time at which the schema is created: noon of 31 December 2029, in seconds. */
const NOON = 1_893_412_800

/** Selects the databases of programs by a column with their name. */
export const ofPrograms = (column: string): string =>
  `${column} NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`

/**
 * Returns the folder with the files of a server after its scripts. It is created once and kept in the project's cache folder.
 *
 * @throws InputError when the server rejects a statement or a setting
 */
export function templateOf(edition: Edition, contents: Contents): string {
  const { lower_case_table_names: lowerCase } = contents.settings
  const first: Settings = lowerCase === undefined ? {} : { lower_case_table_names: lowerCase }
  const functions = functionsFor(edition)
  const account = ordinaryAccount(edition.isMariaDb)
  const built = (key: unknown, build: (server: RealServer) => void): string =>
    cachedTemplate(`mysql-${edition.version}`, [edition, ARGUMENTS, functions, account, key], (folder) => {
      const server = new RealServer(edition)
      try {
        build(server)
        server.shutDownTo(folder)
      } finally {
        server.delete()
      }
    })
  const empty = (): string =>
    built(first, (server) => {
      process.stderr.write('mysql: creating the first database of this project, which takes a few seconds\n')
      server.create(first)
      server.startWith(first)
      for (const sql of functions) server.control.rows(sql)
      for (const sql of account) attempt(server.control, sql)
    })
  return built(contents, (server) => {
    server.restore(empty())
    try {
      server.startWith(contents.settings)
    } catch (error) {
      if (Object.keys(contents.settings).length === 0) throw error
      throw new InputError('mysql.settings', (error as Error).message)
    }
    createDatabase(server, contents.database, contents.scripts)
    analyze(server.control)
  })
}

/** Creates a database and runs scripts in it. Each script starts with default settings. */
export function createDatabase(server: RealServer, name: string, scripts: readonly Statements[]): void {
  server.control.rows(`CREATE DATABASE IF NOT EXISTS ${quoted(name)}`)
  for (const [i, script] of scripts.entries()) {
    const connection = server.connect()
    connection.rows(
      `USE ${quoted(name)}; SET timestamp = ${NOON + i}, pseudo_thread_id = 0, rand_seed1 = ${7_654_321 * (i + 1)}, rand_seed2 = 123456789`,
    )
    runScript(connection, script)
    connection.rows('COMMIT; UNLOCK TABLES')
    server.disconnect(connection)
  }
}

/** Stores the statistics of all tables. The server would otherwise do so at a time of its choice. */
export function analyze(connection: Connection): void {
  const tables = connection.rows(
    `SELECT table_schema AS db, table_name AS name FROM information_schema.tables WHERE table_type = 'BASE TABLE' AND ${ofPrograms('table_schema')}`,
  )
  if (tables.length > 0)
    connection.rows(`ANALYZE TABLE ${tables.map(({ db, name }) => `${quoted(db!)}.${quoted(name!)}`).join()}`)
}
