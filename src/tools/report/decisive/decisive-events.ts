import type { Violation } from '../../../checks/check/index.js'
import type { Operation } from '../../../checks/history/index.js'
import type { Plan } from '../../../runs/run/index.js'
import type { Trace } from '../../../engine/trace/index.js'
import { stallOf } from '../html/stall.js'
import { namedOperations, nodeOf } from '../html/story-events.js'
import { isOfConnection } from '../messages.js'
import type { Wire } from '../wire/wire.js'
import { conversation, wholeIfShort } from './short-runs.js'
import { endings, lastWords, restartAfter } from './endings.js'
import { type ErrorLines, errorLines } from './error-lines.js'
import { internalEvents } from './internal-events.js'
import { isOmission, lastEvents } from './last-events.js'
import { LogEntries } from './log-entries.js'
import { Origins } from './origins.js'
import { faultsIn, isShrunk, planFaults } from './plan-faults.js'
import { ProtocolRun, speaksProtocol } from './protocol-run.js'
import { type Candidate, type Decisive, KINDS, lastMention, scored } from './scored.js'
import { type EventLimits, select } from './select.js'
import {
  Contents,
  nodesIn,
  rateEvents,
  type Subject,
  subjectsIn,
  subjectsOf,
  timesIn,
  topicOf,
} from './subjects.js'

/** The parts of a run's result that are needed in addition to its trace. */
interface Run {
  readonly history: readonly Operation[]
  readonly plan?: Plan
  readonly virtualMs?: number
  /** The whole trace, if the events come from an excerpt. */
  readonly trace?: Trace | null
}

/** The number of named operations' events that take precedence over errors, if the list is too short for both. */
const FIRST_OUTCOMES = 4
/** The number of last events that are shown if nothing else explains a violation. */
const LAST_RESORT = 8

/**
 * Chooses the events that explain a violation, in the order of time. It always selects the faults of the plan, the outcomes of the operations
 * that the violation names, the last errors of each node, the ends of processes, and the last events of a node that has failed to act. It adds
 * events that mention the same keys, values and files, and the causes of these events. For a protocol, it adds the course of the run.
 */
