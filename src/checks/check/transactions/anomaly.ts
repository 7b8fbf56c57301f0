import type { Key, Transaction } from './transaction.js'

/** Cycles between transactions, with the names of Adya (1999) and Cerone and Gotsman (2018). @public */
export type CycleKind = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item'

/**
 * Suffixes: `-process` means that the cycle needs the order of a process's own transactions, and `-realtime` that it needs the order of
 * real time. @public
 */
export type CycleAnomaly = CycleKind | `${CycleKind}-process` | `${CycleKind}-realtime`

/** All anomalies that the transaction checkers can find. @public */
export type AnomalyKind =
  | CycleAnomaly
  | 'G1a'
  | 'G1b'
  | 'internal'
  | 'future-read'
  | 'dirty-update'
  | 'lost-update'
  | 'fractured-read'
  | 'write-conflict'
  | 'duplicate-elements'
  | 'incompatible-order'
  | 'cyclic-versions'
  | 'garbage-read'

/** A reason why one transaction precedes another. @public */
export interface Dependency {
  /**
   * `ww`: the second transaction overwrote the value of the first. `wr`: it read that value. `rw`: it overwrote the value that the first
   * had read. The others are process order and real-time order.
   */
  readonly kind: 'ww' | 'wr' | 'rw' | 'process' | 'realtime'
  readonly from: Transaction
  readonly to: Transaction
  readonly reason: string
  /** The key and the values that prove this dependency; absent for process order and real-time order. */
  readonly evidence?: Evidence
}

/** The evidence for a dependency at one key. @public */
export interface Evidence {
  readonly key: Key
  /** The value that the first transaction wrote (`ww`, `wr`) or read (`rw`). */
  readonly before: unknown
  /** The value that the second transaction wrote (`ww`, `rw`) or read (`wr`). */
  readonly after: unknown
  /**
   * For a write-write dependency between two appends: the transaction whose read of the list reveals their order. It saw the first element
   * before the second, or only the first.
   */
  readonly shownBy?: Transaction
  /**
   * The dependencies that determine the order of two versions of a register, if neither writer had read the other's version. `rw`: they
   * lead from the writer of `before` to the writer of `after`. `ww`: they lead from the writer of `before` to `shownBy`, which then read
   * `after`.
   */
  readonly order?: readonly Dependency[]
}

/**
 * Returns the distinct kinds of the anomalies. Adds `fractured-read` if one of them is a two-transaction cycle in which one transaction
 * saw only part of the other's writes.
 */
export function getAnomalyKinds(anomalies: readonly Anomaly[]): Set<AnomalyKind> {
  const kinds = new Set(anomalies.map(({ kind }) => kind))
  if (anomalies.some(isFracturedRead)) kinds.add('fractured-read')
  return kinds
}

/**
 * Returns whether a cycle anomaly is also a fractured read: one transaction saw only part of another's writes. If the anomaly has a
 * cycle for each possible write order, this must hold for every order that `read-committed` allows.
 */
export function isFracturedRead({ kind, cycle, cases }: Anomaly): boolean {
  if (kind !== 'G-single') return false
  const cycles = cases?.map((one) => one.cycle) ?? [cycle ?? []]
  return cycles.every((one) => {
    const kinds = one.map((dependency) => dependency.kind)
    // A write order derived from anti-dependencies or other inferred orders may not hold under `read-atomic`, so it proves nothing here.
    const steps = one.flatMap(({ evidence }) => evidence?.order ?? [])
    if (steps.some((step) => step.kind === 'rw' || step.evidence?.order)) return false
    return kinds.includes('rw') ? kinds.length === 2 && kinds.includes('wr') : cases !== undefined
  })
}

/** A phenomenon that an isolation level forbids. @public */
export interface Anomaly {
  readonly kind: AnomalyKind
  readonly transactions: readonly Transaction[]
  /** The key at which the anomaly occurred; absent for cycles. */
  readonly key?: Key
  /** The written or read values involved in the anomaly, in the order in which `description` mentions them; absent for cycles. */
  readonly values?: readonly unknown[]
  /** For `dirty-update`: the transaction whose read shows an append on top of an aborted transaction's append. */
  readonly shownBy?: Transaction
  /** For a cycle anomaly: the dependencies of the shortest such cycle that was found. */
  readonly cycle?: readonly Dependency[]
  /**
   * A proof by cases, which replaces `cycle` if no read reveals the order of some writes. Each case assumes one order of these writes, as
   * `ww` dependencies in `assumed`, and gives the dependency cycle that follows.
   */
  readonly cases?: readonly {
    readonly assumed: readonly Dependency[]
    readonly cycle: readonly Dependency[]
  }[]
  /** A readable description of the anomaly. */
  readonly description: string
}

const CYCLE_DESCRIPTIONS: Readonly<Record<CycleKind, string>> = {
  G0: 'transactions overwrote each other in a circle',
  G1c: "transactions saw each other's writes in a circle",
  'G-single': 'a transaction missed a write that came before it',
  'G-nonadjacent': 'transactions saw the same writes in different orders',
  'G2-item': "transactions missed each other's writes",
}

const ANOMALY_DESCRIPTIONS: Readonly<Partial<Record<AnomalyKind, string>>> = {
  G1a: 'a transaction read what an aborted transaction had written',
  G1b: 'a transaction read a state in the middle of another transaction',
  internal: 'a read contradicts earlier steps of its own transaction',
  'future-read': 'a transaction read a value before it wrote it',
  'dirty-update': 'a transaction wrote on top of what an aborted transaction had written',
  'lost-update': 'two transactions changed the same version, and one of the changes is lost',
  'fractured-read': 'a transaction saw some of what another wrote, and not the rest',
  'write-conflict': 'two transactions wrote the same key, and neither saw what the other wrote',
  'duplicate-elements': 'a list holds an element twice that was appended once',
  'incompatible-order': 'two reads show the elements of a list in different orders',
  'cyclic-versions': 'versions of a key were each written over the one before, in a circle',
  'garbage-read': 'a transaction read a value that was never written',
}

