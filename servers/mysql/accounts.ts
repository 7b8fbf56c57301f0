import { type Connection, SqlError } from './connection.js'
import { OWN } from './functions.js'
import { literal } from './sql.js'

export const ROOT = 'root'
/** The account of all users that do not exist. */
export const ORDINARY = 'seedbed'

/** The rights with which a migration can replace the views and stored programs that `root` has defined in the schema. Each version has only some of them. */
const OF_DEFINERS = ['SET USER', 'SET_USER_ID', 'SET_ANY_DEFINER', 'SYSTEM_USER', 'SHOW_ROUTINE']

/** Returns the statement that lets an account set its connection's id and random seed. */
const forGate = (account: string, isMariaDb: boolean): string =>
  `GRANT ${isMariaDb ? 'BINLOG REPLAY' : 'SESSION_VARIABLES_ADMIN'} ON *.* TO ${account}`

/** Returns the statements that create the ordinary account. Run them with `attempt`. */
export const ordinaryAccount = (isMariaDb: boolean): string[] => [
  `CREATE USER ${ORDINARY}@localhost`,
  `GRANT ALL ON \`%\`.* TO ${ORDINARY}@localhost`,
  // The rights on a name take the place of those on a pattern.
  `GRANT SHOW VIEW ON mysql.* TO ${ORDINARY}@localhost`,
  ...OF_DEFINERS.map((rights) => `GRANT ${rights} ON *.* TO ${ORDINARY}@localhost`),
  forGate(`${ORDINARY}@localhost`, isMariaDb),
]

/** Runs a statement that the server may reject. */
export function attempt(connection: Connection, sql: string): void {
  try {
    connection.rows(sql)
  } catch (error) {
    if (!(error instanceof SqlError)) throw error
  }
}

/**
 * Returns the account with which the gate logs in for a user. An account that the schema or a program has created loses its password, and gets the rights that
 * the gate needs in its connections.
 *
 * @param admin - a connection of `root` that does not wait for locks
 * @param otherwise - the account for a user that does not exist
 */
export function accountOf(admin: Connection, user: string, otherwise: string, isMariaDb: boolean): string {
  if (user === ROOT) return ROOT
  // The gate connects through a unix socket, which only these hosts match.
  const [found] = admin.rows(`SELECT QUOTE(user) AS name, QUOTE(host) AS host FROM mysql.user
    WHERE CAST(user AS BINARY) = CAST(${literal(user)} AS BINARY) AND host IN ('localhost', '%') ORDER BY host = '%'`)
  if (found === undefined) return otherwise
  const account = `${found.name}@${found.host}`
  const password = isMariaDb ? "BY ''" : "WITH caching_sha2_password BY ''"
  attempt(admin, `ALTER USER ${account} IDENTIFIED ${password} REQUIRE NONE`)
  attempt(admin, forGate(account, isMariaDb))
  attempt(admin, `GRANT EXECUTE ON ${OWN}.* TO ${account}`)
  return user
}
