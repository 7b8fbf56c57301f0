import { type Ballot, compareBallots } from 'seedbed/protocols/paxos'
import { showBallot, LOWEST } from '../paxos/messages.js'
import { type NodeView, type RunView, invariant, type Check, type CheckResult } from 'seedbed'
import { PASS } from 'seedbed/check'
import { replicatedLogInvariants } from 'seedbed/protocols/replicated-log'
import { PerNode } from '../replicated-log/progress.js'
import { isSameValue, formatSlotValue, type Value, type Vote, VOTES_FILE } from './storage.js'
import type { Role } from './leader.js'
import { Configurations, isMembershipChange, type MembershipChange } from './configurations.js'
import { guarantee } from '../common/kinds.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'
import { type Quorums } from './options.js'
import { attributed, laterStep, type Step } from '../common/late-findings.js'

export { PerNode }

/** The votes for one value in one slot under one ballot. */
interface Tally {
  readonly slot: number
  readonly ballot: Ballot
  readonly value: Value
  readonly voters: Set<string>
}

/** A history variable: all votes, by slot and ballot. */
class BallotBox {
  private readonly slots = new Map<number, Tally[]>()

  /** Counts a vote. Returns its tally. */
  add(node: string, { slot, ballot, value }: Vote): Tally {
    const tallies = this.talliesIn(slot)
    let tally = tallies.find((one) => isSameBallot(one.ballot, ballot) && isSameValue(one.value, value))
    if (tally === undefined) tallies.push((tally = { slot, ballot, value, voters: new Set() }))
    tally.voters.add(node)
    return tally
  }

  /** Returns all tallies of a slot. */
  talliesIn(slot: number): Tally[] {
    let tallies = this.slots.get(slot)
    if (tallies === undefined) this.slots.set(slot, (tallies = []))
    return tallies
  }
}

const isSameBallot = (a: Ballot, b: Ballot): boolean => a.round === b.round && a.node === b.node

/** The state that the invariants read, which every correct acceptor and learner must have. @internal */
export interface MultiPaxosView {
  readonly role: Role
  readonly ballot: Ballot
  readonly promised: Ballot
  readonly votes: { readonly votes: readonly Vote[]; readonly dropped: number }
  readonly snapshotSlot: number
  readonly lastApplied: number
  readonly learned: ReadonlyMap<number, Value>
  readonly configurations?: Configurations
  readonly sessions?: { of(client: string): { readonly serial: number } | undefined }
}

/** Returns the server on a node while it runs. */
export function serverOn(node: NodeView): MultiPaxosView | null {
  return node.role === 'server' ? (node.process as MultiPaxosView | null) : null
}

/** Returns how many of the servers must vote for a value to choose it. @internal */
export type QuorumSize = (servers: number) => number

const majority: QuorumSize = (servers) => Math.floor(servers / 2) + 1

const NO_VOTES: readonly Vote[] = []

/** A history variable: the votes that a server has cast since the last call. */
class CastVotes {
  private readonly seen = new PerNode(() => ({ incarnation: 0, count: 0, pending: NO_VOTES }))

  /**
   * Returns the new votes as `cast`, including votes that only the disk shows after a crash during an event. `firm` are
   * the votes of the previous event, which are on disk by now.
   */
  update(node: NodeView): { readonly cast: readonly Vote[]; readonly firm: readonly Vote[] } {
    const seen = this.seen.get(node.id)
    const server = serverOn(node)
    if (server === null) {
      seen.pending = NO_VOTES
      seen.incarnation = 0
      return { cast: node.role === 'server' ? node.readDisk<Vote>(VOTES_FILE) : NO_VOTES, firm: NO_VOTES }
    }
    if (seen.incarnation !== node.incarnation) {
      seen.incarnation = node.incarnation
      seen.count = 0
      seen.pending = NO_VOTES
    }
    const { votes, dropped } = server.votes
    const firm = seen.pending
    const cast =
      votes.length + dropped > seen.count ? votes.slice(Math.max(0, seen.count - dropped)) : NO_VOTES
    seen.pending = cast
    seen.count = votes.length + dropped
    return { cast, firm }
  }
}

/**
 * A history variable: the values that each server has learned since the last call, without gaps. The values in a
 * snapshot were checked when its server learned them.
 */
class LearnedValues {
  private readonly seen = new PerNode(() => ({ incarnation: 0, upTo: 0 }))

