// @module-tag long
import { describe, expect, it } from 'vitest'
import {
  checkListAppend,
  checkRwRegister,
  verifyTransactions,
  type Step,
} from '../../../../src/checks/check/index.js'
import type { Operation } from '../../../../src/checks/history/index.js'
import { Random } from '../random.js'
import { serializable } from './histories.js'

/** A serializable history in which one read, behind the middle, shows what a key held some writes before. */
function withStaleRead(seed: number, f: 'append' | 'w'): { history: Operation[]; stale: Operation } {
  const history = serializable(new Random(seed), 5_000, f)
  const late = history.slice(2_500).find((operation) => {
    const [first, ...rest] = operation.output as readonly Step[]
    if (first[0] !== 'r' || rest.some(([, key]) => key === first[1])) return false
    return olderValue(history, operation, first[1]) !== undefined
  })!
  const [[, key], ...rest] = late.output as readonly Step[]
  const stale = { ...late, output: [['r', key, olderValue(history, late, key)], ...rest] }
  return { history: history.with(late.id, stale), stale }
}

/** What a key held when its last write but five had returned; all five returned before the read began. */
function olderValue(history: readonly Operation[], { invoked }: Operation, key: unknown): unknown {
  const before = history.filter(({ completed }) => completed! < invoked)
  const written = before
    .flatMap(({ output, completed }) =>
      (output as readonly Step[]).flatMap(([g, k, value]) =>
        g !== 'r' && k === key ? [{ value, completed }] : [],
      ),
    )
    .sort((a, b) => a.completed! - b.completed!)
  if (written.length < 8) return undefined
  const { value } = written[written.length - 8]
  const lists = history.flatMap(({ output }) =>
    (output as readonly Step[]).flatMap(([g, k, read]) =>
      g === 'r' && k === key && Array.isArray(read) && read.includes(value) ? [read as unknown[]] : [],
    ),
  )
  return lists.length === 0 ? value : lists[0].slice(0, lists[0].indexOf(value) + 1)
}

describe.each([
  ['list-append', 'append', checkListAppend],
  ['rw-register', 'w', checkRwRegister],
] as const)('one stale read among 5,000 transactions, %s', (model, f, check) => {
  it('is reported as a cycle between the read and an earlier completed write that it missed', () => {
    const { history, stale } = withStaleRead(1, f)
    const result = check(history)
    const [{ cycle = [], transactions }] = result.anomalies
    expect(result.verdict).toBe('violation')
    expect(transactions.map(({ operation }) => operation)).toContain(stale)
    expect(cycle.map(({ kind }) => kind)).toEqual(['rw', expect.stringMatching(/^(process|realtime)$/)])
    expect(verifyTransactions(history, model, result)).toBeUndefined()
  })
})
