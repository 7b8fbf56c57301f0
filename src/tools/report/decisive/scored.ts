import type { TraceEvent } from '../../../engine/trace/index.js'
import type { LogEntry } from './log-entries.js'
import type { Origins } from './origins.js'
import { dataOf, rarity, type RatedEvent } from './subjects.js'
import { turningPoints } from './turning-points.js'

/** An event that helps to explain a violation. */
export interface Decisive {
  readonly event: TraceEvent
  /** Other nodes with the same event at that time, for example after a broadcast. */
  readonly also: readonly string[]
  /** The log entry that begins with the event. It may have several lines in the trace. */
  readonly entry?: LogEntry
  /** A fact that the event alone does not show, such as the number of its repetitions. */
  readonly remark?: string
  /** For a write that replaces a file: the difference from its former content. */
  readonly change?: string
  /** Whether it is shown for the course of a protocol's run. The numbers of a message then matter more than the names in it. */
  readonly isCourse?: true
  /** Whether it is shown as one of the last events of a node. It may then be much later than the cause of the violation. */
  readonly isLast?: true
}

/** An event that may be selected. */
export interface Candidate extends Decisive {
  /** A text that is equal for similar events: their kind, and the name of the message, note or file. */
  readonly name: string
  /** A text that is equal for events that differ only in numbers. */
  readonly text: string
  readonly score: number
  /** Whether it contains names from the violation, or is a change that follows from a named request. Its repetition may then be the bug. */
  readonly isNamed: boolean
}

/** The basic score of each kind of event. Events of other kinds are described by these events. */
export const KINDS: Partial<Record<TraceEvent['kind'], number>> = {
  exit: 3.5,
  crash: 3.5,
  fault: 3.5,
  operate: 3,
  pause: 3,
  log: 3,
  start: 2.5,
  note: 2.2,
  drop: 2.2,
  resume: 2,
  write: 1.6,
  deliver: 1.2,
  invoke: 0.5,
  complete: 0.5,
  timeout: 0,
}
/** The additional score for changes and losses that follow from a named request. */
const CONSEQUENCE_BONUS: Partial<Record<TraceEvent['kind'], number>> = { drop: 1, write: 0.8, note: 0.5 }
/** Messages with little information: the start of a transaction or a session, and the end of a connection. */
export const MINOR =
  /^(?:deliver|drop) (?:BEGIN|START TRANSACTION|OK|ApiVersions)\b|^drop closes the connection/
export const CONNECTION_END = /^deliver (?:closes the connection|connection reset)/
/** Kinds of events that affect whole nodes, independent of requests. */
const GENERAL = new Set<TraceEvent['kind']>(['crash', 'exit', 'start', 'fault', 'operate', 'pause', 'resume'])

/** Notes about leaders, on which many answers depend. */
const LEADERSHIP = /^note \S*(?:leader|leads|primary|elected|takes-over)\b/
const LEADS = 2.5

/** The additional score of a note in which a state changes, or which is the first rejection after such a change. */
const TURNING = { state: 3, rejection: 2 }
/** The additional score of the last effect of a request without an answer. */
const STUCK = 3
/** The deduction for a note of another kind than those that the violation mentions. */
const OTHER_KIND_PENALTY = 8
/** The deduction for a note that contains only numbers, if the violation mentions no kind of note. */
const NUMBERS_ONLY_PENALTY = 1.5

/** The additional score of an answer that reports an error. */
const ERROR = 2

/** The circumstances of a violation. */
export interface Circumstances {
  /** The nodes that the violation names. */
  readonly nodes: ReadonlySet<string>
  /** The node that violated the property. */
  readonly node: string | undefined
  /** The times that the violation names, rounded to ms. */
  readonly times: ReadonlySet<number>
  /** The kinds of notes that the violation mentions. */
  readonly topic: ReadonlySet<string>
  /** The time of the violation, ms; absent if it can only be derived from the names. */
  readonly moment: number | undefined
}

