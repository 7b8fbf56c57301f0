import {
  AUXILIARY_EDGE,
  PROCESS_EDGE,
  REALTIME_EDGE,
  RW_EDGE,
  type DependencyGraph,
} from './dependency-graph.js'

/** The kind of dependency cycle to search for, such as "exactly one anti-dependency" for the anomaly G-single. */
export interface CycleShape {
  /** A bit mask of the dependency kinds that the cycle may use, such as `WW_EDGE | WR_EDGE`. */
  readonly mask: number
  /** The edge kinds of which the cycle must contain at least one. */
  readonly first: number
  /** The number of anti-dependencies: exactly one; at least two, none of them adjacent; or any number. */
  readonly antiDependencies: 'first-only' | 'nonadjacent' | 'any'
  /** Returns whether one transaction precedes another in process or real-time order, which may close the cycle. */
  readonly time?: (from: number, to: number) => boolean
  /** The exclusive upper limit for the number of transactions in the cycle. Default: none. */
  readonly shorterThan?: number
}

/** The result of a search for a cycle. */
export interface FoundCycle {
  /**
   * The indexes of the cycle's edges, in order; absent if no cycle was found. If the last edge does not lead back to the first vertex, an
   * implicit process-order or real-time edge closes the cycle.
   */
  readonly edges?: readonly number[]
  /** If no cycle was found: whether there certainly is none. */
  readonly complete: boolean
}

/** The cycle length limits for iterative deepening. They increase, so that the first cycle found is one of the shortest. */
const CYCLE_LENGTH_LIMITS = [2, 3, 4, 5, 6, 8, 12, 20, Infinity]
/** The maximum number of edges that a search checks in one component, first for a shortest cycle, and then for any cycle. */
const MAX_EDGE_VISITS = 2_000_000

/**
 * Finds short cycles in a transaction dependency graph by breadth-first search. Only transactions count toward the length, not helper
 * vertices. A search state (`place`) is `vertex * 8` plus three bits about the path so far: one for whether its last dependency was an
 * anti-dependency, and two that count its edges of the required kind, up to 2.
 */
export class CycleSearch {
  private readonly inside: Int32Array
  private readonly parentEdge: Int32Array
  private readonly parentVertex: Int32Array
  private readonly visited: Int32Array
  private components = 0
  private walks = 0
  private looks = 0
  private discarded = false
  private truncated = false

  constructor(private readonly graph: DependencyGraph) {
    this.inside = new Int32Array(graph.vertices)
    this.parentEdge = new Int32Array(graph.vertices * 8)
    this.parentVertex = new Int32Array(graph.vertices * 8)
    this.visited = new Int32Array(graph.vertices * 8)
  }

  /** Returns a shortest cycle with the edge kinds that `shape` requires in a strongly connected component, unless the budget runs out. */
  find(component: readonly number[], shape: CycleShape): FoundCycle {
    this.components++
    for (const v of component) this.inside[v] = this.components
    if (shape.time) {
      // First tries data dependencies closed by a single time edge. A cycle never needs two real-time edges: if A precedes B and C precedes D
      // in real time, then A precedes D or C precedes B, which gives a shorter cycle.
      const homes = component.filter((v) => v < this.graph.transactions).map((home) => ({ home, first: -1 }))
      const { edges } = this.shortest(homes, { ...shape, mask: shape.mask & ~(PROCESS_EDGE | REALTIME_EDGE) })
      if (edges) return { edges, complete: true }
    }
    return this.shortest(this.firstEdges(component, shape.first), shape)
  }

  private firstEdges(component: readonly number[], kinds: number): PathStart[] {
    const { start, kind, target } = this.graph
    const starts: PathStart[] = []
    for (const home of component)
      for (let first = start[home]; first < start[home + 1]; first++)
        if ((kind[first] & kinds) !== 0 && this.inside[target[first]] === this.components)
          starts.push({ home, first })
    return starts
  }

  private shortest(starts: readonly PathStart[], shape: CycleShape): FoundCycle {
    this.looks = 0
    this.discarded = false
    const longest = (shape.shorterThan ?? Infinity) - 1
    for (let round = 0; round < CYCLE_LENGTH_LIMITS.length; round++) {
      this.truncated = false
      let best: number[] | undefined
      let limit = Math.min(CYCLE_LENGTH_LIMITS[round], longest)
      for (const { home, first } of starts) {
        const edges = this.walk(shape, home, first, limit)
        if (edges) {
          best = edges
          limit = this.lengthOf(edges, first === -1) - 1
          if (limit < 2) break
        }
        if (this.looks > MAX_EDGE_VISITS) break
      }
      if (best) return { edges: best, complete: true }
      if (CYCLE_LENGTH_LIMITS[round] >= longest && longest < Infinity) break
      if (this.looks > MAX_EDGE_VISITS) {
        if (CYCLE_LENGTH_LIMITS[round] === Infinity) return { complete: false }
        this.looks = 0
        round = CYCLE_LENGTH_LIMITS.length - 2
      } else if (!this.truncated) break
    }
    return { complete: !this.discarded }
  }

