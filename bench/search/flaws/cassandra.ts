import { at, CallTimeoutError, type Env, nemesis, type NodeId, type Process, scenario } from 'seedbed'
import { type Answer, clients, duration, isMajority, recovery, type Request, safety } from './common.js'
import { cut, operations, type Proof } from './proof.js'

/** The time for which a coordinator waits for a replica, ms. */
const CALL_TIMEOUT = 100
/** The time for which a coordinator competes with others for one request, ms. */
const CONTENTION_TIMEOUT = 1000
/** The longest pause between two attempts, ms. */
const BACKOFF = 100

/** The value of a key, and each client's latest request for it. */
interface Row {
  readonly value: string | null
  readonly sessions: Readonly<Record<NodeId, { serial: number; result: string | null } | undefined>>
}

interface Proposal {
  readonly ballot: number
  readonly row: Row
}

/** A replica's state for one key. */
interface Register {
  readonly promised: number
  /** The latest accepted proposal, until it or a later one is committed. */
  readonly accepted: Proposal | null
  readonly committed: Proposal
}

type Call =
  | { type: 'prepare'; key: string; ballot: number }
  | { type: 'propose' | 'commit'; key: string; proposal: Proposal }

/** A replica's answer, with its register as it was before the call. */
interface Reply {
  readonly ok: boolean
  readonly register: Register
}

const EMPTY: Register = {
  promised: 0,
  accepted: null,
  committed: { ballot: 0, row: { value: null, sessions: {} } },
}

const later = (a: Proposal, b: Proposal | null): Proposal => (b !== null && b.ballot > a.ballot ? b : a)

function execute({ value, sessions }: Row, { client, serial, input }: Request): Row {
  const session = { serial, result: input.f === 'get' ? value : null }
  return { value: input.f === 'put' ? input.value : value, sessions: { ...sessions, [client]: session } }
}

/**
 * Paxos for each key without a leader, as in Cassandra's lightweight transactions. The server that gets a request coordinates it: it
 * prepares a ballot, completes an unfinished proposal if it finds one, and then proposes and commits the new row. Reads do the same.
 *
 * The flaw `ballot`: a replica keeps one ballot for its promise and its accepted proposal. Each promise makes an old proposal look newer,
 * so a coordinator can complete it again after a later one has been committed.
 */
class Cassandra implements Process<Request | Call> {
  readonly registers = new Map<string, Register>()
  /** The highest ballot in the answers of replicas. */
  highestBallot = 0
  /** The requests that this server coordinates now. */
  readonly active = new Set<string>()

  constructor(
    readonly env: Env<Call | Answer>,
    readonly fixed: boolean,
  ) {}

  start(): void {
    for (const [key, register] of this.env.disk.recover<[string, Register]>('paxos'))
      this.registers.set(key, register)
  }

  async receive(request: Request): Promise<void> {
    const id = `${request.client} ${request.serial}`
    if (this.active.has(id)) return
    this.active.add(id)
    const deadline = this.env.uptime() + CONTENTION_TIMEOUT
    while (this.env.uptime() < deadline && !(await this.attempt(request)))
      await this.env.sleep(this.env.random('backoff').int(1, BACKOFF))
    this.active.delete(id)
  }

  serve(call: Call): Reply {
    const register = this.registers.get(call.key) ?? EMPTY
    const next = this.step(register, call)
    if (next !== null) {
      this.env.disk.append('paxos', [call.key, next])
      this.env.disk.flush()
      this.registers.set(call.key, next)
    }
    return { ok: next !== null, register }
  }

  /** Returns the register after a call; null if the replica refuses the call. */
  private step({ promised, accepted, committed }: Register, call: Call): Register | null {
    if (call.type === 'prepare') {
      const { ballot } = call
      if (ballot <= promised) return null
      return {
        promised: ballot,
        accepted: this.fixed ? accepted : accepted && { ...accepted, ballot },
        committed,
      }
    }
    const { proposal } = call
    if (call.type === 'propose')
      return proposal.ballot < promised ? null : { promised: proposal.ballot, accepted: proposal, committed }
    const isOpen = accepted !== null && accepted.ballot > proposal.ballot
    return { promised, accepted: isOpen ? accepted : null, committed: later(committed, proposal) }
  }

  /** Runs one ballot. Returns whether the request has been executed. */
  private async attempt(request: Request): Promise<boolean> {
    const { key } = request.input
    const ballot = this.nextBallot(key)
    const promises = await this.askMajority({ type: 'prepare', key, ballot })
    if (promises === null) return false
    const committed = promises.map((register) => register.committed).reduce(later)
    if (this.answer(request, committed.row)) return true
    const latest = promises.map((register) => register.accepted).reduce(later, committed)
    const row = latest === committed ? execute(committed.row, request) : latest.row
    const proposal = { ballot, row }
    if ((await this.askMajority({ type: 'propose', key, proposal })) === null) return false
    await this.askMajority({ type: 'commit', key, proposal })
    return this.answer(request, row)
  }

  /** Returns a new ballot. The local replica promises it first, so this server cannot use it again after a restart. */
  private nextBallot(key: string): number {
    const servers = this.env.nodes('server')
    const highest = Math.max(this.highestBallot, this.registers.get(key)?.promised ?? 0)
    return (Math.floor(highest / servers.length) + 1) * servers.length + servers.indexOf(this.env.id)
  }

  /** Returns the registers of the first majority that agrees; null at the first refusal or time-out. */
  private async askMajority(call: Call): Promise<Register[] | null> {
    const local = this.serve(call)
    if (!local.ok) return null
    const registers = [local.register]
    const pending = new Map(this.env.peers.map((peer) => [peer, this.ask(peer, call)]))
    while (!isMajority(registers.length, this.env)) {
      const [peer, reply] = await Promise.race(pending.values())
      pending.delete(peer)
      this.highestBallot = Math.max(this.highestBallot, reply?.register.promised ?? 0)
      if (!reply?.ok) return null
      registers.push(reply.register)
    }
    return registers
  }

  private async ask(peer: NodeId, call: Call): Promise<[NodeId, Reply | null]> {
    try {
      return [peer, await this.env.call<Reply>(peer, call, { timeout: CALL_TIMEOUT })]
    } catch (error) {
      if (error instanceof CallTimeoutError) return [peer, null]
      throw error
    }
  }

  /** Sends the result of a request if a chosen row has it. Returns whether the request has been executed. */
  private answer({ client, serial }: Request, row: Row): boolean {
    const session = row.sessions[client]
    if (session?.serial === serial) this.env.send(client, { type: 'reply', serial, result: session.result })
    return session !== undefined && session.serial >= serial
  }
}

export default scenario({
  name: 'cassandra',
  parameters: { bug: 'ballot', fixed: false },
  choices: { bug: ['ballot'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env<Call | Answer>) => new Cassandra(env, fixed) },
    clients,
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

/**
 * n3 accepts a write and crashes before the commit. n1 and n2 commit a second write. Then n3 restarts, and its promises for a read raise
 * the ballot of the first write above that of the second.
 */
export const ballot: Proof = {
  operations: operations(['c1', 500, 'a'], ['c1', 1000, 'b'], ['c3', 2000]),
  faults: [
    at(500).crash('n3', { afterEffects: 6 }).until(1500),
    cut('n3', 'n1 n2', 1500, 2050),
    cut('c3', 'n1 n2', 1500),
  ],
  violates: 'linearizable',
  seeds: [0, 1, 2],
}
