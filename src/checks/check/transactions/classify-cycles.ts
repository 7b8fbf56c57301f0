import type { Anomaly, CycleAnomaly, CycleKind, Dependency, Evidence } from './anomaly.js'
import { CycleSearch, type CycleShape } from './cycle-search.js'
import {
  extractSubgraph,
  type DependencyGraph,
  AUXILIARY_EDGE,
  PROCESS_EDGE,
  REALTIME_EDGE,
  RW_EDGE,
  findStrongComponents,
  WR_EDGE,
  WW_EDGE,
  WW_IF_COMMITTED,
} from './dependency-graph.js'
import { createTimeDependency, findTimeOrder } from './time-order.js'
import type { Transaction } from './transaction.js'

/** The reason why one transaction precedes another. */
export interface EdgeExplanation {
  readonly reason: string
  readonly evidence?: Evidence
}

/** Explains a dependency edge between two transactions. `label` is the number stored with the edge, usually the index of its key. */
export type EdgeExplainer = (
  kind: 'ww' | 'wr' | 'rw',
  from: Transaction,
  to: Transaction,
  label: number,
) => EdgeExplanation

const CYCLE_KINDS: readonly {
  kind: CycleKind
  mask: number
  first: number
  antiDependencies: CycleShape['antiDependencies']
}[] = [
  { kind: 'G0', mask: WW_EDGE, first: WW_EDGE, antiDependencies: 'any' },
  { kind: 'G1c', mask: WW_EDGE | WR_EDGE, first: WR_EDGE, antiDependencies: 'any' },
  {
    kind: 'G-single',
    mask: WW_EDGE | WR_EDGE | RW_EDGE | AUXILIARY_EDGE,
    first: RW_EDGE,
    antiDependencies: 'first-only',
  },
  {
    kind: 'G-nonadjacent',
    mask: WW_EDGE | WR_EDGE | RW_EDGE | AUXILIARY_EDGE,
    first: RW_EDGE,
    antiDependencies: 'nonadjacent',
  },
  {
    kind: 'G2-item',
    mask: WW_EDGE | WR_EDGE | RW_EDGE | AUXILIARY_EDGE,
    first: RW_EDGE,
    antiDependencies: 'any',
  },
]

/** The edges that successive cycle searches add to the data dependencies: none, then process order, then process and real-time order. */
const TIME_ORDER_MASKS = [0, PROCESS_EDGE, PROCESS_EDGE | REALTIME_EDGE]

/** The more specific forms of each cycle anomaly. For example, a G-single cycle is also a G2-item cycle, but is reported only once. */
const MORE_SPECIFIC_CYCLE_KINDS: Readonly<Record<CycleKind, readonly CycleKind[]>> = {
  G0: [],
  G1c: [],
  'G-single': [],
  'G-nonadjacent': ['G-single'],
  'G2-item': ['G-single', 'G-nonadjacent'],
}

const SHORT_CYCLE_LENGTH = 5

/**
 * Finds a shortest dependency cycle of each kind (G0, G1c, …) in each strongly connected component. Process and real-time edges are used
 * only if they are needed, or give a shorter cycle. A special case is not reported again as the general kind: for example, each G-single
 * cycle is also a G2-item cycle. In a large component, cycles with anti-dependencies may be missed.
 */
export function classifyCycles(
  graph: DependencyGraph,
  transactions: readonly Transaction[],
  explain: EdgeExplainer,
): Anomaly[] {
  const anomalies: Anomaly[] = []
  const all = WW_EDGE | WR_EDGE | RW_EDGE | AUXILIARY_EDGE | PROCESS_EDGE | REALTIME_EDGE
  for (const whole of findStrongComponents(graph, all)) {
    const { graph: own, vertices } = extractSubgraph(graph, whole)
    const members = vertices.slice(0, own.transactions).map((v) => transactions[v])
    const search = new CycleSearch(own)
    // The number of transactions in the shortest cycle of each kind.
    const found = new Map<CycleKind, number>()
    // Cycle kinds whose search ran out of budget. Later passes add edges and would cost even more, so they look only for short cycles.
    const lost = new Set<CycleKind>()
    for (const time of TIME_ORDER_MASKS) {
      for (const { kind, mask, first, antiDependencies } of CYCLE_KINDS) {
        if (MORE_SPECIFIC_CYCLE_KINDS[kind].some((other) => found.has(other))) continue
        const shorterThan = found.get(kind) ?? (lost.has(kind) ? SHORT_CYCLE_LENGTH : Infinity)
        if (shorterThan <= 2) continue
        for (const component of findStrongComponents(own, mask | time)) {
          const { edges, complete } = search.find(component, {
            mask: mask | time,
            first,
            antiDependencies,
            ...(time !== 0 && {
              time: (from, to) => findTimeOrder(members[from], members[to], time) !== undefined,
            }),
            shorterThan,
          })
          if (!edges && !complete && !found.has(kind)) lost.add(kind)
          if (!edges) continue
          const anomaly = reportCycle(kind, edges, own, members, explain)
          found.set(kind, anomaly.transactions.length)
          anomalies.push(anomaly)
          break
        }
      }
    }
  }
  return anomalies
}