  /** Returns the number of transactions in a cycle. */
  private lengthOf(edges: readonly number[], closedByTime: boolean): number {
    const { target, transactions } = this.graph
    return edges.filter((e) => target[e] < transactions).length + (closedByTime ? 1 : 0)
  }

  /**
   * Returns a shortest cycle through the vertex `home` that begins with the edge `first`, by breadth-first search. If `first` is -1,
   * returns a path from `home` to a transaction that precedes it in process or real-time order.
   */
  private walk(shape: CycleShape, home: number, first: number, limit: number): number[] | undefined {
    const { start, target, kind, transactions } = this.graph
    const { mask, time } = shape
    const byTime = first === -1
    this.walks++
    const begin = byTime ? home * 8 : this.after(shape, 0, first)
    this.come(begin, first, -1)
    let ring = [begin]
    // `home` is the cycle's first transaction. Each breadth-first level (`ring`) adds one more.
    for (let length = byTime || target[first] >= transactions ? 1 : 2; ring.length > 0; length++) {
      const next: number[] = []
      // Helper vertices add nothing to a cycle's length, so they are appended to the current breadth-first level (`ring`) during this loop.
      for (let i = 0; i < ring.length; i++) {
        const current = ring[i]
        const v = current >> 3
        this.looks += start[v + 1] - start[v]
        for (let e = start[v]; e < start[v + 1]; e++) {
          const to = target[e]
          if ((kind[e] & mask) === 0 || this.inside[to] !== this.components) continue
          const successor = this.after(shape, current, e)
          if (successor === -1 || this.visited[successor] === this.walks) continue
          if (to < transactions && to !== home && length >= limit) {
            this.truncated = true
            continue
          }
          this.come(successor, e, current)
          const closes = byTime ? to < transactions && to !== home && time!(to, home) : to === home
          if (closes && this.isOfShape(shape, successor, byTime)) {
            const edges = this.trace(successor)
            // Accepts only simple cycles. A path that repeats a vertex is really two cycles, and neither need have the required edge kinds.
            if (new Set(edges.map((edge) => target[edge])).size === edges.length) return edges
            this.discarded = true
          } else if (to !== home) (to < transactions ? next : ring).push(successor)
        }
      }
      ring = next
    }
    return undefined
  }

  /**
   * Returns the search state (vertex and path flags) after following an edge; -1 if the wanted kind of cycle allows no anti-dependency
   * here.
   */
  private after({ first, antiDependencies }: CycleShape, current: number, edge: number): number {
    const { kind, target } = this.graph
    const nonadjacent = antiDependencies === 'nonadjacent'
    const counts = (kind[edge] & first) !== 0
    const lastRw = (current & 4) !== 0
    const seen = current & 3
    if (counts && ((nonadjacent && lastRw) || (antiDependencies === 'first-only' && seen === 1))) return -1
    const rwNow = nonadjacent && ((kind[edge] & AUXILIARY_EDGE) !== 0 ? lastRw : (kind[edge] & RW_EDGE) !== 0)
    const now = counts ? Math.min(seen + 1, nonadjacent ? 2 : 1) : seen
    return target[edge] * 8 + (rwNow ? 4 : 0) + now
  }

  private isOfShape({ antiDependencies }: CycleShape, successor: number, byTime: boolean): boolean {
    if (antiDependencies !== 'nonadjacent') return (successor & 3) === 1
    return (successor & 3) === 2 && (byTime || (successor & 4) === 0)
  }

  private come(place: number, edge: number, from: number): void {
    this.visited[place] = this.walks
    this.parentEdge[place] = edge
    this.parentVertex[place] = from
  }

  private trace(end: number): number[] {
    const edges: number[] = []
    for (let at = end; at !== -1; at = this.parentVertex[at])
      if (this.parentEdge[at] !== -1) edges.push(this.parentEdge[at])
    return edges.reverse()
  }
}

/** The start of a path: a vertex, and its first edge. If `first` is -1, any edge may be the first. */
interface PathStart {
  readonly home: number
  readonly first: number
}
