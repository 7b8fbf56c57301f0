import { normalizeLogLine } from '../../../engine/trace/log-level.js'
import { grouped } from '../values.js'
import { type Change, isRecord } from './changes.js'
import type { Message, TraceStep } from './steps.js'
import { getTimerName } from '../../../engine/kernel/storage-event.js'

/** The smallest number of comparisons, and the share of them that must agree, for a statement about a field. */
const FEWEST = 3
const MAX_OF = 0.7
/** The number of characters by which the requests of programs are compared. */
const OF_NAME = 80

/** Returns a function that recognises changes of clock fields: numbers that grow as time passes, such as a deadline or the time of a heartbeat. */
export function clockFields(steps: readonly TraceStep[]): (change: Change) => boolean {
  const last = new Map<string, { readonly at: number; readonly value: number }>()
  const votes = new Map<string, boolean[]>()
  for (const { event, changes } of steps)
    for (const { path, to } of changes) {
      if (typeof to !== 'number') continue
      const before = last.get(`${event.node} ${path}`)
      last.set(`${event.node} ${path}`, { at: event.at, value: to })
      const passed = event.at - (before?.at ?? Infinity)
      if (before === undefined || passed < 2) continue
      const own = votes.get(normalizeLogLine(path)) ?? []
      own.push(Math.abs(to - before.value - passed) <= passed / 2)
      votes.set(normalizeLogLine(path), own)
    }
  const clocks = new Set([...votes].flatMap(([path, own]) => (isMostly(own) ? [path] : [])))
  return ({ path, to }) => typeof to === 'number' && clocks.has(normalizeLogLine(path))
}

const isMostly = (votes: readonly boolean[]): boolean =>
  votes.length >= FEWEST && votes.filter(Boolean).length >= MAX_OF * votes.length

/** Returns the kind of a message. The texts of a program that differ only in numbers have one kind. */
export function kindOf({ name, content, isOfProgram }: Message): string {
  if (isOfProgram) return normalizeLogLine(name).slice(0, OF_NAME)
  return (isNameless(name) ? findType([content].flat()) : undefined) ?? name
}

/** The usual names of the field with the type of a message, the most reliable first. */
const TYPE_FIELDS = [
  /^(?:type|kind|f|op|method|action)$/,
  /^(?:topic|subject|event|cmd|rpc|tag|t|(?:msg|message|rpc|event)?_?type)$/i,
]

/** Returns the outermost type, which may be within an envelope. Lists are skipped, because their types are those of entries. */
function findType(level: readonly unknown[]): string | undefined {
  const fields = level.filter(isRecord).flatMap((record) => Object.entries(record))
  if (fields.length === 0) return undefined
  const words = fields.filter(
    ([, value]) => typeof value === 'string' && /^[a-z][\w./:-]{0,31}$/i.test(value),
  )
  const [type] = TYPE_FIELDS.flatMap((names) => words.filter(([name]) => names.test(name)))
  return type ? String(type[1]) : findType(fields.map(([, value]) => value))
}

export const isNameless = (name: string): boolean => name === 'message' || name === 'request'

/** Returns a text that is equal for steps that begin in the same way. */
export function triggerOf({ event: { kind, payload }, received }: TraceStep): string {
  if (received !== undefined) return kindOf(received)
  return kind === 'timeout' ? `timer ${normalizeLogLine(getTimerName(payload))}` : kind
}

/** The number of first requests on a connection that may belong to its greeting. */
const OF_GREETING = 4

/** Finds the requests with which programs begin their connections: the same requests and answers have begun another one, outside of any operation. */
export function greetingsIn(steps: readonly TraceStep[]): Set<TraceStep> {
  const requests = steps.filter(({ received }) => received?.isOfProgram && !received.isAnswer)
  const first = [...grouped(requests, ({ received }) => received!.connection).values()].flatMap((own) =>
    own.slice(0, OF_GREETING),
  )
  // Several requests may arrive in one step.
  const partsOf = ({ event, received, sent }: TraceStep): string[] =>
    [received!, ...sent].flatMap(({ name }) =>
      name.split('; ').map((part) => `${event.node} ${normalizeLogLine(part).slice(0, OF_NAME)}`),
    )
  const connections = new Map<string, Set<string | undefined>>()
  for (const step of first.filter(({ operation }) => operation === undefined))
    for (const part of partsOf(step))
      connections.set(part, (connections.get(part) ?? new Set()).add(step.received!.connection))
  const isKnown = (step: TraceStep): boolean =>
    partsOf(step).every((part) =>
      [...(connections.get(part) ?? [])].some((other) => other !== step.received!.connection),
    )
  return new Set(first.filter((step) => step.results.length === 0 && isKnown(step)))
}
