import { callers, type Env, run, scenario, services } from 'seedbed'
import { campaign, seedRunner } from 'seedbed/search'
import { describe, expect, it } from 'vitest'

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

  it('does not count thrown errors, unlike the first hundred seeds and every seventh seed', async () => {
    const runSeed = seedRunner(refusing)
    const counts = []
    for (const seed of [99, 101, 105]) counts.push((await runSeed(seed)).thrown?.[0].times)
    expect(counts).toEqual([2, undefined, 2])
  })

  it('names the line of an uncaught error', async () => {
    const { violations } = await seedRunner(serving(() => (null as any).field))(101)
    expect(violations[0].place).toMatch(/^stack-sampling\.test\.ts:\d+$/)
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
