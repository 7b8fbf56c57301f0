import { describe, expect, it } from 'vitest'
import { getMedianRuns } from '../../../../src/tools/cli/mutants/hunt-mutants.js'

const outcome = (runs: number, seed?: number) => ({ runs, others: {}, ...(seed !== undefined && { seed }) })

describe('the median number of runs needed to catch a mutant', () => {
  it.each([
    ['is the only value for one campaign', [outcome(7, 1)], 7],
    ['is the middle value for three campaigns', [outcome(9, 1), outcome(1, 1), outcome(4, 1)], 4],
    [
      'is the mean of the two middle values for four campaigns',
      [outcome(9, 1), outcome(1, 1), outcome(4, 1), outcome(6, 1)],
      5,
    ],
    [
      'ranks a campaign that missed the mutant as the longest',
      [outcome(2000), outcome(1, 1), outcome(4, 1)],
      4,
    ],
    ['is null if half of the campaigns missed the mutant', [outcome(2000), outcome(4, 1)], null],
  ])('%s', (_what, outcomes, median) => {
    expect(getMedianRuns(outcomes)).toBe(median)
  })
})
