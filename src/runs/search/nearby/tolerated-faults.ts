import { getMessageImpact, hasField, getFaultKind } from '../../../engine/faults/fault.js'
import type { Fault } from '../../../engine/faults/index.js'
import type { LinkEndpoints, MessageImpact } from '../../../engine/faults/kinds/kind.js'
import { limitServersDown, limitPermanentLosses } from '../../../engine/faults/most-down.js'
import type { Plan } from '../../run/index.js'
import { clientIds, type ScenarioOptions, serverIds } from '../../scenario/index.js'
import { getMaxServersDown, getRecoveryQuorum } from '../../scenario/node-ids.js'
import { getHosting } from '../../run/hosting.js'

/** The number of faults, delays and losses that a similar plan may have in addition to the stored ones. */
const MAX_ADDED_FAULTS = 4

const countDisruptions = ({ faults, delays = [], losses = [] }: Plan): number =>
  faults.length + delays.length + losses.length

/** The faults that a scenario claims to tolerate, inferred from sampled plans. A plan with harsher faults could fail with correct code. */
export class ToleratedFaults {
  /** Whether faults are independent of each other, so that they may be added and reordered. */
  readonly mixes: boolean
  /** The faults of randomly generated sample plans, which may be added to a plan. Empty unless faults can be combined freely. */
  readonly drawn: readonly Fault[]
  /** The servers that are interchangeable as fault targets. */
  readonly equals: readonly string[]
  /** The longest duration of a plan, ms. */
  readonly duration: number
  private readonly longest = new Map<string, number>()
  private readonly mostItems: number
  private readonly mostDown: number | undefined
  private readonly storedExcess: number

  constructor(
    private readonly parts: ScenarioOptions,
    stored: Plan,
    samples: readonly Plan[],
  ) {
    const nemesis = typeof parts.faults === 'function' ? parts.faults : undefined
    this.mixes = nemesis?.mixes === true
    this.drawn = this.mixes ? samples.flatMap(({ faults }) => faults) : []
    this.equals =
      this.mixes && nemesis?.choosesNodes !== true && !getHosting(parts).isIsolated ? serverIds(parts) : []
    this.duration = Math.max(parts.duration, stored.duration ?? 0)
    const mostDrawn = nemesis?.open?.length ? Infinity : Math.max(...samples.map(countDisruptions))
    this.mostItems = Math.max(
      countDisruptions(stored),
      Math.min(countDisruptions(stored) + MAX_ADDED_FAULTS, mostDrawn),
    )
    this.mostDown = getMaxServersDown(parts)
    this.storedExcess = this.excessOf(stored)
    for (const plan of [stored, ...samples])
      for (const fault of plan.faults)
        this.longest.set(
          getFaultKind(fault),
          Math.max(this.longest.get(getFaultKind(fault)) ?? 0, this.lengthOf(fault, plan)),
        )
  }

  /** Returns whether a plan's faults stay within the count and durations of the stored and sampled plans. A longer pause, for example, could break a correct lease. */
  allows(plan: Plan): boolean {
    return (
      countDisruptions(plan) <= this.mostItems &&
      // Moving a fault may change its length by a rounding error.
      plan.faults.every(
        (fault) =>
          fault.fault === 'setting' ||
          this.lengthOf(fault, plan) < this.longest.get(getFaultKind(fault))! + 0.01,
      ) &&
      this.excessOf(plan) <= this.storedExcess
    )
  }

  /**
   * Returns how long the scenario's own faults may drop or delay messages on a link such as `n1>n2`: the longest duration of such a fault,
   * ms, or 0. Only faults with `from` and `to` fields count. Faults with their own delay value are ignored, because their duration does
   * not tell how late a message is.
   */
  timeOn(link: string, messages: MessageImpact['messages']): number {
    const [from, to] = link.split('>')
    const strikes = (fault: Fault): boolean => {
      const harm = hasField(fault.fault, 'from') ? getMessageImpact(fault) : undefined
      if (harm?.messages !== messages || harm.longestDelay !== undefined) return false
      const ends = fault as Partial<LinkEndpoints>
      return (ends.from?.includes(from) ?? true) && (ends.to?.includes(to) ?? true)
    }
    return this.drawn.reduce(
      (most, fault) => (strikes(fault) ? Math.max(most, this.longest.get(fault.fault)!) : most),
      0,
    )
  }

  private lengthOf({ at, until }: Fault, { duration = this.parts.duration }: Plan): number {
    return (until ?? duration) - at
  }

  /** Counts the faults that would take down more servers than the scenario tolerates, at once or permanently. */
  private excessOf({ faults }: Plan): number {
    const { parts } = this
    const nodes = { servers: serverIds(parts), clients: clientIds(parts), quorum: getRecoveryQuorum(parts) }
    return (
      faults.length -
      limitServersDown(limitPermanentLosses(faults, nodes), this.mostDown, nodes.servers).length
    )
  }
}
