// A key-value store on a small Raft. It sends calls, and has one timer.
import { callers, callQuorum, Durable, type EnvOf, Pending, Refusal, Sessions } from 'seedbed'
import { kvWorkload, linearizable, nemesis, scenario, seconds } from 'seedbed'
import { kv, type KvInput } from 'seedbed/check'

type Entry = { term: number; id: string; input: KvInput }
type Vote = { type: 'vote'; term: number; last: number; lastTerm: number }
type Append = {
  type: 'append'
  term: number
  prev: number
  prevTerm: number
  entries: Entry[]
  commit: number
}
type Appended = { term: number; ok: boolean; commit: number }

const TICK = 50
const timeout = 100

// A client may send anything, and a TypeError would end the server.
const isValid = (input: KvInput) => ['get', 'put', 'cas', 'delete'].includes(input?.f) && fits(input, 50)
const fits = (value: unknown, levels: number): boolean =>
  typeof value !== 'object' || (levels > 0 && Object.values(value ?? {}).every((v) => fits(v, levels - 1)))

export class Server {
  readonly state: Durable<{ term: number; vote: string | null; log: Entry[] }>
  readonly sessions = new Sessions()
  readonly pending = new Pending<unknown>()
  readonly data = new Map<string, unknown>()
  leader: string | null = null
  applied = 0
  ticksLeft = 0
  /** The leader sends each follower the entries after this index. */
  readonly sendAfter = new Map<string, number>()
  readonly matched = new Map<string, number>()

  constructor(private readonly env: EnvOf<Record<string, Server>>) {
    this.state = new Durable(env, 'state', { term: 0, vote: null as string | null, log: [] as Entry[] })
  }

  start() {
    this.postponeElection()
    this.env.setTimer('tick', TICK)
  }

  async timeout() {
    this.env.setTimer('tick', TICK)
    if (this.leader === this.env.id) await this.replicate()
    else if (--this.ticksLeft === 0) await this.campaign()
  }

  serve(request: Vote, from: string): boolean
  serve(request: Append, from: string): Appended
  serve(request: KvInput, from: string, id: string): Promise<unknown>
  serve(request: Vote | Append | KvInput, from: string, id?: string): unknown {
    const call = request as Vote | Append
    const isOfRaft = ['vote', 'append'].includes(call?.type) && this.env.nodes('server').includes(from)
    if (!isOfRaft) return this.submit(request as KvInput, id!)
    this.observe(call.term)
    return call.type === 'vote' ? this.onVote(call, from) : this.onAppend(call, from)
  }

  private async submit(input: KvInput, id: string) {
    if (!isValid(input)) throw new Refusal('expected get, put, cas or delete, nested at most 50 deep')
    if (this.leader !== this.env.id) throw new Refusal('not the leader', { leader: this.leader })
    const { term, log } = this.state.value
    this.state.update({ log: [...log, { term, id, input }] })
    const [answer] = await Promise.all([this.pending.wait(id), this.replicate()])
    return answer
  }

  private async campaign() {
    const { env } = this
    const [term, last] = [this.state.value.term + 1, this.state.value.log.length]
    this.postponeElection()
    this.observe(term)
    this.state.update({ vote: env.id })
    const request: Vote = { type: 'vote', term, last, lastTerm: this.termAt(last) }
    const counts = (isGranted: boolean) => isGranted
    const votes = await callQuorum(env, env.nodes('server'), request, { timeout, counts }).catch(() => null)
    if (votes === null || this.state.value.term !== term) return
    this.leader = env.id
    this.matched.clear()
    for (const peer of env.peers) this.sendAfter.set(peer, last)
    await this.replicate()
  }

  private onVote({ term, last, lastTerm }: Vote, from: string) {
    const { term: own, vote, log } = this.state.value
    const isBehind = (lastTerm - this.termAt(log.length) || last - log.length) < 0
    if (term < own || (vote ?? from) !== from || isBehind) return false
    this.state.update({ vote: from })
    this.postponeElection()
    return true
  }

  private async replicate() {
    await Promise.all(this.env.peers.map((peer) => this.replicateTo(peer)))
  }

  private async replicateTo(peer: string) {
    const { term, log } = this.state.value
    const prev = this.sendAfter.get(peer)!
    const [prevTerm, entries, commit] = [this.termAt(prev), log.slice(prev), this.applied]
    const request: Append = { type: 'append', term, prev, prevTerm, entries, commit }
    const reply = await this.env.call(peer, request, { timeout }).catch(() => null)
    if (reply === null) return
    this.observe(reply.term)
    if (this.state.value.term !== term) return
    this.sendAfter.set(peer, reply.ok ? log.length : reply.commit)
    if (!reply.ok) return
    this.matched.set(peer, Math.max(this.matched.get(peer) ?? 0, log.length))
    const lengths = this.env.peers.map((other) => this.matched.get(other) ?? 0).sort((a, b) => b - a)
    const ofMajority = lengths.at(Math.ceil(lengths.length / 2) - 1)!
    if (this.termAt(ofMajority) === term) this.commit(ofMajority)
  }

  private onAppend({ term, prev, prevTerm, entries, commit }: Append, from: string): Appended {
    const { term: own, log } = this.state.value
    if (term < own) return { term: own, ok: false, commit: this.applied }
    this.leader = from
    this.postponeElection()
    const ok = this.termAt(prev) === prevTerm
    if (ok && entries.some((entry, i) => entry.term !== this.termAt(prev + i + 1)))
      this.state.update({ log: [...log.slice(0, prev), ...entries] })
    if (ok) this.commit(Math.min(commit, prev + entries.length))
    return { term, ok, commit: this.applied }
  }

  private commit(index: number) {
    while (this.applied < index) {
      const { id, input } = this.state.value.log.at(this.applied++)!
      const answer = this.sessions.once(id, () => this.execute(input))
      this.pending.answer(id, answer)
    }
  }

  private execute(input: KvInput) {
    const old = this.data.get(input.key) ?? null
    if (input.f === 'get') return old
    if (input.f === 'cas' && old !== input.from) return false
    this.data.set(input.key, input.f === 'put' ? input.value : input.f === 'cas' ? input.to : null)
    return true
  }

  private observe(term: number) {
    if (term <= this.state.value.term) return
    this.state.update({ term, vote: null })
    this.leader = null
    this.pending.abandon()
  }

  /** Returns the term of an entry: 0 before the first, and -1 after the last. */
  private termAt(index: number) {
    return index === 0 ? 0 : (this.state.value.log[index - 1]?.term ?? -1)
  }

  private postponeElection() {
    this.ticksLeft = this.env.random('election').int(5, 10)
  }
}

export default scenario({
  name: 'replicated-store',
  summary: 'three servers agree on a log of reads and writes',
  servers: { count: 3, process: Server },
  clients: callers(['n1', 'n2', 'n3'], {
    workload: kvWorkload({ operations: 20 }),
    timeout: 250,
    retries: 3,
  }),
  faults: nemesis(),
  duration: seconds(5),
  checks: [linearizable(kv())],
})
