import { sameValue, toMapKey, formatKey } from '../values.js'
import type { Anomaly } from './anomaly.js'
import {
  findElementIndex,
  type Key,
  type RecordedTransactions,
  isReadOfValue,
  type Step,
  getStepsAtKey,
  type Transaction,
  type TransactionModel,
} from './transaction.js'
import { verifyWriteOrderCases } from './verify-cycle.js'

/**
 * Verifies the evidence of one anomaly against the recorded transactions.
 *
 * @returns the error, or `undefined` if there is none
 */
export function verifyAnomaly(anomaly: Anomaly, recorded: RecordedTransactions): string | undefined {
  const { transactions, cycle, cases, key, values = [], shownBy, kind } = anomaly
  const all = [...transactions, ...(shownBy ? [shownBy] : []), ...(cycle ?? []).map(({ from }) => from)]
  const stranger = all.find(({ operation }) => !recorded.known.has(operation))
  if (stranger) return `transaction ${stranger.operation.id} is not in the history`
  if (cycle) return verifyWriteOrderCases(kind, [{ assumed: [], cycle }], recorded)
  if (cases) return verifyWriteOrderCases(kind, cases, recorded)
  if (key === undefined || transactions.length === 0 || values.length === 0) return 'there is no evidence'
  return hasEvidence(anomaly, key, values, recorded)
    ? undefined
    : `the transactions at ${formatKey(key)} do not show it`
}

function hasEvidence(
  { kind, transactions, shownBy }: Anomaly,
  key: Key,
  [value, second, ...more]: readonly unknown[],
  { written, model }: RecordedTransactions,
): boolean {
  const [a, b] = transactions
  const [first, other] = transactions.map((transaction) => getStepsAtKey(transaction, key))
  const wrote = ([f, , v]: Step): boolean => f !== 'r' && sameValue(v, value)
  const read = (step: Step): boolean => isReadOfValue(step, value, model)
  switch (kind) {
    case 'G1a':
      return a.operation.outcome === 'fail' && first.some(wrote) && other.some(read)
    case 'G1b': {
      // In a list, a value must be adjacent to its transaction's previous and next appends. In a register, only the last written value
      // may be visible.
      const writes = first.filter(([f]) => f !== 'r').map(([, , v]) => v)
      const at = writes.findIndex((v) => sameValue(v, value))
      const parted = ([, , list]: Step): boolean => {
        if (model === 'rw-register') return at + 1 < writes.length
        const i = findElementIndex(list, value)
        const differs = (by: number): boolean =>
          at + by in writes && !sameValue((list as unknown[])[i + by], writes[at + by])
        return differs(1) || differs(-1)
      }
      return a !== b && at !== -1 && other.some((step) => read(step) && parted(step))
    }
    case 'internal':
      return model === 'rw-register' ? hasInconsistentRegisterRead(first) : hasInconsistentListRead(first)
    case 'future-read':
      return first.some((step, i) => read(step) && first.slice(i + 1).some(wrote))
    case 'dirty-update': {
      const lists = shownBy ? getStepsAtKey(shownBy, key).filter(read) : []
      const overwrote =
        other.some(([f, , v]) => f !== 'r' && sameValue(v, second)) && b.operation.outcome !== 'fail'
      const inOrder = ([, , list]: Step): boolean =>
        findElementIndex(list, value) < findElementIndex(list, second)
      return a.operation.outcome === 'fail' && first.some(wrote) && overwrote && lists.some(inOrder)
    }
    case 'lost-update':
      return a !== b && [first, other].every((steps) => isReadModifyWrite(steps, value, model))
    case 'fractured-read':
      return (
        a !== b &&
        first.some(wrote) &&
        hasMissedWrite(other, value, a, key, model) &&
        hasSeenWriteAtOtherKey(b, a, key, model)
      )
    case 'write-conflict': {
      const wroteSecond = ([f, , v]: Step): boolean => f !== 'r' && sameValue(v, second)
      return (
        a !== b &&
        first.some(wrote) &&
        other.some(wroteSecond) &&
        [a, b].every(({ operation }) => operation.outcome === 'ok') &&
        hasMissedAnyWrite(a, b, model) &&
        hasMissedAnyWrite(b, a, model)
      )
    }
    case 'duplicate-elements':
      return first.some(
        ([f, , list]) =>
          f === 'r' && ((list ?? []) as unknown[]).filter((element) => sameValue(element, value)).length > 1,
      )
    case 'incompatible-order':
      if (transactions.length === 1) return hasReorderedOwnAppends(first, value, second)
      return first.some((one) =>
        other.some((two) => one[0] === 'r' && two[0] === 'r' && hasDivergentLists(one, two)),
      )
    case 'garbage-read':
      return first.some(read) && !written.get(toMapKey(key))?.has(toMapKey(value))
    case 'cyclic-versions': {
      // Transaction i must have read value i - 1 of the cycle, and then written value i.
      const circle = [value, ...(second === undefined ? [] : [second]), ...more]
      return transactions.every((transaction, i) => {
        const steps = getStepsAtKey(transaction, key)
        const before = circle[(i + circle.length - 1) % circle.length]
        const last = steps.findLastIndex(([f]) => f !== 'r')
        return (
          sameValue(steps[last]?.[2], circle[i]) &&
          steps.slice(0, last).some((step) => isReadOfValue(step, before, model))
        )
      })
    }
    default:
      return false
  }
}

