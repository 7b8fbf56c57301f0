import { type MessageView, type RunView, type Check, type NodeView } from 'seedbed'
import type { LeaseAnswer, LeaseRequest } from './messages.js'
import { guarantee } from '../common/kinds.js'
import { nodeOf } from '../common/nodes.js'

/** The last grant of a lock by a lease server since its start. */
interface Granted {
  readonly owner: string
  readonly client: string
  /** Whether the server has received the release of this owner. */
  released: boolean
}

/** An answer of a lease server, with its request. */
interface LeaseAnswered {
  readonly server: NodeView
  readonly client: string
  readonly request: LeaseRequest
  readonly answer: LeaseAnswer
  /** The time when the request arrived, ms of virtual time. */
  readonly asked: number
  /** The previous grant of this lock by the server. */
  readonly granted: Granted | undefined
}

/** Pairs the answers of lease servers with their requests. */
export class LeaseAnswers {
  private readonly requests = new Map<string, { readonly request: LeaseRequest; readonly asked: number }>()
  private readonly granted = new Map<string, Granted>()

  constructor(private readonly run: RunView) {}

  received({ from, to, kind, call, body }: MessageView<unknown>): void {
    const request = body as LeaseRequest
    if (kind === 'request' && 'owner' in request)
      this.requests.set(`${from} ${to} ${call}`, { request, asked: this.run.now() })
  }

  /** Returns the request and its answer if the message is one of a lease server. */
  sent({ from, to, kind, call, body }: MessageView<unknown>): LeaseAnswered | undefined {
    const answer = body as LeaseAnswer | undefined
    const received = kind === 'reply' ? this.requests.get(`${to} ${from} ${call}`) : undefined
    if (received === undefined || answer === undefined) return undefined
    const server = nodeOf(this.run.nodes, from)
    const { f, lock, owner } = received.request
    const key = `${from} ${server.incarnation} ${lock}`
    const granted = this.granted.get(key)
    if (f === 'acquire' && answer.done) this.granted.set(key, { owner, client: to, released: false })
    else if (f === 'release' && granted?.owner === owner) granted.released = true
    return { server, client: to, ...received, answer, granted }
  }
}

/** Returns whether the server refused the lock. */
export const isRefusal = ({ request, answer }: LeaseAnswered): boolean =>
  request.f === 'acquire' && !answer.done

/** Makes a check of the answers of lease servers. */
const checkOfLeaseAnswers = (
  name: string,
  begin: () => (answered: LeaseAnswered) => string | undefined,
): Check => ({
  name,
  monitor(run) {
    const judge = begin()
    const answers = new LeaseAnswers(run)
    return {
      received: (message: MessageView) => void answers.received(message),
      sent(message: MessageView) {
        const answered = answers.sent(message)
        return answered && judge(answered)
      },
    }
  },
})

/**
 * Checks that each token of a lease server is larger than all earlier ones of its lock, also after restarts. Otherwise a storage cannot
 * distinguish old holders from new ones.
 * @internal
 */
export const tokensGrow: Check = guarantee(
  checkOfLeaseAnswers('tokens-grow', () => {
    const last = new Map<string, number>()
    return ({ server: { id }, request: { f, lock }, answer: { done, token } }) => {
      if (f !== 'acquire' || !done || token === undefined) return undefined
      const before = last.get(`${id} ${lock}`) ?? -Infinity
      last.set(`${id} ${lock}`, token)
      return token > before ? undefined : `${id} granted ${lock} with token ${token}, after token ${before}`
    }
  }),
)

/**
 * Checks that a released lock is free at once: the server does not refuse the next request because of the released lease.
 * @internal
 */
export const releasedIsFree: Check = guarantee(
  checkOfLeaseAnswers('released-is-free', () => (answered) => {
    const { server, request, granted } = answered
    return isRefusal(answered) && granted?.released
      ? `${server.id} refused the lock ${request.lock}, which its holder had released`
      : undefined
  }),
)

/**
 * Checks that a client releases a lock before it requests it again. Otherwise its own lease blocks all clients until the TTL
 * ends. Clients that crashed in between, or whose release was lost, are exempt.
 * @internal
 */
