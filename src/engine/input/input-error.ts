import { distance } from 'fastest-levenshtein'
import { truncate } from './short-text.js'
import { shareClassIdentity } from './copies.js'
import { isNativePromise, isUint8Array } from './any-realm.js'
import { CIRCULAR_TEXT } from './show-value.js'
import { findSynonym } from './synonyms.js'

/**
 * Returns the allowed word that is most similar to an unknown one. Returns undefined if none is similar enough: at most two fifths of the
 * letters may differ (two swapped letters count twice), or one word must begin with the other. It ignores synonyms, because callers also
 * use it to decide whether a name is a typo.
 */
export function findSimilarWord(word: string, allowed: readonly string[]): string | undefined {
  let best: string | undefined
  let least = Infinity
  for (const candidate of allowed) {
    const apart = distance(word.toLowerCase(), candidate.toLowerCase())
    if (apart < least) {
      least = apart
      best = candidate
    }
  }
  if (best === undefined) return undefined
  const mayDiffer = Math.max(1, Math.round(0.4 * Math.max(word.length, best.length)))
  if (least <= mayDiffer) return best
  return word.length >= 3 ? allowed.find((candidate) => candidate.startsWith(word)) : undefined
}

/** An error about invalid input. It names the field, what was found, what is allowed, and the most similar valid word. @public */
export class InputError extends Error {
  override readonly name = 'InputError'

  constructor(
    /** The path of the invalid field or option, such as `faults[2].node` or `--seed`. */
    readonly field: string,
    problem: string,
    /** The prefix of the error message. Default: `field`. */
    place = field,
  ) {
    super(place === '' ? problem : `${place}: ${problem}`)
  }
}
shareClassIdentity('InputError', InputError)

/** Marks an error as a mistake in the test. If a process throws it, the run ends without a verdict. */
export const asTestMistake = (error: InputError): InputError => Object.assign(error, { isUnusable: true })

/**
 * Returns the error for an invalid or missing argument, such as `duration must be a positive number, but got "5s". Use seconds(5).`
 *
 * @param expected - the words after "must be"
 * @param remedy - a complete sentence
 */
export function invalidValue(field: string, expected: string, found: unknown, remedy?: string): InputError {
  const problem =
    found === undefined
      ? `is required, and must be ${expected}`
      : `must be ${expected}, but got ${describeValue(found)}`
  return new InputError(field, `${field} ${problem}.${remedy === undefined ? '' : ` ${remedy}`}`, '')
}

/** Like `invalidValue`, for a positional argument: `callers: options must be an object, but got 5.` The error's field is `functionName`. */
export function invalidArgument(
  functionName: string,
  ...details: Parameters<typeof invalidValue>
): InputError {
  return new InputError(functionName, invalidValue(...details).message)
}

/** Formats an invalid value. Functions, classes and promises are described by their kind, because their source or JSON would not help. */
function describeValue(value: unknown): string {
  if (isNativePromise(value)) return 'a promise'
  if (Array.isArray(value) && value.some((item) => typeof item === 'function')) return 'an array'
  if (typeof value !== 'function') return formatValue(value)
  return /^class[\s{]/.test(stringifyValue(value)) ? 'a class' : 'a function'
}

/** Returns the allowed word that the user probably meant. A synonym takes precedence, except over a typo of one letter. */
function suggestWord(word: string, allowed: readonly string[]): string | undefined {
  const similar = findSimilarWord(word, allowed)
  const isTypo = similar !== undefined && distance(word.toLowerCase(), similar.toLowerCase()) <= 1
  return isTypo ? similar : (findSynonym(word, allowed) ?? similar)
}

/** Returns an InputError for a word that is not allowed. It suggests an allowed word with a similar spelling or the same meaning. */
export function unknownWord(
  field: string,
  found: unknown,
  allowed: readonly string[],
  what = 'a valid value',
): InputError {
  const near = typeof found === 'string' ? suggestWord(found, allowed) : undefined
  const hint = near === undefined ? '' : `; did you mean "${near}"?`
  const problem = `${formatValue(found)} is not ${what}${hint} (allowed: ${formatWordList(allowed, near === undefined ? 50 : 16)})`
  return new InputError(field, problem, stripLastSegment(field, found))
}

/** Removes an unknown key from the end of its path, so that the error does not name it twice: `nemesis.onyl` becomes `nemesis`. */
function stripLastSegment(field: string, word: unknown): string {
  if (field === word) return ''
  return typeof word === 'string' && field.endsWith(`.${word}`) ? field.slice(0, -word.length - 1) : field
}

/** Joins words with commas for an error message. After `most` words, it ends with "and N more". */
function formatWordList(words: readonly string[], most: number): string {
  return words.length <= most
    ? words.join(', ')
    : `${words.slice(0, most).join(', ')} and ${words.length - most} more`
}

/** Returns a value as short JSON on one line. Errors in runs contain this text, so it is part of digests and ids. Reports use `showValue`. */
export function formatValue(value: unknown): string {
  if (value === undefined) return 'nothing'
  return truncate(stringifyValue(value), 60, '...')
}

const summarizeBytes = (value: unknown): unknown => (isUint8Array(value) ? `${value.length} bytes` : value)

/** Returns a value as JSON. Large integers and functions, which JSON does not support, are shown as in code. */
function stringifyValue(value: unknown): string {
  if (typeof value === 'bigint' || typeof value === 'symbol') return value.toString()
  if (typeof value === 'number') return String(value)
  if (typeof value === 'function') return Function.prototype.toString.call(value)
  try {
    return JSON.stringify(value, (_name, part: unknown) =>
      typeof part === 'bigint' ? String(part) : summarizeBytes(part),
    )
  } catch {
    return CIRCULAR_TEXT
  }
}

/**
 * Rejects unknown keys in an options object. They are usually typos, and would otherwise be ignored silently.
 *
 * @param place - the function with these options, such as `nemesis`
 * @param known - the valid fields
 * @throws InputError that names the field and the most similar valid one
 */
export function rejectUnknownFields(
  place: string,
  options: unknown,
  known: Readonly<Record<string, true>>,
): void {
  if (typeof options !== 'object' || options === null)
    throw place.includes('.')
      ? invalidValue(place, 'an object', options)
      : invalidArgument(place, 'options', 'an object', options)
  for (const key of Object.keys(options)) {
    if (Object.hasOwn(known, key)) continue
    throw unknownWord(`${place}.${key}`, key, Object.keys(known), `an option of ${place}`)
  }
}
