import { callers, type Env, linearizable, nemesis, type NodeId, scenario, seconds } from 'seedbed'
import { register } from 'seedbed/check'

type Request = { client: string; n: number } & ({ f: 'read' } | { f: 'write'; value: string })

interface Cell {
  readonly term: number
  readonly seq: number
  readonly value: string | null
  /** The number of the last write of each client. */
  readonly seen: Readonly<Record<string, number | undefined>>
}

type Message = { term: number } & (
  | { type: 'ask'; cell: Cell }
  | { type: 'vote' }
  | { type: 'beat'; cell: Cell; sentAt: number }
  | { type: 'echo'; seq: number; sentAt: number }
)

const BEAT = 100
/** The time for which a follower refuses other candidates, and the time for which a leader relies on that, ms. */
const [HOLD, TRUST] = [500, 400]

const compare = (a: Cell, b: Cell): number => a.term - b.term || a.seq - b.seq

/**
 * A replicated register whose leader reads on its own while it has a lease.
 *
 * The flaw: a follower that restarts forgets its promise to refuse other candidates. The repair makes that promise at each start.
 */
class Peer {
  role: 'follower' | 'candidate' | 'leader' = 'follower'
  term = 0
  voted = ''
  cell: Cell = { term: 0, seq: 0, value: null, seen: {} }
  /** The last cell of this leader that a follower has stored. */
  stable: Cell | undefined
  validUntil = 0
  heldUntil = 0
  private pending: { cell: Cell; done?: (answer: null) => void }[] = []

  constructor(
    private readonly env: Env<Message>,
    private readonly fixed: boolean,
  ) {}

  start(): void {
    Object.assign(this, this.env.disk.recover<object>('peer')[0])
    if (this.fixed) this.heldUntil = HOLD
    this.wait()
  }

  timeout(name: string): void {
    if (name === 'beat') return this.role === 'leader' ? this.beat() : undefined
    this.wait()
    if (this.role === 'leader') return
    this.enter(this.term + 1, 'candidate', this.env.id)
    for (const peer of this.env.peers) this.env.send(peer, { type: 'ask', term: this.term, cell: this.cell })
  }

  receive(m: Message, from: NodeId): void {
    if (m.type === 'ask' && this.env.uptime() < Math.max(this.heldUntil, this.validUntil)) return
    if (m.term > this.term) this.enter(m.term, 'follower', '')
    if (m.term < this.term) {
      if (m.type === 'beat') this.env.send(from, { type: 'echo', term: this.term, seq: -1, sentAt: 0 })
    } else if (m.type === 'ask') this.onAsk(m.cell, from)
    else if (m.type === 'beat') this.onBeat(m.cell, m.sentAt, from)
    else if (m.type === 'echo') this.onEcho(m.seq, m.sentAt)
    else if (this.role === 'candidate') {
      this.role = 'leader'
      this.change({})
    }
  }

  serve(request: Request): string | null | Promise<null> {
    if (!this.stable || this.env.uptime() >= this.validUntil) throw new Error('not the leader')
    if (request.f === 'read') return this.stable.value
    const { client, n, value } = request
    const { seen } = this.cell
    if (n <= (seen[client] ?? -1)) throw new Error('repeated')
    return new Promise((done) => this.change({ value, seen: { ...seen, [client]: n } }, done))
  }

  private onAsk(cell: Cell, from: NodeId): void {
    if ((this.voted || from) !== from || compare(cell, this.cell) < 0) return
    this.enter(this.term, 'follower', from)
    this.wait()
    this.env.send(from, { type: 'vote', term: this.term })
  }

  private onBeat(cell: Cell, sentAt: number, from: NodeId): void {
    this.role = 'follower'
    this.heldUntil = this.env.uptime() + HOLD
    this.wait()
    if (compare(cell, this.cell) > 0) {
      this.cell = cell
      this.save()
    }
    this.env.send(from, { type: 'echo', term: this.term, seq: cell.seq, sentAt })
  }

  private onEcho(seq: number, sentAt: number): void {
    if (this.role !== 'leader' || seq < 0) return
    this.validUntil = Math.max(this.validUntil, sentAt + TRUST)
    while (this.pending.length > 0 && this.pending[0].cell.seq <= seq) {
      const { cell, done } = this.pending.shift()!
      this.stable = cell
      done?.(null)
    }
  }

  private change(change: Partial<Cell>, done?: (answer: null) => void): void {
    this.cell = { ...this.cell, ...change, term: this.term, seq: this.cell.seq + 1 }
    this.save()
    this.pending.push({ cell: this.cell, done })
    this.beat()
  }

  private beat(): void {
    const { term, cell, env } = this
    for (const peer of env.peers) env.send(peer, { type: 'beat', term, cell, sentAt: env.uptime() })
    env.setTimer('beat', BEAT)
  }

  private enter(term: number, role: Peer['role'], voted: string): void {
    Object.assign(this, { term, role, voted, stable: undefined, validUntil: 0, pending: [] })
    this.save()
  }

  private save(): void {
    const { term, voted, cell } = this
    this.env.disk.replace('peer', [{ term, voted, cell }])
    this.env.disk.flush()
  }

  private wait(): void {
    this.env.setTimer('election', this.env.random('election').int(HOLD, 2 * HOLD))
  }
}

export default scenario({
  name: 'promise',
  parameters: { fixed: false },
  build: ({ fixed }) => ({
    servers: { count: 3, process: (env: Env<Message>) => new Peer(env, fixed) },
    clients: callers(['n1', 'n2', 'n3'], {
      retries: 2,
      timeout: 300,
      request: ({ client, n, random }): Request =>
        random.chance(0.5) ? { client, n, f: 'read' } : { client, n, f: 'write', value: `${client}.${n}` },
    }),
    faults: nemesis(),
    duration: seconds(5),
    checks: [linearizable(register())],
  }),
})
