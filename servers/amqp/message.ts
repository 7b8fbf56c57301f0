import { decodeProperties, encodeProperties, type Properties } from './protocol/properties.js'
import { fieldsIn, valueOf } from './protocol/table.js'

/** A message as it is kept on the disk. Texts have one character per byte. */
export interface StoredMessage {
  /** Identifies the message in all queues that contain it, for checks. */
  readonly id: string
  readonly exchange: string
  readonly routingKey: string
  /** The encoded properties. */
  readonly properties: string
  readonly body: string
  /** Whether the broker has written its headers about dead letters. It ignores those that a client has sent. */
  readonly isDeadLetter?: boolean
  /** The keys of the header `BCC`, by which it is routed again as a dead letter. */
  readonly hiddenKeys?: readonly string[]
  /** How often consumers of quorum queues have rejected or lost it before it became a dead letter. */
  readonly failures?: number
}

export class Message {
  readonly parsed: Properties

  /** @throws RangeError when the properties cannot be decoded */
  constructor(
    readonly stored: StoredMessage,
    parsed?: Properties,
  ) {
    this.parsed = parsed ?? decodeProperties(stored.properties)
  }

  get isPersistent(): boolean {
    return this.parsed.deliveryMode === 2
  }

  /** Returns the routing keys in a header, `CC` or `BCC`. */
  keysIn(header: 'CC' | 'BCC'): readonly string[] {
    return fieldsIn(this.parsed.headers?.get(header)).map((field) => valueOf(field) as string)
  }

  /** Returns the message with other properties. RabbitMQ sorts the headers by name. */
  with(given: Properties): Message {
    const headers = given.headers && new Map([...given.headers].sort(([a], [b]) => (a < b ? -1 : 1)))
    const properties = headers === undefined ? given : { ...given, headers }
    return new Message({ ...this.stored, properties: encodeProperties(properties) }, properties)
  }

  /** Returns the message as consumers receive it: with sorted headers, and without `BCC`. */
  asRouted(): Message {
    const { headers } = this.parsed
    if (headers === undefined || headers.size === 0) return this
    if (!headers.has('BCC')) return this.with(this.parsed)
    const kept = new Message({ ...this.stored, hiddenKeys: this.keysIn('BCC') }, this.parsed)
    return kept.with({ ...this.parsed, headers: new Map([...headers].filter(([name]) => name !== 'BCC')) })
  }

  /** Returns its routing keys that consumers can see. */
  get visibleKeys(): readonly string[] {
    return [this.stored.routingKey, ...this.keysIn('CC')]
  }
}
