import { UNNAMED_PROCESS } from '../../history/operation.js'
import { sameValue, formatKey } from '../values.js'
import type { Anomaly, CycleKind, Dependency, Evidence } from './anomaly.js'
import {
  findElementIndex,
  type RecordedTransactions,
  isReadOfValue,
  type Step,
  getStepsAtKey,
  type Transaction,
  type TransactionModel,
} from './transaction.js'

type WriteOrderCases = NonNullable<Anomaly['cases']>

/**
 * Verifies a proof by cases, in which each assumed order of writes leads to a dependency cycle. The cases must cover all orders, and the
 * cycles must be of the stated anomaly kind.
 *
 * @returns the error, or `undefined` if there is none
 */
export function verifyWriteOrderCases(
  kind: string,
  cases: WriteOrderCases,
  recorded: RecordedTransactions,
): string | undefined {
  if (!coversAllOrders(cases)) return 'its cases do not cover all orders'
  for (const { from, to, evidence } of new Set(cases.flatMap(({ assumed }) => assumed))) {
    if (
      from.operation === to.operation ||
      ![from, to].every((writer) => hasCommittedWrite(writer, evidence?.key, recorded))
    )
      return `T${from.operation.id} and T${to.operation.id} did not both commit a write to ${formatKey(evidence?.key)}`
  }
  for (const { assumed, cycle } of cases) {
    const wrong = verifyCycle(cycle, assumed, recorded)
    if (wrong) return wrong
  }
  const cycles = cases.map(({ cycle }) => cycle)
  return hasCycleKind(cycles, kind, recorded.model)
    ? undefined
    : 'its dependencies make a cycle of another kind'
}

/**
 * Returns whether a proof by cases is exhaustive. The cases must be the leaves, from left to right, of a binary tree in which each node
 * splits into "A wrote before B" and "B wrote before A".
 */
function coversAllOrders(cases: WriteOrderCases): boolean {
  const open: (readonly Dependency[])[] = []
  const areSiblings = (a: readonly Dependency[] | undefined, b: readonly Dependency[]): boolean =>
    a?.length === b.length &&
    b.length > 0 &&
    a.every(({ from, to, evidence }, i) =>
      i + 1 < a.length
        ? isSameWriteOrder(b[i], from, to, evidence?.key)
        : isSameWriteOrder(b[i], to, from, evidence?.key),
    )
  for (let { assumed } of cases) {
    for (; areSiblings(open.at(-1), assumed); open.pop()) assumed = assumed.slice(0, -1)
    open.push(assumed)
  }
  return open.length === 1 && open[0].length === 0
}

function isSameWriteOrder(
  { from, to, evidence }: Dependency,
  first: Transaction,
  second: Transaction,
  key: unknown,
): boolean {
  return from.operation === first.operation && to.operation === second.operation && evidence?.key === key
}

/** Returns whether a transaction wrote a key, and committed: it ended as `ok`, or another one read one of its values. */
function hasCommittedWrite(
  writer: Transaction,
  key: Evidence['key'] | undefined,
  { known, model }: RecordedTransactions,
): boolean {
  const { operation } = writer
  if (key === undefined || !known.has(operation) || getStepsAtKey(writer, key).every(([f]) => f === 'r'))
    return false
  if (operation.outcome === 'ok' || operation.outcome === 'fail') return operation.outcome === 'ok'
  const answers = [...known].flatMap(({ outcome, output = [] }) =>
    outcome === 'ok' ? (output as readonly Step[]) : [],
  )
  return operation.input.value.some(
    ([f, k, value]) =>
      f !== 'r' && answers.some((step) => step[1] === k && isReadOfValue(step, value, model)),
  )
}

/** Verifies a reported dependency cycle: its edges must connect, and each must follow from the history or from an `assumed` write order. */
function verifyCycle(
  cycle: readonly Dependency[],
  assumed: readonly Dependency[],
  recorded: RecordedTransactions,
): string | undefined {
  for (const [i, dependency] of cycle.entries()) {
    const { from, to } = dependency
    const edge = `T${from.operation.id} precedes T${to.operation.id}`
    if (from.operation !== cycle[(i + cycle.length - 1) % cycle.length].to.operation)
      return `${edge}, but what comes before it ends elsewhere`
    if (from.operation === to.operation) return `${edge}, which is the same`
    if (from.operation.outcome === 'fail') return `T${from.operation.id} was aborted`
    if (
      !assumed.some((order) => isImpliedByWriteOrder(order, dependency)) &&
      !isImpliedByHistory(dependency, recorded)
    )
      return `that ${edge} (${dependency.kind}) does not follow`
  }
  return undefined
}

