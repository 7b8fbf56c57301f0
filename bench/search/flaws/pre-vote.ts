import { type Env, nemesis, type NodeId, type Process, scenario } from 'seedbed'
import {
  type Answer,
  clients,
  duration,
  isMajority,
  isSameRequest,
  reachedByMajority,
  recovery,
  type Request,
  safety,
  Store,
} from './common.js'
import { crash, cut, electing, operations, type Proof } from './proof.js'

/** The interval of the only timer, ms. */
const TICK = 10
const HEARTBEAT_TICKS = 5
const ELECTION_TICKS = 15

/** An entry of the log. The first entry of each leader has no request. */
interface Entry {
  readonly term: number
  readonly request: Request | null
}

type Message =
  | Request
  | { type: 'preVote' | 'vote'; term: number; last: number; lastTerm: number }
  | { type: 'preVoteReply' | 'voteReply'; term: number; granted: boolean }
  | {
      type: 'append'
      term: number
      prev: number
      prevTerm: number
      entries: readonly Entry[]
      commit: number
    }
  | { type: 'appendReply'; term: number; success: boolean; index: number }

type Of<T extends Message['type']> = Extract<Message, { type: T }>

interface State {
  /** The part that is on disk, besides the log. */
  hard: { term: number; vote: NodeId | null }
  soft: { role: 'follower' | 'preCandidate' | 'candidate' | 'leader'; leader: NodeId | null }
  log: { entries: Entry[]; committed: number }
  /** The ticks since the last heartbeat or change of role, and the number at which an election begins. */
  ticks: { elapsed: number; timeout: number }
  progress: { votes: Set<NodeId>; next: Map<NodeId, number>; match: Map<NodeId, number> }
}

/**
 * Raft with a pre-vote (dissertation, section 9.6): a server raises its term only after a majority has said that it would vote for it.
 * All time-outs count the ticks of one timer.
 *
 * The flaw `prevote`: a server grants a pre-vote under its own term, and messages of earlier terms are dropped. A server that has missed
 * two terms can then neither support another server nor learn the current term, until there is a leader.
 */
class PreVoteRaft implements Process<Message> {
  readonly state: State = {
    hard: { term: 0, vote: null },
    soft: { role: 'follower', leader: null },
    log: { entries: [], committed: 0 },
    ticks: { elapsed: 0, timeout: 0 },
    progress: { votes: new Set(), next: new Map(), match: new Map() },
  }
  readonly store: Store

  constructor(
    readonly env: Env<Message | Answer>,
    readonly fixed: boolean,
  ) {
    this.store = new Store(env)
  }

  start(): void {
    const { state, env } = this
    state.hard = env.disk.recover<State['hard']>('hard').at(-1) ?? state.hard
    state.log.entries = [...env.disk.recover<Entry>('log')]
    this.become('follower')
    env.setTimer('tick', TICK)
  }

  timeout(): void {
    const { soft, ticks } = this.state
    this.env.setTimer('tick', TICK)
    ticks.elapsed++
    if (soft.role === 'leader' && ticks.elapsed >= HEARTBEAT_TICKS) this.broadcast()
    else if (soft.role !== 'leader' && ticks.elapsed >= ticks.timeout) this.campaign('preVote')
  }

  receive(m: Message, from: NodeId): void {
    if (m.type === 'request') return this.onRequest(m)
    if (m.term < this.state.hard.term) return this.onEarlierTerm(m, from)
    // A pre-vote is about a term that has not begun yet.
    const isTrial = m.type === 'preVote' || (m.type === 'preVoteReply' && m.granted)
    if (m.term > this.state.hard.term && !isTrial) {
      this.saveHard(m.term, null)
      this.become('follower')
    }
    if (m.type === 'preVote') this.onPreVote(m, from)
    else if (m.type === 'vote') this.onVote(m, from)
    else if (m.type === 'append') this.onAppend(m, from)
    else if (m.type === 'appendReply') this.onAppendReply(m, from)
    else if (m.type === 'preVoteReply' || m.type === 'voteReply') this.onVoteReply(m, from)
  }

  private onEarlierTerm({ type }: Message, from: NodeId): void {
    const { term } = this.state.hard
    if (type === 'append') this.env.send(from, { type: 'appendReply', term, success: false, index: 0 })
    if (type === 'preVote' && this.fixed) this.env.send(from, { type: 'preVoteReply', term, granted: false })
  }

  private become(role: State['soft']['role'], leader: NodeId | null = null): void {
    const timeout = this.env.random('election').int(ELECTION_TICKS, 2 * ELECTION_TICKS)
    this.state.soft = { role, leader }
    this.state.ticks = { elapsed: 0, timeout }
  }

  private campaign(type: 'preVote' | 'vote'): void {
    const { hard, log, progress } = this.state
    const term = hard.term + 1
    const last = log.entries.length
    if (type === 'vote') this.saveHard(term, this.env.id)
    this.become(type === 'vote' ? 'candidate' : 'preCandidate')
    progress.votes = new Set([this.env.id])
    for (const peer of this.env.peers) this.env.send(peer, { type, term, last, lastTerm: this.termAt(last) })
  }

  private onPreVote(m: Of<'preVote' | 'vote'>, from: NodeId): void {
    const { hard, soft, ticks } = this.state
    if (soft.leader !== null && ticks.elapsed < ELECTION_TICKS) return
    const granted = this.wouldVote(m, from)
    this.env.send(from, { type: 'preVoteReply', term: granted && this.fixed ? m.term : hard.term, granted })
  }

