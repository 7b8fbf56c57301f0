import { randomInt, type Surroundings } from './surroundings.js'

interface Request {
  readonly type: 'request'
  readonly client: string
  readonly serial: number
  readonly input: { f: 'get'; key: string } | { f: 'put'; key: string; value: string }
}

interface Entry {
  readonly term: number
  readonly command?: Request
}

/** `more` says that the leader had further entries. The answer repeats it. */
type Message = { readonly term: number } & (
  | { type: 'vote'; last: number; lastTerm: number }
  | { type: 'voted' }
  | { type: 'newerTerm' }
  | { type: 'append'; prev: number; prevTerm: number; entries: Entry[]; more: boolean; commit: number }
  | { type: 'accepted'; index: number; more: boolean }
  | { type: 'rejected'; prev: number; last: number }
)

type Of<T> = Extract<Message, { type: T }>

/**
 * Raft with sessions and without snapshots. `flaw` selects one of two flaws, and `fixed` removes it.
 *
 * The flaw `latevote`: a candidate does not check the term of a vote, so it counts a delayed vote from one of its earlier elections.
 *
 * The flaw `figure8`: the leader commits an entry of an old term by counting replicas. With this flaw and with its repair, leaders append no
 * empty entry after their election.
 */
export class Raft {
  role: 'follower' | 'candidate' | 'leader' = 'follower'
  term = 0
  log: Entry[] = []
  commitIndex = 0
  private vote: string | null = null
  private leader: string | null = null
  private votes = new Set<string>()
  private readonly next: Record<string, number> = {}
  private readonly match: Record<string, number> = {}
  private readonly data = new Map<string, string>()
  private readonly sessions = new Map<string, { serial: number; result: string | null }>()
  /** The largest number of entries in one append. */
  private readonly batch = [1, 2, 4, 64][randomInt(0, 3)]
  private election: NodeJS.Timeout | undefined
  private beat: NodeJS.Timeout | undefined

  constructor(
    private readonly around: Surroundings,
    private readonly flaw: 'latevote' | 'figure8',
    private readonly fixed: boolean,
  ) {
    Object.assign(this, around.store.get('state'))
    this.wait()
  }

  receive(m: Message | Request, from: string): void {
    if (m.type === 'request') return this.onRequest(m)
    if (m.term > this.term) this.enter(m.term, 'follower', null)
    const countsAnyway = m.type === 'voted' && this.has('latevote')
    if (m.term < this.term && !countsAnyway) {
      if (m.type === 'append' || m.type === 'vote') this.send(from, { type: 'newerTerm' })
    } else if (m.type === 'vote') this.onVote(m, from)
    else if (m.type === 'voted' && this.role === 'candidate') this.onVoted(from)
    else if (m.type === 'append') this.onAppend(m, from)
    else if (m.type === 'accepted' && this.role === 'leader') this.onAccepted(m, from)
    else if (m.type === 'rejected' && this.role === 'leader') this.onRejected(m, from)
  }

  private onRequest(command: Request): void {
    if (this.role === 'leader') this.propose({ term: this.term, command })
    else this.around.send(command.client, { type: 'notLeader', serial: command.serial, leader: this.leader })
  }

  private campaign(): void {
    const { id, peers } = this.around
    this.wait()
    if (this.role === 'leader') return
    this.enter(this.term + 1, 'candidate', id)
    this.votes = new Set([id])
    const last = this.log.length
    for (const peer of peers) this.send(peer, { type: 'vote', last, lastTerm: this.termAt(last) })
  }

  private onVote({ last, lastTerm }: Of<'vote'>, from: string): void {
    const isBehind = (lastTerm - this.termAt(this.log.length) || last - this.log.length) < 0
    if ((this.vote ?? from) !== from || isBehind) return
    this.vote = from
    this.persist()
    this.wait()
    this.send(from, { type: 'voted' })
  }

