import { describe, expect, it } from 'vitest'
import { at, callers, run, scenario, seconds } from 'seedbed'
import { client, programs } from 'seedbed/node'
import { written } from './stand-ins.lab.js'

const greeter = scenario({
  name: 'greeter',
  servers: programs({ greeter: './programs/greeter.cjs' }),
  clients: callers(
    client(async (n: string) => (await fetch(`http://greeter:8080/${n}`)).json()),
    {
      count: 2,
      requests: 3,
      request: ({ client, n }) => `${client}-${n}`,
    },
  ),
  duration: seconds(2),
  checks: [],
})

describe('an ordinary service', () => {
  it('answers ordinary requests, and the seed determines the whole run', async () => {
    const first = await run(greeter, { seed: 1 })
    expect(first.violations).toEqual([])
    expect(first.history.map(({ input, output }) => [input, output.url])).toEqual(
      first.history.map(({ input }) => [input, `/${input}`]),
    )
    expect(new Set(first.history.map(({ output }) => output.life)).size).toBe(1)
    await run(greeter, { seed: 2 })
    expect(await run(greeter, { seed: 1 })).toEqual(first)
  })

  it('reads the clocks of its node, which faults may change', async () => {
    const of = scenario({
      name: 'clock',
      servers: programs({ clock: './programs/service-clock.cjs' }),
      clients: {
        count: 1,
        process: client(async () => (await fetch('http://clock/')).json()),
        workload: { draw: () => [100, 300].map((at) => ({ at, input: 'now' })), probe: () => 'now' },
      },
      faults: at(200).fault('clock-jump', { node: 'clock', by: 3_600_000 }),
      duration: 500,
      checks: [],
    })
    const [before, after] = (await run(of, { seed: 1 })).history.map(({ output }) => output as number[])
    expect(new Date(before[0]).toISOString()).toMatch(/^2030-01-01T00:00:00\.1/)
    expect(after[0] - before[0]).toBeGreaterThan(3_600_000)
    expect(after[1] - before[1]).toBeLessThan(1000)
  })
})

it('begins on the date of the scenario', async () => {
  const of = scenario({
    name: 'leap-day',
    servers: programs({ clock: './programs/service-clock.cjs' }),
    clients: callers(
      client(async () => (await fetch('http://clock/')).json()),
      { count: 1, requests: 1, request: ({ n }) => n },
    ),
    startDate: '2032-02-29T12:00Z',
    duration: 500,
    checks: [],
  })
  const { history } = await run(of, { seed: 1 })
  expect(new Date((history[0].output as number[])[0]).toISOString()).toMatch(/^2032-02-29T12:00:0/)
  expect(() =>
    scenario({ name: 'never', servers: programs({}), startDate: 'soon', duration: 1, checks: [] }),
  ).toThrow()
})

it('a scenario with programs runs each seed only once, even the first one', async () => {
  let runs = 0
  const counted = scenario({
    name: 'counted',
    servers: programs({ greeter: './programs/greeter.cjs' }),
    duration: 100,
    checks: [{ name: 'counts', monitor: () => ({ end: () => (runs++, { verdict: 'pass' }) }) }],
  })
  await run(counted, { seed: 1 })
  expect(runs).toBe(1)
})

describe('a program ends', () => {
  it('when it has no work left, and is restarted', async () => {
    const life = ['answered 200', 'asked', 'ends with 0']
    const { lines, violations } = await written('idle.cjs', { restartAfter: 500 })
    expect(violations).toEqual([])
    expect(lines).toEqual([...life, ...life])
  })

  it('after an uncaught error, and can handle the event', async () => {
    const { lines, violations } = await written('fails.cjs')
    expect(violations).toEqual(['shop threw Error: boom at fails.cjs:4'])
    expect(lines.at(-1)).toBe('ends with 1')
  })
})
