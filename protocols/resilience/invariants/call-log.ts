import type { MessageView, NodeView, RunView } from 'seedbed'
import { failure, type Result, type ServiceMessage, type ServiceRequest } from 'seedbed/protocols/service'
import type { Work } from '../gateway.js'
import { CLOCK_GRAIN, nodeOf } from '../../common/nodes.js'

const GATEWAY = 'n1'
const BACKEND = 'n2'

/** Returns whether a message is a request of the protocol of `Gateway` and `Backend`. */
function isWorkRequest(body: unknown): body is ServiceRequest {
  const { method, input } = (body ?? {}) as Partial<ServiceRequest>
  return method === 'look' && (input as Partial<Work> | undefined)?.n !== undefined
}

/** Returns whether a message shows that the run has a gateway, which may be the user's own implementation. */
export const isRequestToGateway = ({ to, body }: MessageView): boolean =>
  to === GATEWAY && isWorkRequest(body)

/** A request of a client that the gateway has not answered yet. Times in ms. */
export interface Asked {
  readonly work: Work
  readonly client: string
  readonly name: number
  /** The time at which the gateway received it. */
  readonly at: number
  /** The time at which the client stops waiting. */
  readonly ends: number
  /** The number of deliveries of the request minus the number of answers. */
  left: number
  cancelled: boolean
  /** Whether so many requests were open at the same time that the bulkhead may have rejected some. */
  crowded: boolean
}

/** One request to the backend. */
export interface Copy {
  readonly call: Call
  readonly name: number
  readonly at: number
  readonly ends: number
}

/** One attempt to get an answer from the backend, with all its copies. */
export interface Call {
  readonly work: Work
  readonly begun: number
  /** The copies that may be under way. */
  readonly copies: Set<Copy>
  /** The number of copies that were sent. */
  sent: number
  /** The number of messages that the gateway had handled when it received a success. */
  won?: number
}

/** The history of all requests for the same work in one incarnation of the gateway. */
interface Tally {
  asked: number
  calls: number
  /** The answers of the backend: `ok` or a reason. */
  answers: Set<string>
  /** Whether it has answered `ok` in time. */
  succeeded: boolean
}

/** An event at the gateway. */
export type Step =
  | { readonly event: 'asked' }
  | { readonly event: 'called'; readonly call: Call; readonly remaining: number }
  | { readonly event: 'replied'; readonly copy: Copy }
  | { readonly event: 'answered'; readonly asked: Asked; readonly result: Result<unknown> }

/**
 * Follows the requests to the gateway and its calls to the backend. It uses messages alone, so that it shows what the policies
 * really do. All checks of a run share one log.
 */
export class CallLog {
  readonly open = new Map<string, Asked>()
  /** The number of open requests. A request that was delivered twice counts twice. */
  load = 0
  /** The calls by the number of their work. */
  readonly calls = new Map<number, Call>()
  /** The number of failed calls that began after the last success. */
  failuresInRow = 0
  lastSuccess = -Infinity
  lastCrowded = -Infinity
  /** The last time at which a call may have been under way. */
  lastCall = -Infinity
  /**
   * The time until which the gateway has handled all its timers. It is known from a message that was sent then and has been
   * handled.
   */
  handledUntil = 0
  /** The number of messages that the gateway has handled. */
  handled = 0
  incarnation = 0
  startedAt = 0
  /** Whether the gateway uses no policy except its breaker. */
  isBreakerOnly = false
  private readonly gateway: NodeView | undefined
  private readonly copies = new Map<number, Copy>()
  private readonly tallies = new Map<number, Tally>()
  /** The times at which requests and replies to the gateway were sent. */
  private readonly departures = new Map<string, number>()
  /** The message that the gateway has handled last. */
  private newest = { sent: -Infinity, at: 0 }
  private last: MessageView<unknown> | undefined
  private step: Step | undefined

  constructor(
    private readonly run: RunView,
    /** The number of open requests from which on the bulkhead may reject some. */
    private readonly crowd: number,
    /** The number of copies that a call may have. */
    private readonly copiesOfCall: number,
  ) {
    this.gateway = nodeOf(run.nodes, GATEWAY)
  }

  get now(): number {
    return this.run.now()
  }

  /** Returns the number of calls since this time that are certainly running. */
  underWay(since = -Infinity): number {
    let count = 0
    for (const call of this.calls.values()) if (call.begun >= since && this.isUnderWay(call)) count++
    return count
  }

  /** Returns whether exactly one client has sent this request and still waits. */
  isWanted(work: Work): boolean {
    if (this.tally(work).asked > 1) return false
    for (const { work: open, ends, cancelled } of this.open.values())
      if (open.n === work.n) return ends > this.now && !cancelled
    return false
  }

  /**
   * Returns whether the last message of a call may be a retry. A request that was delivered twice runs twice, and the retry of one
   * run looks like a copy of the other.
   */
  mayBeRetry({ work, sent }: Call): boolean {
    const { asked, calls } = this.tally(work)
    return asked > 1 || (sent === 1 && calls > 1)
  }

  tally({ n }: Work): Tally {
    let tally = this.tallies.get(n)
    if (tally === undefined)
      this.tallies.set(n, (tally = { asked: 0, calls: 0, answers: new Set(), succeeded: false }))
    return tally
  }

