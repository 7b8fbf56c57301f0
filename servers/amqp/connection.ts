import type { Peer, PeerHandler } from 'seedbed/server'
import { Channel, type ChannelHost } from './channel.js'
import { AmqpError } from './errors.js'
import type { Message } from './message.js'
import {
  BODY,
  contentFrames,
  type Frame,
  frame,
  frameAt,
  HEADER,
  HEARTBEAT,
  HEARTBEAT_FRAME,
  METHOD,
  OVERHEAD,
} from './protocol/frames.js'
import {
  type Arguments,
  decodeMethod,
  encodeMethod,
  type Method,
  type MethodName,
  numbersOf,
} from './protocol/methods.js'
import { type Field, type Table, tableField, textField, textIn, valueOf } from './protocol/table.js'
import type { Queue } from './queue.js'
import type { Session } from './session.js'
import type { VirtualHost } from './virtual-host.js'

/** The functions of the broker that a connection uses. */
export interface ConnectionHost extends ChannelHost {
  /** `heartbeat`, s. */
  readonly heartbeat: number
  vhost(name: string): VirtualHost | undefined
  log(text: string): void
  note(kind: string, data: Readonly<Record<string, unknown>>): void
}

/** The first bytes that a client sends. */
const GREETING = 'AMQP\0\0\x09\x01'
/** The defaults of `channel_max` and `frame_max`. */
const CHANNEL_MAX = 2047
const FRAME_MAX = 131_072
/** The smallest `frame_max` of a client: since RabbitMQ 4.1, and before. */
const FRAME_MIN = 8192
const OLD_FRAME_MIN = 4096
/** The versions of clients whose default is the old minimum. Their users must run an older RabbitMQ, so they may connect. */
const OLD_CLIENTS = /^(amqplib 0\.(\d\.|10\.[0-6]$)|amqp-client\.js ([12]\.|3\.[01]\.))/
/** The time for which the server waits until a client closes the socket of a closed connection, ms. */
const LINGER = 30_000

/** The version of RabbitMQ that this server simulates. */
export const VERSION = '4.2.5'

const CAPABILITIES = [
  'publisher_confirms',
  'exchange_exchange_bindings',
  'basic.nack',
  'consumer_cancel_notify',
  'connection.blocked',
  'consumer_priorities',
  'authentication_failure_close',
  'per_consumer_qos',
  'direct_reply_to',
]
const YES: Field = { type: 't', bytes: '\x01' }
const SERVER_PROPERTIES: Table = new Map([
  ['capabilities', tableField(new Map(CAPABILITIES.map((name) => [name, YES])))],
  ['cluster_name', textField('rabbit@rabbitmq')],
  ['copyright', textField('Copyright (c) 2007-2026 Broadcom Inc and/or its subsidiaries')],
  ['information', textField('Licensed under the MPL 2.0. Website: https://rabbitmq.com')],
  ['platform', textField('Erlang/OTP 27.3.4')],
  ['product', textField('RabbitMQ')],
  ['version', textField(VERSION)],
])

/** The connection of a client. */
export class Connection implements PeerHandler {
  private readonly channels = new Map<number, Channel | 'closing'>()
  private rest = ''
  private state: 'greeting' | 'opening' | 'open' | 'closing' | 'closed' = 'greeting'
  private limits = { channelMax: CHANNEL_MAX, frameMax: FRAME_MAX }
  private frameMin = FRAME_MIN
  private user = 'guest'
  private supportsCancelNotify = false
  private vhost: VirtualHost | undefined
  private readonly beats: { close(): unknown }[] = []
  /** Whether data have been sent or received since the last check. */
  private traffic = { sent: false, received: false }

  constructor(
    private readonly peer: Peer,
    private readonly host: ConnectionHost,
  ) {}

  received(data: string): void {
    this.traffic.received = true
    this.rest += data
    if (this.state === 'greeting' && !this.greet()) return
    try {
      let at = 0
      for (let next = frameAt(this.rest, at); next !== undefined; next = frameAt(this.rest, at)) {
        at = next.to
        this.handle(next.frame)
      }
      this.rest = this.rest.slice(at)
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
      this.rest = ''
      this.fail(new AmqpError('FRAME_ERROR', error.message))
    }
  }

  closed(): void {
    this.state = 'closed'
    for (const beat of this.beats) beat.close()
    this.endChannels()
  }

  /** Closes the connection because the broker stops. */
  shutDown(): void {
    this.fail(new AmqpError('CONNECTION_FORCED', "broker forced connection closure with reason 'shutdown'"))
  }

