import { callers, ensure, kvWorkload, nemesis, run, scenario, workloadOf, type Workload } from 'seedbed'
import { parseFailure, recordFailure, replay, seedRunner, shrink, swarm, type Strategy } from 'seedbed/search'
import { describe, expect, it } from 'vitest'

it('workloadOf numbers the requests of a client consecutively, including recovery probes', () => {
  const workload = workloadOf(({ client, n }) => `${client}-${n}`, { requests: 2 })
  const site: any = { client: 'c2', random: { next: () => 0.5 }, duration: 100 }
  expect(workload.draw(site)).toEqual([1, 2].map((n) => ({ at: 50, input: `c2-${n}` })))
  expect(workload.probe({ ...site, asked: 1 })).toBe('c2-4')
  expect(() => workloadOf(() => 1, { requests: -1 })).toThrow('workloadOf.requests')
})

describe('operations and faults that the user has excluded', () => {
  const NONE = { get: 0, put: 0, append: 0, cas: 0, delete: 0 }
  /** Fails at its end, and records the operations that its server gets. */
  const createFailing = (workload: Workload, served = new Set<string>()) =>
    scenario({
      name: 'mix',
      servers: { count: 1, process: () => ({ serve: ({ f }: { f: string }) => served.add(f).size }) },
      clients: callers('n1', { count: 1, workload }),
      faults: nemesis({ only: ['pause'], most: 1 }),
      duration: 50,
      checks: [
        {
          name: 'few',
          monitor: () => ({
            end: ({ history }) =>
              history.length < 2 ? { verdict: 'pass' } : { verdict: 'fail', message: 'many' },
          }),
        },
      ],
    })

  it.each(['get', 'append', 'cas', 'delete'])('are not sent to recover or shrink a mix of %s', async (f) => {
    const served = new Set<string>()
    const failing = createFailing(kvWorkload({ operations: 2, mix: { ...NONE, [f]: 1 } }), served)
    const failure = parseFailure(JSON.stringify(await recordFailure(failing, { seed: 1 })))
    expect((await replay(failure, failing)).result.digest).toBe(failure.digest)
    await shrink(failure, failing, { runs: 25 })
    expect([...served]).toEqual([f])
  })

  it('are still sent for a plan that was stored with them', async () => {
    const failing = createFailing(kvWorkload({ mix: { put: 0 } }))
    const { history } = await run(failing, {
      seed: 1,
      plan: { faults: [], operations: [], legacy: ['probes-always-put'] },
    })
    expect(history.at(-1)!.input).toMatchObject({ f: 'put' })
  })

  it('cannot be all operations', () => {
    expect(() => kvWorkload({ mix: NONE })).toThrow('at least one frequency above 0')
    expect(() => kvWorkload({ mix: { get: -1 } })).toThrow('kvWorkload.mix.get')
  })

  it('do not include a key that the workload has not', () => {
    expect(kvWorkload().simpler!([{ f: 'get', key: 'user' }])).toEqual([])
    expect(kvWorkload().simpler!([{ f: 'get', key: 'k1' }])).toEqual([[{ f: 'get', key: 'k0' }]])
  })

  it.each([
    [['flap'], 'flap'],
    [['flap', 'crash'], 'crash'],
  ] as const)('are not in a plan shrunk with %j', async (only, kind) => {
    const restarts = scenario({
      name: 'restarts',
      servers: { count: 1, process: (env) => ({ start() {}, isAgain: env.now() > 0 }) },
      faults: nemesis({ only }),
      duration: 100,
      checks: [ensure('once', ({ n1 }) => !n1?.isAgain || 'again')],
    })
    const faults = [{ fault: 'flap', node: 'n1', at: 10, until: 60, up: 10, down: 10 }] as const
    const { violations, ...failed } = await run(restarts, { seed: 1, plan: { faults, operations: [] } })
    const shrunk = await shrink({ ...failed, violation: violations[0] }, restarts, { runs: 40 })
    expect(shrunk!.failure.plan.faults.map(({ fault }) => fault)).toEqual([kind])
  })
})

describe('a plan', () => {
  const createEcho = (options: object) =>
    scenario({
      name: 'echo',
      servers: {
        count: 1,
        process: () => ({
          serve: (request: unknown) => request,
          operate: (_: string, given: any) => void (given.bytes[0] = 9),
        }),
      },
      clients: callers('n1', { count: 1, requests: 2, request: () => ({ tries: [] }), ...options }),
      duration: 50,
      checks: [],
    })

  it('is not changed by prepare, or by the handler of a command', async () => {
    const prepare = (request: { tries: number[] }) => (request.tries.push(1), request)
    const given = { bytes: new Uint8Array(1) }
    const plan = {
      faults: [{ fault: 'operate', node: 'n1', at: 1, command: 'set', given }] as const,
      operations: [{ id: 1, client: 'c1', at: 1, input: { tries: [] } }],
    }
    const before = structuredClone(plan)
    const { history } = await run(createEcho({ prepare }), { seed: 1, plan })
    expect([history[0].output, plan]).toEqual([{ tries: [1] }, before])
  })

  it('keeps each request of a function that reuses its object', async () => {
    const shared = { n: 0 }
    const { plan } = await run(
      createEcho({ request: ({ n }: { n: number }) => Object.assign(shared, { n }) }),
      { seed: 1 },
    )
    expect(plan.operations.map(({ input }) => input)).toEqual([{ n: 1 }, { n: 2 }])
  })

  it('is not changed by a strategy that learns from it', async () => {
    const lengths: number[] = []
    const strategy: Strategy = {
      name: 'careless',
      learnsFrom: (seed) => (seed > 0 ? [0] : []),
      plan(seed, site) {
        for (const { plan } of site.lessons) lengths.push((plan.operations as unknown[]).splice(0).length)
        return swarm.plan(seed, site)
      },
    }
    const runSeed = seedRunner(createEcho({}), { strategy })
    for (const seed of [0, 1, 2]) await runSeed(seed)
    expect(lengths).toEqual([2, 2])
  })
})
