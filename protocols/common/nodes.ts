import type { NodeId, NodeView } from 'seedbed'

/** The rounding of the nodes' clocks, which count whole microseconds, ms. */
export const CLOCK_GRAIN = 0.002

/** Returns the node with this ID, which must exist. */
export const nodeOf = <P = any>(nodes: readonly NodeView[], id: NodeId): NodeView<P> =>
  nodes.find((node) => node.id === id) as NodeView<P>

/** Returns whether a node takes part in a protocol. Clients do not, nor do the servers beside a cluster of programs. */
export const isMember = ({ role, isBeside }: NodeView): boolean => role === 'server' && isBeside !== true

/** Returns whether a node runs a member of a `cluster`, whose state is its view. */
export const hasView = ({ process }: NodeView): boolean =>
  process !== null && 'loadedModules' in (process as object) && 'view' in (process as object)
