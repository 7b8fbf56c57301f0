import { describe, expect, it } from 'vitest'
import { run, scenario, type Env } from 'seedbed'
import { goodputRecovers } from '../invariants/index.js'
import { resilientCalls, retryStorm } from 'seedbed/scenarios'
import { serviceSuite } from '../../../test/families/service-suite.js'

serviceSuite({ scenario: resilientCalls, seeds: [5, 6, 7, 8, 9] })
serviceSuite({ scenario: retryStorm })

describe('an overload that outlasts its cause', () => {
  const goodput = async (parameters: { budget: boolean; shedding: boolean }) => {
    const verdicts: string[] = []
    for (let seed = 0; seed < 3; seed++) verdicts.push((await run(retryStorm, { seed, parameters })).verdict)
    return verdicts.filter((verdict) => verdict === 'fail').length
  }

  it('occurs when neither side limits its work', async () => {
    expect(await goodput({ budget: false, shedding: false })).toBeGreaterThan(1)
  })

  it.each([
    { budget: true, shedding: false },
    { budget: false, shedding: true },
    { budget: true, shedding: true },
  ])('is cured by $budget (a budget), $shedding (shedding)', async (parameters) => {
    expect(await goodput(parameters)).toBe(0)
  })
})

it.each([true, false])('goodput is judged by the notes of nodes without calls: %s', async (ok) => {
  class Noting {
    constructor(private readonly env: Env) {}
    start() {
      this.timeout()
    }
    timeout() {
      this.env.note('ended', { ok })
      this.env.setTimer('next', 100)
    }
  }
  const noting = scenario({
    name: 'noting',
    servers: { count: 1, process: Noting },
    duration: 1000,
    checks: [goodputRecovers({ within: 1000, over: 1000, share: 0.9 })],
  })
  expect((await run(noting, { seed: 1 })).verdict).toBe(ok ? 'pass' : 'fail')
})
