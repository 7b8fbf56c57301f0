import type { Answer } from '../protocol.js'
import { DATABASE } from './template.js'

/** Selects the database for a login. Programs run with their own settings, so a name that has never existed stands for the main database. */
export class Databases {
  private readonly seen = new Set<string>()

  constructor(private readonly rows: (sql: string) => Answer['rows']) {}

  /** Remembers the names of the present databases. Call it before one may be dropped or renamed. */
  look(): void {
    for (const { datname } of this.rows('SELECT datname FROM pg_catalog.pg_database')) this.seen.add(datname!)
  }

  /** Returns the name to log in with. PostgreSQL rejects that of a dropped database. */
  for(name: string): string {
    if (!this.seen.has(name)) this.look()
    return this.seen.has(name) ? name : DATABASE
  }
}