  private onVoted(from: string): void {
    const { id, peers, members } = this.around
    if (2 * this.votes.add(from).size <= members.length) return
    this.role = 'leader'
    this.leader = id
    for (const peer of peers) {
      this.next[peer] = this.log.length + 1
      this.match[peer] = 0
    }
    if (this.flaw === 'figure8') this.broadcast()
    else this.propose({ term: this.term })
  }

  private propose(entry: Entry): void {
    this.log.push(entry)
    this.persist()
    this.broadcast()
  }

  private broadcast(): void {
    for (const peer of this.around.peers) this.replicate(peer)
    clearTimeout(this.beat)
    this.beat = setTimeout(() => this.role === 'leader' && this.broadcast(), 50)
  }

  private replicate(peer: string): void {
    const prev = this.next[peer] - 1
    const entries = this.log.slice(prev, prev + this.batch)
    const more = prev + this.batch < this.log.length
    this.send(peer, {
      type: 'append',
      prev,
      prevTerm: this.termAt(prev),
      entries,
      more,
      commit: this.commitIndex,
    })
  }

  private onAppend({ prev, prevTerm, entries, more, commit }: Of<'append'>, from: string): void {
    this.role = 'follower'
    this.leader = from
    this.wait()
    if (this.termAt(prev) !== prevTerm)
      return this.send(from, { type: 'rejected', prev, last: this.log.length })
    const first = entries.findIndex(({ term }, i) => this.termAt(prev + i + 1) !== term)
    if (first !== -1) {
      this.log = [...this.log.slice(0, prev + first), ...entries.slice(first)]
      this.persist()
    }
    this.commit(Math.min(commit, prev + entries.length))
    this.send(from, { type: 'accepted', index: prev + entries.length, more })
  }

  private onAccepted({ index, more }: Of<'accepted'>, from: string): void {
    const goesOn = more && index > this.match[from]
    this.match[from] = Math.max(this.match[from], index)
    this.next[from] = this.match[from] + 1
    const lengths = [this.log.length, ...Object.values(this.match)].sort((a, b) => b - a)
    const replicated = lengths[lengths.length >> 1]
    if (this.termAt(replicated) === this.term || this.has('figure8')) this.commit(replicated)
    if (goesOn) this.replicate(from)
  }

  private onRejected({ prev, last }: Of<'rejected'>, from: string): void {
    const isStray = prev <= this.match[from] || prev !== this.next[from] - 1
    if (isStray) return
    this.next[from] = Math.max(this.match[from] + 1, Math.min(prev, last + 1))
    this.replicate(from)
  }

  private commit(index: number): void {
    while (this.commitIndex < index) {
      const { term, command } = this.log[this.commitIndex++]
      this.around.note('applied', [this.commitIndex, `an entry of term ${term}`])
      if (command) this.execute(command)
    }
  }

  private execute({ client, serial, input }: Request): void {
    const { data, sessions } = this
    if (serial > (sessions.get(client)?.serial ?? -1)) {
      sessions.set(client, { serial, result: input.f === 'get' ? (data.get(input.key) ?? null) : null })
      if (input.f === 'put') data.set(input.key, input.value)
    }
    const session = sessions.get(client)!
    if (this.role === 'leader' && session.serial === serial)
      this.around.send(client, { type: 'reply', ...session })
  }

  private enter(term: number, role: Raft['role'], vote: string | null): void {
    Object.assign(this, { term, role, vote, leader: null })
    this.persist()
  }

  private has(flaw: Raft['flaw']): boolean {
    return this.flaw === flaw && !this.fixed
  }

  /** Returns the term of an entry: 0 before the first, -1 after the last. */
  private termAt(index: number): number {
    return index === 0 ? 0 : (this.log[index - 1]?.term ?? -1)
  }

  private send(to: string, message: object): void {
    this.around.send(to, { ...message, term: this.term })
  }

  private persist(): void {
    this.around.store.set('state', { term: this.term, vote: this.vote, log: this.log })
  }

  private wait(): void {
    clearTimeout(this.election)
    this.election = setTimeout(() => this.campaign(), randomInt(150, 300))
  }
}
