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
import { crash, cut, drop, electing, operations, type Proof } from './proof.js'

/** A record of the log. The first record of each leader has no request. */
interface LogRecord {
  readonly epoch: number
  readonly request: Request | null
}

type Message =
  | Request
  | { type: 'vote'; epoch: number; lastEpoch: number; length: number }
  | { type: 'voted'; epoch: number }
  | { type: 'fenced'; epoch: number }
  | { type: 'beginEpoch'; epoch: number }
  | { type: 'offsetForEpoch'; epoch: number; asked: number }
  | { type: 'endOffset'; epoch: number; asked: number; found: number; end: number }
  | { type: 'fetch'; epoch: number; offset: number }
  | { type: 'records'; epoch: number; offset: number; records: readonly LogRecord[]; highWatermark: number }

type Of<T extends Message['type']> = Extract<Message, { type: T }>

/**
 * Kafka's replication of one partition: a follower asks a new leader where the epoch of its last record ends, truncates its log there, and
 * then fetches by offset (KIP-101). Majorities elect leaders and commit records, in place of Kafka's controller and in-sync replicas.
 *
 * The flaw `diverge`: a leader without records of that epoch answers with the end of an earlier one, and the follower does not notice. It
 * keeps records that the leader never had. The repair asks again until both know the epoch (KIP-279).
 */
class Broker implements Process<Message> {
  role: 'follower' | 'candidate' | 'leader' = 'follower'
  epoch = 0
  vote: NodeId | null = null
  leader: NodeId | null = null
  /** Whether this follower has truncated its log for the current leader. */
  truncated = false
  log: LogRecord[] = []
  highWatermark = 0
  readonly votes = new Set<NodeId>()
  /** The highest offset that each follower has asked for. It has all records before that offset. */
  readonly fetched = new Map<NodeId, number>()
  /** The offsets of the fetches that wait for new records. */
  readonly waiting = new Map<NodeId, number>()
  readonly store: Store

  constructor(
    readonly env: Env<Message | Answer>,
    readonly fixed: boolean,
  ) {
    this.store = new Store(env)
  }

  get lastEpoch(): number {
    return this.log.at(-1)?.epoch ?? 0
  }

  start(): void {
    Object.assign(this, this.env.disk.recover<Pick<Broker, 'epoch' | 'vote'>>('election').at(-1))
    this.log = [...this.env.disk.recover<LogRecord>('log')]
    this.wait()
  }

  timeout(name: string): void {
    if (name === 'tick') return this.tick()
    this.wait()
    if (this.role !== 'leader') this.campaign()
  }

  receive(m: Message, from: NodeId): void {
    if (m.type === 'request') return this.onRequest(m)
    if (m.epoch < this.epoch) return this.env.send(from, { type: 'fenced', epoch: this.epoch })
    if (m.epoch > this.epoch) this.enter(m.epoch, null)
    if (m.type === 'vote') this.onVote(m, from)
    else if (m.type === 'voted') this.onVoted(from)
    else if (m.type === 'beginEpoch') this.follow(from)
    else if (m.type === 'endOffset') this.onEndOffset(m, from)
    else if (m.type === 'records') this.onRecords(m, from)
    else if (m.type === 'fenced' || this.role !== 'leader') return
    else if (m.type === 'offsetForEpoch') this.onOffsetForEpoch(m, from)
    else this.onFetch(m, from)
  }

  private campaign(): void {
    this.enter(this.epoch + 1, this.env.id)
    this.role = 'candidate'
    this.votes.clear()
    const { epoch, lastEpoch, log } = this
    for (const peer of this.env.peers)
      this.env.send(peer, { type: 'vote', epoch, lastEpoch, length: log.length })
  }

  private onVote({ epoch, lastEpoch, length }: Of<'vote'>, from: NodeId): void {
    if (this.vote !== null || (lastEpoch - this.lastEpoch || length - this.log.length) < 0) return
    this.vote = from
    this.saveElection()
    this.wait()
    this.env.send(from, { type: 'voted', epoch })
  }

  private onVoted(from: NodeId): void {
    if (this.role !== 'candidate' || !isMajority(this.votes.add(from).size + 1, this.env)) return
    this.role = 'leader'
    this.leader = this.env.id
    this.fetched.clear()
    this.waiting.clear()
    this.append([{ epoch: this.epoch, request: null }])
    this.tick()
  }

  /** Answers the waiting fetches, and reminds the other followers of their leader. */
  private tick(): void {
    if (this.role !== 'leader') return
    for (const peer of this.env.peers)
      if (this.waiting.has(peer)) this.answerFetch(peer)
      else this.env.send(peer, { type: 'beginEpoch', epoch: this.epoch })
    this.env.setTimer('tick', 50)
  }

