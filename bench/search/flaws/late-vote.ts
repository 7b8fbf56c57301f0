import { type Env, nemesis, type NodeId, scenario } from 'seedbed'
import { type Answer, clients, duration, recovery, safety } from './common.js'
import { drop, electing, hold, operations, type Proof } from './proof.js'
import type { Message } from './raft-messages.js'
import { Raft } from './raft-server.js'

/**
 * The flaw `latevote`: a candidate does not check the term of a vote. A delayed vote from one of its earlier elections can make it a second
 * leader of a term, or a leader that lacks committed entries.
 */
class LateVoteRaft extends Raft {
  override receive(m: Message, from: NodeId): void {
    const countsAnyway = this.bug === 'latevote' && m.type === 'voted' && m.term < this.term
    super.receive(countsAnyway ? { ...m, term: this.term } : m, from)
  }
}

export default scenario({
  name: 'late-vote',
  parameters: { bug: 'latevote', fixed: false },
  choices: { bug: ['latevote'] },
  build: ({ bug, fixed }) => ({
    servers: {
      count: 3,
      quorum: 2,
      process: (env: Env<Message | Answer>) => new LateVoteRaft(env, bug, fixed ? '' : bug, 0),
    },
    clients,
    faults: nemesis(),
    duration,
    checks: [...safety, recovery],
  }),
})

const elect = electing('vote')

/** The votes for n1 are delayed. n2 is elected and commits a write without n1. Then the votes arrive, and n1 leads with an empty log. */
export const latevote: Proof = {
  operations: operations(['c2', 1500, 'a'], ['c1', 2500]),
  faults: [
    ...elect('n1', 0, 600),
    hold('', 'n1', 'voted', 0, 2000),
    ...elect('n2', 600),
    drop('n2', 'n1', '', 600, 2100),
  ],
  violates: 'agreement',
  seeds: [0, 1, 2],
}
