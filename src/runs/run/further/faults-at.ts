/** Lists the single faults that could strike at a step. */
import type { Fault } from '../../../engine/faults/index.js'
import { rounded } from '../../../engine/faults/kinds/kind.js'
import type { Effect } from '../../../engine/faults/live/run-context.js'
import type { Scope } from '../../../engine/faults/live/scope.js'
import { cut } from '../../../engine/faults/live/strikes.js'
import { labelOf } from '../../../engine/kernel/label.js'
import { constant } from '../../../engine/network/index.js'
import type { TraceEvent } from '../../../engine/trace/index.js'
import type { Step } from './steps.js'

/** One further fault. Some need two entries of a plan, such as a torn write and its crash. */
export type Further = readonly Fault[]

/** The facts about a scenario that give faults their lengths, ms. */
export interface Scale {
  readonly timeout: number
  readonly roundTrip: number
  readonly timers: readonly number[]
  readonly isFifo: boolean
}

/** The smallest step of virtual time, ms. A fault begins before all other events of its time. */
const TICK = 0.001

/** The length of a cut and of a pause, in time-outs. The others give up on the node, and clients probe before it is back. */
const OUTAGE = 3

/** The largest number of effects of one step between which the node crashes. */
const MOST_EFFECTS = 8

const during = (at: number, ms: number, ...effects: readonly Effect[]): Further =>
  effects.map((effect) => ({ ...effect, at: rounded(at), until: rounded(at + ms) }))

/** Returns the faults of the nodes and links that a nemesis may strike. It may not allow their kinds. */
export function faultsAt(step: Step, scope: Scope, scale: Scale): Further[] {
  const sendings = step.received.filter(({ node, peer }) => scope.allowsLink(node!, peer!))
  return [
    ...(scope.isTarget(step.node) ? [...restartsAt(step), ...ofNode(step, scope, scale)] : []),
    ...sendings.flatMap((sent) => ofMessage(sent, scope, scale)),
  ].filter((faults) => faults.length > 0)
}

/** Restarts the node after the step, before its message arrives, and after each of its effects. */
function restartsAt({ node, at, effects, received }: Step): Further[] {
  const crash = { fault: 'crash', node } as const
  const between = effects.slice(1, MOST_EFFECTS + 1).map((_, i) => ({ ...crash, afterEffects: i + 1 }))
  const write = effects.slice(0, MOST_EFFECTS).findIndex(({ kind }) => kind === 'write')
  return [
    during(at + TICK, TICK, crash),
    ...(received.length > 0 && at >= 2 * TICK ? [during(at - 2 * TICK, TICK, crash)] : []),
    ...between.map((effect) => during(at, TICK, effect)),
    ...(write === -1
      ? []
      : [
          during(at, TICK, { fault: 'disk-full', node }),
          during(at, TICK, { fault: 'torn-write', node }, { ...crash, afterEffects: write + 1 }),
        ]),
  ]
}

/** Cuts the node off before its messages leave, pauses it, and moves its clock. */
function ofNode({ node, at }: Step, scope: Scope, { timeout }: Scale): Further[] {
  const outage = Math.ceil(OUTAGE * timeout)
  const jumps = [outage, -outage].map((by): Further => [
    { fault: 'clock-jump', node, by, at: rounded(at + TICK) },
  ])
  return [
    during(at, outage, ...cut([node], scope.othersOf(node))),
    during(at + TICK, outage, { fault: 'pause', node }),
    ...jumps,
  ]
}

/** Loses, repeats and holds a message, and cuts its link. */
function ofMessage({ node, peer, at, payload }: TraceEvent, scope: Scope, scale: Scale): Further[] {
  const { timeout, roundTrip, timers, isFifo } = scale
  const link = { from: [node!], to: [peer!] }
  const late = (ms: number): Effect => ({ fault: 'latency', ...link, extra: constant(Math.ceil(ms)) })
  // On a FIFO link, the later messages must wait too.
  const canOvertake = !isFifo && scope.allows('latency')
  const hold = (ms: number): Further =>
    canOvertake ? during(at, TICK, late(ms)) : during(at, Math.ceil(ms), { fault: 'clog', ...link })
  // The message comes after one timer has expired, and perhaps before a longer one.
  const outlasting = timers
    .map((ms) => ms + 2 * roundTrip)
    .filter((ms) => ms > 4 * roundTrip && ms < 1.5 * timeout)
    .slice(0, 2)
  const twice: Effect = { fault: 'duplicate', ...link, rate: 1 }
  const type = labelOf(payload)
  return [
    scope.allows('loss')
      ? during(at, TICK, { fault: 'loss', ...link, rate: 1, ...(type !== '' && { type }) })
      : during(at, TICK, ...cut(link.from, link.to, true)),
    // The copy arrives in time, and the message itself much later.
    canOvertake ? during(at, TICK, twice, late(2 * timeout)) : [],
    during(at, TICK, twice),
    ...[3 * roundTrip, ...outlasting, 2 * timeout].map(hold),
    during(at, Math.ceil(OUTAGE * timeout), ...cut(link.from, link.to)),
  ]
}
