import { type BranchWork, type RecordsWork, transactionClient } from 'seedbed/protocols/atomic-commit'
import {
  type ModelVariant,
  type SizeParameter,
  type Sizes,
  worldModel,
  type WorldModel,
  type WorldModelOptions,
} from 'seedbed/explore'
import type { Mutant, ProcessFactory } from 'seedbed'
import { commitFacts, commitProperties, abortOnlyForCause, someDecide } from './properties.js'

/** The parameters of every world of atomic commitment. */
export type CommitSize =
  | 'n'
  | 'unwilling'
  | 'readers'
  | 'crashes'
  | 'patience'
  | 'inquiries'
  | 'asks'
  | 'losses'
  | 'duplication'

const none = (most: number, meaning: string): SizeParameter => ({ byDefault: 0, least: 0, most, meaning })

export const commitSizes: Readonly<Record<CommitSize, SizeParameter>> = {
  n: { byDefault: 2, least: 1, most: 4, meaning: 'participants' },
  unwilling: none(4, 'participants that vote no, counted from the last'),
  readers: none(4, 'of the others, those that only read, counted from the first'),
  crashes: none(3, 'number of crashes, between any two effects'),
  patience: none(3, 'number of timeouts of the coordinator'),
  inquiries: none(
    3,
    'number of timeouts of participants: before its vote a participant aborts, after it it asks for the outcome',
  ),
  asks: none(2, 'number of repeated requests of the client'),
  losses: none(3, 'number of lost messages'),
  duplication: none(2, 'number of duplicated messages'),
}

/** The settings that differ between the protocols. */
interface CommitWorld {
  readonly name: string
  readonly process: ProcessFactory
  /** The number of servers before the participants. */
  readonly others: number
  readonly timing?: WorldModelOptions['timing']
  /** Budgets for timers that only this protocol has. */
  readonly timers?: Readonly<Record<string, { readonly total?: number }>>
}

/** Returns a world with one transaction. It covers every order of messages, timers and crashes within the budgets. */
export function commitWorld(
  { name, process, others, timing = 'asynchronous', timers = {} }: CommitWorld,
  sizes: Sizes<CommitSize>,
): WorldModel {
  const { n, unwilling, readers, crashes, patience, inquiries, asks, losses, duplication } = sizes
  const participants = Array.from({ length: n }, (_, i) => `n${others + i + 1}`)
  const onlyHere = Object.values(timers).reduce((sum, { total = 0 }) => sum + total, 0)
  const nothingFails = crashes + patience + inquiries + losses + onlyHere === 0
  return worldModel({
    name,
    servers: { count: others + n, process },
    clients: oneTransaction({ participants, unwilling, readers }),
    timing,
    budgets: {
      crashes,
      betweenEffects: true,
      loss: losses,
      duplication,
      timers: {
        'transaction/*': { total: patience },
        'branch/*': { total: inquiries },
        retry: { total: asks },
        'give-up': 0,
        ...timers,
      },
    },
    // The waiting time of an acceptor does not matter, because timers may run out at any time.
    random: [0],
    history: false,
    ghosts: commitFacts,
    properties: [
      ...commitProperties,
      ...(nothingFails ? [abortOnlyForCause] : []),
      ...(unwilling === 0 ? (readers < n ? [someDecide('commit')] : []) : [someDecide('abort')]),
    ],
  })
}

/** The participants in the transaction of a world. */
interface Parts {
  readonly participants: readonly string[]
  /** The number of participants that vote no, counted from the last. */
  readonly unwilling: number
  /** The number of the remaining participants that only read, counted from the first. */
  readonly readers: number
}

/** Returns a client that runs one transaction with these participants. */
function oneTransaction({
  participants,
  unwilling,
  readers,
}: Parts): NonNullable<WorldModelOptions['clients']> {
  const branches = participants.map((participant, i): BranchWork<RecordsWork> => {
    if (i >= participants.length - unwilling) return { participant, work: { add: { r: -1 } } }
    return { participant, work: i < readers ? { read: ['r'] } : { add: { r: 1 } } }
  })
  return { process: transactionClient(), operations: [[branches]], pace: 'at once' }
}

/** Returns the mutants that violate a property of a single state, as variants of a world. */
export function variantsOf<Size extends string>(
  mutants: readonly Mutant[],
  world: (server: ProcessFactory, sizes: Sizes<CommitSize | Size>) => WorldModel,
): ModelVariant<CommitSize | Size>[] {
  return mutants.flatMap(({ name, summary, server, caughtBy }) => {
    const shown = shows[name]
    if (server === undefined || shown === undefined) return []
    return [
      {
        name,
        summary,
        violates: caughtBy,
        ...shown,
        model: (sizes: Sizes<CommitSize | Size>) => world(server, sizes),
      },
    ]
  })
}

/**
 * The parameters with which each mistake can be found. `violates` is given if the property differs from the check that catches
 * the mutant.
 */
const shows: Readonly<Record<string, Partial<Pick<ModelVariant, 'violates' | 'parameters'>>>> = {
  'majority-suffices': { parameters: { n: 3 } },
  'decision-not-forced': { parameters: { crashes: 1, inquiries: 1 } },
  'decision-forced-too-late': { parameters: { crashes: 1, inquiries: 1 } },
  'silence-is-consent': { parameters: { patience: 1 } },
  'votes-counted-not-named': { parameters: { duplication: 1 } },
  'late-vote-reopens': { parameters: { patience: 1 } },
  'log-not-read': { parameters: { crashes: 1, inquiries: 1 } },
  'undecided-answered-abort': { parameters: { inquiries: 1 } },
  'client-told-before-force': { parameters: { crashes: 1, inquiries: 1 } },
  'vote-not-forced': { violates: 'votes-are-kept', parameters: { crashes: 1 } },
  'prepared-times-out-and-aborts': { parameters: { inquiries: 1 } },
  'prepared-times-out-and-commits': { parameters: { inquiries: 1, unwilling: 1 } },
  'votes-for-what-is-gone': { parameters: { inquiries: 1 } },
  'in-doubt-aborted-at-restart': { parameters: { crashes: 1 } },
  'commit-forgotten-early': { parameters: { inquiries: 1 } },
  'first-acknowledgement-suffices': { parameters: { inquiries: 1 } },
  'acknowledged-before-forced': { parameters: { crashes: 1 } },
  'collecting-not-forced': { parameters: { crashes: 1, inquiries: 1 } },
  'abort-forgotten-early': { parameters: { patience: 1, inquiries: 1 } },
  'terminates-as-in-a-partition': { violates: 'deciders-agree', parameters: { crashes: 1, inquiries: 2 } },
  'recovered-takes-part': { parameters: { crashes: 1, patience: 1 } },
  'uncertain-commits': { parameters: { crashes: 1, inquiries: 1, unwilling: 1 } },
  'restarted-coordinator-presumes-abort': { parameters: { crashes: 1, inquiries: 1, asks: 1 } },
  'commit-acceptance-not-forced': { violates: 'deciders-agree', parameters: { crashes: 1, ballots: 1 } },
  'commit-hides-accepted': { parameters: { ballots: 1 } },
  'commit-free-means-prepared': { parameters: { patience: 1 } },
  'commit-leader-aborts-alone': { parameters: { patience: 1 } },
  'commit-aborts-what-was-prepared': { parameters: { ballots: 1 } },
  'commit-one-acceptor-suffices': { violates: 'deciders-agree', parameters: { ballots: 1 } },
  'commit-accepts-late-votes': { violates: 'deciders-agree', parameters: { ballots: 1 } },
}
