import type { Anomaly, CycleAnomaly, CycleKind, Dependency } from './anomaly.js'
import {
  createCycleAnomaly,
  toPathDependencies,
  toCycleDependencies,
  type EdgeExplainer,
} from './classify-cycles.js'
import { CycleSearch, type CycleShape } from './cycle-search.js'
import {
  type DependencyGraph,
  AUXILIARY_EDGE,
  PROCESS_EDGE,
  REALTIME_EDGE,
  RW_EDGE,
  findStrongComponents,
  WR_EDGE,
  WW_EDGE,
} from './dependency-graph.js'
import { formatHistoryValue, formatKey } from '../values.js'
import { findTimeOrder } from './time-order.js'
import type { Transaction } from './transaction.js'
import type { InferredGraph, InferredOrder } from './version-inference.js'
import type { VersionsOfKey } from './version-index.js'

const CYCLE_SHAPES: readonly Omit<CycleShape, 'time'>[] = [
  { mask: WW_EDGE | WR_EDGE | RW_EDGE | AUXILIARY_EDGE, first: RW_EDGE, antiDependencies: 'first-only' },
  { mask: WW_EDGE | WR_EDGE, first: WW_EDGE | WR_EDGE, antiDependencies: 'any' },
  { mask: WW_EDGE | WR_EDGE | RW_EDGE | AUXILIARY_EDGE, first: RW_EDGE, antiDependencies: 'nonadjacent' },
  { mask: WW_EDGE | WR_EDGE | RW_EDGE | AUXILIARY_EDGE, first: RW_EDGE, antiDependencies: 'any' },
]

/**
 * Returns a shortest dependency cycle in a graph with inferred write orders. Reversing an inferred order would cause another cycle, so
 * the anomaly is named after the least severe of all these cycles. An isolation level that forbids it is then violated in every order.
 *
 * @param adjacent - whether anti-dependencies may follow each other
 */
export function findInferredCycle(
  { graph, inferred }: InferredGraph,
  mask: number,
  adjacent: boolean,
  keys: readonly VersionsOfKey[],
  transactions: readonly Transaction[],
  explain: EdgeExplainer,
): Anomaly | undefined {
  const time = mask & (PROCESS_EDGE | REALTIME_EDGE)
  const search = new CycleSearch(graph)
  const explained = createInferredEdgeExplainer(graph, inferred, mask, keys.length, transactions, explain)
  for (const shape of adjacent ? CYCLE_SHAPES : CYCLE_SHAPES.slice(0, -1)) {
    let shortest: readonly Dependency[] | undefined
    for (const component of findStrongComponents(graph, shape.mask | time)) {
      const { edges } = search.find(component, {
        ...shape,
        mask: shape.mask | time,
        ...(time !== 0 && {
          time: (from, to) => findTimeOrder(transactions[from], transactions[to], time) !== undefined,
        }),
        shorterThan: shortest?.length ?? Infinity,
      })
      if (edges) shortest = toCycleDependencies(edges, graph, transactions, explained)
    }
    if (shortest) return createCycleAnomaly(findWeakestCycleKind([shortest]), shortest)
  }
  return undefined
}

