/** A row, a document, or a key with its value. It contains only JSON values; dates are in ISO 8601. @public */
export type DataRow = Readonly<Record<string, unknown>>

/** The rows of a server, by the name of their table or collection. @public */
export type DataTables = Readonly<Record<string, readonly DataRow[]>>

/** A request to a server that reads or changes data, or ends a transaction. @public */
export interface DataStatement {
  /** The statement with its values, for people. */
  readonly text: string
  /** The tables that it may read, with the names of `ServerData.tables`. */
  readonly reads: readonly string[]
  /** The tables that it may change. */
  readonly writes: readonly string[]
  /** Whether it commits a transaction. Default: false. */
  readonly commits?: boolean
}

/**
 * Finds the first request in the bytes that a client has sent on one connection. Returns its size, or undefined if it is incomplete. The next call gets
 * the bytes after it. A request without `statement`, such as a login, is never held.
 *
 * @param bytes - one character per byte
 * @public
 */
export type StatementReader = (
  bytes: string,
) => { readonly size: number; readonly statement?: DataStatement } | undefined

/** A column of a table, with its constraints. @internal */
export interface DataColumn {
  readonly name: string
  readonly type: 'text' | 'integer' | 'number' | 'boolean' | 'time' | 'uuid' | 'json' | 'other'
  /** Whether it holds a list of such values. */
  readonly isList: boolean
  readonly isNullable: boolean
  /** Whether the server gives it a value. */
  readonly hasDefault: boolean
  /** The values of its enum, or the texts in its check. */
  readonly choices: readonly string[]
  readonly maxLength?: number | undefined
  readonly references?: { readonly table: string; readonly column: string } | undefined
}

/** A new row, or with `where` new values for the rows that have these cells. @internal */
export interface DataEdit {
  readonly table: string
  readonly values: DataRow
  readonly where?: DataRow | undefined
}

/**
 * Lets `seedbed races` hold the statements of a server, and read, save and restore its data. Functions that get the server run as events of its node,
 * between two trials. They finish synchronously.
 *
 * @typeParam P - the process that `create` has returned. The result of a `ServerProgram` is its field `exports`
 * @public
 */
export interface ServerData<P = any, Saved = any> {
  /** Returns the reader for a new connection. */
  statements(): StatementReader
  /** Runs once, before the first request. A server that counts ids upwards continues from `firstId` or above, so that new ids are recognised anywhere. */
  prepare?(server: P, firstId: number): void
  /** Returns all committed data. Return the same list, and the same rows, as long as they are unchanged: they are then not compared again. */
  tables(server: P): DataTables
  /** Returns the committed data in any form. */
  save(server: P): Saved
  /** Brings back saved data, in any order and any number of times. Clients keep their connections. Counters of ids do not go back. */
  restore(server: P, saved: Saved): void
  /** Returns the columns of each table. A server without a schema has none. @internal */
  columns?(server: P): Readonly<Record<string, readonly DataColumn[]>>
  /** Changes data under its constraints and triggers. Returns false if the server refuses that. @internal */
  edit?(server: P, edit: DataEdit): boolean
}