export const locksGivenBack: Check = {
  name: 'locks-given-back',
  kind: 'conformance',
  monitor(run) {
    const answers = new LeaseAnswers(run)
    /** The order of the first requests of all owners, and the incarnation of the client. */
    const asked = new Map<string, { readonly nth: number; readonly incarnation: number }>()
    /** The releases that were sent, by owner and server. */
    const released = new Set<string>()
    const incarnationOf = (client: string) => nodeOf(run.nodes, client).incarnation
    return {
      received: (message: MessageView) => void answers.received(message),
      sent(message: MessageView<LeaseRequest | undefined>) {
        const { from, to, kind, body } = message
        if (kind === 'request' && body?.f === 'acquire' && !asked.has(body.owner))
          asked.set(body.owner, { nth: asked.size, incarnation: incarnationOf(from) })
        if (kind === 'request' && body?.f === 'release') released.add(`${body.owner} ${to}`)
        const answered = answers.sent(message)
        if (answered === undefined || !isRefusal(answered)) return undefined
        const { server, client, request, granted } = answered
        if (granted?.client !== client || released.has(`${granted.owner} ${server.id}`)) return undefined
        const holder = asked.get(granted.owner)!
        const refused = asked.get(request.owner)!
        // A delayed request may arrive after a later one.
        if (holder.incarnation !== refused.incarnation || refused.nth <= holder.nth) return undefined
        return `${client} was refused the lock ${request.lock} by ${server.id} because of its own lease there, for which it has sent no release`
      },
    }
  },
}

/** Options of `freeAfterTtl`. @internal */
export interface FreeAfterTtlOptions {
  /** The longest TTL that clients request, ms. */
  readonly ttl: number
  /** The maximum error of the rate of any clock, as a fraction. */
  readonly clockError: number
}

/** A lock may last longer by this fraction, because a server may check for expired locks only from time to time. */
const TOLERANCE = 0.2

/**
 * Checks that the lock of a dead holder becomes free in time. A lease server may refuse a lock only within a TTL after it granted
 * or extended it, or after its own start. The check uses the answers of the server.
 *
 * @example
 * ```ts
 * import { freeAfterTtl } from './lease-invariants.js'
 * freeAfterTtl({ ttl: 300, clockError: 0.1 }).name // => 'free-after-ttl'
 * ```
 * @internal
 */
export function freeAfterTtl({ ttl, clockError }: FreeAfterTtlOptions): Check {
  const most = (ttl * (1 + TOLERANCE)) / (1 - clockError)
  return {
    name: 'free-after-ttl',
    kind: 'conformance',
    monitor: (run: RunView) => {
      const answers = new LeaseAnswers(run)
      const started = new Map<string, { readonly incarnation: number; readonly at: number }>()
      const heldAt = new Map<string, number>()
      /**
       * The lock that each server has granted in its current event. A slow server reads its clock later than the start of the
       * event.
       */
      const justHeld = new Map<string, string>()
      const startOf = ({ id, incarnation }: NodeView): number => {
        if (started.get(id)?.incarnation !== incarnation) started.set(id, { incarnation, at: run.now() })
        return started.get(id)!.at
      }
      return {
        changed(node) {
          startOf(node)
          const key = justHeld.get(node.id)
          if (key !== undefined) heldAt.set(key, run.now())
          justHeld.delete(node.id)
          return undefined
        },
        received: (message: MessageView) => void answers.received(message),
        sent(message: MessageView) {
          const answered = answers.sent(message)
          if (answered === undefined) return undefined
          const { server, request, answer, asked } = answered
          const key = `${server.id} ${server.incarnation} ${request.lock}`
          if (request.f !== 'release' && answer.done) {
            justHeld.set(server.id, key)
            return void heldAt.set(key, run.now())
          }
          const start = startOf(server)
          const held = heldAt.get(key)
          if (!isRefusal(answered) || asked - (held ?? start) <= most) return undefined
          return held === undefined
            ? `${server.id} refused the lock ${request.lock} at ${asked} ms, although it has not granted it since its start at ${start} ms`
            : `${server.id} refused the lock ${request.lock} at ${asked} ms, although it was last acquired or extended at ${held} ms`
        },
      }
    },
  }
}
