import { type Env, nemesis, type NodeId, type Process, scenario } from 'seedbed'
import {
  type Answer,
  clients,
  duration,
  isMajority,
  isSameRequest,
  recovery,
  type Request,
  safety,
  Store,
} from './common.js'
import { crash, drop, electing, operations, type Proof } from './proof.js'

/** The command for a slot of the log, from 0 on. `null` fills a gap. */
interface Proposal {
  readonly slot: number
  readonly command: Request | null
}

interface Vote extends Proposal {
  readonly ballot: number
}

type Message =
  | Request
  | { type: 'prepare'; ballot: number; first: number }
  | { type: 'promise'; ballot: number; votes: readonly Vote[] }
  | { type: 'accept'; ballot: number; proposals: readonly Proposal[] }
  | { type: 'accepted'; ballot: number; slots: readonly number[] }
  | { type: 'preempted'; ballot: number }
  | { type: 'heartbeat'; ballot: number; applied: number }
  | { type: 'behind'; applied: number }
  | { type: 'chosen'; proposals: readonly Proposal[] }

type Of<T extends Message['type']> = Extract<Message, { type: T }>

/** A record of the acceptor's file. */
interface Saved {
  readonly promised: number
  readonly votes: readonly Vote[]
}

/**
 * Multi-decree Paxos with a stable leader ("Paxos Made Simple", section 3). Each server is proposer, acceptor and learner. A proposer
 * gives up when an acceptor refuses it or a later leader sends a heartbeat.
 *
 * The flaw `accept`: an acceptor that accepts a proposal does not raise its promise to that ballot. If it has missed the prepare
 * message, it still accepts proposals of the former leader.
 */
class Paxos implements Process<Message> {
  role: 'follower' | 'candidate' | 'leader' = 'follower'
  leader: NodeId | null = null
  /** The ballot of a candidate or leader. A follower keeps the ballot that has replaced its own. */
  ballot = 0
  promised = 0
  applied = 0
  nextSlot = 0
  readonly votes = new Map<number, Vote>()
  readonly promises = new Map<NodeId, readonly Vote[]>()
  /** The leader's proposals that are not chosen yet, by slot. */
  readonly open = new Map<number, { proposal: Proposal; acceptors: Set<NodeId> }>()
  readonly chosen = new Map<number, Proposal>()
  readonly store: Store

  constructor(
    readonly env: Env<Message | Answer>,
    readonly fixed: boolean,
  ) {
    this.store = new Store(env)
  }

  start(): void {
    for (const saved of this.env.disk.recover<Saved>('acceptor')) this.load(saved)
    this.wait()
  }

  timeout(name: string): void {
    if (name === 'heartbeat') return this.beat()
    this.wait()
    if (this.role !== 'leader') this.campaign()
  }

  receive(m: Message, from: NodeId): void {
    if ((m.type === 'preempted' || m.type === 'heartbeat') && m.ballot > this.ballot) {
      this.ballot = m.ballot
      this.role = 'follower'
      this.leader = null
    }
    if (m.type === 'request') this.onRequest(m)
    else if (m.type === 'prepare') this.onPrepare(m, from)
    else if (m.type === 'promise') this.onPromise(m, from)
    else if (m.type === 'accept') this.onAccept(m, from)
    else if (m.type === 'accepted') this.onAccepted(m, from)
    else if (m.type === 'heartbeat') this.onHeartbeat(m, from)
    else if (m.type === 'behind') this.onBehind(m, from)
    else if (m.type === 'chosen') this.learn(m.proposals)
  }

  private campaign(): void {
    const servers = this.env.nodes('server')
    const round = Math.floor(Math.max(this.ballot, this.promised) / servers.length) + 1
    this.ballot = round * servers.length + servers.indexOf(this.env.id)
    this.role = 'candidate'
    this.leader = null
    this.promises.clear()
    this.nextSlot = this.applied
    // The saved promise keeps this server from using the ballot again after a restart.
    this.save({ promised: this.ballot, votes: [] })
    this.sendToAll({ type: 'prepare', ballot: this.ballot, first: this.nextSlot })
  }

  private onPrepare({ ballot, first }: Of<'prepare'>, from: NodeId): void {
    if (this.refuses(ballot, from)) return
    if (ballot > this.promised) this.save({ promised: ballot, votes: [] })
    this.wait()
    const votes = [...this.votes.values()].filter(({ slot }) => slot >= first)
    this.env.send(from, { type: 'promise', ballot, votes })
  }

  private onPromise({ ballot, votes }: Of<'promise'>, from: NodeId): void {
    if (this.role !== 'candidate' || ballot !== this.ballot) return
    this.promises.set(from, votes)
    if (!isMajority(this.promises.size, this.env)) return
    this.role = 'leader'
    this.leader = this.env.id
    this.open.clear()
    const ascending = [...this.promises.values()].flat().sort((a, b) => a.ballot - b.ballot)
    const latest = new Map(ascending.map(({ slot, command }) => [slot, command]))
    const last = Math.max(-1, ...latest.keys())
    while (this.nextSlot <= last) this.assignSlot(latest.get(this.nextSlot) ?? null)
    this.beat()
  }