  private onRequest(request: Request): void {
    if (this.role !== 'leader')
      return this.env.send(request.client, { type: 'notLeader', serial: request.serial, leader: this.leader })
    if (this.store.answer(request) || this.log.some((record) => isSameRequest(record.request, request)))
      return
    this.append([{ epoch: this.epoch, request }])
    for (const follower of this.waiting.keys()) this.answerFetch(follower)
  }

  /** Sends the leader the next request: for the offset at which to truncate, or for records. */
  private follow(leader: NodeId): void {
    const { epoch, lastEpoch } = this
    this.role = 'follower'
    this.leader = leader
    this.wait()
    // Records of the current epoch come from this leader, so nothing has to be truncated after a restart.
    this.truncated ||= lastEpoch === epoch
    if (this.truncated) this.env.send(leader, { type: 'fetch', epoch, offset: this.log.length })
    else this.env.send(leader, { type: 'offsetForEpoch', epoch, asked: lastEpoch })
  }

  private onOffsetForEpoch({ epoch, asked }: Of<'offsetForEpoch'>, from: NodeId): void {
    const end = this.endOf(asked)
    this.env.send(from, { type: 'endOffset', epoch, asked, found: this.log[end - 1]?.epoch ?? 0, end })
  }

  private onEndOffset({ asked, found, end }: Of<'endOffset'>, from: NodeId): void {
    if (this.truncated || asked !== this.lastEpoch) return
    const length = Math.min(end, this.fixed ? this.endOf(found) : this.log.length)
    if (length < this.log.length) {
      this.log.length = length
      this.env.disk.truncate('log', length)
      this.env.disk.flush()
    }
    this.truncated = !this.fixed || this.lastEpoch === found
    this.follow(from)
  }

  private onFetch({ offset }: Of<'fetch'>, from: NodeId): void {
    this.fetched.set(from, Math.max(offset, this.fetched.get(from) ?? 0))
    const replicated = reachedByMajority(this.log.length, this.fetched, this.env)
    if (this.log[replicated - 1]?.epoch === this.epoch) this.commit(replicated)
    this.waiting.set(from, offset)
    if (offset < this.log.length) this.answerFetch(from)
  }

  private answerFetch(follower: NodeId): void {
    const offset = this.waiting.get(follower)!
    const { epoch, highWatermark } = this
    this.waiting.delete(follower)
    this.env.send(follower, {
      type: 'records',
      epoch,
      offset,
      records: this.log.slice(offset),
      highWatermark,
    })
  }

  private onRecords({ offset, records, highWatermark }: Of<'records'>, from: NodeId): void {
    if (!this.truncated || offset !== this.log.length) return
    if (records.length > 0) this.append(records)
    this.commit(highWatermark)
    this.follow(from)
  }

  private commit(upTo: number): void {
    while (this.highWatermark < Math.min(upTo, this.log.length)) {
      const { request } = this.log[this.highWatermark]
      this.store.apply(++this.highWatermark, request)
      if (request !== null && this.role === 'leader') this.store.answer(request)
    }
  }

  /** Returns the offset after the last record of this or an earlier epoch. */
  private endOf(epoch: number): number {
    return this.log.findLastIndex((record) => record.epoch <= epoch) + 1
  }

  private append(records: readonly LogRecord[]): void {
    this.log.push(...records)
    for (const record of records) this.env.disk.append('log', record)
    this.env.disk.flush()
  }

  private enter(epoch: number, vote: NodeId | null): void {
    this.epoch = epoch
    this.vote = vote
    this.role = 'follower'
    this.leader = null
    this.truncated = false
    this.saveElection()
  }

  private saveElection(): void {
    this.env.disk.replace('election', [{ epoch: this.epoch, vote: this.vote }])
    this.env.disk.flush()
  }

  private wait(): void {
    this.env.setTimer('election', this.env.random('election').int(150, 300))
  }
}

export default scenario({
  name: 'kafka',
  parameters: { bug: 'diverge', fixed: false },
  choices: { bug: ['diverge'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env<Message | Answer>) => new Broker(env, fixed) },
    clients,
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

const elect = electing('vote')

/** n1 and then n3 each lead and write a record at the same offset. No follower fetches these records. n1 leads again, and n3 keeps its own record. */
export const diverge: Proof = {
  operations: operations(['c1', 700, 'a'], ['c2', 3500]),
  faults: [
    ...elect('n1', 0, 690),
    cut('n1', 'n2 n3', 690, 1700),
    ...elect('n3', 690, 1700),
    drop('n3', '', 'records', 0),
    crash('n3', 1700, 3000),
    ...elect('n1', 1700),
  ],
  violates: 'agreement',
  seeds: [0, 1, 2],
}
