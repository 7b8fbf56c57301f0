import { notSimulated } from '../../../src/hosting/server/internal.js'
import {
  ByKey,
  Double,
  Members,
  NoList,
  Pairs,
  RedisError,
  type Reply,
  Status,
  Tuples,
  Verbatim,
} from './reply.js'
import { scoreText } from '../values/numbers.js'

/** Parses the commands that a client sends. The data may arrive in pieces of any size. */
export class Requests {
  private text = ''

  /** The number of bytes after the last command that `next` has returned. */
  get unread(): number {
    return this.text.length
  }

  add(data: string): void {
    this.text += data
  }

  /**
   * Returns the words of the next command, or undefined until it is complete.
   *
   * @throws RedisError when the data is not a command: the connection must be closed
   */
  next(): readonly string[] | undefined {
    for (;;) {
      const { text } = this
      const end = text.indexOf('\r\n')
      if (end < 0) return undefined
      if (text[0] !== '*') {
        // An inline command, as typed in telnet.
        this.text = text.slice(end + 2)
        if (/["']/.test(text.slice(0, end)))
          throw new RedisError(`ERR Protocol error: ${notSimulated('a quote in an inline command')}`)
        const words = text.slice(0, end).split(' ').filter(Boolean)
        if (words.length > 0) return words
        continue
      }
      const count = lengthOf(text.slice(1, end), 'invalid multibulk length')
      const words = this.words(count, end + 2)
      if (words === undefined || words.length > 0) return words
    }
  }

  private words(count: number, from: number): readonly string[] | undefined {
    const { text } = this
    const words: string[] = []
    let at = from
    while (words.length < count) {
      const end = text.indexOf('\r\n', at)
      if (end < 0) return undefined
      if (text[at] !== '$') throw new RedisError(`ERR Protocol error: expected '$', got '${text[at]}'`)
      const length = lengthOf(text.slice(at + 1, end), 'invalid bulk length')
      at = end + 2 + length + 2
      if (text.length < at) return undefined
      words.push(text.slice(end + 2, at - 2))
    }
    this.text = text.slice(at)
    return words
  }
}

function lengthOf(text: string, otherwise: string): number {
  if (!/^-?\d{1,9}$/.test(text)) throw new RedisError(`ERR Protocol error: ${otherwise}`)
  return Number(text)
}

/** The version of the protocol that a client uses. */
export type Version = 2 | 3

const list = (mark: string, items: readonly Reply[], version: Version): string => {
  let text = `${mark}${items.length}\r\n`
  for (const item of items) text += encode(item, version)
  return text
}

/** Returns a reply in the format of the protocol. */
export function encode(reply: Reply, version: Version): string {
  if (typeof reply === 'string') return `$${reply.length}\r\n${reply}\r\n`
  if (typeof reply === 'number' || typeof reply === 'bigint') return `:${reply}\r\n`
  if (typeof reply === 'boolean') return version === 3 ? `#${reply ? 't' : 'f'}\r\n` : `:${reply ? 1 : 0}\r\n`
  if (reply === null) return version === 3 ? '_\r\n' : '$-1\r\n'
  if (reply instanceof Status) return `+${reply.text}\r\n`
  if (reply instanceof Verbatim)
    return version === 3 ? `=${reply.text.length + 4}\r\ntxt:${reply.text}\r\n` : encode(reply.text, 2)
  if (reply instanceof RedisError) return `-${reply.message.replace(/[\r\n]/g, ' ')}\r\n`
  if (reply instanceof NoList) return version === 3 ? '_\r\n' : '*-1\r\n'
  if (version === 2) return flat(reply)
  if (reply instanceof Double) return `,${scoreText(reply.value)}\r\n`
  if (reply instanceof Pairs || reply instanceof ByKey)
    return `%${reply.entries.length}\r\n${reply.entries
      .flat()
      .map((one) => encode(one, 3))
      .join('')}`
  if (reply instanceof Tuples) return list('*', reply.entries, 3)
  if (reply instanceof Members) return list('~', reply.items, 3)
  return list('*', reply, 3)
}

function flat(reply: Double | ByKey | Pairs | Tuples | Members | readonly Reply[]): string {
  if (reply instanceof Double) return encode(scoreText(reply.value), 2)
  if (reply instanceof Pairs || reply instanceof Tuples) return list('*', reply.entries.flat(), 2)
  if (reply instanceof ByKey) return list('*', reply.entries, 2)
  return list('*', reply instanceof Members ? reply.items : reply, 2)
}

/** Returns a message that answers no command, such as one of a channel. */
export const push = (items: readonly Reply[], version: Version): string =>
  list(version === 3 ? '>' : '*', items, version)
