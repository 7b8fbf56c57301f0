import { once } from 'node:events'
import net from 'node:net'
import tls from 'node:tls'
import { formatValue } from '../../engine/input/input-error.js'
import { LARGEST_MESSAGE } from '../../engine/kernel/encoding.js'
import { getErrorMessage } from '../../engine/kernel/error-message.js'
import { frameOf, FrameReader, LARGEST_FRAME } from './frames.js'
import { withoutStart } from './greetings.js'
import { type Address, addressOf, NAME, type RealNodeOptions, type RealTransport } from './options.js'
import { type Trust, trustOf, whyNotOf } from './trust.js'

/** Messages for a node are lost while more bytes than this wait for it. */
const LARGEST_QUEUE = 4 * 2 ** 20
/** Each waiting message also takes memory besides its bytes. */
const MAX_WAITING = 10_000
const LARGEST_GREETING = 256
const MAX_CONNECTIONS = 2048
/** The time between two signs of life, ms. After some silent ones a connection is replaced, because TCP would wait for minutes. */
const [BEAT, MAX_SILENT] = [1000, 3]
/** The pause before the next attempt to connect, ms. */
const RETRY = 100

interface Link {
  readonly socket: net.Socket
  /** The node at the other end; undefined until it has greeted. */
  peer: string | undefined
  silentBeats: number
  waiting: number
}

/** Each node connects to all other servers, and names both ends in its first frame. Servers answer a client on its connection. */
export class TcpTransport implements RealTransport {
  private readonly addresses: ReadonlyMap<string, Address>
  private readonly own: Address | undefined
  private readonly links = new Set<Link>()
  /** The link on which each node gets its messages. */
  private readonly routes = new Map<string, Link>()
  private readonly retries = new Map<string, NodeJS.Timeout>()
  /** The accepted sockets, also before their TLS handshake. */
  private readonly accepted = new Set<net.Socket>()
  private readonly trust: Trust | undefined
  private opened: ((peer: string) => void) | undefined
  private receive!: Parameters<RealTransport['start']>[0]
  private server: net.Server | undefined
  private heart: NodeJS.Timeout | undefined

  /** @throws InputError for an invalid address, or invalid options of TLS */
  constructor(
    private readonly options: RealNodeOptions,
    private readonly name: string,
    private readonly warn: (text: string) => void,
  ) {
    const { id, servers, listen } = options
    this.addresses = new Map(
      Object.entries(servers)
        .filter(([, given]) => given !== null)
        .map(([name, given]) => [name, addressOf(`servers.${name}`, given, options)]),
    )
    this.own =
      this.addresses.has(id) && listen !== undefined
        ? addressOf('listen', listen, options)
        : this.addresses.get(id)
    this.trust = options.tls && trustOf(options.tls)
  }

  async start(receive: TcpTransport['receive']): Promise<void> {
    this.receive = receive
    if (this.own !== undefined) await this.listen(this.own)
  }

  /** Begins to connect and to accept. @param opened - is called when a node can get messages on a new connection */
  open(opened: (peer: string) => void): void {
    this.opened = opened
    this.heart = setInterval(() => this.beat(), BEAT)
    for (const name of this.addresses.keys()) if (name !== this.options.id) this.connect(name)
  }

  send(to: string, bytes: Uint8Array): void {
    const link = this.routes.get(to)
    if (bytes.length > LARGEST_FRAME)
      this.warn(`loses a message for ${to}: it has more than ${LARGEST_MESSAGE} bytes`)
    else if (link !== undefined) this.write(link, bytes)
    else if (this.own === undefined && !Object.hasOwn(this.options.servers, to))
      this.warn(`loses messages for ${to}: a client reaches only the nodes in its option servers`)
  }

  /** Sends on the connection that a server has opened. That process may not be the one at the server's address. */
  reply(to: string, bytes: Uint8Array): void {
    for (const link of this.links)
      if (link.peer === to && link !== this.routes.get(to)) this.write(link, bytes)
  }

  /** Gives the last messages a moment to leave. */
  async stop(): Promise<void> {
    clearInterval(this.heart)
    this.heart = undefined
    for (const retry of this.retries.values()) clearTimeout(retry)
    this.server?.close()
    const sockets = [...this.links].map(({ socket }) => socket)
    const destroy = (): void => [...sockets, ...this.accepted].forEach((socket) => socket.destroy())
    const limit = setTimeout(destroy, BEAT)
    await Promise.all(sockets.map((socket) => new Promise((resolve) => socket.end().once('close', resolve))))
    clearTimeout(limit)
    destroy()
  }

