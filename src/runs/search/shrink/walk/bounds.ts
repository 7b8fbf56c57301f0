import type { Fault } from '../../../../engine/faults/index.js'
import { getMessageImpact, getFaultKind } from '../../../../engine/faults/fault.js'
import { findTooManyDown } from '../../../../engine/faults/most-down.js'
import { clientIds, type ScenarioOptions, serverIds } from '../../../scenario/index.js'
import { listAllowedKinds } from '../allowed-kinds.js'
import { getAffectedLinks, formatLink } from './link-faults.js'

/**
 * The limits within which the faults of a plan may change. A scenario may spare some nodes, or rely on short pauses and delays. So a changed plan
 * loses or delays messages only on links where the original one does. It has no longer delays, no longer faults of nodes, and no more servers
 * down at once.
 */
export class FaultBounds {
  readonly nodes: readonly string[]
  /** The kinds of faults that the scenario allows, and those of the original plan. */
  readonly kinds: readonly string[]
  private readonly servers: readonly string[]
  /** The links on which messages are lost or late, such as `lost n1>n2`. */
  private readonly harms: ReadonlySet<string>
  /**
   * Upper limits taken from the original plan, ms: the longest message delay under the key `late`, and for faults such as `pause` the
   * longest duration under the fault's kind.
   */
  private readonly longest = new Map<string, number>()
  private readonly mostDown: number
  /** Caches the faults whose kinds and links are allowed. Most mutations leave most faults unchanged. */
  private readonly allowed = new WeakSet<Fault>()

  constructor(faults: readonly Fault[], parts: ScenarioOptions, duration: number) {
    this.servers = serverIds(parts)
    this.nodes = [...this.servers, ...clientIds(parts)]
    this.kinds = listAllowedKinds(parts, faults)
    this.harms = new Set(faults.flatMap((fault) => this.harmsOf(fault)))
    for (const fault of faults) {
      const key = getMessageImpact(fault)?.messages ?? getFaultKind(fault)
      this.longest.set(key, Math.max(this.longest.get(key) ?? 0, getFaultDuration(fault, duration)))
    }
    let mostDown = 0
    while (findTooManyDown(faults, mostDown, this.servers) !== undefined) mostDown++
    this.mostDown = mostDown
  }

  allows(faults: readonly Fault[], duration: number): boolean {
    const fits = (fault: Fault): boolean =>
      this.hasKnownHarms(fault) &&
      // Allow 1 ms of tolerance, because moving a fault rounds its times.
      getFaultDuration(fault, duration) <=
        (this.longest.get(getMessageImpact(fault)?.messages ?? getFaultKind(fault)) ?? 0) + 1
    return faults.every(fits) && findTooManyDown(faults, this.mostDown, this.servers) === undefined
  }

  private hasKnownHarms(fault: Fault): boolean {
    if (this.allowed.has(fault)) return true
    const isAllowed =
      this.kinds.includes(fault.fault) && this.harmsOf(fault).every((harm) => this.harms.has(harm))
    if (isAllowed) this.allowed.add(fault)
    return isAllowed
  }

  private harmsOf(fault: Fault): string[] {
    return getAffectedLinks(fault, this.nodes).map(
      (link) => `${getMessageImpact(fault)?.messages} ${formatLink(link)}`,
    )
  }
}

/** Returns for how long a fault may delay a message or affect a node, ms. Message loss counts as 0, because its duration is not limited. */
function getFaultDuration(fault: Fault, duration: number): number {
  const harm = getMessageImpact(fault)
  if (harm?.messages === 'lost') return 0
  if (harm?.longestDelay !== undefined) return harm.longestDelay()
  return fault.until === undefined ? Infinity : Math.min(fault.until, duration) - fault.at
}
