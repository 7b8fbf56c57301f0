import { waitUntil } from 'seedbed/server'
import { refusal, ServerError } from '../errors.js'
import { date, encode, type Fields, isFields, keyOf, listOf, mapFields, timeOf, timestamp } from './bson.js'
import { batchIn, cursorIn, isOk, type Mongod } from './mongod.js'
import { type Names, withoutRealNames } from './names.js'

/** The largest batch, bytes. */
const BATCH_BYTES = 15 * 2 ** 20

/** The end of a token that stands for everything up to its time. */
const ALL = 'FFFFFFFF'

const hex = (value: bigint | number, digits: number): string =>
  value.toString(16).toUpperCase().padStart(digits, '0')

/** Returns the time with which real and virtual resume tokens begin; undefined for any other value. */
function timeIn(token: unknown): bigint | undefined {
  const digits = isFields(token) && /^82([\dA-F]{16})/.exec(String(token._data))?.[1]
  return digits ? BigInt(`0x${digits}`) : undefined
}

const upTo = (time: bigint): Fields => ({ _data: `82${hex(time, 16)}${ALL}` })

/** The virtual resume tokens of events. They outlive crashes. */
export class Tokens {
  private readonly virtual = new Map<string, Fields>()
  private readonly real = new Map<string, unknown>()

  of(real: unknown, time: bigint): Fields {
    if (!this.virtual.has(keyOf(real))) {
      const token = { _data: `82${hex(time, 16)}${hex(this.real.size, 8)}` }
      this.virtual.set(keyOf(real), token)
      this.real.set(keyOf(token), real)
    }
    return this.virtual.get(keyOf(real))!
  }

  realOf(token: unknown): unknown {
    return this.real.get(keyOf(token))
  }
}

/** The fields of an event that are real until the gate has translated them. */
const REAL = '(_id|clusterTime|wallTime|lsid|collectionUUID)'

/** @throws ServerError when later stages compute with real values */
function admitStages(stages: readonly Fields[]): void {
  const text = (value: unknown): string =>
    JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? 0 : part)) ?? ''
  for (const stage of stages) {
    const found =
      new RegExp(`"\\$${REAL}["."]|"\\$(\\$ROOT|\\$CURRENT)"`).exec(text(stage)) ??
      new RegExp(`(?:^\\{|[[,]\\{|,)"${REAL}["."]`).exec(text(stage.$match))
    if (found !== null) throw refusal(`${found[1] ?? found[2]} in the pipeline of a change stream`)
  }
}

/** A change stream. The real server finds events at its own pace, so the gate collects all of them before it answers. */
export class ChangeStream {
  /** The command that opens it in the real server. */
  readonly command: Fields
  /** The id of the real cursor; 0 after its end. */
  id = 0n
  private events: Fields[] = []
  /** The token after the last delivered event. */
  private position: unknown
  /** The virtual time after which its events lie. */
  private readonly after: bigint = 0n
  /** The virtual time up to which it has collected. */
  private collected = 0n

  /** Returns undefined if the command opens no change stream. */
  static in(command: Fields, mongod: Mongod, names: Names, tokens: Tokens): ChangeStream | undefined {
    const [first, ...others] = listOf(command.pipeline)
    if (!('aggregate' in command) || !isFields(first?.$changeStream)) return undefined
    admitStages(others)
    return new ChangeStream(command, first.$changeStream, mongod, names, tokens)
  }

  private constructor(
    given: Fields,
    options: Fields,
    private readonly mongod: Mongod,
    private readonly names: Names,
    private readonly tokens: Tokens,
  ) {
    const [key, ...others] = ['resumeAfter', 'startAfter', 'startAtOperationTime'].filter(
      (one) => one in options,
    )
    const start = options[key]
    const event = tokens.realOf(start)
    const first = timeOf(start)
    const after = key === undefined ? names.last.virtual : first === undefined ? timeIn(start) : first - 1n
    let real = options
    if (event !== undefined) real = { ...options, [key]: event }
    else if (after !== undefined && others.length === 0) {
      if (timeIn(start) !== undefined && keyOf(start) !== keyOf(upTo(after)))
        throw new ServerError(
          280,
          'ChangeStreamFatalError',
          'cannot resume stream; the resume token was not found.',
          {
            errorLabels: ['NonResumableChangeStreamError'],
          },
        )
      this.after = after
      const startAtOperationTime = timestamp(names.realTime(after) + 1n)
      real = { ...options, resumeAfter: undefined, startAfter: undefined, startAtOperationTime }
    }
    this.position = event === undefined ? upTo(this.after < 0n ? 0n : this.after) : start
    const pipeline = [{ $changeStream: real }, ...(given.pipeline as unknown[]).slice(1)]
    this.command = { ...given, pipeline, cursor: { batchSize: 0 } }
  }

  get hasEvents(): boolean {
    return this.events.length > 0
  }

  /** Reads the events of all writes so far. Returns the reply of the server if that fails. */
  collect(getMore: Fields): Fields | undefined {
    const { last } = this.names
    if (this.id === 0n || this.collected === last.virtual) return undefined
    const found: Fields[][] = []
    let reply: Fields = {}
    waitUntil('a change stream of MongoDB to reach the last write', () => {
      reply = this.mongod.ask({ ...getMore, getMore: this.id, batchSize: undefined, maxTimeMS: 1 })
      const { id = 0n, postBatchResumeToken } = cursorIn(reply)
      this.id = id as bigint
      found.push(batchIn(reply))
      return id === 0n || (found.at(-1)!.length === 0 && timeIn(postBatchResumeToken)! >= last.real)
    })
    if (!isOk(reply)) return reply
    this.collected = last.virtual
    this.events = [...this.events, ...found.flat().flatMap((event) => this.translated(event))]
    return undefined
  }

  /** Returns the next events, and the token after them. */
  take(size: number): { readonly batch: Fields[]; readonly postBatchResumeToken: unknown } {
    let count = 0
    for (let bytes = 0; count < this.events.length && count < size; count++)
      if ((bytes += encode(this.events[count]).length) > BATCH_BYTES && count > 0) break
    const batch = this.events.splice(0, count)
    if (count > 0) this.position = batch.at(-1)!._id
    else if (!this.hasEvents && this.collected > timeIn(this.position)!) this.position = upTo(this.collected)
    return { batch, postBatchResumeToken: this.position }
  }

  private translated(event: Fields): Fields[] {
    const { names } = this
    const { virtual, ms, isHidden } = names.writeAt(timeIn(event._id)!)
    if (isHidden || virtual <= this.after) return []
    return [
      mapFields(event, (value, key) => {
        if (key === '_id') return this.tokens.of(value, virtual)
        if (key === 'clusterTime' || key === 'commitTimestamp') return timestamp(virtual)
        if (key === 'wallTime') return date(ms)
        if (key === 'lsid') return names.session(value)
        if (key === 'collectionUUID') return names.uuid(value)
        if (key === 'operationDescription' && isFields(value) && 'dropTarget' in value)
          return { ...value, dropTarget: names.uuid(value.dropTarget) }
        // `$out` writes to a collection with a random name.
        const isTemporary = key === 'ns' && isFields(value) && String(value.coll).startsWith('tmp.agg_out.')
        return isTemporary ? { ...value, coll: withoutRealNames(value.coll as string) } : value
      }),
    ]
  }
}
