import { parseEdn } from './edn.js'
import { parseHistoryEvent, type HistoryEvent } from './history-event.js'
import { extractLogTimestamp } from './timestamp.js'

// Matches the logger prefix of an event in a Jepsen log. Fields are separated by tabs, or by spaces in some logs.
// Until 2016: `INFO  jepsen.util - 3 :invoke :cas [1 2]`
// Later: `2021-02-26 11:42:48,914{GMT} INFO [jepsen worker 3] jepsen.util: 3 :invoke …`, on the screen also without the time
// On the screen: `INFO [2021-02-26 11:42:48,914] jepsen worker 3 - jepsen.util 3 :invoke …`
const LOGGER_LINE_PATTERN = /\bjepsen\.(?:util|print)(?:(\s+-)|:)?\s+(.*)$/s
// Matches an event as in Jepsen's history.txt: process, type, function, then value and error. `3 :invoke :cas [1 2] :timeout`
const EVENT_PATTERN = /^(:?[\w.-]+)\s*:([\w-]+)\s+(\[[^\]]*\]|\S+)(?:\s+(.*?))?\s*$/s
const BEGINS_LIKE_EVENT =
  /^(?:\d+\s+(?::|(?:invoke|ok|fail|info)\s+:)|:nemesis\s|:?[\w.-]+\s*:(?:invoke|ok|fail|info)\s+[:[])/
/** Matches a single EDN word or a flat vector, such as `nil` or `[1 2]`, with no error text after it. */
const SIMPLE_EDN_VALUE = /^(?:[\w:-]*|\[[\w :-]*\])$/
const EVENT_TYPES = ['invoke', 'ok', 'fail', 'info']

/** Reads the log of Jepsen, or its `history.txt`, line by line. */
export class JepsenLog {
  /**
   * Whether the file's events have a logger prefix such as `INFO jepsen.util -`. The first event decides; lines of the other form are
   * skipped.
   */
  private logged: boolean | undefined
  private errorMayFollow = false

  /**
   * @returns `undefined` for a line without an operation of a client
   * @throws Error with the expected input
   */
  line(line: string): HistoryEvent | undefined {
    const logged = LOGGER_LINE_PATTERN.exec(line)
    const text = logged?.[2] ?? line
    if (!BEGINS_LIKE_EVENT.test(text)) return this.other(line)
    if ((this.logged ??= logged !== null) !== (logged !== null)) return undefined
    // The function and the value of a nemesis may be anything, and may continue on further lines.
    this.errorMayFollow = true
    if (/^:nemesis\s/.test(text)) return undefined
    const match = EVENT_PATTERN.exec(text)
    if (!match || !EVENT_TYPES.includes(match[2]))
      throw new Error(
        `expected "process :type :f value" with a type of :invoke, :ok, :fail or :info; found ${JSON.stringify(text)}`,
      )
    const { 1: process, 2: type, 3: f, 4: rest = '' } = match
    this.errorMayFollow = type === 'fail' || type === 'info'
    const { value, reason } = splitValueAndReason(rest)
    const timedOut = value === ':timed-out'
    const event = parseHistoryEvent({
      process: /^\d+$/.test(process) ? Number(process) : process,
      type,
      f: f === 'nil' || f.startsWith('[') ? parseEdn(f) : f,
      value: timedOut || value === '' ? undefined : parseEdn(value),
      time: logged === null ? undefined : extractLogTimestamp(line),
    })
    const unexplained = event?.type === 'fail' && logged?.[1] !== undefined && reason === '' && !timedOut
    return unexplained ? { ...event, unexplained } : event
  }

  /** Handles a line that is not an event. A log may contain any such lines, but `history.txt` only the continuation of a multi-line error. */
  private other(line: string): undefined {
    if (this.logged === false && !this.errorMayFollow && line.trim() !== '')
      throw new Error(`expected "process :type :f value", found ${JSON.stringify(line.slice(0, 80))}`)
  }
}

/** Separates the value, which is one EDN form, from the error that Jepsen writes after it. */
function splitValueAndReason(text: string): { value: string; reason: string } {
  const tab = text.indexOf('\t')
  if (tab !== -1) return { value: text.slice(0, tab), reason: text.slice(tab + 1).trim() }
  if (SIMPLE_EDN_VALUE.test(text)) return { value: text, reason: '' }
  let depth = 0
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]|\\.)*"|[[({]|[\])}]|\s/g)) {
    if (/^[[({]/.test(token)) depth++
    else if (/^[\])}]/.test(token)) depth--
    else if (/^\s/.test(token) && depth === 0 && !text.startsWith('#'))
      return { value: text.slice(0, index), reason: text.slice(index).trim() }
  }
  return { value: text, reason: '' }
}