  /** Calls `look` for each slot that this server has newly learned and applied, until it returns an error message. */
  each(node: NodeView, look: (slot: number, value: Value) => string | undefined): string | undefined {
    const server = serverOn(node)
    if (server === null) return undefined
    const seen = this.seen.get(node.id)
    if (seen.incarnation !== node.incarnation) {
      seen.incarnation = node.incarnation
      seen.upTo = 0
    }
    seen.upTo = Math.max(seen.upTo, server.snapshotSlot)
    while (seen.upTo < server.lastApplied) {
      const slot = ++seen.upTo
      const value = server.learned.get(slot)
      const found =
        value === undefined
          ? `${node.id} has applied slot ${slot} before learning the value chosen for it`
          : look(slot, value)
      if (found !== undefined) return found
    }
    return undefined
  }
}

/** The rules by which values are chosen in a run. @internal */
export interface ElectorateOptions {
  /** The number of acceptors that choose a value. Default: a majority. */
  readonly quorum?: QuorumSize
  /**
   * If the acceptors change: how many there are at first, and the number of slots after which a change takes effect.
   * Default: all servers, no changes.
   */
  readonly members?: number
  readonly window?: number
}

/** A history variable: the acceptors of each slot, according to the learned changes. */
class AcceptorTracker {
  private readonly configurations: Configurations
  private readonly learned = new LearnedValues()
  private readonly enough: QuorumSize
  private readonly window: number
  private known = 0
  private readonly serials = new Map<string, number>()
  private readonly nodes: readonly string[]
  /** The slots whose acceptors and votes the checks may have missed. */
  readonly skipped = new Set<number>()

  constructor(run: RunView, { quorum = majority, members = Infinity, window = 8 }: ElectorateOptions) {
    const servers = run.nodes.filter(({ role }) => role === 'server').map(({ id }) => id)
    this.configurations = new Configurations(servers.slice(0, members))
    this.nodes = run.nodes.map(({ id }) => id)
    this.enough = quorum
    this.window = window
  }

  /** Processes the values that this server has newly learned. A membership change counts as soon as any server learns it. */
  update(node: NodeView): void {
    const server = serverOn(node)
    if (server !== null && server.snapshotSlot > this.known) this.skipTo(server)
    this.learned.each(node, (slot, value) => {
      if (slot === this.known + 1) this.takeUp(slot, value)
      return undefined
    })
  }

  /** A slow server can replace values by a snapshot before any check has read them. Only its own state then shows the changes among them. */
  private skipTo({ lastApplied, configurations, sessions }: MultiPaxosView): void {
    if (configurations === undefined) return
    for (let slot = this.known + 1; slot <= lastApplied; slot++) this.skipped.add(slot)
    this.known = lastApplied
    this.configurations.extend(configurations)
    for (const id of this.nodes) this.serials.set(id, sessions?.of(id)?.serial ?? -1)
  }

  /** Returns how many of the voters are acceptors of that slot. */
  votersIn(slot: number, voters: ReadonlySet<string>): number {
    let counted = 0
    for (const id of this.configurations.of(slot)) if (voters.has(id)) counted++
    return counted
  }

  /** Returns how many votes choose a value in that slot. */
  enoughIn(slot: number): number {
    return this.enough(this.configurations.of(slot).length)
  }

  chooses(slot: number, voters: ReadonlySet<string>): boolean {
    return !this.skipped.has(slot) && this.votersIn(slot, voters) >= this.enoughIn(slot)
  }

  private takeUp(slot: number, value: Value): void {
    this.known = slot
    // A repeated command, or one that is older than the client's last, changes nothing.
    if (value === null || value.serial <= (this.serials.get(value.client) ?? -1)) return
    this.serials.set(value.client, value.serial)
    if (!isMembershipChange(value.input)) return
    this.configurations.change(value.input as unknown as MembershipChange, slot + this.window)
  }
}

/**
 * Checks that servers learn only chosen values ("Paxos Made Simple", §2.1): enough acceptors must have voted for the
 * value under one ballot.
 * @internal
 */
export function learnedIsChosen(options: ElectorateOptions = {}): Check {
  return guarantee(
    invariant('learned-is-chosen', (run: RunView) => {
      const electorate = new AcceptorTracker(run, options)
      const votes = new CastVotes()
      const box = new BallotBox()
      const values = new LearnedValues()
      return (node): string | void => {
        electorate.update(node)
        for (const vote of votes.update(node).cast) box.add(node.id, vote)
        return values.each(node, (slot, value) => {
          if (electorate.skipped.has(slot)) return undefined
          const tallies = box.talliesIn(slot).filter((tally) => isSameValue(tally.value, value))
          if (tallies.some(({ voters }) => electorate.chooses(slot, voters))) return undefined
          const most = Math.max(0, ...tallies.map(({ voters }) => electorate.votersIn(slot, voters)))
          return (
            `in slot ${slot}, ${node.id} has learned ${formatSlotValue(value)}, for which no more than ${most} acceptors have voted ` +
            `under one ballot; a quorum needs ${electorate.enoughIn(slot)} votes`
          )
        })
      }
    }),
  )
}

