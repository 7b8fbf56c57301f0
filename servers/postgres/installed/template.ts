import { InputError } from 'seedbed'
import { cachedTemplate, type Installation } from 'seedbed/server'
import { answerOf, message, messagesIn, query, type PostgresError } from '../protocol.js'
import type { Statements } from '../../common/migrations.js'
import { problemIn, type Statement, statementsIn } from '../script.js'
import { Cluster, defaults } from './cluster.js'
import { Connection } from './connection.js'
import { machine, PIDS } from './machine.js'
import { translated } from './translate.js'

/** The main database. Clients that name an unknown one get it as well. */
export const DATABASE = 'postgres'

/** The time at which the schema is created. */
const NOON = '2029-12-31T12:00:00.000Z'

/** The parameters of the connections that the gate itself uses. */
export const parametersOf = (id: number, database: string): Record<string, string> => ({
  user: 'postgres',
  database,
  client_min_messages: 'log',
  'seedbed.connection': String(id),
})

/**
 * Returns the folder with the files of a server after these statements. It is created once and kept in the project's cache folder.
 *
 * @throws InputError when PostgreSQL rejects a statement
 */
export function templateOf(installation: Installation, statements: readonly Statements[]): string {
  const key = [installation, defaults, machine, statements]
  return cachedTemplate(`postgres-${installation.version}`, key, (folder) => {
    for (const { field, sql } of statements) statementsIn(field, sql)
    const cluster = new Cluster(installation)
    try {
      if (statements.length === 0) {
        process.stderr.write(
          'postgres: creating the first database of this project, which takes a few seconds\n',
        )
        cluster.create()
      } else cluster.restore(templateOf(installation, []))
      cluster.startWith({})
      for (const file of ['0', 'clock', 'start']) cluster.write(file, timesOf(NOON, 0))
      cluster.write(PIDS, '{}')
      if (statements.length === 0) prepare(cluster)
      else runScripts(cluster, statements)
      // After SIGINT, the server writes everything to its files.
      if (!cluster.stop('SIGINT')) throw new Error('PostgreSQL did not stop after it had created the schema')
      cluster.saveTo(folder)
    } finally {
      cluster.delete()
    }
  })
}

/** Returns the content of a file that tells the database the time. Its size is always the same. */
export const timesOf = (date: string, uptime: number): string =>
  `${date} ${(uptime / 1000).toFixed(6).padStart(20, '0')}`

/** Replaces the functions that depend on the real machine, in all databases. */
function prepare(cluster: Cluster): void {
  const run = (database: string, statements: readonly string[]): void => {
    const connection = connected(cluster, database)
    for (const statement of statements) connection.rows(statement)
    connection.leave()
  }
  run('template1', machine)
  run('template1', [
    'DROP DATABASE postgres',
    `UPDATE pg_database SET datistemplate = false WHERE datname = 'template0'`,
    'DROP DATABASE template0',
    'CREATE DATABASE template0 IS_TEMPLATE true',
    'CREATE DATABASE postgres',
  ])
  run('postgres', ['VACUUM ANALYZE', 'CHECKPOINT'])
}

function runScripts(cluster: Cluster, scripts: readonly Statements[]): void {
  for (const [i, script] of scripts.entries()) {
    // Each script starts with default settings, and has random numbers of its own.
    const connection = connected(cluster, DATABASE)
    connection.rows(`SELECT pg_catalog.seedbed_setseed(${-1 / (i + 2)})`)
    const problem = problemIn(script, (statement) => attempt(connection, statement))
    if (problem !== undefined) throw new InputError(script.field, problem)
    connection.leave()
  }
  const connection = connected(cluster, DATABASE)
  connection.rows('CHECKPOINT')
  connection.leave()
}

function attempt(connection: Connection, { sql, rows }: Statement): PostgresError | undefined {
  connection.ask(messagesIn(query(translated(sql))).messages)
  if (connection.isCopying) {
    const bytes = Buffer.concat([message('d', Buffer.from(rows ?? '')), message('c')])
    connection.ask(messagesIn(bytes).messages)
  }
  return answerOf(connection.take()).error
}

/** Returns a new connection of the gate. */
export function connected(
  cluster: Cluster,
  database: string,
  pids = new Map<number, Connection>(),
): Connection {
  const connection = new Connection(0, pids)
  if (!connection.open(cluster.socket, parametersOf(0, database)) || connection.isClosed)
    throw new Error(`PostgreSQL accepts no connection: ${answerOf(connection.take()).error?.message}`)
  connection.take()
  return connection
}
