import { type ConsistencyLevel, isAtLeastLevel } from './anomaly.js'
import {
  type DependencyGraph,
  AUXILIARY_EDGE,
  RW_EDGE,
  hasTakenEffect,
  WR_EDGE,
  WW_EDGE,
} from './dependency-graph.js'
import { OrderedGraph } from './ordered-graph.js'
import { getTimeOrderMask } from './time-order.js'
import type { Transaction } from './transaction.js'
import {
  type KeyVersion,
  type DependencyEdge,
  createVersionEdge,
  VersionHistory,
  type VersionPair,
} from './version-history.js'

/** The base budget of the search for a valid write order; `STEPS_PER_TRANSACTION` adds to it. A step visits one vertex or one edge. */
const MAX_STEPS = 5_000_000
const STEPS_PER_TRANSACTION = 500

/** The versions of all keys, and the part of their order that the history shows. */
export interface KnownVersions {
  /** The finished graph of the dependencies that hold in every write order, including process order and real-time order. */
  readonly graph: DependencyGraph
  readonly transactions: readonly Transaction[]
  /** Whether keys contain lists or registers. */
  readonly lists: boolean
  /** The initial version of each key, and the versions of the transactions that took effect. */
  readonly versions: readonly KeyVersion[]
}

/**
 * A proof that an isolation level is violated, given the write orders assumed in `uses`. It is either a dependency cycle, or a case
 * split on the order of two more writes, with a proof for each case.
 */
export type Refutation = { readonly uses: ReadonlySet<VersionPair> } & (
  | { readonly cycle: readonly DependencyEdge[] }
  | { readonly cases: readonly [RefutedOrder, RefutedOrder] }
)

interface RefutedOrder {
  readonly assumed: VersionPair
  readonly refutation: Refutation
}

/** A commit order that satisfies the isolation level, a proof that there is none, or the number of steps after which the search gave up. */
export type VersionSearchResult =
  | { readonly order: readonly number[] }
  | { readonly refutation: Refutation }
  | { readonly steps: number }

interface AssumedOrder {
  readonly order: VersionPair
  /** The graph's edge count before this assumption, for backtracking. */
  readonly edges: number
  /** The reverse order of the two writes and the proof that it fails, if the search has already ruled it out. */
  readonly opposite: RefutedOrder | undefined
}

/**
 * Searches for an order of each key's writes that satisfies an isolation level, `read-atomic` or stronger. The history must satisfy
 * `read-committed`, and have no anomaly within a transaction. The problem is NP-complete for most levels (Biswas and Enea, OOPSLA 2019).
 *
 * The search runs the transactions in an order that respects the known dependencies, at first close to the order of their completions. If
 * one breaks the level, it assumes an order of the two versions concerned, and adds the edges that follow. If these close a cycle, it
 * reverses the latest assumption on which the cycle rests.
 */
export function searchVersions(known: KnownVersions, level: ConsistencyLevel): VersionSearchResult {
  return new VersionSearch(known, level).run()
}

class VersionSearch {
  /**
   * Which writes the isolation level requires a transaction to see: all before its `commit` (repeatable read and above), all before its
   * `begin` (snapshot isolation), those of its transitive `dependencies` (consistent view), or all writes of the `writers` that it read
   * from (read atomic).
   */
  private readonly view: 'commit' | 'begin' | 'dependencies' | 'writers'
  /** Under snapshot isolation, transaction t has two vertices: t for its commit, and `t + begin` for its start. Otherwise this is 0. */
  private readonly begin: number
  private readonly ordered: OrderedGraph
  private readonly history: VersionHistory
  /** Maps the search graph's initial edges to their indexes in `known.graph`; -1 for the edge from a transaction's start to its commit. */
  private readonly knownEdges: number[] = []
  /** The dependency edges that follow from the search's current guesses about the order of writes. Backtracking removes them. */
  private readonly assumedEdges: DependencyEdge[] = []
  private readonly assumptions: AssumedOrder[] = []
  private readonly assumed = new Map<KeyVersion, Map<KeyVersion, VersionPair>>()
  /** The index, in the topological order, of the next vertex to check against the isolation level. */
  private cursor = 0
  private steps = 0

