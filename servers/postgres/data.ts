import { InputError } from 'seedbed'
import type { DataTables, ServerData } from 'seedbed/server'
import type { DataColumn, DataEdit } from '../../src/hosting/server/server-data.js'
import { columnOf } from '../common/sql-columns.js'
import { type Database, type DirectAccess, LockedError } from './database.js'
import { statementReader } from './statements.js'
import { type Content, Tables } from './tables.js'

/** The content of each table, by name. */
type Saved = ReadonlyMap<string, Content>

/** The process of a database node. */
interface Node {
  readonly exports?: Database
}

/** The tables of all databases of a server. */
class AllTables {
  private readonly databases = new Map<string, Tables>()
  /** The first database that had a table. The tables of the others are named `database/table`. */
  private main: string | undefined
  /** The activity of the clients at the last reading. */
  private seen: number | undefined
  private saved: Saved = new Map()
  private rows: DataTables | undefined

  constructor(private readonly access: DirectAccess) {}

  prepare(firstId: number): void {
    this.unlocked(() => {
      this.refresh()
      let next = firstId
      for (const tables of this.databases.values()) next = tables.moveSequences(next)
    })
  }

  save(): Saved {
    this.unlocked(() => this.refresh())
    return this.saved
  }

  tables(): DataTables {
    const saved = this.save()
    return (this.rows ??= Object.fromEntries(Array.from(saved, ([name, { rows }]) => [name, rows])))
  }

  restore(saved: Saved): void {
    // A transaction that stayed open would bring its changes into the restored data.
    this.access.rollBack(false)
    this.unlocked(() => {
      this.refresh()
      for (const [database, tables] of this.databases)
        tables.restore((name) => saved.get(this.nameOf(database, name)))
      this.collect()
    })
    this.access.written()
  }

  columns(): Record<string, DataColumn[]> {
    const all: Record<string, DataColumn[]> = {}
    this.unlocked(() => {
      this.refresh()
      for (const [database, { columns }] of this.databases)
        for (const row of columns)
          (all[this.nameOf(database, row.tab!)] ??= []).push(
            columnOf({ ...row, parent: row.parent && this.nameOf(database, row.parent) }),
          )
    })
    return all
  }

  edit(edit: DataEdit): boolean {
    this.save()
    for (const [database, tables] of this.databases) {
      const [table] = tables.contents.find(([name]) => this.nameOf(database, name) === edit.table) ?? []
      if (table === undefined) continue
      try {
        tables.edit({ ...edit, table })
      } catch {
        return false
      }
      this.seen = undefined
      this.access.written()
      return true
    }
    return false
  }

  private refresh(): void {
    const { access, databases } = this
    if (this.seen === access.activity()) return
    const names = access.databases()
    for (const name of databases.keys()) if (!names.includes(name)) databases.delete(name)
    for (const name of names) {
      const tables = databases.get(name) ?? new Tables((sql) => access.run(name, sql))
      databases.set(name, tables)
      tables.refresh()
      if (this.main === undefined && tables.contents.length > 0) this.main = name
    }
    this.collect()
    this.seen = access.activity()
  }

  private collect(): void {
    const all = [...this.databases].flatMap(([database, { contents }]) =>
      contents.map(([name, content]) => [this.nameOf(database, name), content] as const),
    )
    if (all.length === this.saved.size && all.every(([name, content]) => this.saved.get(name) === content))
      return
    this.saved = new Map(all)
    this.rows = undefined
  }

  private nameOf(database: string, table: string): string {
    return database === this.main ? table : `${database}/${table}`
  }

  /** Calls `act`. If a client holds a lock that it needs, the transactions of the clients end and it is called again. */
  private unlocked(act: () => void): void {
    for (const isLast of [false, true])
      try {
        return act()
      } catch (error) {
        if (!(error instanceof LockedError)) throw error
        if (isLast) throw new InputError('postgres', `cannot read or restore the tables: ${error.message}`)
        this.access.rollBack(true)
      }
  }
}

const known = new WeakMap<Database, AllTables>()

/** Returns undefined for a replica: it gets its data from its primary. */
function tablesOf({ exports: database }: Node): AllTables | undefined {
  if (database === undefined) throw new Error('PostgreSQL has not started yet')
  if (database.isReplica) return undefined
  if (!known.has(database)) known.set(database, new AllTables(database.directAccess()))
  return known.get(database)
}

const NONE: DataTables = {}

/** The statements and tables of PostgreSQL, for `seedbed races`. */
export const postgresData: ServerData<Node, Saved> = {
  statements: statementReader,
  prepare: (node, firstId) => tablesOf(node)?.prepare(firstId),
  tables: (node) => tablesOf(node)?.tables() ?? NONE,
  save: (node) => tablesOf(node)?.save() ?? new Map(),
  restore: (node, saved) => tablesOf(node)?.restore(saved),
  columns: (node) => tablesOf(node)?.columns() ?? {},
  edit: (node, edit) => tablesOf(node)?.edit(edit) ?? false,
}
