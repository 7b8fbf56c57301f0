import { at, type Env, type Fault, nemesis, operator, scenario } from 'seedbed'
import { type Answer, clients, duration, recovery, safety } from './common.js'
import { crash, cut, drop, electing, hold, operations, type Proof } from './proof.js'
import type { Message } from './raft-messages.js'
import { Raft } from './raft-server.js'

const resize = operator({
  every: [200, 800],
  gives: ({ random, servers }) => ({
    node: 'server',
    command: 'members',
    given: random.shuffle(servers).slice(0, random.int(3, 5)),
  }),
})

/** `bug` selects a feature of Raft and its flaw. `fixed` keeps the feature and removes the flaw. */
export default scenario({
  name: 'raft',
  parameters: { bug: 'stuck', fixed: false, servers: 3, batch: 0 },
  choices: { bug: ['stuck', 'purged', 'figure8', 'membership', 'lease', 'session'] },
  build: ({ bug, fixed, servers, batch }) => {
    const resizes = bug === 'membership'
    return {
      servers: {
        count: resizes ? 5 : servers,
        quorum: Math.floor((resizes ? 5 : servers) / 2) + 1,
        process: (env: Env<Message | Answer>) => new Raft(env, bug, fixed ? '' : bug, batch),
      },
      clients,
      faults: resizes ? [nemesis(), resize] : nemesis(),
      duration,
      // With changing members, the servers that survive need not be a quorum of them.
      checks: resizes ? safety : [...safety, recovery],
      defaultChecks: !resizes,
    }
  },
})

const elect = electing('vote')
const electOfFive = electing('vote', 5)
const members = (node: string, at: number, list: string): Fault => ({
  fault: 'operate',
  node,
  at,
  command: 'members',
  given: list.split(' '),
})

/** A follower rejects an append that begins before its snapshot, and the leader drops the rejection as a stray one. */
export const stuck: Proof = {
  faults: [...elect('n1', 0), drop('n2', 'n1', '', 4000), { fault: 'kill', node: 'n3', at: 4900 }],
  violates: 'recovers',
  seeds: [10, 16, 36],
}

/** After a restart, an append that begins before the snapshot counts as a conflict, and the follower deletes its log. */
export const purged: Proof = {
  faults: [
    ...elect('n1', 0, 2100),
    at(600).rule({ from: 'n1', to: 'n2', type: 'append', action: 'delay', ms: 1400 }).until(660),
    cut('n3', 'n1 n2', 1600, 2100),
    drop('n1', 'n2', '', 1940),
    crash('n2', 1960),
    crash('n1', 2090, duration),
  ],
  violates: 'agreement',
  seeds: [0, 2, 6],
}

/** The leader commits an entry of an old term by counting replicas. Leaders append no empty entry after their election. */
export const figure8: Proof = {
  operations: operations(['c1', 700, 'a'], ['c3', 1300, 'b']),
  faults: [
    ...elect('n1', 0, 690),
    cut('n1', 'n2 n3', 690, 1700),
    ...elect('n3', 690, 1700),
    drop('n3', '', 'append', 0, 3000),
    cut('c1 c3', 'n1 n2 n3', 1700, 3800),
    crash('n3', 1700, 3000),
    ...elect('n1', 1700, 3000),
    crash('n1', 3000, duration),
    ...elect('n3', 3000),
  ],
  violates: 'agreement',
  seeds: [0, 1, 2],
}

/** A leader changes one member before it has committed an entry of its term. */
export const membership: Proof = {
  faults: [
    ...electOfFive('n1', 0, 700),
    cut('n1 n5', 'n2 n3 n4', 700, 1700),
    members('n1', 701, 'n1 n2 n3 n4 n5'),
    members('n2', 701, 'n2 n3 n4'),
    ...electOfFive('n2', 700, 1700),
    drop('n2', 'n4', 'append', 0),
    cut('n1 n4 n5', 'n2 n3', 1700),
    ...electOfFive('n1', 1700),
  ],
  violates: 'agreement',
  seeds: [5, 7, 12],
}

/** The read lease runs from the arrival of acknowledgements, not from the sending of the heartbeat. */
export const lease: Proof = {
  operations: operations(['c2', 1600, 'a'], ['c1', 2490]),
  faults: [
    ...elect('n1', 0, 1000),
    hold('', 'n1', 'accepted', 900, 1005),
    at(1000).pause('n1').until(2500),
    cut('n1', 'n2 n3', 1030),
  ],
  violates: 'linearizable',
  seeds: [0, 1, 2],
}

/** A request of an expired session opens a new one, so a late retry is applied twice. */
export const session: Proof = {
  operations: operations(['c1', 700, 'a'], ['c2', 1100], ['c2', 1400, 'b'], ['c2', 3000], ['c2', 4900]),
  faults: [...elect('n1', 0), drop('', 'c1', 'reply', 0, 800), cut('c1', 'n1 n2 n3', 790, 4300)],
  violates: 'linearizable',
  seeds: [0, 1, 2],
}
