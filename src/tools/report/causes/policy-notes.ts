import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { formatPlain } from '../values.js'
import { isRecord } from './changes.js'

type NoteData = Readonly<Record<string, unknown>>

const BREAKER_EVENT_TEXTS: NoteData = {
  admit: 'admits a call',
  probe: 'admits a probe',
  reject: 'rejects a call',
  wait: 'holds a call',
  success: 'gets a success',
  failure: 'gets a failure',
  ignored: 'gets a cancellation',
}
const BULKHEAD_EVENT_TEXTS = new Map<unknown, string>([
  ['enter', 'bulkhead gives a place'],
  ['leave', 'bulkhead frees a place'],
  ['wait', 'bulkhead queues a call'],
  ['waited', ''],
  ['reject', 'bulkhead rejects a call'],
])
const describeBulkheadEvent = ({ event }: NoteData): string | undefined => BULKHEAD_EVENT_TEXTS.get(event)

/** The required fields and the formatter for each kind of note. A formatter returns an empty string to hide a redundant note. */
const NOTE_FORMATS = new Map<unknown, readonly [fields: string, (data: NoteData) => string | undefined]>([
  [
    'circuit-breaker',
    [
      'breaker event state era at',
      ({ breaker, event }) =>
        `${formatPlain(breaker)} ${formatPlain(BREAKER_EVENT_TEXTS[formatPlain(event)] ?? `gets ${formatPlain(event)}`)}`,
    ],
  ],
  [
    'retry',
    [
      'request attempt pause remaining',
      ({ request, attempt, pause }) =>
        attempt === 1
          ? ''
          : `attempt ${formatPlain(attempt)} of call ${formatPlain(request)}, after a pause of ${formatPlain(pause)} ms`,
    ],
  ],
  ['bulkhead', ['event', describeBulkheadEvent]],
  ['bulkhead-queue', ['event', describeBulkheadEvent]],
  ['rate-limiter', ['at', () => '']],
  ['rate-limited', ['at', () => 'the rate limiter rejects a call']],
  [
    'hedging',
    [
      'request event',
      ({ request, event }) => (event === 'sent' ? `hedging sends call ${formatPlain(request)}` : ''),
    ],
  ],
])

/** Describes the notes that the built-in resilience policies emit for checks, such as `breaker closed → open`. */
export class PolicyNotes {
  private readonly newStates = new Map<number, string>()
  private readonly texts = new Map<number, string>()

  constructor(trace: Trace) {
    /** The last note of each breaker, by node. */
    const states = new Map<string | undefined, Map<unknown, NoteData>>()
    for (const { id, kind, node, payload } of trace) {
      if (kind === 'start') states.set(node, new Map())
      if (kind !== 'note') continue
      const { kind: name, data } = payload as { readonly kind: string; readonly data?: unknown }
      const [fields, textOf] = NOTE_FORMATS.get(name) ?? []
      if (!isRecord(data) || !fields?.split(' ').every((field) => field in data)) continue
      const text = textOf!(data)
      if (text === undefined) continue
      const before = states.get(node)?.get(data.breaker)?.state ?? 'closed'
      if (name === 'circuit-breaker' && data.state !== before)
        this.newStates.set(id, `${formatPlain(data.breaker)} ${formatPlain(data.state)}`)
      this.texts.set(
        id,
        name === 'circuit-breaker' ? text + describeBreakerTransition(data, states.get(node)) : text,
      )
    }
  }

  /** Returns the state to which a breaker moves with a note, such as `breaker open`; undefined for any other event. */
  stateOf({ id }: TraceEvent): string | undefined {
    return this.newStates.get(id)
  }

  /** Returns the description of a policy's note; undefined for any other event. */
  textOf({ id }: TraceEvent): string | undefined {
    return this.texts.get(id)
  }
}

/** Describes a circuit breaker's state transition, and whether the result belongs to a call from an earlier state. */
function describeBreakerTransition(note: NoteData, lastNotes: Map<unknown, NoteData> | undefined): string {
  const { breaker, state, of } = note
  const before = lastNotes?.get(breaker) ?? { state: 'closed', era: 0 }
  lastNotes?.set(breaker, note)
  const late = of === undefined || of === before.era ? '' : ' of a call from an earlier state'
  return before.state === state
    ? late
    : `${late} · ${formatPlain(breaker)} ${formatPlain(before.state)} → ${formatPlain(state)}`
}
