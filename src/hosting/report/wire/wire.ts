import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import {
  asText,
  describeBytes,
  type DecodedMessage,
  getHttp2Format,
  type MessageFormat,
} from '../../../engine/trace/message-format.js'
import { isHttpRequestStart } from '../../../engine/trace/http-format.js'
import type { SocketWrites } from '../../../engine/trace/socket-writes.js'
import { readHttpOrWebSocket } from './websocket-format.js'
import { isCorrupted, isDatagram, findSendEvent, findSentPayload } from '../../../tools/report/messages.js'
import type { DecodedChunk, SentPart } from '../../../tools/report/trace-reader.js'
import { groupBy } from '../../../tools/report/values.js'
import { readFrames } from './frames.js'
import { bufferOf, checked, damagedText, describeWrite, joined, notDecoded } from './decoding.js'
import { findPauses, splitAtPauses } from './http-parts.js'
import { MessageTexts } from './message-texts.js'
import { isSegment, type Segment } from './segment.js'
import { concealPart } from '../../../runs/secrets/conceal.js'

/** The data that is sent in one direction of a connection. */
interface Stream {
  /** The id of its connection, and its direction. */
  readonly key: string
  readonly id: string
  readonly up: boolean
  readonly sender: string | undefined
  readonly receiver: string | undefined
  /** Whether its sender has ended it. */
  isEnded?: boolean
  /** The bytes of each segment, by its number. */
  readonly parts: Map<number, string>
  /** The offset in the stream after each segment, by its number. */
  readonly ends: Map<number, number>
  /** The event in which each segment was first sent, by its number. */
  readonly sendings: Map<number, number>
  /** The number of its first segment. An excerpt may begin later than the connection. */
  readonly begin: number
  /** The segments that have arrived. */
  readonly arrived: Set<number>
  /** The number of the next segment that the program has not received. */
  next: number
  /** The number of messages that the program has received. */
  got: number
  messages?: readonly Placed[]
  /** The messages by the number of their last segment. */
  endings?: Map<number, Placed[]>
}

/** A message, and the segments that contain it. */
interface Placed {
  readonly message: DecodedMessage
  readonly first: number
  readonly last: number
}

/** The number of bytes that are enough to recognise the protocol. */
const OPENING = 16

const HTTP: MessageFormat = { read: readHttpOrWebSocket }

const CLOSES = 'closes the connection'
const CONTROL_TEXTS: Partial<Record<string, string>> = { 'tcp syn': 'connects', 'tcp fin': CLOSES }

/** The text of a message, and the number of its last segment. The end of a connection has no `message`. */
type Ending = readonly [text: string, last: number, message?: DecodedMessage]

/**
 * Reads the TCP data between hosted programs as messages of HTTP, databases and message brokers. A message may be split over several segments, which
 * may be lost and sent again. It belongs to the event in which the receiving program has all of it.
 */
export class Wire {
  private readonly streams = new Map<string, Stream>()
  private readonly texts = new Map<number, string>()
  private readonly causes = new Map<number, number>()
  private readonly sendings = new Map<number, number | undefined>()
  /** The last event in which the server of each connection received data. */
  private readonly asked = new Map<string, number>()

  private readonly labels = new MessageTexts()
  private readonly datagrams = new Map<string, readonly DecodedMessage[]>()

  private readonly formats: ReadonlyMap<string, MessageFormat>

  /** The description of each arrival of a write's first part. */
  private readonly splits = new Map<number, string>()
  /** The connections that a client has asked for, and that have not been accepted. */
  private readonly opening = new Set<string>()
  private readonly handshakes = new Set<string>()
  private readonly retransmissions = new Set<number | undefined>()
  /** The result of `sendingsOf` for each event. */
  private readonly lastParts = new Map<number, (number | undefined)[]>()

  constructor(private readonly trace: Trace) {
    this.formats = trace.formats
    for (const { id, kind, node, peer, payload } of trace)
      if (kind === 'send' && isSegment(payload)) this.sent(payload, id, node, peer)
    // A text depends on the other messages of the run, so all are read first.
    for (const { kind, node, peer, payload } of trace)
      if (kind === 'send' && isDatagram(payload))
        for (const message of this.readDatagram(payload.data)) this.labels.add(message, node, peer)
    for (const stream of this.streams.values())
      for (const { message } of this.messagesOf(stream))
        this.labels.add(message, stream.sender, stream.receiver)
    for (const event of trace) {
      if (event.kind !== 'deliver' && event.kind !== 'drop') continue
      const sent = findSentPayload(event, trace) ?? event.payload
      if (isDatagram(sent))
        this.texts.set(
          event.id,
          this.datagramText(isDatagram(event.payload) ? event.payload.data : sent.data),
        )
      if (!isSegment(sent)) continue
      if (event.kind === 'drop' || !isCorrupted(event, trace)) this.ended(event, sent)
      else this.texts.set(event.id, `${damagedText(event.payload)}, corrupted`)
    }
  }

