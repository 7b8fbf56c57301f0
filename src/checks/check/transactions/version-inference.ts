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

/** An order of two versions that follows from other orders. */
export interface InferredOrder {
  /** `WW_EDGE`: the version of `from` came first. `RW_EDGE`: `to` overwrote the version that `from` read. */
  readonly kind: number
  readonly key: VersionsOfKey
  readonly from: number
  readonly to: number
  /**
   * `WW_EDGE`: the transaction that read the version of `to` after that of `from` had been written. `RW_EDGE`: the writer of the version that was
   * read.
   */
  readonly witness: number
  /** The number of orders inferred before this one. It can depend only on these. */
  readonly restsOn: number
}

/** A dependency graph, extended with all version orders that follow from it. */
export interface InferredGraph {
  readonly graph: DependencyGraph
  /** The inferred orders. Edge labels beyond those of the keys refer to this list. */
  readonly inferred: readonly InferredOrder[]
}

const MAX_INFERENCE_ROUNDS = 8

/** The transactions that wrote the final versions at one key, and their readers. */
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
        // The readers of the immediately preceding versions come before this version's writer.
        for (const older of findLatestVersionsBefore(writer, sorted, i, before))
          for (const reader of older.readers) infer(register, RW_EDGE, reader, writer, older.writer)
        // The latest versions written before a read are not newer than the version that was read.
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
 * Returns the latest versions, among the first `end`, whose writers precede a transaction.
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
