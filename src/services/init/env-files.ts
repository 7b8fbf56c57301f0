import { basename, extname, join } from 'node:path'
import { parse } from 'dotenv'
import { interpolateVariables } from '../../engine/input/index.js'
import { invalid, isFile, lineAt, namesIn, readText } from './files.js'
import { hasWord, isAmong, type Listing, listOf, wordsIn } from './rules.js'
import { isSecret } from './variable-names.js'

/** Environment variables by name. */
export type Variables = ReadonlyMap<string, string>

/** Words in the names of files that are published. All other files may contain secrets. */
export const PUBLISHED: readonly Listing[] = [
  {
    name: 'example-file',
    reason: 'Projects publish their variables in a file to copy.',
    list: 'example sample template tmpl tpl dist default defaults',
  },
]
export const NOT_FOR_DEVELOPMENT: readonly Listing[] = [
  {
    name: 'example-of-other-stage',
    reason: 'The files for tests and production name servers that a developer lacks.',
    list: 'test tests testing prod production stage staging ci',
  },
]
/** The files that a developer's machine has, in the order in which they are preferred. */
const PRIVATE = [
  '.env',
  '.env.development',
  '.env.dev',
  '.env.local',
  '.env.development.local',
  '.env.docker',
]

export const isExample = (file: string): boolean => hasWord(wordsIn(basename(file)), listOf(PUBLISHED))

/** The value of a secret that is unknown or must not be copied. Some services require 32 characters. */
export const PLACEHOLDER = 'seedbed-placeholder-0123456789ab'

/**
 * Returns the example file of a folder. Of several, it prefers those for development, and then the one that names most of these hosts.
 */
export function exampleIn(folder: string, hosts: readonly string[]): string | undefined {
  const files = namesIn(folder)
    .filter(
      (name) =>
        hasWord(wordsIn(name), 'env') &&
        isExample(name) &&
        !isAmong(extname(name), '.js .cjs .mjs .ts .cts .mts .json .yml .yaml .md .sh'),
    )
    .map((name) => join(folder, name))
    .filter(isFile)
  const rank = (file: string): number => {
    const words = new Set(readText(file).split(/[^\w-]+/))
    const isOther = hasWord(wordsIn(basename(file)), listOf(NOT_FOR_DEVELOPMENT))
    return (isOther ? -100 : 0) + hosts.filter((host) => words.has(host)).length - file.length / 1000
  }
  return files.sort((a, b) => rank(b) - rank(a))[0]
}

export const privateFileIn = (folder: string): string | undefined =>
  PRIVATE.map((name) => join(folder, name)).find(isFile)

/** Matches a comment, an empty line, or one variable. A value in quotes may have several lines. */
const ENTRY =
  /[^\S\n]*(?:#.*|(?:export[^\S\n]+)?([\w.-]+)(?:[^\S\n]*(?:=|:(?=\s))[^\S\n]*("(?:\\[^]|[^"\\])*"|'[^']*'|`[^`]*`|)(.*))?)?[^\S\n]*(?:\n|$)/y

/**
 * Reads a file in the format of dotenv. References such as `${PORT:-3000}` are replaced, except in single quotes.
 *
 * @throws InputError for a line that dotenv would skip or misread. The message contains no value
 */
export function variablesIn(file: string, outer: Variables = new Map()): Variables {
  const text = readText(file)
  const variables = new Map<string, string>()
  for (let at = 0; at < text.length;) {
    const refuse = (cause: string): never => {
      throw invalid(file, lineAt(text, at), cause)
    }
    ENTRY.lastIndex = at
    const [whole, name, quoted, rest] =
      ENTRY.exec(text) ?? refuse('expected NAME=value, or a comment that begins with #')
    if (quoted === '' && /^["'`]/.test(rest)) refuse(`the value of ${name} has no closing quote`)
    if (quoted?.includes('\n') && !/^\s*(#|$)/.test(rest)) refuse(`the value of ${name} has no closing quote`)
    if (quoted !== undefined) {
      const value = parse(`VALUE=${quoted}${rest}`).VALUE ?? ''
      const lookUp = (other: string): string | undefined => variables.get(other) ?? outer.get(other)
      variables.set(name, quoted.startsWith("'") ? value : expanded(value, lookUp))
    }
    at += whole.length
  }
  return variables
}

/** Replaces references to variables. A `$` that refers to nothing stays, because passwords contain it. */
function expanded(value: string, lookUp: (name: string) => string | undefined): string {
  const escaped = value.replace(/\\\$|\$(?!\{)(\w*)/g, (text, name?: string) =>
    name !== undefined && lookUp(name) !== undefined ? text : `$$${name ?? ''}`,
  )
  return interpolateVariables(escaped, lookUp) ?? value
}

/** Returns a value of a private file without anything that may be secret. Ports, flags, and the kinds of servers remain. */
export function withoutSecret(name: string, value: string): string {
  const scheme = /^[a-z][a-z+]{1,14}:\/\//.exec(value)?.[0]
  const port = /^[^@]*\/\/(?:localhost|127\.0\.0\.1)(:\d{1,5})?(?:\/|$)/.exec(value)
  if (scheme !== undefined) return `${scheme}${port === null ? 'example.com' : `localhost${port[1] ?? ''}`}`
  if (value === '' || (name.endsWith('PORT') && /^\d{1,5}$/.test(value))) return value
  const isCommon = isAmong(value, 'true false localhost 127.0.0.1 0.0.0.0 development production test')
  return isCommon && !isSecret(name) ? value : PLACEHOLDER
}

export const withoutSecrets = (variables: Variables): Variables =>
  new Map([...variables].map(([name, value]) => [name, withoutSecret(name, value)]))
