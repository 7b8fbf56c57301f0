import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import type { Decisive } from './scored.js'
import type { EventLimits } from './select.js'

/** The most events of a run that is listed completely. */
const MOST = 32

/**
 * Returns all requests and messages of a short run of programs for Maelstrom; undefined for other runs. Such programs have no notes and no visible
 * state, so each message may be the one that explains a wrong answer.
 */
export function conversation(trace: Trace, clients: ReadonlySet<string>): Decisive[] | undefined {
  const events: TraceEvent[] = []
  let isMaelstrom = false
  for (const event of trace) {
    const { kind, peer = '', payload } = event
    if (kind !== 'invoke' && kind !== 'deliver' && kind !== 'drop') continue
    if (events.push(event) > MOST) return undefined
    if (kind === 'deliver' && clients.has(peer))
      isMaelstrom ||= Object.hasOwn(Object(payload) as object, 'msg_id')
  }
  return isMaelstrom ? events.map((event) => ({ event, also: [] })) : undefined
}

/** Returns all events of a shrunk run, if they are few. A selection could omit the one that explains the violation, and would save only a few lines. */
export function wholeIfShort(
  selected: readonly Decisive[],
  all: readonly Decisive[],
  { limit }: EventLimits,
): readonly Decisive[] {
  const shown = new Set(selected.map(({ event }) => event.id))
  const others = all.filter(({ event }) => !shown.has(event.id))
  if (selected.length + others.length > Math.min(MOST, limit)) return selected
  return [...selected, ...others].sort((a, b) => a.event.id - b.event.id)
}
