import { describe, expect, it } from 'vitest'
import { hunt } from 'seedbed/search'
import { adding, forgetful } from './broken.js'

describe('hunt(), which searches for a seed that exposes a mutant', () => {
  it('runs seeds of a mutant until the expected check catches it', async () => {
    const { caught, runs } = await hunt(adding, forgetful, { runs: 200 })
    expect(caught).toMatchObject({
      seed: runs - 1,
      mutant: 'forgetful',
      verdict: 'fail',
      violations: [{ check: 'never-less' }],
    })
    expect((await hunt(adding, forgetful, { runs: 200, from: runs - 1 })).runs).toBe(1)
  })

  it('stops at its run limit, and counts the violations of other checks', async () => {
    const { caught, runs, others } = await hunt(
      adding,
      { ...forgetful, caughtBy: 'another-check' },
      { runs: 30 },
    )
    expect([caught, runs]).toEqual([undefined, 30])
    expect(others['never-less']).toBeGreaterThan(0)
  })

  it('finds no violation in correct code', async () => {
    const { server: _server, ...right } = forgetful
    expect(await hunt(adding, right, { runs: 30 })).toMatchObject({ runs: 30, others: {} })
  })
})
