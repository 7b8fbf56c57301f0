import { PREVIOUS_VALUE_KEY } from '../../../engine/kernel/shown-as.js'
import { describeCall } from '../../../checks/check/model.js'
import { describeEffect, describeFault, type Fault } from '../../../engine/faults/index.js'
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { abbreviate } from '../values.js'
import { describeLoss, findLostWrites } from '../causes/write-text.js'
import {
  isCorrupted,
  isSocketMessage,
  getMessageContent,
  getMessageName,
  findSentPayload,
  stripHtml,
} from '../messages.js'
import { truncateKeepingError, summarizeLogLine, formatLogPayload } from './log-text.js'
import { createTimeFormatter } from './times.js'
import { decodeTraffic, type DecodedTraffic } from '../trace-reader.js'
import { getStorageLabel } from '../../../engine/kernel/storage-event.js'
import { isZeroDelayTimer } from '../timer-names.js'
import { concealData } from '../../../runs/secrets/conceal.js'

/** The layout of the lines in one list. */
interface Layout {
  /** Formats a time of the run, in ms. */
  readonly time: (at: number) => string
  /** The width of the column for names of nodes, in characters. */
  readonly names: number
  /** The maximum number of characters in a line. */
  readonly width: number
}

/** Returns a line with the time of an event, its node, and its description. */
export function formatEventLine(event: TraceEvent, text: string, layout: Layout): string {
  const head = formatLinePrefix(event, layout)
  const fitted = event.kind === 'log' ? truncateKeepingError(text, layout.width - head.length) : text
  return abbreviate(`${head}${fitted}`, layout.width)
}

/** Returns the beginning of a line: the time of an event and its node. */
export function formatLinePrefix({ at, kind, node, peer }: TraceEvent, layout: Layout): string {
  const who = (kind === 'drop' ? peer : node) ?? ''
  return `${layout.time(at)}  ${who.padEnd(layout.names)} `
}

/** Options for describing an event. */
interface EventTextOptions {
  /** Formats a value within a number of characters. */
  readonly show?: (value: unknown, most: number) => string
  /** The maximum number of lost writes that are listed. */
  readonly maxLost?: number
}

type ValueFormatter = NonNullable<EventTextOptions['show']>

/** Describes an event; returns undefined if another event already describes it. A lost message belongs to its sender. */
export function describeEvent(
  event: TraceEvent,
  trace: Trace,
  wire: DecodedTraffic,
  { show = abbreviate, maxLost = 4 }: EventTextOptions = {},
): string | undefined {
  const { kind, payload, peer } = event
  const loss = (): string => describeLoss(findLostWrites(event, trace), (value) => show(value, 100), maxLost)
  switch (kind) {
    case 'deliver': {
      const text = describeMessageEvent(event, trace, wire, show)
      return text && `← ${peer}  ${text}`
    }
    case 'drop': {
      const text = describeMessageEvent(event, trace, wire, show)
      return text && `→ ${event.node}  ${text}, ${describeDrop(event)}`
    }
    case 'timeout':
      return isZeroDelayTimer(payload) ? undefined : (getStorageLabel(payload) ?? `timer ${String(payload)}`)
    case 'invoke':
      return `asks: ${describeCall(payload, undefined)}`
    case 'complete': {
      const { outcome, output } = payload as { outcome: string; output?: unknown }
      return `got ${outcome}${output === undefined ? '' : `: ${formatOutput(outcome, output)}`}`
    }
    case 'note': {
      const { kind: name, data } = payload as { kind: string; data?: unknown }
      // Skip RabbitMQ's notes, which duplicate the messages on the connection.
      if (name.startsWith('seedbed/rabbitmq-')) return undefined
      if (name === 'postgres/committed' || name === 'mysql/committed')
        return `committed a transaction of ${(data as { by: string }).by}`
      if (name === 'mongodb/committed') return (data as { changes: readonly string[] }).changes.join(', ')
      return `note ${name}${data === undefined ? '' : ` ${show(data, 120)}`}`
    }
    case 'log':
      return `log ${summarizeLogLine(formatLogPayload(payload))}`
    case 'fault': {
      const { ended } = payload as { ended?: Fault }
      return ended === undefined
        ? describeFaultEvent(payload as Fault) + loss()
        : `fault ended: ${describeEffect(ended)}`
    }
    case 'start':
      return payload === 1 ? 'started' : 'restarted'
    case 'crash':
      return `crashed${loss()}`
    case 'exit':
      return `stopped: ${String(payload)}${payload === 'killed by SIGTERM' ? ', for which it has no handler' : ''}${loss()}`
    case 'pause':
      return 'paused'
    case 'resume':
      return payload ? 'stays paused by another fault' : 'goes on'
    case 'write':
      return describeWrite(payload, show)
    case 'flush':
      return 'flushed'
    // Commands other than SIGTERM are already described by their fault event.
    case 'operate':
      return (payload as { readonly command: string }).command === 'SIGTERM' ? 'got SIGTERM' : undefined
    case 'send':
    case 'wake':
      return undefined
  }
}

/** Says that a message was lost, and why. */
export const describeDrop = ({ payload }: TraceEvent, when = ''): string =>
  payload === 'lost' ? `lost${when}` : `lost${when}: ${String(payload)}`

