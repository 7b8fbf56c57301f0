import { ServerError } from '../errors.js'
import { type Fields, numberOf } from './bson.js'
import { ChangeStream, Tokens } from './change-stream.js'
import { batchIn, cursorIn, isOk, type Mongod, partsOf } from './mongod.js'
import type { Names } from './names.js'

interface Cursor {
  readonly real: bigint
  readonly ns: string
  /** Whether `getMore` waits for new data. */
  readonly awaits: boolean
  readonly stream?: ChangeStream
}

/** The number of documents in a first batch without `batchSize`. */
const FIRST_BATCH = 101

/** The open cursors, under virtual ids. */
export class Cursors {
  private readonly open = new Map<unknown, Cursor>()
  private readonly tokens = new Tokens()
  private last = 0n

  constructor(
    private readonly mongod: Mongod,
    private readonly names: Names,
  ) {}

  /** Runs a command that may open a cursor, and returns the reply for its client. */
  first(command: Fields): Fields {
    const stream = ChangeStream.in(command, this.mongod, this.names, this.tokens)
    const reply = this.mongod.ask(stream?.command ?? command)
    const { id: real = 0n, ns } = cursorIn(reply) as { readonly id?: bigint; readonly ns: string }
    if (real === 0n) return reply
    const id = ++this.last
    this.open.set(id, {
      real,
      ns,
      awaits: stream !== undefined || command.awaitData === true,
      ...(stream && { stream }),
    })
    if (stream === undefined) return { ...reply, cursor: { ...cursorIn(reply), id } }
    stream.id = real
    const [$db, collection] = partsOf(ns)
    const size = numberOf(cursorIn(command).batchSize ?? FIRST_BATCH)
    const failure =
      size > 0
        ? stream.collect({ getMore: id, collection, lsid: command.lsid, ...apiOf(command), $db })
        : undefined
    return this.events(id, failure, 'firstBatch', size)
  }

  /** Returns whether a `getMore` waits for data. */
  awaits({ getMore }: Fields): boolean {
    return this.open.get(getMore)?.awaits === true
  }

  /**
   * Runs `getMore` without waiting.
   *
   * @throws ServerError when the cursor does not exist
   */
  next(command: Fields): Fields {
    const id = command.getMore as bigint
    const cursor = this.open.get(id)
    if (cursor === undefined) throw new ServerError(43, 'CursorNotFound', `cursor id ${id} not found`)
    const { real, stream, awaits } = cursor
    if (stream !== undefined) {
      const failure = stream.hasEvents ? undefined : stream.collect(command)
      return this.events(id, failure, 'nextBatch', numberOf(command.batchSize) || Infinity)
    }
    const reply = this.mongod.ask({ ...command, getMore: real, ...(awaits && { maxTimeMS: 1 }) })
    if (!isOk(reply)) return reply
    if (cursorIn(reply).id === 0n) this.open.delete(id)
    return { ...reply, cursor: { ...cursorIn(reply), id: this.open.has(id) ? id : 0n } }
  }

  /** Runs `killCursors`. */
  kill(ids: readonly unknown[]): Fields {
    const cursorsKilled = ids.filter((id) => this.open.has(id))
    const cursorsNotFound = ids.filter((id) => !this.open.has(id))
    for (const id of new Set(cursorsKilled)) {
      const { real, ns } = this.open.get(id)!
      const [$db, killCursors] = partsOf(ns)
      this.mongod.ask({ killCursors, cursors: [real], $db })
      this.open.delete(id)
    }
    return { cursorsKilled, cursorsNotFound, cursorsAlive: [], cursorsUnknown: [], ok: 1 }
  }

  killAll(): void {
    this.kill([...this.open.keys()])
  }

  private events(id: bigint, failure: Fields | undefined, field: string, size: number): Fields {
    const { ns, stream } = this.open.get(id) as Required<Cursor>
    const { batch, postBatchResumeToken } = stream.take(size)
    if (stream.id === 0n && !stream.hasEvents) this.open.delete(id)
    const cursor = { [field]: batch, postBatchResumeToken, id: this.open.has(id) ? id : 0n, ns }
    return failure ?? { cursor, ok: 1 }
  }
}

/** Returns whether a reply to `getMore` has no data, although more may come. */
export const isEmpty = (reply: Fields): boolean =>
  isOk(reply) && cursorIn(reply).id !== 0n && batchIn(reply).length === 0

/** Returns the fields for the stable API, which all commands of a cursor must repeat. */
const apiOf = (command: Fields): Fields =>
  Object.fromEntries(Object.entries(command).filter(([key]) => key.startsWith('api')))
