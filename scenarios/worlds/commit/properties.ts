import type { Branch, Outcome, Vote } from 'seedbed/protocols/atomic-commit'
import {
  countedVote,
  type Decided,
  decidedAnew,
  decidedOtherwise,
  type Decision,
  isDecision,
  toldOtherwise,
} from '../../../protocols/atomic-commit/invariants/decisions.js'
import { isCause, objection } from '../../../protocols/atomic-commit/invariants/causes.js'
import type { Ghosts, WorldProperty } from 'seedbed/explore'
import { agree, propertyOfGhosts } from '../ghost-properties.js'

/** The facts that nodes have noted about one transaction. */
interface Facts {
  /** The participants; empty until votes are requested. */
  readonly participants: readonly string[]
  /** The vote of each participant that counts. */
  readonly votes: Readonly<Record<string, Vote>>
  /** All different decisions. */
  readonly decided: Readonly<Record<string, JudgedDecision>>
  readonly answered: Decision | null
  /** Whether there was a reason to abort other than a vote. */
  readonly withdrawn: boolean
}

/** A decision, and whether all participants that could object had voted yes before it. */
interface JudgedDecision extends Decided {
  readonly unanimous: boolean
}

/** By transaction. */
type CommitFacts = Readonly<Record<string, Facts>>

const NOTHING: Facts = { participants: [], votes: {}, decided: {}, answered: null, withdrawn: false }

/**
 * Collects the notes of processes and clients. The checks of simulations delay a decision until it must have been written. This
 * is not necessary here, because a crash happens between two effects and nothing is noted after it.
 */
export const commitFacts: Ghosts<CommitFacts> = {
  initial: {},
  after(all, { id }, notes) {
    for (const { kind, data } of notes) {
      const noted = data as Noted
      const facts = all[noted.transaction] ?? NOTHING
      const next = after(facts, id, kind, noted)
      if (next !== facts) all = { ...all, [noted.transaction]: next }
    }
    return all
  },
}

interface Noted extends Decision {
  readonly participants: readonly string[]
  readonly vote: Vote
}

function after(facts: Facts, node: string, kind: string, noted: Noted): Facts {
  const { transaction, outcome, participants, vote } = noted
  const { votes, decided } = facts
  if (kind === 'begun') return { ...facts, participants }
  if (kind === 'voted') return { ...facts, votes: { ...votes, [node]: countedVote(votes[node], vote) } }
  if (isCause(kind)) return { ...facts, withdrawn: true }
  if (kind === 'answered') return { ...facts, answered: { transaction, outcome } }
  if (!isDecision(kind, votes[node])) return facts
  const unanimous = facts.participants.every((id) => objection(votes[id]) === undefined)
  const decision = { transaction, outcome, node, unanimous }
  return { ...facts, decided: { ...decided, [`${node} ${outcome} ${unanimous}`]: decision } }
}

type Property = WorldProperty<CommitFacts>

/** Makes a property that must hold for every transaction. */
const always = (
  name: string,
  holds: (decided: readonly JudgedDecision[], facts: Facts) => boolean,
): Property =>
  propertyOfGhosts(name, (all) =>
    Object.values(all).every((facts) => holds(Object.values(facts.decided), facts)),
  )

/**
 * The part of AC5 that a single state can show: a running participant that has voted yes knows the transaction, so that it can
 * ask for the outcome.
 */
const votesAreKept: Property = {
  name: 'votes-are-kept',
  holds: ({ ghosts, nodes }) =>
    Object.entries(ghosts).every(([transaction, { votes }]) =>
      nodes.every(({ id, process }) => {
        if (process === null || votes[id] !== 'yes') return true
        return (process as { branches: ReadonlyMap<string, Branch> }).branches.has(transaction)
      }),
    ),
}

/** AC1, AC2, AC4 and the safety part of AC5; and the answers to clients are true. */
export const commitProperties: readonly Property[] = [
  always('deciders-agree', (decided) => agree(decided, decidedOtherwise)),
  always('commit-only-if-all-voted-yes', (decided) =>
    decided.every(({ outcome, unanimous }) => outcome === 'abort' || unanimous),
  ),
  always('decisions-are-final', (decided) => agree(decided, decidedAnew)),
  always(
    'answers-hold',
    (decided, { answered }) =>
      answered === null || decided.every((one) => toldOtherwise(answered, one) === undefined),
  ),
  votesAreKept,
]

/** Returns a property that is reached when a participant learns this outcome. */
export const someDecide = (outcome: Outcome): Property => ({
  name: `a participant learns to ${outcome}`,
  kind: 'sometimes',
  holds: ({ ghosts }) =>
    Object.values(ghosts).some(({ decided, participants }) =>
      Object.values(decided).some((one) => one.outcome === outcome && participants.includes(one.node)),
    ),
})

/** AC3, for worlds without failures and timeouts. */
export const abortOnlyForCause = always(
  'abort-only-for-cause',
  (decided, { withdrawn, votes }) =>
    withdrawn ||
    Object.values(votes).some((vote) => isCause('voted', vote)) ||
    decided.every(({ outcome }) => outcome === 'commit'),
)
