import { describe, expect, it } from 'vitest'
import { run, type Plan } from 'seedbed'
import { raftElections } from 'seedbed/scenarios'
import { small } from './small.js'

const coverage = async (seed: number, plan?: Plan) =>
  (await run(small, { seed, coverage: true, ...(plan ? { plan } : { strategy: 'swarm' }) })).coverage!

describe('the coverage of a run', () => {
  it('is collected only on request, is deterministic, and does not change the digest', async () => {
    for (const scenario of [small, raftElections]) {
      const plain = await run(scenario, { seed: 2 })
      const covered = await run(scenario, { seed: 2, coverage: true })
      expect(plain.coverage).toBeUndefined()
      expect(covered.digest).toBe(plain.digest)
      expect(covered.coverage!.length).toBeGreaterThan(20)
      expect(new Set(covered.coverage).size).toBe(covered.coverage!.length)
      expect((await run(scenario, { seed: 2, coverage: true })).coverage).toEqual(covered.coverage)
    }
  })

  it('grows with faults and operations', async () => {
    const { plan } = await run(small, { seed: 2, strategy: 'swarm' })
    const whole = new Set(await coverage(2, plan))
    const quiet = await coverage(2, { faults: [], operations: [] })
    expect(quiet.length).toBeGreaterThan(0)
    expect(whole.size).toBeGreaterThan(quiet.length)
    const crashes: Plan['faults'] = [{ fault: 'crash', node: 'n1', at: 500, until: 900 }]
    const crashed = await coverage(2, { faults: crashes, operations: [] })
    expect(crashed.some((feature) => !quiet.includes(feature))).toBe(true)
  })

  it('overlaps by more than 30 % between two seeds', async () => {
    const [one, two] = [await coverage(3), new Set(await coverage(5))]
    const shared = one.filter((feature) => two.has(feature)).length
    expect(shared / one.length).toBeGreaterThan(0.3)
  })
})
