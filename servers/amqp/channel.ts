import { exchangeMethods, queueMethods, REPLY_TO, withCleanNames } from './declarations.js'
import { Deliveries, type DeliveryHost, type Settlement } from './deliveries.js'
import { AmqpError } from './errors.js'
import type { Message } from './message.js'
import { Reader } from './protocol/bytes.js'
import { BODY, type Frame, HEADER } from './protocol/frames.js'
import type { Arguments, Method, MethodName } from './protocol/methods.js'
import { isUnreadable, type Table } from './protocol/table.js'
import { type PublishingHost, Publishing } from './publishing.js'
import type { Handlers, Session } from './session.js'

/** The functions of the broker that a channel uses. */
export interface ChannelHost extends DeliveryHost, PublishingHost {
  /** The receivers of replies, by routing key. */
  readonly replies: Map<string, (message: Message) => void>
}

/** A message of which not all frames have arrived. */
interface Content {
  readonly given: Arguments<'basic.publish'>
  size: number | undefined
  properties: string
  body: string
}

/** The largest message, bytes: `max_message_size`. */
const LARGEST = 16 * 1024 * 1024

/** One channel of a connection. */
export class Channel {
  private readonly deliveries: Deliveries
  private readonly publishing: Publishing
  private readonly methods: Handlers
  private content: Content | undefined
  /** The routing key of replies to this channel, and the tag of their consumer. */
  private reply: { readonly key: string; readonly tag: string } | undefined

  constructor(
    private readonly session: Session,
    private readonly host: ChannelHost,
  ) {
    this.deliveries = new Deliveries(session, host)
    this.publishing = new Publishing(session, host, this.deliveries, () => this.reply?.key)
    const { 'basic.consume': consume, 'basic.cancel': cancel } = this.deliveries.methods
    this.methods = {
      ...exchangeMethods(session),
      ...queueMethods(
        session,
        () => host.unique(),
        (key) => host.replies.has(key) && key !== this.reply?.key,
      ),
      ...this.deliveries.methods,
      ...this.publishing.methods,
      'channel.flow': ({ active }) => {
        if (!active) throw new AmqpError('NOT_IMPLEMENTED', 'active=false')
        session.send('channel.flow-ok', { active })
      },
      'basic.consume': (given) => (given.queue === REPLY_TO ? this.consumeReplies(given) : consume!(given)),
      'basic.cancel': (given) => {
        if (given.consumerTag === this.reply?.tag) this.endReplies()
        cancel!(given)
      },
      'basic.publish': (given) => {
        if (given.immediate) throw new AmqpError('NOT_IMPLEMENTED', 'immediate=true')
        this.content = { given, size: undefined, properties: '', body: '' }
      },
      'basic.ack': ({ deliveryTag, multiple }) => this.settle({ deliveryTag, multiple, outcome: 'ack' }),
      'basic.nack': ({ deliveryTag, multiple, requeue }) =>
        this.settle({ deliveryTag, multiple, outcome: requeue ? 'requeue' : 'reject' }),
      'basic.reject': ({ deliveryTag, requeue }) =>
        this.settle({ deliveryTag, multiple: false, outcome: requeue ? 'requeue' : 'reject' }),
    }
  }

  /** @throws AmqpError when the broker answers with an error */
  received<N extends MethodName>({ name, given }: Method<N>): void {
    if (this.content !== undefined)
      throw new AmqpError(
        'UNEXPECTED_FRAME',
        `expected content header for class 60, got non content header frame instead`,
      )
    const { arguments: table } = given as { readonly arguments?: Table }
    if (table !== undefined && isUnreadable(table))
      throw new AmqpError('INTERNAL_ERROR', 'an argument contains NaN or Infinity')
    const handle = this.methods[name]
    if (handle === undefined) throw new AmqpError('COMMAND_INVALID', `unexpected method ${name}`)
    if (name !== 'basic.publish') this.publishing.release()
    handle(withCleanNames(name, given))
  }

  /** Handles a frame with the properties or a part of the body of a message. */
  receivedContent({ type, payload }: Frame): void {
    const { content } = this
    if (content === undefined || (type === HEADER) !== (content.size === undefined))
      throw new AmqpError('UNEXPECTED_FRAME', 'expected method frame, got content frame instead')
    if (type === HEADER) {
      const reader = new Reader(payload, 4)
      content.size = reader.uint(8)
      content.properties = payload.slice(reader.at)
      if (content.size > LARGEST)
        throw new AmqpError(
          'PRECONDITION_FAILED',
          `message size ${content.size} is larger than configured max size ${LARGEST}`,
        )
    } else if (type === BODY) content.body += payload
    if (content.body.length < content.size!) return
    this.content = undefined
    this.publishing.publish(content.given, content.properties, content.body)
  }

  close(): void {
    this.publishing.release()
    this.publishing.confirm()
    this.endReplies()
    this.deliveries.close()
  }

  private settle(settlement: Settlement): void {
    if (!this.publishing.defer(settlement)) this.deliveries.settle(settlement)
  }

  private consumeReplies({ consumerTag, noAck, nowait }: Arguments<'basic.consume'>): void {
    if (!noAck) throw new AmqpError('PRECONDITION_FAILED', 'reply consumer cannot acknowledge')
    if (this.reply !== undefined) throw new AmqpError('PRECONDITION_FAILED', 'reply consumer already set')
    const tag = consumerTag === '' ? `amq.ctag-${this.host.unique()}` : consumerTag
    const key = `${REPLY_TO}.${this.host.unique()}`
    this.reply = { key, tag }
    this.host.replies.set(key, (message) =>
      this.session.sendContent(
        'basic.deliver',
        { consumerTag: tag, deliveryTag: this.deliveries.nextTag(), exchange: '', routingKey: key },
        message,
      ),
    )
    if (!nowait) this.session.send('basic.consume-ok', { consumerTag: tag })
  }

  private endReplies(): void {
    if (this.reply !== undefined) this.host.replies.delete(this.reply.key)
    this.reply = undefined
  }
}
