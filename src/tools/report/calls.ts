import { type CallMessage, type CallReply, isCallMessage } from '../../engine/kernel/calls.js'
import type { Trace, TraceEvent } from '../../engine/trace/index.js'
import { formatStartLine } from '../../engine/trace/http-format.js'
import { getMessageName } from './messages.js'

/** An event of a trace, with its time. */
export interface TimedEvent {
  readonly event: number
  /** The virtual time, in ms. */
  readonly at: number
}

/** A request from one node to another: an `env.call`, which services also use, or an HTTP request of a program. */
export interface Call {
  readonly caller: string
  readonly callee: string
  /** The method of a service or of HTTP, or the type of the request. */
  readonly name: string
  readonly sent: TimedEvent
  /** The longest time that the caller waits, in ms, if its request contains a limit. */
  readonly patience?: number
  /** The arrivals of its request: none if it was lost, and several if a fault has duplicated it. */
  readonly requests: ServedRequest[]
  /** The arrival of the response, even if it was too late. */
  answered?: TimedEvent
}

/** A request at the node that handles it. */
export interface ServedRequest {
  readonly node: string
  readonly arrival: TimedEvent
  /** The event in which processing started; absent if the request is still queued or was rejected. */
  begun?: TimedEvent
  /** The time at which its response was sent, or the node went down. */
  end?: TimedEvent
  /** `ok`, the reason of a failure, or `NODE_DOWN`. */
  outcome?: string
}

/** The outcome of a request whose node went down before the response. */
export const NODE_DOWN = 'node down'

/** A part of the data that is sent over a connection in one direction. */
interface TcpSegment {
  readonly type: string
  /** The id of the connection. */
  readonly id: string
  /** Whether it goes to the server. */
  readonly up: boolean
  readonly n: number
  readonly data: string
}

interface Connection {
  /** The number of the last segment in each direction. Segments with lower numbers are retransmissions. */
  last: { up: number; down: number }
  /** The data since the last change of direction. A line may be split over two segments. */
  pendingData: string
  call?: Call
  /** The numbers of the segments that completed the first line of the request and of the response. */
  request?: number
  answer?: number
}

/** Finds HTTP requests in the messages between programs. A connection has one request at a time. */
class HttpCalls {
  private readonly connections = new Map<string, Connection>()

  /**
   * @param end - called when this message answers a request
   * @returns the call that begins with this message, if there is one
   */
  sent(event: TraceEvent, end: (request: ServedRequest, outcome: string) => void): Call | undefined {
    const { id, at, node, peer, payload } = event
    if (!isTcpData(payload)) return undefined
    const { up, n } = payload
    const connection = this.connectionOf(payload.id)
    const direction = up ? 'up' : 'down'
    if (n <= connection.last[direction]) return undefined
    connection.last[direction] = n
    const asks = connection.call === undefined || connection.answer !== undefined
    // This segment contains the rest of a request or of a response.
    if (asks !== up) return undefined
    connection.pendingData += payload.data
    const name = formatStartLine(connection.pendingData)
    if (name === undefined) return undefined
    connection.pendingData = ''
    if (!up) {
      connection.answer = n
      const [request] = connection.call!.requests
      if (request !== undefined) end(request, getHttpOutcome(name))
      return undefined
    }
    const sent = { event: id, at }
    const call = { caller: node!, callee: peer!, name: name.split(' ')[0], sent, requests: [] }
    Object.assign(connection, { call, request: n, answer: undefined })
    return call
  }

  /** @returns the call whose request arrives with this message for the first time, if there is one */
  delivered({ id, at, payload }: TraceEvent): Call | undefined {
    if (!isTcpData(payload)) return undefined
    const { call, request, answer } = this.connectionOf(payload.id)
    if (call === undefined) return undefined
    if (payload.up) return payload.n === request && call.requests.length === 0 ? call : undefined
    if (payload.n === answer) call.answered ??= { event: id, at }
    return undefined
  }

  private connectionOf(id: string): Connection {
    let connection = this.connections.get(id)
    if (connection === undefined)
      this.connections.set(id, (connection = { last: { up: -1, down: -1 }, pendingData: '' }))
    return connection
  }
}

