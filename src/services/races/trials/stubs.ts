/** Reads what a service has sent to stubs, and the lists that its programs export. */
import type { StubRequest } from '../../../hosting/programs/stub.js'
import type { DataRow, DataTables, StatementReader } from '../../../hosting/server/index.js'

export interface Stubbed {
  readonly requests: readonly StubRequest[]
}

/** Returns whether a call may change something. A request for an access token does not. */
const mayChange = (method: string, path: string): boolean =>
  !/^(GET|HEAD|OPTIONS)$/.test(method) && !/\/(access_)?token(\?|$)/.test(path)

/** Reads the calls to a stub. */
export const readCall: StatementReader = (bytes) => {
  const [, method, path] = /^([A-Z]+) (\S+) HTTP\/1/.exec(bytes) ?? []
  if (method === undefined) return { size: bytes.length }
  const writes = mayChange(method, path) ? ['calls'] : []
  return { size: bytes.length, statement: { text: `${method} ${path}`, reads: [], writes } }
}

export function callsIn(exports: unknown): DataRow[] {
  return (exports as Stubbed).requests
    .filter(({ method, path }) => mayChange(method, path))
    .map(({ method, path, query, headers, body }) => {
      const key = Object.keys(headers).find((name) => /idempoten|^paypal-request-id$/.test(name))
      return { method, path, query, body, ...(key !== undefined && { idempotencyKey: headers[key] }) }
    })
}

export function listsIn(exports: unknown): DataTables {
  if (typeof exports !== 'object' || exports === null) return {}
  if (![null, Object.prototype].includes(Object.getPrototypeOf(exports) as object | null)) return {}
  try {
    const lists = Object.entries(exports).filter(([, list]) => Array.isArray(list)) as [string, unknown[]][]
    const rows = lists.map(([name, list]) => [name, list.map((value) => ({ value }))])
    return JSON.parse(JSON.stringify(Object.fromEntries(rows))) as DataTables
  } catch {
    // Such lists contain objects of the program, and no messages.
    return {}
  }
}
