import type { DataRow, DataTables, ServerData } from 'seedbed/server'
import type { DataColumn, DataEdit } from '../../src/hosting/server/server-data.js'
import type { SqlRow } from '../common/sql-check.js'
import { statementReader, tablesOf } from './access.js'
import { type Connection, SqlError } from './connection.js'
import type { Database } from './database.js'
import { columnsOf, editSql } from './edits.js'
import type { MysqlNode } from './node.js'
import { codeOf, literal, quoted } from './sql.js'
import { ofPrograms } from './template.js'

/** The rows of a table. */
interface Content {
  /** Each row as SQL, which loses nothing. */
  readonly texts: readonly string[]
  readonly rows: readonly DataRow[]
}

/** The content of each table, by its quoted name. */
type Saved = ReadonlyMap<string, Content>

interface Column {
  readonly name: string
  readonly type: string
  readonly isGenerated: boolean
  readonly counts: boolean
}

interface Table {
  readonly database: string
  /** Its name in statements and reports. */
  readonly name: string
  /** Its name in the catalog. */
  readonly stored: string
  readonly quoted: string
  readonly columns: Column[]
}

const EMPTY: Content = { texts: [], rows: [] }
const BINARY = /binary|blob|^bit|geom|point|linestring|polygon|vector/
const NUMBER = /int$|decimal|float|double|year/

/** The number of ids that each table has to itself. */
const RANGE = 100_000
/** The number of rows in one INSERT. */
const BATCH = 500

const COLUMNS = `SELECT c.table_schema AS db, c.table_name AS tab, column_name AS name, data_type AS type, extra AS extra
  FROM information_schema.columns c WHERE ${ofPrograms('c.table_schema')} ORDER BY 1, 2, ordinal_position`
const TABLES = `SELECT table_schema AS db, table_name AS tab FROM information_schema.tables WHERE table_type = 'BASE TABLE' AND ${ofPrograms('table_schema')}`
const TRIGGERS = `SELECT trigger_schema AS db, trigger_name AS name, event_object_table AS tab FROM information_schema.triggers
  WHERE ${ofPrograms('trigger_schema')} ORDER BY action_order`
const CASCADES = `SELECT table_name AS child, referenced_table_name AS parent FROM information_schema.referential_constraints
  WHERE ${ofPrograms('constraint_schema')} AND (update_rule IN ('CASCADE', 'SET NULL') OR delete_rule IN ('CASCADE', 'SET NULL'))`

const quotedIn = ({ db, tab }: SqlRow): string => `${quoted(db!)}.${quoted(tab!)}`

/** Reads and restores the tables of all databases. It reads only those that statements may have changed. */
class Tables {
  private tables: Table[] = []
  private triggers: SqlRow[] = []
  private cascades: SqlRow[] = []
  /** The names of the tables that clients have written; `*` stands for all. */
  private readonly written = new Set(['*'])
  private hasNewCatalog = true
  private saved: Saved = new Map()
  private rows: DataTables | undefined

  constructor(private readonly database: Database) {
    database.observe = (text) => {
      for (const table of tablesOf(text)?.writes ?? []) this.written.add(table)
      this.hasNewCatalog ||= /(^|; ?)(create|alter|drop|rename|call|execute)\b/.test(codeOf(text))
    }
  }

  /** Moves each counter that is large enough to a range of its own. */
  prepare(firstId: number): void {
    this.save()
    this.database.gate!.rollBack()
    const counting = this.tables.filter(({ columns }) =>
      columns.some(({ counts, type }) => counts && /^(big)?int$/.test(type)),
    )
    this.database.unlocked((connection) => {
      for (const [i, table] of counting.entries())
        connection.rows(`ALTER TABLE ${table.quoted} AUTO_INCREMENT = ${firstId + i * RANGE}`)
    })
  }

  save(): Saved {
    if (this.written.size > 0) this.database.unlocked((connection) => this.refresh(connection))
    return this.saved
  }

  byName(): DataTables {
    const saved = this.save()
    return (this.rows ??= Object.fromEntries(
      this.tables.map((table) => [this.nameOf(table), saved.get(table.quoted)!.rows]),
    ))
  }

