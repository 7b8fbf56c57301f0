import type { DataRow, DataStatement, DataTables } from '../../../hosting/server/index.js'
import type { DataColumn } from '../../../hosting/server/server-data.js'
import { isScalar, plain, type Scalar, type Schema, textIn } from '../operation.js'
import type { Inside, Session } from '../source.js'
import type { User } from '../user.js'
import { type Comparison, comparisonsIn } from './comparisons.js'

export interface Row {
  readonly table: string
  readonly row: DataRow
}

/** A value that a statement has looked up in a column. For a foreign key, it is the column to which that refers. */
export interface Lookup {
  readonly table: string
  readonly column: string
  readonly value: string
  /** The other values that the statement demands of this row. */
  readonly conditions: DataRow
}

/** Returns the column that identifies a row: its id, or else its first one. */
export const keyOf = (row: DataRow): string =>
  ['_id', 'id', 'uuid'].find((name) => name in row) ?? Object.keys(row)[0]

export const idOf = (row: DataRow): string => textIn(row[keyOf(row)])

export const has = (row: DataRow, value: string): boolean =>
  value !== '' && Object.values(row).some((one) => textIn(one) === value)

/** Drivers write booleans in several ways. */
const comparable = (value: unknown): string =>
  textIn(value)
    .toLowerCase()
    .replace(/^(t|true)$/, '1')
    .replace(/^(f|false)$/, '0')

export const meets = (row: DataRow, conditions: DataRow): boolean =>
  Object.entries(conditions).every(([column, value]) => comparable(row[column]) === comparable(value))

/** The data of a service at one moment, with its schema. */
export class Data {
  private constructor(
    readonly inside: Inside,
    readonly tables: DataTables,
    private readonly columns: Readonly<Record<string, readonly DataColumn[]>>,
  ) {}

  static async of(session: Session): Promise<Data> {
    return new Data(session.inside, await session.tables(), await session.inside.columns())
  }

  rows(table: string): readonly DataRow[] {
    return this.tables[table] ?? []
  }

  columnsOf(table: string): readonly DataColumn[] {
    return this.columns[table] ?? []
  }

  column(table: string, name: string): DataColumn | undefined {
    return this.columnsOf(table).find((one) => one.name === name)
  }

  /** Returns what statements have looked up, the last first. */
  lookupsIn(statements: readonly DataStatement[]): Lookup[] {
    const placed = comparisonsIn(statements).flatMap((one) => {
      const place = this.placeOf(one)
      return place === undefined ? [] : [{ ...one, ...place }]
    })
    return placed.flatMap(({ statement, table, column, value, isStored }): Lookup[] => {
      const others = placed.filter(
        (one) => one.statement === statement && one.table === table && one.column !== column && !one.isStored,
      )
      const conditions = Object.fromEntries(others.map((one) => [one.column, one.value]))
      const { references } = this.column(table, column) ?? {}
      return [
        ...(references === undefined ? [] : [{ ...references, value, conditions: {} }]),
        ...(isStored ? [] : [{ table, column, value, conditions }]),
      ]
    })
  }

  /** Returns the rows with the name or address of a user, and then those that refer to them. */
  rowsOf(user: User): Row[] {
    const all = this.allRows
    const isUnique = (text: string, { table }: Row): boolean =>
      this.rows(table).filter((row) => has(row, text)).length === 1
    const { names } = user
    const count = (one: Row): number =>
      names.filter((text) => has(one.row, text) && isUnique(text, one)).length
    const own = all.filter((one) => count(one) > 0).sort((a, b) => count(b) - count(a))
    return [...own, ...all.filter((one) => !own.includes(one) && own.some((to) => this.refers(one, to)))]
  }

  get allRows(): Row[] {
    return Object.entries(this.tables).flatMap(([table, rows]) => rows.map((row) => ({ table, row })))
  }

  /** Returns whether a row has the id of another. Small ids are equal by chance, so they need a foreign key. */
  refers({ table, row }: Row, to: Row): boolean {
    const isKey = (name: string): boolean =>
      idOf(to.row).length >= 6 || this.column(table, name)?.references?.table === to.table
    return Object.keys(row).some((name) => textIn(row[name]) === idOf(to.row) && isKey(name))
  }

  /** Returns the values of a column: of rows that meet the conditions, of the user's rows, and of the newest first. */
  valuesFor({ table, column, conditions }: Lookup, user: User): Scalar[] {
    const [own] = this.rowsOf(user)
    const rank = (row: DataRow): number =>
      2 * Number(meets(row, conditions)) + Number(own !== undefined && has(row, idOf(own.row)))
    const rows = this.rows(table)
      .toReversed()
      .sort((a, b) => rank(b) - rank(a))
    return [...new Set(rows.map((row) => row[column]).filter(isScalar))]
  }

  /** Returns one id of each form that the tables have: a number, a UUID, and so on. */
  get someIds(): Scalar[] {
    const ids = Object.entries(this.tables)
      .filter(([table, rows]) => this.inside.mayEdit(table) && rows.length > 0)
      .flatMap(([table, rows]) => (rows === this.inside.seeded[table] ? [] : [idOf(rows.at(-1)!)]))
      .filter((id) => /^(?=.*\d)[\w-]{6,40}$/.test(id))
    const usual = ['900000001', '00000000-0000-4000-8000-000000000001', '0'.repeat(23) + '1']
    return [...new Map([...ids, ...usual].reverse().map((id) => [id.length, id])).values()]
      .sort((a, b) => Number(usual.includes(a)) - Number(usual.includes(b)))
      .slice(0, 3)
  }

  /** Returns the table and the column of a comparison. A table without a schema and without rows may have any column. */
  private placeOf({
    statement,
    qualifier = '',
    column,
  }: Comparison): Pick<Lookup, 'table' | 'column'> | undefined {
    const isNamed = (table: string): boolean => plain(table.split(/[/.]/).at(-1)!) === plain(qualifier)
    const tables = [...new Set([...statement.writes, ...statement.reads])]
      .filter((table) => !table.endsWith('*') && this.inside.mayEdit(table))
      .sort((a, b) => Number(isNamed(b)) - Number(isNamed(a)))
    for (const table of tables) {
      const names = table in this.columns ? this.columnsOf(table).map(({ name }) => name) : [column]
      const name = names.find((one) => one.toLowerCase() === column.toLowerCase())
      if (name !== undefined) return { table, column: name }
    }
    return undefined
  }
}

const COLUMN_TYPES: Readonly<Record<string, Schema | undefined>> = {
  integer: { type: 'integer' },
  number: { type: 'number' },
  boolean: { type: 'boolean' },
  time: { type: 'string', format: 'date-time' },
  uuid: { type: 'string', format: 'uuid' },
  json: { type: 'object' },
}

export const schemaOfColumn = ({ type, choices, maxLength }: DataColumn): Schema =>
  choices.length > 0 ? { enum: choices } : (COLUMN_TYPES[type] ?? { type: 'string', maxLength })
