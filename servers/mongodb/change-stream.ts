import { Timestamp } from 'bson'
import { ServerError } from './errors.js'
import type { Instance } from './instance.js'
import { aggregate } from './pipelines.js'
import type { Change } from './store.js'
import { type Document, keyOf, same } from './values.js'

/** A place in the oplog: an entry, and a change in it. */
interface Place {
  readonly entry: number
  readonly change: number
}

const DIGITS = 8

const tokenOf = ({ entry, change }: Place): Document => ({
  _data: entry.toString(16).padStart(DIGITS, '0') + change.toString(16).padStart(DIGITS, '0'),
})

/** @throws ServerError when the token is not one of this server */
function placeOf(token: Document): Place {
  const data = token._data
  if (typeof data !== 'string' || !/^[\da-f]{16}$/.test(data))
    throw new ServerError(260, 'InvalidResumeToken', 'the resume token is not valid')
  return { entry: parseInt(data.slice(0, DIGITS), 16), change: parseInt(data.slice(DIGITS), 16) }
}

/** The names of changes in events. */
const OPERATIONS: Partial<Record<Change['op'], string>> = {
  insert: 'insert',
  update: 'update',
  replace: 'replace',
  delete: 'delete',
  drop: 'drop',
}

/** The changes of a collection, of a database or of all, for one client. It shows a change when a majority has it on disk. */
export class ChangeStream {
  private place: Place

  constructor(
    private readonly server: Instance,
    /** Whether a change in this collection belongs to the stream. */
    private readonly includes: (ns: string) => boolean,
    private readonly options: Document,
    private readonly pipeline: readonly Document[],
  ) {
    const token = (options.resumeAfter ?? options.startAfter) as Document | undefined
    const start = options.startAtOperationTime as Timestamp | undefined
    if (token !== undefined) this.place = placeOf(token)
    else this.place = { entry: start === undefined ? server.member.committed : start.i - 1, change: Infinity }
  }

  /** The token with which a client continues after the last event. */
  get token(): Document {
    return tokenOf({ ...this.place, change: Math.min(this.place.change, 0xff_ff_ff_ff) })
  }

  /** Returns the changes since the last call. */
  next(): readonly Document[] {
    const { committed } = this.server.member
    const events: Document[] = []
    for (let entry = Math.max(1, this.place.entry); entry <= committed; entry++) {
      const { changes, isRestore = false } = this.server.oplog.at(entry)
      for (const [change, one] of isRestore ? [] : changes.entries()) {
        const isNew = entry > this.place.entry || change > this.place.change
        if (isNew && one.op in OPERATIONS && this.includes(one.ns))
          events.push(this.event({ entry, change }, one))
      }
    }
    if (committed > this.place.entry) this.place = { entry: committed, change: Infinity }
    return aggregate(events, this.pipeline, this.server, { collection: () => [] })
  }

  private event(place: Place, { op, ns, id, doc }: Change): Document {
    const { server, options } = this
    const { before, at } = server.oplog.at(place.entry)
    const dot = ns.indexOf('.')
    const event = {
      _id: tokenOf(place),
      operationType: OPERATIONS[op],
      clusterTime: new Timestamp({ t: Math.floor(at / 1000), i: place.entry }),
      wallTime: new Date(at),
      ns: { db: ns.slice(0, dot), coll: ns.slice(dot + 1) },
      ...(op !== 'drop' && { documentKey: { _id: id } }),
    }
    if (op === 'insert' || op === 'replace') return { ...event, fullDocument: doc }
    if (op !== 'update') return event
    const wantsAll = ['updateLookup', 'whenAvailable', 'required'].includes(String(options.fullDocument))
    return {
      ...event,
      updateDescription: difference(before[place.change][0].doc ?? {}, doc!),
      ...(wantsAll && { fullDocument: server.store.document(ns, keyOf(id)) ?? null }),
    }
  }
}

/** Describes an update by the fields of the first level that differ. */
function difference(before: Document, after: Document): Document {
  const updated = Object.entries(after).filter(
    ([name, value]) => !(name in before) || !same(before[name], value),
  )
  return {
    updatedFields: Object.fromEntries(updated),
    removedFields: Object.keys(before).filter((name) => !(name in after)),
    truncatedArrays: [],
  }
}
