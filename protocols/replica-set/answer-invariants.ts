import type { Check, CheckResult, MessageView, NodeId, NodeView } from 'seedbed'
import type { LogEntry, RaftMessage } from 'seedbed/protocols/raft'
import type { ClientReply } from '../replicated-log/messages.js'
import { sameValue } from 'seedbed/check'
import { reportedAtEnd } from '../common/reported-at-end.js'
import { majorityOf, OPLOG, serversOf } from './invariants.js'
import type { OpTime, ReplicaSetAnswer, ReplicaSetCommand } from './member.js'
import { conformance } from '../common/kinds.js'

type Message = MessageView<RaftMessage>

const START: OpTime = { term: 0, index: 0 }

/** Checks compare times themselves, because members and drivers may be wrong about their order. */
const isEarlier = (a: OpTime, b: OpTime): boolean => (a.term - b.term || a.index - b.index) < 0

const shown = ({ term, index }: OpTime): string => `entry ${index} of term ${term}`

const oplogOf = (node: NodeView): readonly LogEntry[] => node.readDisk<LogEntry>(OPLOG)

const has = (node: NodeView, { term, index }: OpTime): boolean =>
  (oplogOf(node)[index - 1] ?? START).term === term

const inputOf = (entry?: LogEntry) => entry?.command?.input as ReplicaSetCommand | undefined

const answerOf = ({ result }: ClientReply) => result as unknown as ReplicaSetAnswer

/**
 * Checks each answer against the oplog of its member. A write has the time of its entry. A read has the value at its time, and that time suits its
 * concern and its session.
 * @internal
 */
export const answersMatchOplog: Check = conformance(
  reportedAtEnd('answers-match-oplog', ({ nodes }) => {
    const servers = serversOf(nodes)
    const commands = new Map<string, ReplicaSetCommand>()
    /** By member and request: the end of the oplog when the request first arrived. */
    const arrivals = new Map<string, OpTime>()
    const memberOf = (id: NodeId): NodeView => servers.find((node) => node.id === id)!
    const mistake = (
      node: NodeView,
      command: ReplicaSetCommand,
      answer: ReplicaSetAnswer,
      arrival: OpTime,
    ) => {
      const { value, operationTime: time } = answer
      const oplog = oplogOf(node)
      if (!has(node, time)) return 'its oplog has no such entry'
      if (command.f === 'put')
        return !sameValue(inputOf(oplog[time.index - 1]), command) ? 'that is another entry' : undefined
      const last = inputOf(
        oplog.findLast((one) => one.index <= time.index && inputOf(one)?.key === command.key),
      )
      const expected = last?.f === 'put' ? last.value : null
      if (!sameValue(value, expected))
        return `the value was ${JSON.stringify(expected)}, not ${JSON.stringify(value)}`
      const { afterClusterTime = START, readConcern } = command
      if (isEarlier(time, afterClusterTime)) return `the session has seen ${shown(afterClusterTime)}`
      if (readConcern === 'linearizable' && isEarlier(time, arrival))
        return `it had ${shown(arrival)} before the read`
      if (readConcern === 'local') return time.index < oplog.length ? 'it has newer entries' : undefined
      return servers.filter((one) => has(one, time)).length < majorityOf(nodes)
        ? 'no majority has that entry'
        : undefined
    }
    return {
      received({ to, body }: Message) {
        if (body.type !== 'clientRequest') return undefined
        const request = `${body.client} ${body.serial}`
        commands.set(request, body.command as unknown as ReplicaSetCommand)
        if (!arrivals.has(`${to} ${request}`))
          arrivals.set(`${to} ${request}`, oplogOf(memberOf(to)).at(-1) ?? START)
        return undefined
      },
      sent({ from, to, body }: Message) {
        if (body.type !== 'clientReply') return undefined
        const command = commands.get(`${to} ${body.serial}`)
        const answer = answerOf(body)
        const wrong =
          command &&
          mistake(memberOf(from), command, answer, arrivals.get(`${from} ${to} ${body.serial}`) ?? START)
        return wrong
          ? `${from} answered the ${command.f} of ${command.key} by ${to} with ${shown(answer.operationTime)}, but ${wrong}`
          : undefined
      },
    }
  }),
)

/** A request that a member has neither answered nor redirected. */
interface Open {
  readonly client: NodeId
  readonly command: ReplicaSetCommand
  /** The term of the primary and the end of its oplog when it had handled the request. */
  needs?: OpTime
}

/** The requests and acknowledgements that a member has received since its start. */
class Inbox {
  readonly open = new Map<string, Open>()
  /** By secondary: the latest entry that it has acknowledged. */
  readonly acknowledged = new Map<NodeId, OpTime>()
  /** The latest term in which the member has sent or received entries. */
  term = 0
  /** The latest term in which it has been the primary. */
  led = 0
  /** The last index of which the member must know that it is committed, and the same if it accepts the current message. */
  committed = 0
  offered = 0

