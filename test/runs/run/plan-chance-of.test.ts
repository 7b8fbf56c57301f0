import { describe, expect, it } from 'vitest'
import { run, type Plan } from 'seedbed'
import { small } from './small.js'

describe('plan.chanceOf', () => {
  it('makes a run use the random numbers of the given seed', async () => {
    const { plan, digest } = await run(small, { seed: 5, strategy: 'swarm' })
    expect((await run(small, { seed: 8, plan: { ...plan, chanceOf: 5 } })).digest).toBe(digest)
    expect((await run(small, { seed: 8, plan })).digest).not.toBe(digest)
  })

  it('must be a non-negative integer', async () => {
    const plan: Plan = { faults: [], operations: [], chanceOf: -1 }
    await expect(run(small, { seed: 1, plan })).rejects.toThrow(
      'chanceOf must be a non-negative integer, but got -1',
    )
  })
})