/** Extends `explain` to the edges of inferred write orders. Each is explained by the chain of dependencies from which it was inferred. */
function createInferredEdgeExplainer(
  graph: DependencyGraph,
  inferred: readonly InferredOrder[],
  mask: number,
  keys: number,
  transactions: readonly Transaction[],
  explain: EdgeExplainer,
): EdgeExplainer {
  const known = new Map<number, ReturnType<EdgeExplainer>>()
  // An inferred version order is explained in full at its first use, and only mentioned after that.
  const brief = new Map<unknown, string>()
  const explained: EdgeExplainer = (kind, from, to, label) => {
    if (label < keys) return explain(kind, from, to, label)
    const before = known.get(label)
    if (before) return before
    const order = inferred[label - keys]
    const { key } = order.key
    const written = ({ steps }: Transaction): unknown =>
      steps.findLast(([f, k]) => f !== 'r' && k === key)?.[2]
    const witness = transactions[order.witness]
    const [start, end] = order.kind === WW_EDGE ? [from, witness] : [witness, to]
    const edges = findShortestPath(graph, start.index, end.index, mask, keys + order.restsOn)
    const path = toPathDependencies(edges, start, graph, transactions, explained)
    const because = path
      .map(
        (step) =>
          `T${step.from.operation.id} precedes T${step.to.operation.id}, because ${brief.get(step.evidence) ?? step.reason}`,
      )
      .join(', and ')
    const [older, newer] = [written(order.kind === WW_EDGE ? from : witness), written(to)].map(
      formatHistoryValue,
    )
    const reason =
      order.kind === WW_EDGE
        ? `T${witness.operation.id} read ${formatKey(key)} as the latter's ${newer} when the former had written ${older}`
        : `the former read ${formatKey(key)} as ${older}, and the latter overwrote that with ${newer}`
    const evidence = {
      key,
      before: written(start),
      after: written(to),
      order: path,
      ...(order.kind === WW_EDGE && { shownBy: witness }),
    }
    brief.set(evidence, reason)
    const explanation = { reason: `${reason} (${because})`, evidence }
    known.set(label, explanation)
    return explanation
  }
  return explained
}

/**
 * Returns a shortest path between two transactions, by breadth-first search. It uses only edges with a label below `labels`, so that an
 * inferred edge is explained only by edges that were known before it.
 */
function findShortestPath(
  { start, target, kind, label, vertices, transactions }: DependencyGraph,
  from: number,
  to: number,
  mask: number,
  labels: number,
): number[] {
  const parentEdge = new Int32Array(vertices).fill(-1)
  const parentVertex = new Int32Array(vertices)
  let ring = [from]
  while (ring.length > 0 && parentEdge[to] === -1) {
    const next: number[] = []
    for (let i = 0; i < ring.length; i++) {
      const v = ring[i]
      for (let e = start[v]; e < start[v + 1]; e++) {
        const w = target[e]
        if ((kind[e] & mask) === 0 || label[e] >= labels || parentEdge[w] !== -1 || w === from) continue
        parentEdge[w] = e
        parentVertex[w] = v
        ;(w < transactions ? next : ring).push(w)
      }
    }
    ring = next
  }
  const edges: number[] = []
  for (let v = to; v !== from; v = parentVertex[v]) edges.push(parentEdge[v])
  return edges.reverse()
}

const CYCLE_KINDS: readonly CycleKind[] = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item']

/**
 * Returns the least severe anomaly kind (from G0 down to G2-item) among these cycles, and among the cycles that would arise if one of
 * their inferred write orders were reversed.
 */
export function findWeakestCycleKind(cycles: readonly (readonly Dependency[])[]): CycleAnomaly {
  const seen = new Set<readonly Dependency[]>()
  let weakest = 0
  let time = 0
  const visit = (dependencies: readonly Dependency[], closing?: Dependency['kind']): void => {
    if (seen.has(dependencies)) return
    seen.add(dependencies)
    const way = [...dependencies.map(({ kind }) => kind), ...(closing ? [closing] : [])]
    weakest = Math.max(weakest, CYCLE_KINDS.indexOf(classifyCycle(way)))
    if (way.includes('process')) time |= PROCESS_EDGE
    if (way.includes('realtime')) time |= REALTIME_EDGE
    for (const { kind, evidence } of dependencies)
      if (evidence?.order) visit(evidence.order, kind === 'ww' ? 'rw' : 'ww')
  }
  for (const cycle of cycles) visit(cycle)
  return `${CYCLE_KINDS[weakest]}${(time & REALTIME_EDGE) !== 0 ? '-realtime' : time !== 0 ? '-process' : ''}`
}

function classifyCycle(way: readonly Dependency['kind'][]): CycleKind {
  const antiDependencies = way.filter((kind) => kind === 'rw').length
  if (antiDependencies === 0) return way.includes('wr') ? 'G1c' : 'G0'
  if (antiDependencies === 1) return 'G-single'
  return way.some((kind, i) => kind === 'rw' && way[(i + 1) % way.length] === 'rw')
    ? 'G2-item'
    : 'G-nonadjacent'
}
