import { basename, join } from 'node:path'
import { parse } from 'dotenv'
import { invalid, isFile, lineAt, namesIn, textOf } from './files.js'

/** Environment variables by name. */
export type Variables = ReadonlyMap<string, string>

/** Matches the names of files that projects publish as examples. All other files may contain secrets. */
const EXAMPLE = /(^|[._-])(example|sample|template|tmpl|tpl|dist|defaults?)($|[._-])/i
const ENV_FILE = /(^|[._-])env($|[._-])/i
/** The files that a developer's machine has, in the order in which they are preferred. */
const PRIVATE = [
  '.env',
  '.env.development',
  '.env.dev',
  '.env.local',
  '.env.development.local',
  '.env.docker',
]

export const isExample = (file: string): boolean => EXAMPLE.test(basename(file))

/** Matches the names of variables whose values are secrets. */
export const SECRET = /SECRET|PASS(WORD|WD|PHRASE)?$|PWD?$|KEY(_ID)?$|TOKEN$|SALT$|CREDENTIALS?$|PIN$/i

/** The value of a secret that is unknown or must not be copied. Some services require 32 characters. */
export const PLACEHOLDER = 'seedbed-placeholder-0123456789ab'

/**
 * Returns the example file of a folder. Of several, it prefers those for development, and then the one that names most of these hosts.
 */
export function exampleIn(folder: string, hosts: readonly string[]): string | undefined {
  const files = namesIn(folder)
    .filter(
      (name) => ENV_FILE.test(name) && isExample(name) && !/\.([cm]?[jt]s|json|ya?ml|md|sh)$/.test(name),
    )
    .map((name) => join(folder, name))
    .filter(isFile)
  const rank = (file: string): number => {
    const words = new Set(textOf(file).split(/[^\w-]+/))
    const isOther = /test|prod|stag|\bci\b/i.test(basename(file))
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
  const text = textOf(file)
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
  return interpolated(escaped, lookUp) ?? value
}

/**
 * Replaces `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}`, `${NAME:?error}` and `$$` as Compose does. A required variable without a value is empty.
 * Returns undefined if a reference is invalid.
 */
export function interpolated(text: string, lookUp: (name: string) => string | undefined): string | undefined {
  let at = 0
  let isValid = true
  const read = (depth: number): string => {
    let result = ''
    while (at < text.length && !(depth > 0 && text[at] === '}')) {
      const pattern = /\$(?:(\$)|([a-z_]\w*)|\{(?:([a-z_]\w*)(:?[-+?]|(?=\})))?)/iy
      pattern.lastIndex = at
      const [whole, dollar, plain, name, operator] = pattern.exec(text) ?? [text[at]]
      at += whole.length
      if (whole === '${' || depth > 20) isValid = false
      if (name === undefined || !isValid)
        result += plain === undefined ? (dollar ?? whole) : (lookUp(plain) ?? '')
      else {
        const other = read(depth + 1)
        if (text[at++] !== '}') isValid = false
        const value = lookUp(name)
        const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined
        if (operator.endsWith('+')) result += isSet ? other : ''
        else result += !isSet && operator.endsWith('-') ? other : (value ?? '')
      }
    }
    return result
  }
  const result = read(0)
  return isValid ? result : undefined
}

/** Returns the variables of a private file without anything that may be secret. Ports, flags, and the kinds of servers remain. */
export function withoutSecrets(variables: Variables): Variables {
  const masked = (name: string, value: string): string => {
    const scheme = /^[a-z][a-z+]{1,14}:\/\//.exec(value)?.[0]
    const port = /^[^@]*\/\/(?:localhost|127\.0\.0\.1)(:\d{1,5})?(?:\/|$)/.exec(value)
    if (scheme !== undefined) return `${scheme}${port === null ? 'example.com' : `localhost${port[1] ?? ''}`}`
    if (value === '' || (name.endsWith('PORT') && /^\d{1,5}$/.test(value))) return value
    const isCommon = /^(true|false|localhost|127\.0\.0\.1|0\.0\.0\.0|development|production|test)$/.test(
      value,
    )
    return isCommon && !SECRET.test(name) ? value : PLACEHOLDER
  }
  return new Map([...variables].map(([name, value]) => [name, masked(name, value)]))
}
