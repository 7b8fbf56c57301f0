/** Decides which values of variables are secrets. A value that is common in output, such as `3000` or `test`, is not a secret. */
import { findCredentials, isEvident } from './credentials.js'
import { getPassword } from './encodings.js'
import { classifyName, isNameOfPassword, isProse, looksGenerated } from './names.js'

/** Matches the defaults of containers and examples, such as `postgres` and `test-secret`. They protect nothing. */
const WELL_KNOWN =
  /^(?:(?:test|testing|ci|dev|local|dummy|fake|secret|password|pass|token|api|key|postgres|mysql|redis|admin|root|user|guest|example|changeme|minioadmin|development|production|true|false|null|none|undefined)(?:[-_]|$))+$/i

/** Returns whether a key only counts up or repeats a character, like `0123456789abcdef`. */
const isDummy = (value: string): boolean =>
  value.length >= 16 &&
  ['0123456789abcdef', '1234567890abcdef', '0123456789', value[0]].some((digits) =>
    digits
      .repeat(value.length + 1)
      .toLowerCase()
      .includes(value.toLowerCase()),
  )

const WORD = '(?:[A-Z]?[a-z]{1,11}|[A-Z]{1,11})'
const ONE_WORD = new RegExp(`^${WORD}$`)
const NAME = `${WORD}(?:\\d{1,2}[a-z]?)?`
/** Matches what settings consist of: `debug`, `shop_dev`, `createdAt`, `us-east-1`, `v2`, `30s`. */
const PLAIN_SEGMENT = new RegExp(
  `^(?:-{0,2}${NAME}(?:(?:[-_]|(?<=[a-z])(?=[A-Z][a-z]))${NAME})?(?:[-_]\\d{1,3})?|\\d{1,8}[a-zA-Z]{0,3}|\\d+000|\\W*)$`,
)
const SEPARATORS = /[\s/\\:,;=?&@"'{}[\]]+/
const PATH = /^(?:\.{1,2}[/\\]|~\/|[a-zA-Z]:[/\\]|\/[a-z]+\/)/

const isPlain = (text: string): boolean =>
  text
    .replaceAll('.', ' ')
    .split(SEPARATORS)
    .every((segment) => PLAIN_SEGMENT.test(segment))

/** How a value is concealed: `everywhere`, or only where it is `labelled` as a secret, because other texts may have it too. */
type Secrecy = 'everywhere' | 'labelled'

/** @param folder - the working directory. A password that is the project's name must not be concealed in paths */
function classifyPassword(value: string, folder: string): Secrecy | undefined {
  if (value.length < 4 || WELL_KNOWN.test(value) || isDummy(value) || PATH.test(value)) return undefined
  if (value.includes('://') && !value.includes('@') && isPlain(value)) return undefined
  const isOrdinary = ONE_WORD.test(value) || /^(?:\d{1,8}|\d+000)$/.test(value) || folder.includes(value)
  return isOrdinary || value.length < 6 ? 'labelled' : 'everywhere'
}

/** Returns whether a value is more than a setting, such as a number, an address, a path or a name of two words. */
function isDistinct(value: string, folder: string): boolean {
  if (value.length < 8 || isDummy(value) || PATH.test(value) || folder.includes(value)) return false
  return !isPlain(value) || /\w@\w|(?:[a-z]{2,} ){2}[a-z]{2}/i.test(value)
}

/** Returns what the name and the source of a variable say about its whole value. */
function classifyByName(
  name: string,
  value: string,
  isPrivate: boolean,
  folder: string,
): Secrecy | undefined {
  const kind = classifyName(name)
  if (kind !== 'secret') return (isPrivate || kind) && isDistinct(value, folder) ? 'everywhere' : undefined
  // A name such as `PROJECT_KEY` often has a setting. A word with digits is rather a password.
  const isSetting = !isNameOfPassword(name) && isPlain(value) && !/[a-z]{3}\d/i.test(value)
  const secrecy = classifyPassword(value, folder)
  return secrecy && isSetting ? 'labelled' : secrecy
}

/** A secret that is the value of a variable, or a part of it. */
export interface SecretPart {
  /** The steps of a reference that lead from the value to it. */
  readonly steps: string
  readonly text: string
  readonly secrecy: Secrecy
  /** Whether it has settings beside its credentials, such as a host. Its pieces give nothing away. */
  readonly isContainer?: boolean
}

const MIN_PIECE_LENGTH = 10
/** Matches the name of a host, and the frame of a key in PEM. */
const PUBLIC_PIECE = /^(?:[a-z\d-]+\.)+[a-z]{2,12}$|^-{5}/

/** Returns the pieces of a secret that programs use alone, such as one token of a list, or a line of a private key. */
const listPieces = ({ steps, text }: SecretPart, folder: string): SecretPart[] =>
  text
    .split(SEPARATORS)
    .filter((piece) => piece !== text && isDistinct(piece, folder) && !PUBLIC_PIECE.test(piece))
    .filter((piece) => looksGenerated(piece) || piece.length >= MIN_PIECE_LENGTH)
    .map((piece) => {
      const at = text.indexOf(piece)
      return { steps: `${steps}|${at}-${at + piece.length}`, text: piece, secrecy: 'everywhere' }
    })

/**
 * Returns the secrets of a variable, beginning with its whole value. It has none unless its name or a known form shows them.
 *
 * @param isPrivate - whether the variable comes from a source of private values, such as `envFile`
 */
export function listSecretParts(
  name: string,
  value: string,
  isPrivate: boolean,
  folder: string,
): SecretPart[] {
  const credentials = [...findCredentials(value)].flatMap(([place, text]): SecretPart | [] => {
    const secrecy = classifyPassword(text, folder)
    if (secrecy === undefined || (isProse(name, value) && !isEvident(text, value))) return []
    const isOfUrl = place === 'password' && text === getPassword(value)
    return { steps: isOfUrl ? '|password' : `|part:${place}`, text, secrecy }
  })
  const secrecy = credentials.length > 0 ? 'everywhere' : classifyByName(name, value, isPrivate, folder)
  if (secrecy === undefined) return []
  const parts = credentials.filter(({ text }) => text !== value)
  const hasSettings = parts.length > 0 && classifyName(name) !== 'secret'
  const isContainer = hasSettings && parts.every((part) => part.secrecy === 'everywhere')
  const whole = { steps: '', text: value, secrecy, isContainer }
  const divisible = hasSettings || secrecy === 'labelled' ? parts : [...parts, whole]
  return [whole, ...parts, ...divisible.flatMap((part) => listPieces(part, folder))]
}
