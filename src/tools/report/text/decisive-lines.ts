import type { RunResult } from '../../../runs/run/index.js'
import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import { type DecisivePart, decisivePart } from '../decisive/decisive-part.js'
import { ERROR_ANSWER, sentIn } from '../decisive/subjects.js'
import { messageName } from '../messages.js'
import { brief } from '../values.js'
import { localTimes, timesUpTo } from './times.js'
import { keepingError } from './log-text.js'
import { eventLine, eventText, lineHead } from './trace-lines.js'
import { Shortener } from './shorten.js'

/** Options of `decisiveLines`. @public */
export interface DecisiveLinesOptions {
  /** The largest number of events. Default: about 16, and up to 48 if there are many faults, errors and named operations. */
  readonly most?: number
  /** The largest number of characters in a line. Default: 160. */
  readonly width?: number
}

/**
 * Returns the few events that explain a violation, one on each line: the faults of the plan, the outcomes of the operations that it names,
 * the last errors of each node, the last events of a node that has failed to act, and events with its keys, values and files. For a
 * protocol, it also says who led, and which messages were lost or late. Repeated
 * errors share a line. A long error or value continues on further lines. Returns an empty list for a run without a violation.
 *
 * @throws RangeError if the run has no trace
 *
 * @example
 * ```ts
 * import { run, variant } from 'seedbed'
 * import { decisiveLines } from 'seedbed/report'
 * import { raftKv } from 'seedbed/scenarios'
 * const result = await run(raftKv, { seed: 7, trace: true })
 * decisiveLines(result) // => []
 * ```
 * @public
 */
export function decisiveLines(result: RunResult, options: DecisiveLinesOptions = {}): string[] {
  const { most, width = 160 } = options
  const part = decisivePart(result, most === undefined ? undefined : { usual: most, most, limit: most })
  if (part === undefined) return []
  const { events, trace, wire, isNamed } = part
  const names = Math.max(
    4,
    ...events.map(({ event: { node = '', peer = '' } }) => Math.max(node.length, peer.length)),
  )
  const time = timesUpTo(events.at(-1)?.event.at ?? 0)
  const clocks = localTimes(
    trace,
    events.map(({ event }) => event),
    time,
    result,
  )
  const shortener = new Shortener(valuesIn(part), isNamed)
  return events.flatMap(({ event, also, entry, remark, change, isCourse }, i) => {
    const isLost = event.kind === 'drop'
    const to = isLost ? [event.node, ...also].join(' ') : event.node
    const others = isLost || also.length === 0 ? '' : ` (also ${also.join(' ')})`
    const end = `${clocks[i]}${others}${remark === undefined ? '' : ` (${remark})`}`
    const available = width - end.length
    let needsMoreLines = false
    const show = (value: unknown, most: number): string => {
      const fitting = Math.min(most, available - names - PREFIX_WIDTH)
      const shown = shortener.show(value, fitting, EXTRA, !isCourse)
      needsMoreLines ||= shown.length > fitting
      return shown
    }
    const text =
      entry === undefined
        ? (eventText(event, trace, wire, { to, show, change }) ?? bareText(event, trace))
        : `log ${entry.text}`
    const head = lineHead(event, { time, names, width })
    if (needsMoreLines) return wrapped(head, `${text}${end}`, width)
    const isError =
      event.kind === 'exit' || ERROR_ANSWER.test(wire.textOf(event) ?? '') || entry?.severity !== undefined
    if (isError || (remark !== undefined && available - head.length < Math.min(text.length, NARROWEST)))
      return wrapped(head, `${keepingError(text, isError ? LONGEST_ERROR : NARROWEST)}${end}`, width)
    return `${eventLine(event, text, { time, names, width: available })}${end}`
  })
}

/** Returns the values that the lines show. Only `eventText` knows which part of an event that is. */
function valuesIn({ events, trace, wire }: DecisivePart): unknown[] {
  const values: unknown[] = []
  const show = (value: unknown): string => {
    values.push(value)
    return ''
  }
  for (const { event, change } of events) eventText(event, trace, wire, { change, show })
  return values
}

/** The number of characters by which the important fields of a value may exceed its line. */
const EXTRA = 80
/** The largest number of characters of an error. */
const LONGEST_ERROR = 240
/** The smallest number of characters of an event beside a remark. */
const NARROWEST = 80

/** Describes a message without content for a program, which a plan has lost or delayed. */
function bareText(event: TraceEvent, trace: Trace): string {
  const { kind, node, peer, payload } = event
  if (kind === 'deliver') return `← ${peer}  ${messageName(payload)}`
  return kind === 'drop' ? `→ ${node}  ${messageName(sentIn(event, trace))}, lost: ${String(payload)}` : kind
}

/** Breaks a text into lines, between words or fields if possible. Further lines are indented. */
function wrapped(head: string, text: string, width: number): string[] {
  const lines: string[] = []
  let [margin, rest] = [head, text]
  for (
    let available = width - margin.length;
    rest.length > available && available > 0;
    available = width - margin.length
  ) {
    const gap = Math.max(rest.lastIndexOf(' ', available), rest.lastIndexOf(',"', available - 1) + 1)
    const end = gap > available / 2 ? gap : available
    lines.push(`${margin}${rest.slice(0, end)}`)
    ;[margin, rest] = [' '.repeat(head.length + 2), rest.slice(end).trimStart()]
  }
  return [...lines, brief(`${margin}${rest}`, width)]
}

/** The number of characters in a line for the time and the kind of the event, in addition to names and values. */
const PREFIX_WIDTH = 36
