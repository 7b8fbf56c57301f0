import {
  type Check,
  type CheckResult,
  type MessageView,
  type NodeId,
  type NodeView,
  recordInvariant,
  type RunView,
} from 'seedbed'
import { settles, written } from 'seedbed/protocols/journal'
import { type CausalBroadcast, messageName } from '../causal-broadcast.js'
import type { BroadcastRequest, GossipMessage, Message } from '../messages.js'
import type { Gossip } from '../gossip.js'
import type { VectorClock } from '../vector-clock.js'
import type { Copy } from '../replica.js'
import { guarantee } from '../../common/kinds.js'
import { pairCalls } from '../../common/replies.js'
import { nodeOf } from '../../common/nodes.js'

/**
 * Checks that a server delivers each message once, and that each name belongs to one message (V. Hadzilacos & S. Toueg, 1994,
 * §3.1).
 * @internal
 */
export const integrity: Check = guarantee(
  recordInvariant('integrity', (run) => {
    const log = written<Message>(run, 'delivered')
    const texts = new Map<string, string>()
    const delivered = new Map<string, Set<string>>()
    return (node) => {
      const { entries, anew } = log.of(node)
      if (anew || !delivered.has(node.id)) delivered.set(node.id, new Set())
      const ofServer = delivered.get(node.id)!
      for (const message of entries) {
        const name = messageName(message)
        if (ofServer.has(name)) return `${node.id} has delivered ${name} twice`
        ofServer.add(name)
        const text = texts.get(name) ?? message.text
        texts.set(name, text)
        if (text !== message.text)
          return `${name} is "${text}" at some servers and "${message.text}" at ${node.id}: ${message.origin} has used the same number twice`
      }
      return undefined
    }
  }),
)

/**
 * Checks that all servers reach the same knowledge once faults have ended (M. Shapiro et al., "Conflict-free Replicated Data
 * Types", SSS 2011, §2).
 * @internal
 */
export const eventualDelivery: Check = guarantee(
  settles('eventual-delivery', { within: 10_000 }, (nodes) => {
    const servers = nodes.filter(({ role }) => role === 'server')
    const clockOf = ({ process }: (typeof nodes)[number]) => (process as Gossip<unknown>).clock
    for (const one of servers)
      for (const other of servers)
        if (!includes(clockOf(other), clockOf(one)))
          return `${other.id} does not know all that ${one.id} knows`
    return undefined
  }),
)

/**
 * Checks that a server delivers a message only after all messages that its origin had delivered before. The order on the disks of
 * the servers counts, not their clocks.
 * @internal
 */
export const causalOrder: Check = guarantee(
  recordInvariant('causal-order', (run) => {
    const log = written<Message>(run, 'delivered')
    const delivered = new Map<string, Set<string>>()
    /** The messages that the origin of each message had delivered before. */
    const before = new Map<string, readonly string[]>()
    return (node) => {
      const { entries, anew } = log.of(node)
      if (anew || !delivered.has(node.id)) delivered.set(node.id, new Set())
      const ofServer = delivered.get(node.id)!
      for (const message of entries) {
        const name = messageName(message)
        const key = `${name} ${message.text}`
        if (message.origin === node.id && !before.has(key)) before.set(key, [...ofServer])
        const missed = before.get(key)?.find((earlier) => !ofServer.has(earlier))
        if (missed !== undefined)
          return `${node.id} has delivered ${name} ("${message.text}") without ${missed}, which ${message.origin} had delivered before it`
        ofServer.add(name)
      }
      return undefined
    }
  }),
)

/**
 * Checks that a server has delivered each message that it confirms to a client, and broadcasts only texts that clients have sent.
 * @internal
 */
export const broadcastsAsAsked: Check = {
  name: 'broadcasts-as-asked',
  kind: 'guarantee',
  monitor({ nodes }) {
    /** The number of requests by server and text. */
    const requests = new Map<string, number>()
    const delivered = (id: NodeId): readonly Message[] => nodeOf(nodes, id).readDisk<Message>('delivered')
    return {
      ...pairCalls(
        ({ to, body }: MessageView<BroadcastRequest>) => {
          const key = `${to} ${body.text}`
          requests.set(key, (requests.get(key) ?? 0) + 1)
          return body.text
        },
        ({ from, to, body, error }: MessageView<string>, text) => {
          if (error !== undefined) return undefined
          const message = delivered(from).findLast((one) => one.text === text)
          if (message !== undefined && messageName(message) === body) return undefined
          return `${from} confirmed "${text}" to ${to} as ${body}, but has not delivered it`
        },
      ),
      end(): CheckResult {
        for (const { id, role, process } of nodes as readonly NodeView<CausalBroadcast>[]) {
          const shown = process?.delivered?.map(messageName).join()
          if (role === 'server' && process !== null && shown !== delivered(id).map(messageName).join())
            return {
              verdict: 'fail',
              message: `the messages that ${id} has delivered differ from those on its disk`,
            }
          const left = new Map(requests)
          for (const { origin, text } of role === 'server' ? delivered(id) : []) {
            const count = left.get(`${origin} ${text}`) ?? 0
            if (count === 0)
              return {
                verdict: 'fail',
                message: `${id} has delivered "${text}" of ${origin} more often than clients had asked ${origin} for it`,
              }
            left.set(`${origin} ${text}`, count - 1)
          }
        }
        return { verdict: 'pass' }
      },
    }
  },
}

