import type { SimNode, World } from '../../kernel/index.js'
import type { Network } from '../../network/index.js'
import type { SimulatedDisk } from '../../storage/index.js'

/** The simulated world into which faults are injected, with its network and disks. @public */
export interface Site {
  readonly world: World
  readonly network: Network
  readonly disks: ReadonlyMap<string, SimulatedDisk>
  /** The number of faults that keep each node down. */
  readonly heldDown: Map<string, number>
  /** The nodes that do not restart. */
  readonly killed: Set<string>
  /** The nodes that are not available for recovery: killed, or with damaged records on their disks. */
  readonly lost: Set<string>
  /** The nodes that the fault `remove` has taken out permanently. The other nodes must recover without them. @internal */
  readonly removed?: Set<string>
  /** Executes a command that changes the members of a cluster. Returns false for other commands. @internal */
  changesCluster?: (command: ClusterCommand, touch: EffectCounter) => boolean
  /** The time at which all faults end, ms. */
  readonly duration?: number
}

export interface ClusterCommand {
  readonly node: string
  readonly command: string
  readonly given?: unknown
}

/** Creates the initial fault injection state of a world. */
export function createFaultSite(world: World, network: Network, disks: Site['disks']): Site {
  return {
    world,
    network,
    disks,
    heldDown: new Map(),
    killed: new Set(),
    lost: new Set(),
    removed: new Set(),
  }
}

/** Counts the effects of one fault. */
export interface EffectCounter {
  touched: number
  /** Whether the fault cannot reach its node. */
  isNotApplied?: boolean
}

/** Begins a fault. Returns a function that ends it, if the fault has an end. */
export type InjectFault<F> = (site: Site, fault: F, touch: EffectCounter) => (() => void) | void

/** Keeps a node down until the returned function is called. The node restarts when no other fault keeps it down. */
export function holdDown(site: Site, node: SimNode): () => void {
  const { heldDown } = site
  heldDown.set(node.id, (heldDown.get(node.id) ?? 0) + 1)
  let released = false
  return () => {
    if (released) return
    released = true
    heldDown.set(node.id, heldDown.get(node.id)! - 1)
    restartIfAllowed(site, node)
  }
}

/** Returns whether a node may run: no fault keeps it down, and it was not killed. */
export function canNodeRun({ heldDown, killed }: Site, { id }: SimNode): boolean {
  return (heldDown.get(id) ?? 0) === 0 && !killed.has(id)
}

/** Starts a node that is down, unless a fault keeps it down or has killed it. */
export function restartIfAllowed(site: Site, node: SimNode): void {
  if (!node.up && canNodeRun(site, node)) site.world.lifecycle.start(node)
}

/** Ends an event that would keep a node busy for too long, unless the node or its disk is still slow. */
export function finishSlowEvent({ world, disks }: Site, node: SimNode): void {
  const disk = disks.get(node.id)!
  if (node.slowness > 0 || disk.condition('slow') !== undefined) return
  if (world.lifecycle.hasten(node)) disk.hasten(world.now)
}

/** Calls an action every `ms` with its sequence number, until the returned function is called. */
export function repeatEvery({ world }: Site, ms: number, action: (n: number) => void): () => void {
  let stopped = false
  const step = (n: number): void => {
    if (stopped) return
    action(n)
    world.schedule(world.now + Math.max(1, Math.round(ms * 1000)), () => step(n + 1))
  }
  step(0)
  return () => {
    stopped = true
  }
}
