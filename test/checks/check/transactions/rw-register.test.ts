import { describe, expect, it } from 'vitest'
import { checkRwRegister } from '../../../../src/checks/check/index.js'
import type { Operation } from '../../../../src/checks/history/index.js'
import { Random } from '../random.js'
import { serializable, transactions } from './histories.js'
import { rwRegisterCases } from './rw-register-cases.js'

const kinds = (history: Operation[]) =>
  [...new Set(checkRwRegister(history).anomalies.map(({ kind }) => kind))].sort()

describe('checkRwRegister', () => {
  it.each(Object.entries(rwRegisterCases))(
    'finds the anomaly %s, and accepts a similar valid history',
    (kind, { shows, nearMiss, also = [] }) => {
      expect({ shows: kinds(shows), nearMiss: kinds(nearMiss) }).toEqual({
        shows: [kind, ...also].sort(),
        nearMiss: [],
      })
    },
  )
  it('accepts serializable histories', () => {
    for (let seed = 1; seed <= 20; seed++)
      expect(checkRwRegister(serializable(new Random(seed), 500, 'w')).anomalies).toEqual([])
  })
  it('rejects a value written twice', () => {
    expect(() => checkRwRegister(transactions([[['w', 'x', 1]]], [[['w', 'x', 1]]]))).toThrow(
      '1 is written to x twice, by operations 0 and 1',
    )
    expect(() => checkRwRegister(transactions([[['w', 'x', null]]]))).toThrow(
      'operation 0 writes null to x, which is what a register holds before any write',
    )
  })
})

describe('checkRwRegister on a stale read', () => {
  const history = transactions(
    [[['w', 'x', 1]], { process: 'a', at: [1, 2] }],
    [[['w', 'x', 2]], { process: 'a', at: [3, 4] }],
    [[['r', 'x', 1]], { process: 'a', at: [5, 6] }],
  )

  it.each([
    ['strict-serializable', 'violation'],
    ['strong-snapshot-isolation', 'violation'],
    ['strong-session-serializable', 'violation'],
    ['strong-session-snapshot-isolation', 'violation'],
    ['serializable', 'ok'],
    ['snapshot-isolation', 'ok'],
    ['read-committed', 'ok'],
  ] as const)('by the writing process: at %s, the verdict is %s', (level, verdict) => {
    expect(checkRwRegister(history, { level }).verdict).toBe(verdict)
  })

  it('by another process: reports a violation only at levels that respect real time', () => {
    const [first, second, read] = history
    const others = [first, { ...second, process: 'b' }, { ...read, process: 'c' }]
    expect(checkRwRegister(others).verdict).toBe('violation')
    expect(checkRwRegister(others, { level: 'strong-session-serializable' }).verdict).toBe('ok')
    const open = [first, second, { ...read, process: 'c', invoked: 4 }]
    expect(checkRwRegister(open).verdict).toBe('ok')
  })
})

it('checkRwRegister rejects a transaction step other than r and w', () => {
  const [swap] = transactions([[['swap' as 'w', 'x', 1]]])
  expect(() => checkRwRegister([swap])).toThrow(
    'operation 0 has a step "swap" (["swap","x",1]); allowed are "r", which reads a key, and "w", which writes one',
  )
})

it('checkRwRegister compares arrays and objects structurally', () => {
  const history = transactions([[['w', 'x', { a: [1] }]]], [[['r', 'x', { a: [1] }]]])
  expect(checkRwRegister(history).anomalies).toEqual([])
  expect(checkRwRegister(transactions([[['r', 'x', { a: [2] }]]], ...[])).verdict).toBe('violation')
})

it('checkRwRegister assumes no session order between operations without a process id', () => {
  const history = transactions(
    [[['w', 'x', 1]], { process: 'unnamed', at: [1, 2] }],
    [[['r', 'x', null]], { process: 'unnamed', at: [3, 4] }],
  )
  expect(checkRwRegister(history, { level: 'strong-session-serializable' }).verdict).toBe('ok')
  expect(checkRwRegister(history).anomalies.map(({ kind }) => kind)).toEqual(['G-single-realtime'])
})

it('checkRwRegister finds a serializability violation in a history that also violates session order', () => {
  const history = transactions(
    [
      [
        ['r', 'x', 1],
        ['w', 'y', 5],
      ],
      { process: 'a', at: [0, 3] },
    ],
    [
      [
        ['w', 'x', 1],
        ['w', 'y', 2],
      ],
      { process: 'a', at: [3, 4] },
    ],
    [
      [
        ['r', 'x', 1],
        ['r', 'y', 2],
        ['w', 'x', 3],
      ],
      { at: [3, 6] },
    ],
  )
  expect(checkRwRegister(history, { level: 'serializable' }).verdict).toBe('violation')
})
