import type { NodeId, RandomStream } from '../../kernel/index.js'
import { constant } from '../../network/index.js'
import type { FaultKind } from '../fault.js'
import { nodesExcept } from '../named-nodes.js'
import type { Ends } from '../kinds/kind.js'
import { type LinkKind, linkKindsThat, type NodeKind, nodeKindsThat } from './roles.js'
import { type Effect, someOf, type RunContext } from './run-context.js'

/** The target node and the timing of a fault action. */
export interface Target {
  readonly node: NodeId
  /** The nodes to which the target has just sent a message. Default: none. */
  readonly receivers?: readonly NodeId[]
  /** The duration of the fault, ms. */
  readonly length: number
  /** The delay until the fault begins, ms; see `RunContext.strike`. */
  readonly lag?: number | undefined
}

/** A fault action: one way to disrupt a node, with one or more faults. */
export interface Strike {
  /** The fault kinds that must be allowed for this action. */
  readonly kinds: readonly FaultKind[]
  readonly apply: (context: RunContext, target: Target) => void
  /** Whether the node recovers immediately. Default: false. */
  readonly isBrief?: boolean
}

/** Creates a fault action whose faults all last for `target.length`. */
function strikeOf(
  kinds: readonly FaultKind[],
  draw: (context: RunContext, target: Target) => readonly Effect[],
): Strike {
  return {
    kinds,
    apply: (context, target) =>
      draw(context, target).forEach((one) => context.strike(one, target.length, target.lag)),
  }
}

/** Returns a partition between two groups, or nothing if one is empty. */
export function cut(one: readonly NodeId[], other: readonly NodeId[], oneWay = false): Effect[] {
  if (one.length === 0 || other.length === 0) return []
  return [{ fault: 'partition', shape: 'custom', groups: [one, other], ...(oneWay && { oneWay }) }]
}

type Way = 'out' | 'in'

/** Creates a fault action for a node's outgoing or incoming links, with all or some of its peers. */
function onLinks(
  kind: FaultKind,
  way: Way,
  effects: (ends: Ends, length: number, random: RandomStream) => readonly Effect[],
): Strike {
  return strikeOf([kind], (context, { node, length }) => {
    const others = context.scope.othersOf(node)
    const peers = context.random.chance(0.6) ? others : someOf(context.random, others)
    if (peers.length === 0) return []
    return effects(
      way === 'out' ? { from: [node], to: peers } : { from: peers, to: [node] },
      length,
      context.random,
    )
  })
}

const oneWay = (way: Way): Strike => onLinks('partition', way, ({ from, to }) => cut(from, to, true))

/** Creates a fault action from a link fault kind. A latency fault delays all messages by the action's duration, so the receiver sees stale data. */
const onLinksWith = ({ kind, make }: LinkKind, way: Way): Strike =>
  onLinks(kind, way, (ends, length, random) => [make(ends, random, () => constant(Math.ceil(length)))])

const onNodeWith = ({ kind, make }: NodeKind): Strike =>
  strikeOf([kind], ({ random }, { node }) => make(node, random))

/** Creates a fault action that cuts a node and `friends` others off from the remaining servers. Sometimes a client is cut off with them. */
function minority(friends: (context: RunContext, others: number) => number): Strike {
  return strikeOf(['partition'], (context, { node }) => {
    const { random, scope } = context
    const others = context.scope.othersOf(node)
    const side = [node, ...random.shuffle(others).slice(0, friends(context, others.length))]
    const rest = nodesExcept(others, side)
    const clients = nodesExcept(scope.clients, [node, ...others])
    if (clients.length > 1 && random.chance(0.25)) side.push(random.pick(clients))
    return cut(
      side.filter((id) => rest.every((other) => scope.allowsLink(id, other))),
      rest,
    )
  })
}

const isolate = minority(() => 0)
const split = minority(({ random }, others) => random.int(1, Math.max(1, (others - 1) >> 1)))

/** The fault that delays only the messages in transit on a link. */
export const heldUnderWay = {
  kind: 'clog',
  on: (from: NodeId, to: NodeId): Effect => ({ fault: 'clog', from: [from], to: [to], underWay: true }),
} as const

