import { wrapDataCallback, InvalidReturnValue, UnusableCheck } from '../return-values.js'
import { type Check, type NodeView, PASS, type RunView } from '../check.js'
import { canJudge } from '../check-coverage.js'
import { DefinitionSite } from '../definition-site.js'
import { callWithLeaseClock } from './lease-clock.js'
import {
  type MemberOptions,
  selectMembers,
  getMemberState,
  parseMemberTimeLimit,
  createUndecidedResult,
  createVacuousResult,
} from './members.js'
import type { DeferredCall, FromScenario, NoCall } from '../inference.js'

const CHECK_NAME = 'one-leader'
const EXPECTED_RETURN_VALUE = 'true or false, or the name of what the member holds, or an array of such names'

type LeaderTermOrLockName = string | number
type LeadershipCallback<S> = (
  state: S,
  member: NodeView,
) => boolean | LeaderTermOrLockName | readonly LeaderTermOrLockName[] | null | undefined
type LeadershipClaim = LeaderTermOrLockName | true

const isLeaderTermOrLockName = (value: unknown): value is LeaderTermOrLockName =>
  typeof value === 'string' || Number.isFinite(value)

const AMBIGUOUS_TERM_ZERO_MESSAGE =
  'got 0 from two members at once. 0 may name a term or a lock, or mean that the member holds nothing. Return [0] for the name, or false for nothing'

/**
 * Calls the user's `oneLeader` callback to find the terms or locks that a member holds. A result of 0 is ambiguous. It means term 0 only
 * if the callback has also returned another falsy value, such as false, for "holds nothing".
 */
class LeadershipReader<S> {
  private hasOtherFalsyValue = false
  /** The members for which the user's callback last returned 0, which may mean either "term 0" or "not a leader". */
  private readonly atZero = new Set<NodeView>()
  /** Whether two members have returned 0 at once, which may mean "both lead term 0" or "neither leads". */
  hasZeroTwice = false

  constructor(private readonly ask: LeadershipCallback<S>) {}

  readonly of = (member: NodeView): readonly LeadershipClaim[] => {
    const state = getMemberState(member) as S | undefined
    this.atZero.delete(member)
    if (state === undefined) return []
    const answer: unknown = callWithLeaseClock(member, (view) => this.ask(state, view))
    if (Array.isArray(answer) && answer.every(isLeaderTermOrLockName)) return answer
    if (answer === true || (answer && isLeaderTermOrLockName(answer))) return [answer]
    if (answer || Number.isNaN(answer)) throw new InvalidReturnValue(answer, EXPECTED_RETURN_VALUE)
    this.hasOtherFalsyValue ||= answer !== 0
    if (answer === 0 && this.hasOtherFalsyValue) return [answer]
    if (answer === 0 && this.atZero.add(member).size > 1) this.hasZeroTwice = true
    return []
  }
}

/** @hidden See `DeferredCall`. */
export function oneLeader<_>(...none: NoCall): DeferredCall
/**
 * Checks that no two members lead, or hold the same lock, at the same time.
 *
 * A member that is down holds nothing. If a leader is replaced while it is paused, it has `within` ms after the pause to find that out,
 * and a pass reports these overlaps.
 * To prevent a vacuous pass, two different members must lead in turn in at least one run. The check does not require that a leader
 * returns after a fault.
 *
 * @param holds - gets a member's state (the result of the cluster's `view` option, or the process) and its node. Returns whether it
 * leads. It may instead return the name of its lock or its term, or an array of names. Then only members with the same name conflict.
 * For the name 0, return `[0]`
 * @throws InputError for an invalid option
 *
 * @example
 * ```ts
 * import { oneLeader } from 'seedbed/check'
 * oneLeader(({ isLeader }) => isLeader).name // => 'one-leader'
 * oneLeader(({ expires }, member) => member.wallClock!() < expires).name // => 'one-leader'
 * ```
 * @public
 */