  private greet(): boolean {
    if (this.rest.length < GREETING.length) return false
    const greeting = this.rest.slice(0, GREETING.length)
    this.rest = this.rest.slice(GREETING.length)
    if (greeting !== GREETING) {
      this.write(GREETING)
      this.peer.close()
      return false
    }
    this.state = 'opening'
    this.send(0, 'connection.start', {
      versionMinor: 9,
      serverProperties: SERVER_PROPERTIES,
      mechanisms: 'PLAIN AMQPLAIN',
      locales: 'en_US',
    })
    return true
  }

  private handle(received: Frame): void {
    const { type, channel: number, payload } = received
    // Clients may send the rest of their messages after they have closed the connection.
    if (type === HEARTBEAT || this.state === 'closed') return
    const { frameMax } = this.limits
    if (payload.length > frameMax && this.state === 'open')
      throw new RangeError(
        `type ${type}, all octets = <<>>: {frame_too_large,${payload.length},${frameMax - OVERHEAD}}`,
      )
    const method = type === METHOD ? decodeMethod(payload) : undefined
    try {
      if (type === METHOD && method === undefined) throw new AmqpError('NOT_IMPLEMENTED', 'unknown method')
      if (this.state === 'closing') {
        if (method?.name === 'connection.close-ok') this.peer.close()
        else if (method?.name === 'connection.close') this.answerClose()
        return
      }
      if (number === 0) return this.handleOwn(method)
      this.handleChannel(number, method, received)
    } catch (error) {
      if (!(error instanceof AmqpError)) throw error
      this.fail(error, number, type === METHOD ? method?.name : 'basic.publish')
    }
  }

  private handleOwn(method: Method | undefined): void {
    if (method === undefined) throw new AmqpError('UNEXPECTED_FRAME', 'unexpected frame on channel 0')
    const { name, given } = method
    if (name === 'connection.start-ok') this.logIn(given as Arguments<'connection.start-ok'>)
    else if (name === 'connection.tune-ok') this.tune(given as Arguments<'connection.tune-ok'>)
    else if (name === 'connection.open') this.open((given as Arguments<'connection.open'>).virtualHost)
    else if (name === 'connection.close') this.answerClose()
    else if (name === 'connection.update-secret') this.send(0, 'connection.update-secret-ok')
    else throw new AmqpError('COMMAND_INVALID', `unexpected method ${name} on channel 0`)
  }

  private handleChannel(number: number, method: Method | undefined, received: Frame): void {
    if (this.state !== 'open') throw new AmqpError('CHANNEL_ERROR', 'the connection is not open')
    const channel = this.channels.get(number)
    if (channel === 'closing') {
      if (method?.name === 'channel.close') this.send(number, 'channel.close-ok')
      if (method?.name === 'channel.close' || method?.name === 'channel.close-ok')
        this.channels.delete(number)
      return
    }
    if (method?.name === 'channel.open') {
      if (channel !== undefined) throw new AmqpError('CHANNEL_ERROR', "second 'channel.open' seen")
      if (number > this.limits.channelMax)
        throw new AmqpError(
          'NOT_ALLOWED',
          `number of channels opened (${this.channels.size}) has reached the negotiated channel_max (${this.limits.channelMax})`,
        )
      this.channels.set(number, new Channel(this.sessionOf(number), this.host))
      return this.send(number, 'channel.open-ok')
    }
    if (channel === undefined) throw new AmqpError('CHANNEL_ERROR', "expected 'channel.open'")
    if (method?.name === 'channel.close') {
      this.channels.delete(number)
      channel.close()
      this.send(number, 'channel.close-ok')
    } else if (method !== undefined) channel.received(method)
    else if (received.type === HEADER || received.type === BODY) channel.receivedContent(received)
    else throw new AmqpError('FRAME_ERROR', `unknown type of frame: ${received.type}`)
  }

  private logIn({ clientProperties, mechanism, response }: Arguments<'connection.start-ok'>): void {
    const capabilities = clientProperties.get('capabilities')
    const known = capabilities && (valueOf(capabilities) as Table)
    const cancels = known?.get('consumer_cancel_notify')
    this.supportsCancelNotify = cancels !== undefined && valueOf(cancels) === true
    const client = `${textIn(clientProperties, 'product')} ${textIn(clientProperties, 'version')}`
    if (OLD_CLIENTS.test(client)) this.frameMin = OLD_FRAME_MIN
    if (mechanism === 'PLAIN') this.user = response.split('\0')[1] ?? this.user
    const { heartbeat } = this.host
    this.send(0, 'connection.tune', { channelMax: CHANNEL_MAX, frameMax: FRAME_MAX, heartbeat })
  }

