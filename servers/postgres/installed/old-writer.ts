/** Lets the connections to an old writer behave like those to a standby. They use the same server as all others, in read-only transactions. */
import { literal, type Message, tagged } from '../protocol.js'
import { isBlank, tokensIn } from '../script.js'
import type { Connection } from './connection.js'

const READ_WRITE = /^(begin|start transaction|set ((local|session) )?transaction) .*\bread write\b/
const NOT_READ_ONLY = /^set ((local|session) )?transaction_read_only (=|to) '?(off|false|no|0)\b/
const SERIALIZABLE = /^(begin|start transaction|set ((local|session) )?transaction) .*\bserializable\b/
const WAL_CONTROL = /\bpg_(current_wal_(insert_|flush_)?lsn|switch_wal) \(/
const OF_PRIMARY =
  /^(listen|notify|vacuum|analyze|reindex|cluster|prepare transaction|(commit|rollback) prepared)\b/

/** Returns the code and the message with which a standby rejects a statement that a read-only transaction allows. */
function errorOf(code: string): readonly [code: string, message: string] | undefined {
  if (READ_WRITE.test(code) || NOT_READ_ONLY.test(code))
    return ['0A000', 'cannot set transaction read-write mode during recovery']
  if (SERIALIZABLE.test(code)) return ['0A000', 'cannot use serializable mode in a hot standby']
  // A call within CASE may never be evaluated. Health checks guard it in this way.
  const calls = /\bcase\b/.test(code) ? '' : code
  if (WAL_CONTROL.test(calls)) return ['55000', 'recovery is in progress']
  const name = /\b(txid_current|pg_current_xact_id) \(/.test(calls)
    ? 'pg_current_xact_id()'
    : commandOf(code)?.toUpperCase()
  return name === undefined ? undefined : ['25006', `cannot execute ${name} during recovery`]
}

/** Returns the name of a command that only a primary carries out. */
function commandOf(code: string): string | undefined {
  if (/^lock (?!.* in (access share|row share|row exclusive) mode)/.test(code)) return 'lock table'
  return OF_PRIMARY.exec(code)?.[1] ?? (/\bpg_notify \(/.test(code) ? 'notify' : undefined)
}

/** Returns SQL that has the result which the given SQL has on a standby. */
export function onStandby(sql: string): string {
  const statements: string[][] = [[]]
  for (const token of tokensIn(sql))
    if (token === ';') statements.push([])
    else statements.at(-1)!.push(token)
  return statements.map(statementOnStandby).join(';')
}

function statementOnStandby(tokens: string[]): string {
  const places = tokens.flatMap((token, i) => (isBlank(token) ? [] : i))
  const words = places.map((i) => tokens[i].toLowerCase())
  const error = errorOf(words.join(' '))
  if (error !== undefined)
    return `DO $$BEGIN RAISE SQLSTATE '${error[0]}' USING MESSAGE = '${error[1]}'; END$$`
  if (words.join(' ') === 'show in_hot_standby') return "SELECT 'on' AS in_hot_standby"
  for (const [n, word] of words.entries()) {
    if (word !== 'pg_is_in_recovery' || words[n + 1] !== '(' || words[n + 2] !== ')') continue
    const first = words[n - 1] === '.' ? n - 2 : n
    // A subquery in FROM needs an alias.
    const alias = words[first - 1] === 'from' && n + 3 === words.length ? ` ${word}` : ''
    tokens.fill('', places[first], places[n + 2])
    tokens[places[n + 2]] = `(SELECT true AS ${word})${alias}`
  }
  return tokens.join('')
}

/** Replaces the parameter by which the greeting tells drivers whether they have found a standby. */
export const greetingOfStandby = (messages: readonly Message[]): Message[] =>
  messages.map((one) =>
    one.type === 'S' && one.bytes.includes('in_hot_standby\0') ? tagged('S', 'in_hot_standby\0on\0') : one,
  )

/** Makes the next transaction of an idle connection read-only, even if the client has changed the setting. */
export function keepReadOnly(connection: Connection): void {
  connection.quietly(['SET default_transaction_read_only = on'])
}

/**
 * Hands an open connection over to the old writer. Returns false if it must end, because it has something that a real server loses when it becomes a standby:
 * a transaction, a running statement, a channel or an advisory lock.
 */
export function handOver(connection: Connection): boolean {
  if (!connection.isIdle || !connection.isSynced || connection.status !== 'I' || connection.listens)
    return false
  const locks = `SELECT 1 FROM pg_catalog.seedbed_pg_lock_status() WHERE pid = ${connection.pid} AND locktype = 'advisory'`
  if (connection.quietly([locks]).length > 0) return false
  const prepared = connection.quietly([
    `SELECT json_build_array(quote_ident(name), array_to_string(parameter_types, ','), statement) FROM pg_catalog.pg_prepared_statements
      WHERE NOT from_sql AND name <> 'seedbed' AND statement ~* ${literal(String.raw`pg_is_in_recovery\s*\(`)}`,
  ])
  for (const [name, types, sql] of prepared.map((row) => JSON.parse(row) as string[]))
    connection.quietly([
      `DEALLOCATE ${name}`,
      `PREPARE ${name} ${types && `(${types})`} AS ${onStandby(sql)}`,
    ])
  return true
}
