import { describe, expect, it } from 'vitest'
import { at, onlyFaults, run, type RunResult, scenario, type ScenarioOptions, seconds } from 'seedbed'
import { maelstrom, type MaelstromOptions } from 'seedbed/node'
import { upgradePlan } from '../../../src/stored/plan.js'

const starting = (
  way: string,
  options: Partial<MaelstromOptions> = {},
  more: Partial<ScenarioOptions> = {},
) =>
  scenario({
    name: 'starts',
    ...maelstrom('../node/programs/maelstrom-starts.cjs', {
      workload: 'unique-ids',
      nodes: 3,
      requests: 5,
      args: [way],
      ...options,
    }),
    duration: 10,
    ...more,
  })

const checksOf = ({ violations }: RunResult): string[] => violations.map(({ check }) => check)

/** Returns the times at which nodes have logged a word, ms. */
function timesOf({ trace }: RunResult, word: string): number[] {
  const lines = JSON.stringify([...trace!]).matchAll(new RegExp(`! ${word} at ([\\d.]+)`, 'g'))
  return [...lines].map(([, time]) => Number(time) - Date.parse('2030-01-01'))
}

describe('the nodes of Maelstrom', () => {
  it.each(['date', 'hrtime'])('read different values of %s at their start', async (way) => {
    for (let seed = 0; seed < 4; seed++) expect(checksOf(await run(starting(way), { seed }))).toEqual([])
  })

  it('start in different milliseconds, which the seed decides', async () => {
    const starts = async (seed: number) =>
      timesOf(await run(starting('date', { nodes: 15, requests: 1 }), { seed, trace: true }), 'init')
    const first = await starts(1)
    expect(new Set(first.map(Math.floor)).size).toBe(15)
    expect(Math.max(...first)).toBeLessThan(30)
    expect(await starts(1)).toEqual(first)
    expect(await starts(2)).not.toEqual(first)
  })

  it('start at different times after a crash of all', async () => {
    const faults = ['n0', 'n1', 'n2'].map((node) => at(100).crash(node).until(200))
    const crashes = starting('date', {}, { faults, faultModel: onlyFaults('crash'), duration: seconds(1) })
    const result = await run(crashes, { seed: 1, trace: true })
    expect(new Set(timesOf(result, 'init').map(Math.floor)).size).toBe(6)
    expect(checksOf(result)).toEqual([])
  })

  it('keep their starts in a stored plan, and start together in one of an earlier release', async () => {
    const { plan, digest } = await run(starting('date'), { seed: 1 })
    const staggered = upgradePlan({ ...plan, software: { c1: 'Maelstrom with staggered starts' } })
    const digestOf = async (stored: typeof plan) =>
      (await run(starting('date'), { seed: 1, plan: stored })).digest
    expect(await digestOf(plan)).toBe(digest)
    expect(await digestOf(staggered)).toBe(
      await digestOf({ ...plan, legacy: ['logs-in-digest', 'coarse-digest'] }),
    )
    const equal = upgradePlan({ ...plan, software: {} })
    const old = await run(starting('date'), { seed: 1, plan: equal, trace: true })
    expect(timesOf(old, 'init')).toEqual([0, 0, 0])
    expect(checksOf(old)).toEqual(['unique-ids'])
  })

  it('still fail if their ids repeat', async () => {
    expect(
      checksOf(await run(starting('date', { env: { MISTAKEN: '1' } }, { duration: 500 }), { seed: 1 })),
    ).toEqual(['unique-ids'])
  })

  it('may try a function that is not simulated while they start', async () => {
    expect(checksOf(await run(starting('tries a process', { nodes: 1 }), { seed: 1 }))).toEqual([])
  })

  it.each(['date', 'slow', 'asks'])(
    'get topology after each init, and requests after that: %s',
    async (way) => {
      for (let seed = 0; seed < 2; seed++) {
        const result = await run(starting(way, { workload: 'broadcast' }), { seed, trace: true })
        const [init, topology, request] = ['init', 'topology', 'request'].map((word) => timesOf(result, word))
        expect([init.length, new Set(topology).size]).toEqual([3, 3])
        expect(Math.min(...topology)).toBeGreaterThanOrEqual(Math.max(...init))
        expect(Math.min(...request)).toBeGreaterThan(Math.max(...topology))
        expect(Math.min(...request)).toBeLessThan(way === 'slow' ? 6200 : 200)
        expect(result.history.every(({ outcome }) => outcome === 'ok')).toBe(true)
      }
    },
  )

  it('do not wait for one that has crashed', async () => {
    const faults = [at(0).crash('n1').until(900)]
    const more = { faults, faultModel: onlyFaults('crash'), duration: seconds(1) }
    const result = await run(starting('date', { workload: 'broadcast' }, more), { seed: 1, trace: true })
    expect(timesOf(result, 'topology').map((time) => time < 100)).toEqual([true, true, false])
  })

  it('are not blamed for one that never answers init', async () => {
    const { violations } = await run(starting('silent', { workload: 'broadcast' }), { seed: 1 })
    expect(violations[0].message).toContain('n1 has not answered "init"')
  })
})