  private tune({ channelMax, frameMax, heartbeat }: Arguments<'connection.tune-ok'>): void {
    checkNegotiated('frame_max', frameMax, this.frameMin, FRAME_MAX)
    checkNegotiated('channel_max', channelMax, 1, CHANNEL_MAX)
    if (frameMax < FRAME_MIN)
      this.host.log(`accepted frame_max = ${frameMax} of an old client. RabbitMQ refuses it since 4.1`)
    this.limits = { channelMax, frameMax }
    if (heartbeat === 0) return
    const ms = heartbeat * 1000
    this.repeat(ms / 2, () => {
      if (!this.traffic.sent) this.write(HEARTBEAT_FRAME)
      this.traffic.sent = false
    })
    let silent = 0
    this.repeat(ms, () => {
      silent = this.traffic.received ? 0 : silent + 1
      this.traffic.received = false
      if (silent < 2) return
      this.host.log(
        `closing AMQP connection of ${this.peer.address}: missed heartbeats from client, timeout: ${heartbeat}s`,
      )
      this.peer.close()
    })
  }

  private repeat(ms: number, act: () => void): void {
    const index = this.beats.length
    const next = (): void => {
      this.beats[index] = this.host.after(ms, () => {
        next()
        act()
      })
    }
    next()
  }

  private open(name: string): void {
    this.vhost = this.host.vhost(name)
    if (this.vhost === undefined) throw new AmqpError('NOT_ALLOWED', `vhost ${name} not found`)
    this.state = 'open'
    this.send(0, 'connection.open-ok')
    // The handshake takes no time here. If it counted, the first heartbeat would come just when a strict client gives up.
    this.traffic.sent = false
  }

  private answerClose(): void {
    this.endChannels()
    this.send(0, 'connection.close-ok')
    this.closed()
    // The client may still be sending messages. A closed socket would answer them with a reset.
    this.beats.push(this.host.after(LINGER, () => this.peer.close()))
  }

  private sessionOf(number: number): Session {
    const { peer, host, user, supportsCancelNotify } = this
    return {
      vhost: this.vhost!,
      owner: this,
      node: peer.node,
      user,
      number,
      supportsCancelNotify,
      lastQueue: '',
      send: (name, given) => this.send(number, name, given),
      sendContent: (name, given, message) => this.sendContent(number, name, given, message),
      fail: (error) => this.fail(error, number),
      note: (kind, data) => host.note(kind, { ...data, client: peer.node }),
    }
  }

  private fail(error: AmqpError, number = 0, method?: MethodName): void {
    const { classId, methodId } = method === undefined ? { classId: 0, methodId: 0 } : numbersOf(method)
    const about = { replyCode: error.code, replyText: error.message.slice(0, 255), classId, methodId }
    const cause = method === undefined ? '' : `, after ${method}`
    this.host.log(
      `error on AMQP connection of ${this.peer.address}, channel ${number}${cause}: ${error.message}`,
    )
    const channel = this.channels.get(number)
    if (error.isOfChannel && channel instanceof Channel) {
      this.channels.set(number, 'closing')
      channel.close()
      return this.send(number, 'channel.close', about)
    }
    this.state = 'closing'
    this.endChannels()
    this.send(0, 'connection.close', about)
  }

  /** Ends all channels, and deletes the exclusive queues of this connection. */
  private endChannels(): void {
    const channels = [...this.channels.values()]
    this.channels.clear()
    for (const channel of channels) if (channel instanceof Channel) channel.close()
    const owned = [...(this.vhost?.queues.values() ?? [])].filter((queue: Queue) => queue.owner === this)
    for (const queue of owned) this.vhost!.deleteQueue(queue)
  }

  private send<N extends MethodName>(channel: number, name: N, given: Partial<Arguments<N>> = {}): void {
    this.write(frame(METHOD, channel, encodeMethod(name, given)))
  }

  private sendContent<N extends MethodName>(
    channel: number,
    name: N,
    given: Partial<Arguments<N>>,
    message: Message,
  ): void {
    this.write(
      frame(METHOD, channel, encodeMethod(name, given)) +
        contentFrames(channel, message.stored, this.limits.frameMax),
    )
  }

  private write(bytes: string): void {
    if (this.state === 'closed') return
    this.traffic.sent = true
    this.peer.write(bytes)
  }
}

/** @throws AmqpError when a limit of a client is out of range. 0 means no limit */
function checkNegotiated(name: string, value: number, least: number, most: number): void {
  if (value >= least && value <= most) return
  const limit =
    value > 0 && value < least
      ? `lower than the minimum allowed value (${least})`
      : `higher than the maximum allowed value (${most})`
  throw new AmqpError('NOT_ALLOWED', `negotiated ${name} = ${value} is ${limit}`)
}
