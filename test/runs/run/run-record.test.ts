import { expect, it } from 'vitest'
import { callers, ensure, type Env, nemesis, onlyFaults, run, scenario, services, story } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { campaign } from 'seedbed/search'
import { PlanRuns } from '../../../src/runs/run/plan-runs.js'
import { RunRecord, withExemption, withRecord } from '../../../src/runs/run/run-record.js'

const systemOf = (start: (env: Env) => void, parts = {}) =>
  scenario({
    name: 'system',
    servers: { count: 2, process: (env: Env) => ({ start: () => start(env), receive() {} }) },
    faults: nemesis({ only: ['crash'] }),
    duration: 100,
    checks: [],
    ...parts,
  })

it('RunRecord keeps the lowest seed for each kind of failure, and omits runs that are exempt from the verdict', async () => {
  const failing = systemOf(() => {}, { checks: [ensure('never', () => false)] })
  const [one, other] = [new RunRecord(), new RunRecord()]
  for (const seed of [5, 3, 4]) await run(withRecord(failing, one), { seed })
  await run(withExemption(withRecord(failing, other), 'outside-scenario'), { seed: 1 })
  expect([one.take().map(({ seed }) => seed), other.take()]).toEqual([[3], []])
})

it('PlanRuns still reports a failed run if another failure of the same plan is exempt from the verdict', () => {
  const outcomeOf = (verdict: string, ...checks: string[]): any => ({
    ...{ verdict, digest: 'same', undecided: [] },
    violations: checks.map((check) => ({ check, message: '' })),
  })
  const runs = new PlanRuns()
  const [overdue, unsafe] = [runs.add(outcomeOf('fail', 'settles')), runs.add(outcomeOf('fail', 'safe'))]
  runs.exempt(overdue, 'added-load')
  expect(runs.conclude(outcomeOf('pass'))).toBe(unsafe)
})

it.each([0, 200])(
  'a campaign from seed %i fails on an error that occurs only once, in whichever run',
  async (from) => {
    for (let failing = 1; failing < 20; failing += 3) {
      let starts = 0
      const flaky = systemOf(() => {
        if (++starts === failing) throw new Error('not initialised')
      })
      expect((await campaign(flaky, { from, seeds: 10 })).failures, `start ${failing}`).toHaveLength(1)
    }
  },
)

it('code that reads stack traces passes', async () => {
  const reads = systemOf(() => void new Error('where').stack!.split('\n')[1].trim())
  expect((await campaign(reads, { from: 200, seeds: 10 })).failures).toEqual([])
})

it('an error that occurs only under the extra load of the recovery phase fails every campaign, even with a cached fault-free baseline', async () => {
  function api(env: Env) {
    let free = 40
    return {
      serve: () => (free-- === 0 && env.setTimer('audit', 0), 'ok'),
      timeout() {
        throw new Error('the pool is exhausted')
      },
    }
  }
  const clients = callers('api', { request: () => 'get', requests: 2 })
  const leaking = systemOf(() => {}, { servers: services({ api }), clients })
  for (const from of [20, 40])
    expect((await campaign(leaking, { from, seeds: 10 })).failures[0].violations[0].message).toContain(
      'exhausted',
    )
})

it.each([
  ['gets a warning', {}, 1],
  ['is exempt if the fault model has no partitions', { faultModel: onlyFaults('duplicate') }, 0],
])('an error caused by the partition in the internal profiling run %s', async (_, parts, count) => {
  const process = (env: Env) => ({
    async start() {
      await env.sleep(800)
      await env.call(env.peers[0], 'ping', { timeout: 150 })
    },
    serve: () => 'pong',
  })
  const faults = nemesis({ only: ['duplicate'] })
  const pinging = systemOf(() => {}, {
    servers: { count: 2, process },
    faults,
    duration: 1000,
    schedules: false,
    ...parts,
  })
  const { verdict, warnings } = await judgeCampaign(pinging, { seeds: 40 })
  expect([verdict, warnings.filter((text) => text.endsWith('[extra-run-fails]')).length]).toEqual([
    'pass',
    count,
  ])
})

it('a workload that needs a preparation passes with a warning if its story makes it, and otherwise fails', async () => {
  function api(env: Env) {
    let isOpen = false
    return {
      serve(request: string) {
        if (request === 'open') isOpen = true
        if (!isOpen) env.setTimer('write', 0)
        return 'ok'
      },
      timeout() {
        throw new Error('not open')
      },
    }
  }
  const clients = callers('api', { request: () => 'put', requests: 2 })
  const system = systemOf(() => {}, {
    servers: services({ api }),
    clients,
    faults: nemesis({ only: ['latency'] }),
  })
  const told = story(system, async (sim) => void (await sim.ask('c1', 'open')), { handOver: true })
  const { verdict, warnings } = await judgeCampaign(told, { seeds: 40 })
  expect([verdict, warnings]).toEqual(['pass', [expect.stringMatching(/not open.*lacks the story/)]])

  const unprepared = story(system, (sim) => sim.advance(1), { handOver: true })
  const { findings } = await judgeCampaign(unprepared, { seeds: 40, shrink: 0 })
  expect(findings.map(({ violation }) => violation.message)).toEqual([expect.stringContaining('not open')])
})
