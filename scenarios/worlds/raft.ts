import { kv, raft, raftClient } from 'seedbed/protocols/raft'
import {
  appliedOther,
  type Committed,
  committedBeyond,
  type Elected,
  electedTwice,
  entriesIn,
  lacking,
  mismatch,
} from '../../protocols/raft/invariants/figure-3.js'
import { raftMutants } from '../../protocols/raft/mutants/index.js'
import type { RaftView } from '../../protocols/raft/invariants/raft-view.js'
import {
  explorable,
  type Ghosts,
  linearizableWorld,
  type ModelVariant,
  type Sizes,
  worldModel,
  type WorldNode,
  type WorldProperty,
} from 'seedbed/explore'
import { agree, propertyOfGhosts } from './ghost-properties.js'
import { adapted, type ProcessFactory } from 'seedbed'
import { kv as kvModel } from 'seedbed/check'

/** The history that the properties of Figure 3 need: the leaders of each term, and the entries that leaders have committed. */
interface RaftHistory {
  readonly leaders: Readonly<Record<string, Elected>>
  readonly committed: readonly Committed[]
}

/** A running server. */
type Server = WorldNode<RaftView> & { readonly process: RaftView }

const isServer = (node: WorldNode): node is Server => node.role === 'server' && node.process !== null

export const raftHistory: Ghosts<RaftHistory> = {
  initial: { leaders: {}, committed: [] },
  after(history, node) {
    if (!isServer(node) || node.process.role !== 'leader') return history
    const { id, process } = node
    const term = process.currentTerm
    const { leaders, committed } = history
    return {
      leaders: { ...leaders, [`${term} ${id}`]: { id, term } },
      committed: [...committed, ...committedBeyond(committed.length, id, process)],
    }
  },
}

/** The properties of Figure 3, checked in every state. */
export const raftProperties: readonly WorldProperty<RaftHistory>[] = [
  propertyOfGhosts('election-safety', ({ leaders }) => agree(Object.values(leaders), electedTwice)),
  {
    name: 'log-matching',
    holds: ({ nodes }) =>
      agree(
        nodes.filter(isServer).flatMap(({ id, process }) => entriesIn(id, process.log)),
        mismatch,
      ),
  },
  {
    name: 'leader-completeness',
    holds: ({ nodes, ghosts }) =>
      nodes.filter(isServer).every(({ id, process }) => lacking(id, process, ghosts.committed) === undefined),
  },
  {
    name: 'state-machine-safety',
    // The history does not contain the first server that applied an entry, so the entries committed by leaders are used instead.
    holds: ({ nodes, ghosts }) =>
      nodes
        .filter(isServer)
        .every(({ id: node, process: { lastApplied, log } }) =>
          ghosts.committed
            .slice(0, lastApplied)
            .every(
              (first, i) => appliedOther(first, { ...first, node, entry: log.entries[i] }) === undefined,
            ),
        ),
  },
]

/** Reached when a leader is elected. */
export const leaderElected: WorldProperty<RaftHistory> = {
  name: 'a leader is elected',
  kind: 'sometimes',
  holds: ({ ghosts }) => Object.keys(ghosts.leaders).length > 0,
}

/** Reached when a command is committed. */
export const commandCommitted: WorldProperty<RaftHistory> = {
  name: 'a command is committed',
  kind: 'sometimes',
  holds: ({ ghosts }) => ghosts.committed.length > 0,
}

type Name = 'servers' | 'elections' | 'commands' | 'heartbeats' | 'crashes'

/** The algorithm of the paper, without later extensions. Timeouts may run out at any time. */
const paper = raft({ stateMachine: kv, preVote: false, checkQuorum: false })

function model(
  { servers, elections, commands, heartbeats, crashes }: Sizes<Name>,
  mistaken?: ProcessFactory,
) {
  return worldModel({
    name: 'raft',
    servers: { count: servers, process: adapted(paper, mistaken) },
    clients: {
      process: raftClient(),
      operations: [Array.from({ length: commands }, (_, i) => ({ f: 'put', key: 'x', value: i + 1 }))],
    },
    budgets: {
      crashes,
      betweenEffects: true,
      timers: {
        election: { total: elections },
        heartbeat: { total: heartbeats },
        requestVotes: 0,
        leaderSilence: 0,
        timeout: 0,
        retry: 0,
      },
    },
    // The client sends its request to the first server.
    random: [0],
    ghosts: raftHistory,
    properties: [
      ...raftProperties,
      linearizableWorld(kvModel()),
      ...(elections > 0 ? [leaderElected] : []),
      ...(elections > 0 && commands > 0 ? [commandCommitted] : []),
    ],
  })
}

/** The mistakes that can be found within small budgets, with the property that each violates. */
const shows: Readonly<Record<string, Omit<ModelVariant<Name>, 'name' | 'summary' | 'model'>>> = {
  'half-is-enough': { violates: 'election-safety', parameters: { elections: 2, commands: 0 } },
  'votes-twice': { violates: 'election-safety', parameters: { elections: 2, commands: 0 } },
  'forgets-vote-on-heartbeat': { violates: 'election-safety', parameters: { elections: 2, commands: 0 } },
  'vote-not-persisted': {
    violates: 'election-safety',
    parameters: { elections: 2, commands: 0, crashes: 1 },
  },
  'term-and-vote-apart': {
    violates: 'election-safety',
    parameters: { elections: 2, commands: 0, crashes: 1 },
  },
  'votes-for-any-log': { violates: 'leader-completeness', parameters: { elections: 2 } },
  'commits-without-majority': { violates: 'leader-completeness', parameters: { elections: 2 } },
  'counts-old-votes': { violates: 'election-safety', parameters: { elections: 3, commands: 0 } },
}

/** The Raft process of the simulations, explored in every order of messages, timeouts and crashes within the budgets. */
export const raftWorld = explorable({
  name: 'raft',
  summary:
    'the Raft process: every order of messages and timeouts, within budgets of elections, commands and crashes',
  parameters: {
    servers: { byDefault: 3, least: 1, most: 5, meaning: 'servers' },
    elections: { byDefault: 1, least: 0, most: 4, meaning: 'number of election timeouts' },
    commands: { byDefault: 1, least: 0, most: 3, meaning: 'commands of a client' },
    heartbeats: { byDefault: 0, least: 0, most: 3, meaning: 'number of heartbeats' },
    crashes: {
      byDefault: 0,
      least: 0,
      most: 2,
      meaning: 'number of crashes, between any two effects',
    },
  },
  variants: raftMutants.flatMap(({ name, summary, server }) => {
    const shown = shows[name]
    const variant = { name, summary, model: (parameters: Sizes<Name>) => model(parameters, server) }
    return shown === undefined ? [] : [{ ...variant, ...shown }]
  }),
  model: (parameters) => model(parameters),
})
