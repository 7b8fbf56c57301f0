import { describe, expect, it } from 'vitest'
import {
  checkListAppend,
  checkRwRegister,
  type Step,
  verifyTransactions,
} from '../../../../src/checks/check/index.js'
import { Random } from '../random.js'
import { checkers } from './compare.js'
import { concurrent, serializable } from './histories.js'
import type { Kind } from './random-transactions.js'

/**
 * Returns a ring of pairs of transactions. Each pair writes a key that nobody reads, and misses the writes of the next pair. Each of the
 * 2^pairs orders has a cycle of its own, in which no two anti-dependencies are adjacent.
 */
function ring(pairs: number, f: Kind) {
  const steps = (i: number, side: number): Step[] => [
    ['r', `own ${(i + 1) % pairs} 0`, null],
    ['r', `own ${(i + 1) % pairs} 1`, null],
    [f, `own ${i} ${side}`, 1],
    [f, `shared ${i}`, side],
  ]
  return concurrent(...Array.from({ length: 2 * pairs }, (_, i) => steps(i >> 1, i & 1)))
}

describe.each(checkers)('$model, where no read shows the order of some writes', ({ model, f, check }) => {
  const seen = (value: number) => (f === 'append' ? [value] : value)

  it('reports a violation if each order has a cycle', () => {
    const history = concurrent(
      [['r', 'x', null], [f, 'y', 2]],
      [[f, 'x', 1]],
      [['r', 'x', seen(1)], ['r', 'y', null], [f, 'y', 3]],
    ) // prettier-ignore
    const result = check(history, { level: 'snapshot-isolation' })
    expect(result).toMatchObject({ verdict: 'violation', strongest: ['read-atomic'] })
    expect(verifyTransactions(history, model, result)).toBeUndefined()
  })

  it('names the weakest level that all orders violate, and proves it for each order', () => {
    const history = ring(3, f)
    const result = check(history, { level: 'snapshot-isolation' })
    expect(result).toMatchObject({ verdict: 'violation', certain: ['read-atomic', 'consistent-view'] })
    const [anomaly] = result.anomalies
    const cases = anomaly.cases!
    expect([anomaly.kind, cases.length]).toEqual(['G-nonadjacent', 8])
    const verify = (changed: typeof cases) =>
      verifyTransactions(history, model, {
        ...result,
        anomalies: result.anomalies.with(0, { ...anomaly, cases: changed }),
      })
    expect(verify(cases)).toBeUndefined()
    expect(verify(cases.slice(1))).toMatch(/do not cover all orders/)
    expect(verify(cases.with(0, { ...cases[0], cycle: cases[1].cycle }))).toMatch(/does not follow/)
  })

  it('finds an order for a long history without times', () => {
    const history = serializable(new Random(1), 1_000, f).map((operation) => ({
      ...operation,
      process: operation.id,
      invoked: 0,
      completed: 1,
    }))
    const result = check(history)
    expect(result.certificate()?.level).toBe('strict-serializable')
    expect(verifyTransactions(history, model, result)).toBeUndefined()
  })
})

it('checkListAppend describes the cycle for each possible order of unobserved writes', () => {
  const history = concurrent(
    [['r', 'x', []], ['append', 'y', 2]],
    [['append', 'x', 1]],
    [['r', 'x', [1]], ['r', 'y', []], ['append', 'y', 3]],
  ) // prettier-ignore
  expect(
    checkListAppend(history, { level: 'snapshot-isolation' }).anomalies[0].description,
  ).toMatchInlineSnapshot(
    `"G-single: no read shows the order of some writes, but each order gives a cycle. If T0 wrote y before T2: T0 precedes T2, because the latter wrote 3 to y after the former's 2; T2 precedes T0, because the former read y without the latter's 2. If T2 wrote y before T0: T2 precedes T0, because the latter wrote 2 to y after the former's 3; T0 precedes T1, because the former read x without the latter's 1; T1 precedes T2, because the latter read in x the former's 1. So no order of these transactions is possible"`,
  )
})

it('checkListAppend returns unknown if there are too many write orders to try', { tags: 'long' }, () => {
  // T58 misses a write of T0. In one process, that violates the stronger levels without a search.
  const history = ring(30, 'append').map((operation) =>
    [0, 58].includes(operation.id) ? { ...operation, process: 'one' } : operation,
  )
  const result = checkListAppend(history, { level: 'snapshot-isolation' })
  expect(result).toMatchObject({ verdict: 'unknown', certain: ['read-atomic', 'consistent-view'] })
  expect(result.missing).toMatch(/^no read shows the order of some writes, and a search of \d+ steps/)
  expect(result.broken).toContain('serializable')
  expect(verifyTransactions(history, 'list-append', result)).toBeUndefined()
  expect(verifyTransactions(history, 'list-append', { ...result, verdict: 'ok' })).toMatch(
    /by the anomalies unknown/,
  )
})

it('read-atomic forbids missing a write of a transaction whose other append is visible in the middle of a list', () => {
  const history = concurrent(
    [['append', 'x', 1], ['append', 'y', 1]],
    [['append', 'x', 2]],
    [['r', 'x', [1, 2]], ['r', 'y', []]],
  ) // prettier-ignore
  const result = checkListAppend(history, { level: 'read-atomic' })
  expect(result).toMatchObject({ verdict: 'violation', strongest: ['read-committed'] })
  expect(verifyTransactions(history, 'list-append', result)).toBeUndefined()
})

it('read-atomic forbids reading two registers from different transactions that each wrote both', () => {
  const history = concurrent(
    [['w', 'x', 1], ['w', 'y', 1]],
    [['w', 'x', 2], ['w', 'y', 2]],
    [['r', 'x', 1], ['r', 'y', 2]],
  ) // prettier-ignore
  const result = checkRwRegister(history, { level: 'read-atomic' })
  expect(result).toMatchObject({ verdict: 'violation', strongest: ['read-committed'] })
  expect(verifyTransactions(history, 'rw-register', result)).toBeUndefined()
})
