import type { RunResult } from '../../../runs/run/index.js'
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { buildFaultBars, buildNodeSpans } from '../html/story-events.js'
import { getMessageName } from '../messages.js'
import { describeEvent, describeMessageEvent } from '../text/trace-lines.js'
import { abbreviate, toWellFormed } from '../values.js'
import { requireFullTrace } from '../../../engine/trace/whole-trace.js'
import { buildOperationSpans } from './operation-spans.js'
import { decodeTraffic } from '../trace-reader.js'
import { toMicros } from '../metrics/metric-family.js'
import { concealData } from '../../../runs/secrets/conceal.js'
import { assertRunResult } from '../../../runs/search/result-arguments.js'

/** An event in Chrome's trace format. @public */
export interface PerfettoEvent {
  /** `M` names a process or a track, `X` is a period, `i` an instant, `s` and `f` are the two ends of a message. */
  readonly ph: 'M' | 'X' | 'i' | 's' | 'f'
  readonly name: string
  readonly cat?: string
  readonly pid: number
  readonly tid: number
  /** The virtual time, in µs. */
  readonly ts: number
  /** The duration, in µs. */
  readonly dur?: number
  readonly id?: number
  /** The binding point: `e` attaches the end of a message's arrow to the enclosing slice. */
  readonly bp?: 'e'
  /** The scope of an instant event: its track (`t`) or the whole run (`g`). */
  readonly s?: 't' | 'g'
  readonly args?: Readonly<Record<string, string>>
}

/** The result of `toPerfetto`: a trace in Chrome's JSON format. @public */
export interface PerfettoTrace {
  readonly displayTimeUnit: 'ms'
  readonly otherData: Readonly<Record<string, string>>
  readonly traceEvents: readonly PerfettoEvent[]
}

/** The tracks of a process, in their order. */
const TRACKS = ['operations', 'roles', 'faults', 'messages', 'notes'] as const

/** A period in a track. The node is absent for a fault of several nodes. */
interface Period {
  readonly node: string | undefined
  readonly track: (typeof TRACKS)[number]
  readonly name: string
  /** The start time, in ms. */
  readonly from: number
  readonly to: number
  readonly args?: Readonly<Record<string, string>>
}

/** The maximum number of characters in a name. */
const MAX_NAME_LENGTH = 120

/**
 * Returns a run as a trace in Chrome's JSON format, which ui.perfetto.dev and chrome://tracing open. Each node is a process with tracks for its
 * operations, roles, faults, messages and notes. Arrows connect the sending of a message with its arrival. If the run has `states`, roles are
 * those that processes report; otherwise they are read from the notes of elections.
 *
 * @throws RangeError if the run has no complete trace
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { toPerfetto } from 'seedbed/report'
 * import { shop } from 'seedbed/scenarios'
 * const { traceEvents } = toPerfetto(await run(shop, { seed: 7, trace: true }))
 * traceEvents[0].name // => 'process_name'
 * ```
 * @public
 */
export function toPerfetto(result: RunResult): PerfettoTrace {
  assertRunResult('toPerfetto', result)
  const trace = requireFullTrace(result)
  const { scenario, seed, digest, violations, virtualMs: end } = result
  const tracks = new Tracks(trace.nodeIds())
  for (const period of collectPeriods(result, trace)) tracks.addPeriod(period)
  addInstantEvents(trace, tracks)
  for (const { check, message, at = end } of violations)
    tracks.add(undefined, 'notes', {
      ph: 'i',
      s: 'g',
      name: `VIOLATION ${check}: ${message}`,
      at,
    })
  return {
    displayTimeUnit: 'ms',
    otherData: { scenario: concealData(scenario), seed: String(seed), digest },
    traceEvents: concealData([...tracks.names, ...tracks.events]),
  }
}

/** Returns the operations, roles and faults of a run, by their start. */
function collectPeriods({ virtualMs: end, states }: RunResult, trace: Trace): Period[] {
  const nodes = trace.nodeIds()
  const events = [...trace]
  const operations = buildOperationSpans(trace, end).map(({ attributes, error, ...span }): Period => ({
    ...span,
    track: 'operations',
    args: { ...attributes, ...(error !== undefined && { error }) },
  }))
  const roles = buildNodeSpans(events, nodes, end, states?.roles).map(({ node, from, to, text }): Period => ({
    node: nodes[node],
    track: 'roles',
    name: text,
    from,
    to,
  }))
  const faults = buildFaultBars(events, end).map(({ nodes: [node], from, to, text }): Period => ({
    node,
    track: 'faults',
    name: text,
    from,
    to,
  }))
  return [...operations, ...roles, ...faults].sort((a, b) => a.from - b.from)
}

const NOTE_EVENT_KINDS = new Set<TraceEvent['kind']>(['note', 'log', 'drop', 'crash', 'exit'])