/** Returns a plain description of an anomaly kind, such as "transactions missed each other's writes" for `G2-item`. @public */
export function meaningOf(kind: AnomalyKind): string {
  const [, base, time] = /^(.*?)(-process|-realtime)?$/.exec(kind)!
  const meaning =
    base in CYCLE_DESCRIPTIONS ? CYCLE_DESCRIPTIONS[base as CycleKind] : (ANOMALY_DESCRIPTIONS[kind] ?? kind)
  if (time === undefined) return meaning
  return `${meaning}, by the order ${time === '-process' ? 'in which one process ran its transactions' : 'of real time'}`
}

/** Isolation levels, with the names of Adya (1999), Bailis et al. (2014) and Jepsen. @public */
export type ConsistencyLevel =
  | 'read-uncommitted'
  | 'read-committed'
  | 'read-atomic'
  | 'consistent-view'
  | 'repeatable-read'
  | 'snapshot-isolation'
  | 'strong-session-snapshot-isolation'
  | 'strong-snapshot-isolation'
  | 'serializable'
  | 'strong-session-serializable'
  | 'strict-serializable'

interface IsolationLevelRule {
  /** The weaker isolation levels that this level implies. */
  readonly includes: readonly ConsistencyLevel[]
  /** The anomalies that this level forbids, beyond those of the weaker levels. */
  readonly forbids: readonly AnomalyKind[]
}

const addOrderSuffix = (suffix: '-process' | '-realtime', kinds: readonly CycleKind[]): AnomalyKind[] =>
  kinds.map((kind) => `${kind}${suffix}` as const)
const SNAPSHOT_CYCLE_KINDS = ['G0', 'G1c', 'G-single', 'G-nonadjacent'] as const
const ALL_CYCLE_KINDS = [...SNAPSHOT_CYCLE_KINDS, 'G2-item'] as const

const ISOLATION_LEVELS: Readonly<Record<ConsistencyLevel, IsolationLevelRule>> = {
  'read-uncommitted': {
    includes: [],
    forbids: ['G0', 'duplicate-elements', 'garbage-read', 'cyclic-versions'],
  },
  'read-committed': {
    includes: ['read-uncommitted'],
    forbids: ['G1a', 'G1b', 'G1c', 'future-read', 'dirty-update', 'incompatible-order'],
  },
  'read-atomic': { includes: ['read-committed'], forbids: ['internal', 'fractured-read'] },
  // If a transaction reads a key twice and gets two versions, it forms a G-single cycle with the writer of the second.
  'consistent-view': {
    includes: ['read-committed'],
    forbids: ['G-single', 'lost-update', 'write-conflict', 'internal'],
  },
  'repeatable-read': { includes: ['consistent-view'], forbids: ['G-nonadjacent', 'G2-item'] },
  'snapshot-isolation': { includes: ['read-atomic', 'consistent-view'], forbids: ['G-nonadjacent'] },
  'strong-session-snapshot-isolation': {
    includes: ['snapshot-isolation'],
    forbids: addOrderSuffix('-process', SNAPSHOT_CYCLE_KINDS),
  },
  'strong-snapshot-isolation': {
    includes: ['strong-session-snapshot-isolation'],
    forbids: addOrderSuffix('-realtime', SNAPSHOT_CYCLE_KINDS),
  },
  serializable: { includes: ['snapshot-isolation', 'repeatable-read'], forbids: [] },
  'strong-session-serializable': {
    includes: ['serializable', 'strong-session-snapshot-isolation'],
    forbids: addOrderSuffix('-process', ALL_CYCLE_KINDS),
  },
  'strict-serializable': {
    includes: ['strong-session-serializable', 'strong-snapshot-isolation'],
    forbids: addOrderSuffix('-realtime', ALL_CYCLE_KINDS),
  },
}

/** All isolation levels, beginning with the weakest. @public */
export const consistencyLevels = Object.keys(ISOLATION_LEVELS) as readonly ConsistencyLevel[]

/** The isolation levels that a history satisfies and violates. */
interface LevelClassification {
  /** The strongest isolation levels that hold; none of them implies another. Empty if no level holds. */
  readonly strongest: readonly ConsistencyLevel[]
  /** The violated isolation levels. */
  readonly broken: readonly ConsistencyLevel[]
}

/** Returns the isolation levels that hold if only these anomalies were found. */
export function classifyLevels(found: ReadonlySet<AnomalyKind>): LevelClassification {
  const holds = (name: ConsistencyLevel): boolean =>
    ISOLATION_LEVELS[name].forbids.every((kind) => !found.has(kind)) &&
    ISOLATION_LEVELS[name].includes.every(holds)
  const holdingLevels = consistencyLevels.filter(holds)
  return {
    strongest: holdingLevels.filter(
      (name) => !holdingLevels.some((other) => other !== name && isAtLeastLevel(other, name)),
    ),
    broken: consistencyLevels.filter((name) => !holdingLevels.includes(name)),
  }
}

/** Returns whether one isolation level implies another. Each level implies itself. */
export function isAtLeastLevel(level: ConsistencyLevel, other: ConsistencyLevel): boolean {
  return level === other || ISOLATION_LEVELS[level].includes.some((below) => isAtLeastLevel(below, other))
}
