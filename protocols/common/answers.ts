import type { Check, CheckResult, MessageView, NodeId, NodeView, RunView } from 'seedbed'
import type { Result, ServiceRequest } from 'seedbed/protocols/service'

/** A request in a message. */
interface ReceivedRequest {
  /** The id, which is the same in all copies of the request and in its answer. */
  readonly id: string
  /** Whether the server need not answer later copies. */
  readonly answeredOnce: boolean
  /** The position among its client's requests, if a server may ignore it after a later one with a higher position has overtaken it. */
  readonly sequence?: number
  /** A description of the request for an error message. */
  readonly text: string
}

/** Options of `requestsAreAnswered`. */
interface RequestsAreAnsweredOptions<B> {
  /** How long a request may take after the faults, ms. */
  readonly within: number
  /** Returns the request that a server has received; undefined for other messages. */
  readonly request: (message: MessageView<B>) => ReceivedRequest | undefined
  /** Returns the id of the request that a message of a server answers; undefined for other messages. */
  readonly answered: (message: MessageView<B>) => string | undefined
}

interface OpenRequest {
  readonly server: string
  readonly text: string
  readonly since: number
}

/**
 * Makes a check that servers answer each request after the faults, even if many messages were lost before or the client
 * has given up. A crash ends the requests that the server had in progress.
 */
export const requestsAreAnswered = <B>({
  within,
  request,
  answered,
}: RequestsAreAnsweredOptions<B>): Check => ({
  name: 'requests-are-answered',
  kind: 'conformance',
  fairPhase: within,
  monitor(run) {
    const open = new Map<string, OpenRequest>()
    const known = new Set<string>()
    /** The highest `sequence` so far, by server and client. */
    const latest = new Map<string, number>()
    /** The rank of the first send, by client and `sequence`. */
    const sendOrder = new Map<string, number>()
    const rankOf = (client: string, sequence: number): number => sendOrder.get(`${client} ${sequence}`) ?? 0
    const incarnations = new Map<string, number>()
    const owed = (): readonly OpenRequest[] => {
      const core = run.fairPhase?.core ?? []
      return [...open.values()].filter(({ server }) => core.includes(server))
    }
    const due = ({ since }: OpenRequest): number => Math.max(since, run.fairPhase!.from) + within
    return {
      received(message: MessageView<B>) {
        const received = request(message)
        if (received === undefined) return
        const link = `${message.to} ${message.from}`
        const { sequence } = received
        if (sequence !== undefined) {
          const highest = Math.max(sequence, latest.get(link) ?? sequence)
          if (rankOf(message.from, sequence) < rankOf(message.from, highest)) return
          latest.set(link, highest)
        }
        const key = `${link} ${received.id}`
        if (known.has(key) || open.has(key)) return
        if (received.answeredOnce) known.add(key)
        open.set(key, { server: message.to, text: received.text, since: run.now() })
      },
      sent(message: MessageView<B>) {
        const id = answered(message)
        if (id !== undefined) open.delete(`${message.from} ${message.to} ${id}`)
        const sequence = request(message)?.sequence
        const key = sequence === undefined ? undefined : `${message.from} ${sequence}`
        if (key !== undefined && !sendOrder.has(key)) sendOrder.set(key, sendOrder.size)
      },
      changed({ id, up, incarnation }: NodeView) {
        if (up && incarnations.get(id) === incarnation) return
        incarnations.set(id, up ? incarnation : -1)
        for (const [key, { server }] of open) if (server === id) open.delete(key)
      },
      waits: () => owed().some((one) => run.now() <= due(one)),
      end(): CheckResult {
        const late = owed().find((one) => run.now() > due(one))
        if (late === undefined) return { verdict: 'pass' }
        const { server, text, since } = late
        return {
          verdict: 'fail',
          message: `${server} received ${text} at ${since} ms and has sent no response to it, although faults ended at ${run.fairPhase!.from} ms`,
        }
      },
    }
  },
})

/** An answer of a service with its request. */
interface ServiceAnswer<I = unknown, O = unknown> {
  readonly service: NodeId
  readonly caller: NodeId
  readonly method: string
  readonly input: I
  readonly result: Result<O>
}

/**
 * Makes a check of the answers that services send. It reads only messages, so it also works for other implementations. A function `asked` of
 * the judge gets each request, because a service may carry it out and crash before its answer.
 */
export const checkOfAnswers = <I, O>(
  name: string,
  begin: (
    run: RunView,
  ) => ((answer: ServiceAnswer<I, O>) => string | undefined) & { asked?(method: string, input: I): void },
): Check => ({
  name,
  monitor(run) {
    const judge = begin(run)
    const requests = new Map<string, ServiceRequest>()
    return {
      received({ from, to, kind, call, body }: MessageView<ServiceRequest>) {
        if (kind !== 'request') return undefined
        requests.set(`${from} ${to} ${call}`, body)
        judge.asked?.(body?.method, body?.input as I)
        return undefined
      },
      sent({ from: service, to: caller, kind, call, body: result }: MessageView<Result<O> | undefined>) {
        if (kind !== 'reply') return undefined
        const key = `${caller} ${service} ${call}`
        const request = requests.get(key)
        requests.delete(key)
        if (request === undefined || result === undefined) return undefined
        const { method, input } = request
        return judge({ service, caller, method, input: input as I, result })
      },
    }
  },
})

/**
 * Counts calls by their messages, and those among them that got a successful answer in time. If nodes send no calls, it counts their notes `ended` instead.
 */
export class AnsweredCalls {
  private successful = 0
  private answered = 0
  private readonly notes = { ended: 0, good: 0 }
  /** The end of each call without an answer, ms. */
  private readonly open = new Map<string, number>()

  /** @param counts - returns whether a call that begins now counts */
  constructor(
    private readonly run: RunView,
    private readonly counts: () => boolean = () => true,
  ) {}

  /** The number of calls that have ended, with an answer or without one. */
  get ended(): number {
    return this.sees
      ? this.answered + [...this.open.values()].filter((ends) => ends <= this.run.now()).length
      : this.notes.ended
  }

  get good(): number {
    return this.sees ? this.successful : this.notes.good
  }

  /** Whether there were calls. */
  private get sees(): boolean {
    return this.answered + this.open.size > 0
  }

  readonly kinds: readonly string[] = ['ended']
  readonly noted = (_node: NodeView, _kind: string, { ok }: { readonly ok: boolean }): undefined => {
    if (!this.counts()) return
    this.notes.ended++
    if (ok) this.notes.good++
  }

  readonly sent = ({ from, kind, call, body }: MessageView<ServiceRequest>): undefined => {
    if (kind === 'request' && this.counts())
      this.open.set(`${from} ${call}`, this.run.now() + (body.remaining ?? Infinity))
  }

  readonly received = ({ to, kind, call, body }: MessageView<Result<unknown> | undefined>): undefined => {
    const ends = kind === 'reply' ? this.open.get(`${to} ${call}`) : undefined
    if (ends === undefined) return
    this.open.delete(`${to} ${call}`)
    this.answered++
    if (body?.ok === true && this.run.now() <= ends) this.successful++
  }
}
