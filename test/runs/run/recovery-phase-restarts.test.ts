import { describe, expect, it } from 'vitest'
import { at, run, scenario, type Env, type Scenario } from 'seedbed'
import { recovers } from 'seedbed/check'

/** Three servers that are down when the faults end. */
const afterFaults = (start: (env: Env) => Promise<void>): Scenario =>
  scenario({
    name: 'starts-again',
    servers: { count: 3, process: (env: Env) => ({ start: () => start(env), serve: () => 'here' }) },
    clients: {
      count: 1,
      process: (env) => ({
        invoke: async () => env.ok(await env.call('n1', 'who', { timeout: 50 }).catch(() => null)),
      }),
      workload: { draw: () => [], probe: () => 'who' },
    },
    faults: ['n1', 'n2', 'n3'].map((node) => at(10).crash(node).until(200)),
    duration: 100,
    checks: [recovers({ within: 500 })],
  })

describe('nodes that restart when the recovery phase begins', () => {
  it('each finish their async start handler in a separate event', async () => {
    const of = afterFaults(async (env) => {
      for (let i = 0; i < 5; i++) await Promise.resolve()
      env.note('up', env.id)
    })
    const { violations, trace } = await run(of, { seed: 1, trace: true })
    expect(violations).toEqual([])
    const notes = [...trace!].filter(({ kind, at }) => kind === 'note' && at === 100)
    expect(notes.map(({ node }) => node)).toEqual(['n1', 'n2', 'n3'])
  })

  it('are covered by the determinism guard', async () => {
    const of = afterFaults(async (env) => {
      if (env.now() > 50) env.note('now', Date.now())
    })
    const { violations } = await run(of, { seed: 1 })
    expect(violations[0].message).toMatch(/^n1 called Date\.now\(\) .* while handling its start at 100 ms/)
  })
})
