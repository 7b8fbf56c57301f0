import path from 'node:path'
import type { Answer, Cells, Column } from './answer.js'
import { PREFIX, untranslated } from './functions.js'
import type { RealServer } from './real-server.js'
import type { Statement } from './statement.js'
import { bytesOf, Fields, sized } from './wire.js'

/** Columns of the catalog that contain the real time, or the state of real files. */
const OF_MACHINE =
  /^((create|update|check)_time|created|last_(altered|update)|modified|password_last_changed|data_free)$/i

/** Columns of the catalog that name the database or the table of a row. */
const OF_FILE = /^((table|constraint|trigger)_schema|(schema|table)_name|event_object_table)$/i

/** Matches the name of a table during its ALTER, which contains the ids of the real process and connection. */
const TEMPORARY = /#sql(?:-[a-z]+)?2?-[\da-f]+(?:[-_][\da-f]+)*/g

/** The values that programs get for the variables that identify the real machine. */
const IDENTITY: Readonly<Record<string, string>> = {
  hostname: 'mysql',
  server_uid: 'c2VlZGJlZHNlZWRiZWRzZWVkYmU=',
  server_uuid: '00000000-0000-1000-8000-000000000001',
}

const withoutIds = (text: string): string => untranslated(text).replace(TEMPORARY, '#sql-alter')

/** Removes the traces of the replacements and of the real machine from an answer. */
export function withoutMachine(
  answer: Answer,
  { sql, code }: Statement,
  { folder, edition, control }: RealServer,
): void {
  // The name of the server's folder is random.
  const name = path.basename(folder)
  if (answer.error !== undefined || /@@|^show\b|_variables\b/.test(code))
    for (const payload of answer.payloads)
      for (let at; (at = payload.indexOf(name)) >= 0;) payload.write('mysql'.padEnd(name.length, '_'), at)
  if (/@@(global\.)?(hostname|server_uu?id)\b|^show (\w+ )?variables\b/.test(code)) {
    const real = control.rows(
      `SHOW VARIABLES WHERE variable_name IN ('${Object.keys(IDENTITY).join("','")}')`,
    )
    const fixed = (cell: Buffer | null): Buffer | null => {
      const found = real.find(({ Value }) => cell?.equals(sized(bytesOf(Value!))))
      return found === undefined ? cell : sized(bytesOf(IDENTITY[found.Variable_name!]))
    }
    answer.edit((rows) => rows.map((cells) => cells.map(fixed)))
  }
  if (answer.error !== undefined || sql.includes(PREFIX)) answer.reword(withoutIds)
  if (/\binformation_schema\b|\bmysql\.|^(show|optimize|repair)\b/.test(code))
    answer.edit((rows, columns) => {
      const clean = rows.map((cells) => cells.map((cell, i) => cleaned(cell, columns[i])))
      return edition.isMariaDb ? ordered(clean, columns, code) : clean
    })
}

function cleaned(cell: Buffer | null, { name, original }: Column): Buffer | null {
  if (cell === null || OF_MACHINE.test(original || name)) return null
  if (name !== 'Message' && name !== 'Msg_text') return cell
  return sized(bytesOf(withoutIds(new Fields(cell).sized().toString('latin1'))))
}

/** MariaDB reads the tables for its catalog in the order of their files, which depends on the file system. */
function ordered(rows: Cells[], columns: readonly Column[], code: string): Cells[] {
  if (!/\binformation_schema\b/.test(code) || /\border by\b/.test(code)) return rows
  const isKey = columns.map(({ name, original }) => OF_FILE.test(original || name))
  // The rows of one table keep their order.
  if (!isKey.includes(true) && /\btable_name ?= ?(''|\?)/.test(code)) return rows
  const keyOf = (cells: Cells): Buffer =>
    bytesOf(
      ...cells.filter((_, i) => isKey[i] || !isKey.includes(true)).map((cell) => cell?.subarray(1) ?? []),
    )
  return rows
    .map((cells) => ({ cells, key: keyOf(cells) }))
    .sort((a, b) => a.key.compare(b.key))
    .map(({ cells }) => cells)
}
