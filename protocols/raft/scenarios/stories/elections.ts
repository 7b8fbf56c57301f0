import { at, type NodeView, type RunView, type Sometimes } from 'seedbed'
import { sometimesFault } from 'seedbed/check'
import { hasty } from '../../options.js'
import { serverOn as raftServerOn } from '../../invariants/server-on.js'
import { raftSometimes, streamingSometimes } from '../../sometimes.js'
import type { RaftView } from '../../invariants/raft-view.js'
import { planReelection, blockOtherCandidates, createScriptedScenario } from './raft-story.js'
import { readingSometimes } from 'seedbed/protocols/view'
import { operated } from '../../../common/workloads.js'

/**
 * A leader crashes while it commits an entry: after its own write, after the first message, or before the response.
 * @public
 */
export const raftLeaderCrash = createScriptedScenario({
  name: 'raft-leader-crash',
  summary: 'a leader crashes in the middle of committing: its successor commits each entry once',
  options: hasty,
  faults: ({ random, servers }) => [
    ...blockOtherCandidates('n1', servers, 0, 800),
    ...[1_000, 1_600, 2_200, 2_800].flatMap((ms) =>
      servers.map((node) =>
        at(ms + random.int(0, 300))
          .crash(node, { afterEffects: random.int(1, 10) })
          .lasting(random.int(100, 300)),
      ),
    ),
  ],
  sometimes: [
    ...raftSometimes.filter(({ name }) =>
      [
        'leader change',
        'a retried request answered once',
        'an entry of an old term committed indirectly',
      ].includes(name),
    ),
    sometimesFault('a crash between two effects', 'crash:between-effects'),
  ],
})

/** §5.2: two candidates in a term without a winner, and a later term with one. */
const splitVote: Sometimes = readingSometimes(
  'a term that nobody won, and a later one that somebody did',
  (run: RunView) => {
    const candidates = new Map<number, Set<string>>()
    const won = new Set<number>()
    return {
      changed(node: NodeView) {
        const server = raftServerOn(node)
        if (server === null) return false
        if (server.role === 'leader' && !won.has(server.currentTerm)) {
          won.add(server.currentTerm)
          return [...candidates].some(
            ([term, of]) => term < server.currentTerm && of.size > 1 && !won.has(term) && run.now() > 0,
          )
        }
        if (server.role !== 'candidate') return false
        const of = candidates.get(server.currentTerm) ?? new Set()
        candidates.set(server.currentTerm, of.add(node.id))
        return false
      },
    }
  },
)

/** Election timeouts that hardly differ: servers become candidates at the same time, and split the votes. @public */
export const raftSplitVote = createScriptedScenario({
  name: 'raft-split-vote',
  summary: 'nearly equal election timeouts: votes split until random timeouts resolve it',
  options: { electionTimeout: [100, 106], heartbeat: 40, preVote: false },
  faults: ({ random }) =>
    [800, 1_600, 2_400].map((ms) =>
      at(ms + random.int(0, 200))
        .crash(random.pick(['n1', 'n2', 'n3', 'n4', 'n5']))
        .lasting(random.int(150, 500)),
    ),
  messages: [],
  sometimes: [splitVote],
})

/** §5.4.2: an entry of an earlier term was on a majority of the servers, and a later leader removed it. */
const majorityEntryOverwritten: Sometimes = readingSometimes(
  'an entry of an old term on a majority, and removed',
  (run: RunView) => {
    const spread = new Map<number, number>()
    const logs = (): RaftView[] => run.nodes.flatMap((node) => raftServerOn(node) ?? [])
    return {
      changed(node: NodeView) {
        const leader = raftServerOn(node)
        if (leader?.role !== 'leader') return false
        for (const [index, term] of spread) {
          const found = leader.log.entries[index - 1]
          if (found !== undefined && found.term !== term) return true
        }
        for (const { index, term } of leader.log.entries.slice(leader.commitIndex)) {
          const holders = logs().filter(({ log }) => log.entries[index - 1]?.term === term).length
          if (term < leader.currentTerm && holders >= 3) spread.set(index, term)
        }
        return false
      },
    }
  },
)

/**
 * Figure 8 of the paper, step by step: n1 and n5 lead in turn, and n5 overwrites an entry that n1 had replicated to
 * three of five servers.
 * @public
 */
