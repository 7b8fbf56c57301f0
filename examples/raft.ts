// A key-value store on Raft (Ongaro and Ousterhout, 2014, figure 2), without snapshots or membership changes.
// It imports nothing: its caller provides the transport and the storage.

type Command =
  | { type: 'noop' }
  | { type: 'get'; key: string }
  | { type: 'put' | 'append'; key: string; value: string }

interface Entry {
  term: number
  command: Command
}

interface PersistentState {
  term: number
  votedFor: string | null
  /** The entry with index i is at position i - 1. */
  log: Entry[]
}

type Body =
  | { type: 'requestVote'; lastIndex: number; lastTerm: number }
  | { type: 'vote' }
  | { type: 'append'; prevIndex: number; prevTerm: number; entries: Entry[]; commitIndex: number }
  | { type: 'appended'; matchIndex: number }
  | { type: 'rejected'; nextIndex: number }

export type Message<Type = string> = Extract<Body, { type: Type }> & { from: string; term: number }

export interface Transport {
  send(to: string, message: Message): void
}

export interface Storage {
  get(key: string): PersistentState | undefined
  set(key: string, value: PersistentState, options: { flush: boolean }): void
  flush(): void
}

const HEARTBEAT_MS = 50
const MIN_ELECTION_TIMEOUT_MS = 150

export class Raft {
  role: 'follower' | 'candidate' | 'leader' = 'follower'
  term = 0
  votedFor: string | null = null
  log: Entry[] = []
  commitIndex = 0

  readonly #data = new Map<string, string>()
  readonly #votes = new Set<string>()
  readonly #progress = new Map<string, { nextIndex: number; matchIndex: number }>()
  /** The requests that wait for their entries to commit, by index. */
  readonly #pending = new Map<number, { resolve(result: unknown): void; reject(error: Error): void }>()
  #timer: ReturnType<typeof setTimeout> | undefined

  constructor(
    private readonly id: string,
    private readonly peers: string[],
    private readonly transport: Transport,
    private readonly storage: Storage,
  ) {
    Object.assign(this, storage.get('raft'))
    this.#resetElectionTimer()
  }

  /** Reads through the log, so that a deposed leader cannot return a stale value. */
  get({ key }: { key: string }): Promise<unknown> {
    return this.#submit({ type: 'get', key })
  }

  put({ key, value }: { key: string; value: string }): Promise<unknown> {
    return this.#submit({ type: 'put', key, value })
  }

  append({ key, value }: { key: string; value: string }): Promise<unknown> {
    return this.#submit({ type: 'append', key, value })
  }

  receive(message: Message): void {
    if (message.term > this.term) this.#stepDown(message.term)
    if (message.type === 'append') return this.#onAppend(message)
    if (message.term < this.term) return
    if (message.type === 'requestVote') this.#onRequestVote(message)
    else if (message.type === 'vote') this.#onVote(message.from)
    else if (this.role === 'leader') this.#onAppendResponse(message)
  }

