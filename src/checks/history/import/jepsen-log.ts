import { parseEdn } from './edn.js'
import { parseHistoryEvent, type HistoryEvent } from './history-event.js'
import { extractLogTimestamp } from './timestamp.js'

// INFO  jepsen.util - 3	:invoke	:cas	[1 2]                                       until 2016; spaces in some logs
// 2021-02-26 11:42:48,914{GMT}	INFO	[jepsen worker 3] jepsen.util: 3	:invoke …    jepsen.log, without the time on screen
const LOGGER_LINE_PATTERN = /\bjepsen\.(?:util|print)(?:(\s+-)|:)\s+(.*)$/s
// 3	:invoke	:cas	[1 2]	:timeout                                                     history.txt
const EVENT_PATTERN = /^(\d+|:?[\w.-]+)\s+:([\w-]+)\s+(:?\S+)(?:\s+(.*?))?\s*$/s
const BEGINS_LIKE_EVENT = /^(\d+\s+(?::|(?:invoke|ok|fail|info)\s+:)|:nemesis\s)/
/** A word, or a vector of words. */
const SIMPLE_EDN_VALUE = /^(?:[\w:-]*|\[[\w :-]*\])$/
const EVENT_TYPES = ['invoke', 'ok', 'fail', 'info']

/** Reads the log of Jepsen, or its `history.txt`, line by line. */
export class JepsenLog {
  /** Whether operation lines have a logger prefix. The first operation decides. */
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
      process: /^\d/.test(process) ? Number(process) : process,
      type,
      f: f === 'nil' ? undefined : f,
      value: timedOut || value === '' ? undefined : parseEdn(value),
      time: logged === null ? undefined : extractLogTimestamp(line),
    })
    const unexplained = event?.type === 'fail' && logged?.[1] !== undefined && reason === '' && !timedOut
    return unexplained ? { ...event, unexplained } : event
  }

  /** Handles a line without an operation. Logs may contain any other lines; `history.txt` contains only errors with several lines. */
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