  /** Returns the reason why a request can be answered or redirected, if there is one. */
  dueBecause(open: Open, oplog: readonly LogEntry[], majority: number): string | undefined {
    const { command } = open
    if (command.f === 'get' && command.readConcern !== 'linearizable') {
      const visible = oplog[(command.readConcern === 'local' ? oplog.length : this.committed) - 1] ?? START
      return !isEarlier(visible, command.afterClusterTime ?? START)
        ? 'it has the data that the session has seen'
        : undefined
    }
    const needs = (open.needs ??= { term: this.term, index: oplog.length })
    if (needs.term < this.term) return 'it is no longer the primary'
    const copies = 1 + [...this.acknowledged.values()].filter((time) => !isEarlier(time, needs)).length
    const w = command.f === 'get' || command.w === 'majority' ? majority : command.w
    return copies >= w ? `${copies} of ${w} members have its oplog` : undefined
  }
}

/**
 * Checks that a member answers as soon as the concern of a request permits it, and that a former primary redirects its open requests. Retries of
 * the driver hide such delays from `recovers`.
 * @internal
 */
export const requestsDoNotWait: Check = conformance(
  reportedAtEnd('requests-do-not-wait', ({ nodes }) => {
    const majority = majorityOf(nodes)
    const inboxes = new Map(serversOf(nodes).map(({ id }) => [id, new Inbox()]))
    return {
      received({ from, to, body }: Message) {
        const inbox = inboxes.get(to)
        if (inbox === undefined) return undefined
        if (body.type === 'appendEntries') {
          inbox.term = Math.max(inbox.term, body.term)
          inbox.offered = Math.min(body.leaderCommit, body.prevLogIndex + body.entries.length)
        }
        if (body.type === 'appendEntriesReply' && body.success) {
          const time = { term: body.term, index: body.matchIndex }
          if (isEarlier(inbox.acknowledged.get(from) ?? START, time)) inbox.acknowledged.set(from, time)
        }
        if (body.type !== 'clientRequest') return undefined
        const { client, serial, command } = body
        if (!inbox.open.has(`${client} ${serial}`))
          inbox.open.set(`${client} ${serial}`, { client, command: command as unknown as ReplicaSetCommand })
        return undefined
      },
      sent({ from, to, body }: Message) {
        const inbox = inboxes.get(from)
        if (inbox === undefined) return undefined
        if (body.type === 'appendEntries') {
          inbox.term = inbox.led = body.term
          inbox.committed = body.leaderCommit
        }
        if (body.type === 'appendEntriesReply' && body.success)
          inbox.committed = Math.max(inbox.committed, inbox.offered)
        if ('serial' in body) inbox.open.delete(`${'client' in body ? body.client : to} ${body.serial}`)
        return undefined
      },
      changed(node) {
        const inbox = inboxes.get(node.id)
        if (inbox === undefined) return undefined
        if (!node.up) return void inboxes.set(node.id, new Inbox())
        const end = oplogOf(node).at(-1) ?? START
        if (inbox.led === inbox.term && end.term < inbox.led)
          return `${node.id} has written no entry in its term ${inbox.led}, so earlier entries wait for their commit`
        for (const open of inbox.open.values()) {
          const reason = inbox.dueBecause(open, oplogOf(node), majority)
          if (reason)
            return `${node.id} lets the ${open.command.f} of ${open.client} wait, although ${reason}`
        }
        return undefined
      },
    }
  }),
)

/** Checks that each read that any member may answer contains the latest time that its session has seen. @internal */
export const readsCarrySessionTime: Check = {
  name: 'reads-carry-session-time',
  kind: 'conformance',
  needsClients: true,
  monitor(run) {
    const clients = new Map(run.nodes.filter(({ role }) => role === 'client').map((node) => [node.id, node]))
    /** The first answer to each request and all reads, in their order. A restarted client has a new session. */
    const events: { client: NodeId; session: string; time: OpTime; answeredAt?: number }[] = []
    const current = new Map<NodeId, number>()
    const add = (client: NodeId, time: OpTime, answeredAt?: number): void => {
      const session = `${client} ${clients.get(client)!.incarnation}`
      events.push({ client, session, time, ...(answeredAt !== undefined && { answeredAt }) })
    }
    return {
      sent({ from, body }: Message) {
        if (body.type !== 'clientRequest' || !clients.has(from)) return undefined
        current.set(from, body.serial)
        const command = body.command as unknown as ReplicaSetCommand
        if (command.f === 'get' && command.readConcern !== 'linearizable')
          add(from, command.afterClusterTime ?? START)
        return undefined
      },
      received({ to, body }: Message) {
        if (body.type !== 'clientReply' || current.get(to) !== body.serial) return undefined
        current.delete(to)
        add(to, answerOf(body).operationTime, run.now())
        return undefined
      },
      end({ history }): CheckResult {
        // A driver ignores an answer that arrives after it has given up.
        const accepted = new Set(
          history.flatMap((one) =>
            one.outcome === 'ok' ? `${String(one.process).split('.')[0]} ${one.completed}` : [],
          ),
        )
        const latest = new Map<string, OpTime>()
        for (const { client, session, time, answeredAt } of events) {
          const seen = latest.get(session) ?? START
          if (answeredAt === undefined && isEarlier(time, seen))
            return {
              verdict: 'fail',
              message: `${client} had seen ${shown(seen)}, and then asked for data from ${shown(time)} on`,
            }
          if (accepted.has(`${client} ${answeredAt}`) && isEarlier(seen, time)) latest.set(session, time)
        }
        return { verdict: 'pass' }
      },
    }
  },
}