/** Adds the events without a duration: messages, notes, log lines, drops, crashes and exits. */
function addInstantEvents(trace: Trace, tracks: Tracks): void {
  const wire = decodeTraffic(trace)
  /** The messages that each event sent or received. */
  const messages = new Map<number, Pick<PerfettoEvent, 'ph' | 'id' | 'bp'>[]>()
  const connect = (event: number, end: Pick<PerfettoEvent, 'ph' | 'id' | 'bp'>): void =>
    void messages.set(event, [...(messages.get(event) ?? []), end])
  for (const event of trace) {
    const { id, kind, cause } = event
    if (kind !== 'deliver' || cause === undefined || describeMessageEvent(event, trace, wire) === undefined)
      continue
    connect(findSendingHandler(trace.get(cause), trace), { ph: 's', id })
    connect(id, { ph: 'f', id, bp: 'e' })
  }
  for (const event of trace) {
    const { id, kind, node, peer, at, payload } = event
    const ends = messages.get(id)
    if (ends !== undefined) {
      const name =
        kind === 'deliver' || kind === 'send'
          ? getMessageName(payload)
          : (describeEvent(event, trace, wire) ?? kind)
      const text = kind === 'deliver' ? describeMessageEvent(event, trace, wire) : undefined
      // Perfetto attaches an arrow to the preceding slice of the track, so add an empty slice first.
      tracks.add(node, 'messages', {
        ph: 'X',
        dur: 0,
        name,
        at,
        ...(text !== undefined && { args: { from: peer!, text } }),
      })
      for (const end of ends) tracks.add(node, 'messages', { ...end, name: 'message', at })
    }
    const note = NOTE_EVENT_KINDS.has(kind) ? describeEvent(event, trace, wire) : undefined
    if (note !== undefined)
      tracks.add(kind === 'drop' ? peer : node, 'notes', { ph: 'i', s: 't', name: note, at })
  }
}

/** Returns the event in which a node sent a message: the message, timer or operation that it handled at that time. */
function findSendingHandler({ id, at, node, cause }: TraceEvent, trace: Trace): number {
  if (cause === undefined) return id
  const handled = trace.get(cause)
  return handled.at === at && handled.node === node ? cause : id
}

type TrackEventInput = Omit<PerfettoEvent, 'pid' | 'tid' | 'ts' | 'cat'> & { readonly at: number }

/** Assigns Perfetto process and thread ids to events. Overlapping periods get separate threads, because slices of one thread must nest. */
class Tracks {
  readonly names: PerfettoEvent[] = []
  readonly events: PerfettoEvent[] = []
  private readonly pids: ReadonlyMap<string | undefined, number>
  /** The ids of threads that are already named. Perfetto looks up names by thread id alone, so ids are unique across processes. */
  private readonly named = new Set<number>()
  /** The ends of the last periods in the threads of a track, in ms. */
  private readonly ends = new Map<string, number[]>()

  constructor(nodes: readonly string[]) {
    this.pids = new Map([...nodes, undefined].map((node, i) => [node, i + 1]))
    for (const [node, pid] of this.pids) this.name('process_name', pid, pid, node ?? 'all nodes')
  }

  addPeriod({ node, track, from, to, ...about }: Period): void {
    const key = `${track} ${node}`
    const ends = this.ends.get(key) ?? []
    const free = ends.findIndex((end) => end <= from)
    const lane = free < 0 ? ends.length : free
    ends[lane] = to
    this.ends.set(key, ends)
    this.add(
      node,
      track,
      {
        ph: 'X',
        at: from,
        dur: toMicros(to) - toMicros(from),
        name: about.name,
        ...(about.args && { args: about.args }),
      },
      lane,
    )
  }

  add(
    node: string | undefined,
    track: Period['track'],
    { at, name, args, ...event }: TrackEventInput,
    lane = 0,
  ): void {
    const pid = this.pids.get(node)!
    const tid = pid * 10_000 + TRACKS.indexOf(track) * 1_000 + lane
    if (!this.named.has(tid)) this.name('thread_name', pid, tid, track)
    this.named.add(tid)
    this.events.push({
      name: toEventName(name),
      cat: track,
      ...event,
      pid,
      tid,
      ts: toMicros(at),
      ...(args && { args: toWellFormedArgs(args) }),
    })
  }

  private name(what: string, pid: number, tid: number, name: string): void {
    this.names.push({ ph: 'M', name: what, pid, tid, ts: 0, args: { name: toWellFormed(name) } })
  }
}

const toEventName = (name: string): string => toWellFormed(abbreviate(name, MAX_NAME_LENGTH))
const toWellFormedArgs = (args: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(args).map(([key, value]) => [key, toWellFormed(value)]))
