import type { Connection } from './connection.js'
import { SLEEP_LOCK } from './clock.js'

/** Holds the lock for which backends wait while they sleep. Each database has its own locks, so each needs a connection of the gate. */
export class Sleepers {
  private readonly holders = new Map<string, Connection>()

  /** @param connect - opens a connection to a database */
  constructor(private readonly connect: (database: string) => Connection) {}

  hold(database: string): void {
    if (this.holders.has(database)) return
    const holder = this.connect(database)
    holder.rows(`SELECT pg_catalog.pg_advisory_lock(${SLEEP_LOCK})`)
    this.holders.set(database, holder)
  }

  /** Closes the connections to all other databases, because those could not be dropped otherwise. */
  keep(databases: ReadonlySet<string>): void {
    for (const [database, holder] of this.holders) {
      if (databases.has(database)) continue
      holder.leave()
      this.holders.delete(database)
    }
  }
}
