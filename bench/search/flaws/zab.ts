import { at, type Env, nemesis, type NodeId, type Process, scenario } from 'seedbed'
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
import { crash, cut, drop, electing, hold, operations, type Proof } from './proof.js'

interface Transaction {
  readonly epoch: number
  readonly request: Request
}

type Message =
  | Request
  | { type: 'newEpoch'; epoch: number; currentEpoch: number; length: number }
  | { type: 'ackEpoch'; epoch: number }
  | { type: 'followerInfo'; epoch: number }
  | { type: 'newLeader'; epoch: number; history: readonly Transaction[]; committed: number }
  | { type: 'proposal'; epoch: number; length: number; transaction: Transaction; committed: number }
  | { type: 'ping'; epoch: number; length: number; committed: number }
  | { type: 'ack'; epoch: number; length: number }

type Of<T extends Message['type']> = Extract<Message, { type: T }>

/**
 * Zab with ZooKeeper's three files: the accepted epoch, the current epoch and the history. A server supports a candidate whose current epoch
 * and history are at least as recent as its own, and then takes over the new leader's history.
 *
 * The flaw `epoch`: a follower writes the new current epoch before the leader's history. After a crash in between, its old history
 * counts as the most recent one, and can replace committed transactions.
 */
class Zab implements Process<Message> {
  state: 'looking' | 'electing' | 'following' | 'leading' = 'looking'
  leader: NodeId | null = null
  acceptedEpoch = 0
  currentEpoch = 0
  history: readonly Transaction[] = []
  committed = 0
  readonly supporters = new Set<NodeId>()
  /** The leader's record of the length of each follower's history. */
  readonly acknowledged = new Map<NodeId, number>()
  readonly store: Store

  constructor(
    readonly env: Env<Message | Answer>,
    readonly fixed: boolean,
  ) {
    this.store = new Store(env)
  }

  start(): void {
    const { disk } = this.env
    this.acceptedEpoch = disk.recover<number>('acceptedEpoch').at(-1) ?? 0
    this.currentEpoch = disk.recover<number>('currentEpoch').at(-1) ?? 0
    this.history = [...disk.recover<Transaction>('history')]
    this.wait()
  }

  timeout(name: string): void {
    if (name === 'ping') return this.ping()
    this.wait()
    if (this.state !== 'leading') this.campaign()
  }

  receive(m: Message, from: NodeId): void {
    if (m.type === 'request') return this.onRequest(m)
    if (m.type === 'newEpoch') return this.onNewEpoch(m, from)
    if (m.epoch < this.acceptedEpoch) return
    if (m.epoch > this.acceptedEpoch) this.acceptEpoch(m.epoch)
    if (m.type === 'ackEpoch') this.onAckEpoch(from)
    else if (m.type === 'followerInfo') this.synchronize(from)
    else if (m.type === 'newLeader') this.onNewLeader(m, from)
    else if (m.type === 'ack') this.onAck(m, from)
    else this.onProposalOrPing(m, from)
  }

  private campaign(): void {
    this.acceptEpoch(this.acceptedEpoch + 1)
    this.state = 'electing'
    this.supporters.clear()
    const { acceptedEpoch: epoch, currentEpoch, history } = this
    this.broadcast({ type: 'newEpoch', epoch, currentEpoch, length: history.length })
  }

  private onNewEpoch({ epoch, currentEpoch, length }: Of<'newEpoch'>, from: NodeId): void {
    if (epoch <= this.acceptedEpoch) return
    this.acceptEpoch(epoch)
    if ((currentEpoch - this.currentEpoch || length - this.history.length) < 0) return
    this.wait()
    this.env.send(from, { type: 'ackEpoch', epoch })
  }

  private onAckEpoch(from: NodeId): void {
    if (this.state !== 'electing' || !isMajority(this.supporters.add(from).size + 1, this.env)) return
    this.saveCurrentEpoch()
    this.state = 'leading'
    this.leader = this.env.id
    this.acknowledged.clear()
    for (const peer of this.env.peers) this.synchronize(peer)
    this.env.setTimer('ping', 50)
  }

  private synchronize(follower: NodeId): void {
    if (this.state !== 'leading') return
    const { currentEpoch: epoch, history, committed } = this
    this.env.send(follower, { type: 'newLeader', epoch, history, committed })
  }

