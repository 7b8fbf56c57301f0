import {
  type Check,
  type ClientEnv,
  type ClientProcess,
  type Env,
  kvWorkload,
  linearizable,
  type NodeId,
  recovers,
  seconds,
} from 'seedbed'

import { kv } from 'seedbed/check'

export type Input = { f: 'get'; key: string } | { f: 'put'; key: string; value: string }

export interface Request {
  readonly type: 'request'
  readonly client: NodeId
  readonly serial: number
  readonly input: Input
  /** The latest time that a server has reported to this client. Only servers with expiring sessions read it. */
  readonly since: number
}

export type Answer =
  | { type: 'notLeader'; serial: number; leader: NodeId | null }
  | { type: 'reply'; serial: number; result?: string | null; time?: number; expired?: boolean }

/** Asks one server, follows redirections, and tries the next server after 100 ms. */
export class Client implements ClientProcess<Answer, Input> {
  guess: number
  pending: Request | undefined
  since = 0

  constructor(readonly env: ClientEnv<Request>) {
    this.guess = Number(env.id.slice(1)) - 1
  }

  invoke(input: Input, serial: number): void {
    this.pending = { type: 'request', client: this.env.id, serial, input, since: this.since }
    this.ask()
  }

  timeout(): void {
    this.guess++
    this.ask()
  }

  receive(answer: Answer, from: NodeId): void {
    if (answer.serial !== this.pending?.serial) return
    if (answer.type === 'notLeader') return this.redirect(answer.leader, from)
    this.pending = undefined
    this.env.cancelTimer('retry')
    this.since = Math.max(this.since, answer.time ?? 0)
    if (answer.expired) this.env.info()
    else this.env.ok(answer.result)
  }

  private redirect(leader: NodeId | null, from: NodeId): void {
    const servers = this.env.nodes('server')
    if (leader === null || from !== servers[this.guess % servers.length]) return
    this.guess = servers.indexOf(leader)
    this.ask()
  }

  private ask(): void {
    const servers = this.env.nodes('server')
    this.env.send(servers[this.guess % servers.length], this.pending!)
    this.env.setTimer('retry', 100)
  }
}

/** A key-value store that executes each request once, however often a log contains it. */
export class Store {
  private readonly data = new Map<string, string>()
  private readonly sessions = new Map<NodeId, { serial: number; result: string | null }>()

  constructor(private readonly env: Pick<Env<Answer>, 'note' | 'send'>) {}

  /** Executes the request at a position of the log, from 1 on. `null` fills a gap. */
  apply(position: number, request: Request | null): void {
    const what = request === null ? 'nothing' : `request ${request.serial} of ${request.client}`
    this.env.note('applied', [position, what])
    if (request === null) return
    const { client, serial, input } = request
    if (serial <= (this.sessions.get(client)?.serial ?? -1)) return
    if (input.f === 'put') this.data.set(input.key, input.value)
    const result = input.f === 'get' ? (this.data.get(input.key) ?? null) : null
    this.sessions.set(client, { serial, result })
  }

  /** Sends the result of a request if it is the client's latest. Returns whether the request has been executed. */
  answer({ client, serial }: Request): boolean {
    const session = this.sessions.get(client)
    if (session?.serial === serial) this.env.send(client, { type: 'reply', serial, result: session.result })
    return session !== undefined && session.serial >= serial
  }
}

export const isSameRequest = (a: Request | null, b: Request): boolean =>
  a?.client === b.client && a.serial === b.serial

export const isMajority = (count: number, env: Pick<Env, 'peers'>): boolean =>
  2 * count > env.peers.length + 1

/** Returns the largest value that a majority of the servers has reached. */
export function reachedByMajority(
  own: number,
  ofPeers: ReadonlyMap<NodeId, number>,
  { peers }: Pick<Env, 'peers'>,
): number {
  const values = [own, ...peers.map((peer) => ofPeers.get(peer) ?? 0)]
  return values.sort((a, b) => b - a)[values.length >> 1]
}

/** No two servers apply different commands at one position. */
export const agreement: Check = {
  name: 'agreement',
  monitor() {
    const chosen = new Map<number, string>()
    return {
      kinds: ['applied'],
      noted({ id }, _kind, [index, what]: [number, string]) {
        const first = chosen.get(index) ?? what
        chosen.set(index, first)
        return first !== what
          ? `${id} applied ${what} at ${index}, where another server applied ${first}`
          : undefined
      },
    }
  },
}

const workload = kvWorkload({ operations: 20, mix: { get: 1, put: 1, cas: 0, delete: 0 } })

export const clients = { count: 3, process: Client, workload }
export const duration = seconds(5)
export const safety = [agreement, linearizable(kv())]
export const recovery = recovers({ within: seconds(5) })
