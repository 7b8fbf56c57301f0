// Raft as an ordinary class. It gets its transport and its store. By default it uses Node's timers and random numbers.
export type Command = { f: 'get'; key: string } | { f: 'put'; key: string; value: string }

interface Entry {
  readonly term: number
  readonly command: Command
}

interface Saved {
  readonly term?: number
  readonly votedFor?: string | null
  readonly length?: number
}

export type Message = { readonly term: number } & (
  | { readonly type: 'vote'; readonly last: number; readonly lastTerm: number }
  | { readonly type: 'voted' }
  | {
      readonly type: 'append'
      readonly prev: number
      readonly prevTerm: number
      readonly entries: Entry[]
      readonly commit: number
    }
  | { readonly type: 'appended'; readonly index: number; readonly ok: boolean }
)

export interface Surroundings {
  readonly id: string
  readonly peers: readonly string[]
  readonly send: (to: string, message: Message) => void
  readonly store: { get(key: string): unknown; set(key: string, value: unknown): void }
}

export interface Clock {
  /** Replaces the one timer of a server. */
  restart(ms: number, act: () => void): void
  random(): number
}

class NodeClock implements Clock {
  private timer: NodeJS.Timeout | undefined

  restart(ms: number, act: () => void): void {
    clearTimeout(this.timer)
    this.timer = setTimeout(act, ms)
  }

  random(): number {
    return Math.random()
  }
}

export class Raft {
  role = 'follower'
  term: number
  private votedFor: string | null
  private readonly log: Entry[] = []
  private commitIndex = 0
  private readonly data = new Map<string, string>()
  private readonly waiting = new Map<Entry, (result: string | null) => void>()
  private votes = new Set<string>()
  private next = new Map<string, number>()
  private match = new Map<string, number>()

  constructor(
    private readonly around: Surroundings,
    private readonly clock: Clock = new NodeClock(),
  ) {
    const { term = 0, votedFor = null, length = 0 } = (around.store.get('state') ?? {}) as Saved
    this.term = term
    this.votedFor = votedFor
    for (let i = 0; i < length; i++) this.log.push(around.store.get(`entry ${i}`) as Entry)
    this.wait()
  }

  execute(command: Command): Promise<string | null> {
    const entry = { term: this.term, command }
    this.append(this.log.length, [entry])
    this.replicate()
    return new Promise((resolve) => this.waiting.set(entry, resolve))
  }

  receive(message: Message, from: string): void {
    if (message.term > this.term) this.enter(message.term, 'follower', null)
    if (message.term < this.term) return
    if (message.type === 'vote') this.onVote(message, from)
    else if (message.type === 'append') this.onAppend(message, from)
    else if (message.type === 'appended') this.onAppended(message, from)
    else if (this.role === 'candidate' && this.isMajority(this.votes.add(from).size)) {
      this.role = 'leader'
      this.next = new Map()
      this.match = new Map()
      this.replicate()
    }
  }

  private onVote({ last, lastTerm }: Message & { type: 'vote' }, from: string): void {
    const newer = lastTerm - this.termAt(this.log.length) || last - this.log.length
    if ((this.votedFor ?? from) !== from || newer < 0) return
    this.enter(this.term, this.role, from)
    this.wait()
    this.around.send(from, { type: 'voted', term: this.term })
  }

  private onAppend(
    { term, prev, prevTerm, entries, commit }: Message & { type: 'append' },
    from: string,
  ): void {
    this.role = 'follower'
    this.wait()
    if (this.termAt(prev) !== prevTerm)
      return this.around.send(from, { type: 'appended', term, index: this.commitIndex, ok: false })
    const first = entries.findIndex((entry, i) => this.termAt(prev + i + 1) !== entry.term)
    if (first !== -1) this.append(prev + first, entries.slice(first))
    this.commit(Math.min(commit, prev + entries.length))
    this.around.send(from, { type: 'appended', term, index: prev + entries.length, ok: true })
  }

  private onAppended({ index, ok }: Message & { type: 'appended' }, from: string): void {
    if (this.role !== 'leader') return
    this.next.set(from, index)
    if (ok) this.match.set(from, Math.max(this.match.get(from) ?? 0, index))
    const copies = this.around.peers.filter((peer) => (this.match.get(peer) ?? 0) >= index).length
    if (this.termAt(index) === this.term && this.isMajority(copies)) this.commit(index)
  }

  private wait(): void {
    if (this.role === 'leader') this.clock.restart(50, () => this.replicate())
    else this.clock.restart(150 + Math.floor(150 * this.clock.random()), () => this.stand())
  }

  private stand(): void {
    this.enter(this.term + 1, 'candidate', this.around.id)
    this.votes = new Set()
    const last = this.log.length
    for (const peer of this.around.peers)
      this.around.send(peer, { type: 'vote', term: this.term, last, lastTerm: this.termAt(last) })
    this.wait()
  }

  private replicate(): void {
    const { term, commitIndex: commit } = this
    for (const peer of this.around.peers) {
      const prev = this.next.get(peer) ?? this.log.length
      const entries = this.log.slice(prev)
      this.around.send(peer, { type: 'append', term, prev, prevTerm: this.termAt(prev), entries, commit })
    }
    this.wait()
  }

  private commit(index: number): void {
    while (this.commitIndex < index) {
      const entry = this.log[this.commitIndex++]
      const { command } = entry
      if (command.f === 'put') this.data.set(command.key, command.value)
      this.waiting.get(entry)?.(command.f === 'get' ? (this.data.get(command.key) ?? null) : null)
    }
  }

  private enter(term: number, role: string, votedFor: string | null): void {
    const stepsDown = this.role === 'leader' && role !== 'leader'
    Object.assign(this, { term, role, votedFor })
    this.saveState()
    if (stepsDown) this.wait()
  }

  private append(at: number, entries: readonly Entry[]): void {
    if (at < this.log.length) {
      this.log.length = at
      this.saveState()
    }
    for (const entry of entries) this.around.store.set(`entry ${this.log.push(entry) - 1}`, entry)
    this.saveState()
  }

  private saveState(): void {
    this.around.store.set('state', { term: this.term, votedFor: this.votedFor, length: this.log.length })
  }

  private termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0
  }

  private isMajority(others: number): boolean {
    return 2 * (others + 1) > this.around.peers.length + 1
  }
}