  private onNewLeader({ epoch, history, committed }: Of<'newLeader'>, from: NodeId): void {
    // A late copy of this message must not remove proposals of the same leader.
    const isLate = this.history.at(-1)?.epoch === epoch && this.history.length >= history.length
    if (!this.fixed) this.saveCurrentEpoch()
    if (!isLate) this.saveHistory(history)
    if (this.fixed) this.saveCurrentEpoch()
    this.state = 'following'
    this.leader = from
    this.wait()
    this.env.send(from, { type: 'ack', epoch, length: this.history.length })
    this.commit(committed)
  }

  private onRequest(request: Request): void {
    if (this.state !== 'leading')
      return this.env.send(request.client, { type: 'notLeader', serial: request.serial, leader: this.leader })
    if (this.store.answer(request) || this.history.some((known) => isSameRequest(known.request, request)))
      return
    const { currentEpoch: epoch, committed } = this
    const transaction = { epoch, request }
    this.append(transaction)
    this.broadcast({ type: 'proposal', epoch, length: this.history.length, transaction, committed })
  }

  private ping(): void {
    if (this.state !== 'leading') return
    const { currentEpoch: epoch, history, committed } = this
    this.broadcast({ type: 'ping', epoch, length: history.length, committed })
    this.env.setTimer('ping', 50)
  }

  private onProposalOrPing(m: Of<'proposal' | 'ping'>, from: NodeId): void {
    const { epoch, length } = m
    const follows = this.state === 'following'
    this.wait()
    if (follows && m.type === 'proposal' && length === this.history.length + 1) this.append(m.transaction)
    if (!follows || length > this.history.length) return this.env.send(from, { type: 'followerInfo', epoch })
    this.env.send(from, { type: 'ack', epoch, length: this.history.length })
    this.commit(m.committed)
  }

  private onAck({ length }: Of<'ack'>, from: NodeId): void {
    if (this.state !== 'leading') return
    this.acknowledged.set(from, Math.max(length, this.acknowledged.get(from) ?? 0))
    this.commit(reachedByMajority(this.history.length, this.acknowledged, this.env))
  }

  private commit(upTo: number): void {
    while (this.committed < Math.min(upTo, this.history.length)) {
      const { request } = this.history[this.committed]
      this.store.apply(++this.committed, request)
      if (this.state === 'leading') this.store.answer(request)
    }
  }

  private acceptEpoch(epoch: number): void {
    this.acceptedEpoch = epoch
    this.state = 'looking'
    this.leader = null
    this.write('acceptedEpoch', [epoch])
  }

  private saveCurrentEpoch(): void {
    if (this.currentEpoch === this.acceptedEpoch) return
    this.currentEpoch = this.acceptedEpoch
    this.write('currentEpoch', [this.currentEpoch])
  }

  private saveHistory(history: readonly Transaction[]): void {
    this.history = history
    this.write('history', history)
  }

  private write(file: string, records: readonly unknown[]): void {
    this.env.disk.replace(file, records)
    this.env.disk.flush()
  }

  private append(transaction: Transaction): void {
    this.history = [...this.history, transaction]
    this.env.disk.append('history', transaction)
    this.env.disk.flush()
  }

  private broadcast(message: Message): void {
    for (const peer of this.env.peers) this.env.send(peer, message)
  }

  private wait(): void {
    this.env.setTimer('election', this.env.random('election').int(150, 300))
  }
}

export default scenario({
  name: 'zab',
  parameters: { bug: 'epoch', fixed: false },
  choices: { bug: ['epoch'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env<Message | Answer>) => new Zab(env, fixed) },
    clients,
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

const elect = electing('newEpoch')

/** n1 and n2 commit a write without n3. n1 starts another epoch with n3, which crashes between its two writes and is then elected by n2. */
export const epoch: Proof = {
  operations: operations(['c1', 700, 'a'], ['c3', 3500, 'b']),
  faults: [
    ...elect('n1', 0, 2010),
    drop('n1', 'n3', 'proposal', 0),
    drop('n3', 'n1', 'followerInfo', 690),
    crash('n1', 1000),
    cut('n1', 'n2', 1000),
    hold('n1', 'n3', 'newLeader', 1000, 2000),
    at(2000).crash('n3', { afterEffects: 2, restartAfter: 50 }).until(2100),
    crash('n1', 1990, duration),
    ...elect('n3', 2010),
  ],
  violates: 'agreement',
  seeds: [0, 4, 7],
}
