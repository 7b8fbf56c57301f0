/** Parses the timestamps of imported history events. */

export interface ParsedTimestamp {
  /** A number in the unit of the file, or ns since 1970 for a date. */
  readonly value: number | bigint
  /** The name of a zone whose offset is unknown, such as `CEST`. The value is then the local time. */
  readonly zone?: string
}

/** The extended and the basic format of ISO 8601, with or without seconds. */
const ISO_DATE_PATTERN = /^(\d{4})[-/]?(\d\d)[-/]?(\d\d)[Tt ](\d\d):?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)?/
const UTC_PATTERN = /^(?:|Z|UTC?|GMT|Etc\/UTC|\{GMT\})$/i
const UTC_OFFSET_PATTERN = /^(?:UTC|GMT)?([+−-])(\d(?!\d)|[01]\d|2[0-3])(?::?([0-5]\d))?$/
/** The suffixes that Java, JavaScript and Go write after an offset: `[Europe/Berlin]`, `(CEST)`, `CEST m=+0.01`. */
const OFFSET_SUFFIX_PATTERN =
  /(?<=\d|Z)(?:\[[\w/+:-]+\]| \([\w ]+\)| (?:[A-Z]{3,5}|[+-]\d+)(?: m=[+-][\d.]+)?)$/
/** Matches a time zone name. Names are not converted, because an abbreviation such as `IST` can mean several offsets. */
const ZONE_NAME_PATTERN = /^(?:[A-Z]{3,5}|[A-Z][a-z]+\/[\w/+-]+)$/

/** Matches the time zone in a log line, but not a log level in the same position. */
const ZONE_IN_LOG =
  /^(?: ?(?:(?:UTC|GMT)?[+−-]\d+(?::\d+)*|(?!TRACE|DEBUG|INFO|WARN|ERROR|FATAL)[A-Z]{2,5}\b|[Zz]\b|[A-Z][a-z]+\/[\w/+-]+))?/

/** Matches the log level that precedes the time on Jepsen's screen: `INFO [2021-02-26 11:42:48,914]`. */
const LEVEL_BEFORE_TIME = /^[A-Z]+ +\[/

/** Returns the date, time and zone with which a line of a log begins, after its level; undefined if it begins otherwise. */
export function extractLogTimestamp(text: string): string | undefined {
  const line = text.replace(LEVEL_BEFORE_TIME, '')
  const date = ISO_DATE_PATTERN.exec(line)?.[0]
  return date && date + ZONE_IN_LOG.exec(line.slice(date.length))![0]
}

/**
 * Returns whether a value begins like `2025-06-01T12:00:00`. If the rest (such as the time zone) cannot be parsed, the caller reports an
 * error, because ignoring it could misorder events.
 */
export const beginsWithDate = (stated: unknown): boolean =>
  typeof stated === 'string' && ISO_DATE_PATTERN.test(stated.trim())

/** Reads a number or a date. Returns undefined unless it understands the whole value. */
export function parseTimestamp(stated: unknown): ParsedTimestamp | undefined {
  if (typeof stated === 'number' || typeof stated === 'bigint') return { value: stated }
  if (typeof stated !== 'string') return undefined
  const text = stated.trim()
  if (/^-?\d+(\.\d+)?$/.test(text)) return { value: text.includes('.') ? Number(text) : BigInt(text) }
  const date = ISO_DATE_PATTERN.exec(text)
  const local = date === null ? undefined : toEpochNanos(date)
  if (local === undefined) return undefined
  const zone = text.slice(date![0].length).trim()
  const minutes = parseUtcOffset(zone)
  if (minutes !== undefined) return { value: local - BigInt(minutes) * 60_000_000_000n }
  return ZONE_NAME_PATTERN.test(zone) ? { value: local, zone } : undefined
}

/** Returns the ns since 1970 of a date, as if its zone were UTC; undefined if the date does not exist. */
function toEpochNanos(date: RegExpExecArray): bigint | undefined {
  const [, year, month, day, hour, minute, second = '00', fraction = ''] = date
  // eslint-disable-next-line no-restricted-globals -- it converts a text, and does not read the clock
  const ms = Date.parse(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`)
  if (Number.isNaN(ms) || Number(day) > countDaysInMonth(Number(year), Number(month))) return undefined
  return BigInt(ms) * 1_000_000n + BigInt(fraction.slice(0, 9).padEnd(9, '0'))
}

function countDaysInMonth(year: number, month: number): number {
  if (month !== 2) return [4, 6, 9, 11].includes(month) ? 30 : 31
  return year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 29 : 28
}

/** Returns the minutes by which a zone is ahead of UTC; undefined if the text does not state them. */
function parseUtcOffset(text: string): number | undefined {
  const zone = text.replace(OFFSET_SUFFIX_PATTERN, '')
  if (UTC_PATTERN.test(zone)) return 0
  const offset = UTC_OFFSET_PATTERN.exec(zone)
  if (offset === null) return undefined
  const [, sign, hours, minutes = '0'] = offset
  return (sign === '+' ? 1 : -1) * (60 * Number(hours) + Number(minutes))
}