  private onVote(m: Of<'preVote' | 'vote'>, from: NodeId): void {
    const granted = this.wouldVote(m, from)
    if (granted) {
      this.saveHard(m.term, from)
      this.state.ticks.elapsed = 0
    }
    this.env.send(from, { type: 'voteReply', term: m.term, granted })
  }

  private wouldVote({ term, last, lastTerm }: Of<'preVote' | 'vote'>, candidate: NodeId): boolean {
    const { hard, log } = this.state
    const isFree = term > hard.term || (hard.vote ?? candidate) === candidate
    return isFree && (lastTerm - this.termAt(log.entries.length) || last - log.entries.length) >= 0
  }

  private onVoteReply({ type, granted }: Of<'preVoteReply' | 'voteReply'>, from: NodeId): void {
    const { soft, log, progress } = this.state
    if (!granted || soft.role !== (type === 'voteReply' ? 'candidate' : 'preCandidate')) return
    if (!isMajority(progress.votes.add(from).size, this.env)) return
    if (type === 'preVoteReply') return this.campaign('vote')
    this.become('leader', this.env.id)
    progress.next = new Map(this.env.peers.map((peer) => [peer, log.entries.length + 1]))
    progress.match.clear()
    this.propose(null)
  }

  private onRequest(request: Request): void {
    const { soft, log } = this.state
    if (soft.role !== 'leader')
      return this.env.send(request.client, { type: 'notLeader', serial: request.serial, leader: soft.leader })
    if (this.store.answer(request)) return
    if (!log.entries.some((entry) => isSameRequest(entry.request, request))) this.propose(request)
  }

  private propose(request: Request | null): void {
    const { hard, log } = this.state
    this.saveEntries(log.entries.length, [{ term: hard.term, request }])
    this.broadcast()
  }

  private broadcast(): void {
    this.state.ticks.elapsed = 0
    for (const peer of this.env.peers) this.replicate(peer)
  }

  private replicate(peer: NodeId): void {
    const { hard, log, progress } = this.state
    const prev = progress.next.get(peer)! - 1
    this.env.send(peer, {
      type: 'append',
      term: hard.term,
      prev,
      prevTerm: this.termAt(prev),
      entries: log.entries.slice(prev),
      commit: log.committed,
    })
  }

  private onAppend({ term, prev, prevTerm, entries, commit }: Of<'append'>, from: NodeId): void {
    const { soft, log, ticks } = this.state
    if (soft.leader === from) ticks.elapsed = 0
    else this.become('follower', from)
    if (this.termAt(prev) !== prevTerm)
      return this.env.send(from, { type: 'appendReply', term, success: false, index: log.committed })
    const known = entries.findIndex((entry, k) => entry.term !== this.termAt(prev + 1 + k))
    if (known >= 0) this.saveEntries(prev + known, entries.slice(known))
    const index = prev + entries.length
    this.env.send(from, { type: 'appendReply', term, success: true, index })
    this.commit(Math.min(commit, index))
  }

  private onAppendReply({ success, index }: Of<'appendReply'>, from: NodeId): void {
    const { hard, soft, log, progress } = this.state
    if (soft.role !== 'leader') return
    // A refusal reports the follower's commit index. Both logs are equal up to there.
    const match = Math.max(index, progress.match.get(from) ?? 0)
    const goesBack = !success && match + 1 < progress.next.get(from)!
    progress.match.set(from, match)
    progress.next.set(from, match + 1)
    if (goesBack) this.replicate(from)
    const replicated = reachedByMajority(log.entries.length, progress.match, this.env)
    if (this.termAt(replicated) === hard.term) this.commit(replicated)
  }

  private commit(upTo: number): void {
    const { soft, log } = this.state
    while (log.committed < upTo) {
      const { request } = log.entries[log.committed]
      this.store.apply(++log.committed, request)
      if (request !== null && soft.role === 'leader') this.store.answer(request)
    }
  }

  /** Returns the term of an entry; -1 if the log does not have it. */
  private termAt(index: number): number {
    return index === 0 ? 0 : (this.state.log.entries[index - 1]?.term ?? -1)
  }

  private saveHard(term: number, vote: NodeId | null): void {
    this.state.hard = { term, vote }
    this.env.disk.replace('hard', [this.state.hard])
    this.env.disk.flush()
  }

  /** Replaces the entries after the first `kept` ones. */
  private saveEntries(kept: number, entries: readonly Entry[]): void {
    const { log } = this.state
    if (kept < log.entries.length) this.env.disk.truncate('log', kept)
    for (const entry of entries) this.env.disk.append('log', entry)
    this.env.disk.flush()
    log.entries.splice(kept, Infinity, ...entries)
  }
}

export default scenario({
  name: 'pre-vote',
  parameters: { bug: 'prevote', fixed: false },
  choices: { bug: ['prevote'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env<Message | Answer>) => new PreVoteRaft(env, fixed) },
    clients,
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

const elect = electing('preVote')

/** n3 is cut off while n1 restarts twice and wins two more terms. Then n1 fails for good, and n2 and n3 cannot elect a leader. */
export const prevote: Proof = {
  operations: operations(['c1', 500, 'a']),
  faults: [
    ...elect('n1', 0, 3000),
    cut('n3', 'n1 n2', 700),
    crash('n1', 1000),
    crash('n1', 2000),
    { fault: 'kill', node: 'n1', at: 3000 },
  ],
  violates: 'recovers',
  seeds: [0, 1, 2],
}
