import { describe, expect, it } from 'vitest'
import { run, scenario, services, type Env } from 'seedbed'
import { constant } from 'seedbed/network'
import {
  balanced,
  leastSuccessRate,
  OutlierDetector,
  RoundRobin,
  SlowStart,
  type OutlierOptions,
} from 'seedbed/protocols/load-balancer'
import type { HostAddress } from '../balancer.js'
import type { OutlierNote } from '../outlier-detector.js'
import { Context, failure, Service } from 'seedbed/protocols/service'
import { balancedPanic, balancedSlowHost, balancedSmallCluster } from 'seedbed/scenarios'

/** A detector, and the clock that it goes by. */
function detecting(options: OutlierOptions, hosts = ['a', 'b', 'c', 'd']) {
  let now = 0
  const notes: string[] = []
  const env = {
    uptime: () => now,
    note: (_kind: string, { event, host, at }: OutlierNote) => notes.push(`${event} ${host} at ${at}`),
  } as unknown as Env
  const detector = new OutlierDetector(env, options)
  detector.follow(hosts)
  const fail = (host: string, times = 5) => {
    for (let n = 0; n < times; n++) detector.answered(host, true)
  }
  const until = (at: number) => {
    now = at
    return hosts.filter((host) => detector.isEjected(host)).join('')
  }
  return { detector, notes, fail, until }
}

describe('an outlier detector', () => {
  it('ejects none of four hosts by default, and one with `alwaysEjectOne`', () => {
    const [usual, one] = [detecting({}), detecting({ alwaysEjectOne: true })]
    for (const { fail } of [usual, one]) ['a', 'b'].forEach((host) => fail(host))
    expect([usual.until(0), one.until(0)]).toEqual(['', 'a'])
  })

  it('counts failures in a row', () => {
    const { detector, fail, until } = detecting({ maxEjected: 1 })
    fail('a', 4)
    detector.answered('a', false)
    fail('a', 4)
    expect(until(0)).toBe('')
    fail('a', 1)
    expect(until(0)).toBe('a')
  })

  it('never exceeds its limit, even with the last ejection', () => {
    const { fail, until } = detecting({ maxEjected: 0.5 }, ['a', 'b', 'c'])
    for (const host of ['a', 'b', 'c']) fail(host)
    expect(until(0)).toBe('a')
  })

  it('ejects a host longer each time, until the next sweep, and shorter again after a good time', () => {
    const { fail, until, notes } = detecting({ maxEjected: 1 })
    fail('a')
    expect([until(29_999), until(30_000)]).toEqual(['a', ''])
    fail('a')
    expect([until(89_999), until(90_000)]).toEqual(['a', ''])
    until(110_000)
    fail('a')
    expect(until(140_000)).toBe('')
    expect(notes.filter((note) => note.startsWith('returned'))).toEqual([
      'returned a at 30000',
      'returned a at 90000',
      'returned a at 140000',
    ])
  })

  it('ejects hosts with an unusually low success rate', () => {
    const { detector, until } = detecting({ maxEjected: 1 }, ['a', 'b', 'c', 'd', 'e', 'f'])
    for (let n = 0; n < 100; n++)
      for (const host of 'abcdef') detector.answered(host, host === 'a' && n % 2 === 0)
    expect([until(9_999), until(10_000)]).toEqual(['', 'a'])
    expect(leastSuccessRate([0, 0, 1, 1, 1, 1], 1.9)).toBeLessThan(0)
  })

  it('ejects by failure percentage', () => {
    const failurePercentage = { hosts: 4, requests: 50, limit: 0.85 }
    const { detector, until } = detecting({ maxEjected: 1, successRate: false, failurePercentage })
    for (let n = 0; n < 60; n++)
      for (const host of 'abcd') detector.answered(host, host === 'a' && n % 10 > 0)
    expect(until(10_000)).toBe('a')
  })

  it('rejects invalid options', () => {
    expect(() => detecting({ maxEjected: 2 })).toThrow('maxEjected is 2; it must be from 0 to 1')
  })
})

describe('a slow start', () => {
  it('begins with at least a tenth of the weight, and grows', () => {
    const start = new SlowStart({ window: 20_000 })
    expect([0, 1_000, 5_000, 30_000].map((age) => start.share(age))).toEqual([0.1, 0.1, 0.25, 1])
  })
})

class Named extends Service {
  who() {
    return this.env.id === 'broken' ? failure('failed', 'no') : this.env.id
  }
}

/** Returns the hosts that answer six calls in a row with this list. */
async function answers(hosts: () => readonly (string | HostAddress)[], ejects?: OutlierOptions) {
  const answered: string[] = []
  class Caller {
    constructor(private readonly env: Env) {}

    async start() {
      const picker = new RoundRobin(this.env.random('picker'))
      const outliers = ejects && new OutlierDetector(this.env, ejects)
      const named = balanced<Named>(this.env, hosts, { timeout: 50, picker, ...(outliers && { outliers }) })
      for (let n = 0; n < 6; n++) {
        const result = await named.who(null, Context.background(this.env))
        answered.push(result.ok ? result.value : result.reason)
      }
    }
  }
  const trial = scenario({
    name: 'named',
    servers: services({ caller: Caller, one: Named, two: Named, broken: Named }),
    network: { latency: constant(1) },
    duration: 1_000,
    checks: [],
  })
  expect((await run(trial, { seed: 1 })).verdict).toBe('pass')
  return answered.sort().join()
}

describe('balanced', () => {
  it('spreads calls over its hosts', async () => {
    expect(await answers(() => ['one', 'two', 'broken'])).toBe('no,no,one,one,two,two')
  })

  it('uses the current list', async () => {
    let calls = 0
    expect(await answers(() => (calls++ < 4 ? ['one'] : ['two']))).toBe('one,one,one,one,two,two')
  })

  it('uses only healthy hosts, or all hosts if too few are healthy', async () => {
    const [one, two] = [{ id: 'one' }, { id: 'two', healthy: false }]
    expect(await answers(() => [one, two])).toBe('one,one,one,one,one,one')
    expect(await answers(() => [{ ...one, healthy: false }, two])).toBe('one,one,one,two,two,two')
  })

  it('stops calls to a known host that becomes unhealthy', async () => {
    let calls = 0
    const list = () => ['one', { id: 'two', healthy: calls++ < 4 }]
    expect(await answers(list)).toBe('one,one,one,one,two,two')
  })

  it('does not eject a host for rejections by its service', async () => {
    const ejects = { consecutiveFailures: 1, alwaysEjectOne: true }
    expect(await answers(() => ['one', 'two', 'broken'], ejects)).toBe('no,no,one,one,two,two')
  })

  it('fails if there is no host', async () => {
    expect(await answers(() => [])).toBe(Array.from({ length: 6 }, () => 'no host').join())
  })
})

describe('the effect of a default', () => {
  it.each([
    [balancedSlowHost, { picker: 'round-robin', seconds: 6 }, 'most-are-answered'],
    [balancedSmallCluster, { alwaysEjectOne: false, seconds: 5 }, 'most-are-answered'],
    [balancedPanic, { panicThreshold: 0, seconds: 4 }, 'goodput-recovers'],
  ])('$name', async (story, parameters, check) => {
    const { violations } = await run(story, { seed: 1, parameters })
    expect(violations.map((violation) => violation.check)).toContain(check)
  })
})
