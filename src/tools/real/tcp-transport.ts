import { once } from 'node:events'
import net from 'node:net'
import tls from 'node:tls'
import { InputError, shown } from '../../engine/input/input-error.js'
import { reasonOf } from '../../engine/kernel/reason-of.js'
import { frameOf, FrameReader, LARGEST_FRAME } from './frames.js'
import { type Address, addressOf, type RealNodeOptions, type RealTransport, type Roles } from './options.js'

/** Messages for a node are lost while more bytes than this wait for it. */
const LARGEST_QUEUE = 4 * 2 ** 20
/** Each waiting message also takes memory besides its bytes. */
const MOST_WAITING = 10_000
const LARGEST_GREETING = 256
const MOST_CONNECTIONS = 2048
/** The time between two signs of life, ms. After some silent ones a connection is replaced, because TCP would wait for minutes. */
const [BEAT, MOST_SILENT] = [1000, 3]
/** The pause before the next attempt to connect, ms. */
const RETRY = 100
/** The same warning is repeated only after so many beats, and so many different ones are given in this time. */
const QUIET_BEATS = 30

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
  private readonly warned = new Set<string>()
  private receive!: Parameters<RealTransport['start']>[0]
  private server: net.Server | undefined
  private heart: NodeJS.Timeout | undefined
  private beats = 0

  /** @throws InputError for an invalid address */
  constructor(
    private readonly options: RealNodeOptions,
    private readonly roles: Roles,
    private readonly log: (text: string) => void,
  ) {
    const { id, servers, listen } = options
    this.addresses = new Map(
      Object.entries(servers).map(([name, given]) => [name, addressOf(`servers.${name}`, given, options)]),
    )
    this.own =
      this.addresses.has(id) && listen !== undefined
        ? addressOf('listen', listen, options)
        : this.addresses.get(id)
    const { ca, pfx, requestCert = true } = (options.tls ?? {}) as tls.TlsOptions
    // Node would accept any certificate of a public authority.
    if (options.tls && this.own && requestCert && (ca ?? pfx) === undefined)
      throw new InputError(
        'startNode.tls.ca',
        'is missing; expected the authority of your nodes, or requestCert: false',
      )
  }

  async start(receive: TcpTransport['receive']): Promise<void> {
    this.receive = receive
    if (this.own !== undefined) await this.listen(this.own)
    this.heart = setInterval(() => this.beat(), BEAT)
    for (const name of this.addresses.keys()) if (name !== this.options.id) this.connect(name)
  }

  send(to: string, bytes: Uint8Array): void {
    const link = this.routes.get(to)
    if (bytes.length > LARGEST_FRAME)
      this.warn(`loses a message for ${to}: it has more than ${LARGEST_FRAME} bytes`)
    else if (link !== undefined) this.write(link, bytes)
    else if (this.own === undefined && !this.addresses.has(to))
      this.warn(`loses messages for ${to}: clients have no connections to each other`)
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
    const accept = (socket: net.Socket): void => void this.attach(socket, undefined)
    const secure = this.options.tls && {
      requestCert: true,
      handshakeTimeout: BEAT * MOST_SILENT,
      ...this.options.tls,
    }
    const server: net.Server = (this.server = secure
      ? tls.createServer(secure, accept)
      : net.createServer(accept))
    server.maxConnections = MOST_CONNECTIONS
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
    const [address, secure] = [this.addresses.get(to)!, this.options.tls]
    const link = this.attach(secure ? tls.connect({ ...secure, ...address }) : net.connect(address), to)
    this.routes.set(to, link)
    this.write(link, Buffer.from(`${this.options.id}>${to}`))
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
        this.warn(`closes the connection of ${link.peer ?? socket.remoteAddress}: ${reasonOf(error)}`)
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
    const [{ id }, [from, to]] = [this.options, greeting.split('>')]
    const isClient = this.roles.client.includes(from)
    if (to !== id || from === id || !(isClient || this.addresses.has(from)))
      throw new Error(`it greets with ${shown(greeting)}; expected another server or a client, and ">${id}"`)
    // An earlier connection of this node is left over from a crash.
    for (const other of this.links)
      if (other.peer === from && (isClient || other !== this.routes.get(from))) other.socket.destroy()
    link.peer = from
    if (isClient) this.routes.set(from, link)
    else this.connect(from)
  }

  private write(link: Link, content: Uint8Array): void {
    const { socket, peer, waiting } = link
    if (!socket.writable) return
    if (socket.writableLength > LARGEST_QUEUE || waiting >= MOST_WAITING)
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
    if (++this.beats % QUIET_BEATS === 0) this.warned.clear()
    for (const link of this.links)
      if (++link.silentBeats > MOST_SILENT) link.socket.destroy(new Error('it does not answer'))
      else if (link.peer !== undefined) this.write(link, new Uint8Array())
  }

  private warn(text: string): void {
    if (this.warned.has(text) || this.warned.size >= QUIET_BEATS) return
    this.warned.add(text)
    this.log(text)
  }
}
