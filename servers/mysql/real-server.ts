import { existsSync, rmSync } from 'node:fs'
import path from 'node:path'
import { InstalledServer, outsideHandlers } from 'seedbed/server'
import { Connection } from './connection.js'
import { NEVER } from './functions.js'
import type { Edition } from './installation.js'
import type { Login } from './requests.js'
import type { Settings } from './settings.js'

/** The default of `max_connections`, and the number of connections that the gate needs in addition. */
export const MOST_CONNECTIONS = 151
const OWN_CONNECTIONS = 10

/** Settings that users may change. */
const DEFAULTS = [
  '--character-set-server=utf8mb4',
  '--innodb-buffer-pool-size=32M',
  '--default-time-zone=+00:00',
]

/** Switches off the network, work in the background, and flushes. The gate finds deadlocks itself, in the list of all locks. */
const FIXED =
  `--skip-networking --skip-log-bin --sysdate-is-now --event-scheduler=OFF --local-infile=0 --thread-cache-size=0
  --innodb-deadlock-detect=0 --innodb-stats-auto-recalc=0 --innodb-stats-persistent-sample-pages=1000000
  --innodb-buffer-pool-load-at-startup=0 --innodb-buffer-pool-dump-at-shutdown=0 --loose-innodb-change-buffering=none --innodb-purge-threads=1
  --innodb-read-ahead-threshold=0   --innodb-flush-log-at-trx-commit=0 --innodb-doublewrite=0 --innodb-use-native-aio=0 --innodb-flush-method=nosync --innodb-fast-shutdown=0`.split(
    /\s+/,
  )
// MariaDB orders the ties of a sort by the addresses of the rows, if an intermediate result is in memory.
const OF_MARIADB =
  '--loose-big-tables=1 --tmp-memory-table-size=0 --innodb-status-output-locks=1 --innodb-log-file-size=4M --debug-no-sync --key-buffer-size=64K --aria-pagecache-buffer-size=2M'.split(
    ' ',
  )
const OF_MYSQL =
  '--innodb-parallel-read-threads=1 --innodb-ddl-threads=1 --innodb-redo-log-capacity=8M --mysqlx=0 --performance-schema-instrument=%=OFF --performance-schema-digests-size=0 --performance-schema-error-size=0 --tls-version= --auto-generate-certs=0 --information-schema-stats-expiry=0'.split(
    ' ',
  )

export const ARGUMENTS = [DEFAULTS, FIXED, OF_MARIADB, OF_MYSQL]

/** The process of MariaDB or MySQL, and the connections to it. */
export class RealServer extends InstalledServer {
  /** The connection for questions about the server and for `KILL`. */
  control!: Connection
  private readonly connections = new Set<Connection>()

  constructor(readonly edition: Edition) {
    super({ name: edition.name })
  }

  /** Creates the files of a new server. */
  create(settings: Settings): void {
    const { isMariaDb, folder, program, name } = this.edition
    if (!isMariaDb) return this.run(program, [...this.argumentsFor(settings), '--initialize-insecure'])
    const tool = ['.', '../bin', '../scripts']
      .map((one) => path.join(folder, one, 'mariadb-install-db'))
      .find(existsSync)
    if (tool === undefined) throw new Error(`${name} in ${folder} lacks the program mariadb-install-db`)
    this.run(tool, [
      ...this.argumentsFor(settings),
      '--auth-root-authentication-method=normal',
      '--skip-test-db',
    ])
  }

  startWith(settings: Settings): void {
    const isReady = (): boolean => {
      const connection = Connection.open(this.socket)
      if (connection !== undefined) this.connections.add((this.control = connection))
      return connection !== undefined
    }
    this.stop()
    // MySQL would take a killed server, which Node has not collected yet, for the owner of this file.
    outsideHandlers(() => rmSync(`${this.socket}.lock`, { force: true }))
    // The server closes its standard input, by which its end is noticed. So it gets a copy of it.
    const args = ['-c', 'exec "$0" "$@" 9<&0', this.edition.program, ...this.argumentsFor(settings)]
    this.start('/bin/sh', args, { isReady, env: { TZ: 'UTC' } })
    this.control.rows(this.withoutLimits)
  }

  /** The statement after which no time limit of a connection ends by the real clock. */
  get withoutLimits(): string {
    const own = this.edition.isMariaDb ? 'max_statement_time' : 'max_execution_time'
    return `SET SESSION innodb_lock_wait_timeout = ${NEVER}, lock_wait_timeout = ${NEVER}, wait_timeout = ${NEVER}, ${own} = 0`
  }

  connect(login?: Login): Connection {
    const connection = Connection.open(this.socket, login)
    if (connection === undefined) throw new Error(`${this.edition.name} has ended`)
    this.connections.add(connection)
    if (login === undefined) connection.rows(this.withoutLimits)
    return connection
  }

  disconnect(connection: Connection): void {
    this.connections.delete(connection)
    connection.close()
  }

  override stop(signal?: NodeJS.Signals): boolean {
    for (const connection of this.connections) this.disconnect(connection)
    return super.stop(signal)
  }

  /** Lets the server write everything to its files, and saves them as a template. */
  shutDownTo(folder: string): void {
    if (!this.stop('SIGTERM')) throw new Error(`${this.edition.name} did not shut down`)
    this.saveTo(folder)
  }

  private argumentsFor(settings: Settings): string[] {
    const { folder, data, socket } = this
    return [
      '--no-defaults',
      ...DEFAULTS,
      ...Object.entries(settings).map(([name, value]) => `--${name}=${value}`),
      ...FIXED,
      ...(this.edition.isMariaDb ? OF_MARIADB : OF_MYSQL),
      `--max-connections=${Number(settings.max_connections ?? MOST_CONNECTIONS) + OWN_CONNECTIONS}`,
      ...[`--datadir=${data}`, `--socket=${socket}`, `--tmpdir=${folder}`, `--pid-file=${folder}/server.pid`],
      `--secure-file-priv=${folder}`,
      ...(outsideHandlers(() => process.getuid!()) === 0 ? ['--user=root'] : []),
    ]
  }
}
