import { describe, expect, it } from 'vitest'
import { at, type Check, invariant, recovers, run, scenario, type Plan } from 'seedbed'
import type { Monitor } from 'seedbed/check'
import { campaign, unreached } from 'seedbed/search'
import { Adder, smallOptions } from '../run/small.js'

/** A server that answers nobody. */
class Mute extends Adder {
  override receive(): void {
    this.sum++
  }
}

const bare = { ...smallOptions, checks: [], sometimes: [], name: 'bare' }
const mute = { ...bare, servers: { count: 3, process: Mute } }
const calm: Plan = { faults: [], operations: [] }

describe('the default checks of a scenario', () => {
  it('fail a system that does not recover', async () => {
    const { verdict, violations } = await run(scenario(mute), { seed: 1, plan: calm })
    expect([verdict, violations[0]?.check]).toEqual(['fail', 'recovers'])
    expect(violations[0].message).toMatch(
      /recovers is a default check .* `defaultChecks: false` turns it off/,
    )
    expect((await run(scenario(bare), { seed: 1, plan: calm })).verdict).toBe('pass')
  })

  it('track whether any client got a response and any fault had an effect', async () => {
    const vacuous = scenario({ ...mute, duration: 50, faults: [at(49).pause('n1')], checks: [never] })
    const { reached } = await run(vacuous, { seed: 1, plan: calm })
    expect(reached).toEqual([])
    expect(Object.keys((await campaign(vacuous, { seeds: 1 })).reached)).toEqual([
      'a fault that touched something',
      'a client that was answered',
    ])
  })

  it('flag a campaign of 100 seeds in which no client got a response', async () => {
    const vacuous = scenario({ ...mute, duration: 50, faults: [], checks: [never] })
    expect(unreached(await campaign(vacuous, { seeds: 100 }))).toEqual(['a client that was answered'])
  })

  it('are disabled by defaultChecks: false', async () => {
    const out = scenario({ ...mute, defaultChecks: false })
    const { verdict, reached } = await run(out, { seed: 1, plan: calm })
    expect([verdict, reached]).toEqual(['pass', []])
  })

  it('omit recovers() if the scenario has its own liveness check', () => {
    const own = scenario({ ...bare, checks: smallOptions.checks })
    expect(own.options({}).checks.filter(({ fairPhase }) => fairPhase !== undefined)).toHaveLength(1)
  })
})

/** Waits for a recovery that it does not ask anything of. */
const never = { ...invariant('idle', () => () => undefined), fairPhase: 1 }

describe('the recovery phase', () => {
  const lengthWith = async (...checks: Check[]): Promise<number> =>
    (await run(scenario({ ...bare, duration: 100, checks }), { seed: 1, plan: calm })).virtualMs - 100
  const own = (fairPhase: number, monitor: Monitor = {}): Check => ({
    name: 'own',
    fairPhase,
    monitor: () => monitor,
  })

  it('lasts as long as a check requests if that check has no waits() hook', async () => {
    expect(await lengthWith(own(60_000))).toBe(60_000)
    expect(await lengthWith(own(6000), recovers({ within: 60_000 }))).toBe(6000)
  })

  it('ends early if all checks say that they wait for nothing', async () => {
    expect(await lengthWith(own(60_000, { waits: () => false }))).toBe(3000)
  })
})
