import {
  type DependencyGraph,
  RW_EDGE,
  hasTakenEffect,
  sortTopologically,
  WW_EDGE,
} from './dependency-graph.js'
import { findPredecessors, type Predecessors } from './predecessors.js'
import type { Transaction } from './transaction.js'
import type { VersionsOfKey } from './version-index.js'

/** A dependency between two transactions that no read shows directly, but that follows from other dependencies. */
export interface InferredOrder {
  /** `WW_EDGE`: transaction `from` wrote the key before transaction `to`. `RW_EDGE`: `to` overwrote the value that `from` read. */
  readonly kind: number
  readonly key: VersionsOfKey
  readonly from: number
  readonly to: number
  /**
   * The third transaction, which justifies the inferred edge. For `WW_EDGE`, it came after `from` but read the value of `to`. For
   * `RW_EDGE`, it wrote the value that `from` read.
   */
  readonly witness: number
  /** The number of edges inferred in earlier rounds. The explanation of this edge may use only those, so that it is not circular. */
  readonly restsOn: number
}

/** A dependency graph, extended with all version orders that follow from it. */
export interface InferredGraph {
  readonly graph: DependencyGraph
  /** The reasons for the inferred edges. The graph edge for `inferred[i]` has the label `keys.length + i`. */
  readonly inferred: readonly InferredOrder[]
}

const MAX_INFERENCE_ROUNDS = 8

/** For one key, each transaction that committed a write to it, and the transactions that read that write. */
interface RegisterAccesses {
  readonly of: VersionsOfKey
  readonly versions: readonly { writer: number; readers: readonly number[] }[]
}

/**
 * Infers the version order. It assumes that later transactions see no older versions. If the writer of a version precedes a reader,
 * that version is not newer than the one that was read. And a transaction that read a version precedes the writers of all newer ones. The
 * results may determine further orders, so the inference is repeated until there are no new ones. `mask` contains the dependencies that
 * order transactions. These must be the ones that the isolation level respects.
 */
export function inferVersions(
  base: DependencyGraph,
  mask: number,
  keys: readonly VersionsOfKey[],
  transactions: readonly Transaction[],
): InferredGraph {
  const registers = keys.map((key) => collectRegisterAccesses(key, base, transactions))
  const known = new Set<number>()
  const inferred: InferredOrder[] = []
  let graph = base
  for (let round = 0; ; round++) {
    const order = sortTopologically(graph, mask)
    if (order === undefined) return { graph, inferred }
    const before = findPredecessors(graph, mask, order)
    if (before === undefined) return { graph, inferred }
    const restsOn = inferred.length
    let added = 0
    const extended = graph.copy()
    const infer = (
      register: RegisterAccesses,
      kind: number,
      from: number,
      to: number,
      witness: number,
    ): void => {
      const id = (from * transactions.length + to) * 2 + (kind === WW_EDGE ? 1 : 0)
      if (from === to || before.has(to, from) || known.has(id)) return
      known.add(id)
      extended.add(from, to, kind, keys.length + inferred.length)
      inferred.push({ kind, key: register.of, from, to, witness, restsOn })
      if ((kind & mask) !== 0) added++
    }
    for (const register of registers) {
      const sorted = register.versions.toSorted((a, b) => before.place(a.writer) - before.place(b.writer))
      sorted.forEach((version, i) => {
        const { writer, readers } = version
        // Whoever read a value that this write overwrites must precede this writer, so add those anti-dependencies.
        for (const older of findLatestVersionsBefore(writer, sorted, i, before))
          for (const reader of older.readers) infer(register, RW_EDGE, reader, writer, older.writer)
        // If another write precedes a reader of this version, that write must be the older one. Otherwise the reader would have seen it.
        for (const reader of readers) {
          for (const other of findLatestVersionsBefore(reader, sorted, sorted.length, before)) {
            if (other.writer !== writer && !before.has(other.writer, writer))
              infer(register, WW_EDGE, other.writer, writer, reader)
          }
        }
      })
    }
    if (inferred.length > restsOn) {
      extended.seal()
      graph = extended
    }
    if (added === 0 || round === MAX_INFERENCE_ROUNDS) return { graph, inferred }
  }
}

/**
 * Returns the newest versions of a key whose writers precede `transaction` in the dependency graph. There are several if their writers
 * are unordered. Only the first `end` versions of `sorted` are considered.
 */
function findLatestVersionsBefore(
  transaction: number,
  sorted: RegisterAccesses['versions'],
  end: number,
  before: Predecessors,
): RegisterAccesses['versions'][number][] {
  const latest: RegisterAccesses['versions'][number][] = []
  for (let i = end - 1; i >= 0; i--) {
    const { writer } = sorted[i]
    if (!before.has(transaction, writer) || latest.some((later) => before.has(later.writer, writer))) continue
    latest.push(sorted[i])
  }
  return latest
}

function collectRegisterAccesses(
  of: VersionsOfKey,
  graph: DependencyGraph,
  transactions: readonly Transaction[],
): RegisterAccesses {
  const versions = [...of.versions.values()].flatMap(({ writer, readers, intermediate }) =>
    writer === undefined || intermediate || !hasTakenEffect(graph, transactions[writer])
      ? []
      : [{ writer, readers }],
  )
  return { of, versions }
}
