/** Lets the connections to an old writer behave like those to a server with `read_only`. They use the same server as all others, in read-only transactions. */
import { Answer } from './answer.js'
import type { Client } from './client.js'
import { replacedInCode } from './sql.js'
import type { Statement } from './statement.js'
import { bytesOf, COMMAND, failure, sized } from './wire.js'

/** The variables by which programs ask whether a server is read-only. On Aurora, they use `innodb_read_only`. */
const NAMES = '(?:super_|innodb_)?read_only'
const VARIABLE = new RegExp(String.raw`@@(?:global\.)?${NAMES}\b(?!\s*:?=\s*(?:on|off)\b)`)
const REPLACED = /\(1 OR (@@[\w.]+)\)/g

/** The error of a write in a read-only transaction. */
const IN_READ_ONLY_TRANSACTION = 1792

const asksForReadOnly = ({ code }: Statement): boolean => !/^set\b/.test(code) && VARIABLE.test(code)

/** Returns the SQL of a statement for the old writer. */
export const sqlOfOldWriter = (statement: Statement): string =>
  asksForReadOnly(statement)
    ? replacedInCode(statement.sql, VARIABLE, (name) => `(1 OR ${name})`)
    : statement.sql

/** Returns whether a statement would begin a transaction that may write. */
export const beginsToWrite = ({ code }: Statement): boolean =>
  /\bstart transaction\b[^;]*\bread write\b/.test(code)

export const readOnlyError = (isMariaDb: boolean): Answer =>
  Answer.of(
    failure(
      1290,
      'HY000',
      `The ${isMariaDb ? 'MariaDB' : 'MySQL'} server is running with the --read-only option so it cannot execute this statement`,
    ),
  )

/** Makes the next transactions of an idle connection read-only. */
export function keepReadOnly({ connection }: Client): void {
  connection.rows('SET SESSION TRANSACTION READ ONLY')
}

/** Replaces a prepared statement that asks whether the server is read-only. */
export function prepareAgain(client: Client, prepared: { id: number; readonly statement: Statement }): void {
  if (!asksForReadOnly(prepared.statement)) return
  const answer = client.connection.ask(bytesOf([COMMAND.prepare], sqlOfOldWriter(prepared.statement)))
  if (answer.error === undefined) prepared.id = answer.payloads[0].readUInt32LE(1)
}

/** Returns the answer of the old writer, given that of the real server. */
export function answerOfOldWriter(
  answer: Answer,
  statement: Statement,
  client: Client,
  isMariaDb: boolean,
): Answer {
  const { code } = statement
  if (/\bset\b[^;]*(\bread write|_read_only)\b/.test(code)) keepReadOnly(client)
  if (answer.error?.code === IN_READ_ONLY_TRANSACTION) return readOnlyError(isMariaDb)
  if (asksForReadOnly(statement)) answer.reword((text) => text.replace(REPLACED, '$1'))
  if (/^show (\w+ )?variables\b/.test(code)) {
    const isAsked = new RegExp(`^.${NAMES}$`, 's')
    answer.edit((rows) =>
      rows.map((cells) =>
        isAsked.test(cells[0]!.toString('latin1')) ? [cells[0], sized(bytesOf('ON'))] : cells,
      ),
    )
  }
  return answer
}