  #submit(command: Command): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.role !== 'leader') throw Object.assign(new Error('not the leader'), { code: 'NOT_LEADER' })
      this.#append(command)
      this.#pending.set(this.log.length, { resolve, reject })
      for (const peer of this.#progress.keys()) this.#replicate(peer)
      this.#advanceCommitIndex()
    })
  }

  #resetElectionTimer(): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#startElection(), MIN_ELECTION_TIMEOUT_MS * (1 + Math.random()))
  }

  #startElection(): void {
    this.#save({ term: this.term + 1, votedFor: this.id })
    this.role = 'candidate'
    this.#votes.clear()
    this.#resetElectionTimer()
    const lastIndex = this.log.length
    for (const peer of this.peers)
      this.#send(peer, { type: 'requestVote', lastIndex, lastTerm: this.#termAt(lastIndex) })
    this.#onVote(this.id)
  }

  #onRequestVote({ from, lastIndex, lastTerm }: Message<'requestVote'>): void {
    const ownTerm = this.#termAt(this.log.length)
    const isUpToDate = lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.log.length)
    if (!isUpToDate || (this.votedFor ?? from) !== from) return
    this.#save({ votedFor: from })
    this.#resetElectionTimer()
    this.#send(from, { type: 'vote' })
  }

  #onVote(from: string): void {
    if (this.role !== 'candidate' || this.#votes.add(from).size < this.#majority) return
    this.role = 'leader'
    for (const peer of this.peers) this.#progress.set(peer, { nextIndex: this.log.length + 1, matchIndex: 0 })
    this.#append({ type: 'noop' })
    this.#sendHeartbeats()
  }

  #stepDown(term: number): void {
    this.#save({ term, votedFor: null })
    if (this.role === 'leader') this.#resetElectionTimer()
    this.role = 'follower'
    this.#progress.clear()
    // The next leader may still commit these entries, so the error is not NOT_LEADER.
    for (const request of this.#pending.values()) request.reject(new Error('leadership was lost'))
    this.#pending.clear()
  }

  #sendHeartbeats(): void {
    for (const peer of this.peers) this.#replicate(peer)
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#sendHeartbeats(), HEARTBEAT_MS)
  }

  #replicate(peer: string): void {
    const prevIndex = this.#progress.get(peer)!.nextIndex - 1
    const prevTerm = this.#termAt(prevIndex)
    const entries = this.log.slice(prevIndex)
    this.#send(peer, { type: 'append', prevIndex, prevTerm, entries, commitIndex: this.commitIndex })
  }

  #onAppend({ from, term, prevIndex, prevTerm, entries, commitIndex }: Message<'append'>): void {
    if (term === this.term) {
      this.role = 'follower'
      this.#resetElectionTimer()
    }
    if (term < this.term || this.#termAt(prevIndex) !== prevTerm)
      return this.#send(from, { type: 'rejected', nextIndex: this.commitIndex + 1 })
    // A delayed message must not truncate entries that match.
    if (entries.some((entry, i) => entry.term !== this.#termAt(prevIndex + 1 + i)))
      this.#save({ log: [...this.log.slice(0, prevIndex), ...entries] })
    const matchIndex = prevIndex + entries.length
    this.#commit(Math.min(commitIndex, matchIndex))
    this.#send(from, { type: 'appended', matchIndex })
  }

  #onAppendResponse(response: Message<'appended' | 'rejected'>): void {
    const progress = this.#progress.get(response.from)!
    if (response.type === 'rejected') {
      progress.nextIndex = response.nextIndex
    } else {
      progress.matchIndex = Math.max(progress.matchIndex, response.matchIndex)
      progress.nextIndex = progress.matchIndex + 1
      this.#advanceCommitIndex()
    }
  }

  #advanceCommitIndex(): void {
    const matched = this.peers.map((peer) => this.#progress.get(peer)?.matchIndex ?? 0)
    const index = [this.log.length, ...matched].sort((a, b) => b - a)[this.#majority - 1] ?? 0
    // Counting replicas commits only entries of the current term (section 5.4.2).
    if (this.#termAt(index) === this.term) this.#commit(index)
  }

  #commit(index: number): void {
    for (const { command } of this.log.slice(this.commitIndex, index)) {
      this.commitIndex++
      if (command.type === 'put') this.#data.set(command.key, command.value)
      if (command.type === 'append')
        this.#data.set(command.key, (this.#data.get(command.key) ?? '') + command.value)
      const result = command.type === 'get' ? this.#data.get(command.key) : undefined
      this.#pending.get(this.commitIndex)?.resolve(result)
      this.#pending.delete(this.commitIndex)
    }
  }

  #append(command: Command): void {
    this.#save({ log: [...this.log, { term: this.term, command }] })
  }

  /** Writes to the disk first, so that a failed write leaves the fields unchanged. */
  #save(change: Partial<PersistentState>): void {
    const state = { term: this.term, votedFor: this.votedFor, log: this.log, ...change }
    this.storage.set('raft', state, { flush: false })
    this.storage.flush()
    Object.assign(this, state)
  }

  #send(to: string, body: Body): void {
    this.transport.send(to, { ...body, from: this.id, term: this.term })
  }

  #termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0
  }

  get #majority(): number {
    return Math.floor((this.peers.length + 1) / 2) + 1
  }
}
