import type { NodeId, RandomStream } from '../../kernel/index.js'
import { constant } from '../../network/index.js'
import type { FaultKind } from '../fault.js'
import { excludeNodes } from '../named-nodes.js'
import type { LinkEndpoints } from '../kinds/kind.js'
import {
  type LinkFaultFactory,
  findLinkFaultKinds,
  type NodeFaultFactory,
  findNodeFaultKinds,
} from './roles.js'
import { type UntimedFault, drawSubset, type RunContext } from './run-context.js'

/** The node to disrupt, and when and for how long. */
export interface ActionTarget {
  readonly node: NodeId
  /** The nodes to which the target has just sent a message. Default: none. */
  readonly receivers?: readonly NodeId[]
  /** The duration of the fault, ms. */
  readonly length: number
  /** The delay until the fault begins, ms; see `RunContext.strike`. */
  readonly lag?: number | undefined
}

/** One way to disrupt a node, such as isolating or restarting it. It injects one or more faults. */
export interface FaultAction {
  /** The fault kinds that this action needs. It is used only if the run allows all of them. */
  readonly kinds: readonly FaultKind[]
  readonly apply: (context: RunContext, target: ActionTarget) => void
  /** Whether the disrupted node is available again at once, as after an instant restart. Default: false. */
  readonly isBrief?: boolean
}

/** Creates a `FaultAction` that injects all faults returned by `draw`, with the same start time and duration. */
function createFaultAction(
  kinds: readonly FaultKind[],
  draw: (context: RunContext, target: ActionTarget) => readonly UntimedFault[],
): FaultAction {
  return {
    kinds,
    apply: (context, target) =>
      draw(context, target).forEach((one) => context.strike(one, target.length, target.lag)),
  }
}

/** Returns a partition between two groups, or nothing if one is empty. */
export function createPartition(
  one: readonly NodeId[],
  other: readonly NodeId[],
  oneWay = false,
): UntimedFault[] {
  if (one.length === 0 || other.length === 0) return []
  return [{ fault: 'partition', shape: 'custom', groups: [one, other], ...(oneWay && { oneWay }) }]
}

type TrafficDirection = 'out' | 'in'

/** Creates a `FaultAction` that impairs a node's outgoing or incoming links, to all of its peers or a random subset. */
function createLinkAction(
  kind: FaultKind,
  way: TrafficDirection,
  effects: (ends: LinkEndpoints, length: number, random: RandomStream) => readonly UntimedFault[],
): FaultAction {
  return createFaultAction([kind], (context, { node, length }) => {
    const others = context.scope.othersOf(node)
    const peers = context.random.chance(0.6) ? others : drawSubset(context.random, others)
    if (peers.length === 0) return []
    return effects(
      way === 'out' ? { from: [node], to: peers } : { from: peers, to: [node] },
      length,
      context.random,
    )
  })
}

const createOneWayCut = (way: TrafficDirection): FaultAction =>
  createLinkAction('partition', way, ({ from, to }) => createPartition(from, to, true))

/** Wraps a kind of link fault as a `FaultAction`. For a latency fault, the delay equals the fault's duration, so the receiver sees stale data. */
const toLinkAction = ({ kind, make }: LinkFaultFactory, way: TrafficDirection): FaultAction =>
  createLinkAction(kind, way, (ends, length, random) => [
    make(ends, random, () => constant(Math.ceil(length))),
  ])

const toNodeAction = ({ kind, make }: NodeFaultFactory): FaultAction =>
  createFaultAction([kind], ({ random }, { node }) => make(node, random))

/** Creates a `FaultAction` that partitions a node, plus `friends()` random peers, from the other servers. Sometimes a client joins that side. */
function createMinorityCut(friends: (context: RunContext, others: number) => number): FaultAction {
  return createFaultAction(['partition'], (context, { node }) => {
    const { random, scope } = context
    const others = context.scope.othersOf(node)
    const side = [node, ...random.shuffle(others).slice(0, friends(context, others.length))]
    const rest = excludeNodes(others, side)
    const clients = excludeNodes(scope.clients, [node, ...others])
    if (clients.length > 1 && random.chance(0.25)) side.push(random.pick(clients))
    return createPartition(
      side.filter((id) => rest.every((other) => scope.allowsLink(id, other))),
      rest,
    )
  })
}

const isolate = createMinorityCut(() => 0)
const partitionIntoMinority = createMinorityCut(({ random }, others) =>
  random.int(1, Math.max(1, (others - 1) >> 1)),
)

/** The fault that delays only the messages in transit on a link. */
export const IN_FLIGHT_DELAY = {
  kind: 'clog',
  on: (from: NodeId, to: NodeId): UntimedFault => ({ fault: 'clog', from: [from], to: [to], underWay: true }),
} as const

/** Delays the messages that a node has just sent, by a different time for each peer. The most recently disrupted leader usually waits longest. */
const delaySentMessages: FaultAction = {
  kinds: [IN_FLIGHT_DELAY.kind, 'reorder'],
  isBrief: true,
  apply(context, { node, receivers = [], length, lag }) {
    const peers = [...new Set([...receivers, ...context.scope.othersOf(node)])].filter((id) =>
      context.scope.allowsLink(node, id),
    )
    for (const peer of peers.slice(0, 4)) {
      const factor = peer === context.leader ? 4 : context.random.pick([0.5, 0.5, 0.5, 2])
      const ms = factor * length * context.random.between(0.1, 1)
      context.strike(IN_FLIGHT_DELAY.on(node, peer), ms, lag)
    }
  },
}

