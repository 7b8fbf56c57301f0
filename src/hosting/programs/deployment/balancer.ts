import http from 'node:http'
import net from 'node:net'
import type { Duplex } from 'node:stream'
import type { NodeId } from '../../../engine/kernel/index.js'

/** The longest time for a connection to an instance, and for the answer to a health check, ms. */
const PATIENCE = 1000
/** The time between two health checks, ms. */
const CHECKED_EVERY = 1000

/**
 * Distributes HTTP requests among the instances of a service in turn. Each request gets a new connection to an instance. If an instance does not accept it, the
 * next one gets the request.
 */
export class Balancer {
  /** The instances that get no new requests, because a deployment replaces them. */
  readonly leaving = new Set<NodeId>()
  /** The instances that have got SIGTERM, but still get requests. As with kube-proxy, a request that they refuse is not repeated. */
  readonly terminating = new Set<NodeId>()
  private readonly unhealthy: Set<NodeId>
  /** Whether an instance has ever passed its health check. */
  private wasReady: boolean
  private turn = 0

  /**
   * @param port - the port of the balancer and of its instances
   * @param health - the path of a health check, which succeeds with a status below 400
   */
  constructor(
    private readonly instances: readonly NodeId[],
    private readonly port: number,
    private readonly health: string | undefined,
  ) {
    this.wasReady = health === undefined
    this.unhealthy = new Set(health === undefined ? [] : instances)
  }

  listen(): void {
    http
      .createServer((request, response) => this.pass(request, response, this.inTurn()))
      .on('upgrade', (request: http.IncomingMessage, client: Duplex) => this.upgrade(request, client))
      .listen(this.port)
    if (this.health === undefined) return
    void this.checkAll()
    setInterval(() => void this.checkAll(), CHECKED_EVERY)
  }

  /** Returns whether an instance accepts connections and passes its health check. */
  isReady(instance: NodeId): Promise<boolean> {
    const { health, port } = this
    return new Promise((resolve) => {
      const target = { host: instance, port, timeout: PATIENCE }
      if (health === undefined) {
        const socket = net.connect(target)
        const end = (accepted: boolean) => () => {
          socket.destroy()
          resolve(accepted)
        }
        socket.once('connect', end(true)).once('error', end(false)).once('timeout', end(false))
      } else {
        const asked = http.get({ ...target, path: health, agent: false }, (answer) => {
          answer.resume()
          resolve(answer.statusCode! < 400)
        })
        asked
          .once('timeout', () => asked.destroy())
          .once('error', () => resolve(false))
          .once('close', () => resolve(false))
      }
    })
  }

  private async checkAll(): Promise<void> {
    await Promise.all(
      this.instances.map(async (instance) => {
        if (await this.isReady(instance)) {
          this.unhealthy.delete(instance)
          this.wasReady = true
        } else this.unhealthy.add(instance)
      }),
    )
  }

  /** Returns the instances in the order in which a new request tries them. */
  private inTurn(): readonly NodeId[] {
    const present = this.instances.filter((one) => !this.leaving.has(one))
    const healthy = present.filter((one) => !this.unhealthy.has(one) || this.terminating.has(one))
    // If all checks fail later, the checks are the likely cause.
    const all = healthy.length > 0 || !this.wasReady ? healthy : present
    const first = this.turn++ % Math.max(1, all.length)
    return [...all.slice(first), ...all.slice(0, first)]
  }

  /** Passes a request to the first of these instances that accepts a connection. */
  private pass(
    request: http.IncomingMessage,
    response: http.ServerResponse,
    [host, ...others]: readonly NodeId[],
  ): void {
    if (host === undefined) return void response.writeHead(503).end('no instance is available')
    const { method, url: path, headers } = request
    const passed = http.request({
      host,
      port: this.port,
      method,
      path,
      headers: { ...headers, connection: 'close' },
      agent: false,
    })
    let connected = false
    passed.once('socket', (socket) => {
      const late = setTimeout(() => passed.destroy(new Error('no connection')), PATIENCE)
      socket
        .once('close', () => clearTimeout(late))
        .once('connect', () => {
          clearTimeout(late)
          connected = true
          request.pipe(passed)
        })
    })
    passed.once('error', (error) => {
      if (!connected && !this.terminating.has(host)) return this.pass(request, response, others)
      if (response.headersSent) response.destroy()
      else response.writeHead(502).end(`${host} has not answered: ${error.message}`)
    })
    passed.once('response', (answer) => {
      const { connection: _, ...own } = answer.headers
      response.writeHead(answer.statusCode!, own)
      answer.once('error', () => response.destroy()).pipe(response)
    })
    response.once('close', () => passed.destroy())
  }

  /** Connects a WebSocket to an instance. */
  private upgrade({ method, url, rawHeaders }: http.IncomingMessage, client: Duplex): void {
    const [host] = this.inTurn()
    if (host === undefined) return void client.destroy()
    const instance = net.connect({ host, port: this.port }, () => {
      const lines = rawHeaders.map((text, i) => (i % 2 === 0 ? `${text}: ` : `${text}\r\n`))
      instance.write(`${method} ${url} HTTP/1.1\r\n${lines.join('')}\r\n`)
      client.pipe(instance).pipe(client)
    })
    instance.once('error', () => client.destroy())
    client.once('error', () => instance.destroy())
  }
}
