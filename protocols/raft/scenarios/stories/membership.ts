import { at, type NodeView, sometimes, type Sometimes } from 'seedbed'
import type { Configuration, OperatorCommand } from '../../index.js'
import { hasty } from '../../options.js'
import { membershipSometimes, raftSometimes } from '../../sometimes.js'
import type { RaftView } from '../../invariants/raft-view.js'
import { blockOtherCandidates, createScriptedScenario } from './raft-story.js'

/** The commands that two operators repeat, each to the leader that it reaches. */
const operatorCommands: Readonly<Record<string, readonly OperatorCommand[]>> = {
  c1: [
    { f: 'changeMembership', add: ['n5'] },
    { f: 'changeMembership', remove: ['n5'] },
  ],
  c2: [
    { f: 'changeMembership', remove: ['n1'] },
    { f: 'changeMembership', add: ['n1'] },
  ],
}

/**
 * Ongaro's example of 2015: a leader adds a server and is cut off. Another leader, which does not know of this, removes
 * the first one. Each has a majority of its own configuration, and these majorities need not overlap, unless each
 * leader must first commit an entry of its term.
 * @public
 */
export const raftMembershipPartition = createScriptedScenario({
  name: 'raft-membership-partition',
  summary: 'two leaders in a partition change the members: one adds a server, the other removes one',
  options: { ...hasty, membership: 'single', members: 4 },
  seconds: 3,
  clients: 4,
  operations: 20,
  workload: (plain) => ({
    ...plain,
    draw(site) {
      const commands = operatorCommands[site.client]
      if (commands === undefined) return plain.draw(site)
      const { random, duration } = site
      const drawn: { at: number; input: OperatorCommand }[] = []
      for (let ms = 300; ms < duration; ms += random.int(5, 40))
        drawn.push({ at: ms, input: commands[random.chance(0.8) ? 0 : 1] })
      return drawn
    },
  }),
  faults: ({ random, servers }) => {
    const first = 300 + random.int(0, 60)
    const second = first + random.int(60, 160)
    const third = second + random.int(40, 300)
    return [
      ...blockOtherCandidates('n1', servers, 0, first),
      at(first).partition(['n1', 'n5', 'c1'], ['n2', 'n3', 'n4', 'c2', 'c3', 'c4']).until(second),
      at(second).partition(['n2', 'n3', 'c2', 'c3'], ['n1', 'n4', 'n5', 'c1', 'c4']).until(third),
      ...blockOtherCandidates('n1', ['n1', 'n4', 'n5'], second, third),
    ]
  },
  sometimes: raftSometimes.filter(({ name }) => name.startsWith('a leader elected while')),
})

const CONFIGURATION_REVERTED = 'a configuration that went with the entry that a later leader removed'

/**
 * A leader that is cut off adds a server, and the next leader removes this entry. Then the next leader removes a
 * server, and the first one does not learn of it. If the first one still counted the server that it had added, it could
 * be elected with three of its five votes.
 * @public
 */
export const raftChangeUndone = createScriptedScenario({
  name: 'raft-change-undone',
  summary:
    'an uncommitted membership change is rolled back; the server it added must not count towards a quorum',
  options: { ...hasty, membership: 'single', members: 4 },
  seconds: 3,
  clients: 4,
  operations: 40,
  workload: (plain) => ({
    ...plain,
    draw(site) {
      const change = changesByOperator[site.client]
      return change === undefined
        ? plain.draw(site)
        : [{ at: change.at + site.random.int(0, 20), input: change.input }]
    },
  }),
  faults: ({ random, servers }) => {
    const heal = 600 + random.int(0, 100)
    const end = SECOND_PARTITION_AT + random.int(200, 500)
    return [
      ...blockOtherCandidates('n1', servers, 0, FIRST_PARTITION_AT),
      at(FIRST_PARTITION_AT).partition(['c1'], ['n2', 'n3', 'n4', 'c2', 'c3', 'c4']).until(end),
      at(FIRST_PARTITION_AT).partition(['n1', 'n5'], ['n2', 'n3', 'n4', 'c2', 'c3', 'c4']).until(heal),
      ...blockOtherCandidates('n3', servers, FIRST_PARTITION_AT, SECOND_PARTITION_AT),
      at(SECOND_PARTITION_AT).partition(['n1', 'n2', 'n5', 'c1'], ['n3', 'n4', 'c2', 'c3', 'c4']).until(end),
    ]
  },
  sometimes: membershipSometimes.filter(({ name }) => name === CONFIGURATION_REVERTED),
})

/** The start times of the two partitions, ms. The first separates n1 and n5 from the rest, the second n3 and n4. */
const FIRST_PARTITION_AT = 300
const SECOND_PARTITION_AT = 850

