// One incarnation of a NATS server. Core NATS stores nothing, so the disk is not used.
import { asText, ServerProcess, type HostEnv, type Peer, type PeerHandler } from 'seedbed/server'
import {
  isPattern,
  isSubject,
  matches,
  readFrame,
  writeMessage,
  type Frame,
  type Message,
} from './protocol.js'

export interface NatsOptions {
  port: number
  /** The largest size of a message with its headers, in bytes. */
  maxPayload: number
  /** The number of bytes that may wait for a client before it is disconnected. */
  maxPending: number
  /** The time between two pings of the server, in ms. */
  pingInterval: number
}

/** The note that the server records for each message that it receives. */
export const PUBLISHED = 'nats/published'
export interface Published {
  subject: string
  payload: string
}

interface Client {
  peer: Peer
  /** The options that the client has sent in CONNECT. */
  wants: {
    verbose: boolean
    pedantic: boolean
    echo: boolean
    headers?: boolean
    no_responders?: boolean
    protocol?: number
  }
  unread: string
  unansweredPings: number
}

interface Subscription {
  client: Client
  sid: string
  pattern: string
  queue: string | undefined
  delivered: number
  limit: number
}

const MAX_CONTROL_LINE = 4096
const MAX_UNANSWERED_PINGS = 2
const NO_RESPONDERS = 'NATS/1.0 503\r\n\r\n'

export class NatsServer extends ServerProcess {
  readonly #options: NatsOptions
  readonly #clients = new Set<Client>()
  #subscriptions: Subscription[] = []
  #listener: { close(): void } | undefined
  isLameDuck = false

  constructor(env: HostEnv, options: NatsOptions) {
    super(env, 'nats')
    this.#options = options
  }

  begin(): void {
    this.#listener = this.listen(this.#options.port, (peer) => this.#accept(peer))
  }

