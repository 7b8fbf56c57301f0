/** Lists the single faults that could be injected at a step of a run. */
import type { Fault } from '../../../engine/faults/index.js'
import { rounded } from '../../../engine/faults/kinds/kind.js'
import type { Effect } from '../../../engine/faults/live/run-context.js'
import type { Scope } from '../../../engine/faults/live/scope.js'
import { cut } from '../../../engine/faults/live/strikes.js'
import { labelOf } from '../../../engine/kernel/label.js'
import { constant } from '../../../engine/network/index.js'
import { LONGEST_JUMP, type Sizes } from './sizes.js'
import type { Received, Step } from './steps.js'

/** One additional fault. It may need several plan entries, such as a torn write and its crash. */
export type Further = readonly Fault[]

export interface Candidate {
  readonly further: Further
  /** The priority; lower weights are tried first. Doubling the weight equals doubling the step's distance from the original failure. */
  readonly weight: number
}

/** The smallest step of virtual time, ms. A fault begins before all other events of its time. */
const TICK = 0.001

/** A crash is tried after each of a step's first N side effects, and after up to N later writes and flushes. */
const MOST_EFFECTS = 8

const during = (at: number, ms: number, ...effects: readonly Effect[]): Further =>
  effects.map((effect) => ({ ...effect, at: rounded(at), until: rounded(rounded(at) + ms) }))

const weighted = (weight: number, all: readonly Further[]): Candidate[] =>
  all.map((further) => ({ further, weight }))

/** Gives faults the highest priority. It is used for restarts after steps, because many fixes rely on in-memory state. */
const first = (...all: Further[]): Candidate[] => weighted(0.05, all)
const usual = (...all: Further[]): Candidate[] => weighted(1, all)
const later = (...all: Further[]): Candidate[] => weighted(3, all)

/** Returns candidate faults for the nodes and links that a nemesis may target. The caller must filter out forbidden fault kinds. */
export function faultsAt(step: Step, scope: Scope, sizes: Sizes): Candidate[] {
  const received = step.received.filter(({ sent }) => scope.allowsLink(sent.node!, sent.peer!))
  const ofTarget = [restartsAt, ofWrites, outagesAt, jumpsAt]
  return [
    ...(scope.isTarget(step.node) ? ofTarget.flatMap((list) => list(step, sizes, scope)) : []),
    ...received.flatMap((message) => ofMessage(message, sizes, scope)),
  ].filter(({ further }) => further.length > 0)
}

/** Returns faults that restart the node after the step, before the step's message arrives, and between the step's side effects. */
function restartsAt({ node, at, effects, received }: Step): Candidate[] {
  const crash = { fault: 'crash', node } as const
  const counts = effects
    .slice(0, -1)
    .flatMap(({ kind }, i) => (i < MOST_EFFECTS || kind !== 'send' ? i + 1 : []))
    .slice(0, 2 * MOST_EFFECTS)
  return [
    ...first(during(at + TICK, TICK, crash)),
    ...usual(
      received.length > 0 && at >= 2 * TICK ? during(at - 2 * TICK, TICK, crash) : [],
      ...counts.map((afterEffects) => during(at, TICK, { ...crash, afterEffects })),
    ),
  ]
}

/** Returns faults that damage a step's disk writes, or that test recovery from those writes. */
function ofWrites({ node, at, effects }: Step, { scale }: Sizes, scope: Scope): Candidate[] {
  const counts = effects.flatMap(({ kind }, i) => (kind === 'write' ? i + 1 : [])).slice(0, MOST_EFFECTS)
  if (counts.length === 0) return []
  const crash = { fault: 'crash', node } as const
  const damaged = (fault: 'torn-write' | 'partial-write', afterEffects: number): Further =>
    during(at, TICK, { fault, node }, { ...crash, afterEffects })
  const servers = scope.servers.filter((id) => scope.isTarget(id))
  const power = servers.map((id): Effect => ({ fault: 'crash', node: id }))
  return [
    ...usual(
      during(at, TICK, { fault: 'disk-full', node }),
      ...counts.map((count) => damaged('torn-write', count)),
      // A recovery may delete or rewrite the records that it has read. Only a second recovery shows the damage.
      [...during(at + TICK, TICK, crash), ...during(at + TICK + scale.roundTrip / 2, TICK, crash)],
      during(at + TICK, TICK, { fault: 'exit', node }),
      during(at + TICK, TICK, { fault: 'new-disk', node }),
    ),
    ...later(
      ...counts.slice(1).map((count) => damaged('partial-write', count)),
      servers.length > 1 && servers.includes(node) ? during(at + TICK, TICK, ...power) : [],
    ),
  ]
}

