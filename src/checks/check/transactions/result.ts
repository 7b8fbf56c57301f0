import { rejectUnknownFields, unknownWord } from '../../../engine/input/index.js'
import type { Verdict } from '../linearizability/result.js'
import {
  type Anomaly,
  type AnomalyKind,
  type ConsistencyLevel,
  consistencyLevels,
  type CycleAnomaly,
  type Dependency,
  isAtLeastLevel,
  isFracturedRead,
  getAnomalyKinds,
  classifyLevels,
} from './anomaly.js'
import { classifyCycles } from './classify-cycles.js'
import type { LevelDecider, ObservedTransactions } from './level-decisions.js'
import { addTimeOrder } from './time-order.js'
import { isEmptyTransaction, type Transaction } from './transaction.js'

/** Options of the transaction checkers. @public */
export interface TransactionOptions {
  /** The isolation level that should hold. Default: `strict-serializable`. */
  readonly level?: ConsistencyLevel
}

/**
 * Validates a transaction checker's options, and returns the isolation level.
 *
 * @param place - the function with these options
 * @throws InputError for an unknown option or level
 */
export function parseLevelOption(place: string, options: TransactionOptions): ConsistencyLevel {
  rejectUnknownFields(place, options, { level: true })
  const { level = 'strict-serializable' } = options
  if (!consistencyLevels.includes(level))
    throw unknownWord(`${place}.level`, level, consistencyLevels, 'a level of isolation')
  return level
}

/** The result of the transaction checkers. @public */
export interface TransactionResult {
  /** Whether some version order satisfies the expected level; `unknown` if one of `undecided` would violate it. */
  readonly verdict: Verdict
  readonly level: ConsistencyLevel
  /** The anomalies. Those that violate the expected level come first, and among them those without `cases` and with the fewest transactions. */
  readonly anomalies: readonly Anomaly[]
  /** Kinds of cycles that may exist although none was found, because the search for a version order was too long. */
  readonly undecided: readonly CycleAnomaly[]
  /** For the verdict `unknown`: the missing evidence. */
  readonly missing?: string
  /** The strongest levels without any counter-evidence. */
  readonly strongest: readonly ConsistencyLevel[]
  /** The strongest levels that hold even if all `undecided` cycles exist. */
  readonly certain: readonly ConsistencyLevel[]
  readonly broken: readonly ConsistencyLevel[]
  readonly transactions: number
  /** The number of inferred dependencies. */
  readonly dependencies: number
  /**
   * Returns an order of the transactions that proves the strongest possible level, from `serializable` on. Returns undefined if none of
   * these levels is certain.
   */
  certificate(): SerialCertificate | undefined
}

/** What a transaction checker knows about a history, besides its dependency graph. */
export interface HistoryEvidence {
  /** The anomalies that are not cycles. */
  readonly direct: readonly Anomaly[]
  readonly decide: LevelDecider
  /** Returns additional anomalies, given the kinds found so far. */
  furtherAnomalies?(found: ReadonlySet<AnomalyKind>): readonly Anomaly[]
}

/** For each level, the kind of cycle that violates it and as few other levels as possible. */
const VIOLATING_CYCLE_BY_LEVEL: Readonly<Record<ConsistencyLevel, CycleAnomaly>> = {
  'read-uncommitted': 'G0',
  'read-committed': 'G1c',
  'read-atomic': 'G1c',
  'consistent-view': 'G-single',
  'repeatable-read': 'G2-item',
  'snapshot-isolation': 'G-nonadjacent',
  'strong-session-snapshot-isolation': 'G-single-process',
  'strong-snapshot-isolation': 'G-single-realtime',
  serializable: 'G2-item',
  'strong-session-serializable': 'G2-item-process',
  'strict-serializable': 'G2-item-realtime',
}

/** Adds process and real-time order to the graph, classifies its cycles, and determines the isolation levels that hold. */
export function checkIsolation(
  { graph, transactions, explain }: ObservedTransactions,
  evidence: HistoryEvidence,
  level: ConsistencyLevel,
): TransactionResult {
  const { direct, decide } = evidence
  const dependencies = graph.edges
  addTimeOrder(graph, transactions)
  graph.seal()
  const cycles = classifyCycles(graph, transactions, explain)
  const hasFracturedCycle = cycles.some(isFracturedRead)
  const known = [...direct.filter(({ kind }) => kind !== 'fractured-read' || !hasFracturedCycle), ...cycles]
  const found = [...known, ...(evidence.furtherAnomalies?.(getAnomalyKinds(known)) ?? [])]
  const { refutations, undecided, missing } = decideLevels(getAnomalyKinds(found), decide, transactions)
  const anomalies = sortByRelevance([...found, ...refutations], level)
  const kinds = getAnomalyKinds(anomalies)
  const { strongest, broken } = classifyLevels(kinds)
  const atWorst = classifyLevels(new Set([...kinds, ...undecided])).strongest
  const holds = (levels: readonly ConsistencyLevel[]) =>
    levels.some((strong) => isAtLeastLevel(strong, level))
  const verdict = !holds(strongest) ? 'violation' : holds(atWorst) ? 'ok' : 'unknown'
  let certificate: { readonly found: SerialCertificate | undefined } | undefined
  return {
    verdict,
    level,
    anomalies,
    undecided,
    ...(verdict === 'unknown' && { missing }),
    strongest,
    certain: atWorst,
    broken,
    transactions: transactions.length,
    dependencies,
    certificate: () =>
      (certificate ??= {
        found: createSerialCertificate(atWorst, decide, transactions),
      }).found,
  }
}

