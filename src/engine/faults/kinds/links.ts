import * as v from 'valibot'
import { toMicros, toMillis, twinOf } from '../../kernel/index.js'
import {
  samplerOf,
  type Condition,
  type Cut,
  type PacketRule,
  type Latency,
  type Trouble,
} from '../../network/index.js'
import { longestOf } from '../../network/sampler.js'
import {
  inMs,
  logUniform,
  nodeId,
  nodeIds,
  onNode,
  percent,
  positive,
  rate,
  rounded,
  span,
  time,
  whole,
  type FaultRecord,
  type FaultRecords,
  type Harm,
  type OnNode,
  type Span,
} from './kind.js'
import { describeLatency, drawLatency, latency, simplerLatencies } from './latencies.js'
import type { Site, Touch } from './site.js'

/** A fault of the links from any node in `from` to any node in `to`. Default for both: all nodes. */
interface OnLinks extends Span {
  readonly from?: readonly string[]
  readonly to?: readonly string[]
}

type WithRate<K extends string> = OnLinks & { readonly fault: K; readonly rate: number }

/** Limits a fault to the messages of one type, such as `vote`, or `call vote` for requests of `env.call`. Default: all messages. */
interface OfType {
  readonly type?: string
}

export type LinkFault =
  | (OnLinks & { readonly fault: 'latency'; readonly extra: Latency })
  | (WithRate<'loss'> & OfType)
  | WithRate<'duplicate'>
  | (WithRate<'reorder'> & OfType & { readonly by: number })
  | (OnLinks & { readonly fault: 'bandwidth'; readonly bytesPerSecond: number })
  /** With `underWay`, it holds back only the messages that are in transit when it begins. Later messages overtake them. */
  | (OnLinks & { readonly fault: 'clog'; readonly underWay?: boolean })
  | WithRate<'corrupt'>
  | (Span & { readonly fault: 'rule'; readonly rule: PacketRule })

/** A node that lies to others: it repeats old messages, or tells different nodes different things. */
export type ByzantineFault =
  | (OnNode & { readonly fault: 'replay'; readonly rate: number })
  | (OnNode & { readonly fault: 'equivocate'; readonly rate: number })

const rule = v.strictObject({
  from: v.optional(nodeId),
  to: v.optional(nodeId),
  type: v.optional(v.string('the type of a message')),
  nth: v.optional(whole),
  action: v.picklist(['deliver', 'delay', 'drop', 'hold'], 'one of deliver, delay, drop, hold'),
  ms: v.optional(time),
})

const links = { ...span, from: v.optional(nodeIds), to: v.optional(nodeIds) }

const type = v.optional(v.string('the type of a message'))

const messages = ({ type }: OfType): string => (type === undefined ? 'messages' : `"${type}" messages`)

/** A fault that affects each message with a probability. */
const withRate = <K extends 'loss' | 'duplicate' | 'corrupt'>(
  kind: K,
  verb: string,
): FaultRecord<WithRate<K>> => ({
  fields: { ...links, rate },
  describe: (fault) => `${verb} ${percent(fault.rate)} of messages${where(fault)}`,
  draw: (_random, { span, direction, amount }) => [
    { ...span, fault: kind, ...direction, rate: rounded(0.01 + 0.6 * amount * amount) },
  ],
  inject: (site, fault, touch) => imposeBetween(site, fault, { kind, rate: fault.rate }, touch),
  amounts: ['rate'],
})

