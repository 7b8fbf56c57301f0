import { compareBy } from '../common/compare-by.js'
import {
  type Check,
  type MessageView,
  type NodeId,
  type NodeView,
  type Operation,
  sometimes,
  type Sometimes,
} from 'seedbed'
import { type AbdMessage, NEVER, showTimestamp, type StampedValue, type Timestamp } from './messages.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { requestsAreAnswered as answersTo } from '../common/answers.js'
import { type RegisterInput, sameValue } from 'seedbed/check'
import { noted } from '../common/noted.js'
import { nodeOf } from '../common/nodes.js'

const compareTimestamps = compareBy<Timestamp>('counter', 'server')

/** An answer to a client, explained by the messages of its operation. */
interface Answer {
  readonly operation: string
  /** The value with its timestamp; absent if no earlier message of the operation contains it. */
  readonly held?: StampedValue
}

/** Finds the timestamps of answers in the messages between replicas, without the notes of the servers. */
class Answers {
  /** The values that a server has received from replicas, by server and operation. */
  private readonly reported = new Map<string, StampedValue[]>()
  /** The value that replicas were asked to store last, by server and operation. */
  private readonly stored = new Map<string, StampedValue>()
  /** The newest value that each server holds itself. */
  private readonly own = new Map<NodeId, StampedValue>()
  /** The value that a server held when it asked the others, by incarnation and operation. It does not send this value to itself. */
  private readonly ownAnswers = new Map<string, StampedValue>()

  constructor(private readonly nodes: readonly NodeView[]) {}

  received({ to, body }: MessageView<AbdMessage>): void {
    if (body.type === 'store') this.holds(to, body.held)
    if (body.type !== 'held') return
    const key = `${to} ${body.operation}`
    this.reported.set(key, [...(this.reported.get(key) ?? []), body.held])
  }

  /** Records a message that was sent. Returns an answer to a client. */
  of({ from, to, body }: MessageView<AbdMessage>): Answer | undefined {
    if (body.type === 'store') this.stored.set(`${from} ${body.operation}`, body.held)
    if (body.type === 'store' || body.type === 'held') this.holds(from, body.held)
    if (body.type === 'query') this.asks(from, body.operation)
    if (body.type !== 'putOk' && body.type !== 'getOk') return undefined
    const operation = `${to}/${body.id}`
    const key = `${from} ${operation}`
    const stored = this.stored.get(key)
    const own = this.ownAnswers.get(this.keyOf(from, operation))
    this.ownAnswers.delete(this.keyOf(from, operation))
    if (body.type === 'putOk' || (stored !== undefined && sameValue(stored.value, body.value)))
      return { operation, held: stored }
    return {
      operation,
      held: newestWith(body.value, [...(this.reported.get(key) ?? []), ...(own ? [own] : [])]),
    }
  }

  private asks(server: NodeId, operation: string): void {
    const key = this.keyOf(server, operation)
    const own = this.own.get(server)
    if (own !== undefined && !this.ownAnswers.has(key)) this.ownAnswers.set(key, own)
  }

  private keyOf(server: NodeId, operation: string): string {
    return `${server}/${nodeOf(this.nodes, server).incarnation} ${operation}`
  }

  private holds(server: NodeId, held: StampedValue): void {
    const { timestamp } = this.own.get(server) ?? { timestamp: NEVER }
    if (compareTimestamps(held.timestamp, timestamp) > 0) this.own.set(server, held)
  }
}

/** Returns the newest of these with the value of an answer. Several writes may have the same value. */
function newestWith(value: Json, values: readonly StampedValue[]): StampedValue | undefined {
  const equal = values.filter((held) => sameValue(held.value, value))
  return equal.sort((a, b) => compareTimestamps(b.timestamp, a.timestamp))[0]
}

/**
 * Checks that the value of a completed operation, or a newer one, is at a majority: the server that answers, and replicas that have
 * reported or confirmed it. A read that does not ensure this may be followed by a read that misses the value.
 * @internal
 */
export const answersAreKept: Check = {
  name: 'answers-are-kept',
  kind: 'guarantee',
  monitor({ nodes }) {
    const servers = nodes.filter(({ role }) => role === 'server').map(({ id }) => id)
    const confirmed = new Confirmed()
    const answers = new Answers(nodes)
    return {
      received: (message: MessageView<AbdMessage>) => void answers.received(message),
      sent(message: MessageView<AbdMessage>) {
        const { from } = message
        confirmed.sent(message)
        const answer = answers.of(message)
        if (answer === undefined) return undefined
        const { operation, held } = answer
        // Other messages hide the timestamp. `linearizable` judges such an answer.
        if (held === undefined) return undefined
        const holders = servers.filter(
          (id) => id === from || compareTimestamps(confirmed.by(id), held.timestamp) >= 0,
        )
        if (holders.length > servers.length / 2) return undefined
        return `${operation} was answered with the value of ${showTimestamp(held.timestamp)}, which only ${holders.join(', ')} had confirmed: not a majority of ${servers.length}`
      },
    }
  },
}

