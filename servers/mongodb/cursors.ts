import { Long } from 'bson'
import { fail } from './errors.js'
import { type Document, LARGEST, sizeOf } from './values.js'

/** A result that the client reads in several batches. */
export interface Source {
  /** Returns the documents after those that were taken from earlier calls. */
  rest(): Iterator<Document, void>
  /** Whether it knows that it has no more documents. Most results show this only when it looks for another one. */
  isOver(): boolean
  /** Whether it stays open at its end, and whether `getMore` then waits for new documents. */
  readonly tail?: 'polls' | 'waits' | undefined
  /** Returns further fields of each answer. */
  more?(): Document
}

interface Cursor {
  readonly ns: string
  readonly source: Source
  /** The document that did not fit into the last batch. */
  left?: Document | undefined
  session?: string | undefined
  /** The number of the transaction in which it was opened. */
  transaction?: number | undefined
}

/** The number of documents in a first batch without `batchSize`. */
const FIRST_BATCH = 101

/** Returns a result that later writes do not change. */
export function listed(documents: readonly Document[]): Source {
  let taken = 0
  return {
    *rest() {
      while (taken < documents.length) yield documents[taken++]
    },
    isOver: () => false,
  }
}

/** The open cursors of a server. */
export class Cursors {
  private readonly open = new Map<number, Cursor>()
  private last = 0

  /** Answers with the first documents of a result. */
  first(ns: string, source: Source, batchSize: unknown = FIRST_BATCH, isSingle = false): Document {
    const cursor: Cursor = { ns, source }
    const [batch, isOver] = read(cursor, Number(batchSize))
    const id = isOver || isSingle ? 0 : ++this.last
    if (id !== 0) this.open.set(id, cursor)
    return answer(id, cursor, { firstBatch: batch })
  }

  /** @throws ServerError when the cursor does not exist */
  get(id: number): Cursor {
    return this.open.get(id) ?? fail(43, `cursor id ${id} not found`)
  }

  /** Answers with the next documents. Returns undefined instead of an empty batch of an open cursor, if `mayWait` is set. */
  next(id: number, batchSize: number, mayWait: boolean): Document | undefined {
    const cursor = this.get(id)
    // An error ends the cursor.
    this.open.delete(id)
    const [batch, isOver] = read(cursor, batchSize)
    if (!isOver) this.open.set(id, cursor)
    return mayWait && !isOver && batch.length === 0
      ? undefined
      : answer(isOver ? 0 : id, cursor, { nextBatch: batch })
  }

  /** Notes the session and the transaction of the cursor in an answer. */
  belongsTo({ cursor }: Document, session: string | undefined, transaction: number | undefined): void {
    const found = this.open.get(Number((cursor as Document | undefined)?.id))
    if (found !== undefined) Object.assign(found, { session, transaction })
  }

  closeAllOf(session: string): void {
    for (const [id, cursor] of this.open) if (cursor.session === session) this.open.delete(id)
  }

  close(id: number): boolean {
    return this.open.delete(id)
  }
}

const answer = (id: number, { ns, source }: Cursor, batch: Document): Document => ({
  cursor: { id: Long.fromNumber(id), ns, ...batch, ...source.more?.() },
  ok: 1,
})

function read(cursor: Cursor, size: number): readonly [batch: Document[], isOver: boolean] {
  const { source } = cursor
  const batch: Document[] = []
  const rest = source.rest()
  for (let bytes = 0; batch.length < size;) {
    const document = cursor.left ?? rest.next().value
    if (document === undefined) return [batch, source.tail === undefined || source.isOver()]
    bytes += sizeOf(document)
    if (bytes > LARGEST && batch.length === 0)
      fail(10_334, `BSONObj size: ${bytes} is invalid. Size must be between 0 and 16MB`)
    cursor.left = bytes > LARGEST ? document : undefined
    if (cursor.left !== undefined) return [batch, false]
    batch.push(document)
  }
  return [batch, source.isOver()]
}