export function decisiveEvents(
  trace: Trace,
  { history, plan, virtualMs, trace: whole }: Run,
  violation: Violation,
  wire: Wire,
  limits: EventLimits,
): readonly Decisive[] {
  const operations = operationsOf(history, violation)
  const subjects = subjectsAbout(trace, history, violation)
  const until = untilOf(trace, violation, judged(history, violation))
  const origins = new Origins(trace, wire, violation)
  const logs = new LogEntries(trace)
  const contents = new Contents(trace, wire, logs)
  const clients = clientsIn(trace, history)
  const isInternal = internalEvents(trace, clients)
  const rated = rateEvents(
    trace,
    contents,
    subjects,
    (event) =>
      !origins.isLater(event) && event.at <= until && KINDS[event.kind] !== undefined && !isInternal(event),
  )
  const hasPrograms = hasConnections(trace)
  const names = subjects.filter(({ isName, isField }) => isName && !isField)
  const isVague = hasPrograms || (names.length === 0 && isOmission(violation, []))
  origins.name(operations, rated, violation.at === undefined && isVague ? allIfFew(history, plan) : [])
  const nodes = nodesIn(violation, new Set(trace.nodeIds()))
  const moment = violation.at ?? stallOf(violation)?.from
  const candidates = scored(rated, origins, {
    nodes,
    node: violation.node,
    topic: topicOf(violation, rated),
    times: timesIn(violation, operations),
    moment,
  })

  const caused = moment ?? Math.min(until, lastMention(rated)?.at ?? Infinity)
  const faults = planFaults(trace, plan ?? {}, caused)
  const all = violation.at === undefined ? conversation(trace, clients) : undefined
  if (all !== undefined && faults.length + all.length <= limits.limit) {
    const listed = new Set(faults.map(({ event }) => event.id))
    return [...faults, ...all.filter(({ event }) => !listed.has(event.id))].sort(
      (a, b) => a.event.id - b.event.id,
    )
  }
  const errors = errorLines(logs.all, {
    isRelated: ({ event, text }) =>
      origins.roleOf(event) >= 2 || names.some(({ pattern }) => pattern.test(text)),
    until,
    faults: faults.map(({ event }) => event),
  })
  const last = lastEvents(trace, contents, {
    violation,
    named: nodes,
    served: origins.served,
    isInternal,
    hasPrograms,
    end: violation.at === undefined ? virtualMs : undefined,
    clients,
    failing: new Set(errors.required.map(({ event }) => event.node)),
    holder: lastMention(rated.filter(({ event }) => !clients.has(event.node ?? '')))?.node,
    operations: judged(history, violation),
  })
  const involved = new Set([...nodes, ...origins.served, ...last.map(({ event }) => event.node)])
  const ended = endings(trace, until, caused, (node) => involved.has(node))
  const outcomes = candidates
    .filter(({ event }) => origins.isOutcome(event))
    .slice(-limits.most)
    .reverse()
  const { milestones } = whole ?? trace
  const course = speaksProtocol(trace, clients, milestones)
    ? new ProtocolRun(trace, milestones, plan, until)
    : undefined
  const required = [
    ...faults,
    ...outcomes.slice(0, FIRST_OUTCOMES),
    ...errors.required,
    ...last.map((one) => asErrorLine(one, errors)),
    ...ended,
    ...ended.flatMap(({ event }) => lastWords(event, logs.all)).map((one) => asErrorLine(one, errors)),
    ...outcomes.slice(FIRST_OUTCOMES),
    ...ended.flatMap(({ event }) => restartAfter(event, trace, until)),
  ]
  const shown = new Set(required.map(({ event }) => event.id))
  required.push(
    ...(course?.required(violation, faults, clients) ?? []).filter(({ event }) => !shown.has(event.id)),
  )
  const relevant = candidates.filter(({ event }) => course?.changesNothing(event) !== true)
  const selected = select(required, withFoldedErrors(relevant, errors), nodes, limits)
  const isMinimal = !hasPrograms && isShrunk(plan ?? {})
  const chosen = isMinimal ? wholeIfShort(selected, withFoldedErrors(candidates, errors), limits) : selected
  const events = chosen.length > 0 ? chosen : lastResort(trace, contents).slice(-limits.limit)
  const namesValues =
    stallOf(violation) === undefined &&
    (judged(history, violation).length > 0 || /["{]/.test(violation.message))
  return events.map((one) => {
    const entry = logs.of(one.event)
    return entry === undefined ? (course?.explained(one, namesValues) ?? one) : { ...one, entry }
  })
}

function hasConnections(trace: Trace): boolean {
  for (const { kind, payload } of trace) if (kind === 'send' && isOfConnection(payload)) return true
  return false
}

/** Returns the clients of a run, also those whose operations were all removed by shrinking. */
function clientsIn(trace: Trace, history: readonly Operation[]): ReadonlySet<string> {
  const asking = history.map(({ process }) => nodeOf(process))
  return new Set([...asking, ...trace.nodeIds().filter((id) => /^c\d+$/.test(id))])
}

/** Returns the operations of a plan that has only a few, as a shrunk plan does. Later operations belong to the fair phase. */
function allIfFew(history: readonly Operation[], plan: Plan | undefined): readonly Operation[] {
  const planned =
    history.length > 10 * MOST_OPERATIONS_FOR_FIRST ? Infinity : (plan?.operations.length ?? history.length)
  return planned <= MOST_OPERATIONS_FOR_FIRST ? history.slice(0, planned) : []
}

/** Returns the line that stands for an event and its repetitions, if the event is an error. */
function asErrorLine(one: Decisive, { lineFor }: ErrorLines): Decisive {
  const line = lineFor.get(one.event.id)
  return line?.remark === undefined ? one : line
}

/** Replaces the errors among the candidates by the lines that stand for them. */
function withFoldedErrors(candidates: readonly Candidate[], { lineFor }: ErrorLines): Candidate[] {
  return candidates.flatMap((one) => {
    const line = lineFor.get(one.event.id) ?? one
    return line.event.id === one.event.id ? [{ ...one, ...line }] : []
  })
}

/** Returns the last events of a run that can be described. */
function lastResort(trace: Trace, contents: Contents): Decisive[] {
  const found: Decisive[] = []
  for (let id = trace.length - 1; id >= 0 && found.length < LAST_RESORT; id--) {
    const event = trace.get(id)
    const isListed =
      event.kind === 'start' || (KINDS[event.kind] !== undefined && contents.of(event) !== undefined)
    if (isListed) found.unshift({ event, also: [] })
  }
  return found
}

/** Returns the names in a violation and its operations: keys, values, files and numbers. */
export function subjectsAbout(
  trace: Trace,
  history: readonly Operation[],
  violation: Violation,
): readonly Subject[] {
  const known = new Set(trace.nodeIds())
  const values = operationsOf(history, violation).flatMap((operation): unknown[] => [
    operation.input as unknown,
    (operation as { output?: unknown }).output,
  ])
  return [...subjectsOf(violation, known), ...subjectsIn(values)]
}

function operationsOf(history: readonly Operation[], violation: Violation): readonly Operation[] {
  const named = judged(history, violation)
  return named.length > 0 ? named : firstOfClients(history, violation)
}

const judged = (history: readonly Operation[], violation: Violation): readonly Operation[] => [
  ...namedOperations(history, violation),
  ...unanswered(history, violation),
]

/** The largest number of operations of a client for which the first one is assumed to be meant. */
const MOST_OPERATIONS_FOR_FIRST = 3

/** Returns the first operation of each client that the sentence names. A shrunk plan keeps only the relevant operations. */
function firstOfClients(history: readonly Operation[], { message }: Violation): readonly Operation[] {
  const words = new Set(message.match(/[\w-]+/g))
  const clients = [...new Set(history.map(({ process }) => nodeOf(process)))].filter((id) => words.has(id))
  return clients.flatMap((id) => {
    const own = history.filter(({ process }) => nodeOf(process) === id)
    return own.length <= MOST_OPERATIONS_FOR_FIRST ? own.slice(0, 1) : []
  })
}

/** Returns the first request of an unanswered client, if the system did not recover. Its later requests end in the same way. */
function unanswered(history: readonly Operation[], violation: Violation): readonly Operation[] {
  const stall = stallOf(violation)
  if (stall === undefined) return []
  const asked = history.filter(
    ({ process, invoked, completed = Infinity }) =>
      nodeOf(process) === stall.waiting[0] && completed >= stall.from && invoked <= stall.until,
  )
  const first = asked.find(({ invoked }) => invoked >= stall.from) ?? asked[0]
  return first === undefined ? [] : [first]
}

/** The largest number of faults in a plan that is assumed to need all of them to fail. */
const FEW_FAULTS = 4

/**
 * Returns the time after which events are unlikely to have caused a violation, ms: its own time, or the end of the operations that it names.
 * If the effect of an operation is missing, or a later fault is needed, all events count.
 */
function untilOf(trace: Trace, violation: Violation, operations: readonly Operation[]): number {
  if (violation.at !== undefined) return violation.at
  if (operations.length === 0) return Infinity
  const end = operations.reduce((latest, { completed = Infinity }) => Math.max(latest, completed), 0)
  if (stallOf(violation) !== undefined) return end
  const faults = faultsIn(trace)
  const isNeeded = faults.length <= FEW_FAULTS && faults.some(({ event }) => event.at > end)
  return isNeeded || (operations.length === 1 && isOmission(violation, operations)) ? Infinity : end
}
