/** Inserts rows that no route creates. */
import type { DataRow } from '../../../hosting/server/index.js'
import type { DataColumn } from '../../../hosting/server/server-data.js'
import { uuid } from 'fast-check'
import { shifted } from '../dates.js'
import type { User } from '../user.js'
import type { Values } from '../values.js'
import { type Data, keyOf, schemaOfColumn } from './data.js'

/** The longest chain of rows that refer to each other. */
const DEEPEST = 4
/** A stock, a balance and a price are then neither used up at once nor refused. */
const AMOUNT = 10

export interface Needs {
  readonly data: Data
  readonly values: Values
  /** The owner of new rows. */
  readonly user: User
}

/**
 * Inserts a row with these cells, after the rows to which it must refer. Returns undefined if the table has no schema, or its constraints refuse
 * both attempts. The second one has smaller numbers, ascending times, and new rows to refer to.
 */
export async function insert(
  needs: Needs,
  table: string,
  given: DataRow,
  depth = 0,
): Promise<DataRow | undefined> {
  const { data } = needs
  const columns = data.columnsOf(table)
  if (columns.length === 0 || depth > DEEPEST) return undefined
  for (const isSecond of [false, true]) {
    const values: Record<string, unknown> = { ...given }
    for (const [position, column] of columns.entries()) {
      if (column.name in given) continue
      const value = column.references
        ? await referenceFor(needs, table, column, isSecond, depth)
        : valueFor(needs, column, position, isSecond)
      if (value !== undefined) values[column.name] = column.isList ? [value] : value
    }
    const row = await data.inside.edit(
      { table, values },
      `added a row to ${table}: ${JSON.stringify(values)}`,
    )
    if (row !== undefined) return row
  }
  return undefined
}

/** Returns the length of the longest chain of empty tables to which a new row must refer. */
export function depthOf(data: Data, table: string, above = 0): number {
  const parents = data
    .columnsOf(table)
    .flatMap(({ references, isNullable }) => (references === undefined || isNullable ? [] : references.table))
  const empty = parents.filter((parent) => data.rows(parent).length === 0 && above < DEEPEST)
  return Math.max(0, ...empty.map((parent) => 1 + depthOf(data, parent, above + 1)))
}

async function referenceFor(
  needs: Needs,
  table: string,
  { references, isNullable }: DataColumn,
  isNew: boolean,
  depth: number,
): Promise<unknown> {
  const { data, user } = needs
  const { table: parent, column } = references!
  const own = data.rowsOf(user).find((one) => one.table === parent)?.row
  if (parent === table || (isNullable && own === undefined)) return undefined
  const known = own ?? (isNew ? undefined : data.rows(parent).at(-1))
  return (known ?? (await insert(needs, parent, {}, depth + 1)))?.[column]
}

/** Returns undefined for a column that may stay empty. Times and UUIDs never come from the server, whose clock and random numbers are its own. */
function valueFor(needs: Needs, column: DataColumn, position: number, isSecond: boolean): unknown {
  const { type, isNullable, hasDefault } = column
  if (hasDefault && type === 'time') return new Date().toISOString()
  if (type === 'uuid' && (hasDefault || !isNullable)) return needs.values.draw(uuid({ version: 4 }))
  return hasDefault || isNullable ? undefined : requiredValue(needs, column, position, isSecond)
}

function requiredValue(
  { data, values }: Needs,
  column: DataColumn,
  position: number,
  isSecond: boolean,
): unknown {
  const { name, type, choices, maxLength = Infinity } = column
  if (choices.length > 0) return choices[0]
  if (type === 'json') return {}
  if (type === 'time' && isSecond) return new Date(shifted(Date.now(), position, 'd')).toISOString()
  if (position === 0 && type !== 'time' && maxLength >= 25) return newId(data, values, type)
  if (type === 'integer' || type === 'number') return isSecond ? 1 : AMOUNT
  return values.of(name, schemaOfColumn(column))
}

/** Returns an id that programs would make. A text is a CUID if other rows have those, or a UUID. */
function newId(data: Data, values: Values, type: DataColumn['type']): string {
  const id = values.draw(uuid({ version: 4 }))
  if (type !== 'text') return String(800_000_000 + (Number.parseInt(id.slice(0, 6), 16) % 1_000_000))
  const isCuid = Object.values(data.tables).some(
    ([row]) => row && /^c[a-z\d]{24}$/.test(String(row[keyOf(row)])),
  )
  return isCuid ? `c${id.replaceAll('-', '').slice(0, 24)}` : id
}
