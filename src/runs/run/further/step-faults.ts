/** Lists the faults that could be injected at one step of a run: a moment at which a node runs code. */
import type { Fault } from '../../../engine/faults/index.js'
import { roundToThousandths } from '../../../engine/faults/kinds/kind.js'
import type { UntimedFault } from '../../../engine/faults/live/run-context.js'
import type { FaultScope } from '../../../engine/faults/live/scope.js'
import { createPartition } from '../../../engine/faults/live/strikes.js'
import { getMessageLabel } from '../../../engine/kernel/label.js'
import { constant } from '../../../engine/network/index.js'
import { MAX_CLOCK_JUMP_MS, type FaultDurations } from './fault-durations.js'
import type { ReceivedMessage, NodeStep } from './steps.js'

/** One additional fault. It may need several plan entries, such as a torn write and its crash. */
export type ExtraFault = readonly Fault[]

export interface WeightedFault {
  readonly further: ExtraFault
  /** The priority; lower is tried first. It is multiplied by the injection point's rank in distance from the original failure. */
  readonly weight: number
}

/** The smallest step of virtual time, ms. A fault begins before all other events of its time. */
const TICK_MS = 0.001

/** A crash is tried after each of a step's first N side effects, and after up to N later writes and flushes. */
const MAX_EFFECTS = 8

const createFault = (at: number, ms: number, ...effects: readonly UntimedFault[]): ExtraFault =>
  effects.map((effect) => ({
    ...effect,
    at: roundToThousandths(at),
    until: roundToThousandths(roundToThousandths(at) + ms),
  }))

const withWeight = (weight: number, all: readonly ExtraFault[]): WeightedFault[] =>
  all.map((further) => ({ further, weight }))

/** Gives faults the highest priority. Node restarts get it, because many bug fixes rely on in-memory state that a restart loses. */
const withHighPriority = (...all: ExtraFault[]): WeightedFault[] => withWeight(0.05, all)
const withNormalPriority = (...all: ExtraFault[]): WeightedFault[] => withWeight(1, all)
const withLowPriority = (...all: ExtraFault[]): WeightedFault[] => withWeight(3, all)

/** Returns candidate faults for the nodes and links that a nemesis may target. The caller must filter out forbidden fault kinds. */
export function listFaultsAtStep(step: NodeStep, scope: FaultScope, sizes: FaultDurations): WeightedFault[] {
  const received = step.received.filter(({ sent }) => scope.allowsLink(sent.node!, sent.peer!))
  const ofTarget = [listRestarts, listDiskFaults, listOutages, listClockJumps]
  return [
    ...(scope.isTarget(step.node) ? ofTarget.flatMap((list) => list(step, sizes, scope)) : []),
    ...received.flatMap((message) => listMessageFaults(message, sizes, scope)),
  ].filter(({ further }) => further.length > 0)
}

/** Returns faults that restart the node after the step, before the step's message arrives, and between the step's side effects. */
function listRestarts({ node, at, effects, received }: NodeStep): WeightedFault[] {
  const crash = { fault: 'crash', node } as const
  const counts = effects
    .slice(0, -1)
    .flatMap(({ kind }, i) => (i < MAX_EFFECTS || kind !== 'send' ? i + 1 : []))
    .slice(0, 2 * MAX_EFFECTS)
  return [
    ...withHighPriority(createFault(at + TICK_MS, TICK_MS, crash)),
    ...withNormalPriority(
      received.length > 0 && at >= 2 * TICK_MS ? createFault(at - 2 * TICK_MS, TICK_MS, crash) : [],
      ...counts.map((afterEffects) => createFault(at, TICK_MS, { ...crash, afterEffects })),
    ),
  ]
}

/** Returns faults that damage a step's disk writes, or that test recovery from those writes. */
function listDiskFaults(
  { node, at, effects }: NodeStep,
  { scale }: FaultDurations,
  scope: FaultScope,
): WeightedFault[] {
  const counts = effects.flatMap(({ kind }, i) => (kind === 'write' ? i + 1 : [])).slice(0, MAX_EFFECTS)
  if (counts.length === 0) return []
  const crash = { fault: 'crash', node } as const
  const damaged = (fault: 'torn-write' | 'partial-write', afterEffects: number): ExtraFault =>
    createFault(at, TICK_MS, { fault, node }, { ...crash, afterEffects })
  const servers = scope.servers.filter((id) => scope.isTarget(id))
  const power = servers.map((id): UntimedFault => ({ fault: 'crash', node: id }))
  return [
    ...withNormalPriority(
      createFault(at, TICK_MS, { fault: 'disk-full', node }),
      ...counts.map((count) => damaged('torn-write', count)),
      // Crash twice in a row: the first recovery may delete or rewrite the records that it has read, which only a second recovery reveals.
      [
        ...createFault(at + TICK_MS, TICK_MS, crash),
        ...createFault(at + TICK_MS + scale.roundTrip / 2, TICK_MS, crash),
      ],
      createFault(at + TICK_MS, TICK_MS, { fault: 'exit', node }),
      createFault(at + TICK_MS, TICK_MS, { fault: 'new-disk', node }),
    ),
    ...withLowPriority(
      ...counts.slice(1).map((count) => damaged('partial-write', count)),
      servers.length > 1 && servers.includes(node) ? createFault(at + TICK_MS, TICK_MS, ...power) : [],
    ),
  ]
}

