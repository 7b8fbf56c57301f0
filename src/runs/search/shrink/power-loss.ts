/** Treats the simultaneous crash of several nodes, with the impairment of their disks, as one event. */
import type { Fault } from '../../../engine/faults/index.js'
import { formatMs } from '../../../engine/faults/kinds/kind.js'
import { toOrdinal } from '../../../engine/faults/kinds/links.js'

type PowerLossFault = Extract<Fault, { fault: 'crash' | 'disk-slow' | 'disk-full' }>
type DiskImpairment = Exclude<PowerLossFault, { fault: 'crash' }>

/** Faults that differ only in their node. */
export type FaultGroup = readonly Fault[]

export const isPowerLossFault = (fault: Fault): fault is PowerLossFault =>
  fault.fault === 'crash' ? fault.afterEffects === undefined : isDiskImpairment(fault)

const isDiskImpairment = (fault: Fault): fault is DiskImpairment =>
  fault.fault === 'disk-slow' || fault.fault === 'disk-full'

const isPowerLoss = (group: FaultGroup): boolean =>
  group.length > 1 && group[0].fault === 'crash' && isPowerLossFault(group[0])

const listNodes = (group: FaultGroup): string[] =>
  group.flatMap((fault) => ('node' in fault ? fault.node : []))

/** Groups faults that differ only in their node, such as a command to all members of a group. */
export function groupAcrossNodes(faults: readonly Fault[]): FaultGroup[] {
  const groups = new Map<string, Fault[]>()
  for (const [i, fault] of faults.entries()) {
    const key = 'node' in fault ? JSON.stringify({ ...fault, node: '' }) : String(i)
    const others = groups.get(key)
    if (others === undefined) groups.set(key, [fault])
    else others.push(fault)
  }
  return [...groups.values()]
}

/** Returns the impairment of exactly these nodes that lasts until their power loss. */
export function findImpairment(crashes: FaultGroup, groups: readonly FaultGroup[]): FaultGroup | undefined {
  if (!isPowerLoss(crashes)) return undefined
  const [{ at }] = crashes
  const nodes = String(listNodes(crashes).sort())
  return groups.findLast((group) => {
    const [first] = group
    const lasts = first.at <= at && at <= (first.until ?? Infinity)
    return isDiskImpairment(first) && lasts && String(listNodes(group).sort()) === nodes
  })
}

export function formatNodes(group: FaultGroup): string {
  const nodes = listNodes(group)
  if (isPowerLossFault(group[0])) nodes.sort()
  return `${nodes.slice(0, -1).join(', ')} and ${nodes.at(-1)}`
}

/** Describes a power loss on one line. Returns undefined for other faults. */
export function describePowerLoss(
  crashes: FaultGroup,
  impairment: FaultGroup | undefined,
): string | undefined {
  if (!isPowerLoss(crashes)) return undefined
  const { at, until, restartAfter } = crashes[0] as Extract<Fault, { fault: 'crash' }>
  const end = until === undefined ? '' : ` until ${until} ms`
  const event = `at ${at} ms ${formatNodes(crashes)} lose power${restartAfter === undefined ? end : ` for ${formatMs(restartAfter)}`}`
  return impairment === undefined ? event : `${event}; ${describeDisks(impairment[0] as DiskImpairment)}`
}

function describeDisks(fault: DiskImpairment): string {
  const span = fault.until === undefined ? `from ${fault.at} ms on` : `from ${fault.at} to ${fault.until} ms`
  if (fault.fault === 'disk-slow') return `${span}, their flushes take ${formatMs(fault.by)} more`
  return `${span}, ${fault.write === undefined ? 'their disks are full' : `the ${toOrdinal(fault.write)} write of each fails`}`
}