  /** Stops listening, warns the clients, closes their connections one by one after `grace` ms, and ends the process. */
  enterLameDuckMode(grace: number): boolean {
    if (this.isLameDuck) return false
    this.isLameDuck = true
    this.#listener?.close()
    for (const { peer, wants } of this.#clients) if (wants.protocol) peer.write(this.#info())
    this.after(grace, () => this.#evictNext())
    return true
  }

  #evictNext(): void {
    if (this.#clients.size === 0) this.exit('lame duck mode is over')
    this.#close(this.#pick([...this.#clients]))
    this.after(500 + 500 * this.random(), () => this.#evictNext())
  }

  #accept(peer: Peer): PeerHandler {
    const client: Client = {
      peer,
      wants: { verbose: true, pedantic: true, echo: true },
      unread: '',
      unansweredPings: 0,
    }
    this.#clients.add(client)
    peer.write(this.#info())
    this.after(this.#options.pingInterval, () => this.#ping(client))
    return { received: (data) => this.#read(client, data), closed: () => this.#forget(client) }
  }

  #info(): string {
    const { port, maxPayload } = this.#options
    const info = {
      server_id: 'SEEDBED',
      version: '2.9.10',
      proto: 1,
      port,
      headers: true,
      max_payload: maxPayload,
      ldm: this.isLameDuck,
    }
    return `INFO ${JSON.stringify(info)}\r\n`
  }

  #ping(client: Client): void {
    if (!this.#clients.has(client)) return
    if (++client.unansweredPings > MAX_UNANSWERED_PINGS) return this.#close(client, 'Stale Connection')
    client.peer.write('PING\r\n')
    this.after(this.#options.pingInterval, () => this.#ping(client))
  }

  /** Handles each complete frame, and keeps the rest until more data arrive. */
  #read(client: Client, data: string): void {
    client.unread += data
    while (this.#clients.has(client)) {
      const [line = ''] = client.unread.split('\n', 1)
      if (line.length > MAX_CONTROL_LINE) return this.#close(client, 'maximum control line exceeded')
      const frame = readFrame(client.unread)
      if (frame === undefined) return
      if (frame.isMalformed) return this.#close(client)
      if (frame.end - line.length - 3 > this.#options.maxPayload)
        return this.#close(client, 'Maximum Payload Violation')
      if (frame.end > client.unread.length) return
      if (client.unread[frame.end - 1] !== '\n') return this.#close(client, 'Unknown Protocol Operation')
      client.unread = client.unread.slice(frame.end)
      this.#handle(client, frame)
    }
  }

  /** Like the real server, it closes the connection without a word if the arguments are wrong. */
  #handle(client: Client, { verb, args, headers, payload }: Frame): void {
    const [first = '', second] = args
    switch (verb) {
      case 'CONNECT':
        return this.#connect(client, args.join(' '))
      case 'PING':
        return client.peer.write('PONG\r\n')
      case 'PONG':
        client.unansweredPings = 0
        return
      case 'SUB':
        if (args.length < 2 || args.length > 3) return this.#close(client)
        return this.#subscribe(client, first, args.at(-1)!, args.length === 3 ? second : undefined)
      case 'UNSUB':
        if (args.length < 1 || args.length > 2) return this.#close(client)
        return this.#unsubscribe(client, first, Number(second) || 0)
      case 'PUB':
      case 'HPUB':
        if (args.length < 1 || args.length > 2 || (verb === 'HPUB' && !client.wants.headers))
          return this.#close(client)
        return this.#publish(client, { subject: first, replyTo: second, headers, payload })
      default:
        return this.#close(client, 'Unknown Protocol Operation')
    }
  }

  #connect(client: Client, json: string): void {
    try {
      Object.assign(client.wants, JSON.parse(json))
    } catch {
      return this.#close(client)
    }
    if (client.wants.no_responders && !client.wants.headers)
      return this.#close(client, 'no responders requires headers support')
    this.#confirm(client)
  }

  #subscribe(client: Client, pattern: string, sid: string, queue?: string): void {
    if (!isPattern(pattern)) return this.#complain(client, 'Invalid Subject')
    if (!this.#find(client, sid))
      this.#subscriptions.push({ client, sid, pattern, queue, delivered: 0, limit: Infinity })
    this.#confirm(client)
  }

  /** The limit counts from the beginning of the subscription, and not from now. */
  #unsubscribe(client: Client, sid: string, limit: number): void {
    const subscription = this.#find(client, sid)
    if (subscription) subscription.limit = limit
    this.#dropFinished()
    this.#confirm(client)
  }

  #publish(sender: Client, message: Message): void {
    const { subject, replyTo, payload } = message
    if (sender.wants.pedantic && !isSubject(subject)) this.#complain(sender, 'Invalid Publish Subject')
    this.#confirm(sender)
    this.note(PUBLISHED, { subject: asText(subject), payload: asText(payload) } satisfies Published)

    // Each plain subscription gets the message, and one member of each queue group, chosen at random.
    const interested = this.#matching(subject).filter(({ client }) => client !== sender || sender.wants.echo)
    for (const queue of new Set(interested.map((each) => each.queue))) {
      const members = interested.filter((each) => each.queue === queue)
      for (const receiver of queue === undefined ? members : [this.#pick(members)])
        this.#deliver(receiver, message)
    }

    if (interested.length > 0 || replyTo === undefined || !sender.wants.no_responders) return
    const inbox = this.#matching(replyTo).find(({ client }) => client === sender)
    if (inbox) this.#deliver(inbox, { subject: replyTo, headers: NO_RESPONDERS, payload: '' })
  }

  #deliver(subscription: Subscription, message: Message): void {
    const { client, sid } = subscription
    client.peer.write(writeMessage(sid, client.wants.headers ? message : { ...message, headers: '' }))
    if (++subscription.delivered >= subscription.limit) this.#dropFinished()
    if (client.peer.unsent > this.#options.maxPending) this.#close(client, 'Slow Consumer')
  }

  #find(client: Client, sid: string): Subscription | undefined {
    return this.#subscriptions.find((each) => each.client === client && each.sid === sid)
  }

  #matching(subject: string): Subscription[] {
    return this.#subscriptions.filter(({ pattern }) => matches(pattern, subject))
  }

  #dropFinished(): void {
    this.#subscriptions = this.#subscriptions.filter(({ delivered, limit }) => delivered < limit)
  }

  #pick<T>(list: T[]): T {
    return list.at(Math.floor(this.random() * list.length))!
  }

  #confirm({ peer, wants }: Client): void {
    if (wants.verbose) peer.write('+OK\r\n')
  }

  #complain({ peer }: Client, error: string): void {
    peer.write(`-ERR '${error}'\r\n`)
  }

  #close(client: Client, error?: string): void {
    if (error !== undefined) this.#complain(client, error)
    client.peer.close()
    this.#forget(client)
  }

  #forget(client: Client): void {
    this.#clients.delete(client)
    this.#subscriptions = this.#subscriptions.filter((each) => each.client !== client)
  }
}