/**
 * Returns whether a dependency follows from the assumption "A wrote the key before B": it is the write-write edge from A to B, or an
 * anti-dependency from a reader of A's value to B.
 */
function isImpliedByWriteOrder(order: Dependency, { kind, from, to, evidence }: Dependency): boolean {
  if (!evidence || !isSameWriteOrder(order, kind === 'ww' ? from : order.from, to, evidence.key)) return false
  if (
    !isFinalWrite(order.from, evidence.key, evidence.before) ||
    !isFinalWrite(to, evidence.key, evidence.after)
  )
    return false
  return kind === 'ww' || (kind === 'rw' && hasReadValue(from, evidence, 'rw-register'))
}

function isImpliedByHistory(dependency: Dependency, recorded: RecordedTransactions): boolean {
  const { kind, from, to, evidence } = dependency
  const { known, model } = recorded
  const a = from.operation
  const b = to.operation
  if (kind === 'realtime') return a.outcome === 'ok' && a.completed! < b.invoked
  if (kind === 'process')
    return (
      a.outcome === 'ok' &&
      a.process === b.process &&
      a.process !== UNNAMED_PROCESS &&
      (a.invoked < b.invoked || (a.invoked === b.invoked && a.id < b.id))
    )
  if (!evidence) return false
  if (evidence.shownBy && !known.has(evidence.shownBy.operation)) return false
  if (evidence.order)
    return model === 'rw-register' && isValidVersionOrder(dependency, evidence.order, recorded)
  if (kind === 'wr')
    return hasWritten(from, evidence.key, evidence.before) && hasReadValue(to, evidence, model)
  if (!hasWritten(to, evidence.key, evidence.after)) return false
  if (model === 'rw-register') return hasOverwritten(kind, from, to, evidence)
  return kind === 'rw' ? hasMissedAppend(from, evidence) : isAppendedBefore(from, evidence)
}

/**
 * Verifies an inferred order of two writes to a register. The dependency chain `order` must lead from the older value's writer to the
 * newer value's writer (for an `rw` edge), or to a reader of the newer value (for a `ww` edge).
 */
function isValidVersionOrder(
  { kind, from, to, evidence }: Dependency,
  order: readonly Dependency[],
  recorded: RecordedTransactions,
): boolean {
  const { key, before, after, shownBy } = evidence!
  const first = order[0]
  const last = order[order.length - 1]
  const connected = order.every(
    ({ from: here }, i) => i === 0 || here.operation === order[i - 1].to.operation,
  )
  if (!connected || !order.every((dependency) => isImpliedByHistory(dependency, recorded))) return false
  if (!isFinalWrite(first.from, key, before) || !isFinalWrite(to, key, after) || sameValue(before, after))
    return false
  if (kind === 'rw') return hasReadValue(from, evidence!, 'rw-register') && last.to.operation === to.operation
  return (
    kind === 'ww' &&
    first.from.operation === from.operation &&
    last.to.operation === shownBy?.operation &&
    getStepsAtKey(shownBy, key).some((step) => isReadOfValue(step, after, 'rw-register'))
  )
}

/** Returns whether a value is the last one that a transaction wrote to a key. */
function isFinalWrite(transaction: Dependency['from'], key: Evidence['key'], value: unknown): boolean {
  const last = getStepsAtKey(transaction, key).findLast(([f]) => f !== 'r')
  return last !== undefined && sameValue(last[2], value)
}

function hasWritten(transaction: Dependency['from'], key: Evidence['key'], value: unknown): boolean {
  return getStepsAtKey(transaction, key).some(([f, , v]) => f !== 'r' && sameValue(v, value))
}

function hasReadValue(to: Dependency['to'], { key, before }: Evidence, model: TransactionModel): boolean {
  return getStepsAtKey(to, key).some((step) => isReadOfValue(step, before, model))
}

/**
 * For registers: returns whether a transaction overwrote a version. It must have read that version before it wrote another one. The initial
 * version is overwritten by every transaction that writes the key and leaves a value.
 */
