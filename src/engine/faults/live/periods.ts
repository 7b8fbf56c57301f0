import type { NodeId } from '../../kernel/index.js'
import { constant, exponential, type Latency } from '../../network/index.js'
import { logUniform, rounded } from '../kinds/kind.js'
import { type LinkKind, linkKindsThat } from './roles.js'
import { around, type Effect, someOf, type RunContext, type Generator } from './run-context.js'
import { allowed, cut, type Strike, strikes } from './strikes.js'

/** The average number of links that get their own recurring faults in a large cluster. */
const MOST_LINKS = 32

/** Returns the nodes between which messages are disturbed: the servers, and in some runs the clients. */
function endsOf({ random, scope }: RunContext): readonly NodeId[] {
  const needsClients =
    scope.needsClients || scope.servers.length < 2 || scope.targets.some((id) => scope.clients.includes(id))
  return needsClients || random.chance(0.2) ? [...scope.servers, ...scope.clients] : scope.servers
}

/** Calls back when a directed link first carries a message, so that no fault is spent on links that the protocol does not use. */
function onFirstUse(context: RunContext, begin: (from: NodeId, to: NodeId) => void): void {
  const { random, scope } = context
  const ends = endsOf(context)
  const unused = new Map(ends.map((from) => [from, new Set(ends)]))
  const share = MOST_LINKS / (Math.max(1, scope.servers.length) * ends.length)
  context.onMessage((from, to) => {
    if (unused.get(from)?.delete(to) === true && scope.allowsLink(from, to) && random.chance(share))
      begin(from, to)
  })
}

/**
 * Injects a fault repeatedly, with random gaps in between.
 *
 * @param length - the mean duration of a fault, in protocol timeouts
 * @param share - the fraction of the time during which a fault is active
 */
function repeatPeriods(
  context: RunContext,
  length: number,
  share: number,
  strike: (ms: number) => void,
): void {
  const { random } = context
  const gap = (): number => around(random, (length * context.timeout * (1 - share)) / share)
  context.repeat(gap() * random.next(), () => {
    const ms = around(random, length * context.timeout)
    strike(ms)
    return ms + gap()
  })
}

/** A cut of links in one direction. */
const oneWayCut: LinkKind = { kind: 'partition', make: ({ from, to }) => cut(from, to, true)[0] }

const linkKinds = [oneWayCut, oneWayCut, ...linkKindsThat('blocks links'), ...linkKindsThat('degrades links')]

/** Makes each directed link alternate between healthy and cut, blocked or degraded, independently of the other links. */
export const linkPeriods: Generator = (context) => {
  const { random, scope } = context
  const kinds = someOf(
    random,
    linkKinds.filter(({ kind }) => scope.allows(kind)),
  )
  if (kinds.length === 0) return
  const length = logUniform(random, 0.5, 4)
  const share = random.between(0.2, 0.6)
  const drawDelay = (): Latency => {
    const late = Math.ceil(context.timeout * logUniform(random, 0.5, 4))
    return random.pick([constant, exponential])(late)
  }
  onFirstUse(context, (from, to) =>
    repeatPeriods(context, length, share, (ms) =>
      context.strike(random.pick(kinds).make({ from: [from], to: [to] }, random, drawDelay), ms),
    ),
  )
}

/** Returns a function that applies a fault to all eligible links among these nodes, until fault injection ends. */
export function onAllLinks(context: RunContext, ends: readonly NodeId[]): (effect: Effect) => void {
  const targets = ends.filter((id) => context.scope.targets.includes(id))
  const others = ends.filter((id) => !targets.includes(id))
  const links = [{ from: targets, to: ends }, ...(others.length > 0 ? [{ from: others, to: targets }] : [])]
  return (effect) => links.forEach((between) => context.strike({ ...effect, ...between } as Effect, Infinity))
}

/**
 * Loses, delays and duplicates single messages until the faults end, at rates that are drawn once.
 *
 * @param strength - 1 for heavy faults, less for background noise beside other faults
 */
export function badNetwork(strength: number): Generator {
  return (context) => {
    const { random } = context
    const impose = onAllLinks(context, endsOf(context))
    const rate = (least: number, most: number): number => rounded(strength * random.between(least, most))
    const ms = (least: number, most: number): number =>
      Math.ceil(context.timeout * logUniform(random, least, most))
    if (random.chance(0.7)) impose({ fault: 'loss', rate: rate(0.1, 0.5) })
    if (random.chance(0.7)) impose({ fault: 'reorder', rate: rate(0.1, 0.6), by: ms(0.5, 8) })
    if (random.chance(0.3)) impose({ fault: 'duplicate', rate: rate(0.05, 0.3) })
    if (random.chance(0.4)) impose({ fault: 'latency', extra: exponential(ms(strength / 16, strength / 2)) })
  }
}

/** Returns a generator that repeatedly applies a random subset of these fault actions to the target nodes. */
export function nodePeriods(among: readonly Strike[]): Generator {
  return (context) => {
    const { random, scope } = context
    const chosen = someOf(random, allowed(context, among))
    if (chosen.length === 0) return
    const length = logUniform(random, 1 / 8, 2)
    const gap = logUniform(random, 1, 8)
    for (const node of random.shuffle(scope.targets).slice(0, 7))
      repeatPeriods(context, length, length / (length + gap), (ms) =>
        random.pick(chosen).apply(context, { node, length: ms }),
      )
  }
}

/** Injects consecutive partitions. Each lasts about one protocol timeout, or a few. */
export const partitionPeriods: Generator = (context) => {
  const { random, scope } = context
  const chosen = someOf(
    random,
    allowed(context, [strikes.isolate, strikes.split, strikes.mute, strikes.deafen]),
  )
  if (chosen.length === 0) return
  const length = logUniform(random, 0.5, 4)
  const rest = random.pick([0, 0, 0.25, 1])
  context.repeat(around(random, context.timeout), () => {
    const ms = length * context.timeout * random.between(0.5, 1.5)
    random.pick(chosen).apply(context, { node: random.pick(scope.targets), length: ms })
    return ms + around(random, rest * ms)
  })
}
