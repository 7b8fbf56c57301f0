import { checkInBothOrders } from '../both-orders.js'
import { checkWithAndWithoutKeys } from '../keys.js'
import { prepareHistory } from '../prepare-history.js'
import { optionWhere, parseOptions, BOOLEAN_OPTION } from '../../../engine/input/parse-options.js'
import type { Operation } from '../../history/operation.js'
import { assertKnownOperations, describeCall, type Model } from '../model.js'
import { DependencyGraph, findStrongComponents } from '../transactions/dependency-graph.js'
import {
  type KeyAccess,
  CausalOrder,
  LastWrites,
  buildSessionOrder,
  type SessionOrder,
} from './causal-order.js'
import {
  checkWithHiddenValues,
  formatHistoryValue,
  valueKey,
  toMapKey,
  formatKey,
  mentionFailedWrite,
} from '../values.js'
import { decideHistoryVerdict } from '../history-verdict.js'

/** A violation of a weak consistency model, such as causal consistency. @public */
export interface Contradiction {
  /**
   * The name of the violation: a bad pattern such as `ThinAirRead` (Bouajjani et al. 2017, figure 4), or a session guarantee such as
   * `read-your-writes` (Terry et al. 1994).
   */
  readonly kind: string
  readonly operations: readonly Operation[]
  readonly description: string
}

/** The result of the checkers for weak consistency models. @public */
export interface WeakerResult {
  /** `unknown` if the history has no reads that could contradict the guarantee. */
  readonly verdict: 'ok' | 'violation' | 'unknown'
  readonly contradictions: readonly Contradiction[]
  /** The reason for the verdict `unknown`, if the history has such reads. */
  readonly undecided?: string
}

/**
 * Checks whether a history of reads and writes is causally consistent: no read returns a value that a later write had overwritten in the
 * reader's causal past. With `convergent`, all processes must also agree on one order of the writes to a key. The decision is based on the
 * absence of bad patterns, and takes time linear in reads times processes (Bouajjani, Enea, Guerraoui, Hamza: *On verifying causal
 * consistency*, POPL 2017).
 *
 * @throws Error for operations other than reads and writes, or if a value is written to a key twice
 * @example
 * ```ts
 * checkCausalConsistency(history, kv(), { convergent: true }).verdict
 * ```
 * @public
 */
export function checkCausalConsistency(
  history: readonly Operation[],
  model: Model,
  options: { convergent?: boolean } = {},
): WeakerResult {
  return checkWeakerLevel(history, model, (some) => judgeCausalOrder(some, model, options))
}

/** Calls the checker of a level with both meanings of hidden values and of keys. */
export function checkWeakerLevel(
  history: readonly Operation[],
  model: Model,
  judge: (history: readonly Operation[]) => WeakerResult,
): WeakerResult {
  return checkWithAndWithoutKeys(
    history,
    model,
    (some) => checkWithHiddenValues(() => judge(some)),
    (undecided) => ({ undecided, contradictions: [] }),
  )
}

function judgeCausalOrder(
  history: readonly Operation[],
  model: Model,
  options: { convergent?: boolean },
): WeakerResult {
  parseOptions('checkCausalConsistency', options, { convergent: BOOLEAN_OPTION })
  const sessions = buildSessionOrder(history, model)
  const causal = new CausalOrder(sessions)
  const last = new LastWrites(sessions)
  const unfounded = new Set(sessions.unfounded)
  const contradictions = findImpossibleReads(sessions, causal)
  for (const own of sessions.processes) {
    for (const read of own) {
      if (read.kind === 'write' || unfounded.has(read)) continue
      const found = findOverwrittenRead(read, causal, last)
      if (found) contradictions.push(found)
    }
  }
  if (options.convergent && contradictions.length === 0)
    contradictions.push(...findCyclicConflicts(sessions, causal, last))
  return toConsistencyResult(contradictions, hasRead(sessions))
}

export const hasRead = ({ processes }: SessionOrder): boolean =>
  processes.some((own) => own.some(({ kind }) => kind !== 'write'))

/** @param isObserved - whether the history has reads that could contradict the guarantee */
export function toConsistencyResult(
  contradictions: readonly Contradiction[],
  isObserved: boolean,
): WeakerResult {
  return { verdict: decideHistoryVerdict(contradictions.length > 0, !isObserved), contradictions }
}

/** Returns the reads that no consistency model allows: of a value that was never written, or that was written as a consequence of the read. */
export function findImpossibleReads({ unfounded }: SessionOrder, { cyclic }: CausalOrder): Contradiction[] {
  const contradictions: Contradiction[] = unfounded.map((read) => ({
    kind: 'ThinAirRead',
    operations: [read.operation],
    description: `ThinAirRead: ${describeAccess(read)}, which was never written${mentionFailedWrite(read.failedSource)}`,
  }))
  if (cyclic.length > 0) {
    contradictions.push({
      kind: 'CyclicCO',
      operations: cyclic.map(({ operation }) => operation),
      description: `CyclicCO: ${cyclic.map(describeAccess).join('; ')}: each depends on the others`,
    })
  }
  return contradictions
}

