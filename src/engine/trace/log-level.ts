/** How serious a log line is. */
export type Severity = 'error' | 'warning'

/** The prefix of log lines that a simulated program wrote to stderr. */
export const STDERR_PREFIX = '! '

/** The maximum number of characters of a log line that are searched for its severity. */
const MAX_SCANNED_LENGTH = 2_000

/** The level of a JSON line, as pino, winston, bunyan, kafkajs and cloud loggers write it, or of a line in logfmt. */
const LEVEL_PATTERN = /(?:"(?:level|severity|levelname|lvl|log\.level)":\s*|(?:^|\s)(?:level|lvl)=)"?(\w+)/i
const ERROR_LEVEL = /^(?:[5-9]\d|err|error|fatal|crit|critical|alert|emerg|emergency|panic)$/i
const WARNING_LEVEL = /^(?:4\d|warn|warning)$/i

/** Matches signs of an error in an unstructured log line, such as `ERROR`, `TypeError:` or `ECONNRESET`. */
const ERROR_PATTERN =
  /\b(?:ERROR|ERR|FATAL|PANIC|CRITICAL)\b|\b(?:\w*Error|\w*Exception|error|fatal)(?: \[\w+\])?:|\[(?:error|fatal)\]|\bE(?:CONN[A-Z]+|TIMEDOUT|NOTFOUND|AI_AGAIN|PIPE|NOENT|NOSPC|ACCES|ADDRINUSE|HOSTUNREACH)\b/
const WARNING_PATTERN = /\bWARN(?:ING)?\b|\b(?:\w*Warning|warn|warning):|\[warn(?:ing)?\]/

// eslint-disable-next-line no-control-regex -- the codes of colours begin with the escape character
const ANSI_COLOUR_PATTERN = /\x1b\[[\d;]*m/g

/** Removes the codes by which loggers colour their output. */
export const stripColours = (line: string): string => line.replace(ANSI_COLOUR_PATTERN, '')

/**
 * Returns the severity of a log line; undefined for a routine line. An explicit level, such as `level=warn`, takes precedence. Next come
 * keywords such as `TypeError:` or `WARN`. Any other output on stderr counts as an error.
 */
export function getLogSeverity(whole: string): Severity | undefined {
  const line = stripColours(whole.slice(0, MAX_SCANNED_LENGTH))
  // Also search the end of the line: winston sorts JSON keys, so a long `error` field may push `level` beyond the scanned prefix.
  const level = LEVEL_PATTERN.exec(line)?.[1] ?? LEVEL_PATTERN.exec(whole.slice(-MAX_SCANNED_LENGTH))?.[1]
  if (level !== undefined && ERROR_LEVEL.test(level)) return 'error'
  if (level !== undefined && WARNING_LEVEL.test(level)) return 'warning'
  if (level !== undefined && /^(?:[1-3]0|trace|debug|verbose|http|info|notice)$/i.test(level))
    return undefined
  if (isNodeWarning(line) || isUnsimulatedCallLine(line)) return undefined
  if (ERROR_PATTERN.test(line)) return 'error'
  if (WARNING_PATTERN.test(line)) return 'warning'
  return line.startsWith(STDERR_PREFIX) && line.trim() !== STDERR_PREFIX.trim() ? 'error' : undefined
}

/** Returns whether a line begins a warning of Node, such as that of a deprecated function. */
export const isNodeWarning = (line: string): boolean => /^! \(node:\d+\) /.test(line)

/**
 * Returns whether a log line is seedbed's notice that a program called an unsimulated API. This is not an error in itself: many packages try an
 * API and fall back without it. Any real consequence is reported separately, as a program error or a `determinism` violation.
 */
export const isUnsimulatedCallLine = (line: string): boolean =>
  /^! \S+ called (?:require of a native add-on|[^:]+ \(\S+:\d+\): )/.test(line)

/** Returns whether a line continues the one before it, as the frames of a stack and the fields of a printed object do. */
export function isContinuation(line: string): boolean {
  return /^(?:\s|[}\]],?\s*[{[]?$|$)/.test(
    line.startsWith(STDERR_PREFIX) ? line.slice(STDERR_PREFIX.length) : line,
  )
}

/** Normalises a log line, so that lines that differ only in numbers and generated ids become equal. */
export function normalizeLogLine(line: string): string {
  return line.slice(0, MAX_SCANNED_LENGTH).replace(/\b[\da-f]{8}[\da-f-]*\b|\d+/g, '0')
}
