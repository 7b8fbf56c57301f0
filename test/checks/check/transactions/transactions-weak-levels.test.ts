import { describe, expect, it } from 'vitest'
import {
  checkListAppend,
  checkRwRegister,
  type Step,
  verifyTransactions,
} from '../../../../src/checks/check/index.js'
import { concurrent, transactions } from './histories.js'

describe.each([
  ['list-append', 'append', checkListAppend],
  ['rw-register', 'w', checkRwRegister],
] as const)('the %s checker at read-committed, when a transaction reads a key twice', (model, f, check) => {
  const write = (key: string, value: number): Step => [f, key, value]
  const readTwice = (key: string, value: number): Step[] => [
    ['r', key, null],
    ['r', key, f === 'append' ? [value] : value],
  ]

  it.each([
    ['G1a', transactions([[write('x', 1)], { outcome: 'fail' }], [readTwice('x', 1)])],
    ['G1b', transactions([[write('x', 1), write('x', 2)]], [readTwice('x', 1)])],
    ['G1c', transactions([[write('x', 1), ...readTwice('y', 2)]], [[write('y', 2), ...readTwice('x', 1)]])],
    ['garbage-read', transactions([readTwice('x', 1)])],
  ])('finds the anomaly %s in the second read', (kind, history) => {
    const result = check(history, { level: 'read-committed' })
    expect([result.verdict, result.anomalies[0].kind]).toEqual(['violation', kind])
    expect(verifyTransactions(history, model, result)).toBeUndefined()
  })

  it('accepts a value that was committed between the two reads', () => {
    const history = transactions([[write('x', 1)]], [readTwice('x', 1)])
    expect(check(history, { level: 'read-committed' })).toMatchObject({
      verdict: 'ok',
      strongest: ['read-committed'],
    })
  })
})

describe('list-append at read-uncommitted', () => {
  const appends = (...values: number[]): Step[] => values.map((value) => ['append', 'x', value])
  const read = (...values: number[]): Step => ['r', 'x', values]

  it.each([
    [
      'G0',
      'a read that contradicts its transaction',
      transactions([appends(1, 3)], [[...appends(2), read(1, 2, 3)]]),
    ],
    [
      'duplicate-elements',
      'a read that is not the longest',
      transactions([appends(1, 2, 3)], [[read(1, 2, 3)]], [[read(1, 1)]]),
    ],
    [
      'garbage-read',
      'a read that is not the longest',
      transactions([appends(1, 2)], [[read(1, 2)]], [[read(9)]]),
    ],
  ])('finds the anomaly %s in %s', (kind, _, history) => {
    const result = checkListAppend(history, { level: 'read-uncommitted' })
    expect([result.verdict, result.anomalies[0].kind]).toEqual(['violation', kind])
    expect(verifyTransactions(history, 'list-append', result)).toBeUndefined()
  })
})

describe('a cycle of writes', () => {
  const appends = (value: number): Step[] => [['append', 'x', value], ['append', 'y', value]] // prettier-ignore

  it('is allowed at read-uncommitted if one of its transactions may have aborted', () => {
    const reads: Step[] = [['r', 'x', [1, 2]], ['r', 'y', [2, 1]]] // prettier-ignore
    const history = transactions([appends(1)], [appends(2), { outcome: 'info' }], [reads])
    const result = checkListAppend(history)
    expect(result.strongest).toEqual(['read-uncommitted'])
    expect(verifyTransactions(history, 'list-append', result)).toBeUndefined()
  })

  it('is found if one transaction appends before and after another, even if its second append is never read', () => {
    const history = concurrent([['append', 'x', 1], ['append', 'x', 3]], [['append', 'x', 2]], [['r', 'x', [1, 2]]]) // prettier-ignore
    const result = checkListAppend(history, { level: 'read-uncommitted' })
    expect([result.verdict, result.anomalies[0].kind]).toEqual(['violation', 'G0'])
    expect(verifyTransactions(history, 'list-append', result)).toBeUndefined()
  })

  it('is found if a second read shows the version that is overwritten', () => {
    const steps = (read: number, written: number): Step[] => [['r', 'x', null], ['r', 'x', read], ['w', 'x', written]] // prettier-ignore
    const history = concurrent(steps(1, 2), steps(2, 1))
    const result = checkRwRegister(history)
    expect(result.strongest).toEqual([])
    expect(verifyTransactions(history, 'rw-register', result)).toBeUndefined()
  })
})

it('read-committed forbids a transaction to read its own appends in a different order', () => {
  const history = concurrent([['append', 'x', 1], ['append', 'x', 2], ['r', 'x', [2, 1]]]) // prettier-ignore
  const result = checkListAppend(history, { level: 'read-committed' })
  expect([result.verdict, result.anomalies[0].kind]).toEqual(['violation', 'incompatible-order'])
  expect(verifyTransactions(history, 'list-append', result)).toBeUndefined()
})