  /**
   * Returns the messages that arrive or are lost in an event; undefined if a program receives nothing, or the event does not belong to a
   * connection.
   */
  textOf({ id }: TraceEvent): string | undefined {
    return this.texts.get(id)
  }

  chunkOf(text: string): DecodedChunk | undefined {
    return this.labels.chunkOf(text)
  }

  /** Describes the data of an event in which a program receives only the first part of a write. */
  splitIn({ id }: TraceEvent): string | undefined {
    return this.splits.get(id)
  }

  /**
   * Returns the cause of an event. For bytes that were sent again, this is the event in which they were first sent. For an answer, it is
   * the arrival of its request, even if the server had to wait for something else.
   */
  causeOf({ id, cause }: TraceEvent): number | undefined {
    return this.causes.get(id) ?? cause
  }

  /** Returns the event in which the segment of an arrival or a loss was first sent. */
  firstSendingOf(event: TraceEvent): number | undefined {
    // The cause of a replayed segment is the sending of another one.
    return this.sendings.get(event.id) ?? findSendEvent(event, this.trace)?.id
  }

  sentPartsOf({ id, payload }: TraceEvent, byWriter: boolean): SentPart[] {
    if (isDatagram(payload)) return [{ text: this.datagramText(payload.data) }]
    if (!isSegment(payload) || this.retransmissions.has(id)) return []
    if (payload.type !== 'tcp data')
      return CONTROL_TEXTS[payload.type] ? [{ text: CONTROL_TEXTS[payload.type] }] : []
    const stream = this.streams.get(`${payload.id} ${payload.up}`)!
    const end = stream.ends.get(payload.n!)!
    const findWriter = (to: number): number | undefined =>
      byWriter ? this.findWrite(stream, Math.min(to, end) - 1)?.event : undefined
    const ending = (stream.endings ??= groupBy(this.messagesOf(payload), ({ last }) => last)).get(payload.n!)
    if (ending === undefined) return [{ writer: findWriter(end) }]
    return [...groupBy(ending, ({ message }) => findWriter(message.to))].map(([writer, own]) => ({
      text: this.join(own.map(({ message, last }) => [this.labels.textOf(message), last, message])),
      writer,
    }))
  }

  sendingsOf(event: TraceEvent): readonly (number | undefined)[] {
    return this.lastParts.get(event.id) ?? [this.firstSendingOf(event)]
  }

  isRetransmission(eventId: number | undefined): boolean {
    return this.retransmissions.has(eventId)
  }

  private sent(
    { type, id, up, n, data = '' }: Segment,
    event: number,
    sender?: string,
    receiver?: string,
  ): void {
    if (type === 'tcp syn' && !this.streams.has(`${id} true`)) this.opening.add(id)
    else if (type !== 'tcp rst') this.opening.delete(id)
    const key = `${id} ${up}`
    if (type.startsWith('tcp syn')) {
      if (this.handshakes.has(key)) this.retransmissions.add(event)
      this.handshakes.add(key)
    }
    if (n === undefined) return
    let stream = this.streams.get(key)
    if (stream === undefined)
      this.streams.set(
        key,
        (stream = {
          key,
          id,
          up,
          sender,
          receiver,
          parts: new Map(),
          ends: new Map(),
          sendings: new Map(),
          begin: n,
          arrived: new Set(),
          next: n,
          got: 0,
        }),
      )
    if (stream.parts.has(n)) return void this.retransmissions.add(event)
    if (type === 'tcp fin') stream.isEnded = true
    stream.parts.set(n, data)
    stream.ends.set(n, (stream.ends.get(n - 1) ?? 0) + data.length)
    stream.sendings.set(n, event)
  }

