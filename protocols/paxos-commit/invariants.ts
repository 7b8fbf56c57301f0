import { type NodeView, invariant, type Check, type MessageView } from 'seedbed'
import { compareBallots, type Ballot } from 'seedbed/protocols/paxos'
import { LOWEST, showBallot } from '../paxos/messages.js'
import type { Started } from '../atomic-commit/write-ahead-log.js'
import { bodyOf } from '../atomic-commit/invariants/facts.js'
import type { AcceptorRecord, Attempt, CommitAcceptor, Instances } from './acceptor.js'
import type { Acceptance } from './messages.js'
import { checkList, conformance, guarantee } from '../common/kinds.js'

/** Returns the running acceptor on a server; null if there is none. */
function acceptorOn({ process }: NodeView): CommitAcceptor | null {
  const known = process as (CommitAcceptor & { readonly leader?: CommitAcceptor }) | null
  const acceptor = known?.leader ?? known
  return typeof (acceptor?.instances as Partial<CommitAcceptor['instances']> | undefined)?.values ===
    'function'
    ? acceptor
    : null
}

/** The transactions of one acceptor whose outcome it did not know at the last check. */
class OpenInstances {
  private of: ReadonlyMap<string, Instances> | null = null
  private known = 0
  private open: readonly Instances[] = []

  /** Returns the instances to check now. The state of an acceptor no longer changes when it knows the outcome. */
  next({ instances }: CommitAcceptor): readonly Instances[] {
    if (this.of !== instances) {
      this.of = instances
      this.known = 0
      this.open = []
    }
    const fresh = instances.size > this.known ? [...instances.values()].slice(this.known) : []
    this.known = instances.size
    const next = this.open.length === 0 ? fresh : [...this.open, ...fresh]
    this.open = next.every(isOpen) ? next : next.filter(isOpen)
    return next
  }
}

/** The open instances of all acceptors. */
class OpenInstancesByNode {
  private readonly open = new Map<string, OpenInstances>()

  next(node: NodeView): readonly Instances[] {
    const acceptor = acceptorOn(node)
    if (acceptor === null) return []
    let open = this.open.get(node.id)
    if (open === undefined) this.open.set(node.id, (open = new OpenInstances()))
    return open.next(acceptor)
  }
}

const isOpen = ({ outcome }: Instances): boolean => outcome === null

/**
 * The state of an acceptor in one transaction: its promise, and the ballots in which it has accepted, by participant.
 */
interface Word {
  readonly promised: Ballot
  readonly accepted: ReadonlyMap<string, Acceptance>
}

const NOTHING: Word = { promised: LOWEST, accepted: new Map() }

/** The history of one acceptor, over all its restarts. */
class Acceptor {
  incarnation = 0
  readonly open = new OpenInstances()
  /** The last known state by transaction, and the part of it that was on disk by then. */
  readonly latest = new Map<string, Word>()
  readonly written = new Map<string, Word>()
}

/**
 * Checks that the ballot of an acceptor never decreases, and that it replaces an accepted vote only in a higher ballot
 * that it has promised, also after restarts (Gray & Lamport (2006), §4.1, phases 1b and 2b). State must survive a crash
 * if the acceptor has begun another event since.
 * @internal
 */
export const acceptorsKeepTheirWord = guarantee(
  invariant('acceptors-keep-their-word', () => {
    const acceptors = new Map<string, Acceptor>()
    const restarted = (
      id: string,
      all: Acceptor,
      instances: ReadonlyMap<string, Instances>,
    ): string | undefined => {
      all.latest.clear()
      for (const [transaction, word] of all.written) {
        const now = instances.get(transaction)
        const broken = now?.outcome ? undefined : brokenBy(word, now === undefined ? NOTHING : wordOf(now))
        if (broken !== undefined) return `of transaction ${transaction}, ${id} ${broken} after a restart`
      }
      return
    }
    return (node: NodeView): string | undefined => {
      const acceptor = acceptorOn(node)
      if (acceptor === null) return
      let all = acceptors.get(node.id)
      if (all === undefined) acceptors.set(node.id, (all = new Acceptor()))
      if (all.incarnation !== node.incarnation) {
        all.incarnation = node.incarnation
        const broken = restarted(node.id, all, acceptor.instances)
        if (broken !== undefined) return broken
      }
      for (const [transaction, word] of all.latest) all.written.set(transaction, word)
      all.latest.clear()
      for (const instances of all.open.next(acceptor)) {
        const { transaction } = instances
        const before = all.written.get(transaction) ?? NOTHING
        if (isOf(before, instances)) continue
        const now = wordOf(instances)
        const broken = brokenBy(before, now)
        if (broken !== undefined) return `of transaction ${transaction}, ${node.id} ${broken}`
        all.latest.set(transaction, now)
      }
      return
    }
  }),
)

