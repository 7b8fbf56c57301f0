import { asText, type DataStatement, type StatementReader } from 'seedbed/server'
import { keysOf } from './cluster/keys-of.js'
import { commands } from './commands/index.js'
import { Requests } from './resp/format.js'
import { RedisError } from './resp/reply.js'

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi
/** Matches a number, or hexadecimal digits such as those of a hash. */
const NUMBER = /(?<![a-z\d])(?:\d+|[\da-f]{12,})(?![a-z\d])/gi

/** Returns whether a part of a key is a mail address, or looks like a random token. */
const isVariable = (part: string): boolean =>
  part.includes('@') ||
  (part.length >= 16 &&
    /(?:[a-z\d][A-Z].*){4}|(?:\d[a-zA-Z].*){2}|[A-Z].*\d[a-zA-Z]|\d[a-z]*[A-Z]/.test(part.slice(0, 64)))

/** Returns the words before a random token, as in `album_` of `album_Y2ccOyzblAn_cqG0`. Short words may belong to the token. */
const prefixOf = (part: string): string => (part.includes('@') ? '' : /^(?:[a-z]{4,}[_-])*/.exec(part)![0])

/** Returns the name of a key without its variable parts: `cart:*` for `cart:17`. */
export const tableOf = (key: string): string => {
  const pattern = asText(key)
    .replace(UUID, '*')
    .replace(NUMBER, '*')
    .replace(/[^:/|{}]+/g, (part) => (isVariable(part) ? `${prefixOf(part)}*` : part))
  // A single `*` stands for every table.
  return pattern === '*' ? '(id)' : pattern
}

/** Returns a reader for the commands of one connection. The commands of a transaction count as one statement at its `EXEC`. */
export function statementReader(): StatementReader {
  let queued: DataStatement[] | undefined

  function statementOf(words: readonly string[]): DataStatement | undefined {
    const name = words[0].toLowerCase()
    const all = queued
    if (name === 'multi') return void (queued ??= [])
    if (/^(exec|discard|reset)$/.test(name)) queued = undefined
    if (name === 'exec' && all !== undefined) {
      const tables = (kind: 'reads' | 'writes'): string[] => [...new Set(all.flatMap((one) => one[kind]))]
      const text = ['MULTI', ...all.map((one) => one.text), 'EXEC'].join('; ')
      return { text, reads: tables('reads'), writes: tables('writes'), commits: true }
    }
    const access = accessOf(name, words, queued === undefined)
    const statement = access && { text: textOf(name, words), ...access }
    if (queued === undefined) return statement
    return void (statement && queued.push(statement))
  }

  return (bytes) => {
    const requests = new Requests()
    requests.add(bytes)
    try {
      const words = requests.next()
      if (words === undefined) return undefined
      const statement = statementOf(words)
      return { size: bytes.length - requests.unread, ...(statement && { statement }) }
    } catch (error) {
      if (!(error instanceof RedisError)) throw error
      // The server answers with the error, and closes the connection.
      return { size: bytes.length }
    }
  }
}

function textOf(name: string, words: readonly string[]): string {
  const given = words.slice(1).map((word) => asText(word) || '""')
  if (/^eval(_ro)?$/.test(name) && given[0]?.length > 80)
    given[0] = `${given[0].replace(/\s+/g, ' ').slice(0, 80)}…`
  return [name.toUpperCase(), ...given].join(' ')
}

/** @param mayWait - false in a transaction, where blocking commands answer at once */
function accessOf(
  name: string,
  words: readonly string[],
  mayWait: boolean,
): Omit<DataStatement, 'text'> | undefined {
  const isScript = /^eval(sha)?(_ro)?$/.test(name)
  const command = Object.hasOwn(commands, name) ? commands[name] : undefined
  if (/^s?publish$/.test(name)) return { reads: [], writes: [] }
  if ((command === undefined && !isScript && name !== 'watch') || /^(echo|time|ping)$/.test(name))
    return undefined
  const blocks = name.startsWith('xread')
    ? words.some((word) => /^block$/i.test(word))
    : command?.waits !== undefined
  if (blocks && mayWait) return undefined
  const keys = keysOf(words)
  const tables = keys.length === 0 ? ['*'] : [...new Set(keys.map(tableOf))]
  const writes = command?.writes ?? (isScript && !name.endsWith('_ro'))
  return { reads: tables, writes: writes ? tables : [] }
}
