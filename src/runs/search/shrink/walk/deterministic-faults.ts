import { getMessageImpact } from '../../../../engine/faults/fault.js'
import type { Fault } from '../../../../engine/faults/index.js'
import { RandomStreams } from '../../../../engine/kernel/index.js'
import { DROPPED } from '../../../../engine/kernel/transport.js'
import { toMillis } from '../../../../engine/kernel/time.js'
import { constant, type Cut, Network } from '../../../../engine/network/index.js'
import type { Plan } from '../../../run/index.js'
import type { Trace } from '../../../../engine/trace/index.js'
import type { ShrinkAttempts } from '../attempts.js'
import type { ShrinkState } from '../shrink-state.js'
import { isProbabilistic, getAffectedLinks, formatLink, type FaultPeriod } from './link-faults.js'

/** The delay that probabilistic faults added to a message, ms; Infinity if the message was lost. */
type ExtraDelay = number

/** The messages that were sent on one link at one time, ms. */
interface SendBatch {
  readonly at: number
  readonly extraDelays: ExtraDelay[]
}

/** Returns the current plan with deterministic faults in place of probabilistic ones; the same object if it has none, or if the scenario excludes them. */
export async function withDeterministicFaults(
  { plan, current, duration, allowedKinds }: ShrinkState,
  attempts: ShrinkAttempts,
): Promise<Plan> {
  if (!plan.faults.some(isProbabilistic)) return plan
  const { trace } = await attempts.traced(current, 'events')
  const streams = new RandomStreams(plan.chanceOf ?? current.seed, plan.overrides)
  const faults = makeFaultsDeterministic(plan.faults, trace!, streams, duration)
  return faults.every(({ fault }) => allowedKinds.has(fault)) ? { ...plan, faults } : plan
}

/**
 * Replaces probabilistic faults by deterministic faults that affect the same messages: a loss for each series of lost messages, and a
 * constant latency for each late one. Random outcomes depend on message sequence numbers, so removing one message changes all later outcomes. The new
 * faults depend on time, and can be removed one by one.
 *
 * @param trace - the events of a run with these faults
 * @param streams - new streams with the seed of that run
 */
export function makeFaultsDeterministic(
  faults: readonly Fault[],
  trace: Trace,
  streams: RandomStreams,
  duration: number,
): Fault[] {
  const added = [...replaySends(trace, streams, duration)].flatMap(([name, batches]) => [
    ...createLinkFaults(name.split('>') as unknown as Cut, batches, duration),
  ])
  return [...faults.filter((fault) => !isProbabilistic(fault)), ...added].sort((a, b) => a.at - b.at)
}

/** Resends a run's messages through a network that has no latency and only the probabilistic faults. */
function replaySends(trace: Trace, streams: RandomStreams, duration: number): Map<string, SendBatch[]> {
  const nodeIds = trace.nodeIds()
  const network = new Network(streams, { latency: constant(0) })
  network.attach({ nodeIds, now: 0, deliver() {}, schedule() {} })
  const ends = new Map<unknown, () => void>()
  const batches = new Map<string, SendBatch[]>()
  for (const { kind, at, node, peer, payload } of trace) {
    if (at >= duration) break
    if (kind === 'fault') {
      const { ended } = payload as { readonly ended?: Fault }
      if (ended !== undefined) ends.get(ended)?.()
      else if (isProbabilistic(payload as Fault))
        ends.set(payload, imposeFault(network, payload as Fault, nodeIds))
    }
    if (kind !== 'send' || node === peer) continue
    const arrival = network.route(nodeIds.indexOf(node!), nodeIds.indexOf(peer!), payload, 0, 0)
    const name = formatLink([node!, peer!])
    const linkBatches = batches.get(name) ?? []
    batches.set(name, linkBatches)
    if (linkBatches.at(-1)?.at !== at) linkBatches.push({ at, extraDelays: [] })
    linkBatches.at(-1)!.extraDelays.push(arrival === DROPPED ? Infinity : toMillis(arrival))
  }
  return batches
}

/** Adds a probabilistic fault to a network, and returns a function that ends it. */
function imposeFault(network: Network, fault: Fault, nodes: readonly string[]): () => void {
  const condition = { trouble: getMessageImpact(fault)!.byChance!, touched: 0 }
  const links = getAffectedLinks(fault, nodes)
  for (const [from, to] of links) network.impose(from, to, condition)
  return () => links.forEach(([from, to]) => network.lift(from, to, condition))
}

function* createLinkFaults(
  [from, to]: Cut,
  batches: readonly SendBatch[],
  duration: number,
): Iterable<Fault> {
  /** Faults begin and end halfway between two messages, so that they affect the same messages if times change a little. */
  const before = (i: number): number => {
    if (i === batches.length) return duration
    return Math.ceil(((batches[i - 1]?.at ?? 0) + batches[i].at) * 500) / 1000
  }
  for (let first = 0, end = 1; first < batches.length; first = end++) {
    const { extraDelays: fates } = batches[first]
    const isAlike = (batch: SendBatch | undefined): boolean =>
      batch?.extraDelays.every((one) => one === fates[0]) === true
    const isUniform = isAlike(batches[first])
    while (isUniform && isAlike(batches[end])) end++
    const span: FaultPeriod = { at: before(first), until: before(end) }
    const link = { ...span, from: [from], to: [to] }
    if (!isUniform) yield* createMessageRules([from, to], span, fates)
    else if (fates[0] === Infinity) yield { fault: 'loss', ...link, rate: 1 }
    else if (fates[0] > 0) yield { fault: 'latency', ...link, extra: constant(fates[0]) }
  }
}

/** Returns a rule for each lost or delayed message of a batch. The order is reversed, because a rule does not count messages that an earlier rule has matched. */
function createMessageRules([from, to]: Cut, span: FaultPeriod, extraDelays: readonly ExtraDelay[]): Fault[] {
  const rules = extraDelays.flatMap((ms, i): Fault[] => {
    const action = ms === Infinity ? ({ action: 'drop' } as const) : ({ action: 'delay', ms } as const)
    return ms === 0 ? [] : [{ fault: 'rule', ...span, rule: { from, to, nth: i + 1, ...action } }]
  })
  return rules.reverse()
}
