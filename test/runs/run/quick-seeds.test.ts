import { callers, type Env, nemesis, run, scenario, services } from 'seedbed'
import { validateFaults } from 'seedbed/faults'
import { campaign, seedPlanner, seedRunner } from 'seedbed/search'
import { describe, expect, it } from 'vitest'
import { validateDrawnFaults, createCachedValidator } from '../../../src/engine/faults/validate.js'
import { getPlanBounds } from '../../../src/runs/scenario/node-ids.js'

const serving = (serve: (env: Env) => unknown) =>
  scenario({
    name: 'serving',
    servers: services({ shop: (env: Env) => ({ serve: () => serve(env) }) }),
    clients: callers('shop', { count: 1, requests: 2, request: () => 1 }),
    duration: 200,
    checks: [],
    defaultChecks: false,
  })

describe('a seed that a campaign runs without stack traces', () => {
  const refusing = serving(() => {
    throw new Error('sold out')
  })

  it('has the digest of a normal run, and restores Error.stackTraceLimit', async () => {
    const { stackTraceLimit } = Error
    expect((await seedRunner(refusing)(101)).digest).toBe((await run(refusing, { seed: 101 })).digest)
    expect(Error.stackTraceLimit).toBe(stackTraceLimit)
  })

  it('does not count thrown errors, unlike the first hundred seeds and every seventh', async () => {
    const runSeed = seedRunner(refusing)
    const counts = []
    for (const seed of [99, 101, 105]) counts.push((await runSeed(seed)).thrown?.[0].times)
    expect(counts).toEqual([2, undefined, 2])
  })

  it('names the line of an uncaught error', async () => {
    const { violations } = await seedRunner(serving(() => (null as any).field))(101)
    expect(violations[0].place).toMatch(/^quick-seeds\.test\.ts:\d+$/)
  })

  it('still detects a mutated disk record and a call of Math.random', async () => {
    const changing = serving((env) => {
      const record = { n: 1 }
      env.disk.append('log', record)
      record.n++
    })
    const checks = []
    for (const wrong of [changing, serving(() => Math.random())])
      checks.push((await seedRunner(wrong)(101)).violations[0].check)
    expect(checks).toEqual(['no-uncaught-errors', 'determinism'])
  })

  it('passes if a handler logs a stack trace', async () => {
    const logging = serving((env) => env.log(String(new Error('seen').stack?.includes('\n'))))
    expect((await campaign(logging, { from: 101, seeds: 3 })).failures).toEqual([])
  })
})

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
