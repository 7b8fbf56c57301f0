import { Binary, Long, type Timestamp } from 'bson'
import type { Source } from './cursors.js'
import { allowOnly, fail, failure, refuse } from './errors.js'
import type { Stage } from './groups.js'
import type { Instance } from './instance.js'
import { pipeline } from './pipelines.js'
import type { Scope } from './scope.js'
import type { Change } from './store.js'
import { type Document, keyOf, same, valueAt } from './values.js'

/** A place in the oplog: an entry, and a change in it. */
interface Place {
  readonly entry: number
  readonly change: number
}

const DIGITS = 8
/** The place after all changes of an entry. */
const END = 0xff_ff_ff_ff
/** The place of the event `invalidate` in its entry. */
const INVALIDATION = END - 1

const tokenOf = ({ entry, change }: Place): Document => ({
  _data: entry.toString(16).padStart(DIGITS, '0') + change.toString(16).padStart(DIGITS, '0'),
})

/** @throws ServerError when the token is not one of this server */
function placeOf(token: unknown): Place {
  const data = (token as Document)._data
  if (typeof data !== 'string' || !/^[\da-f]{16}$/.test(data)) fail(260, 'the resume token is not valid')
  return { entry: parseInt(data.slice(0, DIGITS), 16), change: parseInt(data.slice(DIGITS), 16) }
}

/** The names of changes in events. */
const OPERATIONS: Partial<Record<Change['op'], string>> = {
  insert: 'insert',
  update: 'update',
  replace: 'replace',
  delete: 'delete',
  drop: 'drop',
  rename: 'rename',
  'drop database': 'dropDatabase',
}

const STARTS = ['resumeAfter', 'startAfter', 'startAtOperationTime']

function namespaceOf(ns: string): Document {
  const dot = ns.indexOf('.')
  return { db: ns.slice(0, dot), ...(dot + 1 < ns.length && { coll: ns.slice(dot + 1) }) }
}

/** The changes of a collection, of a database or of all, for one client. It shows a change when a majority has it on disk. */
export class ChangeStream implements Source {
  readonly tail = 'waits'
  private place: Place
  private readonly run: Stage
  /** The entry that has removed what the stream watches. */
  private invalidated: number | undefined

  /** @param watched - `shop.orders` for a collection, `shop.` for a database, and an empty text for all */
  constructor(
    private readonly server: Instance,
    private readonly watched: string,
    private readonly options: Document,
    stages: readonly Document[],
    scope: Scope,
  ) {
    if (server.settings.replSetName === undefined)
      fail(40_573, 'The $changeStream stage is only supported on replica sets')
    allowOnly(
      options,
      [...STARTS, 'fullDocument', 'fullDocumentBeforeChange', 'allChangesForCluster', 'showExpandedEvents'],
      '$changeStream',
    )
    if (options.showExpandedEvents === true) refuse('showExpandedEvents')
    if (STARTS.filter((name) => name in options).length > 1)
      fail(40_674, 'Only one type of resume option is allowed, but multiple were found.')
    for (const image of [options.fullDocument ?? 'default', options.fullDocumentBeforeChange ?? 'off'])
      if (!['default', 'off', 'updateLookup', 'whenAvailable', 'required'].includes(image as string))
        fail(2, 'This kind of full document is not a valid value.')
    this.run = pipeline(stages, scope)
    for (const [name] of stages.map(Object.keys))
      if (!/^\$(match|project|addFields|set|unset|replaceRoot|replaceWith|redact)$/.test(name))
        fail(20, `Stage ${name} is not permitted in a $changeStream pipeline`)
    const token = options.resumeAfter ?? options.startAfter
    this.place =
      token !== undefined
        ? placeOf(token)
        : { entry: 'startAtOperationTime' in options ? 0 : server.member.committed, change: END }
    if (this.place.change !== INVALIDATION) return
    if ('resumeAfter' in options)
      fail(
        260,
        "Attempting to resume a change stream using 'resumeAfter' is not allowed from an invalidate notification",
      )
    this.place = { ...this.place, change: END }
  }

