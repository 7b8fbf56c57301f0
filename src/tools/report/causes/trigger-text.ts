import { getStorageLabel } from '../../../engine/kernel/storage-event.js'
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

/** Describes the arrival of a segment that completes no recognised message. */
export function describeSegment({ event: { peer, payload } }: TraceStep): string {
  const { type } = Object(payload) as { readonly type?: string }
  if (type === 'tcp syn-ack') return `connected to ${peer}`
  return `← ${peer} ${type === 'tcp data' ? 'data' : getMessageName(payload)}`
}
