import { type Env, nemesis, type NodeId, scenario } from 'seedbed'
import { type Answer, clients, duration, isMajority, recovery, type Request, safety } from './common.js'
import { crash, drop, electing, operations, type Proof } from './proof.js'
import type { Message } from './raft-messages.js'
import { Raft } from './raft-server.js'

/**
 * Raft whose leader answers a read without a log entry, once a majority has confirmed that it still leads (dissertation, section 6.4).
 *
 * The flaw `readindex`: a new leader does so before it has committed an entry of its term. Its commit index can then be behind a write that
 * the former leader has answered.
 */
class ReadIndexRaft extends Raft {
  round = 0
  /** The reads of this term that wait for confirmations, by round. */
  readonly reads = new Map<number, { request: Request; confirmed: Set<NodeId> }>()

  override receive(m: Message, from: NodeId): void {
    super.receive(m, from)
    if (this.role !== 'leader') this.reads.clear()
    if (m.type === 'confirm' && m.term === this.term) this.env.send(from, { ...m, type: 'confirmed' })
    else if (m.type === 'confirmed' && m.term === this.term) this.onConfirmed(m.round, from)
  }

  protected override onRequest(request: Request, now: number): void {
    if (this.role !== 'leader' || request.input.f !== 'get') return super.onRequest(request, now)
    // The client repeats a read that is dropped here.
    if (this.bug !== 'readindex' && !this.hasCommittedInTerm) return
    const round = ++this.round
    this.reads.set(round, { request, confirmed: new Set([this.env.id]) })
    for (const peer of this.env.peers) this.env.send(peer, { type: 'confirm', term: this.term, round })
  }

  private onConfirmed(round: number, from: NodeId): void {
    const read = this.reads.get(round)
    if (read === undefined || !isMajority(read.confirmed.add(from).size, this.env)) return
    this.reads.delete(round)
    this.read(read.request)
  }
}

export default scenario({
  name: 'read-index',
  parameters: { bug: 'readindex', fixed: false },
  choices: { bug: ['readindex'] },
  build: ({ bug, fixed }) => ({
    servers: {
      count: 3,
      quorum: 2,
      process: (env: Env<Message | Answer>) => new ReadIndexRaft(env, bug, fixed ? '' : bug, 0),
    },
    clients,
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

const elect = electing('vote')

/** n1 answers a write and crashes before n2 learns that it is committed. n2 is elected, its appends are lost, and it answers a read. */
export const readindex: Proof = {
  operations: operations(['c1', 1000, 'a'], ['c2', 1100]),
  faults: [
    ...elect('n1', 0, 1030),
    crash('n1', 1030, duration),
    ...elect('n2', 1030),
    drop('n2', 'n3', 'append', 1030, 3000),
  ],
  violates: 'linearizable',
  seeds: [0, 1, 6],
}