  private ended({ id, kind }: TraceEvent, segment: Segment): void {
    const { type, n } = segment
    if (type === 'tcp rst')
      return void this.texts.set(
        id,
        this.opening.has(segment.id)
          ? `connection refused at port ${/:(\d+) /.exec(segment.id)?.[1]}`
          : 'connection reset',
      )
    if (type === 'tcp syn' && kind === 'drop') return void this.texts.set(id, 'connects')
    const stream = this.streams.get(`${segment.id} ${segment.up}`)
    if (n === undefined || stream === undefined) return
    this.sendings.set(id, stream.sendings.get(n))
    if (kind === 'deliver') this.follow(id, segment, stream.sendings.get(n))
    const isNext = kind === 'deliver' && stream.next === n && !stream.arrived.has(n + 1)
    if (isNext && !segment.isJoined && this.isContinued(stream, n)) {
      const first = stream.parts.get(n)!
      const rest = stream.parts.get(n + 1)!
      this.splits.set(
        id,
        `split write, ${first.length} of ${first.length + rest.length} bytes: ${concealPart(asText(first))}`.replace(
          /: \d+ bytes$/,
          '',
        ),
      )
    }
    const endings = kind === 'drop' ? this.lost(segment, n) : this.arrived(segment, stream, n)
    if (endings.length > 0) this.texts.set(id, this.join(endings))
    this.lastParts.set(
      id,
      endings.map(([, last]) => stream.sendings.get(last)),
    )
  }

  private join(endings: readonly Ending[]): string {
    const messages = endings.flatMap(([, , message]) => message ?? [])
    return this.labels.addChunk(joined(endings.map(([text]) => text)), messages)
  }

  /** Returns whether the next segment has more data of the same write. */
  private isContinued({ parts, sendings }: Stream, n: number): boolean {
    if (!parts.get(n + 1) || !sendings.has(n)) return false
    const [first, second] = [n, n + 1].map((one) => this.trace.get(sendings.get(one)!))
    return first.cause === second.cause && first.at === second.at
  }

  private datagramText(data: string): string {
    const messages = this.readDatagram(data)
    return this.labels.addChunk(messages.map((message) => this.labels.textOf(message)).join('; '), messages)
  }

  private readDatagram(data: string): readonly DecodedMessage[] {
    if (!this.datagrams.has(data)) {
      const decoded = this.decoded(data)
      const whole = { text: decoded ?? (describeBytes(data) || '0 bytes'), from: 0, to: data.length }
      this.datagrams.set(data, (decoded === undefined ? readFrames(data) : undefined) ?? [whole])
    }
    return this.datagrams.get(data)!
  }

  /** Returns what the decoder of the scenario makes of a write. */
  private decoded(data: string): string | undefined {
    try {
      const value = this.trace.processes.decode?.(bufferOf(data))
      return value === undefined || typeof value === 'string' ? value : this.labels.formatDecoded(value)
    } catch (error) {
      return notDecoded(error) + asText(data)
    }
  }

  /** Returns a message for each write of a stream that has a text. */
  private writesOf(
    stream: Stream,
    numbers: readonly number[],
    textOf: (data: string) => string | undefined,
  ): Placed[] {
    const writes: Placed[] = []
    let first = 0
    let data = ''
    for (const last of numbers) {
      if (data === '') first = last
      data += stream.parts.get(last)!
      if (data === '' || this.isContinued(stream, last)) continue
      // Writes of several events may have left together.
      const total = stream.ends.get(last)!
      while (data !== '') {
        const from = total - data.length
        const end = Math.min(total, this.findWrite(stream, from)?.end ?? total)
        const text = textOf(data.slice(0, end - from))
        if (text !== undefined) writes.push({ message: { text, from, to: end }, first, last })
        data = data.slice(end - from)
      }
    }
    return writes
  }

  /** Returns the write with the byte at an offset. In a trace with gaps, offsets and event ids are invalid. */
  private findWrite({ key }: Stream, offset: number): ReturnType<SocketWrites['find']> {
    return this.trace.gaps.length === 0 ? this.trace.processes.socketWrites.find(key, offset) : undefined
  }

  private follow(event: number, { id, up, type }: Segment, sending: number | undefined): void {
    const cause = up || type === 'tcp fin' ? sending : (this.asked.get(id) ?? sending)
    if (cause !== undefined) this.causes.set(event, cause)
    if (up) this.asked.set(id, event)
  }

