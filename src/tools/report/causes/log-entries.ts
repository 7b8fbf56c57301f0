import type { Trace, TraceEvent } from '../../../engine/trace/index.js'
import {
  isContinuation,
  isNodeWarning,
  isUnsimulatedCallLine,
  type Severity,
  getLogSeverity,
  STDERR_PREFIX,
} from '../../../engine/trace/log-level.js'
import { summarizeLogLine, formatLogPayload, findUserFrame } from '../text/log-text.js'

/** The output of one call of a logger, which may have several lines. */
export interface LogEntry {
  /** The event of its first line. */
  readonly event: TraceEvent
  /** The entry's lines joined into one, with a stack trace reduced to one frame. */
  readonly text: string
  readonly severity: Severity | undefined
}

/** The maximum number of lines of an entry that are read. */
const MAX_LINES = 60

const STACK_FRAME_PATTERN = /^\s+(?:at |\.\.\. \d+ (?:lines|more))/

/** Joins the log lines of a run to entries, such as an error with its stack. */
export class LogEntries {
  private readonly entries = new Map<number, LogEntry>()

  constructor(trace: Trace) {
    const groups: TraceEvent[][] = []
    for (const event of trace) {
      if (event.kind !== 'log') continue
      const group = groups.at(-1)
      if (group !== undefined && continuesEntry(event, group)) group.push(event)
      else groups.push([event])
    }
    for (const group of groups)
      if (![isNodeWarning, isUnsimulatedCallLine].some((is) => is(String(group[0].payload))))
        this.entries.set(group[0].id, createLogEntry(group))
  }

  /** Returns the entry that begins with an event; undefined for a later line of an entry, and for a warning of Node or of seedbed. */
  of({ id }: TraceEvent): LogEntry | undefined {
    return this.entries.get(id)
  }
}

function continuesEntry({ id, node, at, payload }: TraceEvent, lines: readonly TraceEvent[]): boolean {
  const before = lines.at(-1)!
  if (id !== before.id + 1 || node !== before.node || at !== before.at || typeof payload !== 'string')
    return false
  // Node does not indent the continuation lines of a warning.
  const isOfWarning = isNodeWarning(String(lines[0].payload)) && payload.startsWith(STDERR_PREFIX)
  return (
    isContinuation(payload) ||
    (isOfWarning && getLogSeverity(payload.slice(STDERR_PREFIX.length)) === undefined)
  )
}

function createLogEntry(events: readonly TraceEvent[]): LogEntry {
  const [first, ...later] = events.slice(0, MAX_LINES).map(({ payload }) => formatLogPayload(payload))
  const lines = later.map((line) =>
    line.startsWith(STDERR_PREFIX) ? line.slice(STDERR_PREFIX.length) : line,
  )
  // The last frame of an error is followed by the brace that opens its fields.
  const fields = lines.map((line) =>
    STACK_FRAME_PATTERN.test(line) ? (line.endsWith(' {') ? '{' : '') : line.trim(),
  )
  const place = findUserFrame(lines.join('\n'))
  const text = [summarizeLogLine(first), place, ...fields].filter(Boolean).join(' ')
  return { event: events[0], text, severity: getLogSeverity([first, ...fields].join(' ')) }
}
