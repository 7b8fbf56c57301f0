import { PROGRAM_RECORD, type ProgramRecord } from './expectations.js'
import type { SimNode } from '../../../engine/kernel/sim-node.js'
import { toMillis } from '../../../engine/kernel/time.js'
import type { World } from '../../../engine/kernel/world.js'
import { type Http2RequestTracker, getHttp2Format } from '../../../engine/trace/message-format.js'
import { HttpStream } from './http-stream.js'
import { READ, reasonOf } from './reasons.js'
import { routeOf } from './traffic.js'
import { type Traffic, ResponseCounts, ErrorBodyCounter } from '../../../runs/run/traffic.js'

/** A message of a simulated TCP connection. */
interface Segment {
  readonly type: string
  readonly id: string
  /** Whether it goes from the client to the server. */
  readonly up: boolean
  readonly n?: number
  readonly data?: string
}

/** The traffic from one node to one port of another. Messages outside TCP have the port 0. */
export interface Link {
  readonly from: SimNode
  readonly to: SimNode
  readonly port: number
  /** Whether a connection has been accepted. */
  isConnected: boolean
  /** The accepted connections that neither end has closed, and their largest number. */
  readonly open: Set<string>
  mostOpen: number
  /** The time of the first request, ms. The handshake of a database is not a request. */
  askedAt?: number
  /** The time at which the server has last sent data, ms. */
  answeredAt?: number
  /** Whether the server has sent data other than an HTTP error from 500 on. */
  isAnswered: boolean
  /** The number of times that the server has begun to send, and whether a client has sent an HTTP/1 request. */
  answers: number
  isHttp: boolean
  /** The number of answers before the first request, with a greeting. */
  handshake?: number
  /** The last error that PostgreSQL, MySQL, Redis or RabbitMQ has answered. */
  error?: string
  /** Whether RabbitMQ has closed a channel with an error, and has accepted no command since then. */
  isRejected?: boolean
  /** The number of statements that an SQL server has rejected as invalid, and the time of the last one, ms. */
  invalid?: { readonly times: number; readonly at: number }
}

const AMQP = 5672
const MYSQL = 3306