/** Returns whether a transaction's first access to `key` is a read that certainly missed the `value` that `writer` wrote there. */
function hasMissedWrite(
  [first]: readonly Step[],
  value: unknown,
  writer: Transaction,
  key: Key,
  model: TransactionModel,
): boolean {
  if (first?.[0] !== 'r') return false
  const [, , read] = first
  if (model === 'list-append') return findElementIndex(read, value) === -1
  if (read === null) return true
  const [before] = getStepsAtKey(writer, key)
  return before[0] === 'r' && sameValue(before[2], read) && !sameValue(read, value)
}

/** Returns whether `reader` saw a write of `writer` at any key except `but`. This is one half of the proof of a fractured read. */
function hasSeenWriteAtOtherKey(
  reader: Transaction,
  writer: Transaction,
  but: Key,
  model: TransactionModel,
): boolean {
  return writer.steps.some(
    ([f, key, value]) =>
      f !== 'r' &&
      key !== but &&
      getStepsAtKey(reader, key).some((step) => isReadOfValue(step, value, model)),
  )
}

function hasMissedAnyWrite(reader: Transaction, writer: Transaction, model: TransactionModel): boolean {
  return writer.steps.some(
    ([f, key, value]) => f !== 'r' && hasMissedWrite(getStepsAtKey(reader, key), value, writer, key, model),
  )
}

function isReadModifyWrite(
  [first, ...rest]: readonly Step[],
  value: unknown,
  model: TransactionModel,
): boolean {
  if (first?.[0] !== 'r' || !rest.some(([f]) => f !== 'r')) return false
  return model === 'list-append' ? sameValue(first[2] ?? [], value ?? []) : sameValue(first[2], value)
}

/** Returns whether a transaction appended two elements, and read the second one without the first one before it. */
function hasReorderedOwnAppends(steps: readonly Step[], first: unknown, second: unknown): boolean {
  const isInOrder = (list: unknown): boolean =>
    findElementIndex(list, first) !== -1 && findElementIndex(list, first) < findElementIndex(list, second)
  return (
    isInOrder(steps.filter(([f]) => f !== 'r').map(([, , value]) => value)) &&
    steps.some(([f, , list]) => f === 'r' && findElementIndex(list, second) !== -1 && !isInOrder(list))
  )
}

/** Returns whether neither list is a prefix of the other. */
function hasDivergentLists([, , one]: Step, [, , two]: Step): boolean {
  const a = (one ?? []) as unknown[]
  const b = (two ?? []) as unknown[]
  return a.some((value, i) => i < b.length && !sameValue(value, b[i]))
}

/** Returns whether some read of a register differs from the last value that the same transaction had read or written there. */
function hasInconsistentRegisterRead(steps: readonly Step[]): boolean {
  return steps.some(([f, , read], i) => f === 'r' && i > 0 && !sameValue(steps[i - 1][2], read))
}

/**
 * Returns whether some read of a list differs from the last list that the same transaction had read, followed by its own appends since
 * then.
 */
function hasInconsistentListRead(steps: readonly Step[]): boolean {
  return steps.some(([f, , read], i) => {
    if (f !== 'r' || i === 0) return false
    const earlier = steps.slice(0, i)
    const since = earlier.findLastIndex(([g]) => g === 'r')
    const appended = earlier.slice(since + 1)
    const list = (read ?? []) as unknown[]
    const base = since === -1 ? undefined : ((earlier[since][2] ?? []) as unknown[])
    const from = list.length - appended.length
    if (from < 0 || (base && base.length !== from)) return true
    return (
      appended.some(([, , value], j) => !sameValue(list[from + j], value)) ||
      (base?.some((value, j) => !sameValue(list[j], value)) ?? false)
    )
  })
}
