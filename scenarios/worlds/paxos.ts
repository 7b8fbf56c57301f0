import {
  type Acceptance,
  compareBallots,
  paxosRegisters,
  registersClient,
  Synod,
} from 'seedbed/protocols/paxos'
import { acceptedOther, Votes } from '../../protocols/paxos/acceptor-invariants.js'
import type { AcceptorState } from '../../protocols/paxos/acceptor.js'
import { type Learned, learnedOther } from '../../protocols/paxos/invariants.js'
import { paxosMutants } from '../../protocols/paxos/mutants/index.js'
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
import { adapted, type Mutant, type ProcessFactory } from 'seedbed'
import { kv } from 'seedbed/check'
import { registerClient } from 'seedbed/protocols/register'

/** Returns the acceptor of a server, or that of its register `r`. If the server is down, returns the state on its disk. */
function acceptorOn(node: WorldNode): AcceptorState | undefined {
  if (node.role !== 'server') return undefined
  const process = node.process as object | null
  if (process === null)
    return node.readDisk<AcceptorState>('acceptor')[0] ?? node.readDisk<AcceptorState>('r/acceptor')[0]
  if (!('registers' in process)) return process as AcceptorState
  return (process as { registers: ReadonlyMap<string, AcceptorState> }).registers.get('r')
}

function learnedOn(node: WorldNode): readonly Learned[] {
  const chosen = acceptorOn(node)?.chosen
  return chosen ? [{ node: node.id, chosen }] : []
}

export const oneChosen: WorldProperty = {
  name: 'agreement',
  holds: ({ nodes }) => agree(nodes.flatMap(learnedOn), learnedOther),
}

/** Reached when a value has been chosen. */
export const someChosen: WorldProperty = {
  name: 'a value is chosen',
  kind: 'sometimes',
  holds: ({ nodes }) => nodes.some((node) => learnedOn(node).length > 0),
}

/** The accepted proposals of each acceptor, in the order of their ballots. */
type CastVotes = Readonly<Record<string, readonly Acceptance[]>>

/** Remembers every vote, because an acceptor keeps only its last one. */
export const castVotes: Ghosts<CastVotes> = {
  initial: {},
  after(cast, node) {
    const vote = acceptorOn(node)?.accepted
    const earlier = cast[node.id] ?? []
    if (!vote || earlier.some(({ ballot }) => compareBallots(ballot, vote.ballot) === 0)) return cast
    return { ...cast, [node.id]: [...earlier, vote].sort((a, b) => compareBallots(a.ballot, b.ballot)) }
  },
}

/** Votes are safe, and each ballot has one value. */
export const votesSafe = (servers: number): WorldProperty<CastVotes> =>
  propertyOfGhosts('votes-safe', (cast) => {
    const all = Object.entries(cast).flatMap(([node, own]) => own.map((accepted) => ({ node, accepted })))
    const votes = new Votes(servers)
    return agree(all, acceptedOther) && all.every((vote) => votes.add(vote) === undefined)
  })

type Name = 'servers' | 'writers' | 'readers' | 'retries' | 'crashes'

/**
 * Returns the complete server with clients that write one register, each through a different server, and clients that read it.
 */
function model({ servers, writers, readers, retries, crashes }: Sizes<Name>, mistaken?: ProcessFactory) {
  const put = (i: number) => ({ f: 'put', key: 'r', value: String.fromCharCode(65 + i) })
  return worldModel({
    name: 'paxos',
    servers: { count: servers, process: adapted(paxosRegisters(), mistaken) },
    clients: {
      process: registersClient({ retry: null, timeout: null }),
      operations: [
        ...Array.from({ length: writers }, (_, i) => [put(i)]),
        ...Array.from({ length: readers }, () => [{ f: 'get', key: 'r' }]),
      ],
    },
    budgets: { crashes, betweenEffects: true, timers: { 'r/retry': { total: retries } } },
    // The waiting time of a proposer does not matter, because timers may run out at any time.
    random: [0],
    ghosts: castVotes,
    properties: [oneChosen, votesSafe(servers), linearizableWorld(kv()), someChosen],
  })
}

