import { HEAD, type Message, messagesIn, message, query, textIn } from '../protocol.js'
import { tokenAt } from '../script.js'

/** Settings that PostgreSQL would apply by the real clock, or that would hide messages from the gate, with their defaults. It gets them under other names. */
export const ownSettings = {
  statement_timeout: '0',
  lock_timeout: '0',
  idle_in_transaction_session_timeout: '0',
  idle_session_timeout: '0',
  transaction_timeout: '0',
  client_min_messages: 'notice',
  deadlock_timeout: '1s',
  log_lock_waits: 'off',
} as const

const OWN_SETTINGS = Object.keys(ownSettings)
const isOwn = new Set<string>(OWN_SETTINGS)

/** Returns the name under which PostgreSQL knows a setting. */
export const settingOf = (name: string): string =>
  isOwn.has(name.toLowerCase()) ? `seedbed.${name.toLowerCase()}` : name

const SHOW = new RegExp(`^\\s*show\\s+(${OWN_SETTINGS.join('|')})\\s*;?\\s*$`, 'i')
/** Matches the rest of an assignment that PostgreSQL rejects. */
const INVALID = /^\s*(=|to\b)\s*'?\s*(-|(?!default\b)[a-z])/i
const CLOCKS = new Set(['current_timestamp', 'localtimestamp', 'current_date', 'current_time', 'localtime'])
/** Strings that PostgreSQL would convert to a time of the real clock. */
const MOMENTS: Readonly<Record<string, string>> = {
  "'now'": 'pg_catalog.now()',
  "'today'": 'pg_catalog."current_date"()',
  "'tomorrow'": '(pg_catalog."current_date"() + 1)',
  "'yesterday'": '(pg_catalog."current_date"() - 1)',
}
const IS_TIME = /^\s*(::\s*text\s*\)?\s*)?::\s*(date|time)/i
/** Matches a constant such as `timestamp 'now'`. */
const TYPED =
  /(?<![\w"'.])(date|time(?:stamp)?(?:tz| with(?:out)? time zone)?)\s+('(?:now|today|tomorrow|yesterday)')/gi
const RELEVANT = new RegExp(
  [...OWN_SETTINGS, ...CLOCKS, ...Object.keys(MOMENTS), 'deferrable'].join('|'),
  'i',
)

/**
 * Replaces the parts of SQL that would depend on the real clock. Keywords such as `CURRENT_TIMESTAMP` become calls of the functions that `machine.ts` creates.
 * Strings, quoted names and comments stay as they are, except the bodies of functions and the names of settings.
 */
export function translated(given: string): string {
  if (!RELEVANT.test(given)) return given
  const sql = given.replace(TYPED, '$2::$1')
  const shown = SHOW.exec(sql)?.[1].toLowerCase()
  if (shown !== undefined) return `SELECT pg_catalog.current_setting('${shown}') AS ${shown}`
  let result = ''
  let before = ''
  let isUpdate = false
  for (let at = 0; at < sql.length;) {
    const token = tokenAt(sql, at)
    at += token.length
    // `UPDATE … SET` names a column.
    if (/^(update|;)$/i.test(token)) isUpdate = token !== ';'
    const isSetting = !isUpdate && /^(set|local|session|reset)$/i.test(before)
    result += isSetting
      ? settingIn(token, sql.slice(at, at + 40))
      : wordOf(token, before, sql.slice(at, at + 20))
    if (!/^(\s|--|\/\*)/.test(token)) before = token
  }
  return result
}

/** Translates the statement in a message. */
export function translatedMessage(one: Message): Message {
  const { name, sql } = textIn(one.type, one.bytes)
  if (sql === undefined) return one
  const own = translated(sql)
  if (own === sql) return one
  if (one.type === 'Q') return messagesIn(query(own)).messages[0]
  // The types of the parameters follow the SQL.
  const types = one.bytes.subarray(one.bytes.indexOf(0, one.bytes.indexOf(0, HEAD) + 1) + 1)
  return { type: 'P', bytes: message('P', Buffer.from(`${name}\0${own}\0`), types) }
}

function settingIn(token: string, after: string): string {
  const name = token.replace(/^"(.*)"$/, '$1')
  const isInvalid = INVALID.test(after) && name.toLowerCase().endsWith('_timeout')
  return isOwn.has(name.toLowerCase()) && !isInvalid ? settingOf(name) : token
}

function wordOf(token: string, before: string, after: string): string {
  const body = /^(\$\w*\$)([^]*)\1$/.exec(token)
  if (body !== null) return `${body[1]}${translated(body[2])}${body[1]}`
  // The body of a function can also be an ordinary string.
  const string = /^as$/i.test(before) ? /^'([^]*)'$/.exec(token)?.[1].replaceAll("''", "'") : undefined
  if (string !== undefined) return `'${translated(string).replaceAll("'", "''")}'`
  const word = token.toLowerCase()
  if (Object.hasOwn(MOMENTS, word) && IS_TIME.test(after)) return `(${MOMENTS[word]}::text)`
  // A name after a dot or AS is that of a column.
  const isName = before === '.' || /^as$/i.test(before)
  if (CLOCKS.has(word) && !isName) return `pg_catalog.${word}${/^\s*\(/.test(after) ? '' : '()'}`
  // A transaction that waits for a safe snapshot does not report it. It takes the current snapshot instead.
  return word === 'deferrable' && /^(only|,|serializable|write)$/i.test(before) ? 'NOT DEFERRABLE' : token
}
