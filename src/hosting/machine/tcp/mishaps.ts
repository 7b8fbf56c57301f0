/** Carries out the faults of single connections at one machine. */
import type { ConnectionFaults, NodeId } from '../../../engine/kernel/index.js'
import type { Effects } from '../effects.js'
import { oldWriterOf } from '../failovers.js'
import type { Connection } from './connection.js'
import type { Segment } from './segment.js'

const HTTP_REQUEST = /^[A-Z]{3,7} \S+ HTTP\/1\.[01]\r\n/
const REASONS = { 429: 'Too Many Requests', 500: 'Internal Server Error', 503: 'Service Unavailable' }
const PAGE =
  '<html>\r\n<head><title>502 Bad Gateway</title></head>\r\n<body><h1>502 Bad Gateway</h1></body>\r\n</html>\r\n'

type HttpError = keyof typeof REASONS | 'page'

function responseOf(error: HttpError, request: string): string {
  const [status, type, body] =
    error === 'page'
      ? ['502 Bad Gateway', 'text/html', PAGE]
      : [`${error} ${REASONS[error]}`, 'application/json', JSON.stringify({ message: REASONS[error] })]
  const head = [
    `HTTP/1.1 ${status}`,
    `Content-Type: ${type}`,
    `Content-Length: ${body.length}`,
    ...(error === 429 || error === 503 ? ['Retry-After: 1'] : []),
    'Connection: close',
  ]
  return `${head.join('\r\n')}\r\n\r\n${request.startsWith('HEAD ') ? '' : body}`
}

/** The parts of a machine's TCP that these faults use. */
interface Machine {
  readonly connections: ReadonlyMap<string, Connection>
  /** Calls `act` as the machine, which informs the program in a later event. */
  behindProgram(act: () => void): void
  flush(): void
}

export class Mishaps implements ConnectionFaults {
  /** The ids of the connections that lose all segments. They outlive their ends, so that not even a reset gets through. */
  private readonly silent = new Set<string>()

  constructor(
    private readonly effects: Effects,
    private readonly machine: Machine,
  ) {}

  closeIdle(client: NodeId | undefined): number {
    const idle = this.open().filter(({ up, peer, owes }) => !up && !owes && (client ?? peer) === peer)
    this.machine.behindProgram(() => {
      for (const connection of idle) connection.dismiss()
      this.machine.flush()
    })
    return idle.length
  }

  silence(server: NodeId, nth: number | undefined): number {
    const all = this.open().filter(({ up, peer }) => up && peer === server)
    const chosen = nth === undefined || all.length === 0 ? all : [all[(nth - 1) % all.length]]
    for (const { id } of chosen) this.silent.add(id)
    return chosen.length
  }

  failOver(move: () => void): number {
    const isOld = ({ id }: Connection): boolean => oldWriterOf(this.effects.env, id) !== undefined
    const current = [...this.machine.connections.values()].filter((one) => !one.up && !isOld(one))
    move()
    const left = current.filter(isOld)
    // The new writer knows nothing of their transactions and locks. No reset reaches the client.
    this.machine.behindProgram(() => {
      for (const connection of left) if (this.isSilent(connection.id)) connection.cut()
    })
    return left.length
  }

  isSilent(id: string): boolean {
    return this.silent.has(id) || oldWriterOf(this.effects.env, id)?.is === 'away'
  }

  /** Returns whether a segment that this machine sends is lost. A connection that a fault waits for goes silent with its first data. */
  loses({ id, up, type }: Segment, to: NodeId): boolean {
    if (up && type === 'tcp data' && !this.silent.has(id)) {
      const { env } = this.effects
      const silences = env.suffers(to, 'silence-connections') as ((peer: NodeId) => boolean) | undefined
      if (silences?.(env.id) === true) this.silent.add(id)
    }
    return this.isSilent(id)
  }

  /** Is called when a server begins an answer. */
  answers(connection: Connection): void {
    const by = this.faultFor<'close' | 'reset'>('cut-answers', connection)
    if (by === undefined) return
    this.effects.attempt(
      () => this.effects.env.note('seedbed/cut', { client: connection.peer, connection: connection.id }),
      undefined,
    )
    this.machine.behindProgram(() => (by === 'reset' ? connection.cut() : connection.dismiss()))
  }

  /** Is called when a request begins to arrive at a server. */
  isAsked(connection: Connection, data: string): void {
    const { env } = this.effects
    if (env.suffers(env.id, 'http-error') === undefined || !HTTP_REQUEST.test(data)) return
    const error = this.faultFor<HttpError>('http-error', connection)
    if (error !== undefined) this.machine.behindProgram(() => connection.dismiss(responseOf(error, data)))
  }

  private faultFor<T>(kind: string, { peer }: Connection): T | undefined {
    const { env } = this.effects
    const decide = env.suffers(env.id, kind) as ((peer: NodeId) => T | undefined) | undefined
    // No proxy stands between the programs of one machine.
    return peer === env.id ? undefined : decide?.(peer)
  }

  private open(): Connection[] {
    const own = this.effects.env.id
    return [...this.machine.connections.values()].filter(
      ({ isOpen, id, peer }) => isOpen && peer !== own && !this.isSilent(id),
    )
  }
}
