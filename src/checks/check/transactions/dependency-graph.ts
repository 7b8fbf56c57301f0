import type { Transaction } from './transaction.js'

/** Bit flags for the kinds of dependency between transactions: write-write, write-read, read-write, process order and real-time order. */
export const WW_EDGE = 1
export const WR_EDGE = 2
export const RW_EDGE = 4
export const PROCESS_EDGE = 8
export const REALTIME_EDGE = 16
/**
 * An edge from a helper vertex to a transaction. Many-to-many dependencies are routed through a helper vertex to save edges, and the
 * edge into that vertex carries the real dependency kind.
 */
export const AUXILIARY_EDGE = 32
/**
 * A write-write dependency between two appends, one of which has an unknown outcome. Only a read suggests that it committed, and that
 * proves nothing if dirty reads are allowed. The edge therefore counts as `WR_EDGE`, whose cycles `read-uncommitted` permits.
 */
export const WW_IF_COMMITTED = WR_EDGE | 64

/**
 * A transaction dependency graph in parallel arrays. Its first vertices are transactions. Auxiliary (helper) vertices may follow: if m
 * transactions all precede n others, routing the edges through one helper vertex takes m + n edges instead of m × n.
 */
export class DependencyGraph {
  edges = 0
  private from = new Int32Array(1024)
  private to = new Int32Array(1024)
  private kinds = new Uint8Array(1024)
  private labels = new Int32Array(1024)
  /** The index of each vertex's first outgoing edge in `target`, `kind` and `label`. Valid once {@link seal} has sorted the edges. */
  start: Int32Array = new Int32Array(0)
  target: Int32Array = new Int32Array(0)
  kind: Uint8Array = new Uint8Array(0)
  label: Int32Array = new Int32Array(0)

  constructor(
    readonly transactions: number,
    public vertices = transactions,
  ) {}

  /** Adds a helper vertex that is not a transaction, and returns its index. Many-to-many dependencies are routed through it to save edges. */
  auxiliary(): number {
    return this.vertices++
  }

  /** Adds a dependency edge. `label` is kept for explaining the edge later, and is usually the index of the key that caused it. */
  add(from: number, to: number, kind: number, label: number): void {
    if (from === to) return
    const at = this.edges++
    if (at === this.from.length) this.widen()
    this.from[at] = from
    this.to[at] = to
    this.kinds[at] = kind
    this.labels[at] = label
  }

  /** Returns a copy with the same vertices and edges, to which others can be added. */
  copy(): DependencyGraph {
    const copy = new DependencyGraph(this.transactions, this.vertices)
    copy.edges = this.edges
    copy.from = this.from.slice()
    copy.to = this.to.slice()
    copy.kinds = this.kinds.slice()
    copy.labels = this.labels.slice()
    return copy
  }

  /** Finishes the graph for traversal, by sorting the edges by source vertex. No edge may be added afterwards. */
  seal(): void {
    const { edges, vertices, from } = this
    const start = new Int32Array(vertices + 1)
    for (let e = 0; e < edges; e++) start[from[e] + 1]++
    for (let v = 0; v < vertices; v++) start[v + 1] += start[v]
    this.target = new Int32Array(edges)
    this.kind = new Uint8Array(edges)
    this.label = new Int32Array(edges)
    const next = start.slice()
    for (let e = 0; e < edges; e++) {
      const at = next[from[e]]++
      this.target[at] = this.to[e]
      this.kind[at] = this.kinds[e]
      this.label[at] = this.labels[e]
    }
    this.start = start
  }

  private widen(): void {
    const length = this.from.length * 2
    const wider = <T extends Int32Array | Uint8Array>(column: T, empty: T): T => {
      empty.set(column)
      return empty
    }
    this.from = wider(this.from, new Int32Array(length))
    this.to = wider(this.to, new Int32Array(length))
    this.kinds = wider(this.kinds, new Uint8Array(length))
    this.labels = wider(this.labels, new Int32Array(length))
  }
}

/** A part of a dependency graph, with its vertices renumbered from 0. Transactions still come before helper vertices. */
interface Subgraph {
  readonly graph: DependencyGraph
  /** The original number of each vertex. */
  readonly vertices: readonly number[]
}

