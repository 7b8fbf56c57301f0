import { InputError } from 'seedbed'
import { notSimulated } from '../../src/hosting/server/internal.js'
import type { Statements } from '../common/migrations.js'
import type { Connection } from './connection.js'
import { codeOf, NO_CODE } from './sql.js'
import { statementOf } from './statement.js'
import { bytesOf, COMMAND } from './wire.js'

const TOKEN = new RegExp(`${NO_CODE.source}|end\\s+(?:if|loop|while|repeat|case)\\b|\\w+|[^]`, 'iy')
const PROGRAM = /^create (or replace )?(definer ?= ?\S+ )?(trigger|procedure|function)\b/

/** Splits a script as the program `mysql` does. The body of a stored program between `BEGIN` and `END` needs no `DELIMITER`. */
export function statementsIn(script: string): { readonly sql: string; readonly line: number }[] {
  const statements: { sql: string; line: number }[] = []
  let delimiter = ';'
  /** Where the current statement begins, and how many of its blocks are open. */
  let begin: number | undefined
  let depth = 0
  let line = 1
  let counted = 0
  const add = (end: number): void => {
    if (begin === undefined) return
    for (; counted < begin; counted++) if (script[counted] === '\n') line++
    statements.push({ sql: script.slice(begin, end), line })
    begin = undefined
  }
  for (let at = 0; at < script.length;) {
    if (depth <= 0 && script.startsWith(delimiter, at)) {
      add(at)
      at += delimiter.length
      continue
    }
    TOKEN.lastIndex = at
    let [token] = TOKEN.exec(script)!
    const command = begin === undefined ? /^delimiter[ \t]+(\S+)/i.exec(script.slice(at, at + 40)) : null
    if (command !== null) [token, delimiter] = command
    // Dumps of MariaDB begin with a command for its client, in a comment.
    else if (script.startsWith('/*M!999999', at)) token = /.*/.exec(script.slice(at, at + 200))![0]
    else if (!/^(\s|#|--|\/\*)/.test(token)) begin ??= at
    if (
      delimiter === ';' &&
      /^(begin|case)$/i.test(token) &&
      PROGRAM.test(codeOf(script.slice(begin, begin! + 300)))
    )
      depth++
    else if (depth > 0 && /^end(\s+case)?$/i.test(token)) depth--
    at += token.length
  }
  add(script.length)
  return statements
}

/**
 * Runs a script.
 *
 * @throws InputError with the line of a statement that is rejected
 */
export function runScript(connection: Connection, { field, sql: script }: Statements): void {
  for (const { sql: text, line } of statementsIn(script)) {
    const { sql, refused, code } = statementOf(Buffer.from(text).toString('latin1'))
    // Dumps of a server with replication contain this.
    if (/^set @@global\.gtid_purged/.test(code)) continue
    const problem =
      refused === undefined
        ? connection.ask(bytesOf([COMMAND.query], sql)).error?.message
        : notSimulated(refused)
    if (problem !== undefined) throw new InputError(field, `line ${line}: ${problem}`)
  }
}
