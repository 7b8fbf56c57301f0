import type { Condition } from './condition.js'

type Conditions = readonly Condition[]

const NO_CONDITIONS: Conditions = []

/** A selection of links, from some nodes to some others, with their condition. The maps lead from a node's index to its position in the fault. */
export interface LinkSelection {
  readonly from: ReadonlyMap<number, number>
  readonly to: ReadonlyMap<number, number>
  readonly condition: Condition
  /** Returns whether the link between two nodes, given by index, is exempt from the condition. */
  readonly spares?: ((from: number, to: number) => boolean) | undefined
}

export const isLinkSelected = (area: LinkSelection, from: number, to: number): boolean =>
  from !== to && area.from.has(from) && area.to.has(to) && area.spares?.(from, to) !== true

/**
 * The conditions of links that no message has used. A fault may affect a million links of which few are used. To save memory, links with
 * equal conditions share one list instead of having their own objects.
 */
export class UnusedLinks {
  private readonly lists: (Conditions | undefined)[] = []
  /** The last change of a list, cached because the next link usually needs the same. */
  private last: { from: Conditions; condition: Condition; adds: boolean; to: Conditions } | undefined

  private readonly areas = new Set<LinkSelection>()
  /** The order in which conditions were added. It determines their order on a link, and so their combined effect. */
  private readonly ranks = new Map<Condition, number>()
  private added = 0

  addArea(area: LinkSelection): void {
    this.ranks.set(area.condition, this.added++)
    this.areas.add(area)
  }

  /** Removes the condition from a selection of links. Returns whether it was active. */
  removeArea(area: LinkSelection): boolean {
    return this.areas.delete(area)
  }

  /** Adds a condition to a link, given by its index. */
  add(link: number, condition: Condition): void {
    this.ranks.set(condition, this.added++)
    this.change(link, this.lists[link] ?? NO_CONDITIONS, condition, true)
  }

  /** Removes a condition. Returns whether the link had it. */
  remove(link: number, condition: Condition): boolean {
    const list = this.lists[link]
    if (!list?.includes(condition)) return false
    this.change(link, list, condition, false)
    return true
  }

  /** Removes and returns the conditions of a link when it is used for the first time. */
  take(link: number, from: number, to: number): Conditions {
    const list = this.lists[link] ?? NO_CONDITIONS
    if (list !== NO_CONDITIONS) this.lists[link] = undefined
    if (this.areas.size === 0 || from === to) return list
    const all = [...list]
    for (const area of this.areas) if (isLinkSelected(area, from, to)) all.push(area.condition)
    return all.sort((one, other) => this.ranks.get(one)! - this.ranks.get(other)!)
  }

  private change(link: number, from: Conditions, condition: Condition, adds: boolean): void {
    const { last } = this
    if (last?.from !== from || last.condition !== condition || last.adds !== adds) {
      const at = from.indexOf(condition)
      const to = adds ? [...from, condition] : from.toSpliced(at, 1)
      this.last = { from, condition, adds, to }
    }
    this.lists[link] = this.last!.to
  }
}