function wordOf({ promised, accepted }: Instances): Word {
  return { promised, accepted: new Map(accepted) }
}

/** Returns whether nothing has changed since. */
function isOf(word: Word, { promised, accepted }: Instances): boolean {
  if (word.promised !== promised || word.accepted.size !== accepted.size) return false
  for (const [participant, acceptance] of accepted)
    if (word.accepted.get(participant) !== acceptance) return false
  return true
}

function brokenBy(before: Word, now: Word): string | undefined {
  if (compareBallots(now.promised, before.promised) < 0)
    return `had promised ${showBallot(before.promised)}, and its ballot is ${showBallot(now.promised)}`
  for (const [participant, { ballot }] of before.accepted) {
    const kept = now.accepted.get(participant)?.ballot
    if (kept === undefined || compareBallots(kept, ballot) < 0)
      return `had accepted a vote of ${participant} in ballot ${showBallot(ballot)}, and now has ${kept === undefined ? 'none' : `one in ballot ${showBallot(kept)}`}`
  }
  for (const [participant, { ballot }] of now.accepted)
    if (compareBallots(ballot, now.promised) > 0)
      return `has accepted a vote of ${participant} in ballot ${showBallot(ballot)}, and promised only ${showBallot(now.promised)}`
  return
}

/**
 * Checks that a leader proposes only after a majority of the acceptors has promised this ballot, or a later one since
 * (Gray & Lamport (2006), §4.1, phase 2a).
 * @internal
 */
export const ballotsAreLedByMajorities = conformance(
  invariant('ballots-are-led-by-majorities', () => {
    const promises = new Map<string, Ballot>()
    const open = new OpenInstancesByNode()
    const count = (transaction: string, id: string, ballot: Ballot): void => {
      const key = `${transaction} ${id}`
      const highest = promises.get(key)
      if (highest === undefined || compareBallots(ballot, highest) > 0) promises.set(key, ballot)
    }
    return (node: NodeView): string | undefined => {
      // The acceptor may have crashed right after its promise.
      if (!node.up) {
        for (const record of node.readDisk<AcceptorRecord | Started>('acceptor'))
          if (record.type === 'promised' || record.type === 'accepted')
            count(record.transaction, node.id, record.ballot)
        return
      }
      const acceptor = acceptorOn(node)
      if (acceptor === null) return
      for (const { transaction, promised, attempt } of open.next(node)) {
        count(transaction, node.id, promised)
        if (!attempt?.choices) continue
        const { ballot } = attempt
        const led = `${node.id} proposes in ballot ${showBallot(ballot)} of transaction ${transaction}`
        if (2 * attempt.promises.size <= acceptor.acceptors.length)
          return `${led} with ${attempt.promises.size} promises`
        for (const id of attempt.promises.keys()) {
          const highest = promises.get(`${transaction} ${id}`)
          if (highest === undefined || compareBallots(highest, ballot) < 0)
            return `${led} with an answer of ${id}, which has not promised it`
        }
      }
      return
    }
  }),
)

/**
 * Checks that a leader begins each ballot with a higher number, also after a restart. It must remember the highest one
 * on disk (L. Lamport, "Paxos Made Simple" (2001), §2.5).
 * @internal
 */
export const ballotsBeginOnce = conformance(
  invariant('ballots-begin-once', () => {
    /** The last ballot by node and transaction. */
    const latest = new Map<string, Attempt>()
    const open = new OpenInstancesByNode()
    return (node): string | undefined => {
      for (const { transaction, attempt } of open.next(node)) {
        if (attempt === null) continue
        const key = `${node.id} ${transaction}`
        const before = latest.get(key)
        if (before === attempt) continue
        latest.set(key, attempt)
        if (before !== undefined && compareBallots(attempt.ballot, before.ballot) <= 0)
          return `${node.id} begins ballot ${showBallot(attempt.ballot)} of transaction ${transaction} after it had begun ${showBallot(before.ballot)}`
      }
      return
    }
  }),
)

