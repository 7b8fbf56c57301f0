import { isUtf8 } from 'node:buffer'
import type { DataRow, DataTables } from './server-data.js'

/**
 * Returns the content of a message or a key as a value of a row: JSON is parsed, other text is decoded, and binary data becomes hexadecimal digits.
 *
 * @param bytes - one character per byte
 *
 * @example
 * ```ts
 * import { asData } from 'seedbed/server'
 * asData('{"id":7}') // => { id: 7 }
 * ```
 * @public
 */
export function asData(bytes: string): unknown {
  const buffer = Buffer.from(bytes, 'latin1')
  if (!isUtf8(buffer)) return buffer.toString('hex')
  const text = buffer.toString()
  // A number stays text if JavaScript would round it.
  if (!/^\s*[[{]/.test(text)) return /^-?\d/.test(text) && String(Number(text)) === text ? Number(text) : text
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

/** Collects the mails or messages that programs send to a server, for `received` of its definition. @public */
export class ReceivedLog {
  #unread: (readonly [table: string, row: () => DataRow])[] = []
  #tables: DataTables = {}

  /** @param row - returns the row. It is called only when `tables` is read, so ordinary runs decode nothing */
  add(table: string, row: () => DataRow): void {
    this.#unread.push([table, row])
  }

  /** All rows so far. A list is replaced when it grows, and stays the same object otherwise. */
  get tables(): DataTables {
    if (this.#unread.length === 0) return this.#tables
    const tables = new Map(Object.entries(this.#tables))
    const grown = new Map<string, DataRow[]>()
    for (const [table, row] of this.#unread.splice(0)) {
      if (!grown.has(table)) grown.set(table, [...(tables.get(table) ?? [])])
      grown.get(table)!.push(row())
    }
    return (this.#tables = Object.fromEntries([...tables, ...grown]))
  }
}
