import { at, callers, callQuorum, type Env, nemesis, type NodeId, type Process, scenario } from 'seedbed'
import { type Command, commands, orNull, StateMachine } from './calls.js'
import { duration, reachedByMajority, recovery, safety } from './common.js'
import { crash, cut, lose, numbered, type Proof } from './proof.js'

const SERVERS = ['n1', 'n2', 'n3', 'n4', 'n5']
/** The period of the only timer, ms. A leader sends at each tick, and an election begins after 5 to 10 silent ones. */
const TICK = 50
const TIMEOUT = 100

interface Entry {
  readonly term: number
  readonly command: Command
}

interface Vote {
  readonly type: 'vote'
  readonly term: number
  readonly last: number
  readonly lastTerm: number
}

interface Append {
  readonly type: 'append'
  readonly term: number
  readonly prev: number
  readonly prevTerm: number
  readonly entries: readonly Entry[]
  readonly commit: number
}

interface Appended {
  readonly term: number
  readonly ok: boolean
  /** The follower's commit index. A leader continues from there after a mismatch. */
  readonly commit: number
}

type Saved = Pick<Raft, 'term' | 'vote' | 'log'>

/**
 * Raft with calls and ticks.
 *
 * The flaw `figure8b`: the leader commits an entry of an old term by counting replicas.
 */
class Raft implements Process {
  term = 0
  vote: NodeId | null = null
  log: readonly Entry[] = []
  leads = false
  ticksLeft = 0
  /** The index after which the leader sends entries to each follower. */
  readonly sendAfter = new Map<NodeId, number>()
  readonly matched = new Map<NodeId, number>()
  readonly machine: StateMachine

  constructor(
    readonly env: Env,
    readonly fixed: boolean,
  ) {
    this.machine = new StateMachine(env)
  }

  start(): void {
    Object.assign(this, this.env.disk.recover<Saved>('state').at(-1))
    this.wait()
    this.env.setTimer('tick', TICK)
  }

  async timeout(): Promise<void> {
    this.env.setTimer('tick', TICK)
    if (this.leads) await this.replicate()
    else if (--this.ticksLeft === 0) await this.campaign()
  }

  serve(request: Command | Vote | Append, from: NodeId): Promise<string | null> | Appended | true {
    if ('f' in request) return this.execute(request)
    this.observe(request.term)
    return request.type === 'vote' ? this.onVote(request, from) : this.onAppend(request)
  }

  private async execute(command: Command): Promise<string | null> {
    if (!this.leads) throw new Error('not the leader')
    this.save({ log: [...this.log, { term: this.term, command }] })
    await this.replicate()
    return this.machine.resultOf(command)
  }

  private async campaign(): Promise<void> {
    const { env, log } = this
    const term = this.term + 1
    this.wait()
    this.save({ term, vote: env.id })
    const vote: Vote = { type: 'vote', term, last: log.length, lastTerm: this.termAt(log.length) }
    const votes = await orNull(callQuorum(env, SERVERS, vote, { timeout: TIMEOUT }))
    if (votes === null || this.term !== term) return
    this.leads = true
    this.matched.clear()
    for (const peer of env.peers) this.sendAfter.set(peer, log.length)
    await this.replicate()
  }

  private onVote({ term, last, lastTerm }: Vote, from: NodeId): true {
    const isBehind = (lastTerm - this.termAt(this.log.length) || last - this.log.length) < 0
    if (term < this.term || (this.vote ?? from) !== from || isBehind) throw new Error('no vote')
    this.save({ vote: from })
    this.wait()
    return true
  }

  private async replicate(): Promise<void> {
    await Promise.all(this.env.peers.map((peer) => this.replicateTo(peer)))
  }

  private async replicateTo(peer: NodeId): Promise<void> {
    const { term, log, matched } = this
    const prev = this.sendAfter.get(peer)!
    const commit = this.machine.applied
    const append: Append = {
      type: 'append',
      term,
      prev,
      prevTerm: this.termAt(prev),
      entries: log.slice(prev),
      commit,
    }
    const reply = await orNull(this.env.call<Appended>(peer, append, { timeout: TIMEOUT }))
    if (reply === null) return
    this.observe(reply.term)
    if (this.term !== term) return
    this.sendAfter.set(peer, reply.ok ? log.length : Math.min(reply.commit, prev - 1))
    if (!reply.ok) return
    matched.set(peer, Math.max(matched.get(peer) ?? 0, log.length))
    const replicated = reachedByMajority(this.log.length, matched, this.env)
    if (!this.fixed || this.termAt(replicated) === term) this.commit(replicated)
  }

  private onAppend({ term, prev, prevTerm, entries, commit }: Append): Appended {
    if (term === this.term) this.wait()
    const ok = term === this.term && this.termAt(prev) === prevTerm
    if (ok && entries.some((entry, i) => entry.term !== this.termAt(prev + i + 1)))
      this.save({ log: [...this.log.slice(0, prev), ...entries] })
    if (ok) this.commit(Math.min(commit, prev + entries.length))
    return { term: this.term, ok, commit: this.machine.applied }
  }

  private commit(index: number): void {
    const { machine, log } = this
    while (machine.applied < index) machine.apply(log[machine.applied].command)
  }

  private observe(term: number): void {
    if (term <= this.term) return
    this.leads = false
    this.save({ term, vote: null })
  }

  /** Returns the term of an entry: 0 before the first, -1 after the last. */
  private termAt(index: number): number {
    return index === 0 ? 0 : (this.log[index - 1]?.term ?? -1)
  }

  private save(change: Partial<Saved>): void {
    const { term, vote, log } = Object.assign(this, change)
    this.env.disk.replace('state', [{ term, vote, log } satisfies Saved])
    this.env.disk.flush()
  }

  private wait(): void {
    this.ticksLeft = this.env.random('election').int(5, 10)
  }
}

export default scenario({
  name: 'raft-calls',
  parameters: { bug: 'figure8b', fixed: false },
  choices: { bug: ['figure8b'] },
  build: ({ fixed }) => ({
    servers: { count: 5, quorum: 3, process: (env: Env) => new Raft(env, fixed) },
    clients: callers(SERVERS, { workload: commands, timeout: 250, retries: 4, pauseAfterError: 20 }),
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

/** n1 and n3 each append an entry alone. n1 leads again and commits its entry, which n3 then replaces. Slow clocks keep the others from elections. */
export const figure8b: Proof = {
  operations: numbered(['c1', 1000, 'a'], ['c3', 1700, 'b']),
  faults: [
    ...['n2', 'n4', 'n5'].map((node) => at(0).fault('clock-drift', { node, rate: 0.01 }).until(duration)),
    lose('n3', 'n1 n2 n4 n5', 'vote', 0, 990),
    lose('n3', 'n1 n2 n4 n5', 'append', 0, 3000),
    cut('n1', 'n2 n3 n4 n5', 990, 1800),
    cut('c1', SERVERS.join(' '), 1020),
    cut('c3', SERVERS.join(' '), 1720),
    crash('n3', 1800, 3000),
    crash('n1', 3000, duration),
  ],
  violates: 'agreement',
  seeds: [0, 1, 2],
}