/** The results of the searches for a version order. */
interface LevelSearchResults {
  readonly refutations: readonly Anomaly[]
  /** One possible cycle kind for each isolation level whose search exceeded its budget. */
  readonly undecided: readonly CycleAnomaly[]
  readonly missing: string
}

/** Checks the isolation levels that no known anomaly violates, from the strongest down to those that hold. */
function decideLevels(
  found: ReadonlySet<AnomalyKind>,
  decide: LevelDecider,
  transactions: readonly Transaction[],
): LevelSearchResults {
  let refutations: readonly Anomaly[] = []
  if (transactions.length > 0 && transactions.every(({ operation }) => isEmptyTransaction(operation)))
    return { refutations, undecided: ['G0'], missing: 'no transaction of the history has a step' }
  const undecided: CycleAnomaly[] = []
  let missing = ''
  for (;;) {
    const { strongest } = classifyLevels(new Set([...found, ...getAnomalyKinds(refutations), ...undecided]))
    const unproven = strongest.find((level) => decide(level).anomaly ?? decide(level).steps)
    if (unproven === undefined) return { refutations, undecided, missing }
    const { anomaly, steps } = decide(unproven)
    // The refutation of a weaker level replaces those of the levels that include it.
    if (anomaly) refutations = [...refutations.filter((other) => !isAtLeastAsSevere(anomaly, other)), anomaly]
    else {
      undecided.push(VIOLATING_CYCLE_BY_LEVEL[unproven])
      missing = `no read shows the order of some writes, and a search of ${steps} steps found neither an order that satisfies the level nor a contradiction`
    }
  }
}

/** Returns whether an anomaly violates all levels that another one violates. */
function isAtLeastAsSevere(anomaly: Anomaly, other: Anomaly): boolean {
  const [broken, others] = [anomaly, other].map((one) => classifyLevels(getAnomalyKinds([one])).broken)
  return others.every((level) => broken.includes(level))
}

function sortByRelevance(anomalies: readonly Anomaly[], level: ConsistencyLevel): Anomaly[] {
  const breaks = new Map<string, boolean>()
  const rank = (anomaly: Anomaly): number => {
    const kinds = getAnomalyKinds([anomaly])
    const key = [...kinds].join()
    if (!breaks.has(key)) breaks.set(key, classifyLevels(kinds).broken.includes(level))
    return countInvolvedTransactions(anomaly) + (anomaly.cases ? 1e8 : 0) + (breaks.get(key) ? 0 : 1e9)
  }
  return anomalies
    .map((anomaly) => ({ anomaly, at: rank(anomaly) }))
    .sort((a, b) => a.at - b.at)
    .map(({ anomaly }) => anomaly)
}

/** Returns the number of transactions in the evidence of an anomaly, including those that determine the version order. */
function countInvolvedTransactions({ transactions, cycle = [] }: Anomaly): number {
  const all = new Set(transactions)
  const seen = new Set<readonly Dependency[]>([cycle])
  for (const dependencies of seen) {
    for (const { from, to, evidence } of dependencies) {
      all.add(from).add(to)
      if (evidence?.order) seen.add(evidence.order)
    }
  }
  return all.size
}

/** A serial order of transactions that proves an isolation level. @public */
export interface SerialCertificate {
  /** The proven level: `serializable`, or stronger with the order of each process or of real time. */
  readonly level: ConsistencyLevel
  /** All levels that the order proves: that level, and all levels that it includes. */
  readonly shows: readonly ConsistencyLevel[]
  /** All committed transactions, and those with unknown outcome whose effects were observed. */
  readonly order: readonly Transaction[]
}

const CERTIFIABLE_LEVELS = ['strict-serializable', 'strong-session-serializable', 'serializable'] as const

/** Returns the serial order that proves the strongest isolation level that holds. */
function createSerialCertificate(
  holdingLevels: readonly ConsistencyLevel[],
  decide: LevelDecider,
  transactions: readonly Transaction[],
): SerialCertificate | undefined {
  const level = CERTIFIABLE_LEVELS.find((name) => holdingLevels.includes(name))
  if (level === undefined) return undefined
  const shows = consistencyLevels.filter((other) => isAtLeastLevel(level, other))
  return { level, shows, order: decide(level).order!.map((index) => transactions[index]) }
}