/** Copies one component of a finished dependency graph, so that the cost of searching it depends only on its own size. */
export function extractSubgraph(whole: DependencyGraph, component: readonly number[]): Subgraph {
  const vertices = [...component].sort((a, b) => a - b)
  const numbers = new Map(vertices.map((v, i) => [v, i]))
  const graph = new DependencyGraph(vertices.filter((v) => v < whole.transactions).length, vertices.length)
  vertices.forEach((v, i) => {
    for (let e = whole.start[v]; e < whole.start[v + 1]; e++) {
      const to = numbers.get(whole.target[e])
      if (to !== undefined) graph.add(i, to, whole.kind[e], whole.label[e])
    }
  })
  graph.seal()
  return { graph, vertices }
}

/** Returns whether a transaction certainly took effect. A transaction with unknown outcome did so if another one depends on it. */
export function hasTakenEffect({ start }: DependencyGraph, { index, status }: Transaction): boolean {
  return status === 'committed' || (status === 'unknown' && start[index + 1] > start[index])
}

/** Returns the transactions that took effect, each after those on which it depends; undefined if there is a cycle. */
export function sortTransactions(
  graph: DependencyGraph,
  mask: number,
  transactions: readonly Transaction[],
): readonly number[] | undefined {
  const order = sortTopologically(graph, mask)
  return order && [...order].filter((v) => v < graph.transactions && hasTakenEffect(graph, transactions[v]))
}

/** Returns all vertices, each after its predecessors (Kahn 1962); undefined if there is a cycle. */
export function sortTopologically(graph: DependencyGraph, mask: number): Int32Array | undefined {
  const { start, target, kind, vertices } = graph
  const pending = new Int32Array(vertices)
  for (let e = 0; e < target.length; e++) if ((kind[e] & mask) !== 0) pending[target[e]]++
  const queue = new Int32Array(vertices)
  let end = 0
  for (let v = 0; v < vertices; v++) if (pending[v] === 0) queue[end++] = v
  for (let at = 0; at < end; at++) {
    const v = queue[at]
    for (let e = start[v]; e < start[v + 1]; e++)
      if ((kind[e] & mask) !== 0 && --pending[target[e]] === 0) queue[end++] = target[e]
  }
  return end < vertices ? undefined : queue
}

/**
 * Returns the strongly connected components with more than one vertex, considering only edges of the kinds in `mask` (Tarjan 1972). It has
 * its own stack, so that long chains do not overflow the call stack.
 */
export function findStrongComponents(graph: DependencyGraph, mask: number): number[][] {
  const { start, target, kind, vertices } = graph
  // Each vertex's depth-first discovery number, from 1. 0 means not visited yet.
  const order = new Int32Array(vertices)
  const low = new Int32Array(vertices)
  const onStack = new Uint8Array(vertices)
  const stack: number[] = []
  const path: number[] = []
  const cursor = new Int32Array(vertices)
  const components: number[][] = []
  let seen = 0
  const enter = (v: number): void => {
    order[v] = low[v] = ++seen
    cursor[v] = start[v]
    stack.push(v)
    path.push(v)
    onStack[v] = 1
  }
  for (let root = 0; root < vertices; root++) {
    if (order[root] !== 0) continue
    enter(root)
    while (path.length > 0) {
      const v = path[path.length - 1]
      const end = start[v + 1]
      let entered = false
      while (cursor[v] < end) {
        const e = cursor[v]++
        if ((kind[e] & mask) === 0) continue
        const w = target[e]
        if (order[w] === 0) {
          enter(w)
          entered = true
          break
        }
        if (onStack[w] === 1 && order[w] < low[v]) low[v] = order[w]
      }
      if (entered) continue
      path.pop()
      if (path.length > 0) {
        const parent = path[path.length - 1]
        if (low[v] < low[parent]) low[parent] = low[v]
      }
      if (low[v] !== order[v]) continue
      const component: number[] = []
      let w: number
      do {
        w = stack.pop()!
        onStack[w] = 0
        component.push(w)
      } while (w !== v)
      if (component.length > 1) components.push(component)
    }
  }
  return components
}
