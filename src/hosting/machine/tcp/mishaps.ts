/** Carries out the faults of single connections at one machine. */
import type { HostEnv, NodeId } from '../../../engine/kernel/index.js'
import type { ConnectionFaults } from '../../../engine/kernel/host-env.js'
import type { Effects } from '../effects.js'
import { Addresses } from '../addresses.js'
import { addOldWriter, NO_WRITER, type OldWriter, oldWriterOf, writerOf } from '../failovers.js'
import type { Connection } from './connection.js'
import type { Segment } from './segment.js'

const HTTP_REQUEST = /^[A-Z]{3,7} \S+ HTTP\/1\.[01]\r\n/
const REASONS = { 429: 'Too Many Requests', 500: 'Internal Server Error', 503: 'Service Unavailable' }
const PAGE =
  '<html>\r\n<head><title>502 Bad Gateway</title></head>\r\n<body><h1>502 Bad Gateway</h1></body>\r\n</html>\r\n'

/** The name of the ids of the connections that a server has left silent, among its belongings. */
const LEFT_SILENT = 'silent connections'

type HttpError = keyof typeof REASONS | 'page'
type Belongings = ReturnType<HostEnv['belongingsOf']>
type Way = 'close' | 'reset' | 'silence'

/** Returns the first half of an answer. Of HTTP, that is the head and half of the body, because clients handle a cut in the head like a missing answer. */
function halfOf(answer: string): string {
  const head = answer.startsWith('HTTP/1.') ? answer.indexOf('\r\n\r\n') + 4 : 0
  return answer.slice(0, head + Math.floor((answer.length - head) / 2))
}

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
interface TcpFaultTarget {
  readonly connections: ReadonlyMap<string, Connection>
  /** Calls `act` as the machine, which informs the program in a later event. */
  behindProgram(act: () => void): void
  flush(): void
}

export class Mishaps implements ConnectionFaults {
  /** The ids of the connections that lose all segments. They outlive their ends, so that not even a reset gets through. */
  private readonly silent = new Set<string>()
  private readonly belongings = new Map<NodeId, Belongings>()

  constructor(
    private readonly effects: Effects,
    private readonly machine: TcpFaultTarget,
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

  refusesFailover(process: object, old: OldWriter['is']): string | undefined {
    const writer = writerOf(process)
    return writer.refusesFailover === undefined ? NO_WRITER : writer.refusesFailover(old)
  }

  demote(process: { act?(work: () => void): unknown }, count: (connections: number) => void): unknown {
    if (this.refusesFailover(process, 'read-only') !== undefined) return undefined
    const work = (): void => count(this.failOver(process, 'read-only'))
    return 'exports' in process ? process.act!(work) : work()
  }

  failOver(process: object, is: OldWriter['is']): number {
    const { env } = this.effects
    const writer = writerOf(process)
    const isOld = ({ id }: Connection): boolean => oldWriterOf(env, id) !== undefined
    const current = [...this.machine.connections.values()].filter((one) => !one.up && !isOld(one))
    addOldWriter(env, { address: new Addresses(env).of(env.id), is, replicas: writer.replicaNodes ?? [] })
    writer.demote?.()
    const left = current.filter(isOld)
    // The new writer knows nothing of their transactions and locks. No reset reaches the client.
    this.machine.behindProgram(() => {
      for (const connection of left) if (this.isSilent(connection.id)) connection.cut()
    })
    return left.length
  }

  isSilent(id: string): boolean {
    return this.silent.has(id) || oldWriterOf(this, id)?.is === 'away'
  }

  /** Returns whether a connection is silent at this end or at the other one. */
  isDead({ id, peer }: Pick<Connection, 'id' | 'peer'>): boolean {
    const left = this.belongingsOf(peer).get(LEFT_SILENT) as { readonly ids?: Set<string> } | undefined
    return this.isSilent(id) || left?.ids?.has(id) === true
  }

  /** Returns what a node keeps across restarts. Checks ask too, and must not use the `env`. */
  belongingsOf(node: NodeId): Belongings {
    const known =
      this.belongings.get(node) ?? this.effects.attempt(() => this.effects.env.belongingsOf(node), undefined)
    if (known !== undefined) this.belongings.set(node, known)
    return known ?? new Map<string, never>()
  }

  /** Returns whether a segment that this machine sends is lost. A connection that a fault waits for goes silent with its first data. */
  loses({ id, up, type }: Segment, to: NodeId): boolean {
    if (up && type === 'tcp data' && !this.silent.has(id)) {
      const { env } = this.effects
      const silences = this.faultAt<(peer: NodeId) => boolean>(to, 'silence-connections', env.id)
      if (silences?.(env.id) === true) this.silent.add(id)
    }
    return this.isSilent(id)
  }

  /** Is called when a server begins an answer or its greeting. `step` is the number of that answer within the connection. */
  answers(connection: Connection, data: string, step: number): void {
    const { id, peer } = connection
    type Cuts = (id: string, step: number) => { by: Way; delivers?: 'half' | 'all' } | undefined
    const { by, delivers } = this.faultFor<Cuts>('cut-answers', peer)?.(id, step) ?? {}
    if (by === undefined) return
    this.effects.attempt(
      () => this.effects.env.note('seedbed/cut', { client: peer, connection: id }),
      undefined,
    )
    this.end(connection, by, delivers && (delivers === 'half' ? halfOf(data) : data))
  }

  /** Is called when a request begins to arrive at a server. */
  isAsked(connection: Connection, data: string): void {
    const fails = this.faultFor<() => { answer: HttpError; cut?: Way }>('http-error', connection.peer)
    if (fails === undefined || !HTTP_REQUEST.test(data)) return
    const { answer, cut } = fails()
    const response = responseOf(answer, data)
    this.end(connection, cut ?? 'close', cut === undefined ? response : halfOf(response))
  }

  /** Ends an accepted connection after its last data. The server loses a silent one too, and so keeps no locks for it. */
  private end(connection: Connection, by: Way, last: string | undefined): void {
    this.machine.behindProgram(() => {
      if (by === 'close') return connection.dismiss(last)
      if (last !== undefined) connection.sendAtOnce(last)
      if (by === 'silence') this.leaveSilent(connection.id)
      return connection.cut()
    })
  }

  private leaveSilent(id: string): void {
    const belonging = { ids: this.silent.add(id), release() {} }
    this.belongingsOf(this.effects.env.id).set(LEFT_SILENT, belonging)
  }

  private faultFor<T>(kind: string, client: NodeId): T | undefined {
    const own = this.effects.env.id
    // No proxy stands between the programs of one machine.
    return client === own ? undefined : this.faultAt(own, kind, client)
  }

  private faultAt<T>(server: NodeId, kind: string, client: NodeId): T | undefined {
    const { env } = this.effects
    return (env.suffers(server, `${kind} ${client}`) ?? env.suffers(server, kind)) as T | undefined
  }

  private open(): Connection[] {
    const own = this.effects.env.id
    return [...this.machine.connections.values()].filter(
      (one) => one.isOpen && one.peer !== own && !this.isDead(one),
    )
  }
}