  private onRequest(request: Request): void {
    if (this.role !== 'leader')
      return this.env.send(request.client, { type: 'notLeader', serial: request.serial, leader: this.leader })
    if (this.store.answer(request)) return
    if ([...this.open.values()].some(({ proposal }) => isSameRequest(proposal.command, request))) return
    this.sendToAll({ type: 'accept', ballot: this.ballot, proposals: [this.assignSlot(request)] })
  }

  private assignSlot(command: Request | null): Proposal {
    const proposal = { slot: this.nextSlot++, command }
    this.open.set(proposal.slot, { proposal, acceptors: new Set() })
    return proposal
  }

  private onAccept({ ballot, proposals }: Of<'accept'>, from: NodeId): void {
    if (this.refuses(ballot, from)) return
    const votes = proposals.map((proposal) => ({ ...proposal, ballot }))
    this.save({ promised: this.fixed ? ballot : this.promised, votes })
    this.env.send(from, { type: 'accepted', ballot, slots: proposals.map(({ slot }) => slot) })
  }

  private onAccepted({ ballot, slots }: Of<'accepted'>, from: NodeId): void {
    if (this.role !== 'leader' || ballot !== this.ballot) return
    const proposals: Proposal[] = []
    for (const slot of slots) {
      const open = this.open.get(slot)
      if (open === undefined || !isMajority(open.acceptors.add(from).size, this.env)) continue
      this.open.delete(slot)
      proposals.push(open.proposal)
    }
    if (proposals.length > 0) this.sendToAll({ type: 'chosen', proposals })
  }

  /** Sends a heartbeat, and repeats the proposals that are not chosen yet. */
  private beat(): void {
    if (this.role !== 'leader') return
    const { ballot, applied } = this
    for (const peer of this.env.peers) this.env.send(peer, { type: 'heartbeat', ballot, applied })
    const proposals = [...this.open.values()].map(({ proposal }) => proposal)
    if (proposals.length > 0) this.sendToAll({ type: 'accept', ballot, proposals })
    this.env.setTimer('heartbeat', 50)
  }

  private onHeartbeat({ ballot, applied }: Of<'heartbeat'>, from: NodeId): void {
    if (this.refuses(ballot, from) || ballot < this.ballot) return
    this.leader = from
    this.wait()
    if (applied > this.applied) this.env.send(from, { type: 'behind', applied: this.applied })
  }

  private onBehind({ applied }: Of<'behind'>, from: NodeId): void {
    const proposals = [...this.chosen.values()].filter(({ slot }) => slot >= applied)
    this.env.send(from, { type: 'chosen', proposals })
  }

  private learn(proposals: readonly Proposal[]): void {
    for (const proposal of proposals) this.chosen.set(proposal.slot, proposal)
    while (this.chosen.has(this.applied)) {
      const { command } = this.chosen.get(this.applied)!
      this.store.apply(++this.applied, command)
      if (command !== null && this.role === 'leader') this.store.answer(command)
    }
  }

  /** Returns whether a ballot is below the promise, and informs its owner if so. */
  private refuses(ballot: number, owner: NodeId): boolean {
    if (ballot < this.promised) this.env.send(owner, { type: 'preempted', ballot: this.promised })
    return ballot < this.promised
  }

  private save(saved: Saved): void {
    this.env.disk.append('acceptor', saved)
    this.env.disk.flush()
    this.load(saved)
  }

  private load({ promised, votes }: Saved): void {
    this.promised = promised
    for (const vote of votes) this.votes.set(vote.slot, vote)
  }

  private sendToAll(message: Message): void {
    for (const server of this.env.nodes('server')) this.env.send(server, message)
  }

  private wait(): void {
    this.env.setTimer('election', this.env.random('election').int(150, 300))
  }
}

export default scenario({
  name: 'paxos',
  parameters: { bug: 'accept', fixed: false },
  choices: { bug: ['accept'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env<Message | Answer>) => new Paxos(env, fixed) },
    clients,
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

const elect = electing('prepare')

/**
 * n2 replaces n1 as leader, and n3 misses its prepare message. n2 and n3 choose a value. Then n3 overwrites its vote with a proposal of n1,
 * n2 crashes, and the next leader finds only that proposal.
 */
export const accept: Proof = {
  operations: operations(['c2', 1500, 'a'], ['c1', 1700, 'b']),
  faults: [
    ...elect('n1', 0, 900),
    drop('n3', '', 'prepare', 900, 1750),
    drop('n1', 'n2', 'heartbeat', 900),
    drop('n2', 'n3', 'prepare', 900),
    drop('n2', '', 'chosen', 900),
    drop('n2', '', 'heartbeat', 900),
    drop('n2', 'n1', 'accept', 900),
    crash('n2', 1750, duration),
  ],
  violates: 'agreement',
  seeds: [0, 2, 4],
}