function hasOverwritten(
  kind: 'ww' | 'rw',
  from: Dependency['from'],
  to: Dependency['to'],
  { key, before, after }: Evidence,
): boolean {
  const steps = getStepsAtKey(to, key)
  const last = steps.findLastIndex(([f]) => f !== 'r')
  if (last === -1 || !sameValue(steps[last][2], after)) return false
  const isRead = (step: Step): boolean => isReadOfValue(step, before, 'rw-register')
  const updates = steps.slice(0, last).some(isRead) && !sameValue(before, after)
  if (kind === 'ww') return updates && hasWritten(from, key, before)
  return (updates || before === null) && getStepsAtKey(from, key).some(isRead)
}

/** For lists: returns whether a read lacks an element, which was then appended later, because elements are never removed. */
function hasMissedAppend(from: Dependency['from'], { key, after }: Evidence): boolean {
  return getStepsAtKey(from, key).some(([f, , list]) => f === 'r' && findElementIndex(list, after) === -1)
}

/** For lists: returns whether a transaction read a list that contains the first append before the second, or only the first. */
function isAppendedBefore(from: Dependency['from'], { key, before, after, shownBy }: Evidence): boolean {
  if (!shownBy || !hasWritten(from, key, before)) return false
  return getStepsAtKey(shownBy, key).some(([f, , list]) => {
    if (f !== 'r' || findElementIndex(list, before) === -1) return false
    return (
      findElementIndex(list, after) === -1 || findElementIndex(list, before) < findElementIndex(list, after)
    )
  })
}

/**
 * Returns whether an anomaly name such as `G-single-realtime` fits the reported cycles, including its suffix. It must also cover the
 * cycles that would arise if an inferred write order were reversed.
 */
function hasCycleKind(
  cycles: readonly (readonly Dependency[])[],
  name: string,
  model: TransactionModel,
): boolean {
  // If an append has an unknown outcome, only a read shows that it committed. Its `ww` edge therefore counts as a write-read edge.
  const restsOnRead = ({ kind, from, to }: Dependency): boolean =>
    model === 'list-append' && kind === 'ww' && [from, to].some(({ operation }) => operation.outcome !== 'ok')
  const [, base, suffix] = /^(.*?)(-process|-realtime)?$/.exec(name)!
  const ways = new Map<readonly Dependency[], readonly Dependency['kind'][]>()
  const collect = (way: readonly Dependency[], closing: readonly Dependency['kind'][]): void => {
    if (ways.has(way)) return
    ways.set(way, [...way.map((step) => (restsOnRead(step) ? 'wr' : step.kind)), ...closing])
    for (const { kind, evidence } of way)
      if (evidence?.order) collect(evidence.order, [kind === 'ww' ? 'rw' : 'ww'])
  }
  for (const cycle of cycles) collect(cycle, [])
  const all = [...ways.values()]
  const has = (time: Dependency['kind']) => all.some((kinds) => kinds.includes(time))
  const time = has('realtime') ? '-realtime' : has('process') ? '-process' : undefined
  if (time !== suffix) return false
  const covered = CYCLE_KINDS_AT_LEAST_AS_SEVERE[base as CycleKind]
  const shapes = all.map(classifyCycle)
  // G2-item is the most general anomaly, so any cycle with an anti-dependency (G-single, G-nonadjacent, G2-item) demonstrates it.
  const shown =
    base === 'G2-item' ? shapes.some((shape) => /^G[-2]/.test(shape)) : shapes.includes(base as CycleKind)
  return shown && shapes.every((shape) => covered.includes(shape))
}

/** For each cycle anomaly, the kinds that are at least as severe. For example, every isolation level that forbids G1c also forbids G0. */
const CYCLE_KINDS_AT_LEAST_AS_SEVERE: Readonly<Record<CycleKind, readonly CycleKind[]>> = {
  G0: ['G0'],
  G1c: ['G0', 'G1c'],
  'G-single': ['G0', 'G1c', 'G-single'],
  'G-nonadjacent': ['G0', 'G1c', 'G-single', 'G-nonadjacent'],
  'G2-item': ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'],
}

function classifyCycle(kinds: readonly Dependency['kind'][]): CycleKind {
  const rws = kinds.filter((kind) => kind === 'rw').length
  if (rws === 0) return kinds.includes('wr') ? 'G1c' : 'G0'
  if (rws === 1) return 'G-single'
  const adjacent = kinds.some((kind, i) => kind === 'rw' && kinds[(i + 1) % kinds.length] === 'rw')
  return adjacent ? 'G2-item' : 'G-nonadjacent'
}
