// An election that knows nothing of seedbed. It gets its transport and its storage, and uses Node's timers.
export interface Transport {
  call(peer: string, request: { term: number }): Promise<boolean>
}

export class MemoryStorage {
  private term = 0
  async load(): Promise<number> {
    return this.term
  }
  async save(term: number): Promise<void> {
    this.term = term
  }
}

export class Elector {
  role: 'follower' | 'leader' = 'follower'
  term = 0

  constructor(
    private readonly peers: string[],
    private readonly transport: Transport,
    private readonly storage: MemoryStorage,
  ) {}

  async start(): Promise<void> {
    this.term = await this.storage.load()
    setInterval(() => void this.stand(), 200 + Math.random() * 200)
  }

  /** Votes for the first candidate of each term. */
  async vote({ term }: { term: number }): Promise<boolean> {
    if (term <= this.term) return false
    this.role = 'follower'
    this.term = term // the bug: it must also save the term, with `await this.enter(term)`
    return true
  }

  private async stand(): Promise<void> {
    const term = this.term + 1
    await this.enter(term)
    const ask = (peer: string) => this.transport.call(peer, { term }).catch(() => false)
    const votes = 1 + (await Promise.all(this.peers.map(ask))).filter(Boolean).length
    if (this.term === term && votes > (this.peers.length + 1) / 2) this.role = 'leader'
  }

  private enter(term: number): Promise<void> {
    this.role = 'follower'
    this.term = term
    return this.storage.save(term)
  }
}