/** Returns faults that isolate the node before its messages leave, pause it, or keep it down. */
function listOutages({ node, at }: NodeStep, sizes: FaultDurations, scope: FaultScope): WeightedFault[] {
  const { outage } = sizes
  const away = (ms: number): ExtraFault[] => [
    createFault(at, ms, ...createPartition([node], scope.othersOf(node))),
    createFault(at + TICK_MS, ms, { fault: 'pause', node }),
  ]
  return [
    ...withNormalPriority(...away(outage)),
    ...withLowPriority(
      createFault(at + TICK_MS, outage, { fault: 'crash', node }),
      ...sizes.pastLongTimer(node, outage).flatMap(away),
    ),
  ]
}

/** Returns clock jumps for the node, forwards and backwards, that exceed each of the timers. */
function listClockJumps({ node, at }: NodeStep, sizes: FaultDurations): WeightedFault[] {
  const reading = sizes.nextReading(node, roundToThousandths(at + TICK_MS))
  // Jump at the node's next clock read. If there is none, jump just before the faults end, so that it can still affect recovery.
  const jump = (by: number): ExtraFault => [
    { fault: 'clock-jump', node, by, at: reading ?? roundToThousandths(Math.max(at, sizes.end - 1)) },
  ]
  const { outage, pastTimers } = sizes
  if (reading === undefined) return withLowPriority(jump(outage), jump(-outage))
  return [
    ...withNormalPriority(jump(MAX_CLOCK_JUMP_MS), jump(outage), jump(-outage)),
    ...withLowPriority(
      ...pastTimers.map(jump),
      ...[MAX_CLOCK_JUMP_MS, ...pastTimers.slice(-1)].map((ms) => jump(-ms)),
    ),
  ]
}

/** Returns faults that drop, duplicate or delay a message, or cut its link. */
function listMessageFaults(
  { sent, arrived }: ReceivedMessage,
  sizes: FaultDurations,
  scope: FaultScope,
): WeightedFault[] {
  const { node, peer, at, payload } = sent
  const { timeout, roundTrip, isFifo } = sizes.scale
  const link = { from: [node!], to: [peer!] }
  const late = (ms: number): UntimedFault => ({ fault: 'latency', ...link, extra: constant(Math.ceil(ms)) })
  // On a FIFO link, the later messages must wait too.
  const canOvertake = !isFifo && scope.allows('latency')
  const hold = (ms: number): ExtraFault =>
    canOvertake
      ? createFault(at, TICK_MS, late(ms))
      : createFault(at, Math.ceil(ms), { fault: 'clog', ...link })
  const twice: UntimedFault = { fault: 'duplicate', ...link, rate: 1 }
  // The duplicate arrives on time, and the original message arrives late.
  const lateCopy = (ms: number): ExtraFault => (canOvertake ? createFault(at, TICK_MS, twice, late(ms)) : [])
  // Delays that make the message arrive after a short timer has fired, but possibly before a longer one.
  const pastShort = sizes.pastTimers.filter((ms) => ms < 1.5 * timeout).slice(0, 2)
  const pastLong = sizes.pastLongTimer(peer!, 2 * timeout)
  const pastChanges = sizes.pastChanges(arrived)
  const type = getMessageLabel(payload)
  return [
    ...withNormalPriority(
      scope.allows('loss')
        ? createFault(at, TICK_MS, { fault: 'loss', ...link, rate: 1, ...(type !== '' && { type }) })
        : createFault(at, TICK_MS, ...createPartition(link.from, link.to, true)),
      createFault(at, TICK_MS, twice),
      ...[2 * timeout, ...pastChanges.slice(0, 1), ...pastLong].map(lateCopy),
      ...[3 * roundTrip, ...pastShort, 2 * timeout].map(hold),
      createFault(at, sizes.outage, ...createPartition(link.from, link.to)),
    ),
    ...withLowPriority(
      ...pastChanges.slice(1).map(lateCopy),
      ...[...pastChanges.slice(0, 1), ...pastLong].map(hold),
    ),
  ]
}