export const linkFaults: FaultRecords<LinkFault> = {
  latency: {
    fields: { ...links, extra: latency },
    describe: (fault) => `${describeLatency(fault.extra)} more latency${where(fault)}`,
    draw: (random, { span, direction }) => [
      { ...span, fault: 'latency', ...direction, extra: drawLatency(random) },
    ],
    inject: (site, fault, touch) =>
      imposeBetween(site, fault, { kind: 'latency', extra: fault.extra }, touch),
    strike: {
      role: 'degrades links',
      make: (ends, _random, drawDelay) => ({ fault: 'latency', ...ends, extra: drawDelay() }),
    },
    harm: ({ extra }) => ({
      messages: 'late',
      longestDelay: () => toMillis(longestOf(samplerOf(extra))),
      byChance: extra.model === 'constant' ? undefined : { kind: 'latency', extra },
    }),
    simpler: (fault) => simplerLatencies(fault.extra).map((extra) => ({ ...fault, extra })),
  },
  loss: {
    ...withRate('loss', 'lose'),
    fields: { ...links, rate, type },
    describe: (fault) => `lose ${percent(fault.rate)} of ${messages(fault)}${where(fault)}`,
    inject: (site, fault, touch) =>
      imposeBetween(site, fault, { kind: 'loss', rate: fault.rate, type: fault.type }, touch),
    harm: ({ rate, type }) => ({
      messages: 'lost',
      byChance: rate < 1 ? { kind: 'loss', rate, type } : undefined,
    }),
  },
  duplicate: withRate('duplicate', 'duplicate'),
  reorder: {
    fields: { ...links, rate, by: time, type },
    describe: (fault) =>
      `reorder ${percent(fault.rate)} of ${messages(fault)} by up to ${inMs(fault.by)}${where(fault)}`,
    draw: (random, { span, direction, amount }) => [
      {
        ...span,
        fault: 'reorder',
        ...direction,
        rate: rounded(0.05 + 0.9 * amount),
        by: Math.round(logUniform(random, 5, 800)),
      },
    ],
    inject: (site, fault, touch) =>
      imposeBetween(
        site,
        fault,
        { kind: 'reorder', rate: fault.rate, by: fault.by, type: fault.type },
        touch,
      ),
    harm: ({ rate, by, type }) => ({
      messages: 'late',
      longestDelay: () => by,
      byChance: { kind: 'reorder', rate, by, type },
    }),
    amounts: ['rate', 'by'],
  },
  bandwidth: {
    fields: { ...links, bytesPerSecond: positive },
    describe: (fault) => `limit bandwidth to ${Math.round(fault.bytesPerSecond)} bytes/s${where(fault)}`,
    draw: (random, { span, direction }) => [
      {
        ...span,
        fault: 'bandwidth',
        ...direction,
        bytesPerSecond: Math.round(logUniform(random, 1_000, 200_000)),
      },
    ],
    inject: (site, fault, touch) =>
      imposeBetween(site, fault, { kind: 'bandwidth', bytesPerSecond: fault.bytesPerSecond }, touch),
    amounts: ['bytesPerSecond'],
  },
  clog: {
    fields: { ...links, underWay: v.optional(v.boolean('true or false')) },
    describe: (fault) => `hold back ${fault.underWay ? 'the messages under way' : 'messages'}${where(fault)}`,
    draw: (_random, { span, direction }) => [{ ...span, fault: 'clog', ...direction }],
    inject: (site, fault, touch) =>
      fault.underWay ? holdUnderWay(site, fault, touch) : imposeBetween(site, fault, { kind: 'clog' }, touch),
    strike: { role: 'blocks links', make: (ends) => ({ fault: 'clog', ...ends }) },
    harm: () => ({ messages: 'late' }),
  },
  corrupt: withRate('corrupt', 'corrupt'),
  rule: {
    fields: { ...span, rule },
    describe: (fault) => describeRule(fault.rule),
    draw: (random, { span, node, amount }) => [
      {
        ...span,
        fault: 'rule',
        rule: {
          from: node,
          action: random.pick(['drop', 'delay', 'hold']),
          nth: random.int(1, 40),
          ms: Math.round(400 * amount),
        },
      },
    ],
    inject: (site, fault, touch) => imposeBetween(site, {}, { kind: 'rule', rule: fault.rule }, touch),
    harm: (fault) => harmOfRule(fault.rule),
  },
}

const byzantine = <K extends ByzantineFault['fault']>(
  kind: K,
  describe: (rate: string, node: string) => string,
): FaultRecord<OnNode & { readonly fault: K; readonly rate: number }> => ({
  fields: { ...onNode, rate },
  describe: (fault) => describe(percent(fault.rate), fault.node),
  draw: (_random, { span, node, amount }) => [
    { ...span, fault: kind, node, rate: rounded(0.02 + 0.4 * amount) },
  ],
  inject: (site, fault, touch) =>
    imposeBetween(site, { from: [fault.node] }, { kind, rate: fault.rate }, touch),
  amounts: ['rate'],
})