/** The updates that servers exchange, in broadcasts and for replicated data. */
type Update = Message | Copy<unknown>

/** A server without a rumour for this time, ms, has none left. */
const SILENT = 500

/** Returns the name of an update. All copies of data have the same name, because the latest includes all earlier ones. */
const nameOf = (update: Update): string => ('origin' in update ? messageName(update) : 'copy')

/** The rumours of a server since its last start. */
interface RumourState {
  readonly incarnation: number
  /** The clock of the server after its last event. */
  clock: VectorClock | undefined
  /** The number of servers in a row that already knew each rumour. */
  readonly useless: Map<string, number>
  /** The time at which the server last sent a rumour, ms. */
  last: number
}

class RumoursTold {
  private readonly servers = new Map<NodeId, RumourState>()
  /** The names that each server may learn in this event, and must then spread. */
  private readonly offered = new Map<NodeId, string[]>()

  constructor(
    private readonly run: RunView,
    private readonly interest: number,
  ) {}

  received({ to, kind, body }: MessageView<GossipMessage<Update>>): void {
    if (kind !== 'message') return
    if (body.type === 'rumours') this.offered.set(to, body.updates.map(nameOf))
    if (body.type !== 'feedback') return
    const state = this.stateOf(nodeOf(this.run.nodes, to))
    for (const { name, news } of body.heard) {
      const useless = state.useless.get(name)
      // Once a server has lost interest, later answers do not matter.
      if (useless !== undefined && useless < this.interest) state.useless.set(name, news ? 0 : useless + 1)
    }
  }

  sent({ from, kind, body }: MessageView<GossipMessage<Update>>): void {
    if (kind === 'message' && body.type === 'rumours')
      this.stateOf(nodeOf(this.run.nodes, from)).last = this.run.now()
  }

  changed(view: NodeView<Gossip<Update>>): void {
    const { id, process } = view
    if (view.role !== 'server' || process === null) return
    const offered = this.offered.get(id) ?? []
    this.offered.delete(id)
    const state = this.stateOf(view)
    const before = state.clock
    if (before !== undefined && includes(before, process.clock)) return
    state.clock = { ...process.clock }
    if (before === undefined) return
    const own = process.clock[id]
    if (own > (before[id] ?? 0)) offered.push('state' in process ? 'copy' : `${id}/${own}`)
    for (const name of offered)
      if (name === 'copy' || (knows(process.clock, name) && !knows(before, name))) state.useless.set(name, 0)
  }

  /** Returns a server that has dropped a rumour too early, or still spreads one. */
  left(servers: readonly NodeId[]): string | undefined {
    if (servers.length < 2) return undefined
    const busy = servers.find((id) => this.run.now() - (this.servers.get(id)?.last ?? -Infinity) < SILENT)
    if (busy !== undefined) return `${busy} still sent rumours, although nothing had happened since`
    for (const id of servers)
      for (const [name, useless] of this.servers.get(id)?.useless ?? [])
        if (useless < this.interest)
          return `${id} had learnt ${name} by a rumour, but did not spread it until ${this.interest} servers in a row knew it`
    return undefined
  }

  private stateOf({ id, incarnation }: NodeView): RumourState {
    let state = this.servers.get(id)
    if (state?.incarnation !== incarnation) {
      state = { incarnation, clock: undefined, useless: new Map(), last: -Infinity }
      this.servers.set(id, state)
    }
    return state
  }
}

function knows(clock: VectorClock, name: string): boolean {
  const [origin, count] = name.split('/')
  return (clock[origin] ?? 0) >= Number(count)
}

/**
 * Checks that a server that learns an update by a rumour spreads it until several servers in a row already knew it, and then
 * stops (Demers et al., §1.4).
 *
 * @param interest - the number of these servers
 * @internal
 */
export const rumoursAreToldOn = (interest = 2): Check => ({
  name: 'rumours-are-told-on',
  kind: 'conformance',
  fairPhase: 10_000,
  monitor(run) {
    const rumours = new RumoursTold(run, interest)
    const settled = settles('rumours-are-told-on', { within: 10_000 }, (nodes) =>
      rumours.left(nodes.filter(({ role }) => role === 'server').map(({ id }) => id)),
    )
    return {
      ...settled.monitor(run),
      received(message: MessageView<GossipMessage<Update>>) {
        rumours.received(message)
      },
      sent(message: MessageView<GossipMessage<Update>>) {
        rumours.sent(message)
      },
      changed(node: NodeView<Gossip<Update>>) {
        rumours.changed(node)
      },
    }
  },
})

type Server = NodeView<Gossip<Update>>