function reportCycle(
  kind: CycleKind,
  edges: readonly number[],
  graph: DependencyGraph,
  transactions: readonly Transaction[],
  explain: EdgeExplainer,
): Anomaly {
  const cycle = toCycleDependencies(edges, graph, transactions, explain)
  const has = (time: Dependency['kind']) => cycle.some((dependency) => dependency.kind === time)
  return createCycleAnomaly(
    `${kind}${has('realtime') ? '-realtime' : has('process') ? '-process' : ''}`,
    cycle,
  )
}

/** Creates the anomaly report for a cycle of transaction dependencies, with a description of each edge. */
export function createCycleAnomaly(kind: CycleAnomaly, cycle: readonly Dependency[]): Anomaly {
  const description = `${kind}: ${describeCycle(cycle)}: no order of these transactions is possible`
  return { kind, transactions: cycle.map(({ from }) => from), cycle, description }
}

/** Formats a dependency cycle as "T1 precedes T2, because …; T2 precedes T1, because …". */
export function describeCycle(cycle: readonly Dependency[]): string {
  return cycle
    .map(({ from, to, reason }) => `T${from.operation.id} precedes T${to.operation.id}, because ${reason}`)
    .join('; ')
}

/**
 * Converts a cycle to dependencies between transactions. If the last edge does not lead back to the first transaction, process or real-time order
 * closes the cycle.
 */
export function toCycleDependencies(
  edges: readonly number[],
  graph: DependencyGraph,
  transactions: readonly Transaction[],
  explain: EdgeExplainer,
): Dependency[] {
  const origin = findEdgeSource(edges[0], graph)
  const ends = graph.target[edges[edges.length - 1]]
  if (ends !== origin) {
    const from = transactions[ends]
    const to = transactions[origin]
    const time = createTimeDependency(findTimeOrder(from, to, PROCESS_EDGE | REALTIME_EDGE)!, from, to)
    return mergeTimeDependencies([...toPathDependencies(edges, to, graph, transactions, explain), time])
  }
  // Rotates the cycle to start at a transaction. Starting at a helper vertex would split the dependency that passes through it.
  const begin = edges.findIndex(
    (_, i) => graph.target[edges[(i + edges.length - 1) % edges.length]] < graph.transactions,
  )
  const turned = [...edges.slice(begin), ...edges.slice(0, begin)]
  const home = transactions[graph.target[turned[turned.length - 1]]]
  return mergeTimeDependencies(toPathDependencies(turned, home, graph, transactions, explain))
}

/** Converts a path of graph edges to dependencies between transactions. Edges joined by helper vertices become one dependency. */
export function toPathDependencies(
  edges: readonly number[],
  home: Transaction,
  graph: DependencyGraph,
  transactions: readonly Transaction[],
  explain: EdgeExplainer,
): Dependency[] {
  const result: Dependency[] = []
  let from = home
  let first = -1
  for (const edge of edges) {
    if (first === -1) first = edge
    if (graph.target[edge] >= graph.transactions) continue
    const to = transactions[graph.target[edge]]
    result.push(toDependency(graph.kind[first], from, to, graph.label[first], explain))
    from = to
    first = -1
  }
  return mergeTimeDependencies(result)
}

/** Converts a numerically encoded graph edge to a `Dependency`, with a readable reason why `from` precedes `to`. */
export function toDependency(
  edgeKind: number,
  from: Transaction,
  to: Transaction,
  label: number,
  explain: EdgeExplainer,
): Dependency {
  const kind = getEdgeKindName(edgeKind)
  return kind === 'process' || kind === 'realtime'
    ? createTimeDependency(kind, from, to)
    : { kind, from, to, ...explain(kind, from, to, label) }
}

/** Merges consecutive process-order dependencies, and consecutive real-time dependencies. */
export function mergeTimeDependencies(dependencies: readonly Dependency[]): Dependency[] {
  const result: Dependency[] = []
  for (const dependency of dependencies) {
    const last = result.at(-1)
    if (last?.kind !== dependency.kind || dependency.evidence) result.push(dependency)
    else result.splice(-1, 1, createTimeDependency(last.kind, last.from, dependency.to))
  }
  return result
}

function findEdgeSource(edge: number, { start }: DependencyGraph): number {
  let low = 0
  let high = start.length - 1
  while (high - low > 1) {
    const middle = (low + high) >> 1
    if (start[middle] <= edge) low = middle
    else high = middle
  }
  return low
}

function getEdgeKindName(kind: number): Dependency['kind'] {
  if (kind === PROCESS_EDGE) return 'process'
  if (kind === REALTIME_EDGE) return 'realtime'
  return kind === WW_EDGE || kind === WW_IF_COMMITTED ? 'ww' : kind === WR_EDGE ? 'wr' : 'rw'
}