export function oneLeader<S = any>(
  holds: LeadershipCallback<S>,
  options?: MemberOptions,
): Check<FromScenario<'state', S>>
export function oneLeader<S>(holds: LeadershipCallback<S>, options: MemberOptions = {}): Check {
  const within = parseMemberTimeLimit('oneLeader', holds, '({ isLeader }) => isLeader', options)
  const ask = wrapDataCallback(holds, EXPECTED_RETURN_VALUE)
  const secondLeader = canJudge(CHECK_NAME, 'a second leader', (run) => {
    const members = selectMembers(run, options)
    const leaders = new Set<NodeView>()
    const claimsOf = new LeadershipReader(ask).of
    return {
      changed: (node) => members.includes(node) && claimsOf(node).length > 0 && leaders.add(node).size > 1,
    }
  })
  return {
    name: CHECK_NAME,
    origin: new DefinitionSite(holds),
    readsNodes: true,
    fairPhase: within,
    sharesPhase: true,
    isSafety: true,
    reaches: [secondLeader],
    monitor(run) {
      const claims = new LeadershipReader(ask)
      const leaders = new LeaderTracker(run, selectMembers(run, options), claims.of, within)
      return {
        changed: (node) => leaders.changed(node),
        waits: () => (leaders.hasJudged ? leaders.hasRivals() : run.now() < run.fairPhase!.from + within),
        end() {
          const message = leaders.conflict()
          if (message !== undefined) return { verdict: 'fail', message }
          if (claims.hasZeroTwice) throw new UnusableCheck(AMBIGUOUS_TERM_ZERO_MESSAGE)
          if (leaders.longestOverlap !== undefined) run.excuse?.(describeOverlap(leaders.longestOverlap))
          if (leaders.members.length < 2)
            return createUndecidedResult(CHECK_NAME, 'there are fewer than two members')
          return leaders.hasJudged ? PASS : createVacuousResult(CHECK_NAME, 'no member has ever led')
        },
      }
    },
  }
}

function describeOverlap(ms: number): string {
  const length = ms < 1000 ? 'less than 1 s' : ms < 10_000 ? '1 to 10 s' : 'more than 10 s'
  return `two members led at the same time for ${length}, because one was held up`
}

class LeaderTracker {
  hasJudged = false
  /** The longest time for which two members have led, and which a pause has excused, ms. */
  longestOverlap: number | undefined
  /** For each member, the time at which it was first seen to hold each term or lock. */
  private readonly since = new Map<NodeView, ReadonlyMap<LeadershipClaim, number>>()

  constructor(
    private readonly run: RunView,
    readonly members: readonly NodeView[],
    private readonly claimsOf: (member: NodeView) => readonly LeadershipClaim[],
    private readonly within: number,
  ) {}

  /**
   * Checks for a second leader after `node` has handled an event, the only time at which it can become leader. The other members' state is
   * read afresh, because their leases can expire without an event.
   */
  changed(node: NodeView): string | undefined {
    if (!this.members.includes(node)) return undefined
    const claims = this.claimsOf(node)
    const before = this.since.get(node)
    if (claims.length === 0) return void this.since.delete(node)
    this.since.set(node, new Map(claims.map((claim) => [claim, before?.get(claim) ?? this.run.now()])))
    this.hasJudged = true
    return this.conflictOf(node, claims)
  }

  conflict(): string | undefined {
    return this.members.map((member) => this.conflictOf(member, this.claimsOf(member))).find(Boolean)
  }

  /** Returns whether two members claim the same leadership now, even if one is still within its grace period after a pause. */
  hasRivals(): boolean {
    const claims = this.members.flatMap((member) => [...new Set(this.claimsOf(member))])
    return new Set(claims).size < claims.length
  }

  private conflictOf(member: NodeView, claims: readonly LeadershipClaim[]): string | undefined {
    for (const other of claims.length === 0 ? [] : this.members) {
      const claim = other === member ? undefined : this.claimsOf(other).find((one) => claims.includes(one))
      if (claim === undefined) continue
      const both = [other, member]
      const times = both.map((one) => this.since.get(one)?.get(claim) ?? this.run.now())
      const begun = Math.max(...times)
      if (both.some((one) => this.isExcused(one, begun))) {
        this.longestOverlap = Math.max(this.longestOverlap ?? 0, this.run.now() - begun)
        continue
      }
      const [first, second] = both.map(({ id }, i) => `${id} since ${Math.round(times[i])} ms`)
      return `two members ${claim === true ? 'lead' : `hold ${JSON.stringify(claim)}`} at the same time: ${first}, and ${second}`
    }
    return undefined
  }

  /**
   * Returns whether a stale leader is tolerated because it was paused. If the new leader took over before the pause ended, the old one has
   * `within` ms to notice. If it took over later, the overlap may last at most as long as the pause, which delayed the old leader's timers
   * by that much. A member that is paused or backlogged now is always tolerated, because such a timer may be in its queue.
   *
   * @param begun - the time since which both lead
   */
  private isExcused({ isHeldUp, lastPause }: NodeView, begun: number): boolean {
    if (isHeldUp === true || lastPause === undefined) return isHeldUp === true
    const { from, until } = lastPause
    const end = until + this.within
    return this.run.now() < (begun <= until ? end : Math.min(end, begun + until - from))
  }
}