/** An answer that a server still has to send. */
interface Owed {
  readonly type: 'difference' | 'remainder'
  readonly to: NodeId
  readonly since: number
  readonly incarnation: number
}

/** The time limit for an answer, ms of virtual time. */
const WITHIN = 1_000

/**
 * The number of messages for each peer that may go to others before this one must get a message. Random choices alone practically
 * never exceed it.
 */
const PATIENCE = 25

/** Returns the knowledge of a server that has applied these updates. */
function clockOf(updates: readonly Update[]): VectorClock {
  return updates.reduce<VectorClock>(
    (clock, one) => joined(clock, 'origin' in one ? { [one.origin]: one.clock[one.origin] } : one.clock),
    {},
  )
}

/**
 * Checks that anti-entropy works in both directions (Demers et al., §1.3). Each server starts comparisons with all others. The
 * other server sends all missing updates, and gets those that it lacks itself.
 * @internal
 */
export const comparisonsComplete: Check = {
  name: 'comparisons-complete',
  kind: 'conformance',
  fairPhase: 10_000,
  monitor(run) {
    const { nodes } = run
    const servers = nodes.filter(({ role }) => role === 'server')
    const viewOf = (id: NodeId): Server => nodeOf(nodes, id)
    const owed = new Map<NodeId, Owed[]>()
    /** What a server must know when it has handled the message that has just arrived. */
    const due = new Map<NodeId, { readonly from: NodeId; readonly clock: VectorClock }>()
    /** The time at which each server last started a comparison, ms. */
    const begun = new Map<NodeId, number>()
    /** The number of messages to others since the last one to this peer, by server and peer. */
    const passed = new Map<string, number>()
    const owe = (id: NodeId, type: Owed['type'], to: NodeId): void => {
      const { incarnation } = viewOf(id)
      owed.set(id, [...(owed.get(id) ?? []), { type, to, since: run.now(), incarnation }])
    }
    const chosen = (from: NodeId, to: NodeId): string | undefined => {
      for (const { id } of servers) {
        const count = id === to || !viewOf(id).up ? 0 : (passed.get(`${from} ${id}`) ?? 0) + 1
        passed.set(`${from} ${id}`, count)
        if (id !== from && count > PATIENCE * (servers.length - 1))
          return `${from} has contacted other servers ${count} times in a row, and never ${id}`
      }
      return undefined
    }
    const idle = settles('comparisons-complete', { within: 10_000 }, (core) => {
      const from = run.fairPhase!.begun ?? run.fairPhase!.from
      const silent = core.find(({ id, role }) => role === 'server' && (begun.get(id) ?? -1) < from)
      return silent && `${silent.id} had not compared its updates with any other server`
    })
    return {
      ...(servers.length > 1 ? idle.monitor(run) : { waits: () => false }),
      sent({ from, to, kind, body }: MessageView<GossipMessage<Update>>) {
        if (kind !== 'message') return undefined
        if (body.type === 'digest') begun.set(from, run.now())
        if (body.type === 'digest' || body.type === 'rumours') return chosen(from, to)
        const open = owed.get(from) ?? []
        const index = open.findIndex((one) => one.to === to && one.type === body.type)
        if (index >= 0) open.splice(index, 1)
        return undefined
      },
      received({ from, to, kind, body }: MessageView<GossipMessage<Update>>) {
        if (kind !== 'message') return
        const clock = viewOf(to).process?.clock ?? {}
        if (body.type === 'digest' && !(includes(clock, body.clock) && includes(body.clock, clock)))
          owe(to, 'difference', from)
        if (body.type === 'difference' && !includes(body.clock, clock)) owe(to, 'remainder', from)
        if (body.type === 'difference') due.set(to, { from, clock: body.clock })
        if (body.type === 'remainder') due.set(to, { from, clock: clockOf(body.updates) })
      },
      changed(node: Server) {
        const { id, process, incarnation } = node
        const expected = due.get(id)
        due.delete(id)
        if (process === null) return undefined
        if (expected !== undefined) {
          const { from, clock } = expected
          if (!includes(process.clock, clock))
            return `${id} has compared its updates with ${from}, but still lacks some updates of ${from}`
        }
        const open = (owed.get(id) ?? []).filter((one) => one.incarnation === incarnation)
        owed.set(id, open)
        const late = open.find(({ since }) => run.now() - since > WITHIN)
        return (
          late &&
          `${id} has not sent ${late.to} the ${late.type} that it lacks, ${WITHIN} ms after the request`
        )
      },
    }
  },
}

/** Returns whether a clock knows all updates of another. */
function includes(clock: VectorClock, other: VectorClock): boolean {
  return Object.keys(other).every((node) => other[node] <= (clock[node] ?? 0))
}

/** Returns the greater number of both clocks for each node. */
function joined(a: VectorClock, b: VectorClock): VectorClock {
  const nodes = Object.keys({ ...a, ...b })
  return Object.fromEntries(nodes.map((node) => [node, Math.max(a[node] ?? 0, b[node] ?? 0)]))
}
