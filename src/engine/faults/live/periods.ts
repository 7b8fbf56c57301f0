import type { NodeId } from '../../kernel/index.js'
import { constant, exponential, type Latency } from '../../network/index.js'
import { drawLogUniform, roundToThousandths } from '../kinds/kind.js'
import { type LinkFaultFactory, findLinkFaultKinds } from './roles.js'
import {
  drawTimeWithMean,
  type UntimedFault,
  drawSubset,
  type RunContext,
  type FaultGenerator,
} from './run-context.js'
import { filterAllowedActions, createPartition, type FaultAction, FAULT_ACTIONS } from './strikes.js'

/** The average number of links that get their own recurring faults in a large cluster. */
const MAX_LINKS = 32

/** Chooses the nodes whose links get faults: the servers, and in some runs the clients too. */
function drawAffectedNodes({ random, scope }: RunContext): readonly NodeId[] {
  const needsClients =
    scope.needsClients || scope.servers.length < 2 || scope.targets.some((id) => scope.clients.includes(id))
  return needsClients || random.chance(0.2) ? [...scope.servers, ...scope.clients] : scope.servers
}

/** Calls back when a directed link first carries a message, so that no fault is spent on links that the protocol does not use. */
function onFirstLinkUse(context: RunContext, begin: (from: NodeId, to: NodeId) => void): void {
  const { random, scope } = context
  const ends = drawAffectedNodes(context)
  const unused = new Map(ends.map((from) => [from, new Set(ends)]))
  const share = MAX_LINKS / (Math.max(1, scope.servers.length) * ends.length)
  context.onMessage((from, to) => {
    if (unused.get(from)?.delete(to) === true && scope.allowsLink(from, to) && random.chance(share))
      begin(from, to)
  })
}

/**
 * Injects a fault repeatedly, with random gaps in between.
 *
 * @param length - the mean duration of a fault, in multiples of the protocol's timeout
 * @param share - the fraction of the time during which a fault is active
 */
function repeatFaultWithGaps(
  context: RunContext,
  length: number,
  share: number,
  strike: (ms: number) => void,
): void {
  const { random } = context
  const gap = (): number => drawTimeWithMean(random, (length * context.timeout * (1 - share)) / share)
  context.repeat(gap() * random.next(), () => {
    const ms = drawTimeWithMean(random, length * context.timeout)
    strike(ms)
    return ms + gap()
  })
}

/** A cut of links in one direction. */
const oneWayCut: LinkFaultFactory = {
  kind: 'partition',
  make: ({ from, to }) => createPartition(from, to, true)[0],
}

const linkKinds = [
  oneWayCut,
  oneWayCut,
  ...findLinkFaultKinds('blocks links'),
  ...findLinkFaultKinds('degrades links'),
]

/** Makes each directed link alternate between healthy and cut, blocked or degraded, independently of the other links. */
export const startPeriodicLinkFaults: FaultGenerator = (context) => {
  const { random, scope } = context
  const kinds = drawSubset(
    random,
    linkKinds.filter(({ kind }) => scope.allows(kind)),
  )
  if (kinds.length === 0) return
  const length = drawLogUniform(random, 0.5, 4)
  const share = random.between(0.2, 0.6)
  const drawDelay = (): Latency => {
    const late = Math.ceil(context.timeout * drawLogUniform(random, 0.5, 4))
    return random.pick([constant, exponential])(late)
  }
  onFirstLinkUse(context, (from, to) =>
    repeatFaultWithGaps(context, length, share, (ms) =>
      context.strike(random.pick(kinds).make({ from: [from], to: [to] }, random, drawDelay), ms),
    ),
  )
}

/** Returns a function that applies a fault to all eligible links among these nodes, until fault injection ends. */
export function createLinkInjector(
  context: RunContext,
  ends: readonly NodeId[],
): (effect: UntimedFault) => void {
  const targets = ends.filter((id) => context.scope.targets.includes(id))
  const others = ends.filter((id) => !targets.includes(id))
  const links = [{ from: targets, to: ends }, ...(others.length > 0 ? [{ from: others, to: targets }] : [])]
  return (effect) =>
    links.forEach((between) => context.strike({ ...effect, ...between } as UntimedFault, Infinity))
}

/**
 * Returns a fault generator that loses, delays and duplicates messages until fault injection ends. The rates are chosen once per run.
 *
 * @param strength - 1 for heavy faults, less for background noise beside other faults
 */
export function createNetworkFaults(strength: number): FaultGenerator {
  return (context) => {
    const { random } = context
    const impose = createLinkInjector(context, drawAffectedNodes(context))
    const rate = (least: number, most: number): number =>
      roundToThousandths(strength * random.between(least, most))
    const ms = (least: number, most: number): number =>
      Math.ceil(context.timeout * drawLogUniform(random, least, most))
    if (random.chance(0.7)) impose({ fault: 'loss', rate: rate(0.1, 0.5) })
    if (random.chance(0.7)) impose({ fault: 'reorder', rate: rate(0.1, 0.6), by: ms(0.5, 8) })
    if (random.chance(0.3)) impose({ fault: 'duplicate', rate: rate(0.05, 0.3) })
    if (random.chance(0.4)) impose({ fault: 'latency', extra: exponential(ms(strength / 16, strength / 2)) })
  }
}

/** Returns a fault generator that repeatedly disrupts the target nodes, with a random subset of the given actions (crash, pause, …). */
export function createPeriodicNodeFaults(among: readonly FaultAction[]): FaultGenerator {
  return (context) => {
    const { random, scope } = context
    const chosen = drawSubset(random, filterAllowedActions(context, among))
    if (chosen.length === 0) return
    const length = drawLogUniform(random, 1 / 8, 2)
    const gap = drawLogUniform(random, 1, 8)
    for (const node of random.shuffle(scope.targets).slice(0, 7))
      repeatFaultWithGaps(context, length, length / (length + gap), (ms) =>
        random.pick(chosen).apply(context, { node, length: ms }),
      )
  }
}

/** Injects one network partition after another. Each lasts roughly 0.5 to 4 times the protocol's timeout. */
export const startPeriodicPartitions: FaultGenerator = (context) => {
  const { random, scope } = context
  const chosen = drawSubset(
    random,
    filterAllowedActions(context, [
      FAULT_ACTIONS.isolate,
      FAULT_ACTIONS.split,
      FAULT_ACTIONS.mute,
      FAULT_ACTIONS.deafen,
    ]),
  )
  if (chosen.length === 0) return
  const length = drawLogUniform(random, 0.5, 4)
  const rest = random.pick([0, 0, 0.25, 1])
  context.repeat(drawTimeWithMean(random, context.timeout), () => {
    const ms = length * context.timeout * random.between(0.5, 1.5)
    random.pick(chosen).apply(context, { node: random.pick(scope.targets), length: ms })
    return ms + drawTimeWithMean(random, rest * ms)
  })
}