  constructor(
    private readonly known: KnownVersions,
    private readonly level: ConsistencyLevel,
  ) {
    const { graph, versions } = known
    if (isAtLeastLevel(level, 'repeatable-read')) this.view = 'commit'
    else if (isAtLeastLevel(level, 'snapshot-isolation')) this.view = 'begin'
    else this.view = level === 'consistent-view' ? 'dependencies' : 'writers'
    this.begin = this.view === 'begin' ? graph.vertices : 0
    this.history = new VersionHistory(versions, graph.transactions)
    const vertices = graph.vertices + (this.view === 'begin' ? graph.transactions : 0)
    this.ordered = new OrderedGraph(vertices, (place) => this.rewind(place))
  }

  run(): VersionSearchResult {
    const { graph, transactions } = this.known
    const { ordered, history } = this
    // `read-atomic` needs no step limit: each write order that the search assumes is forced, so it never has to try an alternative.
    const most = this.view === 'writers' ? Infinity : MAX_STEPS + STEPS_PER_TRANSACTION * transactions.length
    let refutation = this.sort()
    while (refutation ? this.assumptions.length > 0 : this.cursor < ordered.order.length) {
      if (++this.steps + ordered.steps + history.steps > most) return { steps: most }
      refutation = refutation ? this.backtrack(refutation) : this.advance()
    }
    if (refutation) return { refutation }
    return {
      order: [...ordered.order].filter(
        (v) => v < graph.transactions && hasTakenEffect(graph, transactions[v]),
      ),
    }
  }

  /** Whether a transaction must precede those that overwrote what it read. False for isolation levels below snapshot isolation. */
  private get ordersReaders(): boolean {
    return this.view === 'commit' || this.view === 'begin'
  }

  /**
   * Adds the dependencies that the history shows, and sorts the transactions topologically. Returns a proof of violation if they form a
   * cycle.
   */
  private sort(): Refutation | undefined {
    const { graph, transactions } = this.known
    const mask =
      WW_EDGE | WR_EDGE | (this.ordersReaders ? RW_EDGE | AUXILIARY_EDGE : 0) | getTimeOrderMask(this.level)
    for (let v = 0; v < graph.vertices; v++) {
      for (let e = graph.start[v]; e < graph.start[v + 1]; e++) {
        if ((graph.kind[e] & mask) === 0) continue
        this.ordered.connect(this.origin(graph.kind[e], v), this.target(graph.kind[e], graph.target[e]))
        this.knownEdges.push(e)
      }
    }
    for (let v = 0; this.view === 'begin' && v < graph.transactions; v++) {
      this.ordered.connect(v + this.begin, v)
      this.knownEdges.push(-1)
    }
    const committed = transactions.filter(({ status }) => status === 'committed').map(({ index }) => index)
    const cycle = this.ordered.sort(committed.sort((a, b) => this.completed(a) - this.completed(b) || a - b))
    return cycle && this.refutationOf(cycle)
  }

  /**
   * Returns the source vertex for a dependency of transaction `from`. Under snapshot isolation, each transaction has a start vertex and a
   * commit vertex. Anti-dependencies lead from a start to a commit, and all other edges from a commit to a start.
   */
  private origin(kind: number, from: number): number {
    return kind === RW_EDGE ? from + this.begin : from
  }

  private target(kind: number, to: number): number {
    return (kind & (RW_EDGE | AUXILIARY_EDGE)) !== 0 || to >= this.known.graph.transactions
      ? to
      : to + this.begin
  }

  /** Checks the next transaction of the candidate order. If it violates the isolation level, guesses an order of two writes to fix that. */
  private advance(): Refutation | undefined {
    const { history, cursor, begin } = this
    const { order, place } = this.ordered
    const v = order[cursor]
    const commits = v < this.known.graph.transactions
    if (this.ordersReaders && (begin === 0 ? commits : v >= begin)) {
      const stale = history.staleRead(v - begin)
      if (stale) return this.assume(this.likelyOrder(v - begin, stale))
    }
    if (commits && this.view === 'begin') {
      const overlap = history.overwritten(v, (writer) => place[writer] > place[v + begin])
      if (overlap) return this.assume(overlap)
    }
    if (commits) history.install(v, cursor)
    this.cursor++
    if (!commits || this.ordersReaders) return undefined
    const cycle =
      this.view === 'writers'
        ? history.fracturedRead(v, this.known.lists)
        : history.singleAntiDependency(v, place)
    if (!cycle) return undefined
    this.rewind(cursor)
    return this.avoid(cycle)
  }

