import { describe, expect, it } from 'vitest'
import { at, type Fault, run } from 'seedbed'
import type { CoordinatorEntry } from '../coordinator.js'
import type { ResultsTransaction } from '../results.js'
import { streamExactlyOnce } from '../scenarios.js'

/** Returns the number of attempts, and the counts in each committed transaction. Its name begins with the attempt that has prepared it. */
async function runJob(...faults: readonly Fault[]) {
  const { trace, violations } = await run(streamExactlyOnce, {
    seed: 1,
    trace: true,
    plan: {
      operations: [100, 300, 310].map((ms, id) => ({
        id,
        client: 'c1',
        at: ms,
        input: { id: `r-${id}`, key: 'a' },
      })),
      faults,
      calm: true,
      probes: false,
    },
  })
  expect(violations).toEqual([])
  const written = <E>(name: string): readonly E[] =>
    [...trace!].flatMap(({ payload }) => {
      const { file, payload: entry } = (payload ?? {}) as { file?: string; payload?: E }
      return file === name ? [entry!] : []
    })
  return {
    attempts: written<CoordinatorEntry>('checkpoints').filter((entry) => 'attempt' in entry).length,
    committed: written<ResultsTransaction>('results')
      .filter(({ results }) => results.length > 0)
      .map(({ transaction, results }) => [transaction, results.map(({ count }) => count)]),
  }
}

describe('a sink', () => {
  // The first attempt ends when all tasks have reported that they have started.
  const committed = [
    ['2.2', [1]],
    ['2.3', [2, 3]],
  ]

  it('commits the results between two barriers together', async () => {
    expect(await runJob()).toEqual({ attempts: 2, committed })
  })

  it('commits prepared results after a failure between the two phases', async () => {
    const crash = at(400).crash('sink', { afterEffects: 2, restartAfter: 0 }).lasting(1_000)
    expect(await runJob(crash)).toEqual({ attempts: 3, committed })
  })
})