/** Rates how much each event helps to explain a violation. */
export function scored(rated: readonly RatedEvent[], origins: Origins, about: Circumstances): Candidate[] {
  const { nodes, times, topic } = about
  const turns = turningPoints(rated)
  const names = counted(rated.map(({ name }) => name))
  const texts = counted(rated.map(({ text }) => text))
  const strongest = rated.reduce((most, { strong }) => Math.max(most, strong), 0)
  const end = rated.at(-1)?.event.at ?? 0
  // If the violation is a missing event, the relevant time is the last event that mentions its names.
  const lastMentionAt = lastMention(rated)?.at
  // A violation without any searchable name may depend on any event. Events near the last fault count most.
  const isVague = strongest === 0 && nodes.size === 0
  const lastFault = rated.findLast(({ event: { kind } }) => kind === 'crash' || kind === 'fault')?.event.at
  const moment = about.moment ?? (isVague ? lastFault : lastMentionAt) ?? end

  const nearness = ({ node = '', peer = '' }: TraceEvent, also: readonly string[]): number => {
    if (node === about.node) return 1.5
    if (nodes.has(node) || also.some((other) => nodes.has(other))) return 0.8
    return nodes.has(peer) ? 0.4 : 0
  }
  /** Returns the deduction for an event that neither follows from a named request nor contains a name. */
  const distance = ({ kind, node = '' }: TraceEvent): number => {
    if (node === about.node) return 1
    return (nodes.has(node) || origins.served.has(node)) && kind !== 'deliver' ? 1.5 : 3
  }

  /** Returns the deduction for a routine note of a service. */
  const routine = ({ event, name, strong }: RatedEvent): number => {
    if (
      event.kind !== 'note' ||
      strong >= 1 ||
      turns.has(event) ||
      origins.isStuck(event) ||
      LEADERSHIP.test(name)
    )
      return 0
    if (topic.size > 0) return topic.has(name) ? 0 : OTHER_KIND_PENALTY
    const values = Object.values(dataOf(event) ?? {})
    return values.length > 0 && values.every((value) => typeof value === 'number') ? NUMBERS_ONLY_PENALTY : 0
  }

  return rated.map((one) => {
    const { event, also, name, text, strong, weak } = one
    const { kind, at } = event
    const role = origins.roleOf(event)
    const turn = turns.get(event)
    const kept = {
      event,
      also,
      name,
      text,
      isNamed:
        turn !== undefined ||
        (topic.has(name) && (strongest === 0 || strong > 0)) ||
        (strong > 1 && kind !== 'drop') ||
        (isChange(event) && role >= 2),
    }
    if (!isVague && strong < 1 && origins.isOfOthers(event)) return { ...kept, score: 0 }
    const leads = LEADERSHIP.test(name)
    const isForeign = !isVague && role === 0 && strong === 0 && !GENERAL.has(kind) && !leads
    const score =
      KINDS[kind]! +
      (leads ? LEADS : 0) +
      (turn === undefined ? 0 : TURNING[turn]) -
      routine(one) +
      (origins.isStuck(event) ? STUCK : 0) +
      (one.reportsError ? ERROR : 0) +
      role +
      1.4 * Math.min(strong, 5) +
      Math.min(weak, 1.5) +
      nearness(event, also) +
      rarity(names.get(name)!, rated.length) +
      rarity(texts.get(text)!, rated.length) +
      1.5 * (1 - Math.log1p(Math.abs(at - moment)) / Math.log1p(end + 1)) +
      (times.has(Math.round(at)) || times.has(Math.floor(at)) ? 2 : 0) +
      (role > 0 ? (CONSEQUENCE_BONUS[kind] ?? 0) : 0) -
      (kind === 'fault' && !hasBegun(event) ? 2.5 : 0) -
      (MINOR.test(text) ? 3 : CONNECTION_END.test(text) ? 1 : 0) -
      (isForeign ? distance(event) : 0)
    return { ...kept, score }
  })
}

/** Returns the last event that contains the most specific names from the violation. */
export function lastMention(rated: readonly RatedEvent[]): TraceEvent | undefined {
  const strongest = rated.reduce((most, { strong }) => Math.max(most, strong), 0)
  return rated.findLast(({ strong }) => strong > 0 && strong >= strongest * 0.7)?.event
}

/** Returns whether an event is the beginning of a fault, or a crash. */
const hasBegun = ({ kind, payload }: TraceEvent): boolean =>
  kind === 'crash' ||
  kind === 'pause' ||
  (kind === 'fault' && (payload as { ended?: unknown }).ended === undefined)

/** Returns whether an event changes the stored data of a node. */
const isChange = ({ kind, payload }: TraceEvent): boolean =>
  kind === 'write' ||
  (kind === 'note' && /^(postgres|mysql|mongodb)\/committed$/.test((payload as { kind: string }).kind))

function counted(texts: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1)
  return counts
}
