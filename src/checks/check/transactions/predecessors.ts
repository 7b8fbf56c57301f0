import { PROCESS_EDGE, type DependencyGraph } from './dependency-graph.js'

/** The size limit of the transaction reachability table, in 32-bit words: 0.5 GB. */
const MAX_STORED_WORDS = 2 ** 27

/**
 * The transitive closure of a dependency graph: which transactions precede each transaction.
 *
 * To save memory, the transactions are split into chains, in which each precedes the next. A transaction then stores only its latest
 * predecessor in each chain. With process-order edges there are about as many chains as processes. If there are too many chains, each
 * transaction stores a bit set of its predecessors instead.
 */
export interface Predecessors {
  /** Returns a transaction's index in a topological order of the dependency graph. */
  place(transaction: number): number
  /** Returns whether a path of dependencies leads from the transaction `other` to `transaction`. */
  has(transaction: number, other: number): boolean
}

/**
 * Finds the predecessors of all transactions by the dependencies in `mask`.
 *
 * @param order all vertices, each after its predecessors
 * @returns `undefined` if there are too many transactions
 */
export function findPredecessors(
  graph: DependencyGraph,
  mask: number,
  order: Int32Array,
): Predecessors | undefined {
  const { transactions } = graph
  const places = getTopologicalIndexes(graph, order)
  const chains = splitIntoChains(graph, mask, order)
  const counts = chains.count
  const bits = Math.ceil(transactions / 32)
  if (Math.min(counts, bits) * transactions > MAX_STORED_WORDS) return undefined
  if (counts < bits) {
    const rows = computePredecessorRows(graph, mask, order, counts, {
      merge(row, from) {
        for (let c = 0; c < counts; c++) if (from[c] > row[c]) row[c] = from[c]
      },
      add: (row, transaction) => (row[chains.of[transaction]] = chains.position[transaction]),
    })
    return {
      place: (transaction) => places[transaction],
      has: (transaction, other) => rows[transaction * counts + chains.of[other]] >= chains.position[other],
    }
  }
  const rows = computePredecessorRows(graph, mask, order, bits, {
    merge(row, from, place) {
      for (let w = 0; w <= place >> 5; w++) row[w] |= from[w]
    },
    add: (row, transaction) => (row[places[transaction] >> 5] |= 1 << (places[transaction] & 31)),
  })
  return {
    place: (transaction) => places[transaction],
    has(transaction, other) {
      const at = places[other]
      return (rows[transaction * bits + (at >> 5)] & (1 << (at & 31))) !== 0
    },
  }
}

function getTopologicalIndexes({ transactions }: DependencyGraph, order: Int32Array): Int32Array {
  const places = new Int32Array(transactions)
  let place = 0
  for (const v of order) if (v < transactions) places[v] = place++
  return places
}

interface TransactionChains {
  readonly count: number
  /** For each transaction, the index of its chain (a path in the dependency graph). `position` is its place in that chain, from 1. */
  readonly of: Int32Array
  readonly position: Int32Array
}

/**
 * Covers the dependency graph with disjoint paths ("chains"). If `mask` includes process order, the chains follow it. Otherwise each
 * transaction's chain continues with its first successor that is not in a chain yet.
 */
function splitIntoChains(
  { transactions, start, target, kind }: DependencyGraph,
  mask: number,
  order: Int32Array,
): TransactionChains {
  const of = new Int32Array(transactions).fill(-1)
  const position = new Int32Array(transactions)
  const linking = (mask & PROCESS_EDGE) === 0 ? mask : PROCESS_EDGE
  let count = 0
  for (const v of order) {
    if (v >= transactions) continue
    if (of[v] === -1) {
      of[v] = count++
      position[v] = 1
    }
    for (let e = start[v]; e < start[v + 1]; e++) {
      const next = target[e]
      if ((kind[e] & linking) === 0 || next >= transactions || of[next] !== -1) continue
      of[next] = of[v]
      position[next] = position[v] + 1
      break
    }
  }
  return { count, of, position }
}

interface PredecessorRowEncoding {
  /** Adds the predecessor set `from` to the set `row`. No transaction in `from` has a topological index above `place`. */
  readonly merge: (row: Uint32Array, from: Uint32Array, place: number) => void
  readonly add: (row: Uint32Array, transaction: number) => void
}

/** Computes each transaction's set of transitive predecessors, encoded as a row of `width` words, in topological order. */
function computePredecessorRows(
  { transactions, vertices, start, target, kind }: DependencyGraph,
  mask: number,
  order: Int32Array,
  width: number,
  { merge, add }: PredecessorRowEncoding,
): Uint32Array {
  const rows = new Uint32Array(width * transactions)
  // A helper vertex's predecessor set is needed only until it is passed on to its successors, so these buffers are reused.
  const auxiliary = new Map<number, Uint32Array>()
  const spare: Uint32Array[] = []
  const rowOf = (v: number): Uint32Array => {
    if (v < transactions) return rows.subarray(v * width, (v + 1) * width)
    let row = auxiliary.get(v)
    if (!row) auxiliary.set(v, (row = spare.pop()?.fill(0) ?? new Uint32Array(width)))
    return row
  }
  let place = 0
  for (let i = 0; i < vertices; i++) {
    const v = order[i]
    const own = rowOf(v)
    if (v < transactions) place++
    for (let e = start[v]; e < start[v + 1]; e++) {
      if ((kind[e] & mask) === 0) continue
      const row = rowOf(target[e])
      merge(row, own, Math.min(place, transactions - 1))
      if (v < transactions) add(row, v)
    }
    if (v < transactions) continue
    spare.push(own)
    auxiliary.delete(v)
  }
  return rows
}
