import { getStorageLabel } from '../../../engine/kernel/storage-event.js'
import type { Trace } from '../../../engine/trace/index.js'
import { getMessageName } from '../messages.js'
import { roundMs } from '../values.js'
import { MEMBER_START_TIMER, type TraceStep } from './steps.js'
import { stripTimerSerial } from '../timer-names.js'

/** Describes the end of a sleep, or of the time limit of a call. */
export function describeWake({ event, cause }: TraceStep): string {
  const open = (cause?.sent ?? []).filter(
    ({ isCall, reply }) => isCall && (reply?.arrival?.kind !== 'deliver' || reply.arrival.id > event.id),
  )
  const ms = roundMs(event.at - (cause?.event.at ?? event.at))
  const silent = [...new Set(open.map(({ to }) => to))].join(' ')
  return `after ${ms} ms${silent === '' ? '' : ` without a reply from ${silent}`}`
}

export function describeTimer({ event: { payload }, retransmitsTo }: TraceStep): string {
  const name = stripTimerSerial(String(payload))
  if (name === MEMBER_START_TIMER) return 'runs its start function'
  if (name === 'of 0 ms') return 'continues'
  return getStorageLabel(payload) ?? `${retransmitsTo ? 'TCP ' : ''}timer ${name}`
}

/** The longest time that a phase of a storage call takes without a stall or a fault, ms. */
const MAX_STORAGE_LATENCY_MS = 20

/** Returns a suffix for the longest wait for storage between a step and its cause, if it is unusual. A call may wait behind a stalled one. */
export function describeStall({ event, cause }: TraceStep, trace: Trace): string {
  let longest = 0
  for (let one = event; one !== cause?.event && one.cause !== undefined && getStorageLabel(one.payload);) {
    const before = trace.get(one.cause)
    longest = Math.max(longest, roundMs(one.at - before.at))
    // A call that waited behind another would follow it at once. This one was made afterwards.
    if (one.at > before.at && getStorageLabel(before.payload)?.endsWith('completes')) break
    one = before
  }
  return longest > MAX_STORAGE_LATENCY_MS ? ` (after a stall of ${longest} ms)` : ''
}

/** Describes the arrival of a segment that completes no recognised message. */
export function describeSegment({ event: { peer, payload } }: TraceStep): string {
  const { type } = Object(payload) as { readonly type?: string }
  if (type === 'tcp syn-ack') return `connected to ${peer}`
  return `← ${peer} ${type === 'tcp data' ? 'data' : getMessageName(payload)}`
}
