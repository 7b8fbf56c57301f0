/** Lists the changes of a user's rows that may give it more rights. The next request shows whether one does. */
import { isObject } from '../../../engine/input/index.js'
import type { DataRow, DataStatement } from '../../../hosting/server/index.js'
import type { DataColumn } from '../../../hosting/server/server-data.js'
import { isScalar, type Scalar, textIn } from '../operation.js'
import type { User } from '../user.js'
import { HIDING, ROLE } from '../words/fields.js'
import { ADMIN, CONFIRM } from '../words/routes.js'
import { type Data, has, idOf, keyOf, type Row } from './data.js'
import { literalsNear, literalsOnLinesWith } from './literals.js'
import { insert, type Needs } from './new-rows.js'

/** A change that may give a user a right. */
export interface Grant {
  /** Whether it adds to the rights, as a flag does. A role replaces another one. */
  readonly isFlag: boolean
  /** Returns false if the database refuses it. */
  apply(): Promise<boolean>
}

/** The largest numbers of grants, of values for one column, and of rows in a table of roles. */
const MOST = { grants: 16, values: 4, roles: 12 }
const WORD = /^\p{L}[\p{L}\d_:-]{1,30}$/u

interface Candidate extends Grant {
  /** The name of the column, and the value as text. They only decide the order. */
  readonly name: string
  readonly value: string
  readonly position: number
}

/**
 * @param statements - those of the refused request and of the login. If they read rows of the user, only these are changed
 * @param refusal - the text of the answer, which may name the role
 */
export function grantsFor(needs: Needs, statements: readonly DataStatement[], refusal: string): Grant[] {
  const { data, user } = needs
  const read = new Set(statements.flatMap(({ reads }) => reads))
  const own = data.rowsOf(user).filter(({ table }) => data.inside.mayEdit(table))
  const rows = own.some(({ table }) => read.has(table)) ? own.filter(({ table }) => read.has(table)) : own
  const all = [
    ...rows.flatMap((one) => changesOf(data, user, one)),
    ...(own[0] ? memberships(needs, own[0], read) : []),
  ]
  const rank = ({ name, value, position }: Candidate): number =>
    position +
    (HIDING.isIn(name) ? 20 : ROLE.isIn(name) || ADMIN.isIn(name) || CONFIRM.isIn(name) ? 0 : 3) -
    (ADMIN.isIn(value) ? 4 : 0) -
    ([name, value].some(
      (word) => WORD.test(word) && word.length > 3 && refusal.toLowerCase().includes(word.toLowerCase()),
    )
      ? 5
      : 0)
  return all.sort((a, b) => rank(a) - rank(b)).slice(0, MOST.grants)
}

function changesOf(data: Data, user: User, { table, row }: Row): Candidate[] {
  const [{ row: first }] = data.rowsOf(user)
  // A row of a table that joins two others has no key of its own.
  const where = Object.fromEntries(
    Object.entries(row).filter(([name, value]) => name === keyOf(row) || textIn(value) === idOf(first)),
  )
  return Object.entries(row).flatMap(([name, old]) => {
    const column = data.column(table, name)
    const isList = Array.isArray(old) || column?.isList === true
    const [cell] = [old].flat()
    if ((name in where && !column?.references) || textIn(cell) === idOf(first)) return []
    const others = valuesFor(data, { table, row }, name, cell, user).filter(
      (one) => ![old].flat().includes(one),
    )
    const byName = [...new Set(others)].sort(
      (a, b) => Number(ADMIN.isIn(String(b))) - Number(ADMIN.isIn(String(a))),
    )
    return byName.slice(0, MOST.values).map((one, position): Candidate => {
      const value = isList ? [...[old ?? []].flat(), one] : one
      const sentence = `set ${name} to ${JSON.stringify(value)} in the row of ${user.label} in ${table}`
      return {
        name,
        position,
        value: textOf(data, column, one),
        isFlag: isList || column?.type === 'boolean' || column?.type === 'time' || typeof one === 'boolean',
        apply: async () =>
          (await data.inside.edit({ table, values: { [name]: value }, where }, sentence)) !== undefined,
      }
    })
  })
}