/** Finds requests among the handshakes and heartbeats that clients send to these ports. At other ports, all data is a request. */
const REQUESTS: Readonly<Record<number, RegExp>> = {
  5432: /[QP]\0\0/,
  // oxlint-disable-next-line no-control-regex -- the first packet of a query, or of a prepared statement
  [MYSQL]: /\0\0[\x03\x16][\s(/*]*[a-z]{2}/i,
  6379: /\*\d+\r\n\$\d+\r\n(?!(info|client|hello|ping|auth|select|quit)\r)[\w.]+\r/i,
  // oxlint-disable-next-line no-control-regex -- a method frame on a channel other than 0
  [AMQP]: /\xCE\x01\0[^\0]/,
  27017: /(find|insert|update|delete|aggregate|findAndModify|count|distinct|bulkWrite)\0/,
}

const ERRORS: Readonly<Record<number, RegExp>> = {
  5432: /S(?:ERROR|FATAL)\0(?:[^M\0][^\0]*\0)*M([^\0]+)\0/,
  // oxlint-disable-next-line no-control-regex -- an error as the first packet of an answer
  [MYSQL]: /^..\0[\x01\x02]\xFF..#\w{5}(.+)/s,
  6379: /^-((?!NOSCRIPT)[A-Z]+ (?!.*setinfo)[^\r]+)\r\n/i,
  // oxlint-disable-next-line no-control-regex -- the method channel.close or connection.close, with its code and its text
  [AMQP]: /\0(?:\x14\0\x28|\n\0\x32)[\x01\x02]..([A-Z_]+ - [ -~]+)/s,
}

/** Finds a method frame of the classes exchange, queue or basic. RabbitMQ sends these only if it has accepted a command. */
// oxlint-disable-next-line no-control-regex -- the bytes of a frame
const ACCEPTED = /(?:^|\xCE)\x01..\0\0..\0[\x28\x32\x3C]\0/s

/** Finds the codes of PostgreSQL and MySQL for errors of syntax, missing tables, columns and databases, and missing rights. */
const INVALID = /\0C(42|3D|3F|28)\w{3}\0M|\xFF..#(42|3D|28)\w{3}/s

/** Returns the record of the program that a node hosts; undefined for other nodes. */
export const recordOf = (node: SimNode): ProgramRecord | undefined =>
  node.belongings.get(PROGRAM_RECORD) as ProgramRecord | undefined

/** Returns whether a node only serves others: a database, a broker, a stub or a load balancer. */
export function isPassive(node: SimNode): boolean {
  const record = recordOf(node)
  if (node.role !== 'server' || !node.lastEnv?.host) return false
  return record === undefined || (!record.isFile && record.ports.size > 0)
}

/** Observes the connections and the HTTP answers of a run with programs. */
export class Connections {
  private readonly linksByKey = new Map<string, Link>()
  private readonly open = new Map<string, Exchange>()
  private readonly counts = new ResponseCounts()
  private readonly reasons = new ErrorBodyCounter()
  private readonly now = (): number => toMillis(this.world.now)

  constructor(private readonly world: World) {}

  get links(): readonly Link[] {
    return [...this.linksByKey.values()]
  }

  /** Called when a message has left its node. */
  sent(from: number, to: number, message: unknown): void {
    const { type, id, up, n, data } = (message ?? {}) as Segment
    if (typeof type !== 'string' || !type.startsWith('tcp ') || typeof id !== 'string') {
      const link = this.link(from, to, 0)
      link.isConnected = true
      link.askedAt ??= this.now()
      return
    }
    const exchange = this.open.get(id)
    if (exchange === undefined) {
      if (type !== 'tcp syn') return
      const link = this.link(from, to, Number(/:(\d+) \w+$/.exec(id)?.[1]))
      this.open.set(id, new Exchange(link, this.counts, this.reasons, this.now))
    } else if (type === 'tcp syn-ack') {
      const { link } = exchange
      link.isConnected = true
      link.mostOpen = Math.max(link.mostOpen, link.open.add(id).size)
    } else if (type === 'tcp data') exchange.sent(up, n!, data!)
    else if (type === 'tcp rst' || type === 'tcp fin') {
      exchange.link.open.delete(id)
      if (type === 'tcp fin' && up) return
      exchange.countUnanswered(this.counts)
      exchange.countReason(this.reasons)
      this.open.delete(id)
    }
  }

  /** Returns the traffic so far. The optional servers need no requests. */
  traffic(optional: readonly string[] = []): Traffic {
    const counts = new ResponseCounts()
    for (const answers of this.counts.list()) counts.add(answers)
    const reasons = new ErrorBodyCounter(this.reasons.field().reasons)
    for (const exchange of this.open.values()) {
      exchange.countUnanswered(counts)
      exchange.countReason(reasons)
    }
    return {
      answers: counts.list(),
      ...reasons.field(),
      unreached: this.unreached().flatMap(({ id }) => (optional.includes(id) ? [] : id)),
    }
  }

  /** Returns whether a request has had no answer since this time, ms. Clients may have given up, and some data needs no answer. */
  isUnansweredSince(time: number): boolean {
    return [...this.open.values()].some(({ unansweredSince = Infinity }) => unansweredSince <= time)
  }

  /** Returns whether a node has no connection to or from another node, and no messages. */
  isIsolated(node: SimNode): boolean {
    return !this.links.some(({ from, to, isConnected }) => isConnected && (from === node) !== (to === node))
  }

  /** Returns the servers that no request has reached. */
  unreached(): SimNode[] {
    const links = this.links.filter(({ from, to, askedAt }) => askedAt !== undefined && from !== to)
    const reached = new Set(links.filter(({ from }) => !isPassive(from)).map(({ to }) => to))
    // Replicas and brokers also talk to each other while nobody uses them. The loop adds nodes to the set that it reads.
    for (const node of reached)
      for (const { from, to } of links) {
        if (from === node) reached.add(to)
        else if (to === node && isPassive(from)) reached.add(from)
      }
    return this.world.nodes.filter((node) => {
      if (node.role !== 'server' || node.name !== node.id || reached.has(node)) return false
      const record = recordOf(node)
      if (isPassive(node) || (record?.ports.size ?? 0) > 0) return true
      return record?.isFile !== false && this.world.nodes.length > 1 && this.isIsolated(node)
    })
  }

  /**
   * Returns the unreached servers that can only serve requests. A program that connects to others may be a worker, and one without a port may
   * work on its files.
   */
  listUnusedServers(): string[] {
    const onlyServes = (node: SimNode): boolean => {
      const record = recordOf(node)
      const serves = record === undefined ? 'serve' in Object(node.process) : record.ports.size > 0
      return serves && !this.links.some(({ from, isConnected }) => from === node && isConnected)
    }
    return this.unreached().flatMap((node) => (isPassive(node) || onlyServes(node) ? node.id : []))
  }

  /** Returns the servers that have answered programs only before the first request of a client, such as for migrations. */
  usedOnlyAtStart(): string[] {
    const times = this.links.flatMap(({ from, askedAt }) => (from.role === 'client' ? (askedAt ?? []) : []))
    if (times.length === 0) return []
    const links = this.links.filter(({ from, answeredAt }) => answeredAt !== undefined && !isPassive(from))
    const later = links.filter(({ answeredAt }) => answeredAt! >= Math.min(...times)).map(({ to }) => to)
    return [...new Set(links.flatMap(({ to }) => (later.includes(to) ? [] : to.id)))]
  }

  private link(from: number, to: number, port: number): Link {
    const key = `${from} ${to} ${port}`
    let link = this.linksByKey.get(key)
    if (link === undefined) {
      link = {
        from: this.world.nodes[from],
        to: this.world.nodes[to],
        port,
        isConnected: false,
        open: new Set(),
        mostOpen: 0,
        isAnswered: false,
        answers: 0,
        isHttp: false,
      }
      this.linksByKey.set(key, link)
    }
    return link
  }
}

/** The data of one connection. */
class Exchange {
  /** The time since which the client has sent data without an answer, ms. */
  unansweredSince: number | undefined
  /** The number of the next new segment from the client and from the server. Lower numbers are retransmissions. */
  private readonly next = { up: 0, down: 0 }
  /** The routes of the requests that have no answer yet, oldest first. */
  private readonly pending: string[] = []
  private readonly requests = new HttpStream(/^[A-Z-]+ \S+ HTTP\/1\.[01]$/, (line) => this.asked(line))
  private readonly responses = new HttpStream(
    /^HTTP\/1\.[01] \d{3}/,
    (line, head) => this.answered(line, head),
    (piece) => {
      if (this.failed !== undefined) this.failed.bytes += piece.slice(0, READ - this.failed.bytes.length)
    },
  )
  /** The last answer, if its status is from 500 on. Its body may be incomplete until the next answer begins. */
  private failed: { readonly status: number; readonly isCompressed: boolean; bytes: string } | undefined
  /** Whether the client's first bytes were an HTTP request. */
  private isHttp = false
  /** The calls of the connection, if its client speaks HTTP/2. */
  private http2: Http2RequestTracker | undefined
  /** The last bytes of the client, because a request may be split between two segments. */
  private tail = ''
  private answers = 0

  constructor(
    readonly link: Link,
    private readonly counts: ResponseCounts,
    private readonly reasons: ErrorBodyCounter,
    private readonly now: () => number,
  ) {}

  sent(up: boolean, n: number, data: string): void {
    const direction = up ? 'up' : 'down'
    if (n < this.next[direction]) return
    this.next[direction] = n + 1
    if (!up) this.link.answeredAt = this.now()
    if (!up && this.unansweredSince !== undefined) this.link.answers++
    if (!up && (this.unansweredSince !== undefined || n === 0)) this.answers++
    if (up) this.unansweredSince ??= this.now()
    else if (!this.http2?.open.size) this.unansweredSince = undefined
    if (up && n === 0 && getHttp2Format()?.recognises(data) === true)
      this.http2 = getHttp2Format()!.counter({
        routeOf,
        asked: () => void (this.link.askedAt ??= this.now()),
        served: () => void (this.link.isAnswered = true),
        ended: (route, status) => this.count(this.counts, route, status),
      })
    if (this.http2 !== undefined) this.http2.read(up, data)
    else if (up) this.fromClient(data)
    else if (this.isHttp) this.responses.read(data)
    else {
      const { link } = this
      link.isAnswered = true
      const error = ERRORS[link.port]?.exec(data)?.[1]
      const isInvalid = error !== undefined && INVALID.test(data)
      if (isInvalid) link.invalid = { times: (link.invalid?.times ?? 0) + 1, at: this.now() }
      // Later errors are often consequences, such as an aborted transaction.
      if (error !== undefined && (isInvalid || link.invalid === undefined)) link.error = error
      if (link.port === AMQP && (error !== undefined || ACCEPTED.test(data)))
        link.isRejected = error !== undefined
      this.requests.stop()
    }
  }

  countUnanswered(counts: ResponseCounts): void {
    for (const route of this.pending) this.count(counts, route, 'none')
    for (const { route, status } of this.http2?.open.values() ?? []) this.count(counts, route, status)
  }

  countReason(reasons: ErrorBodyCounter): void {
    if (this.failed === undefined) return
    const { status, isCompressed, bytes } = this.failed
    const body = isCompressed ? '(compressed)' : reasonOf(bytes)
    reasons.add({ server: this.link.to.name, status, body, times: 1 })
  }

  private fromClient(data: string): void {
    const { link } = this
    this.requests.read(data)
    if (link.askedAt !== undefined) return
    const bytes = this.tail + data
    if (this.isHttp || (REQUESTS[link.port]?.test(bytes) ?? true))
      [link.askedAt, link.handshake] = [this.now(), this.answers]
    else this.tail = bytes.slice(-64)
  }

  private asked(line: string): boolean {
    this.isHttp = this.link.isHttp = true
    this.pending.push(routeOf(line))
    return true
  }

  /** Counts an answer. Returns whether it may have a body. */
  private answered(line: string, head: string): boolean {
    const status = Number(line.slice(9, 12))
    this.countReason(this.reasons)
    this.failed = undefined
    if (status < 200 && status !== 101) return false
    const route = this.pending.shift()
    if (route === undefined) return true
    this.count(this.counts, route, String(status))
    if (status >= 500)
      this.failed = { status, isCompressed: /\r\ncontent-encoding: *(?! |identity)/i.test(head), bytes: '' }
    this.link.isAnswered ||= status < 500
    if (status === 101) for (const stream of [this.requests, this.responses]) stream.stop()
    return !route.startsWith('HEAD ') && ![101, 204, 304].includes(status)
  }

  private count(counts: ResponseCounts, route: string, status: string): void {
    const { from, to } = this.link
    const source = from.role === 'client' ? 'clients' : 'servers'
    counts.add({ server: to.name, route, from: source, statuses: { [status]: 1 } })
  }
}
