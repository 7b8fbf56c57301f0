import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { plain } from '../values.js'
import { isRecord } from './changes.js'

type Data = Readonly<Record<string, unknown>>

const OF_BREAKER: Data = {
  admit: 'admits a call',
  probe: 'admits a probe',
  reject: 'rejects a call',
  wait: 'holds a call',
  success: 'gets a success',
  failure: 'gets a failure',
  ignored: 'gets a cancellation',
}
const OF_BULKHEAD = new Map<unknown, string>([
  ['enter', 'bulkhead gives a place'],
  ['leave', 'bulkhead frees a place'],
  ['wait', 'bulkhead queues a call'],
  ['waited', ''],
  ['reject', 'bulkhead rejects a call'],
])
const ofBulkhead = ({ event }: Data): string | undefined => OF_BULKHEAD.get(event)

/** The required fields and the formatter for each kind of note. A formatter returns an empty string to hide a redundant note. */
const TEXTS = new Map<unknown, readonly [fields: string, (data: Data) => string | undefined]>([
  [
    'circuit-breaker',
    [
      'breaker event state era at',
      ({ breaker, event }) =>
        `${plain(breaker)} ${plain(OF_BREAKER[plain(event)] ?? `gets ${plain(event)}`)}`,
    ],
  ],
  [
    'retry',
    [
      'request attempt pause remaining',
      ({ request, attempt, pause }) =>
        attempt === 1
          ? ''
          : `attempt ${plain(attempt)} of call ${plain(request)}, after a pause of ${plain(pause)} ms`,
    ],
  ],
  ['bulkhead', ['event', ofBulkhead]],
  ['bulkhead-queue', ['event', ofBulkhead]],
  ['rate-limiter', ['at', () => '']],
  ['rate-limited', ['at', () => 'the rate limiter rejects a call']],
  [
    'hedging',
    [
      'request event',
      ({ request, event }) => (event === 'sent' ? `hedging sends call ${plain(request)}` : ''),
    ],
  ],
])

/** Describes the notes that the built-in resilience policies emit for checks, such as `breaker closed → open`. */
export class PolicyNotes {
  private readonly texts = new Map<number, string>()

  constructor(trace: Trace) {
    /** The last note of each breaker, by node. */
    const states = new Map<string | undefined, Map<unknown, Data>>()
    for (const { id, kind, node, payload } of trace) {
      if (kind === 'start') states.set(node, new Map())
      if (kind !== 'note') continue
      const { kind: name, data } = payload as { readonly kind: string; readonly data?: unknown }
      const [fields, textOf] = TEXTS.get(name) ?? []
      if (!isRecord(data) || !fields?.split(' ').every((field) => field in data)) continue
      const text = textOf!(data)
      if (text === undefined) continue
      this.texts.set(id, name === 'circuit-breaker' ? text + changeOf(data, states.get(node)) : text)
    }
  }

  /** Returns the description of a policy's note; undefined for any other event. */
  textOf({ id }: TraceEvent): string | undefined {
    return this.texts.get(id)
  }
}

/** Describes a circuit breaker's state transition, and whether the result belongs to a call from an earlier state. */
function changeOf(note: Data, lastNotes: Map<unknown, Data> | undefined): string {
  const { breaker, state, of } = note
  const before = lastNotes?.get(breaker) ?? { state: 'closed', era: 0 }
  lastNotes?.set(breaker, note)
  const late = of === undefined || of === before.era ? '' : ' of a call from an earlier state'
  return before.state === state
    ? late
    : `${late} · ${plain(breaker)} ${plain(before.state)} → ${plain(state)}`
}
