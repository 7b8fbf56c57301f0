import { getMessageImpact } from '../../../../engine/faults/fault.js'
import type { Fault } from '../../../../engine/faults/index.js'
import { type Cut, cutsOf } from '../../../../engine/network/index.js'

/** Returns whether random numbers decide which messages a fault loses, or how late they are. */
export function isProbabilistic(fault: Fault): boolean {
  return getMessageImpact(fault)?.byChance !== undefined
}

/** Returns the links on which a fault loses or delays messages. */
export function getAffectedLinks(fault: Fault, nodes: readonly string[]): readonly Cut[] {
  if (getMessageImpact(fault) === undefined || 'node' in fault) return []
  if ('groups' in fault) return cutsOf(fault.groups, fault.oneWay)
  if (!('rule' in fault)) return listLinksBetween(fault.from ?? nodes, fault.to ?? nodes)
  const { from, to } = fault.rule
  return listLinksBetween(from === undefined ? nodes : [from], to === undefined ? nodes : [to])
}

function listLinksBetween(senders: readonly string[], receivers: readonly string[]): Cut[] {
  return senders.flatMap((from) => receivers.filter((to) => to !== from).map((to): Cut => [from, to]))
}

/** Returns the name of a link, such as `n1>n2`. */
export function formatLink([from, to]: Cut): string {
  return `${from}>${to}`
}

/** The beginning and the end of a fault, ms. */
export interface FaultPeriod {
  readonly at: number
  readonly until: number
}

/** Returns the senders and the receivers of links, each in alphabetical order. */
export function getLinkEndpoints(links: readonly Cut[]): { readonly from: string[]; readonly to: string[] } {
  const [from, to] = [0, 1].map((side) => [...new Set(links.map((link) => link[side]))].sort())
  return { from, to }
}

/**
 * Returns one fault that cuts these links, and few others.
 *
 * @param kinds - the kinds of faults that the protocol claims to survive
 */
export function createLinkCut(links: readonly Cut[], span: FaultPeriod, kinds: readonly string[]): Fault {
  const { from, to } = getLinkEndpoints(links)
  const all = [...new Set([...from, ...to])].sort()
  const isOneWay = all.length === from.length + to.length
  const centre = all.find((id) => links.every((link) => link.includes(id)))
  if (kinds.includes('partition') && (isOneWay || centre !== undefined)) {
    const partition = { fault: 'partition', shape: 'custom', ...span } as const
    if (isOneWay) return { ...partition, groups: [from, to], oneWay: true }
    return { ...partition, groups: [[centre!], all.filter((id) => id !== centre)] }
  }
  return { fault: 'loss', ...span, from, to, rate: 1 }
}
