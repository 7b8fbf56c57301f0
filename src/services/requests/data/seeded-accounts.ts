/** Finds the accounts that a seed script has stored, and ways to log in with them. */
import type { DataRow } from '../../../hosting/server/index.js'
import { plain, textIn } from '../operation.js'
import type { User } from '../user.js'
import { USUAL_PASSWORD } from '../value-rules.js'
import { PASSWORD } from '../words/fields.js'
import { type Data, keyOf, type Lookup, type Row } from './data.js'
import { literalsNear } from './literals.js'
import { insert, type Needs } from './new-rows.js'

/** Hashes of `USUAL_PASSWORD`, for services without a sign-up. */
const HASHES = [
  '$2a$04$seedbedseedbedseedbedeot62p81GkOzHHMKidKM0XJCnn58zdMK',
  '$argon2id$v=19$m=1024,t=1,p=1$c2VlZGJlZHNlZWRiZWQwMA$FS3X7E//r2bOcoy/2NqxnCBttkIWx2ufbLsFOhtQdME',
  '$scrypt$n=16384,r=8,p=1$c2VlZGJlZHNlZWRiZWQwMA$40omngP++xIKHRO4TfE2Z91gXL+79/cA6GPmchik1gJTu8oLq9ksl9IPs+9/TTJ78JfSjgt3Uz08xAgjnxVb0w',
]
const HASH =
  /^\$(2[abxy]?\$|argon2|scrypt|pbkdf2)|^(\w+[:$.])*[\da-f]{64,}([:$.]\w+)*$|^[\w+/=]{16,}[:$.][\w+/=]{40,}$/i
const MAX_ACCOUNTS = 3
const MAX_PASSWORDS = 2

/** The cell with the password of an account. */
interface Secret extends Row {
  readonly column: string
}

interface SeededAccount {
  /** Its value in the column in which the login looks for it. */
  readonly name: string
  /** Texts that stand near this name in the code, and may be its password. */
  readonly passwords: readonly string[]
  /** Stores the password of the model, or else `USUAL_PASSWORD`. Returns false if that is impossible. */
  replacePassword(model: User | undefined): Promise<boolean>
}

/** Logs in after an optional change of the data, which stays only if that succeeds. */
type Enter = (name: string, password: string, prepare?: () => Promise<boolean>) => Promise<boolean>

/**
 * Logs in with seeded accounts. If there is still no user then, it inserts an account.
 *
 * @param lookup - where the login looks for its account
 * @param secret - the name of the login's field for the password
 */
export async function enterSeeded(
  needs: Needs,
  users: readonly User[],
  lookup: Lookup,
  secret: string,
  enter: Enter,
): Promise<void> {
  const { data } = needs
  const model = users.find(({ isLoggedIn, account }) => isLoggedIn && account.has(secret))
  const known = users.flatMap(({ account }) => [...account.values()])
  for (const account of seededAccounts(data, lookup).filter(({ name }) => !known.includes(name))) {
    let isIn = false
    for (const password of account.passwords) isIn ||= await enter(account.name, password)
    const password = textIn(model?.account.get(secret) ?? USUAL_PASSWORD)
    if (!isIn) await enter(account.name, password, () => account.replacePassword(model))
  }
  const column = data.columnsOf(lookup.table).find(({ name }) => name === secret || /pass|hash/i.test(name))
  for (const hash of HASHES) {
    if (column === undefined || users.some(({ isLoggedIn }) => isLoggedIn)) return
    const cells = { ...lookup.conditions, [lookup.column]: lookup.value, [column.name]: hash }
    await enter(
      lookup.value,
      USUAL_PASSWORD,
      async () => (await insert(needs, lookup.table, cells)) !== undefined,
    )
  }
}

/** Returns one account of each kind: their rows differ in a value that several rows have, such as a role. */
function seededAccounts(data: Data, { table, column }: Lookup): SeededAccount[] {
  const rows = (data.inside.seeded[table] ?? []).slice(0, 200)
  const isShared = (name: string): boolean =>
    new Set(data.rows(table).map((row) => JSON.stringify(row[name]))).size < data.rows(table).length
  const shared = Object.keys(rows[0] ?? {}).filter(
    (name) => isShared(name) && textIn(rows[0][name]).length < 20,
  )
  const kinds = new Map(
    rows.toReversed().map((row) => [JSON.stringify(shared.map((name) => row[name])), row]),
  )
  return rows
    .filter((row) => [...kinds.values()].includes(row))
    .flatMap((row): SeededAccount[] => {
      const name = textIn(row[column])
      const secret = secretOf(data, { table, row })
      if (name === '' || secret === undefined) return []
      const stored = textIn(secret.row[secret.column])
      const written = literalsNear(data.inside.code, name, 3000, /pass|hash/i).filter(
        (text) => !/[/]|^\w{1,4}$/.test(text),
      )
      const passwords = HASH.test(stored) ? written.slice(0, MAX_PASSWORDS) : [stored]
      return [{ name, passwords, replacePassword: (model) => replace(data, name, secret, model) }]
    })
    .slice(0, MAX_ACCOUNTS)
}

/** Returns whether a table has accounts whose passwords are hashed. */
export const hasHashes = (data: Data, table: string): boolean =>
  data
    .rows(table)
    .slice(0, 20)
    .some((row) => hashIn(row) !== undefined)

/** A token may look like a hash, so one that names its algorithm or whose column says so comes first. */
function hashIn(row: DataRow): string | undefined {
  const rank = (name: string): number =>
    Number(textIn(row[name]).startsWith('$')) + Number(PASSWORD.test(plain(name)))
  return Object.keys(row)
    .filter((name) => HASH.test(textIn(row[name])))
    .sort((a, b) => rank(b) - rank(a))[0]
}

/** The password is in the row of an account, or in one that refers to it. */
function secretOf(data: Data, own: Row): Secret | undefined {
  const others = data.allRows.filter((one) => one.table !== own.table && data.refers(one, own))
  const [hashed] = [own, ...others].flatMap((one) => {
    const column = hashIn(one.row)
    return column === undefined ? [] : [{ ...one, column }]
  })
  const column = Object.keys(own.row).find(
    (name) => PASSWORD.test(plain(name)) && typeof own.row[name] === 'string',
  )
  return hashed ?? (column === undefined ? undefined : { ...own, column })
}

async function replace(
  data: Data,
  name: string,
  { table, row, column }: Secret,
  model: User | undefined,
): Promise<boolean> {
  const source =
    model && data.rowsOf(model).find((one) => one.table === table && hashIn(one.row) === column)?.row
  const usual = HASHES.find((hash) => hash.slice(0, 2) === textIn(row[column]).slice(0, 2))
  const salts = Object.entries(source ?? {}).filter(([other]) => /salt/i.test(other))
  const values = { [column]: source?.[column] ?? usual, ...Object.fromEntries(salts) }
  const where = { [keyOf(row)]: row[keyOf(row)] }
  if (values[column] === undefined) return false
  return (
    (await data.inside.edit({ table, values, where }, `replaced the password of ${name} in ${table}`)) !==
    undefined
  )
}
