import { describe, expect, it } from 'vitest'
import { at, nemesis, recovers, run, scenario, variant, type ScenarioOptions } from 'seedbed'
import { multiPaxosKv, paxosRegisters, raftKv } from 'seedbed/scenarios'
import { Adder, Asker, smallOptions } from './small.js'

const small = (rest: Partial<ScenarioOptions>) =>
  scenario({ name: 'clients-fail', ...smallOptions, checks: [recovers({ within: 1000 })], ...rest })

/** One operation of c1 at 100 ms, whose answer takes longer than 10 ms. */
const once: Partial<ScenarioOptions> = {
  network: { latency: { model: 'constant', ms: 20 } },
  clients: {
    count: 2,
    process: Asker,
    workload: {
      draw: ({ client }) =>
        client === 'c1'
          ? [
              { at: 100, input: 'first' },
              { at: 200, input: 'second' },
            ]
          : [],
      probe: () => 'probe',
    },
  },
}

describe('a client under faults', () => {
  it('records an unknown outcome when it crashes, and continues under a new process name', async () => {
    const { history, verdict } = await run(small({ ...once, faults: [at(110).crash('c1').until(300)] }), {
      seed: 1,
    })
    expect(verdict).toBe('pass')
    expect(history.slice(0, 2)).toMatchObject([
      {
        process: 'c1',
        input: 'first',
        invoked: 100,
        completed: 110,
        outcome: 'info',
        output: 'the client crashed',
      },
      { process: 'c1.1', input: 'second', outcome: 'ok' },
    ])
    expect(history[1].invoked).toBeGreaterThanOrEqual(300)
  })

  it('receives its response only after a pause has ended', async () => {
    const { history } = await run(small({ ...once, faults: [at(110).pause('c1').until(300)] }), { seed: 1 })
    expect(history[0]).toMatchObject({ process: 'c1', input: 'first', completed: 300, outcome: 'ok' })
  })

  it('is exempt from the recovers check once it is killed, unlike the other clients', async () => {
    const faults = [at(110).kill('c1')]
    expect((await run(small({ ...once, faults }), { seed: 1 })).verdict).toBe('pass')
    class Deaf extends Adder {
      override receive(): void {}
    }
    const { violations } = await run(small({ ...once, faults, servers: { count: 3, process: Deaf } }), {
      seed: 1,
    })
    expect(violations[0].message).toMatch(/^c2 had no successful operation/)
    const all = await run(small({ ...once, faults: [...faults, at(110).kill('c2')] }), { seed: 1 })
    expect(all.verdict).toBe('undecided')
  })

  it.each([raftKv, multiPaxosKv, paxosRegisters])(
    'causes no violation in the correct scenario $name',
    async (of) => {
      const faults = nemesis({ only: ['crash', 'pause', 'kill', 'partition'], nodes: ['client'] })
      const struck = new Set<string>()
      for (let seed = 0; seed < 8; seed++) {
        const { verdict, violations, faults: counts } = await run(variant(of, { faults }), { seed })
        expect([seed, verdict, violations]).toEqual([seed, 'pass', []])
        for (const [name, { effective }] of Object.entries(counts)) if (effective > 0) struck.add(name)
      }
      expect([...struck]).toEqual(expect.arrayContaining(['crash', 'crash:between-effects', 'pause', 'kill']))
    },
  )
})
