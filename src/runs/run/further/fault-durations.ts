/** Derives the durations of additional faults from the run into which they are injected. */
import type { TraceEvent } from '../../../engine/trace/index.js'
import type { RoleFieldChange, RunObservations } from './survey.js'

/** The scenario's timing, from which fault durations are derived, ms. */
export interface ScenarioTiming {
  readonly timeout: number
  readonly roundTrip: number
  readonly timers: readonly number[]
  readonly duration: number
  readonly isFifo: boolean
}

/**
 * The duration of a partition or pause, in multiples of the failure-detection timeout. It is long enough for the other servers to consider
 * the node failed, and for clients to send requests before the node returns.
 */
const OUTAGE_IN_TIMEOUTS = 3

/**
 * The largest clock jump that a nemesis generates, ms. A jump this large also passes deadlines that code checks by reading the clock, and
 * that no timer reveals.
 */
export const MAX_CLOCK_JUMP_MS = 60_000

/**
 * A message is delayed until after each of its receiver's next role changes, up to this many. Three complete a cycle such as follower,
 * candidate, leader, follower.
 */
const MAX_ROLE_CHANGES = 3

export class FaultDurations {
  /** The duration of a partition, a pause or a downtime, ms. */
  readonly outage: number
  /** Fault durations just long enough for one of the observed timers to fire, ms, ascending. There is at most one per power of two. */
  readonly pastTimers: readonly number[]
  /** The longest fault that a nemesis draws, ms. */
  private readonly longest: number

  constructor(
    readonly scale: ScenarioTiming,
    private readonly survey: RunObservations,
  ) {
    this.outage = Math.ceil(OUTAGE_IN_TIMEOUTS * scale.timeout)
    this.longest = scale.duration / 2
    this.pastTimers = this.past([...scale.timers, ...[...survey.timers.values()].flatMap((all) => [...all])])
  }

  /**
   * Returns at most one fault duration, which just outlasts the longest timer of this node or any server. Only durations above `usual` and
   * up to half the scenario's duration count.
   */
  pastLongTimer(node: string, usual: number): number[] {
    const timers = [node, 'server'].flatMap((owner) => [...(this.survey.timers.get(owner) ?? [])])
    return this.past(timers)
      .filter((ms) => ms > usual && ms <= this.longest)
      .slice(-1)
  }

  private past(timers: readonly number[]): number[] {
    const { roundTrip } = this.scale
    const sorted = timers.toSorted((a, b) => a - b)
    const byMagnitude = new Map(sorted.map((ms) => [Math.clz32(ms), Math.ceil(ms + 2 * roundTrip)]))
    return [...byMagnitude.values()].filter((ms) => ms > 4 * roundTrip && ms < MAX_CLOCK_JUMP_MS)
  }

  /**
   * Returns when a node next reads its wall clock, ms; undefined if it does not before the faults end. Only this time needs a clock jump,
   * because an earlier jump would have the same effect.
   */
  nextReading(node: string, after: number): number | undefined {
    const times = this.survey.readings.get(node)
    return times === undefined ? after : times.find((at) => at >= after && at < this.end - 1)
  }

  /** The time at which the faults of the run end, ms. */
  get end(): number {
    return this.survey.result.plan.duration!
  }

  /**
   * Returns the delays with which a message arrives just after its receiver has changed, ms: after its next changes of role, after its next
   * restart, and after its next and its last write.
   */
  pastChanges({ node, at: arrival }: TraceEvent): number[] {
    const { run, roleChanges } = this.survey
    const isLater = (one: { readonly node?: string; readonly at: number }): boolean =>
      one.node === node && one.at > arrival && one.at < Math.min(this.end, arrival + this.longest)
    const events = run.events.filter(isLater)
    const writes = events.filter(({ kind }) => kind === 'write')
    const restart = events.find(({ kind }) => kind === 'start')
    const others = [restart, writes.at(0), writes.at(-1)].flatMap((event) => event?.at ?? [])
    const times = [...pickRoleChangeTimes(roleChanges.filter(isLater)), ...others]
    return [...new Set(times.map((at) => Math.ceil(at - arrival + run.latency)))]
  }
}

/**
 * Picks the times of a node's next few role changes. Any field may be the role, and a data field may change far more often, so the first
 * change of every field is taken before any second change.
 */
function pickRoleChangeTimes(changes: readonly RoleFieldChange[]): number[] {
  const counts = new Map<string, number>()
  const ranked = changes.map(({ field, at }) => {
    const turn = counts.get(field) ?? 0
    counts.set(field, turn + 1)
    return { turn, at }
  })
  return [...new Set(ranked.sort((a, b) => a.turn - b.turn).map(({ at }) => at))].slice(0, MAX_ROLE_CHANGES)
}
