import type { StatementReader } from 'seedbed/server'
import { withSqlValues } from '../../src/hosting/server/internal.js'
import { HEAD, type Message, messagesIn, parametersIn, textIn } from './protocol.js'
import { accessOf, together } from '../common/sql-access.js'
import { firstIn } from './startup.js'

/** Types of the messages that end a request: the client then waits, sends the rows of a `COPY`, or leaves. */
const ENDS = 'QSHFpdcfX'

/** SQL with the values of its parameters. */
interface Bound {
  readonly sql: string
  readonly values: readonly (string | null)[]
}

/** Returns a reader for the requests of one connection. A request is a statement if it executes SQL: preparing and describing do not. */
export function statementReader(): StatementReader {
  let hasBegun = false
  const prepared = new Map<string, string>()
  const portals = new Map<string, Bound>()

  function executedBy({ type, bytes }: Message): Bound | undefined {
    const { name, sql } = textIn(type, bytes)
    if (type === 'Q') return { sql: sql!, values: [] }
    if (type === 'P') prepared.set(name!, sql!)
    if (type !== 'B' && type !== 'E') return undefined
    const portal = bytes.toString('utf8', HEAD, bytes.indexOf(0, HEAD))
    const bound = portals.get(portal)
    if (type === 'B')
      return void portals.set(portal, { sql: prepared.get(name!) ?? '', values: parametersIn(bytes) })
    // A cursor executes its portal again for more rows of the same snapshot.
    portals.delete(portal)
    return bound
  }

  return (text) => {
    const bytes = Buffer.from(text, 'latin1')
    if (!hasBegun) {
      const first = firstIn(bytes)
      hasBegun = first?.kind === 'startup'
      return first && { size: first.bytes.length }
    }
    const { messages } = messagesIn(bytes)
    const request = messages.slice(0, messages.findIndex(({ type }) => ENDS.includes(type)) + 1)
    if (request.length === 0) return undefined
    const size = request.reduce((sum, one) => sum + one.bytes.length, 0)
    const executed = request.flatMap((one) => executedBy(one) ?? [])
    const access = together(executed.map(({ sql }) => accessOf(sql)))
    if (access === undefined) return { size }
    return {
      size,
      statement: {
        text: executed.map(({ sql, values }) => withSqlValues(sql, values)).join('; '),
        ...access,
      },
    }
  }
}
