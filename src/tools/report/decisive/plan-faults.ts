import { kindOf } from '../../../engine/faults/fault.js'
import type { Fault } from '../../../engine/faults/index.js'
import type { Plan } from '../../../runs/run/index.js'
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { grouped } from './repeats.js'
import type { Decisive } from './scored.js'

/** The largest number of faults that are all shown: of a plan that a seed has drawn, and of a shrunk plan, which needs each of them. */
const ALL = { drawn: 12, shrunk: 30 }
/** The number of faults that are shown of a larger plan. */
const NEAREST = 4

/** The parts of a plan that the trace does not show. */
type Planned = Pick<Plan, 'losses' | 'delays' | 'duration' | 'calm'>

/** Shrinking sets these fields. A seed does not. */
export const isShrunk = ({ duration, calm }: Planned): boolean => duration !== undefined || calm === true

/** One fault of a plan, and the event that shows it. */
interface FaultEvent extends Decisive {
  readonly kind: string
}

/**
 * Returns an event for each fault of a plan that has begun, and for each message that the plan loses or delays. Of a large plan, it returns
 * the last faults before a moment, and one line that counts the others.
 *
 * @param moment - the time at which the violation is assumed to have been caused, ms
 */
export function planFaults(trace: Trace, plan: Planned, moment: number): readonly Decisive[] {
  const faults = withSharedCommands(faultsIn(trace))
  const messages = messagesIn(trace, plan)
  const most = isShrunk(plan) ? ALL.shrunk : ALL.drawn
  if (faults.length + messages.length <= ALL.drawn)
    return [...faults, ...messages, ...openEnds(trace, moment)]
  const losses = messages.filter(({ kind }) => kind === 'lost message')
  const all = [...faults, ...losses].sort((a, b) => a.event.id - b.event.id)
  if (all.length <= most) return all
  const end = Math.max(NEAREST, all.findLastIndex(({ event }) => event.at <= moment) + 1)
  const nearest = all.slice(end - NEAREST, end)
  const others = all.filter((one) => !nearest.includes(one))
  return [...nearest, counted(others, all.length)]
}

/** Returns an event for each fault that has begun. */
export function faultsIn(trace: Trace): FaultEvent[] {
  const faults: FaultEvent[] = []
  const effects = new Set<number>()
  for (const event of trace) {
    if (event.kind !== 'fault' || (event.payload as { readonly ended?: Fault }).ended !== undefined) continue
    const fault = event.payload as Fault
    const effect = effectOf(fault, event, trace)
    // Two faults that wait for an effect of one node may end in the same crash.
    const isOwn = effect !== undefined && !effects.has(effect.id)
    if (isOwn) effects.add(effect.id)
    faults.push({ event: isOwn ? effect : event, also: [], kind: kindOf(fault) })
  }
  return faults
}

/** Gives one line to a command that several nodes get at the same time. */
function withSharedCommands(faults: readonly FaultEvent[]): FaultEvent[] {
  const keyOf = ({ kind, event }: FaultEvent): string =>
    kind === 'operate' ? JSON.stringify({ ...(event.payload as Fault), node: '' }) : String(event.id)
  return grouped(faults, keyOf).map(([first, ...others]) => ({
    ...first,
    also: others.map(({ event }) => (event.payload as { readonly node: string }).node),
  }))
}

/** Returns the ends of partitions without `until` before a moment. They end with the plan, which their first line does not say. */
function openEnds(trace: Trace, moment: number): Decisive[] {
  const ends: Decisive[] = []
  for (const event of trace) {
    if (event.kind !== 'fault' || event.at >= moment) continue
    const { ended } = event.payload as { readonly ended?: Fault }
    if (ended?.fault === 'partition' && ended.until === undefined) ends.push({ event, also: [] })
  }
  return ends
}

/** Returns the crash or the pause that a fault has caused; undefined for other faults, and if the node was already down. */
function effectOf(fault: Fault, { id }: TraceEvent, trace: Trace): TraceEvent | undefined {
  if (fault.fault !== 'crash' && fault.fault !== 'kill' && fault.fault !== 'pause') return undefined
  const kind = fault.fault === 'pause' ? 'pause' : 'crash'
  const waits = fault.fault === 'crash' && fault.afterEffects !== undefined
  for (let next = id + 1; next < trace.length && (waits || next === id + 1); next++) {
    const event = trace.get(next)
    if (event.at > (fault.until ?? Infinity)) break
    if (event.kind === kind && event.node === fault.node) return event
  }
  return undefined
}

function messagesIn(trace: Trace, { losses = [], delays = [] }: Planned): FaultEvent[] {
  if (losses.length + delays.length === 0) return []
  const lost = new Set(losses.map(({ link, n }) => `${link} ${n}`))
  const delayed = new Map(delays.map(({ link, n, ms }) => [`${link} ${n}`, ms]))
  const messages: FaultEvent[] = []
  for (const event of trace) {
    const { kind, peer, node, n } = event
    if (kind !== 'deliver' && kind !== 'drop') continue
    const key = `${peer}>${node} ${n}`
    const ms = delayed.get(key)
    if (kind === 'drop' && lost.has(key)) messages.push({ event, also: [], kind: 'lost message' })
    else if (ms !== undefined && ms > 0)
      messages.push({ event, also: [], kind: 'delay', remark: `delayed by ${Number(ms.toFixed(3))} ms` })
    delayed.delete(key)
  }
  return messages
}

/** Returns the first of some faults, with the numbers of the others. */
function counted([first, ...others]: readonly FaultEvent[], all: number): Decisive {
  const counts = new Map<string, number>()
  for (const { kind } of others) counts.set(kind, (counts.get(kind) ?? 0) + 1)
  const kinds = [...counts].sort(([, a], [, b]) => b - a).map(([kind, count]) => `${count} ${kind}`)
  const listed = kinds.length > 3 ? [...kinds.slice(0, 3), '…'] : kinds
  return { ...first, remark: `one of ${all} faults; the others include ${listed.join(', ')}` }
}
