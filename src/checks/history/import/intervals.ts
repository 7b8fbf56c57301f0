/** Reads a history that a person has typed: one operation in each line, such as `A 1-4 read x -> 3`. */
import { formatEventValue, type HistoryEvent, parseHistoryEvent } from './history-event.js'
import { hasResponseValue } from './operation-names.js'

/** Matches the process, the times of invocation and response, the request, and the response. */
export const INTERVAL_PATTERN =
  /^\s*([\p{L}\d_.-]+):?\s+(\d+(?:\.\d+)?)[-–](\d+(?:\.\d+)?)?\s+(\p{L}(?:"(?:[^"\\]|\\.)*"|[^"])*?)(?:(?:->|→)\s*(\S.*?))?\s*$/u
const STRING_PATTERN = /"(?:[^"\\]|\\.)*"/g
/** Matches a string, a flat array, or a word. Spaces, commas, parentheses and `=` separate them. */
const WORD_PATTERN = /"(?:[^"\\]|\\.)*"|\[[^[\]]*\]|[^\s,()=;[\]{}]+/g
/** Matches a request with a `w` for each of its words: `w w w`, `w(w, w)`, or `w w = w` for a key and its value. */
const REQUEST_PATTERN = /^w\s*(?:\([w\s,]*\)|[w\s,]*|\(\s*w\s*=\s*w\s*\)|w\s*=\s*w)\s*$/
/** The operations whose only argument is a key. */
const WITHOUT_VALUE = /^(?:r|read|get|load|del|delete|deq|dequeue|pop|poll|take)$/i
const COMPARE_AND_SET = /^(?:cas|compare[-_]?and[-_]?(?:set|swap))$/i

/**
 * Returns the invocation of a line and its response, or nothing for a blank line or a comment.
 *
 * @param ends - the time at which the last operation of each process ends. This line is added
 * @throws Error with the expected input
 */
export function parseInterval(line: string, ends: Map<string, number>): HistoryEvent[] {
  if (/^\s*(?:$|\/\/|;)/.test(line)) return []
  const [, process, from, to, request, response] = (INTERVAL_PATTERN.exec(
    line.replace(/(?<!\.)[.;,]\s*$/, ''),
  ) ?? []) as (string | undefined)[]
  if (
    request === undefined ||
    /->|→/.test(request.replace(STRING_PATTERN, '')) ||
    !REQUEST_PATTERN.test(request.replace(WORD_PATTERN, 'w'))
  )
    throw new Error(
      `expected an operation such as "A 1-4 read x -> 3", found ${formatEventValue(line.trim())}`,
    )
  if (Number(to) < Number(from)) throw new Error(`the operation ends at ${to}, before it begins at ${from}`)
  if (to === undefined && response !== undefined)
    throw new Error(`the operation has a response, so it needs an end, as in ${from}-${Number(from) + 1}`)
  if (Number(from) < (ends.get(process!) ?? 0))
    throw new Error(
      `${process} begins at ${from}, before its previous operation has ended; expected its operations in their order`,
    )
  ends.set(process!, Number(to ?? Infinity))
  const [f, ...words] = request.match(WORD_PATTERN)!
  if (to !== undefined && response === undefined && needsResponse(f))
    throw new Error(
      `${f} has ended, so it needs its response after an arrow, as in "${f} -> 2" or "${f} x -> nil"`,
    )
  const fields = { process, f, ...parseArguments(f, words.map(parseValue)) }
  const invocation = { ...fields, type: 'invoke', time: Number(from) }
  const completion = { ...fields, type: 'ok', time: Number(to), output: response && parseResponse(response) }
  return (to === undefined ? [invocation] : [invocation, completion]).flatMap(
    (event) => parseHistoryEvent(event) ?? [],
  )
}

/** A mutex may be acquired without a response. */
const needsResponse = (f: string): boolean =>
  f === 'has' || (hasResponseValue(f.toLowerCase()) && f !== 'acquire')

/** @throws Error if the text is more than one value, such as a value and a comment */
function parseResponse(text: string): unknown {
  const value = parseValue(text)
  if (value === text && text.match(WORD_PATTERN)?.[0] !== text)
    throw new Error(`expected one response, as JSON or a word, found ${formatEventValue(text)}`)
  return value
}

/** Returns the value of a request, and its key if it has one more argument than its operation needs. */
function parseArguments(f: string, values: readonly unknown[]): { key: unknown; value: unknown } {
  const count = WITHOUT_VALUE.test(f) ? 0 : COMPARE_AND_SET.test(f) ? 2 : 1
  if (values.length > count + 1)
    throw new Error(`${f}: expected at most a key and ${count} more, found ${formatEventValue(values)}`)
  const key = values.length > count ? values[0] : undefined
  const rest = values.slice(key === undefined ? 0 : 1)
  return { key, value: count === 2 ? rest : rest[0] }
}

/** Reads JSON, or else a string without quotes. */
function parseValue(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    if (/^\[[^[\]{}]*\]$/.test(text)) return text.slice(1, -1).match(WORD_PATTERN)?.map(parseValue) ?? []
    return text === 'nil' ? null : text
  }
}
