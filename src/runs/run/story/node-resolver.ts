import type { NodeView } from '../../../checks/check/index.js'
import { unknownWord } from '../../../engine/input/index.js'
import { ImpossibleCallError } from './sim-call.js'

/** A node argument of a `sim` method: a node view or a node name. */
export type NodeRef = NodeView | string

/** Finds the nodes that the arguments of a story's calls name. */
export class NodeResolver {
  constructor(private readonly all: readonly NodeView[]) {}

  /** Resolves a node argument. An unknown name is invalid input. Null or undefined fails the run, because a bug may make the story's search find no node. */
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

  withRole(wanted: string): NodeView[] {
    return this.all.filter(({ role, twinOf }) => role === wanted && twinOf === undefined)
  }
}
