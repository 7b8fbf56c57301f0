import { describe, expect, it } from 'vitest'
import { listBatchesFrom } from '../../../../src/tools/cli/queue/jobs.js'
import { type QueuedCampaign, findCodeMismatch } from '../../../../src/tools/cli/queue/order.js'
import { ProgressEstimator } from '../../../../src/tools/cli/queue/pace.js'

describe('the batches of a queued campaign', () => {
  it.each([
    [0, 1],
    [7, 100],
    [199, 50_001],
    [5, 1_000_000],
  ])('start at seed %i and contain each of %i seeds exactly once', (from, seeds) => {
    let next = from
    for (const batch of listBatchesFrom({ from, seeds } as QueuedCampaign, from)) {
      if (batch.from !== next || batch.seeds < 1 || batch.seeds > 200) expect.fail(JSON.stringify(batch))
      next += batch.seeds
    }
    expect(next).toBe(from + seeds)
  })
})

it('a queue worker rejects a campaign that needs a different Node version', () => {
  expect(findCodeMismatch({ node: '18.0.0' } as QueuedCampaign)).toBe(
    `the campaign needs Node 18.0.0, and this is Node ${process.versions.node}`,
  )
})

it('the estimated remaining time of a queued campaign uses the rate of the last minute', () => {
  const pace = new ProgressEstimator()
  expect(pace.describe(500, 100_000, 0)).toEqual([])
  expect(pace.describe(1_500, 100_000, 50_000)).toEqual(['20 runs/s', '82 min left'])
  expect(pace.describe(51_500, 100_000, 100_000)).toEqual(['1,000 runs/s', '49 s left'])
  // Redis has lost its data.
  expect(pace.describe(0, 100_000, 101_000)).toEqual([])
})