/** The maximum number of characters of an output that reports an error. */
const MAX_ERROR_LENGTH = 120

/** Formats the output of an operation. An error gets more space than a result. */
function formatOutput(outcome: string, output: unknown): string {
  const { status, body } = (output ?? {}) as { readonly status?: unknown; readonly body?: unknown }
  if (typeof status === 'number' && status >= 400 && typeof body === 'string')
    return `status ${status}${body === '' ? '' : `, ${truncateKeepingError(stripHtml(body), MAX_ERROR_LENGTH)}`}`
  if (outcome !== 'ok' && typeof output === 'string')
    return truncateKeepingError(stripHtml(output), MAX_ERROR_LENGTH)
  return abbreviate(output)
}

interface Write {
  readonly operation: string
  readonly file: string
  readonly payload?: unknown
}

function describeWrite({ operation, file, payload }: Write, show: ValueFormatter): string {
  if (Array.isArray(payload) && PREVIOUS_VALUE_KEY in payload)
    return `${operation} ${file} ${show([payload[0]], 120)}`
  const how = operation === 'append' ? 'wrote to' : operation
  return `${how} ${file}${payload === undefined ? '' : ` ${show(payload, 120)}`}`
}

/** Describes an injected fault. @param end - the time at which all faults end, in ms */
export function describeFaultEvent(fault: Fault, end = Infinity): string {
  if (fault.fault === 'operate') return describeEffect(fault)
  const shortened = fault.until === undefined ? fault : { ...fault, until: Math.min(fault.until, end) }
  return describeFault(shortened).replace(/^at \S+ ms/, 'fault:')
}

/** Describes a message that arrived or was lost; returns undefined for data that a later message completes. */
export function describeMessageEvent(
  event: TraceEvent,
  trace: Trace,
  wire: DecodedTraffic,
  show: ValueFormatter = abbreviate,
): string | undefined {
  const text = wire.textOf(event)
  if (text !== undefined) return text
  const sent = findSentPayload(event, trace)
  if (event.kind === 'deliver')
    return isSocketMessage(event.payload) ? undefined : describeReceivedMessage(event, trace, show)
  return isSocketMessage(sent) ? undefined : formatMessage(sent, show, 60)
}

/** Describes a message as it arrived, and whether a fault has changed it. */
function describeReceivedMessage(event: TraceEvent, trace: Trace, show: ValueFormatter): string {
  const text = formatMessage(event.payload, show)
  return isCorrupted(event, trace)
    ? `${text}, corrupted: sent as ${formatMessage(findSentPayload(event, trace), show, 120)}`
    : text
}

function formatMessage(payload: unknown, show: ValueFormatter, most = 400): string {
  const content = getMessageContent(payload)
  return content === undefined ? getMessageName(payload) : `${getMessageName(payload)} ${show(content, most)}`
}

/** Options of `traceLines`. @public */
export interface TraceLinesOptions {
  /** The number of events before the end, or before `until`. Default: 60. */
  readonly last?: number
  /** The time of the last event, in ms. Default: the end of the run. */
  readonly until?: number
  /** The maximum number of characters in a line. Default: 160. */
  readonly width?: number
}

/**
 * Returns the last events of a run as text, one on each line: messages with their senders and receivers, timeouts, client operations,
 * faults, notes and log lines. A message is listed once, when it arrives.
 *
 * @throws RangeError if the run has no trace
 *
 * @example
 * ```ts
 * import { run } from 'seedbed'
 * import { traceLines } from 'seedbed/report'
 * import { shop } from 'seedbed/scenarios'
 * const { trace } = await run(shop, { seed: 7, trace: true })
 * traceLines(trace, { last: 20 }).length // => 20
 * ```
 * @public
 */
export function traceLines(trace: Trace | null, options: TraceLinesOptions = {}): string[] {
  if (trace === null)
    throw new RangeError('the events of a run need its trace: run(scenario, { seed, trace: true })')
  const wire = decodeTraffic(trace)
  return formatLastEvents(trace, options, (event) => describeEvent(event, trace, wire))
}

/** Returns the lines that processes wrote with `env.log`. The options are those of `traceLines`. @public */
export function logLines(trace: Trace, options: TraceLinesOptions = {}): string[] {
  return formatLastEvents(trace, options, ({ kind, payload }) =>
    kind === 'log' ? formatLogPayload(payload) : undefined,
  )
}

function formatLastEvents(
  trace: Trace,
  { last = 60, until = Infinity, width = 160 }: TraceLinesOptions,
  textOf: (event: TraceEvent) => string | undefined,
): string[] {
  const found: { readonly event: TraceEvent; readonly text: string }[] = []
  for (let id = trace.length - 1; id >= 0 && found.length < last; id--) {
    const event = trace.get(id)
    if (event.at > until) continue
    const text = textOf(event)
    if (text !== undefined) found.push({ event, text })
  }
  const time = createTimeFormatter(found[0]?.event.at ?? 0)
  const names = found.reduce((most, { event: { node = '' } }) => Math.max(most, node.length), 4)
  return concealData(
    found.reverse().map(({ event, text }) => formatEventLine(event, text, { time, names, width })),
  )
}