  /** Returns the meaning of a sent message. Each check passes on each message; the first one updates the log. */
  sent(message: MessageView<unknown>): Step | undefined {
    return this.once(message, ({ from, to, kind, body, call, error }) => {
      const id = `${kind} ${from} ${call}`
      // A request that was delivered twice is answered twice.
      if (to === GATEWAY && call !== undefined && !this.departures.has(id)) this.departures.set(id, this.now)
      if (from !== GATEWAY) return undefined
      if (to !== BACKEND)
        return kind === 'reply' ? this.answered(`${to} ${call}`, resultOf(body, error)) : undefined
      if (kind === 'request') return isWorkRequest(body) ? this.called(call!, body) : undefined
      for (const [number, copy] of this.copies)
        if (kind === 'message' && copy.name === (body as ServiceMessage | null)?.name) this.end(number, copy)
      return undefined
    })
  }

  /** Returns the meaning of a received message. */
  received(message: MessageView<unknown>): Step | undefined {
    return this.once(message, ({ from, to, kind, body, call, error }) => {
      if (to !== GATEWAY) return undefined
      this.handled++
      this.newest = { sent: this.departures.get(`${kind} ${from} ${call}`) ?? -Infinity, at: this.now }
      if (from === BACKEND) return this.replied(call!, resultOf(body, error))
      if (kind === 'request')
        return isWorkRequest(body) ? this.asked(`${from} ${call}`, from, body) : undefined
      for (const asked of this.open.values())
        if (asked.client === from && asked.name === (body as ServiceMessage | null)?.name)
          asked.cancelled = true
      return undefined
    })
  }

  private once(message: MessageView, take: (message: MessageView) => Step | undefined): Step | undefined {
    if (this.gateway === undefined) return undefined
    if (message === this.last) return this.step
    this.last = message
    if (this.gateway.incarnation !== this.incarnation) this.restart(this.gateway)
    this.isBreakerOnly ||=
      (this.gateway.process as { isBreakerOnly?: boolean } | null)?.isBreakerOnly === true
    if (this.load >= this.crowd) this.lastCrowded = this.now
    if (this.calls.size > 0) this.lastCall = this.now
    // Messages that the gateway sent in the meantime may leave a slow node at the same instant.
    if (this.now > this.newest.at) this.handledUntil = Math.max(this.handledUntil, this.newest.sent)
    for (const [number, copy] of this.copies)
      if (copy.ends < this.handledUntil) {
        this.end(number, copy)
        this.failed(copy)
      }
    return (this.step = take(message))
  }

  private restart({ incarnation }: NodeView): void {
    this.incarnation = incarnation
    this.startedAt = this.now
    for (const map of [this.open, this.calls, this.copies, this.tallies]) map.clear()
    this.load = this.failuresInRow = 0
    this.lastSuccess = this.lastCrowded = this.lastCall = -Infinity
  }

  private asked(id: string, client: string, { input, name, remaining = Infinity }: ServiceRequest): Step {
    const work = input as Work
    this.tally(work).asked++
    const known = this.open.get(id)
    if (known === undefined) {
      const ends = this.now + remaining
      this.open.set(id, { work, client, name, at: this.now, ends, left: 1, cancelled: false, crowded: false })
    } else known.left++
    if (++this.load >= this.crowd) for (const asked of this.open.values()) asked.crowded = true
    return { event: 'asked' }
  }

  private called(number: number, { input, name, remaining = Infinity }: ServiceRequest): Step | undefined {
    const work = input as Work
    // Messages from before a crash may leave a slow gateway later.
    if (this.tally(work).asked === 0) return undefined
    let call = this.calls.get(work.n)
    // A gateway that was paused may send a copy when the first request has timed out already.
    const isCopy =
      call !== undefined && call.won === undefined && (call.sent < this.copiesOfCall || this.isUnderWay(call))
    if (call === undefined || !isCopy) {
      call = { work, begun: this.now, copies: new Set(), sent: 0 }
      this.calls.set(work.n, call)
      this.tally(work).calls++
    }
    call.sent++
    const copy: Copy = { call, name, at: this.now, ends: this.now + remaining }
    call.copies.add(copy)
    this.copies.set(number, copy)
    return { event: 'called', call, remaining }
  }

  private replied(number: number, result: Result<unknown>): Step | undefined {
    const copy = this.copies.get(number)
    if (copy === undefined) return undefined
    const { call } = copy
    this.end(number, copy)
    const answer = result.ok ? 'ok' : result.code
    const tally = this.tally(call.work)
    tally.answers.add(result.ok ? 'ok' : result.reason)
    // A node that was paused may handle a reply late although it arrived in time.
    const isInTime = copy.ends > this.now + CLOCK_GRAIN
    if (answer === 'ok' && isInTime) {
      call.won = this.handled
      tally.succeeded = true
    }
    if (answer === 'ok' || answer === 'failed') {
      this.failuresInRow = 0
      this.lastSuccess = this.now
    } else this.failed(copy)
    return { event: 'replied', copy }
  }

  private answered(id: string, result: Result<unknown>): Step | undefined {
    const asked = this.open.get(id)
    if (asked === undefined) return undefined
    this.load--
    if (--asked.left === 0) this.open.delete(id)
    return { event: 'answered', asked, result }
  }

  private isUnderWay({ copies, won }: Call): boolean {
    if (won !== undefined) return false
    for (const { ends } of copies) if (ends > this.now + CLOCK_GRAIN) return true
    return false
  }

  private end(number: number, copy: Copy): void {
    const { call } = copy
    this.copies.delete(number)
    call.copies.delete(copy)
    if (call.copies.size === 0 && this.calls.get(call.work.n) === call) this.calls.delete(call.work.n)
  }

  private failed({ call }: Copy): void {
    if (call.copies.size === 0 && call.won === undefined && call.begun > this.lastSuccess)
      this.failuresInRow++
  }
}

/** Returns the result in a reply. A reply without a body means that the service threw an error. */
function resultOf(body: unknown, error: string | undefined): Result<unknown> {
  return (body as Result<unknown> | undefined) ?? failure('internal', error)
}