function findOverwrittenRead(
  read: KeyAccess,
  causal: CausalOrder,
  last: LastWrites,
): Contradiction | undefined {
  const { source } = read
  for (const other of last.before(read.key, (process) => causal.seen(read, process))) {
    if (other === source) continue
    if (!source) {
      return {
        kind: 'WriteCOInitRead',
        operations: [other.operation, read.operation],
        description: `WriteCOInitRead: ${describeAccess(read)}, the initial value, though ${describeAccess(other)} is in its past`,
      }
    }
    if (causal.precedes(source, other)) {
      return {
        kind: 'WriteCORead',
        operations: [source.operation, other.operation, read.operation],
        description: `WriteCORead: ${describeAccess(read)}, though ${describeAccess(other)} is in its past and came after ${describeAccess(source)}`,
      }
    }
  }
  return undefined
}

/**
 * Finds writes on whose order the processes disagree. If a read returns write A and has write B of the same key in its causal past, B
 * must come before A. A cycle of such constraints is a violation.
 */
function findCyclicConflicts(
  { processes }: SessionOrder,
  causal: CausalOrder,
  last: LastWrites,
): Contradiction[] {
  const accesses = processes.flat()
  const number = new Map(accesses.map((access, i) => [access, i]))
  const graph = new DependencyGraph(accesses.length)
  for (const access of accesses) {
    if (access.position > 0)
      graph.add(number.get(processes[access.process][access.position - 1])!, number.get(access)!, 1, -1)
    const { source, after } = access
    if (after) graph.add(number.get(after)!, number.get(access)!, 1, -1)
    if (access.kind === 'write' || !source) continue
    graph.add(number.get(source)!, number.get(access)!, 1, -1)
    for (const other of last.before(access.key, (process) => causal.seen(access, process))) {
      if (other !== source) graph.add(number.get(other)!, number.get(source)!, 1, -1)
    }
  }
  graph.seal()
  return findStrongComponents(graph, 1).map((component) => {
    const writes = component.map((i) => accesses[i]).filter(({ kind }) => kind === 'write')
    return {
      kind: 'CyclicCF',
      operations: component.map((i) => accesses[i].operation).sort((a, b) => a.id - b.id),
      description: `CyclicCF: readers saw ${writes.map(describeAccess).join('; ')} in orders that contradict each other`,
    }
  })
}

export function describeAccess({ operation: { process, input, output } }: KeyAccess): string {
  return `${process}: ${describeCall(input, output)}`
}

/**
 * Checks whether replicas converged: all reads of a key that were invoked after the time `after` must return the same value. Without two
 * such reads of one key, the verdict is `unknown`. So let the clients read each key at the end.
 *
 * @param options.after the time from which on replicas must agree, on the scale of the history (default: the completion of the last write with a known outcome)
 * @throws Error if the model does not describe registers
 * @example
 * ```ts
 * checkConvergence(history, kv(), { after: 10_000 }).verdict
 * ```
 * @public
 */
export function checkConvergence(
  history: readonly Operation[],
  model: Model,
  options: { after?: number } = {},
): WeakerResult {
  return checkInBothOrders(
    history,
    (ordered) => checkWeakerLevel(ordered, model, (some) => judgeConvergence(some, model, options)),
    (undecided) => ({ undecided, contradictions: [] }),
  )
}

function judgeConvergence(
  history: readonly Operation[],
  model: Model,
  options: { after?: number },
): WeakerResult {
  parseOptions('checkConvergence', options, {
    after: optionWhere('a finite number', (value) => value === -Infinity || Number.isFinite(value)),
  })
  const view = model.register
  if (!view)
    throw new Error(`the model ${model.name} does not read as registers; use register, cas-register or kv`)
  ;({ history, model } = prepareHistory(history, model))
  assertKnownOperations(history, model)
  const completed = history.filter(({ outcome }) => outcome === 'ok')
  const from =
    options.after ??
    completed.reduce(
      (latest, { input, completed: at }) => (view.kind(input) === 'read' ? latest : Math.max(latest, at!)),
      -Infinity,
    )
  const first = new Map<unknown, Operation>()
  let isCompared = false
  const contradictions: Contradiction[] = []
  for (const read of completed) {
    if (view.kind(read.input) !== 'read' || read.output === undefined || read.invoked <= from) continue
    const key = model.partition?.(read.input)
    const other = first.get(toMapKey(key))
    isCompared ||= other !== undefined
    if (!other) first.set(toMapKey(key), read)
    else if (valueKey(other.output) !== valueKey(read.output)) {
      contradictions.push({
        kind: 'divergence',
        operations: [other, read],
        description: `divergence: after ${from}, ${other.process} read ${formatHistoryValue(other.output)}${key === undefined || key === '' ? '' : ` in ${formatKey(key)}`}, and ${read.process} read ${formatHistoryValue(read.output)}`,
      })
    }
  }
  return toConsistencyResult(contradictions, isCompared)
}
