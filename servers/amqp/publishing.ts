import { AmqpError } from './errors.js'
import { REPLY_TO } from './declarations.js'
import type { Deliveries, Settlement } from './deliveries.js'
import { Message } from './message.js'
import type { Arguments } from './protocol/methods.js'
import { isUnreadable } from './protocol/table.js'
import type { Queue } from './queue.js'
import { LONGEST_TTL } from './queue-arguments.js'
import type { Handlers, Session } from './session.js'

type Publish = Arguments<'basic.publish'>

/** The functions of the broker that publishers use. */
export interface PublishingHost {
  unique(): string
  random(): number
  after(ms: number, act: () => void): { close(): unknown }
  /** Calls `act` at the end of the current event. */
  atEndOfEvent(act: () => void): void
  /** Sends a message to the client that consumes replies with its routing key, if there is one. */
  reply(message: Message): void
}

/** The messages and acknowledgements that a channel keeps until its transaction ends. */
interface Transaction {
  readonly publishes: (readonly [Publish, Message])[]
  readonly settlements: Settlement[]
}

/** A message on its way from a channel to its queues. */
interface Routed {
  readonly message: Message
  readonly queues: readonly Queue[]
  /** The number by which it is confirmed; undefined without `confirm.select`. */
  readonly tag: number | undefined
}

/** The part of the messages that reach their queues late, and their longest delay, ms. */
const LATE = 0.5
const LONGEST_DELAY = 4

/** Receives the messages of a channel, confirms them, and keeps them until the end of a transaction. */
export class Publishing {
  /** The number of messages since `confirm.select`; undefined without it. */
  private published: number | undefined
  /** Accepted messages that have not been confirmed yet. */
  private toConfirm: number[] = []
  private transaction: Transaction | undefined
  /** The late messages, in the order of their arrival. */
  private late: Routed[] = []
  /** The queues for which they are meant. */
  private readonly behind = new Set<Queue>()
  private timer: { close(): unknown } | undefined

  constructor(
    private readonly session: Session,
    private readonly host: PublishingHost,
    private readonly deliveries: Deliveries,
    /** The routing key of replies to this channel; undefined if it does not consume them. */
    private readonly replyKey: () => string | undefined,
  ) {}

  readonly methods: Handlers = {
    'confirm.select': ({ nowait }) => {
      if (this.transaction !== undefined)
        throw new AmqpError('PRECONDITION_FAILED', 'cannot switch from tx to confirm mode')
      this.published ??= 0
      if (!nowait) this.session.send('confirm.select-ok')
    },
    'tx.select': () => {
      if (this.published !== undefined)
        throw new AmqpError('PRECONDITION_FAILED', 'cannot switch from confirm to tx mode')
      this.transaction ??= { publishes: [], settlements: [] }
      this.session.send('tx.select-ok')
    },
    'tx.commit': () => {
      const { publishes, settlements } = this.restart()
      const accepted = publishes.map(([given, message]) => this.enqueue(this.route(given, message)))
      for (const settlement of settlements) this.deliveries.settle(settlement)
      if (accepted.includes(false)) throw new AmqpError('PRECONDITION_FAILED', 'partial tx completion')
      this.session.send('tx.commit-ok')
    },
    'tx.rollback': () => {
      this.restart()
      this.session.send('tx.rollback-ok')
    },
  }

  /** Confirms all messages of this event: at once if no earlier message is late, otherwise one by one. */
  confirm(): void {
    const { toConfirm, session } = this
    this.toConfirm = []
    const firstLate = this.late.find(({ tag }) => tag !== undefined)?.tag ?? Infinity
    const before = toConfirm.filter((tag) => tag < firstLate)
    if (before.length > 0)
      session.send('basic.ack', {
        deliveryTag: before.reduce((a, b) => Math.max(a, b)),
        multiple: before.length > 1,
      })
    for (const deliveryTag of toConfirm)
      if (deliveryTag > firstLate) session.send('basic.ack', { deliveryTag })
  }

  /** Passes the late messages to their queues. Other methods of the channel must not overtake them. */
  release(): void {
    const { late } = this
    if (late.length === 0) return
    this.timer?.close()
    this.timer = undefined
    this.late = []
    this.behind.clear()
    for (const routed of late) this.enqueue(routed)
  }

  /** Keeps an acknowledgement until the transaction ends. Returns false without a transaction. */
  defer(settlement: Settlement): boolean {
    if (this.transaction === undefined) return false
    this.deliveries.check(settlement, this.transaction.settlements)
    this.transaction.settlements.push(settlement)
    return true
  }

  /** Handles a complete message. @param properties - encoded */
  publish(given: Publish, properties: string, body: string): void {
    const { exchange, routingKey } = given
    const message = this.checked(
      new Message({ id: this.host.unique(), exchange, routingKey, properties, body }),
    )
    if (this.transaction === undefined) this.pass(this.route(given, message))
    else this.transaction.publishes.push([given, message])
  }