/** The commands of two operators: one reaches only n1, the other n3. */
const changesByOperator: Readonly<Record<string, { readonly at: number; readonly input: OperatorCommand }>> =
  {
    c1: { at: FIRST_PARTITION_AT + 5, input: { f: 'changeMembership', add: ['n5'] } },
    c2: { at: SECOND_PARTITION_AT + 5, input: { f: 'changeMembership', remove: ['n2'] } },
  }

/** Adds n4 and n5, and removes n1 and n2 or no voter. The new servers already have the log, and so count at once. */
const voterExchanges: readonly OperatorCommand[] = [
  { f: 'changeMembership', add: ['n4', 'n5'], remove: ['n1', 'n2'] },
  { f: 'changeMembership', add: ['n4', 'n5'] },
]

/** A leader is elected by servers with one configuration, while others have a later one that is not committed. */
const electedDuringChange: Sometimes = sometimes(
  'a leader elected while others went by another configuration',
  (run) => ({
    noted(node, kind) {
      if (kind !== 'leader-elected') return false
      const known = ({ process }: NodeView): number =>
        (process as (RaftView & { configurationIndex?: number }) | null)?.configurationIndex ?? 0
      return run.nodes.some((other) => other.role === 'server' && known(other) > known(node))
    },
  }),
)

/**
 * Figure 10 of the paper: voters are replaced, and the leader crashes before the change is committed. Two of the old
 * voters and two of the new ones cannot reach each other, and both halves hold an election in the next term.
 * @public
 */
export const raftExchange = createScriptedScenario({
  name: 'raft-exchange',
  summary: 'Figure 10: two voters are replaced by two others, and both sides of a partition hold an election',
  options: { ...hasty, membership: 'joint', members: 3 },
  seconds: 3,
  operations: 40,
  workload: (plain) => ({
    ...plain,
    draw(site) {
      if (site.client !== 'c1') return plain.draw(site)
      const { random } = site
      const listen = { f: 'changeMembership', learn: ['n4', 'n5'] } satisfies OperatorCommand
      return [
        ...[250, 300, 350].map((ms) => ({ at: ms, input: listen })),
        { at: CHANGE_AT + random.int(0, 10), input: random.pick(voterExchanges) },
      ]
    },
  }),
  faults: ({ random, servers }) => {
    const cut = CHANGE_AT + random.int(-5, 10)
    const down = cut + random.int(15, 60)
    return [
      ...blockOtherCandidates('n3', servers, 0, cut),
      at(cut).partition(['n1', 'n2', 'c2'], ['n3', 'n4', 'n5', 'c1', 'c3']).lasting(random.int(300, 800)),
      // The change reaches the new voters, but their replies are lost.
      at(cut).oneWay(['n4', 'n5'], ['n3']).until(down),
      at(down).crash('n3').lasting(random.int(10, 60)),
    ]
  },
  sometimes: [electedDuringChange],
})

/** The approximate time of the change, ms. */
const CHANGE_AT = 500

/**
 * Three of four servers leave, one after the other. Two of them first become learners, so they receive nothing more
 * after their removal.
 */
const replacementCommands: readonly OperatorCommand[] = [
  { f: 'changeMembership', learn: ['n4'] },
  { f: 'changeMembership', remove: ['n4'] },
  { f: 'transferLeadership', to: 'n2' },
  { f: 'changeMembership', learn: ['n3'] },
  { f: 'changeMembership', remove: ['n3'] },
  { f: 'changeMembership', add: ['n5'], remove: ['n2'] },
]

const serversReplaced: Sometimes = sometimes('three left, and another in their place', () => ({
  noted: (_node, kind, { outgoing, voters }: Configuration) =>
    kind === 'configuration' && outgoing === undefined && voters.join(' ') === 'n1 n5',
}))

/**
 * Removed servers keep running: the last leader that n4 knows is n3, that of n3 is n2, and n2 led until its removal.
 * They must not redirect clients in circles.
 * @public
 */
export const raftReplacement = createScriptedScenario({
  name: 'raft-replacement',
  summary: 'three servers are replaced; clients that only know those find the new ones',
  options: { ...hasty, membership: 'joint', members: 4 },
  clients: 4,
  operations: 60,
  workload: (plain) => ({
    ...plain,
    draw: (site) =>
      site.client === 'c1'
        ? replacementCommands.map((input, i) => ({ at: 300 + 150 * i + site.random.int(0, 50), input }))
        : plain.draw(site),
  }),
  faults: ({ random, servers }) => [
    ...blockOtherCandidates('n3', servers, 0, 600),
    ...blockOtherCandidates('n2', servers, 600, 1_400),
    ...['n1', 'n5'].map((id) => at(random.int(1_500, 3_500)).crash(id).lasting(random.int(20, 200))),
  ],
  sometimes: [serversReplaced],
})