/** Returns faults that isolate the node before its messages leave, pause it, or keep it down. */
function outagesAt({ node, at }: Step, sizes: Sizes, scope: Scope): Candidate[] {
  const { outage } = sizes
  const away = (ms: number): Further[] => [
    during(at, ms, ...cut([node], scope.othersOf(node))),
    during(at + TICK, ms, { fault: 'pause', node }),
  ]
  return [
    ...usual(...away(outage)),
    ...later(
      during(at + TICK, outage, { fault: 'crash', node }),
      ...sizes.pastLongTimer(node, outage).flatMap(away),
    ),
  ]
}

/** Returns clock jumps for the node, forwards and backwards, that exceed each of the timers. */
function jumpsAt({ node, at }: Step, sizes: Sizes): Candidate[] {
  const reading = sizes.nextReading(node, rounded(at + TICK))
  // If the node does not read its clock again, only the recovery after the faults can notice a jump.
  const jump = (by: number): Further => [
    { fault: 'clock-jump', node, by, at: reading ?? rounded(Math.max(at, sizes.end - 1)) },
  ]
  const { outage, pastTimers } = sizes
  if (reading === undefined) return later(jump(outage), jump(-outage))
  return [
    ...usual(jump(LONGEST_JUMP), jump(outage), jump(-outage)),
    ...later(...pastTimers.map(jump), ...[LONGEST_JUMP, ...pastTimers.slice(-1)].map((ms) => jump(-ms))),
  ]
}

/** Returns faults that drop, duplicate or delay a message, or cut its link. */
function ofMessage({ sent, arrived }: Received, sizes: Sizes, scope: Scope): Candidate[] {
  const { node, peer, at, payload } = sent
  const { timeout, roundTrip, isFifo } = sizes.scale
  const link = { from: [node!], to: [peer!] }
  const late = (ms: number): Effect => ({ fault: 'latency', ...link, extra: constant(Math.ceil(ms)) })
  // On a FIFO link, the later messages must wait too.
  const canOvertake = !isFifo && scope.allows('latency')
  const hold = (ms: number): Further =>
    canOvertake ? during(at, TICK, late(ms)) : during(at, Math.ceil(ms), { fault: 'clog', ...link })
  const twice: Effect = { fault: 'duplicate', ...link, rate: 1 }
  // The duplicate arrives on time, and the original message arrives late.
  const lateCopy = (ms: number): Further => (canOvertake ? during(at, TICK, twice, late(ms)) : [])
  // The message comes after one timer has expired, and perhaps before a longer one.
  const pastShort = sizes.pastTimers.filter((ms) => ms < 1.5 * timeout).slice(0, 2)
  const pastLong = sizes.pastLongTimer(peer!, 2 * timeout)
  const pastChanges = sizes.pastChanges(arrived)
  const type = labelOf(payload)
  return [
    ...usual(
      scope.allows('loss')
        ? during(at, TICK, { fault: 'loss', ...link, rate: 1, ...(type !== '' && { type }) })
        : during(at, TICK, ...cut(link.from, link.to, true)),
      during(at, TICK, twice),
      ...[2 * timeout, ...pastChanges.slice(0, 1), ...pastLong].map(lateCopy),
      ...[3 * roundTrip, ...pastShort, 2 * timeout].map(hold),
      during(at, sizes.outage, ...cut(link.from, link.to)),
    ),
    ...later(...pastChanges.slice(1).map(lateCopy), ...[...pastChanges.slice(0, 1), ...pastLong].map(hold)),
  ]
}