export const raftFigure8 = createScriptedScenario({
  name: 'raft-figure-8',
  summary:
    'Figure 8: an entry of an old term reaches a majority, is not committed for it, and is overwritten',
  options: hasty,
  seconds: 3,
  clients: 2,
  operations: 80,
  faults: ({ random, servers }) => {
    const shift = random.int(0, 40)
    const [a, b, c, d, e] = [500, 750, 880, 1_080, 1_280].map((ms) => ms + shift) as [
      number,
      number,
      number,
      number,
      number,
    ]
    return [
      ...blockOtherCandidates('n1', servers, 0, a),
      // (a) n1 leads, and reaches only n2. Meanwhile, the others elect n5.
      at(a).partition(['n1', 'n2', 'c1'], ['n3', 'n4', 'n5']).until(b),
      at(a).partition(['c2'], ['n1', 'n2', 'n3', 'n4', 'n5', 'c1']).until(b),
      ...blockOtherCandidates('n5', ['n2', 'n3', 'n4', 'n5'], a, b),
      // (b) n5 receives commands that it cannot replicate.
      at(b).partition(['n5', 'c2'], ['n1', 'n2', 'n3', 'n4', 'c1']).until(c),
      at(b).partition(['n1', 'n2', 'n3', 'n4'], ['c1']).until(e),
      at(b).partition(['n1', 'n2', 'n3'], ['n4']).until(d),
      // (c) n2 and n3 elect n1 again, which replicates its old entry to n3: now a majority has it.
      at(c).partition(['n5', 'c2'], ['n1', 'n2', 'n3', 'n4']).until(d),
      ...blockOtherCandidates('n1', servers, b, d),
      // (d) n1 crashes, and n5, whose last entry is of a later term, overwrites the entry.
      at(d).crash('n1').lasting(400),
      at(d).partition(['c2'], servers).until(e),
      ...blockOtherCandidates('n5', servers, d, e),
    ]
  },
  sometimes: [majorityEntryOverwritten],
})

/** Every server restarts in turn, while an operator transfers leadership to random servers. @public */
export const raftRollingRestart = createScriptedScenario({
  name: 'raft-rolling-restart',
  summary: 'a rolling restart: each server transfers leadership, then restarts',
  seconds: 5,
  options: { snapshotThreshold: 25, pipeline: 4 },
  workload: (plain) =>
    operated(plain, {
      client: 'c1',
      every: [350, 450],
      command: (random) => ({ f: 'transferLeadership', to: `n${random.int(1, 5)}` }),
    }),
  faults: ({ random, servers }) =>
    random.shuffle(servers).map((node, i) =>
      at(800 + 700 * i)
        .crash(node)
        .lasting(random.int(100, 500)),
    ),
  messages: [],
  sometimes: [
    ...raftSometimes.filter(({ name }) => name === 'leader change'),
    ...streamingSometimes.filter(({ name }) => name === 'a leader that another had told to lead'),
  ],
})

/** A server becomes leader again after another leader, so it must reset its volatile leader state (§5.3). */
export const leaderReelected: Sometimes = readingSometimes(
  'a server that led, did not, and led again',
  () => {
    const elected: string[] = []
    let latest = 0
    return {
      changed(node: NodeView) {
        const server = raftServerOn(node)
        if (server?.role !== 'leader' || server.currentTerm <= latest) return false
        latest = server.currentTerm
        const again = elected.includes(node.id) && elected.at(-1) !== node.id
        elected.push(node.id)
        return again
      },
    }
  },
)

/**
 * A leader and one follower append entries that no other server receives. The next leader, n3, removes them. Then the
 * first leader is elected again, with the help of another server: the matchIndex of its earlier term is wrong now.
 * @public
 */
export const raftLeadsAgain = createScriptedScenario({
  name: 'raft-leads-again',
  summary: 'a re-elected leader must not reuse nextIndex and matchIndex from its earlier term',
  options: hasty,
  seconds: 3,
  clients: 8,
  operations: 60,
  // Longer than any run, so that a client whose request was removed keeps asking the former leader until it is
  // answered.
  patience: 10_000_000,
  faults: (site) => {
    const { again, beside, successor, others, faults } = planReelection(site)
    const [four, five] = others
    const [first, ...most] = site.clients
    return [
      ...faults,
      at(again)
        .partition(['n1', four, ...most], [beside, successor, five, first])
        .lasting(300),
    ]
  },
  sometimes: [leaderReelected],
})