/** The acceptors of each vote of one participant, in one ballot. */
type Acceptances = Map<string, Set<string>>

/**
 * Checks that a transaction commits only if for each participant, a majority of the acceptors has accepted in one
 * ballot that it is prepared or has only read (Gray & Lamport (2006), §4). In one ballot, they must accept the same
 * vote for a participant, and all servers must know the same participants.
 * @internal
 */
export const decidedIsChosen: Check = {
  name: 'decided-is-chosen',
  kind: 'guarantee',
  monitor: () => {
    const participants = new Map<string, readonly string[]>()
    const instances = new Map<string, Map<string, Acceptances>>()
    const open = new OpenInstancesByNode()
    const judged = new WeakSet<object>()
    /** Committed transactions that were checked. */
    const decided = new Set<string>()
    let quorum = 0

    const accepted = (transaction: string, participant: string): Map<string, Acceptances> => {
      const key = `${transaction} ${participant}`
      let ballots = instances.get(key)
      if (ballots === undefined) instances.set(key, (ballots = new Map<string, Acceptances>()))
      return ballots
    }
    const isChosen = (transaction: string, participant: string): boolean =>
      [...accepted(transaction, participant).values()].some((votes) =>
        [...votes].some(([vote, acceptors]) => vote !== 'no' && acceptors.size >= quorum),
      )
    const count = (
      id: string,
      transaction: string,
      participant: string,
      { ballot, choice: { vote } }: Acceptance,
    ): string | undefined => {
      const ballots = accepted(transaction, participant)
      const name = showBallot(ballot)
      let votes = ballots.get(name)
      if (votes === undefined) ballots.set(name, (votes = new Map<string, Set<string>>()))
      votes.set(vote, (votes.get(vote) ?? new Set<string>()).add(id))
      if (votes.size > 1)
        return `of transaction ${transaction}, in ballot ${name} different votes of ${participant} are accepted: ${[...votes.keys()].join(' and ')}`
      return
    }
    const look = (
      id: string,
      { transaction, participants: known, accepted: all }: Instances,
    ): string | undefined => {
      const took = participants.get(transaction)?.find((one) => !known.includes(one))
      if (took !== undefined)
        return `${id} does not know that ${took} takes part in transaction ${transaction}`
      for (const [participant, acceptance] of all) {
        if (judged.has(acceptance)) continue
        judged.add(acceptance)
        const wrong = count(id, transaction, participant, acceptance)
        if (wrong !== undefined) return wrong
      }
      return
    }
    /** Reads the disk of an acceptor that may have crashed right after it had reported an acceptance. */
    const lookAtDisk = (node: NodeView): string | undefined => {
      for (const record of node.readDisk<AcceptorRecord | Started>('acceptor')) {
        if (record.type !== 'accepted') continue
        const { transaction, ballot, choices } = record
        for (const [participant, choice] of Object.entries(choices)) {
          const wrong = count(node.id, transaction, participant, { ballot, choice })
          if (wrong !== undefined) return wrong
        }
      }
      return
    }
    return {
      sent(message: MessageView) {
        const body = bodyOf(message)
        if (body === undefined) return
        const { type, transaction, branches = [], outcome } = body
        if (type === 'requestCommit')
          participants.set(
            transaction,
            branches.map(({ participant }) => participant),
          )
        // Any server may repeat a decision.
        if (type !== 'decision' || outcome !== 'commit' || decided.has(transaction)) return
        const without = participants.get(transaction)?.find((id) => !isChosen(transaction, id))
        if (without === undefined) return void decided.add(transaction)
        return `${message.from} has committed transaction ${transaction}, and no majority has accepted that ${without} is prepared`
      },
      changed(node) {
        if (!node.up) return lookAtDisk(node)
        const acceptor = acceptorOn(node)
        if (acceptor === null) return
        quorum = Math.floor(acceptor.acceptors.length / 2) + 1
        for (const one of open.next(node)) {
          const wrong = look(node.id, one)
          if (wrong !== undefined) return wrong
        }
        return
      },
    }
  },
}

/** The rules of the paper for acceptors and leaders, in addition to the checks of every commit protocol. @public */
export const paxosCommitInvariants: readonly Check[] = checkList([
  acceptorsKeepTheirWord,
  ballotsAreLedByMajorities,
  ballotsBeginOnce,
  decidedIsChosen,
])
