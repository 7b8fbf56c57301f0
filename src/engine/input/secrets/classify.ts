/** Decides which values of variables are secrets. A value that is common in output, such as `3000` or `test`, is not a secret. */
import { getPassword } from './encodings.js'

/** The last words of the names of secrets. */
const SECRET_ENDING =
  /(?:(?:^|_)(?:pass|passwd|passphrase|pw|key|key_id|salt|credentials?|pin|pat|jwt|auth|authorization|cookie)|_pwd|secrets?|password|token|(?:api|access|private|session)key)\d*$/
/** Words that suggest a secret in any position, as in `API_KEY_2` or `SLACK_WEBHOOK_URL`. */
const SECRET_WORD =
  /(?:^|_)(?:pass|keys?|tokens|credentials|auth|dsn|webhook)(?:_|$)|secret|password|token_|apikey/

const toSnakeCase = (name: string): string =>
  name
    .replace(/(?<=[a-z])(?=[A-Z])|[^a-zA-Z\d]+/g, '_')
    .replace(/_\d+$/, '')
    .toLowerCase()

/** The defaults of containers and examples. They protect nothing, and scenarios contain them for other reasons. */
const WELL_KNOWN =
  /^(?:test|testing|secret|password|pass|token|postgres|mysql|redis|admin|root|user|guest|example|changeme|minioadmin|development|production|true|false|null|none|undefined)$/i

const WORD = '(?:[A-Z]?[a-z]{1,11}|[A-Z]{1,11})'
const ONE_WORD = new RegExp(`^${WORD}$`)
const NAME = `${WORD}(?:\\d{1,2}[a-z]?)?`
/** Matches what settings consist of: `debug`, `shop_dev`, `us-east-1`, `v2`, `30s`. */
const PLAIN_SEGMENT = new RegExp(
  `^(?:-{0,2}${NAME}(?:[-_]${NAME})?(?:[-_]\\d{1,3})?|\\d{1,8}[a-zA-Z]{0,3}|\\d+000|\\W*)$`,
)
const SEPARATORS = /[\s/\\:,;=?&@"'{}[\]]+/
const PATH = /^(?:\.{1,2}[/\\]|~\/|[a-zA-Z]:[/\\]|\/[a-z]+\/)/

const isPlain = (text: string): boolean =>
  text
    .split(SEPARATORS)
    .flatMap((part) => part.split('.'))
    .every((segment) => PLAIN_SEGMENT.test(segment))

/**
 * How a value is concealed: `everywhere`, or only where it is `labelled` as a secret, because it is an ordinary word or a short number.
 */
export type Secrecy = 'everywhere' | 'labelled'

/** @param folder - the working directory. A password that is the project's name must not be concealed in paths */
export function classifyPassword(value: string, folder: string): Secrecy | undefined {
  if (value.length < 4 || WELL_KNOWN.test(value) || PATH.test(value)) return undefined
  if (value.includes('://') && !value.includes('@') && isPlain(value)) return undefined
  const isOrdinary = ONE_WORD.test(value) || /^(?:\d{1,8}|\d+000)$/.test(value) || folder.includes(value)
  return isOrdinary || value.length < 6 ? 'labelled' : 'everywhere'
}

/** Returns whether a value is more than a setting, such as a number, an address, a path or a name of two words. */
function isDistinct(value: string, folder: string): boolean {
  if (value.length < 8 || PATH.test(value) || folder.includes(value)) return false
  return !isPlain(value) || /\w@\w|(?:[a-z]{2,} ){2}[a-z]{2}/i.test(value)
}

/** Returns what the name of a variable says about its value. */
export function classifyName(name: string): 'secret' | 'private' | undefined {
  const words = toSnakeCase(name)
  return SECRET_ENDING.test(words) ? 'secret' : SECRET_WORD.test(words) ? 'private' : undefined
}

/** @param isPrivate - whether the variable comes from a source of private values, such as `envFile` */
export function classifyVariable(
  name: string,
  value: string,
  isPrivate: boolean,
  folder: string,
): Secrecy | undefined {
  const kind = classifyName(name)
  if (kind === 'secret') return classifyPassword(value, folder)
  const mayBeSecret = isPrivate || kind !== undefined || getPassword(value) !== ''
  return mayBeSecret && isDistinct(value, folder) ? 'everywhere' : undefined
}

const MIN_PART_LENGTH = 10

/** Returns the parts of a value that programs use alone, such as the token in a URL, or a line of a private key. */
export const listSecretParts = (value: string, folder: string): string[] =>
  value
    .split(SEPARATORS)
    .filter((part) => part.length >= MIN_PART_LENGTH && part !== value && isDistinct(part, folder))
