import { parseStackFrame } from '../../../engine/input/index.js'
import { STDERR_PREFIX, stripColours } from '../../../engine/trace/log-level.js'
import { abbreviate } from '../values.js'

/** Formats the arguments of `env.log` on one line. */
export function formatLogPayload(payload: unknown): string {
  if (typeof payload === 'string') return payload
  const { text, data } = payload as { text: string; data?: unknown }
  return `${text} ${abbreviate(data, 400)}`
}

type Fields = Readonly<Record<string, unknown>>

const LEVEL_FIELDS = ['level', 'severity', 'levelname', 'lvl', 'log.level']
const MESSAGE_FIELDS = ['msg', 'message']
const ERROR_FIELDS = ['err', 'error', 'exception']
/** The fields of a JSON log line to omit: the report already shows them, or they are the same in every line. */
const OMITTED_FIELDS = ['time', 'timestamp', '@timestamp', 'ts', 'pid', 'hostname', 'v', 'stack']

/** The names of the levels of pino and bunyan. */
const LEVEL_NAMES: Fields = { 10: 'trace', 20: 'debug', 30: 'info', 40: 'warn', 50: 'error', 60: 'fatal' }

/**
 * Makes a log line readable. A JSON line becomes its level, message, error and other fields:
 * `error: request failed: connect ECONNREFUSED 10.0.0.2:5432 {"order":7}`. Other lines only have their colour codes removed.
 */
export function summarizeLogLine(line: string): string {
  const prefix = line.startsWith(STDERR_PREFIX) ? STDERR_PREFIX : ''
  const fields = parseJsonObject(line.slice(prefix.length))
  const level = LEVEL_FIELDS.find((name) => ['string', 'number'].includes(typeof fields?.[name]))
  if (fields === undefined || level === undefined) return stripColours(line)
  const message = MESSAGE_FIELDS.find((name) => typeof fields[name] === 'string')
  const error = ERROR_FIELDS.find((name) => describeLoggedError(fields[name]) !== '')
  const messageText = message === undefined ? '' : String(fields[message])
  const thrown = error === undefined ? getFirstLine(fields.stack) : describeLoggedError(fields[error])
  const place = findUserFrame(String((error && (fields[error] as Fields).stack) ?? fields.stack))
  const texts = messageText.includes(thrown.replace(/^Error: /, ''))
    ? [messageText]
    : thrown.includes(messageText)
      ? [thrown]
      : [messageText, thrown]
  const used = [level, message, error, ...OMITTED_FIELDS]
  const others = Object.entries(fields).filter(([name]) => !used.includes(name))
  const rest = Object.fromEntries(others.map(([name, value]) => [name, summarizeHttpField(name, value)]))
  const name = String(LEVEL_NAMES[String(fields[level])] ?? fields[level]).toLowerCase()
  const parts = [`${prefix}${name}:`, texts.join(': '), place, others.length > 0 && JSON.stringify(rest)]
  return stripColours(parts.filter(Boolean).join(' '))
}

function parseJsonObject(text: string): Fields | undefined {
  if (!text.startsWith('{"')) return undefined
  try {
    return JSON.parse(text) as Fields
  } catch {
    return undefined
  }
}

const getFirstLine = (stack: unknown): string => (typeof stack === 'string' ? stack.split('\n', 1)[0] : '')

/** Returns the message of a logged error with its code and its causes; an empty string if it has none. */
function describeLoggedError(error: unknown): string {
  if (typeof error === 'string') return error.split(/\n\s+at /, 1)[0]
  if (typeof error !== 'object' || error === null) return ''
  const { message, code, stack, cause } = error as Fields
  const text = typeof message === 'string' && message !== '' ? message : getFirstLine(stack)
  const coded = typeof code === 'string' && !text.includes(code) ? `${text} (${code})`.trim() : text
  const because = describeLoggedError(cause)
  return coded.includes(because) ? coded : `${coded}: ${because}`
}

/** Shortens the request and the response that HTTP loggers add to each line. */
function summarizeHttpField(name: string, value: unknown): unknown {
  const { method, url, statusCode } = (value ?? {}) as Fields
  if (name === 'req' && typeof method === 'string' && typeof url === 'string') return `${method} ${url}`
  return name === 'res' && typeof statusCode === 'number' ? statusCode : value
}

/** Returns the first frame of a stack in the program's own code, as in `(at app.js:12)`; undefined if there is none. */
export function findUserFrame(stack: string): string | undefined {
  // Node prints the fields of an error in braces after its last frame.
  const frames = stack.split('\n').flatMap((line) => parseStackFrame(line.replace(/ \{$/, '')) ?? [])
  const own = frames.find(({ path }) => !/node_modules|^node:/.test(path))
  return own && `(at ${own.path}:${own.line})`
}

/** The patterns that locate an error message in a log line. A log level does not count, because a long prefix may follow it. */
const ERROR_PATTERNS = [
  /\b\w*(?:Error|Exception)(?: \[\w+\])?:|\bE(?:CONN[A-Z]+|TIMEDOUT|NOTFOUND|AI_AGAIN|PIPE|NOENT|NOSPC)\b/g,
  /"?\b(?:err|error|reason|cause)"?\s?[:=]|\b(?:failed|cannot|could not|unable|refused|denied|timed out)\b/gi,
]

/** The number of characters that truncation keeps from the start of a line, and from the start of its error message. */
const KEPT_PREFIX_LENGTH = 40
const KEPT_ERROR_LENGTH = 60

/** Shortens a text to one line. If the text of its error would be cut off, the part before the error is shortened first. */
export function truncateKeepingError(text: string, most: number): string {
  const line = abbreviate(text, Infinity)
  if (line.length <= most) return line
  const head = Math.min(KEPT_PREFIX_LENGTH, Math.floor(most / 3))
  for (const pattern of ERROR_PATTERNS) {
    const at = [...line.matchAll(pattern)].find(({ index }) => index > head / 2)?.index
    if (at === undefined) continue
    if (at <= head + 1 || at + KEPT_ERROR_LENGTH <= most) break
    // If the rest of the line is short, more of its beginning fits.
    const kept = Math.max(head, most - (line.length - at) - 1)
    return abbreviate(`${line.slice(0, kept)}…${line.slice(at)}`, most)
  }
  return abbreviate(line, most)
}