/** Returns a value with the texts of the row to which it refers. */
function textOf(data: Data, column: DataColumn | undefined, value: Scalar): string {
  const row =
    column?.references &&
    data.rows(column.references.table).find((one) => one[column.references!.column] === value)
  return row === undefined ? String(value) : wordsOf(row)
}

const wordsOf = (row: DataRow): string =>
  Object.values(row)
    .filter((one) => WORD.test(textIn(one)))
    .join(' ')

/** Returns the values that a cell can take: by its type, its constraints, the other rows, and the texts that the code has beside its value or its name. */
function valuesFor(data: Data, { table }: Row, name: string, cell: unknown, user: User): Scalar[] {
  const column = data.column(table, name)
  if (column?.references !== undefined) return idsOfSeeded(data, column.references.table)
  if (typeof cell === 'boolean' || column?.type === 'boolean') return [!cell]
  if (column?.type === 'time') return cell === null ? [new Date().toISOString()] : []
  return column?.choices.length ? [...column.choices] : unconstrained(data, table, name, cell, user)
}

function unconstrained(data: Data, table: string, name: string, cell: unknown, user: User): Scalar[] {
  const stored = data
    .rows(table)
    .flatMap((row) => [row[name]].flat())
    .filter(isScalar)
  if (typeof cell === 'number')
    return Number.isInteger(cell) && cell < 10 && name !== '__v' ? [...stored, 1, 2, 0] : []
  // In a document, an id may refer to any collection.
  const isParent = (one: string): boolean => one !== table && data.rows(one).some((row) => idOf(row) === cell)
  const parent = textIn(cell).length >= 16 ? Object.keys(data.tables).find(isParent) : undefined
  if (parent !== undefined) return idsOfSeeded(data, parent)
  const { code } = data.inside
  const words = (near: readonly string[]): Scalar[] =>
    [...stored, ...near, ...literalsOnLinesWith(code, name)].filter((one) => WORD.test(String(one)))
  if (typeof cell !== 'string') return ROLE.isIn(name) && !isObject(cell) ? words(['admin']) : []
  if (!WORD.test(cell)) return []
  const near = literalsNear(code, cell)
  // A text that the user has chosen is a role only if the code knows it.
  if (near.length === 0 && [...user.account.values()].includes(cell)) return []
  const found = words(near)
  return ROLE.isIn(name) && !found.some((one) => ADMIN.isIn(String(one)))
    ? [...found, adminLike(cell)]
    : found
}

const adminLike = (role: string): string =>
  role === role.toUpperCase() ? 'ADMIN' : role === role.toLowerCase() ? 'admin' : 'Admin'

/** Returns the ids of a small table that was filled before the first request, such as that of roles. */
function idsOfSeeded(data: Data, table: string): Scalar[] {
  const rows = data.inside.seeded[table] ?? []
  return rows.length > MOST.roles ? [] : rows.map((row) => row[keyOf(row)]).filter(isScalar)
}

/** Returns new rows for the tables that join users to roles. */
function memberships(needs: Needs, own: Row, read: ReadonlySet<string>): Candidate[] {
  const { data } = needs
  return [...read].flatMap((table) => {
    const references = data.columnsOf(table).filter((column) => column.references !== undefined)
    const member = references.find((column) => column.references!.table === own.table)
    const role = references.find((column) => column.references!.table !== own.table)
    if (member === undefined || role === undefined) return []
    const mine = data.rows(table).filter((row) => has(row, idOf(own.row)))
    return idsOfSeeded(data, role.references!.table)
      .filter((id) => !mine.some((row) => row[role.name] === id))
      .map((id, position) => ({
        name: role.name,
        value: textOf(data, role, id),
        position,
        isFlag: true,
        apply: async () => (await insert(needs, table, { [role.name]: id })) !== undefined,
      }))
  })
}
