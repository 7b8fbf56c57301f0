import { listed } from '../cursors.js'
import { allowOnly, fail } from '../errors.js'
import type { Steps } from '../steps.js'
import type { Document } from '../values.js'
import type { Call } from './command.js'
import { deleted, inserted, outcomesOf, updated } from './writes.js'

const FIELDS =
  'insert update delete document filter updateMods multi upsert arrayFilters hint collation sort'.split(' ')

/** Runs the writes of `client.bulkWrite`, which may be for several collections. */
export function* bulkWrite(call: Call): Steps<Document> {
  const { server, command, cursors, transaction } = call
  const [operations, namespaces] = [command.ops, command.nsInfo] as Document[][]
  const outcomes = yield* outcomesOf(call, operations, (_, operation, writer) => {
    allowOnly(operation, FIELDS, 'an operation of bulkWrite')
    const { insert, update, delete: remove, document, filter: q, updateMods: u, multi } = operation
    const ns = (namespaces[Number(insert ?? update ?? remove)]?.ns ??
      fail(2, 'BulkWrite ops entry has an invalid nsInfo index.')) as string
    server.transactions.use(transaction, ns)
    if (insert !== undefined) return inserted({ ...call, ns }, document as Document, writer)
    return (update === undefined ? deleted : updated)(
      { ...call, ns },
      { ...operation, q, u, limit: Number(multi !== true) },
      writer,
    )
  })
  const replies = outcomes.map(({ index: idx, error, written: { n, nModified = 0, upserted } }) => ({
    ok: 1,
    ...error?.reply,
    idx,
    n,
    ...('update' in operations[idx] && { nModified }),
    ...(upserted !== undefined && { upserted: { _id: upserted } }),
  }))
  const sum = (kind: string, of: (reply: (typeof replies)[number]) => number): number =>
    replies.reduce((total, reply) => total + (kind in operations[reply.idx] ? of(reply) : 0), 0)
  const errors = replies.filter(({ ok }) => ok === 0)
  return {
    ...cursors.first(
      'admin.$cmd.bulkWrite',
      listed(command.errorsOnly === true ? errors : replies),
      Infinity,
    ),
    nErrors: errors.length,
    nInserted: sum('insert', ({ n }) => n),
    nMatched: sum('update', ({ n, upserted }) => (upserted ? 0 : n)),
    nModified: sum('update', ({ nModified = 0 }) => nModified),
    nUpserted: sum('update', ({ upserted }) => Number(upserted !== undefined)),
    nDeleted: sum('delete', ({ n }) => n),
  }
}