/**
 * Checks that proposers do not overtake each other forever ("Paxos Made Simple", §2.4): after the faults, requests must
 * not wait because of competing ballots. `recovers` finds other reasons for missing progress.
 *
 * @param options.within - how long a duel may last after the faults, ms of virtual time
 * @internal
 */
export function noEndlessDuel({ within }: { readonly within: number }): Check {
  return {
    name: 'no-endless-duel',
    kind: 'guarantee',
    fairPhase: within,
    monitor: (run) => {
      const ballots = new Map<string, number>()
      let chosen = 0
      return {
        waits: () => false,
        noted({ id }, kind) {
          if (run.fairPhase === undefined) return undefined
          if (kind === 'prepares') ballots.set(id, (ballots.get(id) ?? 0) + 1)
          if (kind === 'chosen') chosen++
          return undefined
        },
        end({ recovery }): CheckResult {
          if (recovery === undefined || recovery.core.length === 0)
            return {
              verdict: 'undecided',
              reason: 'no-endless-duel: the run had no recovery phase with a quorum of servers',
            }
          const waiting = recovery.requests.filter(({ answered }) => answered === undefined)
          if (waiting.length === 0 || ballots.size < 2) return PASS
          const length = recovery.until - recovery.from
          const proposers = [...ballots].map(([id, count]) => `${id} began ${count}`).join(', ')
          return {
            verdict: 'fail',
            message:
              `for ${length} ms without a fault, proposers preempted each other: ${proposers} ballots, and ${chosen} values were ` +
              `chosen; ${waiting.map(({ client }) => client).join(', ')} waited all the time`,
          }
        },
      }
    },
  }
}

/**
 * Checks that all votes in a slot under one ballot are for the same value, because different proposals have different
 * numbers ("Paxos Made Simple", §2.2; PMMC, invariant A4).
 * @internal
 */
export const oneValuePerBallot = guarantee(
  invariant('one-value-per-ballot', () => {
    const votes = new CastVotes()
    const box = new BallotBox()
    return (node): string | void => {
      for (const vote of votes.update(node).cast) {
        const tally = box.add(node.id, vote)
        const other = box
          .talliesIn(vote.slot)
          .find((one) => one !== tally && isSameBallot(one.ballot, vote.ballot))
        if (other !== undefined)
          return (
            `in slot ${vote.slot}, under ballot ${showBallot(vote.ballot)}, ${[...other.voters].join(', ')} voted for ` +
            `${formatSlotValue(other.value)} and ${node.id} for ${formatSlotValue(vote.value)}`
          )
      }
    }
  }),
)

/**
 * Checks that the ballot of an acceptor never decreases, not even after a restart, and that it never votes under a
 * lower one ("Paxos Made Simple", §2.5; PMMC, invariants A1 and A2). A promise must survive a crash if the acceptor has
 * begun another event since. A vote is also a promise.
 * @internal
 */
export const promisesKept = guarantee(
  invariant('promises-kept', () => {
    const promises = new PerNode(() => ({ incarnation: 0, written: LOWEST, latest: LOWEST }))
    const votes = new CastVotes()
    return (node): string | void => {
      const server = serverOn(node)
      const { cast } = votes.update(node)
      if (server === null) return
      const seen = promises.get(node.id)
      const restarted = seen.incarnation !== node.incarnation
      const least = restarted ? seen.written : seen.latest
      const { promised } = server
      if (compareBallots(promised, least) < 0)
        return (
          `${node.id} had promised ${showBallot(least)}, but${restarted ? ' after a restart' : ''} its promised ballot fell to ` +
          showBallot(promised)
        )
      for (const { slot, ballot } of restarted ? [] : cast) {
        if (compareBallots(ballot, least) < 0)
          return `${node.id} had promised ${showBallot(least)}, and votes in slot ${slot} under ${showBallot(ballot)}`
        if (compareBallots(promised, ballot) < 0)
          return `${node.id} votes in slot ${slot} under ${showBallot(ballot)}, but has promised only ${showBallot(promised)}`
      }
      seen.incarnation = node.incarnation
      seen.written = restarted ? promised : seen.latest
      seen.latest = promised
    }
  }),
)

