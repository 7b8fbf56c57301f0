import { nemesis, scenario } from 'seedbed'
import { validateFaults } from 'seedbed/faults'
import { seedRunner } from 'seedbed/search'
import { seedPlanner } from '../../../src/runs/run/run.js'
import { describe, expect, it } from 'vitest'
import { validateDrawnFaults, createCachedValidator } from '../../../src/engine/faults/validate.js'
import { getPlanBounds } from '../../../src/runs/scenario/node-ids.js'

describe('the fast path of fault validation', () => {
  const idle = scenario({
    name: 'idle',
    servers: { count: 5, process: class {} },
    faults: nemesis(),
    duration: 3000,
    checks: [],
  })
  const bounds = getPlanBounds(idle.options({}))

  it('returns the same JSON for generated faults as the full validation', async () => {
    const planOf = seedPlanner(idle)
    for (let seed = 0; seed < 150; seed++) {
      const { faults } = await planOf(seed)
      expect(JSON.stringify(validateDrawnFaults(faults, bounds))).toBe(
        JSON.stringify(validateFaults(faults, bounds)),
      )
    }
  })

  it('checks a cached fault against the duration and nodes of each plan', () => {
    const [validate, faults] = [createCachedValidator(), [{ fault: 'crash', node: 'n5', at: 100 }] as const]
    expect(validate(faults, bounds)).toEqual(faults)
    expect(() => validate(faults, { ...bounds, duration: 50 })).toThrow('faults[0].at')
    expect(() => validate(faults, { ...bounds, nodes: ['n1'] })).toThrow('faults[0].node')
  })

  it('is not used for a custom nemesis', async () => {
    const faults = () => [{ fault: 'loss' as const, at: 5, rate: 7 }]
    const lossy = scenario({
      name: 'lossy',
      servers: { count: 2, process: class {} },
      faults,
      duration: 100,
      checks: [],
    })
    await expect(seedRunner(lossy)(101)).rejects.toThrow('faults[0].rate')
  })
})