/** The parameters and the violated property of some mistakes. The others violate `votes-safe` with the default parameters. */
const shows: Readonly<Record<string, Partial<ModelVariant<Name>>>> = {
  'promise-not-persisted': { parameters: { crashes: 1 } },
  'acceptance-not-persisted': { parameters: { crashes: 1 } },
  'answers-before-flush': { parameters: { crashes: 1 } },
  'lowest-accepted': { parameters: { writers: 3 } },
  'keeps-old-promises': { parameters: { retries: 1 } },
  'half-is-enough': { violates: 'agreement' },
  'acceptance-is-choice': { violates: 'agreement' },
  'answers-what-it-accepted': { violates: 'linearizable', parameters: { readers: 2 } },
  'losers-win': { violates: 'linearizable', parameters: { servers: 1, readers: 1 } },
}

const variantOf = ({ name, summary, server }: Mutant): ModelVariant<Name> => ({
  name,
  summary,
  violates: 'votes-safe',
  model: (parameters) => model(parameters, server),
  ...shows[name],
})

/** Mistakes that need more ballots than the model has by default or a duplicated message, or that only delay an answer. */
const NEEDS_MORE = new Set([
  'accepts-without-promise',
  'old-acceptances-counted',
  'late-reads-see-nothing',
  'promises-counted-twice',
  'retries-once',
])

/** A complete Paxos server, explored in every order of messages, retries and crashes within the budgets. */
export const paxosWorld = explorable({
  name: 'paxos',
  summary: 'the complete Paxos server with its mutants, within budgets of retries and crashes',
  parameters: {
    servers: { byDefault: 3, least: 1, most: 5, meaning: 'servers' },
    writers: {
      byDefault: 2,
      least: 0,
      most: 3,
      meaning: 'clients that write, each through a different server',
    },
    readers: { byDefault: 0, least: 0, most: 2, meaning: 'clients that read' },
    retries: { byDefault: 0, least: 0, most: 3, meaning: 'number of retries of proposers' },
    crashes: {
      byDefault: 0,
      least: 0,
      most: 2,
      meaning: 'number of crashes, between any two effects',
    },
  },
  variants: paxosMutants
    .filter(({ name, caughtBy }) => caughtBy !== 'recovers' && !NEEDS_MORE.has(name))
    .map(variantOf),
  model: (parameters) => model(parameters),
})

/** Acceptors, and proposers with one value each, explored in every order of messages, with crashes between any two effects. */
export const synod = explorable({
  name: 'synod',
  summary: 'single-decree Paxos, the process: acceptors and competing proposers, with crashes anywhere',
  parameters: {
    servers: { byDefault: 3, least: 1, most: 5, meaning: 'acceptors' },
    proposers: { byDefault: 2, least: 1, most: 3, meaning: 'servers with a client that proposes a value' },
    crashes: {
      byDefault: 0,
      least: 0,
      most: 3,
      meaning: 'number of crashes, between any two effects',
    },
    duplication: { byDefault: 0, least: 0, most: 3, meaning: 'number of duplicated messages' },
  },
  model: ({ servers, proposers, crashes, duplication }) =>
    worldModel({
      name: 'synod',
      servers: { count: servers, process: Synod },
      clients: {
        process: registerClient({ retry: null, timeout: null }),
        operations: Array.from({ length: proposers }, (_, i) => [
          { f: 'write', value: String.fromCharCode(65 + i) },
        ]),
        pace: 'at once',
      },
      budgets: { crashes, duplication, betweenEffects: crashes > 0 },
      history: false,
      // Servers that propose nothing have no ballots of their own. They are interchangeable, because names matter only in the
      // comparison of ballots.
      interchangeable: crashes > 0 ? [] : [idle(servers, proposers)],
      ghosts: castVotes,
      properties: [oneChosen, votesSafe(servers), someChosen],
    }),
})

const idle = (servers: number, proposers: number): string[] =>
  Array.from({ length: Math.max(0, servers - proposers) }, (_, i) => `n${proposers + i + 1}`)
