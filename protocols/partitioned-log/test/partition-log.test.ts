import { describe, expect, it } from 'vitest'
import type { Disk } from 'seedbed'
import { PartitionLog } from '../partition-log.js'

/** A disk that stores nothing. */
const disk = { append: () => {}, truncate: () => {} } as unknown as Disk

/** Returns a log with entries of these epochs. */
function logOf(...epochs: readonly number[]): PartitionLog {
  const log = new PartitionLog(disk, 'log')
  log.append(
    epochs.map((epoch, sequence) => ({ epoch, producer: `c${sequence % 2}`, sequence, value: null })),
  )
  return log
}

/** Returns the length of the follower's log after it has found its common part with the leader's. */
function keeps(follower: PartitionLog, leader: PartitionLog): number {
  while (!leader.continues(follower.end, follower.lastEpoch)) {
    const common = leader.endOf(follower.lastEpoch)
    follower.truncate(Math.min(common.end, follower.endOf(common.epoch).end))
  }
  return follower.end
}

describe('a follower cuts its log to the common part with the leader', () => {
  it.each([
    ['its log is a prefix', [1, 1], [1, 1, 2], 2],
    ['it has more entries of the same epoch', [1, 1, 1], [1, 1], 2],
    ['the leader began an epoch earlier', [1, 1, 1], [1, 2], 1],
    ['each has an epoch that the other lacks (KIP-279)', [1, 1, 3, 3], [1, 1, 1, 2], 2],
    ['there is no common part', [2, 2], [3], 0],
    ['the log of the leader is empty', [1], [], 0],
  ])('%s', (_case, follower, leader, kept) => {
    expect(keeps(logOf(...follower), logOf(...leader))).toBe(kept)
  })
})

it('knows the offset of the newest message of each producer, also after a cut', () => {
  const log = logOf(1, 1, 1, 1)
  expect([log.newestOf('c0'), log.newestOf('c1'), log.newestOf('c2')]).toEqual([2, 3, undefined])
  log.truncate(2)
  expect([log.newestOf('c0'), log.newestOf('c1')]).toEqual([0, 1])
})