/** Delays the messages that a node has just sent, differently for each peer. The last targeted leader usually receives them last. */
const straggle: Strike = {
  kinds: [heldUnderWay.kind, 'reorder'],
  isBrief: true,
  apply(context, { node, receivers = [], length, lag }) {
    const peers = [...new Set([...receivers, ...context.scope.othersOf(node)])].filter((id) =>
      context.scope.allowsLink(node, id),
    )
    for (const peer of peers.slice(0, 4)) {
      const factor = peer === context.leader ? 4 : context.random.pick([0.5, 0.5, 0.5, 2])
      const ms = factor * length * context.random.between(0.1, 1)
      context.strike(heldUnderWay.on(node, peer), ms, lag)
    }
  },
}

const crash = strikeOf(['crash'], (_stage, { node }) => [{ fault: 'crash', node }])

const restart: Strike = {
  ...crash,
  isBrief: true,
  apply: (context, target) => crash.apply(context, { ...target, length: 0 }),
}

/** Crashes a node between two of its next effects, and restarts it at once. */
const interrupt: Strike = {
  ...strikeOf(['crash'], ({ random }, { node }) => [
    { fault: 'crash', node, afterEffects: random.int(1, 5), restartAfter: 1 },
  ]),
  isBrief: true,
}

/** Crashes and restarts some receivers of a node's messages while they handle these messages. */
const interruptReceivers: Strike = {
  ...interrupt,
  apply(context, { receivers = [], lag }) {
    const targets = receivers.filter((id) => context.scope.isTarget(id))
    for (const node of someOf(context.random, targets))
      interrupt.apply(context, { node, length: 4 * context.latency, lag })
  },
}

/** Restarts some of the nodes that are about to get a node's messages. */
const restartReceivers: Strike = {
  ...restart,
  apply(context, { receivers = [], lag }) {
    const targets = receivers.filter((id) => context.scope.isTarget(id))
    for (const node of someOf(context.random, targets)) restart.apply(context, { node, length: 0, lag })
  },
}

/** Cuts the links between a node and one other. Both still reach the rest. */
const sever = strikeOf(['partition'], ({ random, scope }, { node }) =>
  cut([node], random.shuffle(scope.othersOf(node)).slice(0, 1)),
)

/** Combines two fault actions. The second starts `wait` ms after the first. */
function both(first: Strike, second: Strike, wait: (context: RunContext, target: Target) => number): Strike {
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

/** Applies a fault action with a probability of 75 %. */
function mostly(strike: Strike): Strike {
  return {
    ...strike,
    apply: (context, target) => void (context.random.chance(0.75) && strike.apply(context, target)),
  }
}

const lateAnswers = onLinks('latency', 'in', (ends, length) => [
  { fault: 'latency', ...ends, extra: constant(Math.ceil(length)) },
])

/** The fault actions that require specific fault kinds. */
export const strikes = {
  isolate,
  split,
  sever,
  mute: oneWay('out'),
  deafen: oneWay('in'),
  straggle,
  /** The node still receives old responses after the other nodes have timed out on it. */
  fade: both(lateAnswers, oneWay('out'), ({ random }, { length }) => length * random.between(0.1, 0.5)),
  /** The node's messages arrive after it has restarted and forgotten them. */
  forget: both(straggle, mostly(restart), () => 0),
  alwaysForget: both(straggle, restart, () => 0),
  crash,
  restart,
  interrupt,
  interruptReceivers,
  restartReceivers,
  /** The receivers crash in the middle of the node's messages, and the node is isolated before it can repair their state. */
  abandon: both(interruptReceivers, isolate, ({ latency }) => 2 * latency),
} satisfies Record<string, Strike>

/** Fault actions by purpose: `suspendNode` has one for each fault kind that suspends a node. Link faults affect the node's outgoing messages. */
export const byRole = {
  blockLinks: linkKindsThat('blocks links').map((one) => onLinksWith(one, 'out')),
  degradeLinks: linkKindsThat('degrades links').map((one) => onLinksWith(one, 'out')),
  suspendNode: nodeKindsThat('suspends node').map(onNodeWith),
  interruptNode: nodeKindsThat('interrupts node').map(onNodeWith),
  degradeNode: nodeKindsThat('degrades node').map(onNodeWith),
} satisfies Record<string, readonly Strike[]>

/** Returns the fault actions whose fault kinds are allowed in this run. */
export function allowed({ scope }: RunContext, among: readonly Strike[]): Strike[] {
  return among.filter(({ kinds }) => kinds.every((kind) => scope.allows(kind)))
}