export const byzantineFaults: FaultRecords<ByzantineFault> = {
  replay: byzantine('replay', (share, node) => `replay ${share} of what ${node} has sent`),
  equivocate: byzantine('equivocate', (share, node) => `change ${share} of what ${node} sends`),
}

/** Impairs links, and counts the affected messages. If a node has a twin (second instance), the twin's links are impaired too. */
function impose(site: Site, named: Iterable<Cut>, trouble: Trouble, touch: Touch): () => void {
  const condition = Object.assign(touch, { trouble }) as Condition
  const links = site.world.nodes.some(({ twin }) => twin !== null) ? withTwins(site, named) : named
  for (const [from, to] of links) site.network.impose(from, to, condition)
  return () => {
    for (const [from, to] of links) site.network.lift(from, to, condition)
  }
}

function withTwins({ world }: Site, links: Iterable<Cut>): Cut[] {
  const instances = (id: string): string[] => [id, ...(world.nodeNamed(id).twin === null ? [] : [twinOf(id)])]
  return [...links].flatMap(([from, to]) =>
    instances(from).flatMap((a) => instances(to).map((b): Cut => [a, b])),
  )
}

/** Impairs all links from some nodes to some others. @param spares - returns whether a link is exempt */
export function imposeBetween(
  site: Site,
  ends: Pick<OnLinks, 'from' | 'to'>,
  trouble: Trouble,
  touch: Touch,
  spares?: (from: string, to: string) => boolean,
): () => void {
  const { nodes } = site.world
  const all = nodes.filter(({ id, name }) => id === name).map(({ id }) => id)
  const { from = all, to = all } = ends
  // The bulk method handles neither a link that is named twice (and so impaired twice) nor the links of twins.
  const isPlain = all.length === nodes.length && [from, to].every((ids) => new Set(ids).size === ids.length)
  if (isPlain) return site.network.imposeBetween(from, to, Object.assign(touch, { trouble }), spares)
  const links = from.flatMap((a) => to.filter((b) => a !== b && !spares?.(a, b)).map((b): Cut => [a, b]))
  return impose(site, links, trouble, touch)
}

/** Delays the messages in transit by the length of the fault. */
function holdUnderWay(
  { world, duration = 0 }: Site,
  { at, until = duration, from, to }: OnLinks,
  touch: Touch,
): void {
  const by = Math.max(0, toMicros(until - at))
  const [senders, receivers] = [from, to].map((ids) => ids && new Set(ids))
  const includes = (ids: typeof senders, node: number): boolean => ids?.has(world.nodes[node].name) ?? true
  world.traffic.reschedule((sender, receiver, arrival) => {
    if (sender === receiver || !includes(senders, sender) || !includes(receivers, receiver)) return arrival
    touch.touched++
    return arrival + by
  })
}

function where({ from, to }: OnLinks): string {
  return `${from === undefined ? '' : ` from ${from.join(' ')}`}${to === undefined ? '' : ` to ${to.join(' ')}`}`
}

function harmOfRule({ action, ms = 0 }: PacketRule): Harm | undefined {
  if (action === 'deliver') return undefined
  if (action === 'delay') return { messages: 'late', longestDelay: () => ms }
  return { messages: action === 'drop' ? 'lost' : 'late' }
}

function describeRule({ from, to, type, nth, action, ms: by }: PacketRule): string {
  const which = `${nth === undefined ? 'every' : `the ${ordinal(nth)}`} ${type ?? 'message'}`
  const link = `${from === undefined ? '' : ` from ${from}`}${to === undefined ? '' : ` to ${to}`}`
  return `${action} ${which}${link}${action === 'delay' && by !== undefined ? ` by ${inMs(by)}` : ''}`
}

/** Returns `1st`, `2nd` and so on. */
export function ordinal(n: number): string {
  const tens = n % 100
  const suffix = tens >= 11 && tens <= 13 ? 'th' : (['th', 'st', 'nd', 'rd'][n % 10] ?? 'th')
  return `${n}${suffix}`
}