  columns(): Record<string, DataColumn[]> {
    this.save()
    return this.database.unlocked((connection) =>
      Object.fromEntries(
        this.tables.map((one) => [this.nameOf(one), columnsOf(connection, one.database, one.stored)]),
      ),
    )
  }

  edit(edit: DataEdit): boolean {
    const table = this.tables.find((one) => this.nameOf(one) === edit.table)
    if (table === undefined) return false
    try {
      this.database.unlocked((connection) => connection.rows(editSql(table.quoted, edit)))
    } catch (error) {
      if (error instanceof SqlError) return false
      throw error
    }
    this.written.add(table.name)
    return true
  }

  private nameOf(table: Table): string {
    const isFirst = this.tables.find(({ name }) => name === table.name) === table
    return isFirst ? table.name : `${table.database}.${table.name}`
  }

  restore(saved: Saved): void {
    // A transaction that stayed open would bring its changes into the restored data.
    this.database.gate!.rollBack()
    const current = this.save()
    const wanted = new Map(this.tables.map((table) => [table.quoted, saved.get(table.quoted) ?? EMPTY]))
    const different = this.tables.filter((table) => current.get(table.quoted) !== wanted.get(table.quoted))
    this.database.unlocked((connection) => {
      for (const table of different) this.write(connection, table, wanted.get(table.quoted)!)
    })
    this.take(wanted)
  }

  private take(saved: Saved): void {
    if (
      saved.size === this.saved.size &&
      [...saved].every(([name, content]) => this.saved.get(name) === content)
    )
      return
    this.saved = saved
    this.rows = undefined
  }

  private refresh(connection: Connection): void {
    if (this.hasNewCatalog) this.readCatalog(connection)
    const names = new Set(this.written)
    // The loop also visits the names that it adds.
    for (const name of names)
      for (const { child, parent } of this.cascades)
        if (parent!.toLowerCase() === name) names.add(child!.toLowerCase())
    // A view or a trigger may change any table.
    const isPlain = (name: string): boolean =>
      this.tables.some((table) => table.name === name) &&
      !this.triggers.some(({ tab }) => tab!.toLowerCase() === name)
    const isAll = ![...names].every(isPlain)
    const contentOf = (table: Table): Content => {
      const known = this.saved.get(table.quoted)
      return known === undefined || isAll || names.has(table.name)
        ? read(connection, table, known ?? EMPTY)
        : known
    }
    this.take(new Map(this.tables.map((table) => [table.quoted, contentOf(table)])))
    // Open transactions may commit their changes later.
    if (!this.database.gate!.isIdle) return
    this.written.clear()
    this.hasNewCatalog = false
  }

  private readCatalog(connection: Connection): void {
    const order = this.database.names
    const found = connection.rows(TABLES).map((row): [string, Table] => [
      quotedIn(row),
      {
        database: row.db!,
        name: row.tab!.toLowerCase(),
        stored: row.tab!,
        quoted: quotedIn(row),
        columns: [],
      },
    ])
    const tables = new Map(found)
    for (const row of connection.rows(COLUMNS))
      tables.get(quotedIn(row))?.columns.push({
        name: row.name!,
        type: row.type!,
        isGenerated: /(virtual|stored) generated/i.test(row.extra ?? ''),
        counts: /auto_increment/.test(row.extra ?? ''),
      })
    this.tables = [...tables.values()].sort(
      (a, b) => order.indexOf(a.database) - order.indexOf(b.database) || (a.quoted < b.quoted ? -1 : 1),
    )
    this.triggers = connection.rows(TRIGGERS)
    this.cascades = connection.rows(CASCADES)
  }

