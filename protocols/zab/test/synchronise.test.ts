import { describe, expect, it } from 'vitest'
import { History } from '../history.js'
import { synchronise } from '../leader.js'
import { transaction } from './bench.js'

const history = new History()
history.startAfter(3, { epoch: 1, counter: 3 })
for (const [epoch, counter] of [
  [1, 4],
  [1, 5],
  [3, 1],
] as const)
  history.append(transaction(epoch, counter))
const snapshot = { index: 3, zxid: { epoch: 1, counter: 3 }, data: '' }

/** For a follower whose last transaction is this one. */
const sent = (epoch: number, counter: number) => {
  const { type, transactions } = synchronise(history, snapshot, { epoch, counter })
  return [type, ...transactions.map(({ zxid }) => `${zxid.epoch}.${zxid.counter}`)]
}

/** The leader has a snapshot up to 1.3, and then 1.4, 1.5 and 3.1. */
describe('what brings a follower in line', () => {
  it.each([
    ['it has all', [3, 1], ['diff']],
    ['it lacks the last', [1, 5], ['diff', '3.1']],
    ['it ends where the snapshot does', [1, 3], ['diff', '1.4', '1.5', '3.1']],
    ['it lacks more than the leader has', [1, 2], ['snap', '1.4', '1.5', '3.1']],
    ['it has more of an epoch than was kept', [1, 7], ['trunc', '3.1']],
    ['it has an epoch of which nothing was kept', [2, 1], ['trunc', '3.1']],
    ['it has more of the last epoch', [3, 4], ['trunc']],
  ] as const)('%s', (_case, [epoch, counter], expected) => {
    expect(sent(epoch, counter)).toEqual(expected)
  })
})
