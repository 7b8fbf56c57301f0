import { AmqpError } from './errors.js'
import type { Message } from './message.js'
import { encodeTable, type Table, textIn, valueOf } from './protocol/table.js'

export const EXCHANGE_TYPES = ['direct', 'fanout', 'topic', 'headers'] as const
export type ExchangeType = (typeof EXCHANGE_TYPES)[number]

export const isExchangeType = (type: string): type is ExchangeType =>
  (EXCHANGE_TYPES as readonly string[]).includes(type)

/** A binding of an exchange to a queue or another exchange. */
export interface Binding {
  readonly to: 'queue' | 'exchange'
  readonly destination: string
  readonly routingKey: string
  readonly arguments: Table
}

export interface ExchangeOptions {
  readonly type: ExchangeType
  readonly durable: boolean
  readonly autoDelete: boolean
  readonly internal: boolean
  readonly arguments: Table
}

export class Exchange {
  private readonly byId = new Map<string, Binding>()

  constructor(
    readonly name: string,
    readonly options: ExchangeOptions,
  ) {}

  get bindings(): readonly Binding[] {
    return [...this.byId.values()]
  }

  /** The exchange that receives messages for which no binding matches. */
  get alternate(): string | undefined {
    return textIn(this.options.arguments, 'alternate-exchange')
  }

  /** @throws AmqpError for invalid arguments */
  bind(binding: Binding): void {
    const { arguments: given } = binding
    const kind = textIn(given, 'x-match')
    if (this.options.type === 'headers' && given.has('x-match') && !/^(all|any)(-with-x)?$/.test(kind ?? ''))
      throw new AmqpError(
        'PRECONDITION_FAILED',
        `Invalid x-match field value <<"${kind ?? ''}">>; expected all, any, all-with-x, or any-with-x`,
      )
    this.byId.set(idOf(binding), binding)
  }

  unbind(binding: Binding): void {
    this.byId.delete(idOf(binding))
  }

  /** Returns the bindings that match a message with one of these routing keys. */
  matching(message: Message, keys: readonly string[]): readonly Binding[] {
    const matches = this.matcher(message, keys)
    return this.bindings.filter(matches)
  }

  private matcher({ parsed }: Message, keys: readonly string[]): (binding: Binding) => boolean {
    switch (this.options.type) {
      case 'fanout':
        return () => true
      case 'direct':
        return ({ routingKey }) => keys.includes(routingKey)
      case 'topic': {
        const split = keys.map(wordsOf)
        return ({ routingKey }) => {
          const pattern = wordsOf(routingKey)
          return split.some((words) => matchesTopic(pattern, words))
        }
      }
      case 'headers':
        return ({ arguments: wanted }) => matchesHeaders(wanted, parsed.headers ?? new Map())
    }
  }
}

const idOf = ({ to, destination, routingKey, arguments: given }: Binding): string =>
  JSON.stringify([
    to,
    destination,
    routingKey,
    encodeTable(new Map([...given].sort(([a], [b]) => (a < b ? -1 : 1)))),
  ])

const wordsOf = (key: string): readonly string[] => (key === '' ? [] : key.split('.'))

/** Returns whether words match a pattern in which `*` is one word and `#` any number of words. */
function matchesTopic(pattern: readonly string[], words: readonly string[], i = 0, j = 0): boolean {
  if (i === pattern.length) return j === words.length
  if (pattern[i] === '#')
    return (
      matchesTopic(pattern, words, i + 1, j) || (j < words.length && matchesTopic(pattern, words, i, j + 1))
    )
  return (
    j < words.length &&
    (pattern[i] === '*' || pattern[i] === words[j]) &&
    matchesTopic(pattern, words, i + 1, j + 1)
  )
}

function matchesHeaders(wanted: Table, headers: Table): boolean {
  const kind = textIn(wanted, 'x-match') ?? 'all'
  const compared = [...wanted].filter(
    ([name]) => name !== 'x-match' && (kind.endsWith('-with-x') || !name.startsWith('x-')),
  )
  const isEqual = ([name, field]: (typeof compared)[number]): boolean => {
    const found = headers.get(name)
    if (found === undefined) return false
    // A binding without a value matches any value.
    return (
      field.type === 'V' ||
      (valueOf(found) === valueOf(field) && 'fd'.includes(found.type) === 'fd'.includes(field.type)) ||
      (found.type === field.type && found.bytes === field.bytes)
    )
  }
  return kind.startsWith('any') ? compared.some(isEqual) : compared.every(isEqual)
}