const crash = createFaultAction(['crash'], (_stage, { node }) => [{ fault: 'crash', node }])

const restart: FaultAction = {
  ...crash,
  isBrief: true,
  apply: (context, target) => crash.apply(context, { ...target, length: 0 }),
}

/** Crashes a node in the middle of a handler, after its next 1 to 5 sends or writes, and restarts it at once. */
const interrupt: FaultAction = {
  ...createFaultAction(['crash'], ({ random }, { node }) => [
    { fault: 'crash', node, afterEffects: random.int(1, 5), restartAfter: 1 },
  ]),
  isBrief: true,
}

/** Crashes and restarts some receivers of a node's messages while they handle these messages. */
const interruptReceivers: FaultAction = {
  ...interrupt,
  apply(context, { receivers = [], lag }) {
    const targets = receivers.filter((id) => context.scope.isTarget(id))
    for (const node of drawSubset(context.random, targets))
      interrupt.apply(context, { node, length: 4 * context.latency, lag })
  },
}

/** Restarts some of the nodes that are about to get a node's messages. */
const restartReceivers: FaultAction = {
  ...restart,
  apply(context, { receivers = [], lag }) {
    const targets = receivers.filter((id) => context.scope.isTarget(id))
    for (const node of drawSubset(context.random, targets)) restart.apply(context, { node, length: 0, lag })
  },
}

/** Cuts the links between a node and one other. Both still reach the rest. */
const cutOffOnePeer = createFaultAction(['partition'], ({ random, scope }, { node }) =>
  createPartition([node], random.shuffle(scope.othersOf(node)).slice(0, 1)),
)

/** Combines two fault actions. The second starts `wait` ms after the first. */
function chainActions(
  first: FaultAction,
  second: FaultAction,
  wait: (context: RunContext, target: ActionTarget) => number,
): FaultAction {
  return {
    kinds: [...first.kinds, ...second.kinds],
    isBrief: first.isBrief === true && second.isBrief === true,
    apply(context, target) {
      const ms = wait(context, target)
      first.apply(context, { ...target, length: target.length + ms })
      second.apply(context, { ...target, lag: (target.lag ?? 0) + ms })
    },
  }
}

/** Wraps a `FaultAction` so that it injects its faults only 75 % of the time. */
function makeProbabilistic(strike: FaultAction): FaultAction {
  return {
    ...strike,
    apply: (context, target) => void (context.random.chance(0.75) && strike.apply(context, target)),
  }
}

const delayResponses = createLinkAction('latency', 'in', (ends, length) => [
  { fault: 'latency', ...ends, extra: constant(Math.ceil(length)) },
])

/** The named ways to disrupt a node. Each uses fixed fault kinds: `isolate` uses `partition`, for example. */
export const FAULT_ACTIONS = {
  isolate,
  split: partitionIntoMinority,
  sever: cutOffOnePeer,
  mute: createOneWayCut('out'),
  deafen: createOneWayCut('in'),
  straggle: delaySentMessages,
  /** Delays a node's incoming messages, then cuts its outgoing links. It still receives old responses after its peers have timed out on it. */
  fade: chainActions(
    delayResponses,
    createOneWayCut('out'),
    ({ random }, { length }) => length * random.between(0.1, 0.5),
  ),
  /** Delays a node's in-flight messages and usually restarts it, so that they arrive after it has lost its in-memory state. */
  forget: chainActions(delaySentMessages, makeProbabilistic(restart), () => 0),
  alwaysForget: chainActions(delaySentMessages, restart, () => 0),
  crash,
  restart,
  interrupt,
  interruptReceivers,
  restartReceivers,
  /** Crashes the receivers of a node's messages while they handle them, then isolates the sender before it can repair their state. */
  abandon: chainActions(interruptReceivers, isolate, ({ latency }) => 2 * latency),
} satisfies Record<string, FaultAction>

/** Ways to disrupt a node, grouped by effect: `suspendNode` has one per fault kind that suspends a node. Link faults hit outgoing messages. */
export const ACTIONS_BY_ROLE = {
  blockLinks: findLinkFaultKinds('blocks links').map((one) => toLinkAction(one, 'out')),
  degradeLinks: findLinkFaultKinds('degrades links').map((one) => toLinkAction(one, 'out')),
  suspendNode: findNodeFaultKinds('suspends node').map(toNodeAction),
  interruptNode: findNodeFaultKinds('interrupts node').map(toNodeAction),
  degradeNode: findNodeFaultKinds('degrades node').map(toNodeAction),
} satisfies Record<string, readonly FaultAction[]>

/** Returns the fault actions whose fault kinds are allowed in this run. */
export function filterAllowedActions({ scope }: RunContext, among: readonly FaultAction[]): FaultAction[] {
  return among.filter(({ kinds }) => kinds.every((kind) => scope.allows(kind)))
}
