import { getFaultEnd, type Fault, getFaultSpec } from './fault.js'
import type { NamedNodes } from './named-nodes.js'

/** The first fault in a plan that takes more servers down at once than allowed, and the servers that may be down at that time. */
interface TooManyDown {
  readonly fault: Fault
  readonly down: readonly string[]
}

/**
 * Finds a time at which too many servers may be down: crashed, killed, paused, or stopped by a full or damaged disk. A node counts as down
 * from the beginning to the end of its fault, both included. This also applies to a crash with `afterEffects`, which waits for a send or write
 * and so may happen at any time in that interval.
 *
 * @param servers - the nodes to which the limit applies
 */
export function findTooManyDown(
  faults: readonly Fault[],
  mostDown: number,
  servers: readonly string[],
): TooManyDown | undefined {
  const absences = faults
    .flatMap((fault) => getDowntime(fault, servers) ?? [])
    .sort((a, b) => a.fault.at - b.fault.at)
  /** For each server, the latest end of its downtimes so far. */
  const ends = new Map<string, number>()
  for (const { fault, node, until } of absences) {
    ends.set(node, Math.max(until, ends.get(node) ?? until))
    const down = [...ends].filter(([, end]) => end >= fault.at).map(([id]) => id)
    if (down.length > mostDown) return { fault, down: down.sort() }
  }
  return undefined
}

/** The time for which a fault may keep a server down. */
export interface Downtime {
  readonly fault: Fault
  readonly node: string
  /** The latest possible end of the downtime, ms. */
  readonly until: number
}

/** Returns the downtime that a fault causes; undefined if it stops none of these servers. */
export function getDowntime(fault: Fault, servers: readonly string[]): Downtime | undefined {
  const until = getDowntimeEnd(fault)
  if (until === undefined || !('node' in fault) || !servers.includes(fault.node)) return undefined
  return { fault, node: fault.node, until }
}

/**
 * Filters out the faults that could take more than `mostDown` servers down at once.
 *
 * @param kept - other faults of the run, which count towards the limit but are not returned
 */
export function limitServersDown(
  faults: readonly Fault[],
  mostDown: number | undefined,
  servers: readonly string[],
  kept: readonly Fault[] = [],
): readonly Fault[] {
  if (mostDown === undefined) return faults
  const fitting: Fault[] = []
  for (const fault of faults)
    if (findTooManyDown([...kept, ...fitting, fault], mostDown, servers) === undefined) fitting.push(fault)
  return fitting
}

/** Returns the latest end of the downtime that a fault causes, ms; undefined if the node stays up. */
function getDowntimeEnd(fault: Fault): number | undefined {
  const { stopsNode } = getFaultSpec(fault.fault)
  return stopsNode && (stopsNode === 'for good' ? Infinity : (getFaultEnd(fault) ?? Infinity))
}

/**
 * Filters out excess permanent faults, such as `kill`, so that a majority of the servers, a quorum and one client can always recover.
 *
 * @param kept - other faults of the run, which count towards the limit but are not returned
 */
export function limitPermanentLosses(
  faults: readonly Fault[],
  { servers, clients, quorum = 0 }: NamedNodes & { readonly quorum?: number | undefined },
  kept: readonly Fault[] = [],
): readonly Fault[] {
  const gone = new Set(kept.flatMap((fault) => getLostNode(fault) ?? []))
  const mostServers = Math.min(Math.floor((servers.length - 1) / 2), servers.length - quorum)
  return faults.filter((fault) => {
    const node = getLostNode(fault)
    if (node === undefined || gone.has(node)) return true
    const isServer = servers.includes(node)
    const most = isServer ? mostServers : clients.length - 1
    if ([...gone].filter((other) => servers.includes(other) === isServer).length >= most) return false
    gone.add(node)
    return true
  })
}

function getLostNode(fault: Fault): string | undefined {
  return 'node' in fault && getFaultSpec(fault.fault).losesNode ? fault.node : undefined
}
