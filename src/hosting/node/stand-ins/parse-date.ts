/** Lets V8 read a date in another time zone than that of the host. Only results of V8 that do not depend on the host are used. */

/** The date of ECMAScript's Date Time String Format, at the end of a text or before its time. V8 reads all other texts by its legacy rules. */
const STANDARD = /^(?!-000000)(?:[+-]\d{6}|\d{4})(?:-(?:0[1-9]|1[0-2])(?:-(?:0[1-9]|[12]\d|3[01]))?)?(T|$)/i

/**
 * Returns the time of a text as `Date.parse` does, ms since 1970.
 *
 * @param parse - V8's `Date.parse`
 * @param toUtc - converts the time of a text that names no zone
 */
export function parseDate(
  whole: string,
  parse: (text: string) => number,
  toUtc: (local: number) => number,
): number {
  // V8 stops at a null character.
  const [text] = whole.split('\0', 1)
  const separator = STANDARD.exec(text)?.[1]
  // A standard date without a time is in UTC.
  if (separator === '') return parse(text)
  if (separator !== undefined) return /T.*[Z+-]/i.test(text) ? parse(text) : toUtc(parse(`${text}Z`))
  // The last zone of a text counts.
  const inUtc = `${')'.repeat(openComments(text))} UTC`
  const local = parse(text + inUtc)
  if (Number.isNaN(local)) return NaN
  return Number.isNaN(parse(withBrokenZone(text) + inUtc)) ? parse(text) : toUtc(local)
}

/**
 * Returns a text that V8 rejects if the given one names a zone. The name of a month may have further letters, and that of a zone may not. A hyphen
 * between the parts of a date may have a space after it, and the sign of an offset may not.
 */
const withBrokenZone = (text: string): string =>
  text.replace(/[a-z]+/gi, (word) => (/^[ap]m$/i.test(word) ? word : `${word}x`)).replace(/(?!^)[+-]/g, '$& ')

/** Returns the number of parentheses that are open at the end of a text. V8 would skip a zone behind them. */
function openComments(text: string): number {
  let depth = 0
  for (const sign of text.match(/[()]/g) ?? []) depth = Math.max(0, depth + (sign === '(' ? 1 : -1))
  return depth
}
