import type { SqlRow } from '../../common/sql-check.js'
import { LockedError } from '../database.js'
import type { Cluster } from './cluster.js'
import type { Connection } from './connection.js'
import { connected, DATABASE } from './template.js'

/** The connections through which the data of each database is read and restored. They are opened when they are first needed. */
export class OwnConnections {
  private readonly open = new Map<string, Connection>()
  private names: readonly string[] | undefined

  /** @param pids - the connections by real process id */
  constructor(
    private readonly cluster: Cluster,
    private readonly pids: Map<number, Connection>,
  ) {}

  /** The names of the databases, the oldest first. */
  get databases(): readonly string[] {
    const sql =
      'SELECT datname FROM pg_catalog.pg_database WHERE datallowconn AND NOT datistemplate ORDER BY oid'
    return (this.names ??= this.run(DATABASE, sql).map(({ datname }) => datname!))
  }

  /** @throws LockedError instead of waiting for a lock */
  run(database: string, sql: string): readonly SqlRow[] {
    const connection = this.open.get(database) ?? connected(this.cluster, database, this.pids)
    this.open.set(database, connection)
    let locked: string | undefined
    try {
      return connection.rows(sql, () => {
        if (locked === undefined) this.cluster.signal(connection.pid, 'SIGINT')
        locked = connection.wait!.on
      })
    } catch (error) {
      if (!connection.isClosed) connection.rows('ROLLBACK')
      throw locked === undefined ? error : new LockedError(`a client has locked ${locked}`)
    }
  }

  /** Closes them, because a database with a connection cannot be dropped or copied. */
  close(): void {
    for (const connection of this.open.values()) connection.leave()
    this.open.clear()
    this.names = undefined
  }
}
