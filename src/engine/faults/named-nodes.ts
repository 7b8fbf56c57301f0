import type { NodeId } from '../kernel/index.js'
import type { Fault } from './fault.js'

/** The ids of a run's servers and clients, and the scenario's named groups of servers. @public */
export interface NamedNodes {
  readonly servers: readonly NodeId[]
  readonly clients: readonly NodeId[]
  /** Servers by the name of their group. */
  readonly groups?: Readonly<Record<string, NodeId | readonly NodeId[]>>
}

/** Returns all names of nodes: ids, the roles `server` and `client`, and the names of groups. */
export function listNodeNames({ servers, clients, groups = {} }: NamedNodes): string[] {
  return [...Object.keys(groups), 'server', 'client', ...servers, ...clients]
}

/** Resolves a node id, role or group name to node ids; undefined for an unknown name. */
export function resolveNodeName(
  name: string,
  { servers, clients, groups = {} }: NamedNodes,
): readonly NodeId[] | undefined {
  if (servers.includes(name) || clients.includes(name)) return [name]
  if (name === 'server') return servers
  if (name === 'client') return clients
  return Object.hasOwn(groups, name) ? [groups[name]].flat() : undefined
}

/**
 * Resolves the group and role names in faults to node ids. A single-node fault becomes one fault for each node of a group. A fault that
 * contains only ids is returned unchanged.
 */
export function resolveFaultNodes(faults: readonly Fault[], nodes: NamedNodes): readonly Fault[] {
  const ids = (names: readonly string[]): readonly string[] =>
    names.flatMap((name) => resolveNodeName(name, nodes) ?? name)
  const isId = (name: string): boolean => nodes.servers.includes(name) || nodes.clients.includes(name)
  return faults.flatMap((fault): Fault | Fault[] => {
    if (listNamesInFault(fault).every(isId)) return fault
    if (fault.fault === 'twins') {
      const [first, second] = fault.groups
      return ids([fault.node]).map((node) => ({ ...fault, node, groups: [ids(first), ids(second)] }))
    }
    if ('client' in fault && fault.client !== undefined) {
      const clients = ids([fault.client])
      return ids([fault.node]).flatMap((node) => clients.map((client) => ({ ...fault, node, client })))
    }
    if ('node' in fault) return ids([fault.node]).map((node) => ({ ...fault, node }))
    if (fault.fault === 'partition') return { ...fault, groups: fault.groups.map(ids) }
    if (fault.fault === 'rule') {
      const { from, to } = fault.rule
      const ends = (name: string | undefined): readonly (string | undefined)[] =>
        name === undefined ? [undefined] : ids([name])
      return ends(from).flatMap((a) =>
        ends(to).map((b) => ({
          ...fault,
          rule: { ...fault.rule, ...(a && { from: a }), ...(b && { to: b }) },
        })),
      )
    }
    if (fault.fault === 'setting') return fault
    return { ...fault, ...(fault.from && { from: ids(fault.from) }), ...(fault.to && { to: ids(fault.to) }) }
  })
}

/** Returns the names of nodes in a fault. */
function listNamesInFault(fault: Fault): readonly string[] {
  if (fault.fault === 'twins') return [fault.node, ...fault.groups.flat()]
  if ('client' in fault && fault.client !== undefined) return [fault.node, fault.client]
  if ('node' in fault) return [fault.node]
  if (fault.fault === 'partition') return fault.groups.flat()
  if (fault.fault === 'rule') return [fault.rule.from, fault.rule.to].filter((name) => name !== undefined)
  return [...(fault.from ?? []), ...(fault.to ?? [])]
}

/** Returns the nodes in `all` that are not in `others`, in linear time. */
export function excludeNodes(all: readonly string[], others: readonly string[]): string[] {
  const left = new Set(others)
  return all.filter((id) => !left.has(id))
}
