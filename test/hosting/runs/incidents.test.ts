import { type FaultModel, type Nemesis, nemesis, recovers, run, scenario } from 'seedbed'
import { answersEveryRequest, inProduction, programs, visitors } from 'seedbed/node'
import { campaign, failureOf, replay, runOutages, shrink } from 'seedbed/search'
import { describe, expect, it } from 'vitest'
import { keepOutages } from '../../../src/hosting/campaign/outages.js'

function service(FLAW = '', count = 1, faults: Nemesis = nemesis(), faultModel: FaultModel = inProduction) {
  const names = count === 1 ? ['store'] : Array.from({ length: count }, (_, i) => `store-${i + 1}`)
  const stores = Object.fromEntries(names.map((name) => [name, '../node/programs/incident-store.cjs']))
  return scenario({
    name: 'orders',
    servers: programs(
      { app: '../node/programs/incident-app.cjs', ...stores },
      { env: { FLAW, STORES: names.join() } },
    ),
    // One visitor is enough for most flaws, and is much faster.
    clients: visitors(['http://app:3000/'], {
      mustSucceed: true,
      count: ['gives up', 'lease'].includes(FLAW) ? 3 : 1,
    }),
    ...{ faults, faultModel, duration: 10_000 },
    checks: [answersEveryRequest(), recovers({ within: 10_000 })],
  })
}

describe('incidents', { timeout: 600_000 }, () => {
  it.each([
    ['gives up', 'recovers', 'exit|crash|partition|refuse-connections|dns-failure'],
    ['repeats', 'no-uncaught-errors', 'cut-answers'],
    ['keeps error', 'recovers', 'http-error'],
    ['no time limit', 'answers-every-request', 'silence-connections'],
    ['loses slot', 'recovers', 'cut-answers'],
    ['one replica', 'recovers', 'remove'],
  ])('find "%s" within a few seeds', async (flaw, check, kind) => {
    const flawed = service(flaw, flaw === 'one replica' ? 3 : 1)
    const found: string[] = []
    for (let seed = 0; seed < 6 && found.length === 0; seed++) {
      const { violations, plan } = await run(flawed, { seed, strategy: 'incidents', quiet: true })
      if (violations[0]?.check === check && RegExp(kind).test(plan.faults[0].fault)) found.push(check)
    }
    expect(found).toEqual([check])
  })

  it('are survived by the correct service, and each has an effect', async () => {
    const { failed, undecided, faults } = await campaign(service('', 3), { seeds: 22, strategy: 'incidents' })
    expect([failed, undecided]).toEqual([0, 0])
    for (const kind of ['remove', 'cut-answers', 'http-error', 'silence-connections', 'close-connections'])
      expect(faults[kind].effective, kind).toBeGreaterThan(0)
  })

  it('replay from a file, and shrink to the length of outage that matters', async () => {
    const flawed = service('gives up')
    const result = await run(flawed, { seed: 3, trace: true, quiet: true })
    expect([result.plannedBy, result.plan.duration]).toEqual(['incidents', 310_000])
    const failure = JSON.parse(JSON.stringify(failureOf(result, flawed.name)))
    expect(JSON.stringify(failure.situation.steps)).toContain(`has the fault ${result.plan.faults[0].fault}`)
    expect(await replay(failure, flawed)).toMatchObject({ reproduced: true, sameDigest: true })
    // Each run simulates minutes, so shrinking ends as soon as the plan is short enough.
    const [signal, enough] = [{ aborted: false }, 130_000]
    const shrunk = await shrink(failure, flawed, {
      signal,
      onRun: ({ smallest }) => void (signal.aborted = (smallest?.plan.duration ?? Infinity) < enough),
    })
    expect(shrunk!.failure.plan.duration).toBeLessThan(enough)
  })

  it('leave the seeds of a scenario with `only` or a model of its own', async () => {
    const strategyOf = async (...given: [Nemesis, FaultModel]) =>
      (await run(service('', 1, ...given), { seed: 3, quiet: true })).plannedBy
    expect(await strategyOf(nemesis({ only: ['exit'] }), inProduction)).toBe('swarm')
    expect(await strategyOf(nemesis(), { ...inProduction })).toBe('swarm')
  })

  it('have their file before the next outage begins', async () => {
    const events: string[] = []
    const signal = { aborted: false }
    const keep = (): string => ((signal.aborted = true), events.push('kept'), 'file')
    const { outages } = await keepOutages({
      code: { scenario: service('gives up'), parameters: {}, strategy: 'swarm' },
      signal,
      files: { keep, keepAs: keep },
      listener: { onOutage: () => void events.push('begun') },
    })
    expect(outages.findIndex(({ file }) => file === 'file')).toBe(outages.length - 1)
    expect(events).toEqual([...outages.map(() => 'begun'), 'kept'])
  })

  it('are among the standard outages, with a length from the timers of the program', async () => {
    const results = await runOutages(service('lease'))
    const failed = results.filter(({ verdict }) => verdict !== 'pass').map(({ outage }) => outage)
    expect(failed).toEqual(['is down for longer than any timer'])
    const applied = results
      .filter(({ isNotApplied }) => !isNotApplied)
      .map((one) => `${one.node} ${one.outage}`)
    expect(applied).toEqual(
      expect.arrayContaining([
        'store refuses connections',
        'app cannot look up names',
        'store answers with status 429',
      ]),
    )
  })
})
