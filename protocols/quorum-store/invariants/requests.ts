import { lwwRegister, type LwwRegister } from 'seedbed/protocols/gossip'
import type { Check, CheckResult, MessageView, NodeId, NodeView, RunView } from 'seedbed'
import { ofRun } from 'seedbed/check'
import type { ClientAnswer, ClientRequest } from 'seedbed/protocols/replicated-log'
import type { ClientReply } from '../../replicated-log/messages.js'
import type { QuorumCommand } from '../last-write-wins.js'
import type { ReplicaRequest } from '../messages.js'
import type { QuorumReplica } from '../quorum-replica.js'
import { nodeOf } from '../../common/nodes.js'

/**
 * Returns whether a record is older than another. No record counts as old as a deletion, because a server that has purged a
 * tombstone shows nothing either.
 */
export function isOlder(record: LwwRegister | null, other: LwwRegister): boolean {
  if (record === null) return other.value !== null
  if (record.time === other.time && record.value === other.value) return false
  return lwwRegister.merge(record, other) !== record
}

/** Describes a record for messages. */
export function show(record: LwwRegister | null): string {
  if (record === null) return 'nothing'
  const { value, time } = record
  return `${value ?? 'a deletion'} of ${time} ms`
}

/** A record that a server has created for a request. */
interface Made {
  readonly record: LwwRegister
  readonly incarnation: number
}

/** A request of a client that has arrived at a server. */
interface Asked {
  readonly client: NodeId
  readonly server: NodeId
  readonly serial: number
  readonly command: QuorumCommand
  /** The time of the request by the clock of the server, ms; the smallest one if it arrived several times. */
  time: number
  /** The number of copies that have arrived. */
  arrivals: number
  /** The records that the server has created for this request alone. */
  readonly made: Made[]
  /** The oldest record with the value of this request that the server has then sent to replicas. */
  written?: LwwRegister
  /** The servers that have confirmed such a record. */
  readonly confirmed: Set<NodeId>
  /** The servers that have sent their copy of the record. */
  readonly copies: Set<NodeId>
}

/** A request that a server has answered. Two writes may have the same value, so an answer shows one of several records. */
interface Answered {
  readonly asked: Asked
  /** The oldest record that the answer may show; undefined if no server has written such a record. */
  readonly oldest: LwwRegister | null | undefined
  /** The newest record that the answer may show. */
  readonly newest: LwwRegister | null | undefined
}

/** All messages of clients and servers of a store. */
type Body = ReplicaRequest<LwwRegister> | ClientRequest | ClientAnswer | true | null

type StoreMessage = MessageView<Body>

/** Follows the requests of clients by messages. All checks of a run share it, and pass on each message to it. */
class Requests {
  private readonly asked = new Map<NodeId, Map<NodeId, Asked>>()
  /** The requests between servers, by caller and number of the call. */
  private readonly calls = new Map<string, ReplicaRequest<LwwRegister>>()
  /** The records by key and value, the oldest first. */
  private readonly records = new Map<string, LwwRegister[]>()
  /** Whether servers send requests to themselves. Otherwise they may use their own copy without a message. */
  showsOwnCopies = false
  private seen: MessageView | undefined
  private result: Asked | Answered | undefined

  constructor(private readonly run: RunView) {}

  /** Returns the request if this message is its first copy. */
  received(message: StoreMessage): Asked | undefined {
    return this.once(message, () => this.arrives(message)) as Asked | undefined
  }

  /** Returns the answer if the message answers the last request of a client. */
  sent(message: StoreMessage): Answered | undefined {
    return this.once(message, () => this.leaves(message)) as Answered | undefined
  }

  private once(
    message: MessageView,
    follow: () => Asked | Answered | undefined,
  ): Asked | Answered | undefined {
    if (this.seen === message) return this.result
    this.seen = message
    return (this.result = follow())
  }

  private arrives({ from, to, kind, call, body }: StoreMessage): Asked | undefined {
    if (kind === 'reply') this.confirm(from, to, this.calls.get(`${to} ${call}`), body)
    const request = body as ClientRequest | null
    if (kind !== 'message' || request?.type !== 'clientRequest') return undefined
    const { client, serial } = request
    const ofServer = this.asked.get(to) ?? new Map<NodeId, Asked>()
    this.asked.set(to, ofServer)
    const before = ofServer.get(client)
    const time = Math.floor(nodeOf(this.run.nodes, to).now!())
    if (before?.serial === serial) {
      before.time = Math.min(before.time, time)
      before.arrivals++
    }
    if (before !== undefined && before.serial >= serial) return undefined
    const command = request.command as unknown as QuorumCommand
    const asked = {
      client,
      server: to,
      serial,
      command,
      time,
      arrivals: 1,
      made: [],
      confirmed: new Set<NodeId>(),
      copies: new Set<NodeId>(),
    }
    ofServer.set(client, asked)
    return asked
  }