  /** @throws AmqpError for a message that the broker does not accept */
  private checked(message: Message): Message {
    const { session } = this
    const { stored, parsed } = message
    if (parsed.headers !== undefined && isUnreadable(parsed.headers))
      throw new AmqpError('INTERNAL_ERROR', 'a header contains NaN or Infinity')
    const exchange = session.vhost.exchange(stored.exchange)
    if (exchange.options.internal)
      throw new AmqpError(
        'ACCESS_REFUSED',
        `cannot publish to internal ${session.vhost.describe('exchange', stored.exchange)}`,
      )
    const { expiration, userId, replyTo } = parsed
    const reason = expiration === undefined ? undefined : problemOf(expiration)
    if (reason !== undefined)
      throw new AmqpError('PRECONDITION_FAILED', `invalid expiration '${expiration}': ${reason}`)
    for (const name of ['CC', 'BCC'])
      if ((parsed.headers?.get(name)?.type ?? 'A') !== 'A')
        throw new AmqpError('PRECONDITION_FAILED', `invalid message: {unacceptable_type_in_header,"${name}"}`)
    if (userId !== undefined && userId !== session.user)
      throw new AmqpError(
        'PRECONDITION_FAILED',
        `user_id property set to '${userId}' but authenticated user was '${session.user}'`,
      )
    if (replyTo !== REPLY_TO) return message
    const key = this.replyKey()
    if (key === undefined) throw new AmqpError('PRECONDITION_FAILED', 'fast reply consumer does not exist')
    return message.with({ ...parsed, replyTo: key })
  }

  /** Finds the queues of a message, and returns it to its publisher if it must have one. */
  private route({ exchange, routingKey, mandatory }: Publish, published: Message): Routed {
    const { session } = this
    const message = published.asRouted()
    const isReply = exchange === '' && routingKey.startsWith(`${REPLY_TO}.`)
    if (isReply) this.host.reply(message)
    const queues = isReply ? [] : session.vhost.route(message, session.vhost.exchange(exchange))
    if (queues.length === 0 && mandatory && !isReply)
      session.sendContent(
        'basic.return',
        { replyCode: 312, replyText: 'NO_ROUTE', exchange, routingKey },
        message,
      )
    return { message, queues, tag: this.published === undefined ? undefined : ++this.published }
  }

  /**
   * Passes a message to its queues, now or a little later. Each queue of RabbitMQ is a process of its own, so messages of a channel keep their order only
   * within a queue. Deliveries and confirms of other queues can overtake them.
   */
  private pass(routed: Routed): void {
    const { host, behind } = this
    const { queues } = routed
    const isLate = queues.length > 0 && (queues.some((queue) => behind.has(queue)) || host.random() < LATE)
    if (!isLate) return void this.enqueue(routed)
    this.late.push(routed)
    for (const queue of queues) behind.add(queue)
    this.timer ??= host.after(LONGEST_DELAY * host.random(), () => this.release())
  }

  /** Returns false if a queue rejects the message. */
  private enqueue({ message, queues: all, tag }: Routed): boolean {
    const { session, host } = this
    const queues = all.filter((queue) => session.vhost.queues.get(queue.name) === queue)
    const first = queues.length > 1 ? Math.floor(host.random() * queues.length) : 0
    let isAccepted = true
    for (const queue of [...queues.slice(first), ...queues.slice(0, first)])
      if (!queue.publish(message, this)) isAccepted = false
    session.note('published', {
      message: message.stored,
      queues: queues.map(({ name }) => name),
      isConfirmed: isAccepted && (tag !== undefined || this.transaction !== undefined),
    })
    if (tag === undefined) return isAccepted
    if (!isAccepted) session.send('basic.nack', { deliveryTag: tag })
    else if (this.toConfirm.push(tag) === 1) host.atEndOfEvent(() => this.confirm())
    return isAccepted
  }

  private restart(): Transaction {
    const { transaction } = this
    if (transaction === undefined) throw new AmqpError('PRECONDITION_FAILED', 'channel is not transactional')
    this.transaction = { publishes: [], settlements: [] }
    return transaction
  }
}

/** Returns RabbitMQ's reason if the property `expiration` is invalid. */
function problemOf(expiration: string): string | undefined {
  const [, number, rest] = /^([+-]?\d+)(.*)$/s.exec(expiration) ?? []
  if (number === undefined) return 'no_integer'
  if (rest !== '') return `{leftover_string,"${rest}"}`
  if (Number(number) < 0) return `{value_negative,${number}}`
  return Number(number) > LONGEST_TTL ? `{value_too_large,${number}}` : undefined
}