  private lost(segment: Segment, n: number): Ending[] {
    if (segment.type === 'tcp fin') return [[CLOSES, n]]
    return this.messagesOf(segment)
      .filter(({ first, last }) => first <= n && n <= last)
      .map(({ message, last }) => [this.labels.textOf(message), last, message])
  }

  private arrived(segment: Segment, stream: Stream, n: number): Ending[] {
    if (n < stream.next || stream.arrived.has(n)) return []
    stream.arrived.add(n)
    const before = stream.next
    while (stream.arrived.has(stream.next)) stream.next++
    if (stream.next === before) return []
    const messages = this.messagesOf(segment)
    const texts: Ending[] = []
    for (; stream.got < messages.length && messages[stream.got].last < stream.next; stream.got++) {
      const { message, last } = messages[stream.got]
      const text = this.labels.textOf(message)
      texts.push([message.cut ? `${text} (the rest never came)` : text, last, message])
    }
    return segment.type === 'tcp fin' ? [...texts, [CLOSES, n]] : texts
  }

  private messagesOf({ id, up }: Pick<Segment, 'id' | 'up'>): readonly Placed[] {
    const stream = this.streams.get(`${id} ${up}`)!
    if (stream.messages !== undefined) return stream.messages
    const numbers = [...stream.parts.keys()].sort((a, b) => a - b)
    const ends: number[] = []
    let bytes = ''
    for (const n of numbers) ends.push((bytes += stream.parts.get(n)!).length)
    const pauses = findPauses(
      numbers.map((n, i) => ({ end: ends[i], at: this.trace.get(stream.sendings.get(n)!).at })),
      (offset) => this.findWrite(stream, offset)?.event,
    )
    let at = 0
    // Call it with ascending positions.
    const segmentAt = (place: number): number => {
      while (place >= ends[at]) at++
      return numbers[at]
    }
    const asSent = (remark = ''): Placed[] =>
      this.writesOf(
        stream,
        numbers,
        (data) => this.decoded(data) ?? describeWrite(data)?.replace(/^/, () => remark),
      )
    const hasDecoder = (): boolean =>
      this.trace.processes.decode !== undefined &&
      this.writesOf(stream, numbers, (data) => this.decoded(data)).length > 0
    try {
      const format = this.formatOf(id, up ? stream.receiver : stream.sender, bytes)
      stream.messages =
        (format
          ? format.read(bytes, up, () => this.askedIn(id))
          : hasDecoder()
            ? undefined
            : readFrames(bytes)
        )
          ?.map(checked)
          .flatMap((message) =>
            format === HTTP ? splitAtPauses(bytes, message, pauses, !stream.isEnded) : message,
          )
          .filter(({ text, to, from }) => text !== '' && to > from && from < bytes.length)
          .map((message) => ({
            message,
            first: segmentAt(message.from),
            last: segmentAt(Math.min(message.to, bytes.length) - 1),
          })) ?? asSent()
      // A short write after the last recognised frame is a message too.
      const end = stream.messages.at(-1)?.last ?? Infinity
      if (!format) stream.messages = [...stream.messages, ...asSent().filter(({ first }) => first > end)]
    } catch (error) {
      // A report must also be possible if a program has sent nonsense, or the format has a mistake.
      stream.messages = asSent(notDecoded(error))
    }
    return stream.messages
  }

  /** Returns everything that the client of a connection has sent. */
  private askedIn(id: string): string {
    const parts = [...(this.streams.get(`${id} true`)?.parts ?? [])].sort(([a], [b]) => a - b)
    return parts.map(([, data]) => data).join('')
  }

  /** Returns the format of a connection, from its server and from the first bytes of its client, which may arrive in pieces. */
  private formatOf(id: string, server: string | undefined, bytes: string): MessageFormat | undefined {
    const client = this.streams.get(`${id} true`)
    let asked = ''
    for (let n = client?.begin ?? 0; asked.length < OPENING; n++) {
      const part = client?.parts.get(n)
      if (part === undefined) break
      asked += part
    }
    const own = server === undefined ? undefined : this.formats.get(server)
    if (own !== undefined && (own.recognises?.(asked) ?? true)) return own
    const http2 = getHttp2Format()
    if (http2?.recognises(asked) === true && !bytes.startsWith('HTTP/1')) return http2
    if (isHttpRequestStart(asked) || /^HTTP\/1/.test(bytes)) return HTTP
    return [...this.formats.values()].find((format) => format.recognises?.(asked) === true)
  }
}
