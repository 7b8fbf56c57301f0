/** How serious a log line is. */
export type Severity = 'error' | 'warning'

/** The prefix of lines that a hosted program wrote to its standard error. */
export const STDERR_PREFIX = '! '

/** The number of characters of a line that are searched. */
const MAX_SCANNED_LENGTH = 2_000

/** The level of a JSON line, as pino, winston, bunyan, kafkajs and cloud loggers write it, or of a line in logfmt. */
const LEVEL_PATTERN = /(?:"(?:level|severity|levelname|lvl|log\.level)":\s*|(?:^|\s)(?:level|lvl)=)"?(\w+)/i
const ERROR_LEVEL = /^(?:[5-9]\d|err|error|fatal|crit|critical|alert|emerg|emergency|panic)$/i
const WARNING_LEVEL = /^(?:4\d|warn|warning)$/i

/** The name of a level or of an error, or an error code of the system. */
const ERROR_PATTERN =
  /\b(?:ERROR|ERR|FATAL|PANIC|CRITICAL)\b|\b(?:\w*Error|\w*Exception|error|fatal)(?: \[\w+\])?:|\[(?:error|fatal)\]|\bE(?:CONN[A-Z]+|TIMEDOUT|NOTFOUND|AI_AGAIN|PIPE|NOENT|NOSPC|ACCES|ADDRINUSE|HOSTUNREACH)\b/
const WARNING_PATTERN = /\bWARN(?:ING)?\b|\b(?:\w*Warning|warn|warning):|\[warn(?:ing)?\]/

// eslint-disable-next-line no-control-regex -- the codes of colours begin with the escape character
const ANSI_COLOUR_PATTERN = /\x1b\[[\d;]*m/g

/** Removes the codes by which loggers colour their output. */
export const stripColours = (line: string): string => line.replace(ANSI_COLOUR_PATTERN, '')

/**
 * Returns the severity of a log line; undefined for a routine line. A level that the line states decides. Otherwise, standard error counts
 * as an error, and so does a line with the name or the code of an error.
 */
export function getLogSeverity(whole: string): Severity | undefined {
  const line = stripColours(whole.slice(0, MAX_SCANNED_LENGTH))
  // winston sorts the fields of a line, so that a long error stands before the level.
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
 * Returns whether a line says that a program has called a function that is not simulated. Many packages try one and continue without it. If the refusal has
 * consequences, they are reported themselves: as the error of the program, or as a violation of `determinism`.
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