/**
 * Checks that an acceptor remembers its votes, also after crashes ("Paxos Made Simple", §2.5), until it votes under a
 * higher ballot in the same slot, or a snapshot covers the slot.
 * @internal
 */
export const votesKept = guarantee(
  invariant('votes-kept', () => {
    const casts = new CastVotes()
    const written = new PerNode(() => ({ incarnation: 0, votes: new Map<number, Vote>() }))
    return (node): string | void => {
      const { firm } = casts.update(node)
      const server = serverOn(node)
      if (server === null) return
      const kept = written.get(node.id)
      for (const vote of firm) {
        const before = kept.votes.get(vote.slot)
        if (before === undefined || compareBallots(vote.ballot, before.ballot) > 0)
          kept.votes.set(vote.slot, vote)
      }
      for (const slot of kept.votes.keys()) if (slot <= server.snapshotSlot) kept.votes.delete(slot)
      if (kept.incarnation === node.incarnation) return
      kept.incarnation = node.incarnation
      const latest = new Map(server.votes.votes.map((vote) => [vote.slot, vote]))
      for (const { slot, ballot, value } of kept.votes.values()) {
        const now = latest.get(slot)
        if (now !== undefined && compareBallots(now.ballot, ballot) >= 0) continue
        return `${node.id} had voted in slot ${slot} for ${formatSlotValue(value)} under ${showBallot(ballot)}, but lost this vote when it restarted`
      }
    }
  }),
)

/**
 * Checks that after a value is chosen, all votes under higher ballots in that slot are for it ("Paxos Made Simple",
 * §2.2, P2a; PMMC, invariant C2). A vote counts when it is on disk.
 * @internal
 */
export function votesSafe(options: ElectorateOptions = {}): Check {
  return guarantee(
    invariant('votes-safe', (run: RunView) => {
      const electorate = new AcceptorTracker(run, options)
      const votes = new CastVotes()
      const written = new BallotBox()
      const cast = new BallotBox()
      const chosen: (Tally | undefined)[] = []
      /** The step of the last vote of each tally, and of each node. */
      const steps = new Map<Tally | string, Step>()

      const findUnsafeVote = (slot: number): string | undefined => {
        const choice = chosen[slot]
        if (choice === undefined) return undefined
        for (const other of cast.talliesIn(slot)) {
          if (compareBallots(other.ballot, choice.ballot) <= 0 || isSameValue(other.value, choice.value))
            continue
          const found =
            `in slot ${slot}, ${[...choice.voters].join(', ')} have chosen ${formatSlotValue(choice.value)} under ballot ` +
            `${showBallot(choice.ballot)}, and ${[...other.voters].join(', ')} voted for ${formatSlotValue(other.value)} under ` +
            showBallot(other.ballot)
          return attributed(run, found, laterStep(steps.get(choice), steps.get(other)))
        }
        return undefined
      }

      return (node): string | void => {
        electorate.update(node)
        const { cast: fresh, firm } = votes.update(node)
        for (const vote of firm) {
          const tally = written.add(node.id, vote)
          steps.set(tally, laterStep(steps.get(tally), steps.get(node.id)))
          if (!electorate.chooses(vote.slot, tally.voters)) continue
          const known = chosen[vote.slot]
          if (known !== undefined && compareBallots(known.ballot, tally.ballot) <= 0) continue
          chosen[vote.slot] = tally
          const found = findUnsafeVote(vote.slot)
          if (found !== undefined) return found
        }
        if (fresh.length > 0) steps.set(node.id, run.currentStep?.())
        for (const vote of fresh) {
          steps.set(cast.add(node.id, vote), steps.get(node.id))
          const found = findUnsafeVote(vote.slot)
          if (found !== undefined) return found
        }
      }
    }),
  )
}

/**
 * The safety properties of every replicated log, and those of the papers for each slot. Each must hold after every
 * event.
 * @public
 */
export function multiPaxosInvariants(options: ElectorateOptions = {}): readonly Check[] {
  return [
    ...replicatedLogInvariants,
    oneValuePerBallot,
    ...byOptionsOfServers(
      { window: 8, members: Infinity, quorums: undefined as Quorums | undefined },
      ({ window, members, quorums }) => {
        const given = { window, members, ...(quorums && { quorum: () => quorums.phase2 }), ...options }
        return [votesSafe(given), learnedIsChosen(given)]
      },
    ),
    promisesKept,
    votesKept,
  ]
}