  private confirm(
    replica: NodeId,
    server: NodeId,
    call: ReplicaRequest<LwwRegister> | undefined,
    body: Body,
  ): void {
    if (call?.type === 'read' && body !== undefined)
      for (const { copies } of this.of(server, call.key, 'get')) copies.add(replica)
    if (call?.type === 'write' && body === true)
      for (const { confirmed } of this.writersOf(server, call.key, call.record)) confirmed.add(replica)
  }

  private leaves({ from, to, kind, call, body }: StoreMessage): Answered | undefined {
    const message = body as Exclude<Body, true>
    if (kind === 'request') {
      this.showsOwnCopies ||= from === to
      const request = message as ReplicaRequest<LwwRegister>
      if (request.type === 'read' || request.type === 'write') this.calls.set(`${from} ${call}`, request)
      if (request.type === 'write') this.write(from, request.key, request.record)
    }
    if (kind !== 'message' || message?.type !== 'clientReply') return undefined
    const asked = this.asked.get(from)?.get(to)
    if (asked?.serial !== message.serial) return undefined
    if (asked.command.f !== 'get') return { asked, oldest: asked.written, newest: asked.written }
    const records = this.recordsOf(
      asked.command.key,
      message.result === null ? null : JSON.stringify(message.result),
    )
    if (message.result !== null) return { asked, oldest: records[0], newest: records.at(-1) }
    // The client cannot tell a deleted record from one that never existed.
    return { asked, oldest: null, newest: records.at(-1) ?? null }
  }

  private write(server: NodeId, key: string, record: LwwRegister): void {
    const writers = this.writersOf(server, key, record)
    const records = this.recordsOf(key, record.value)
    if (!records.some(({ time }) => time === record.time)) {
      records.push(record)
      records.sort((a, b) => a.time - b.time)
      const { incarnation } = nodeOf(this.run.nodes, server)
      if (writers.length === 1) writers[0].made.push({ record, incarnation })
    }
    for (const asked of writers)
      if (asked.written === undefined || isOlder(record, asked.written)) asked.written = record
  }

  private recordsOf(key: string, value: string | null): LwwRegister[] {
    const name = `${key} ${value}`
    const records = this.records.get(name) ?? []
    this.records.set(name, records)
    return records
  }

  private writersOf(server: NodeId, key: string, { value }: LwwRegister): readonly Asked[] {
    if (value === null) return this.of(server, key, 'delete')
    return this.of(server, key, 'put').filter(
      ({ command }) => 'value' in command && JSON.stringify(command.value ?? null) === value,
    )
  }

  /** Returns the last requests of this kind from all clients to this server. */
  private of(server: NodeId, key: string, f: QuorumCommand['f']): readonly Asked[] {
    return [...(this.asked.get(server)?.values() ?? [])].filter(
      ({ command }) => command?.f === f && command.key === key,
    )
  }
}

/** The requests of a run, shared by all its checks. */
const requestsOf = ofRun((run) => new Requests(run))

/** Returns how the server has deviated from the request; undefined if it has not. */
function deviation({ asked }: Answered, ownCopies: number): string | undefined {
  const { command, time, arrivals, made, copies, confirmed } = asked
  const [needed, replicas, did] =
    command.f === 'get' ? [command.r, copies, 'answered'] : [command.w, confirmed, 'confirmed']
  if (needed !== undefined && replicas.size + ownCopies < needed)
    return `${replicas.size} of the ${needed} replicas that the request waits for had ${did}`
  const early = made.find(({ record }) => record.time < time)
  if (early !== undefined)
    return `its record has the time ${early.record.time} ms, but the request arrived at ${time} ms by the clock of the server`
  const [first, again] = made.filter(({ incarnation }) => incarnation === made.at(-1)!.incarnation)
  if (again !== undefined)
    return `it arrived ${arrivals === 1 ? 'once, but' : `${arrivals} times, and`} was written with different times: ${first.record.time} ms and ${again.record.time} ms`
  return undefined
}

/**
 * Checks that a server waits for as many replicas as the request demands, and that a write has the time of its request. A
 * repeated request must keep its first time, because a second write would overwrite newer writes of others.
 * @internal
 */
