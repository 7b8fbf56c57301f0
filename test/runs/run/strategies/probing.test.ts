import { describe, expect, it } from 'vitest'
import {
  callers,
  type CallersOptions,
  constant,
  kvWorkload,
  nemesis,
  run,
  scenario,
  type ScenarioOptions,
} from 'seedbed'
import { campaign, drawPlan, strategyNamed } from 'seedbed/search'
import promise from '../../../../bench/further/promise.js'
import { profileWorkload } from '../../../../src/runs/run/trial-profile.js'

const SEEDS = Array.from({ length: 12 }, (_, seed) => seed)
const strategy = 'probing'

class Store {
  value: unknown = null
  serve({ f, value }: any) {
    if (f === 'read' || f === 'get') return this.value
    this.value = value
    return null
  }
}

const readOrWrite: CallersOptions['request'] = ({ client, n, random }) =>
  random.chance(0.5) ? { f: 'read', n } : { f: 'write', n, value: `${client}.${n}` }

const stores = (options: Partial<CallersOptions> | object, more: Partial<ScenarioOptions> = {}) =>
  scenario({
    name: 'stores',
    servers: { count: 3, process: Store },
    clients: callers(
      ['n1', 'n2', 'n3'],
      ('workload' in options ? options : { request: readOrWrite, ...options }) as CallersOptions,
    ),
    faults: nemesis(),
    duration: 2_000,
    checks: [],
    ...more,
  })

const sentBy = async (of: ReturnType<typeof stores>, seed: number, client: string) =>
  (await run(of, { seed, strategy })).plan.operations
    .filter((one) => one.client === client)
    .map(({ input }: any) => input)

describe('the search strategy `probing`', () => {
  it.each([
    ['requests with numbers', stores({})],
    [
      'reads that may be repeated, and many events at one time',
      stores({ workload: kvWorkload() }, { network: { latency: constant(1) } }),
    ],
    ['a leader', promise],
  ])('returns a plan that reproduces its run, for a scenario with %s', async (_, of) => {
    for (const seed of SEEDS) {
      const { plan, digest } = await run(of, { seed, strategy })
      expect((await run(of, { seed, plan: JSON.parse(JSON.stringify(plan)) })).digest).toBe(digest)
    }
  })

  it('sends only requests of the workload, in their order, and leaves some out', async () => {
    const of = stores({})
    let gaps = 0
    for (const seed of SEEDS) {
      const drawn = drawPlan(of.options({}), seed).operations.filter(({ client }) => client === 'c1')
      const sent = await sentBy(of, seed, 'c1')
      const numbers = sent.map(({ n }) => n)
      expect(sent).toEqual(drawn.map(({ input }: any) => input).filter(({ n }) => numbers.includes(n)))
      gaps += (numbers.at(-1) ?? 0) - numbers.length
    }
    expect(gaps).toBeGreaterThan(0)
  })

  it.each<[string, CallersOptions['request']]>([
    ['take turns', ({ client, n }) => (n % 2 ? { f: 'write', n, value: client + n } : { f: 'read', n })],
    [
      'begin with a write',
      (site) => (site.n === 1 ? { f: 'write', n: 1, value: site.client } : readOrWrite(site)),
    ],
  ])('skips no request of a workload whose requests %s', async (_, request) => {
    const of = stores({ request })
    for (const seed of SEEDS) {
      const numbers = (await sentBy(of, seed, 'c1')).map(({ n }) => n)
      expect(numbers).toEqual(numbers.map((_, i) => i + 1))
    }
  })

  it('reads at each server after a write', async () => {
    const { history, plan } = await run(stores({}), { seed: 0, strategy })
    const [write, ...reads] = plan.operations.slice(0, 4)
    expect(write.input).toMatchObject({ f: 'write' })
    expect(reads.map(({ input, server }: any) => `${input.f} ${server}`).sort()).toEqual([
      'read n1',
      'read n2',
      'read n3',
    ])
    // Only one of these stores has the value.
    expect(history.slice(1, 4).filter(({ output }) => output !== null)).toHaveLength(1)
  })

  it.each(['probing', 'rounds'])(
    'leaves a workload with keepsTimes unchanged, as `rounds` does (strategy: %s)',
    async (name) => {
      const of = stores({ keepsTimes: true })
      for (const seed of SEEDS.slice(0, 4))
        expect((await run(of, { seed, strategy: strategyNamed(name) })).plan.operations).toEqual(
          drawPlan(of.options({}), seed).operations,
        )
    },
  )

  it('rejects an invalid keepsTimes, and an operation for an unknown server', async () => {
    expect(() => stores({ keepsTimes: 'yes' })).toThrow('callers.keepsTimes')
    const operations = [{ id: 1, client: 'c1', at: 0, input: {}, server: 'n4' }]
    await expect(run(stores({}), { seed: 0, plan: { faults: [], operations } })).rejects.toThrow(
      'operations[0].server',
    )
  })

  it('finds a lease that a restart shortens, and accepts its repair', async () => {
    const { failures } = await campaign(promise, { seeds: 1_000, strategy, bail: true })
    expect(failures[0].violations[0].check).toBe('linearizable')
    expect((await campaign(promise, { seeds: 200, strategy, parameters: { fixed: true } })).passed).toBe(200)
  })
})

it('profileWorkload identifies the read as the smallest request with varying responses, regardless of its name', () => {
  const ok = (input: object, output: unknown) => ({ input, output, outcome: 'ok' }) as never
  const history = [1, 2].flatMap((n) => [
    ok({ op: 'get', to: n }, n),
    ok({ op: 'peek' }, n),
    ok({ op: 'ping' }, 'pong'),
  ])
  expect(profileWorkload(history, []).read).toBe('peek op')
  expect(profileWorkload([ok({ op: 'add' }, 1), ok({ op: 'add' }, 2)], []).read).toBeUndefined()
})