  /** Fills a table anew. Deleted rows would stay in its indexes, and change which gaps later statements lock. */
  private write(connection: Connection, table: Table, { texts }: Content): void {
    const { database, quoted: name, columns } = table
    const triggers = this.triggers
      .filter((row) => quotedIn(row) === name)
      .map((row) => `${quoted(database)}.${quoted(row.name!)}`)
    // Triggers cannot be switched off.
    const definitions = triggers.map((trigger) => connection.rows(`SHOW CREATE TRIGGER ${trigger}`)[0])
    const next = /^\).* AUTO_INCREMENT=(\d+)/m.exec(
      connection.rows(`SHOW CREATE TABLE ${name}`)[0]['Create Table']!,
    )?.[1]
    const list = columns
      .filter(({ isGenerated }) => !isGenerated)
      .map((column) => quoted(column.name))
      .join()
    const statements = [
      `USE ${quoted(database)}`,
      `SET foreign_key_checks = 0, sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'`,
      `TRUNCATE ${name}`,
    ]
    if (next !== undefined) statements.push(`ALTER TABLE ${name} AUTO_INCREMENT = ${next}`)
    connection.rows([...statements, ...triggers.map((trigger) => `DROP TRIGGER ${trigger}`)].join(';'))
    for (let i = 0; i < texts.length; i += BATCH)
      connection.rows(`INSERT INTO ${name} (${list}) VALUES ${texts.slice(i, i + BATCH).join()}`)
    for (const definition of definitions) {
      connection.rows(`SET sql_mode = '${definition.sql_mode}'`)
      connection.rows(definition['SQL Original Statement']!.replace(/\b(follows|precedes)\s+\S+/i, ''))
    }
    connection.rows('SET foreign_key_checks = 1, sql_mode = DEFAULT')
  }
}

/** Reads a table. It keeps the objects of the rows that are known. */
function read(connection: Connection, { quoted: table, columns }: Table, known: Content): Content {
  // The text of a FLOAT has only six digits.
  const selected = columns.map(
    ({ name, type }, i) =>
      `${BINARY.test(type) ? `HEX(CONCAT(${quoted(name)}))` : type === 'float' ? `${quoted(name)} + 0e0` : quoted(name)} AS c${i}`,
  )
  const found = connection.rows(`SELECT ${selected.join()} FROM ${table}`).map((row) => Object.values(row))
  const textOf = (value: string | null, { type }: Column): string =>
    value === null ? 'NULL' : BINARY.test(type) ? `x'${value}'` : NUMBER.test(type) ? value : literal(value)
  const texts = found.map(
    (values) =>
      `(${columns.flatMap((column, i) => (column.isGenerated ? [] : textOf(values[i], column))).join()})`,
  )
  if (texts.length === known.texts.length && texts.every((text, i) => text === known.texts[i])) return known
  const old = new Map(known.texts.map((text, i) => [text, known.rows[i]]))
  const rowOf = (values: readonly (string | null)[]): DataRow =>
    Object.fromEntries(columns.map((column, i) => [column.name, valueOf(values[i], column)]))
  return { texts, rows: found.map((values, i) => old.get(texts[i]) ?? rowOf(values)) }
}

/** Returns a value as JSON. A number that JavaScript would round stays a string. */
function valueOf(text: string | null, { type }: Column): unknown {
  if (text === null) return null
  if (BINARY.test(type)) return `0x${text}`
  if (NUMBER.test(type)) return /float|double/.test(type) || text.length < 16 ? Number(text) : text
  if (type === 'datetime' || type === 'timestamp') return `${text.replace(' ', 'T')}Z`
  // MariaDB stores JSON as LONGTEXT.
  if (type !== 'json' && (type !== 'longtext' || !/^[[{]/.test(text))) return text
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

const known = new WeakMap<Database, Tables>()

function tablesIn({ database }: MysqlNode): Tables {
  if (database === undefined) throw new Error('MySQL has not started yet')
  if (!known.has(database)) known.set(database, new Tables(database))
  return known.get(database)!
}

/** The statements and tables of MySQL, for `seedbed races`. */
export const mysqlData: ServerData<MysqlNode, Saved> = {
  statements: statementReader,
  prepare: (node, firstId) => tablesIn(node).prepare(firstId),
  tables: (node) => tablesIn(node).byName(),
  save: (node) => tablesIn(node).save(),
  restore: (node, saved) => tablesIn(node).restore(saved),
  columns: (node) => tablesIn(node).columns(),
  edit: (node, edit) => tablesIn(node).edit(edit),
}