/** The newest timestamp that each replica has reported or confirmed to another server. */
class Confirmed {
  private readonly newest = new Map<NodeId, Timestamp>()

  by(replica: NodeId): Timestamp {
    return this.newest.get(replica) ?? NEVER
  }

  sent({ from, body }: MessageView<AbdMessage>): void {
    if (body.type !== 'held' && body.type !== 'stored') return
    const timestamp = body.type === 'held' ? body.held.timestamp : body.timestamp
    if (compareTimestamps(timestamp, this.by(from)) > 0) this.newest.set(from, timestamp)
  }
}

/**
 * Checks that a replica never reports an older value than it had confirmed when the query arrived, even after a restart.
 * @internal
 */
export const replicasNeverGoBack: Check = {
  name: 'replicas-never-go-back',
  kind: 'guarantee',
  monitor() {
    const confirmed = new Confirmed()
    /** The timestamp that a replica had confirmed when it first received a query. */
    const atQuery = new Map<string, Timestamp>()
    return {
      received({ from, to, body }: MessageView<AbdMessage>) {
        if (body.type !== 'query') return
        const query = `${from} ${to} ${body.operation}`
        if (!atQuery.has(query)) atQuery.set(query, confirmed.by(to))
      },
      sent(message: MessageView<AbdMessage>) {
        confirmed.sent(message)
        const { from, to, body } = message
        if (body.type !== 'held') return undefined
        const before = atQuery.get(`${to} ${from} ${body.operation}`) ?? NEVER
        if (compareTimestamps(body.held.timestamp, before) >= 0) return undefined
        return `${from} had confirmed a value written as ${showTimestamp(before)}, but then reported ${show(body.held)}`
      },
    }
  },
}

/** Checks that no two writes have the same timestamp. Otherwise each replica would keep the value that arrived first. @internal */
export const oneValuePerTimestamp: Check = {
  name: 'one-value-per-timestamp',
  kind: 'guarantee',
  monitor() {
    const known = new Map<string, { readonly from: NodeId; readonly held: StampedValue }>()
    return {
      sent({ from, body }: MessageView<AbdMessage>) {
        if (body.type !== 'held' && body.type !== 'store') return undefined
        const { held } = body
        const timestamp = showTimestamp(held.timestamp)
        const first = known.get(timestamp)
        if (first === undefined) known.set(timestamp, { from, held })
        else if (!sameValue(first.held.value, held.value))
          return `${first.from} has sent ${show(first.held)}, but ${from} ${show(held)}`
        return undefined
      },
    }
  },
}

const show = ({ timestamp, value }: StampedValue): string =>
  `${JSON.stringify(value)}, written as ${showTimestamp(timestamp)}`

/** The claims of the papers, except linearizability. They hold after every event. @public */
export const abdInvariants: readonly Check[] = [answersAreKept, replicasNeverGoBack, oneValuePerTimestamp]

/**
 * Checks that a server answers each request once a majority can be reached, even if many messages were lost or the client has
 * given up. A put may stay unanswered if it is repeated, or arrives after a later put of its client.
 * @internal
 */
export const requestsAreAnswered: Check = answersTo<AbdMessage>({
  within: 2_000,
  request: ({ from, body }) =>
    body.type === 'put' || body.type === 'get'
      ? {
          id: `${body.id}`,
          answeredOnce: body.type === 'put',
          text: `${from}/${body.id}`,
          ...(body.type === 'put' && { sequence: body.id }),
        }
      : undefined,
  answered: ({ body }) => (body.type === 'putOk' || body.type === 'getOk' ? `${body.id}` : undefined),
})

/** Returns whether a read that began after a write had been given up returned its value. */
const abandonedWriteWasRead = (history: readonly Operation[]): boolean => {
  const operations = history as readonly Operation<RegisterInput>[]
  const givenUp = new Map(
    operations.flatMap(({ input, outcome, completed }) =>
      input.f === 'write' && outcome === 'info' ? [[input.value, completed!]] : [],
    ),
  )
  return operations.some(
    ({ input, output, invoked }) => input.f === 'read' && invoked > (givenUp.get(output) ?? Infinity),
  )
}

/** States that a campaign must reach. The last one looks wrong, but is allowed. @internal */
export const abdSometimes: readonly Sometimes[] = [
  noted('a read that stored a value which not all of its majority held', 'written-back'),
  noted('two writes with the same counter, in the order of their servers', 'tie-broken'),
  noted('a replica that was told to store an older value than it held', 'kept-newer'),
  noted('a request that came twice and was carried out once', 'asked-again'),
  sometimes('a write that its client had given up, read afterwards', () => ({
    end: ({ history }) => abandonedWriteWasRead(history),
  })),
]
