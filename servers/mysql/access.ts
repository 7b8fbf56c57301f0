import type { StatementReader } from 'seedbed/server'
import { accessOf, type Functions, type SqlAccess } from '../common/sql-access.js'
import { Requests } from './requests.js'
import { codeOf, standard } from './sql.js'
import { payloadAt } from './wire.js'

const FUNCTIONS: Functions = {
  harmless:
    /^(if|ifnull|isnull|convert|char|binary|decimal|database|schema|user|uuid\w*|bin_to_uuid|rand|sleep|last_insert_id|found_rows|row_count|connection_id|group_concat|json_\w+|date_\w+|datediff|timestamp\w*|curdate|curtime|sysdate|utc_\w+|(from_)?unix_?time\w*|str_to_date|convert_tz|year|month|day|hour|minute|field|find_in_set|instr|locate|lcase|ucase|(un)?hex|sha\d?|match|against|value|interval|index|key)$/,
  ordered: /^(get_lock|release_lock|release_all_locks|is_(free|used)_lock|nextval)$/,
}

/** Matches changes of several tables. */
const UNCLEAR = /^update (?:(?! set ).)*(,| join )|^delete (?!from )|^delete from \S+( ?,| using )/

/** Returns the tables that SQL reads and writes, in lower case and without their database. */
export function tablesOf(sql: string): SqlAccess | undefined {
  if (UNCLEAR.test(codeOf(sql))) return { reads: ['*'], writes: ['*'] }
  const access = accessOf(standard(sql).toLowerCase(), FUNCTIONS)
  const bare = (names: readonly string[]): string[] => names.map((name) => name.replace(/^.*\./, ''))
  return access && { ...access, reads: bare(access.reads), writes: bare(access.writes) }
}

/** Returns a reader for the requests of one connection. A request is a statement if it executes SQL: preparing does not. */
export function statementReader(): StatementReader {
  const requests = new Requests()
  return (bytes) => {
    const next = payloadAt(Buffer.from(bytes, 'latin1'))
    if (next === undefined) return undefined
    const { text = '' } = requests.read(next.payload)
    const access = tablesOf(text)
    return {
      size: next.end,
      ...(access && { statement: { text: standard(text).replace(/\s+/g, ' '), ...access } }),
    }
  }
}
