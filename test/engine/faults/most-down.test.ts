import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { at, nemesis, run, scenario, type Check, type Trace } from 'seedbed'
import { outsideModel, type Fault, type FaultModel } from 'seedbed/faults'
import { planFor } from 'seedbed/fast-check'
import { recordFailure, shrink } from 'seedbed/search'
import { smallOptions } from '../../runs/run/small.js'

/** The most servers that were crashed or paused at one time, as the trace of a run shows it. */
function mostAbsent(trace: Trace | null): number {
  const down = new Set<string>()
  const pauses = new Map<string, number>()
  let most = 0
  for (const { kind, node = '' } of trace!) {
    if (!node.startsWith('n')) continue
    if (kind === 'start') down.delete(node)
    if (kind === 'crash' || kind === 'exit') down.add(node)
    if (kind === 'crash' || kind === 'exit') pauses.delete(node)
    if (kind === 'pause') pauses.set(node, (pauses.get(node) ?? 0) + 1)
    if (kind === 'resume') pauses.set(node, pauses.get(node)! - 1)
    const paused = [...pauses].flatMap(([id, count]) => (count > 0 ? id : []))
    most = Math.max(most, new Set([...down, ...paused]).size)
  }
  return most
}

const five = { ...smallOptions, servers: { count: 5, process: smallOptions.servers.process } }
const limited = (mostDown?: number) =>
  scenario({
    name: 'limited',
    ...five,
    faults: nemesis({ only: ['nodes', 'disks'], ...(mostDown !== undefined && { mostDown }) }),
  })

describe('mostDown, the limit on servers that are down at once', () => {
  it('holds with the random and guided strategies', { tags: 'long' }, async () => {
    const absent = async (mostDown: number | undefined) => {
      const found: number[] = []
      // A guided strategy moves and mixes the faults of other seeds from seed 10 on.
      for (const strategy of ['random', 'guided'])
        for (let seed = 10; seed < 20; seed++)
          found.push(mostAbsent((await run(limited(mostDown), { seed, strategy, trace: true })).trace))
      return Math.max(...found)
    }
    expect([await absent(0), await absent(1), await absent(2)]).toEqual([0, 1, 2])
    expect(await absent(undefined)).toBeGreaterThan(2)
  })

  it('also counts scheduled faults and those of other nemeses', async () => {
    const faults = [nemesis({ only: ['crash'], mostDown: 2 }), at(1000).crash('n1').until(2000), nemesis()]
    for (let seed = 0; seed < 40; seed++) {
      const { trace, plan } = await run(scenario({ name: 'mixed', ...five, faults }), { seed, trace: true })
      expect(mostAbsent(trace)).toBeLessThanOrEqual(2)
      expect(plan.faults).toContainEqual({ at: 1000, fault: 'crash', node: 'n1', until: 2000 })
    }
  })

  it('holds in a shrunk failure', async () => {
    const twoCrashes: Check = {
      name: 'one-crash',
      monitor: () => {
        const crashed = new Set<string>()
        return {
          changed: ({ id, up }) => {
            if (!up) crashed.add(id)
            return crashed.size > 1 ? 'two servers have crashed' : undefined
          },
        }
      },
    }
    const shrunkUnder = async (mostDown?: number) => {
      const faults = nemesis({ only: ['crash'], ...(mostDown !== undefined && { mostDown }) })
      const of = scenario({ name: 'twice', ...five, faults, checks: [twoCrashes] })
      const seeds = Array.from({ length: 20 }, (_, seed) => seed)
      for (const seed of seeds) {
        if ((await run(of, { seed })).verdict !== 'fail') continue
        const { failure } = (await shrink(await recordFailure(of, { seed }), of))!
        return mostAbsent(
          (await run(of, { seed: failure.seed, plan: failure.plan, trace: true, outsideModel: true })).trace,
        )
      }
      throw new Error('no seed fails')
    }
    expect(await shrunkUnder(1)).toBe(1)
    expect(await shrunkUnder()).toBe(2)
  })

  it('holds in the plans that fast-check generates and shrinks', () => {
    const of = limited(1)
    const { faultModel } = of.options({})
    const plans = planFor(of)
    for (const trial of fc.sample(plans, { numRuns: 10, seed: 3 }))
      for (const { value } of [{ value: trial }, ...plans.shrink(trial, undefined)])
        expect(outsideModel(value.plan.faults, faultModel!, ['n1', 'n2', 'n3', 'n4', 'n5'])).toEqual([])
  })

  it('rejects a plan that exceeds it, and names the offending fault', async () => {
    const faultModel: FaultModel = { survives: ['crash', 'pause'], mostDown: 1 }
    const of = (faults: readonly Fault[]) =>
      run(scenario({ name: 'by-hand', ...five, faultModel, faults }), { seed: 1 })
    const pause = { at: 300, fault: 'pause', node: 'n2' } as const
    expect((await of([{ at: 100, until: 299, fault: 'crash', node: 'n1' }, pause])).verdict).toBe('pass')
    expect((await of([{ at: 100, fault: 'crash', node: 'c1' }, pause])).verdict).toBe('pass')
    await expect(of([pause, { at: 100, until: 300, fault: 'crash', node: 'n1' }])).rejects.toThrow(
      'faults: with "pause" at 300 ms, n1, n2 may be down at once; the fault model of this scenario allows 1 (mostDown)',
    )
  })

  it.each([-1, 1.5, '2'])('rejects the value %j', (mostDown) => {
    const expected = `must be a non-negative integer, but got ${JSON.stringify(mostDown)}`
    expect(() => nemesis({ mostDown } as never)).toThrow(`nemesis.mostDown ${expected}`)
    const faultModel = { survives: [], mostDown } as never
    expect(() => scenario({ name: 'odd', ...five, faultModel })).toThrow(
      `scenario "odd": faultModel.mostDown ${expected}`,
    )
  })
})