  more(): Document {
    return { postBatchResumeToken: tokenOf(this.place) }
  }

  isOver(): boolean {
    return this.place.change === INVALIDATION
  }

  *rest(): Generator<Document> {
    for (const event of this.events())
      for (const result of this.run([event])) {
        if (!same(result._id, event._id))
          throw failure(
            280,
            'Encountered an event whose _id field, which contains the resume token, was modified by the pipeline.',
            { errorLabels: ['NonResumableChangeStreamError'] },
          )
        yield result
      }
  }

  private *events(): Generator<Document> {
    const { oplog, member } = this.server
    const start = this.options.startAtOperationTime as Timestamp | undefined
    for (let entry = Math.max(1, this.place.entry); entry <= member.committed && !this.isOver(); entry++) {
      const { changes, isRestore = false } = oplog.at(entry)
      const isShown = !isRestore && (start === undefined || oplog.timeAt(entry).compare(start) >= 0)
      const from = entry === this.place.entry ? this.place.change + 1 : 0
      for (
        let change = from;
        isShown && change < changes.length && this.invalidated === undefined;
        change++
      ) {
        const one = changes[change]
        const names = [one.ns, one.to ?? one.ns]
        const isCollection = /[^.]$/.test(this.watched)
        if (
          !(one.op in OPERATIONS) ||
          !names.some((ns) => (isCollection ? ns === this.watched : ns.startsWith(this.watched)))
        )
          continue
        if (
          isCollection
            ? one.op === 'drop' || one.op === 'rename'
            : one.op === 'drop database' && this.watched !== ''
        )
          this.invalidated = entry
        this.place = { entry, change }
        yield this.event(one)
      }
      this.place = { entry, change: this.invalidated === entry ? INVALIDATION : END }
      if (this.isOver()) yield this.head('invalidate')
    }
  }

  /** Returns the fields that all events have. */
  private head(operationType: string): Document {
    const { oplog } = this.server
    const { at, retry } = oplog.at(this.place.entry)
    return {
      _id: tokenOf(this.place),
      ...(retry?.statement === 'commit' && {
        txnNumber: Long.fromNumber(retry.number),
        lsid: { id: Binary.createFromHexString(retry.session, Binary.SUBTYPE_UUID) },
      }),
      operationType,
      clusterTime: oplog.timeAt(this.place.entry),
      wallTime: new Date(at),
    }
  }

  private event({ op, ns, id, doc, paths = [], to }: Change): Document {
    const { server, options, place } = this
    const head = this.head(OPERATIONS[op]!)
    if (id === undefined) return { ...head, ...(to && { to: namespaceOf(to) }), ns: namespaceOf(ns) }
    const hasImages =
      valueAt(server.store.collections.get(ns)?.options, 'changeStreamPreAndPostImages.enabled') === true
    const image = (mode: unknown, document: Document | undefined): unknown => {
      if (mode === 'updateLookup') return server.store.document(ns, keyOf(id), server.committed()) ?? null
      if (mode === 'required' && !hasImages)
        fail(47, 'Change stream was configured to require a pre- or post-image, but it was not found')
      return mode === 'required' || mode === 'whenAvailable' ? (hasImages ? document : null) : undefined
    }
    const values = paths.map((path) => [path, valueAt(doc, path)] as const)
    const fields = {
      ...head,
      fullDocument: op === 'update' ? image(options.fullDocument, doc) : doc,
      ns: namespaceOf(ns),
      documentKey: { _id: id },
      updateDescription:
        op !== 'update'
          ? undefined
          : {
              updatedFields: Object.fromEntries(values.filter(([, value]) => value !== undefined)),
              removedFields: values.filter(([, value]) => value === undefined).map(([path]) => path),
              truncatedArrays: [],
            },
      fullDocumentBeforeChange:
        op === 'insert'
          ? undefined
          : image(options.fullDocumentBeforeChange, server.oplog.at(place.entry).before[place.change][0].doc),
    }
    return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
  }
}
