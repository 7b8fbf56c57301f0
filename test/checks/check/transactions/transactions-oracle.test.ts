import { expect, it } from 'vitest'
import { consistencyLevels, TransactionError } from '../../../../src/checks/check/index.js'
import { Random } from '../random.js'
import { definitions } from './brute-force.js'
import { checkers, compareTransactions, repeatsValue } from './compare.js'
import { randomTransactions } from './random-transactions.js'

it('the brute-force oracle defines every isolation level', () => {
  expect(Object.keys(definitions)).toEqual(consistencyLevels)
})

it(
  'each transaction checker agrees with the brute-force oracle at every isolation level',
  { tags: 'long' },
  () => {
    const rows = compareTransactions(150, 1)
    expect(rows).toHaveLength(2 * consistencyLevels.length)
    for (const row of rows) {
      expect(row).toEqual({ ...row, wrongPasses: 0, falseAlarms: 0, unknown: 0 })
      expect(Math.min(row.violations, row.compared - row.violations), row.name).toBeGreaterThanOrEqual(5)
    }
  },
)

it.each(checkers)(
  '$model rejects each history in which a value is written to a key twice',
  ({ f, check }) => {
    const random = new Random(1)
    const histories = Array.from({ length: 300 }, () => randomTransactions(random, f)).filter(repeatsValue)
    expect(histories.length).toBeGreaterThan(0)
    for (const history of histories) expect(() => check(history)).toThrow(TransactionError)
  },
)
