import type { NodeView } from '../../../checks/check/index.js'
import { isObject, unknownWord } from '../../../engine/input/index.js'
import { ImpossibleCallError } from './sim-call.js'

/** A node argument of a `sim` method: a node object or a node name. */
export type NodeRef = NodeView | string

/** Resolves the node arguments of `sim` methods, which may be names or node objects. */
export class NodeResolver {
  constructor(private readonly all: readonly NodeView[]) {}

  /**
   * Resolves a node argument. An unknown name is a mistake in the test. Null or undefined fails the run instead, because a bug in the
   * system can make a lookup such as `servers.find(isLeader)` return nothing.
   */
  one(node: NodeRef, method: string, role: 'node' | 'client' | 'server' = 'node'): NodeView {
    if (node === undefined || node === null)
      throw new ImpossibleCallError(`sim.${method} got ${String(node)} instead of a ${role}`)
    const fitting = role === 'node' ? this.all : this.withRole(role)
    const name = typeof node === 'string' ? node : node.id
    const found = fitting.find(({ id }) => id === name)
    if (found !== undefined) return found
    throw unknownWord(
      `sim.${method}`,
      name ?? node,
      fitting.map(({ id }) => id),
      `a ${role} of this run`,
    )
  }

  ids(nodes: NodeRef | readonly NodeRef[], method: string): string[] {
    const ids = [nodes].flat().map((node) => this.one(node, method).id)
    if (ids.length === 0) throw new ImpossibleCallError(`sim.${method} got an empty list of nodes`)
    return ids
  }

  /** Returns the fields of a fault with a name for each node. In a fault from `defineFault`, only `node` names one. */
  inFault(kind: unknown, fields: object): object {
    const one = (node: NodeRef): string => this.one(node, 'inject').id
    const many = (nodes: NodeRef | readonly NodeRef[]): string[] => this.ids(nodes, 'inject')
    if (typeof kind !== 'string') return convertFields(fields, { node: one })
    // Each group of twins may be empty.
    const group = (nodes: NodeRef[]): string[] => (kind === 'twins' ? [nodes].flat().map(one) : many(nodes))
    return convertFields(fields, {
      node: one,
      client: one,
      from: many,
      to: many,
      groups: (groups: unknown) => (Array.isArray(groups) ? groups.map(group) : groups),
      rule: (rule: unknown) => (isObject(rule) ? convertFields(rule, { from: one, to: one }) : rule),
    })
  }

  withRole(wanted: string): NodeView[] {
    return this.all.filter(({ role, twinOf }) => role === wanted && twinOf === undefined)
  }
}

function convertFields(fields: object, converters: Record<string, (value: never) => unknown>): object {
  const converted: Record<string, unknown> = { ...fields }
  for (const [name, convert] of Object.entries(converters))
    if (converted[name] !== undefined) converted[name] = convert(converted[name] as never)
  return converted
}
