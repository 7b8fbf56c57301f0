import type { ServerHost } from 'seedbed/server'
import type { Database } from './database.js'
import type { Statements } from '../common/migrations.js'

/** Options that all editions of PostgreSQL support. */
export interface DatabaseOptions {
  readonly port: number
  readonly settings: Readonly<Record<string, string | number | boolean>>
  /** The server to replicate: a node and its port. */
  readonly primary?: { readonly node: string; readonly port: number }
}

/** A PostgreSQL that can run as a node. */
export interface Edition {
  /** Its name and version, such as `PostgreSQL 15.18`. */
  readonly name: string
  /**
   * Creates the files of a new database with these statements.
   *
   * @returns a function that starts a database with these files
   * @throws InputError when PostgreSQL rejects a statement
   */
  prepare(
    statements: readonly Statements[],
  ): (host: ServerHost, options: DatabaseOptions) => Database | Promise<Database>
}

/** Returns whether commits are confirmed before they are flushed. */
export const isAsynchronous = ({ settings }: DatabaseOptions): boolean =>
  /^(off|false|0|no)$/i.test(String(settings.synchronous_commit))
