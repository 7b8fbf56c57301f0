import {
  checkCausalConsistency,
  checkLinearizability,
  checkSessionGuarantees,
  kv,
  type SessionGuarantee,
} from '../../../checks/check/index.js'
import type { Operation } from '../../../checks/history/index.js'

/** The levels of consistency for clients of a store, the strongest first. @public */
export const consistencyLevels = ['linearizable', 'causal', 'read-your-writes', 'monotonic-reads'] as const

/** @public */
export type ConsistencyLevel = (typeof consistencyLevels)[number]

/** Whether a history satisfies each consistency level; undefined if that cannot be decided. @public */
export type KeptLevels = Readonly<Partial<Record<ConsistencyLevel, boolean>>>

/**
 * Checks a key-value history against each consistency level. The weaker levels can be checked only for gets and puts, and only if no value is
 * written to a key twice.
 */
export function checkConsistencyLevels(history: readonly Operation[]): KeptLevels {
  const kept: Partial<Record<ConsistencyLevel, boolean>> = {}
  const judge = (level: ConsistencyLevel, verdict: () => string): void => {
    const found = getVerdictOrUnknown(verdict)
    if (found === 'ok' || found === 'violation') kept[level] = found === 'ok'
  }
  const session = (only: SessionGuarantee) => (): string =>
    checkSessionGuarantees(history, kv(), { only: [only] }).verdict
  judge('linearizable', () => checkLinearizability(history, kv()).verdict)
  judge('causal', () => checkCausalConsistency(history, kv()).verdict)
  judge('read-your-writes', session('read-your-writes'))
  judge('monotonic-reads', session('monotonic-reads'))
  return kept
}

/** Calls a consistency checker and returns its verdict, or `unknown` if it throws, as it does for unsupported operations. */
function getVerdictOrUnknown(verdict: () => string): string {
  try {
    return verdict()
  } catch {
    return 'unknown'
  }
}