export const quorumRequestsAsAsked: Check = {
  name: 'requests-as-asked',
  kind: 'guarantee',
  monitor(run) {
    const requests = requestsOf(run)
    return {
      received: (message: StoreMessage) => void requests.received(message),
      sent(message: StoreMessage) {
        const answer = requests.sent(message)
        const wrong = answer && deviation(answer, requests.showsOwnCopies ? 0 : 1)
        if (!wrong) return undefined
        const { server, client, command } = answer.asked
        return `${server} answered the ${command.f} of ${client} for ${command.key}: ${wrong}`
      },
    }
  },
}

/** A request whose answer has shown a record, or confirmed that it was written. */
interface Shown {
  readonly asked: Asked
  readonly record: LwwRegister
}

/** The newest record of each key that answers have shown. */
class Newest {
  private readonly byKey = new Map<string, Shown>()

  get keys(): Iterable<string> {
    return this.byKey.keys()
  }

  of(key: string): Shown | undefined {
    return this.byKey.get(key)
  }

  add({ asked, oldest: record }: Answered): void {
    const { key } = asked.command
    const known = this.of(key)
    if (record && (known === undefined || isOlder(known.record, record)))
      this.byKey.set(key, { asked, record })
  }
}

const hasOwnQuorum = ({ command }: Asked): boolean => command.r !== undefined || command.w !== undefined

/**
 * Makes a check that a read shows no record older than those of earlier requests, which had been answered when the read began.
 * The times of the records decide, as in the store. Requests with their own quorum size do not count.
 *
 * @param counts - selects the earlier requests
 */
export function neverOlder(name: string, counts: (f: QuorumCommand['f']) => boolean): Check {
  return {
    name,
    monitor(run) {
      const requests = requestsOf(run)
      const newest = new Newest()
      /** The oldest record that each read may show. */
      const due = new Map<Asked, Shown>()
      return {
        received(message: StoreMessage) {
          const asked = requests.received(message)
          const least = asked?.command?.f === 'get' ? newest.of(asked.command.key) : undefined
          if (least !== undefined) due.set(asked!, least)
        },
        sent(message: StoreMessage) {
          const answer = requests.sent(message)
          if (answer === undefined || hasOwnQuorum(answer.asked)) return undefined
          const { asked, newest: record } = answer
          const { server, client, command } = asked
          if (counts(command.f)) newest.add(answer)
          if (command.f !== 'get') return undefined
          if (record === undefined)
            return `${server} answers ${client} with ${JSON.stringify((message.body as ClientReply).result)} for ${command.key}, which no server has written`
          const least = due.get(asked)
          if (least === undefined || !isOlder(record, least.record)) return undefined
          const did = least.asked.command.f === 'get' ? 'read' : 'written'
          return `${server} answers ${client} with ${show(record)} for ${command.key}: older than ${show(least.record)}, which ${least.asked.client} had ${did} before`
        },
      }
    },
  }
}

interface Written {
  readonly key: string
  readonly record: LwwRegister
}

/** Returns the records of a server that keeps them in other files. `confirmed-writes-are-kept` shows whether they survive a restart. */
const recordsInMemory = ({ process }: NodeView): Written[] =>
  ((process as Partial<QuorumReplica<LwwRegister>> | null)?.records?.all ?? []).map(([key, record]) => ({
    key,
    record,
  }))

/**
 * Checks that each acknowledged write is on some disk at the end of the run, at a replica or as a hint, unless a newer write has
 * replaced it.
 * @internal
 */
export const quorumWritesSurvive: Check = {
  name: 'acknowledged-writes-survive',
  kind: 'guarantee',
  monitor(run) {
    const requests = requestsOf(run)
    const newest = new Newest()
    return {
      received: (message: StoreMessage) => void requests.received(message),
      sent(message: StoreMessage) {
        const answer = requests.sent(message)
        if (answer === undefined || answer.asked.command.f === 'get') return undefined
        newest.add(answer)
        const { server, client, command } = answer.asked
        return answer.oldest === undefined
          ? `${server} acknowledged the ${command.f} of ${client} for ${command.key}, but had sent it to no replica`
          : undefined
      },
      end(): CheckResult {
        const hasOwnFiles = run.nodes.every((node) => node.readDisk('records').length === 0)
        const written = run.nodes.flatMap((node) => [
          ...(hasOwnFiles ? recordsInMemory(node) : node.readDisk<Written>('records')),
          ...node.readDisk<Written>('hints'),
        ])
        for (const key of newest.keys) {
          const { record, asked } = newest.of(key)!
          const left = written.filter((one) => one.key === key)
          const forgotten = record.value === null && left.length === 0
          if (forgotten || left.some((one) => !isOlder(one.record, record))) continue
          return {
            verdict: 'fail',
            message: `${asked.client} got an acknowledgement of ${show(record)} for ${key}, but no disk has this record or a newer one`,
          }
        }
        return { verdict: 'pass' }
      },
    }
  },
}
