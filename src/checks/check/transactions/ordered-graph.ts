/** The edges at each vertex in one direction, as linked lists with the newest edge first. */
class Adjacency {
  readonly first: Int32Array
  readonly next: number[] = []
  /** For each edge, the vertex at its far end: the target in the forward adjacency lists, and the source in the backward ones. */
  readonly end: number[] = []

  constructor(vertices: number) {
    this.first = new Int32Array(vertices).fill(-1)
  }

  push(from: number, to: number): void {
    this.next.push(this.first[from])
    this.first[from] = this.end.push(to) - 1
  }
}

/**
 * A graph that keeps its vertices in a topological order while edges are added and removed. An edge against the order moves only vertices
 * between its ends (Marchetti-Spaccamela, Nanni and Rohnert 1996). Edges are numbered from 0, in the order of their addition.
 */
export class OrderedGraph {
  /** The vertices in topological order. */
  readonly order: Int32Array
  /** Each vertex's index in the topological order. */
  readonly place: Int32Array
  /** The number of edges and vertices visited to maintain the topological order. It counts toward the caller's search budget. */
  steps = 0
  private readonly forward: Adjacency
  private readonly backward: Adjacency
  private readonly visited: Int32Array
  private readonly reachedBy: Int32Array
  private walks = 0

  /** @param moved - called after a reordering, with the first index that changed */
  constructor(
    vertices: number,
    private readonly moved: (place: number) => void,
  ) {
    this.order = new Int32Array(vertices)
    this.place = new Int32Array(vertices).fill(-1)
    this.forward = new Adjacency(vertices)
    this.backward = new Adjacency(vertices)
    this.visited = new Int32Array(vertices)
    this.reachedBy = new Int32Array(vertices)
  }

  get edges(): number {
    return this.forward.end.length
  }

  originOf(edge: number): number {
    return this.backward.end[edge]
  }

  /** Adds an edge without updating the topological order. Use it to build the graph before the first {@link sort}. */
  connect(from: number, to: number): void {
    this.forward.push(from, to)
    this.backward.push(to, from)
  }

  /**
   * Computes the initial topological order: the preferred vertices in turn, each after its predecessors, and then all others.
   *
   * @returns the edges of a cycle, if there is one
   */
  sort(preferred: readonly number[]): number[] | undefined {
    const { order, place, visited } = this
    const { next, end } = this.backward
    const cursor = this.backward.first.slice()
    const walk = ++this.walks
    let placed = 0
    for (const root of [...preferred, ...order.keys()]) {
      if (visited[root] === walk) continue
      visited[root] = walk
      for (const path = [root]; path.length > 0;) {
        const v = path[path.length - 1]
        const edge = cursor[v]
        if (edge === -1) {
          order[(place[v] = placed++)] = path.pop()!
          continue
        }
        cursor[v] = next[edge]
        if (visited[end[edge]] !== walk) {
          visited[end[edge]] = walk
          path.push(end[edge])
        } else if (place[end[edge]] === -1) {
          this.reach(this.forward, v, -1, order.length)
          return this.cycleOf(edge)
        }
      }
    }
    return undefined
  }

  /**
   * Adds an edge and repairs the topological order. {@link sort} must have been called before.
   *
   * @returns the edges of a shortest cycle that it closes. The edge must then be removed.
   */
  add(from: number, to: number): number[] | undefined {
    this.connect(from, to)
    const low = this.place[to]
    const high = this.place[from]
    if (high < low) return undefined
    const later = this.reach(this.forward, to, low, high)
    if (this.visited[from] === this.walks) return this.cycleOf(this.edges - 1)
    const earlier = this.reach(this.backward, from, low, high)
    // Either the ancestors of `from` move to the front, or the descendants of `to` to the back. Moving fewer vertices disturbs the order
    // less.
    const [walk, front] = earlier <= later ? [this.walks, true] : [this.walks - 1, false]
    const between = this.order.slice(low, high + 1)
    let at = low
    for (const isMoving of [front, !front])
      for (const v of between)
        if ((this.visited[v] === walk) === isMoving) this.order[(this.place[v] = at++)] = v
    this.steps += between.length
    this.moved(low)
    return undefined
  }

  /** Removes the newest edges, until `edges` remain. The order stays valid. */
  truncate(edges: number): void {
    const { forward, backward } = this
    while (this.edges > edges) {
      forward.first[backward.end.pop()!] = forward.next.pop()!
      backward.first[forward.end.pop()!] = backward.next.pop()!
    }
  }

  /** Marks the vertices that a breadth-first search reaches between the indexes `low` and `high`, and returns their number. */
  private reach({ first, next, end }: Adjacency, start: number, low: number, high: number): number {
    const { place, visited, reachedBy } = this
    const walk = ++this.walks
    visited[start] = walk
    const queue = [start]
    for (const v of queue) {
      for (let edge = first[v]; edge !== -1; edge = next[edge]) {
        const w = end[edge]
        this.steps++
        if (visited[w] === walk || place[w] < low || place[w] > high) continue
        visited[w] = walk
        reachedBy[w] = edge
        queue.push(w)
      }
    }
    return queue.length
  }

  /** Returns the cycle that the edge `closing` completes: that edge, then the path back to its source from the last breadth-first search. */
  private cycleOf(closing: number): number[] {
    const from = this.originOf(closing)
    const to = this.forward.end[closing]
    const path: number[] = []
    for (let v = from; v !== to; v = this.originOf(this.reachedBy[v])) path.push(this.reachedBy[v])
    return [closing, ...path.reverse()]
  }
}
