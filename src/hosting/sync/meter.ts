import { isObjectOrArray } from '../../engine/input/is-object.js'
import type { MessageView, NodeView, RunView } from '../../checks/check/index.js'
import { isHttpRequestStart } from '../../engine/trace/http-format.js'
import { asText } from '../../engine/trace/message-format.js'
import { messagesIn } from '../report/wire/websocket-format.js'
import { isSegment } from '../machine/tcp/segment.js'

/** A message that has arrived, and the length of the chain of messages that has led to it. */
interface Arrival {
  readonly at: number
  readonly event: number | undefined
  readonly depth: number
}

/** The number of recent messages from which the most frequent ones are named. */
const RECENT = 120
/** The number of kinds of messages that are named. */
const NAMED = 4

/** Counts the messages of a run, and follows chains in which each message is sent in reaction to the one before it. */
export class Meter {
  /** The number of messages that have arrived. */
  count = 0
  /** The number of messages that were sent in reaction to another one. */
  reactions = 0
  /** The largest number of messages from or to devices in one chain. */
  longest = 0
  private readonly nodes: ReadonlyMap<string, NodeView>
  private readonly arrivals = new Map<string, Arrival>()
  private readonly depths = new WeakMap<object, number>()
  /** The same for messages that are no objects, by their link. */
  private readonly depthsOnLinks = new Map<string, number>()
  /** The time at which each side of a connection has last sent data, ms. */
  private readonly writes = new Map<string, number>()
  /** The segments that continue a write. They do not count, so that larger states do not look like more messages. */
  private readonly continuations = new WeakSet<object>()
  private readonly recent: { readonly n: number; readonly message: MessageView }[] = []

  constructor(private readonly run: RunView) {
    this.nodes = new Map(run.nodes.map((node) => [node.id, node]))
  }

  sent({ from, to, body }: MessageView<unknown>): void {
    if (isOfTransport(body)) return
    const now = this.run.now()
    const last = this.arrivals.get(from)
    // A program may react in a later turn of its event loop.
    const reacts = last?.at === now && (isSegment(body) || last.event === this.nodes.get(from)!.events)
    // A server may send any number of statements to its database, one after the other.
    const step = [from, to].some((id) => this.nodes.get(id)!.role === 'client') ? 1 : 0
    const depth = (reacts ? last.depth : 0) + step
    this.longest = Math.max(this.longest, depth)
    if (isObjectOrArray(body)) this.depths.set(body, depth)
    else this.depthsOnLinks.set(`${from}>${to}`, depth)
    if (isSegment(body)) {
      const side = `${body.id} ${body.up}`
      if (this.writes.get(side) === now) return void this.continuations.add(body)
      this.writes.set(side, now)
    }
    if (reacts) this.reactions++
  }

  received(message: MessageView<unknown>): void {
    const { from, to, body } = message
    if (isOfTransport(body)) return
    const depth =
      (isObjectOrArray(body) ? this.depths.get(body) : this.depthsOnLinks.get(`${from}>${to}`)) ?? 1
    this.arrivals.set(to, { at: this.run.now(), event: this.nodes.get(to)!.events, depth })
    if (isObjectOrArray(body) && this.continuations.has(body)) return
    this.recent[this.count % RECENT] = { n: this.count++, message }
  }

  /** Describes the most frequent of the last messages, one kind on each line. @param since - the `count` before the first message to consider */
  describe(since = 0): string {
    const kinds = new Map<
      string,
      { readonly label: string; times: number; readonly connections: Set<string> }
    >()
    const last = this.recent.filter(({ n }) => n >= since)
    for (const { message } of last) {
      const label = `${message.from} → ${message.to} "${labelOf(message).replaceAll('"', "'")}"`
      const key = `${message.from} ${message.to} ${label.replace(/\d+/g, '')}`
      const kind = kinds.get(key) ?? { label, times: 0, connections: new Set() }
      kinds.set(key, kind)
      kind.times++
      if (isSegment(message.body)) kind.connections.add(message.body.id)
    }
    const named = [...kinds.values()].sort((a, b) => b.times - a.times).slice(0, NAMED)
    return [
      `most frequent among the last ${last.length}:`,
      ...named.map(
        ({ label, times, connections: { size } }) =>
          `  ${times} × ${label}${size > 1 ? ` on ${size} connections` : ''}`,
      ),
    ].join('\n')
  }
}

/** Returns whether TCP sends a segment by itself. Data and attempts to connect come from the program. */
const isOfTransport = (body: unknown): boolean =>
  isSegment(body) && body.type !== 'tcp data' && body.type !== 'tcp syn'

/** The first bytes of WebSocket frames that hold a whole message. */
const FRAME = /^[\x81\x82\x88-\x8a\xc1\xc2]/
/** The longest label of a message. */
const LONGEST = 60

function labelOf({ kind, body }: MessageView<unknown>): string {
  if (!isSegment(body)) {
    const { type } = (body ?? {}) as { readonly type?: unknown }
    const content =
      typeof type === 'string'
        ? type
        : isObjectOrArray(body)
          ? `{ ${Object.keys(body).join(', ')} }`
          : String(body)
    return `${kind} ${content}`.slice(0, LONGEST)
  }
  if (body.type !== 'tcp data') return 'a new connection'
  const data = body.data!
  if (FRAME.test(data)) return [...messagesIn(data, 0)][0].text.slice(0, LONGEST)
  return asText(isHttpRequestStart(data) ? data.split('\r', 1)[0] : data)
    .replace(/\s+/g, ' ')
    .slice(0, LONGEST)
}