  private async listen(address: Address): Promise<void> {
    // A node that still waits for its folder must not disturb the one that has it.
    const accept = (socket: net.Socket): void =>
      void (this.heart ? this.attach(socket, undefined) : socket.destroy())
    const secure = this.trust && { handshakeTimeout: BEAT * MAX_SILENT, ...this.trust.listening }
    const server: net.Server = (this.server = secure
      ? tls.createServer(secure, accept)
      : net.createServer(accept))
    server.maxConnections = MAX_CONNECTIONS
    server.on('drop', () => this.warn(`refuses a connection: it has ${MAX_CONNECTIONS} already`))
    server.on('connection', (socket) =>
      this.accepted.add(socket.on('close', () => this.accepted.delete(socket))),
    )
    server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: tls.TLSSocket) => {
      this.warn(`refuses a TLS connection: ${String(socket.authorizationError ?? error.code)}`)
      socket.destroy()
    })
    await once(server.listen(address), 'listening')
    server.on('error', (error) => this.warn(`cannot accept a connection: ${error.message}`))
  }

  private connect(to: string): void {
    clearTimeout(this.retries.get(to))
    if (this.heart === undefined || this.routes.has(to)) return
    const address = this.addresses.get(to)!
    const secure = this.trust?.connecting(to)
    const link = this.attach(secure ? tls.connect({ ...secure, ...address }) : net.connect(address), to)
    this.routes.set(to, link)
    this.write(link, Buffer.from(`${this.name}>${to}`))
    this.opened!(to)
    link.socket.on(
      'close',
      () =>
        this.heart &&
        this.retries.set(
          to,
          setTimeout(() => this.connect(to), RETRY),
        ),
    )
  }

  private attach(socket: net.Socket, peer: string | undefined): Link {
    const link: Link = { socket: socket.setNoDelay(), peer, silentBeats: 0, waiting: 0 }
    const reader = new FrameReader(peer === undefined ? LARGEST_GREETING : LARGEST_FRAME)
    this.links.add(link)
    socket.on('data', (chunk: Buffer) => {
      try {
        for (const frame of reader.read(chunk)) {
          if (link.peer === undefined) this.greeted(link, frame.toString())
          else if (frame.length > 0 && !this.receive(link.peer, frame))
            throw new Error('a frame has no valid message')
          reader.largest = LARGEST_FRAME
        }
        if (link.peer !== undefined) link.silentBeats = 0
      } catch (error) {
        this.warn(`closes the connection of ${link.peer ?? socket.remoteAddress}: ${getErrorMessage(error)}`)
        socket.destroy()
      }
    })
    socket.on(
      'error',
      ({ code, message }: NodeJS.ErrnoException) =>
        peer && this.warn(`cannot reach ${peer}: ${code ?? message}`),
    )
    socket.on('close', () => {
      this.links.delete(link)
      if (this.routes.get(link.peer!) === link) this.routes.delete(link.peer!)
    })
    return link
  }

  private greeted(link: Link, greeting: string): void {
    const { id, servers } = this.options
    const [from, to] = greeting.split('>')
    const name = withoutStart(from)
    const isClient = !this.addresses.has(from)
    if (to !== id || name === id || !NAME.test(name))
      throw new Error(
        `it greets with ${formatValue(greeting)}; expected another server or a client, and ">${id}"`,
      )
    if (isClient && Object.hasOwn(servers, name))
      throw new Error(`${name} is a server that has left, or a client with its name`)
    const wrong = this.trust && whyNotOf(name, (link.socket as tls.TLSSocket).getPeerCertificate())
    if (wrong) throw wrong
    // An earlier connection of this node is left over from a crash.
    for (const other of this.links)
      if (other.peer === from && (isClient || other !== this.routes.get(from))) other.socket.destroy()
    link.peer = from
    if (!isClient) return this.connect(from)
    this.routes.set(from, link)
    this.opened!(from)
  }

  private write(link: Link, content: Uint8Array): void {
    const { socket, peer, waiting } = link
    if (!socket.writable) return
    if (socket.writableLength > LARGEST_QUEUE || waiting >= MAX_WAITING)
      return this.warn(`loses messages for ${peer}: its queue is full`)
    // The messages of one turn of the event loop share a system call.
    if (socket.writableCorked === 0) {
      socket.cork()
      setImmediate(() => socket.uncork())
    }
    link.waiting++
    socket.write(frameOf(content), () => link.waiting--)
  }

  private beat(): void {
    for (const link of this.links)
      if (++link.silentBeats > MAX_SILENT) link.socket.destroy(new Error('it does not answer'))
      else if (link.peer !== undefined) this.write(link, new Uint8Array())
  }
}
