import type { Condition } from './condition.js'

type LinkImpairments = readonly Condition[]

const NO_IMPAIRMENTS: LinkImpairments = []

/** A fault on all links from one set of nodes to another. `from` and `to` map each node's index to its position in the fault's node list. */
export interface LinkSelection {
  readonly from: ReadonlyMap<number, number>
  readonly to: ReadonlyMap<number, number>
  readonly condition: Condition
  /** Returns whether the link between two nodes, given by index, is exempt from the fault. */
  readonly spares?: ((from: number, to: number) => boolean) | undefined
}

export const isLinkSelected = (area: LinkSelection, from: number, to: number): boolean =>
  from !== to && area.from.has(from) && area.to.has(to) && area.spares?.(from, to) !== true

/**
 * Stores the active faults of links that have carried no message yet. A fault may affect a million links of which few are ever used. To save
 * memory, these links have no objects of their own, and share arrays of faults.
 */
export class UnusedLinks {
  private readonly lists: (LinkImpairments | undefined)[] = []
  /** Memoises the last edit of a link's fault array. The next link usually gets the same edit, and can then share the resulting array. */
  private last:
    | { from: LinkImpairments; condition: Condition; adds: boolean; to: LinkImpairments }
    | undefined

  private readonly areas = new Set<LinkSelection>()
  /** The order in which link faults were activated. They are applied to a message in this order, which affects the outcome. */
  private readonly ranks = new Map<Condition, number>()
  private added = 0

  addArea(area: LinkSelection): void {
    this.ranks.set(area.condition, this.added++)
    this.areas.add(area)
  }

  /** Removes a fault that `addArea` has put on a set of links. Returns whether it was active. */
  removeArea(area: LinkSelection): boolean {
    return this.areas.delete(area)
  }

  /** Adds an active fault to an unused link, given by its index. */
  add(link: number, condition: Condition): void {
    this.ranks.set(condition, this.added++)
    this.change(link, this.lists[link] ?? NO_IMPAIRMENTS, condition, true)
  }

  /** Removes an active fault from an unused link. Returns whether the link had it. */
  remove(link: number, condition: Condition): boolean {
    const list = this.lists[link]
    if (!list?.includes(condition)) return false
    this.change(link, list, condition, false)
    return true
  }

  /** Hands over a link's active faults, in activation order, when the link is used for the first time. */
  take(link: number, from: number, to: number): LinkImpairments {
    const list = this.lists[link] ?? NO_IMPAIRMENTS
    if (list !== NO_IMPAIRMENTS) this.lists[link] = undefined
    if (this.areas.size === 0 || from === to) return list
    const all = [...list]
    for (const area of this.areas) if (isLinkSelected(area, from, to)) all.push(area.condition)
    return all.sort((one, other) => this.ranks.get(one)! - this.ranks.get(other)!)
  }

  private change(link: number, from: LinkImpairments, condition: Condition, adds: boolean): void {
    const { last } = this
    if (last?.from !== from || last.condition !== condition || last.adds !== adds) {
      const at = from.indexOf(condition)
      const to = adds ? [...from, condition] : from.toSpliced(at, 1)
      this.last = { from, condition, adds, to }
    }
    this.lists[link] = this.last!.to
  }
}