function isTcpData(payload: unknown): payload is TcpSegment {
  const { type, data } = (payload ?? {}) as Partial<TcpSegment>
  return type === 'tcp data' && typeof data === 'string'
}

/** Returns `ok` for a status below 400, and otherwise the status, such as `HTTP 404`. */
function getHttpOutcome(answer: string): string {
  return Number(answer.split(' ')[1]) < 400 ? 'ok' : answer
}

/** Returns all calls of a run, in the order in which they were made. */
export function extractCalls(trace: Trace): Call[] {
  return new CallReader(trace).read()
}

class CallReader {
  private readonly calls: Call[] = []
  private readonly bySending = new Map<number, Call>()
  /** The calls by caller and number. Each caller numbers its own calls. */
  private readonly byNumber = new Map<string, Call>()
  private readonly http = new HttpCalls()
  /** Requests without a response, by the node that handles them. */
  private readonly open = new Map<string, Set<ServedRequest>>()

  constructor(private readonly trace: Trace) {}

  read(): Call[] {
    for (const event of this.trace) {
      if (event.kind === 'send') this.sent(event)
      else if (event.kind === 'deliver') this.delivered(event)
      else if (event.kind === 'crash' || event.kind === 'exit')
        for (const request of this.open.get(event.node!) ?? []) this.end(request, event, NODE_DOWN)
    }
    return this.calls
  }

  private sent(event: TraceEvent): void {
    const { payload, node, peer } = event
    if (!isCallMessage(payload)) {
      const call = this.http.sent(event, (request, outcome) => this.end(request, event, outcome))
      if (call !== undefined) this.calls.push(call)
      return
    }
    if (payload.type === 'seedbed/reply') {
      const requests = this.byNumber.get(`${peer} ${payload.id}`)?.requests ?? []
      const request = requests.find(({ end }) => end === undefined)
      if (request !== undefined) this.answer(request, event, payload)
      return
    }
    const call = createCall(event, payload)
    this.calls.push(call)
    this.bySending.set(event.id, call)
    this.byNumber.set(`${node} ${payload.id}`, call)
  }

  private delivered(event: TraceEvent): void {
    const { id, at, payload, node, cause } = event
    if (!isCallMessage(payload)) {
      const call = this.http.delivered(event)
      if (call !== undefined) this.arrived(call, event)
    } else if (payload.type === 'seedbed/request') {
      const call = cause === undefined ? undefined : this.bySending.get(cause)
      if (call !== undefined) this.arrived(call, event)
    } else {
      const call = this.byNumber.get(`${node} ${payload.id}`)
      if (call !== undefined) call.answered ??= { event: id, at }
    }
  }

  private arrived(call: Call, { id, at, node }: TraceEvent): void {
    const arrival = { event: id, at }
    const wait = this.trace.waits.get(id)
    const request: ServedRequest = { node: node!, arrival }
    if (wait === undefined) request.begun = arrival
    else if (wait.turn !== undefined && !wait.refused)
      request.begun = { event: wait.turn, at: this.trace.get(wait.turn).at }
    call.requests.push(request)
    this.open.set(node!, (this.open.get(node!) ?? new Set()).add(request))
  }

  private answer(request: ServedRequest, event: TraceEvent, { body, error }: CallReply): void {
    const { ok, code, reason } = (body ?? {}) as { ok?: unknown; code?: unknown; reason?: unknown }
    const failed = ok === false && typeof code === 'string' ? code : undefined
    // A request that found the queue full was rejected before any work on it.
    if (failed === 'rejected' && reason === 'queue-full' && event.cause === request.arrival.event)
      delete request.begun
    this.end(request, event, error === undefined ? (failed ?? 'ok') : 'error')
  }

  private end(request: ServedRequest, { id, at }: TraceEvent, outcome: string): void {
    request.end = { event: id, at }
    request.outcome = outcome
    this.open.get(request.node)?.delete(request)
  }
}

function createCall({ id, at, node, peer }: TraceEvent, { body }: CallMessage): Call {
  const { type, remaining } = (body ?? {}) as { type?: unknown; remaining?: unknown }
  return {
    caller: node!,
    callee: peer!,
    name: getMessageName(body, 'request'),
    sent: { event: id, at },
    ...(type === 'service/request' && typeof remaining === 'number' && { patience: remaining }),
    requests: [],
  }
}