  /** Guesses from real time how to fix a stale read in the candidate order: move the reader before the overwrite, or swap the two writes. */
  private likelyOrder(
    reader: number,
    { read, next, latest }: Record<'read' | 'next' | 'latest', KeyVersion>,
  ): VersionPair {
    const precedes = ({ writer }: KeyVersion, other: number): boolean =>
      this.completed(writer!) < this.known.transactions[other].operation.invoked
    if (precedes(read, next.writer!)) return [read, next]
    return precedes(latest, reader) && !precedes(read, latest.writer!) ? [latest, read] : [read, latest]
  }

  private completed(transaction: number): number {
    const { status, operation } = this.known.transactions[transaction]
    return status === 'committed' ? (operation.completed ?? operation.invoked) : Infinity
  }

  /**
   * Breaks a dependency cycle by swapping two writes. If earlier guesses fix all its write orders, returns the cycle as proof that they
   * fail.
   */
  private avoid(links: readonly DependencyEdge[]): Refutation | undefined {
    const cycle = links.map((link) => {
      const order = link.order && this.assumed.get(link.order[0])?.get(link.order[1])
      return order ? { ...link, order } : link
    })
    const open = cycle.filter((link, i) => link.order && link === links[i])
    if (open.length === 0) return createRefutation(cycle)
    const order = open[0].order!
    return this.assume(
      reversePair(order),
      open.length === 1 ? { assumed: order, refutation: createRefutation(cycle) } : undefined,
    )
  }

  /** Guesses the order of two writes, and adds the edges that follow. If they close a cycle, returns it as proof that the guesses fail. */
  private assume(order: VersionPair, opposite?: RefutedOrder): Refutation | undefined {
    const [older, newer] = order
    this.assumptions.push({ order, edges: this.ordered.edges, opposite })
    this.assumed.set(older, (this.assumed.get(older) ?? new Map<KeyVersion, VersionPair>()).set(newer, order))
    const readers = this.ordersReaders ? older.readers.filter((reader) => reader !== newer.writer) : []
    this.steps += readers.length
    for (const link of [
      createVersionEdge(WW_EDGE, older.writer!, order),
      ...readers.map((reader) => createVersionEdge(RW_EDGE, reader, order)),
    ]) {
      this.assumedEdges.push(link)
      const cycle = this.ordered.add(this.origin(link.kind, link.from), this.target(link.kind, link.to))
      if (cycle) return this.refutationOf(cycle)
    }
    return undefined
  }

  /**
   * Undoes the latest guess about a write order. If the contradiction `refutation` depended on that guess, tries the reverse order.
   * Returns the contradiction that is still unresolved, if any.
   */
  private backtrack(refutation: Refutation): Refutation | undefined {
    const { order, edges, opposite } = this.assumptions.pop()!
    this.ordered.truncate(edges)
    this.assumedEdges.length = edges - this.knownEdges.length
    this.assumed.get(order[0])!.delete(order[1])
    if (!refutation.uses.has(order)) return refutation
    const refuted = { assumed: order, refutation }
    if (!opposite) return this.assume(reversePair(order), refuted)
    const uses = new Set([...opposite.refutation.uses, ...refutation.uses])
    this.steps += uses.size
    uses.delete(order)
    uses.delete(opposite.assumed)
    return { uses, cases: [opposite, refuted] }
  }

  private rewind(place: number): void {
    this.cursor = Math.min(this.cursor, place)
    this.history.rewind(place)
  }

  private refutationOf(edges: readonly number[]): Refutation {
    const { kind, label, target } = this.known.graph
    const cycle = edges.flatMap((edge): DependencyEdge[] => {
      if (edge >= this.knownEdges.length) return [this.assumedEdges[edge - this.knownEdges.length]]
      const e = this.knownEdges[edge]
      if (e === -1) return []
      const from = this.ordered.originOf(edge) - (kind[e] === RW_EDGE ? this.begin : 0)
      return [{ kind: kind[e], from, to: target[e], label: label[e] }]
    })
    return createRefutation(cycle)
  }
}

function createRefutation(cycle: readonly DependencyEdge[]): Refutation {
  return { cycle, uses: new Set(cycle.flatMap(({ order }) => (order ? [order] : []))) }
}

function reversePair([older, newer]: VersionPair): VersionPair {
  return [newer, older]
}
