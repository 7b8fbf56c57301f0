import { findFirstDifference } from '../../../checks/check/first-difference.js'
import { sameValue } from '../../../checks/check/values.js'
import { formatValue } from '../../../engine/input/index.js'
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'

/** Returns the first difference between two values of plain data, as `field a.b[2]: 3, then 4`; undefined if they are equal. */
export function describeFirstDifference(one: unknown, other: unknown): string | undefined {
  if (sameValue(one, other)) return undefined
  const { path, a, b } = findFirstDifference(one, other)
  const field = path
    .map(({ kind, key }) => (kind === 'array' ? `[${String(key)}]` : `.${String(key)}`))
    .join('')
  return `${field === '' ? '' : `field ${field.replace(/^\./, '')}: `}${formatValue(a)}, then ${formatValue(b)}`
}

/** The first event in which two runs of the same seed differ. @public */
export interface Divergence {
  /** The event's index in the trace. */
  readonly index: number
  /** The event in the first run; undefined if that run had ended. */
  readonly one: TraceEvent | undefined
  /** The event in the second run. */
  readonly other: TraceEvent | undefined
  /** The cause of the event, if it was the same in both runs. */
  readonly cause: TraceEvent | undefined
  /** A message that describes the event, its node, and the difference. */
  readonly sentence: string
}

/** Compares two runs event by event. */
export function findDivergence(one: Trace, other: Trace): Divergence | undefined {
  const length = Math.max(one.length, other.length)
  for (let index = 0; index < length; index++) {
    const first = index < one.length ? one.get(index) : undefined
    const second = index < other.length ? other.get(index) : undefined
    if (first?.cause === second?.cause && first && second && one.equals(index, other, index)) continue
    const causes = [first, second].map((event) => event?.cause)
    const cause =
      causes[0] !== undefined && (causes[0] === causes[1] || second === undefined)
        ? one.get(causes[0])
        : undefined
    return {
      index,
      one: first,
      other: second,
      cause,
      sentence: describeDivergence(index, first, second, cause),
    }
  }
  return undefined
}

function describeDivergence(
  index: number,
  one: TraceEvent | undefined,
  other: TraceEvent | undefined,
  cause: TraceEvent | undefined,
): string {
  const { at, node } = (one ?? other)!
  const during = cause === undefined ? '' : `, after ${describeEvent(cause)} at ${cause.at} ms`
  const where = `the two runs part at event ${index}, at ${at} ms${node === undefined ? '' : `, on ${node}`}${during}`
  if (one === undefined || other === undefined) {
    const which = one === undefined ? 'only in the second' : 'only in the first'
    return `${where}: ${which} ${describeEvent((one ?? other)!)}`
  }
  if (one.kind === other.kind && one.node === other.node && one.peer === other.peer && one.at === other.at) {
    return `${where}: ${describeEvent(one)}, ${describeFirstDifference(one.payload, other.payload) ?? 'with another cause'}`
  }
  const when = one.at === other.at ? '' : ` at ${other.at} ms`
  return `${where}: first ${describeEvent(one)}, then ${describeEvent(other)}${when}`
}

const EVENT_VERBS: Readonly<Record<TraceEvent['kind'], string>> = {
  start: 'started',
  send: 'sent',
  deliver: 'received',
  drop: 'did not get',
  timeout: 'had a timer run out:',
  wake: 'went on',
  invoke: 'was asked',
  complete: 'ended an operation',
  write: 'wrote',
  flush: 'flushed',
  crash: 'crashed',
  exit: 'stopped:',
  pause: 'was paused',
  resume: 'was resumed',
  fault: 'a fault:',
  note: 'noted',
  log: 'logged',
  operate: 'got from an operator',
}

/** Describes an event. */
function describeEvent({ kind, node, peer, payload }: TraceEvent): string {
  const who = node === undefined ? '' : `${node} `
  const receiver = peer === undefined ? '' : ` ${kind === 'send' ? 'to' : 'from'} ${peer}`
  const what = payload === null || payload === undefined || kind === 'start' ? '' : ` ${formatValue(payload)}`
  return `${who}${EVENT_VERBS[kind]}${what}${receiver}`
}
