import { describe, expect, it } from 'vitest'
import { at, type Env, run, seconds } from 'seedbed'
import { balanced, RoundRobin } from 'seedbed/protocols/load-balancer'
import {
  DnsDiscovery,
  nameResolver,
  registryAgent,
  registryCatalogue,
  WatchDiscovery,
} from 'seedbed/protocols/registry'
import type { HealthCheck } from '../messages.js'
import type { NameNote } from '../name-resolver.js'
import { registeredInstance } from '../instance.js'
import { registryMutants } from '../mutants.js'
import { Context } from 'seedbed/protocols/service'
import { registryZombie } from 'seedbed/scenarios'
import { followed, follower, Web } from './followed.js'

const probed: HealthCheck = { kind: 'probe' }
const agentOf = (id: string, check = probed) =>
  registryAgent({ services: [{ id, service: 'web', address: id, check }] })
const watching = follower((env) => new WatchDiscovery(env, 'web'))

/** When the caller has learned of it, after the crash. */
const leftAfter = (knows: [number, string][], crash: number): number =>
  knows.find(([when]) => when > crash)![0] - crash

const two = { catalogue: registryCatalogue(), 'agent-1': agentOf('web-1'), 'agent-2': agentOf('web-2') }

describe('an instance', () => {
  it('is listed when its check passes, removed when the check fails, and listed again later', async () => {
    const noted = await followed({
      processes: { ...two, 'web-1': Web, 'web-2': Web, caller: watching },
      faults: [at(1_000).crash('web-1').until(2_000)],
    })
    const knows = noted('knows')
    expect(knows.map(([, known]) => known).slice(-3)).toEqual(['web-1,web-2', 'web-2', 'web-1,web-2'])
    // At worst one interval, one timeout, and two messages between nodes.
    expect(leftAfter(knows, 1_000)).toBeLessThanOrEqual(100 + 100 + 4 * 2)
  })

  it('with a warning still gets calls', async () => {
    class Tired extends Web {
      override health(): string {
        return 'warning'
      }
    }
    const noted = await followed({ processes: { ...two, 'web-1': Tired, 'web-2': Web, caller: watching } })
    expect(noted('knows').at(-1)![1]).toBe('web-1,web-2')
  })

  it('becomes critical after the configured number of failed checks', async () => {
    const patient = { ...probed, failuresBeforeCritical: 3 }
    const noted = await followed({
      processes: {
        catalogue: registryCatalogue(),
        agent: agentOf('web', patient),
        web: Web,
        caller: watching,
      },
      faults: [at(1_000).crash('web').until(1_300), at(2_000).crash('web').until(4_000)],
    })
    expect(noted('knows').map(([, known]) => known)).toEqual(['web', '', 'web'])
    expect(leftAfter(noted('knows'), 2_000)).toBeGreaterThan(400)
  })

  it.each(['probe', 'ttl'] as const)(
    'registers itself, deregisters itself and returns (%s)',
    async (kind) => {
      const check = { kind, every: 200 }
      const noted = await followed({
        processes: {
          catalogue: registryCatalogue(),
          agent: registryAgent(),
          web: registeredInstance({ service: 'web', agent: 'agent', check }),
          caller: watching,
        },
        faults: [{ at: 1_000, fault: 'operate', node: 'web', command: 'leave', given: { lasting: 500 } }],
      })
      expect(noted('knows').map(([, known]) => known)).toEqual(['web', '', 'web'])
      expect(leftAfter(noted('knows'), 1_000)).toBe(3 * 2)
    },
  )
})

describe('the catalogue', () => {
  it('gets lost entries back from the agents after a crash, and callers accept its lower index', async () => {
    const noted = await followed({
      processes: {
        catalogue: registryCatalogue({ snapshotEvery: 10_000 }),
        agent: agentOf('web'),
        web: Web,
        caller: follower((env) => new WatchDiscovery(env, 'web', { wait: 500 })),
      },
      faults: [at(1_000).crash('catalogue').until(1_001)],
    })
    const indices = noted('watched').map(([, { index }]) => index)
    expect(indices.some((index, n) => index < indices[n - 1])).toBe(true)
    expect(noted('knows').at(-1)![1]).toBe('web')
  })
})

describe('DNS', () => {
  const caches = (options: { readonly staleFor?: number } = {}) => ({
    'site-dns': nameResolver({ source: 'catalogue', ...options }),
    'host-dns': nameResolver({ source: 'site-dns', ...options }),
  })
  const asking = follower((env) => new DnsDiscovery(env, 'web', { server: 'host-dns' }))
  const servers = { agent: agentOf('web'), web: Web, caller: asking }

  it('shows a crash when the TTL is over, with any number of caches', async () => {
    const noted = await followed({
      processes: { catalogue: registryCatalogue({ ttl: 1_000 }), ...caches(), ...servers },
      faults: [at(2_500).crash('web').until(5_000)],
    })
    const critical = noted('health').find(([when]) => when > 2_500)![0]
    const left = leftAfter(noted('knows'), critical)
    expect(left).toBeGreaterThan(100)
    expect(left).toBeLessThanOrEqual(1_000 + 50 + 6 * 2)
  })

  it('caches no answer with a TTL of 0', async () => {
    const noted = await followed({ processes: { catalogue: registryCatalogue(), ...caches(), ...servers } })
    expect(noted('name-received', 'site-dns').length).toBeGreaterThan(50)
    expect(noted('name-served')).toEqual([])
  })

  it.each([
    ['serves stale answers while the catalogue is down', undefined, ['web']],
    ['serves none where it may not, and callers keep what they know', 0, ['web']],
  ])('%s', async (_name, staleFor, known) => {
    const noted = await followed({
      processes: { catalogue: registryCatalogue({ ttl: 300 }), ...caches({ staleFor }), ...servers },
      faults: [at(2_000).crash('catalogue').until(5_000)],
    })
    const served: NameNote[] = noted('name-served').map(([, note]) => note)
    expect(served.some(({ stale }) => stale)).toBe(staleFor === undefined)
    expect(noted('knows').map(([, names]) => names)).toEqual(known)
  })

  it('drops the answer "no such service" after its own TTL', async () => {
    const late = follower((env) => new DnsDiscovery(env, 'web', { server: 'host-dns', refresh: 10 }))
    const noted = await followed({
      processes: {
        catalogue: registryCatalogue({ ttl: 5_000, negativeTtl: 400 }),
        ...caches(),
        ...servers,
        caller: late,
      },
    })
    const passing = noted('health').find(([, { status }]) => status === 'passing')![0]
    const [[found]] = noted('knows')
    expect(found - passing).toBeGreaterThan(100)
    expect(found - passing).toBeLessThanOrEqual(400 + 10 + 6 * 2)
  })
})

describe('a service that an operator deregisters', () => {
  it.each([
    ['comes back when it is taken off the catalogue', 'catalogue', ['deregistered-stays-removed']],
    ['stays removed when it is taken off its agent', 'agent', []],
  ])('%s', async (_name, list, violated) => {
    const { violations } = await run(registryZombie, { seed: 1, parameters: { list, tolerated: false } })
    expect(violations.map(({ check }) => check)).toEqual(violated)
  })
})

describe('a balancer', () => {
  it('spreads calls over the currently known instances', async () => {
    class Greeter extends Web {
      greet(): string {
        return this.env.id
      }
    }
    const caller = (env: Env) => {
      const discovery = new WatchDiscovery(env, 'web')
      const web = balanced<Greeter>(env, () => discovery.hosts, {
        timeout: 50,
        picker: new RoundRobin(env.random('picker')),
      })
      return {
        async start() {
          env.setTimer('call', 500)
          await discovery.run()
        },
        async timeout() {
          env.setTimer('call', 500)
          env.note('called', await web.greet(null, Context.background(env)))
        },
      }
    }
    const noted = await followed({
      processes: { ...two, 'web-1': Greeter, 'web-2': Greeter, caller },
      faults: [at(1_600).crash('web-2').until(5_000)],
      duration: 3_100,
    })
    const called = noted('called').map(([, { value }]) => value)
    expect(called.slice(0, 2).sort()).toEqual(['web-1', 'web-2'])
    expect(called.slice(3)).toEqual(['web-1', 'web-1', 'web-1'])
  })
})

describe('options', () => {
  it.each([
    [() => registryCatalogue({ lease: 0 }), /lease must be a positive number/],
    [() => registryCatalogue({ ttl: -1 }), /ttl is -1; it must be a number of ms from 0 on/],
    [() => registryCatalogue({ preserveBelow: 85 }), /preserveBelow is 85; it must be a share/],
    [() => registryAgent({ syncEvery: NaN }), /syncEvery must be a positive number/],
    [
      () => agentOf('web', { kind: 'http' as 'probe' }),
      /the check of web is of the kind "http"; it must be one of/,
    ],
    [
      () => agentOf('web', { kind: 'probe', deregisterAfter: 10 }),
      /deregisterAfter of web is 10; it must be at least 600/,
    ],
    [
      () =>
        registryAgent({
          services: [{ id: 'web', service: 'web', address: 'web', weight: 0, check: probed }],
        }),
      /the weight of web is 0/,
    ],
    [() => nameResolver({ timeout: 0 }), /timeout must be a positive number/],
    [() => nameResolver({ staleFor: -1 }), /staleFor is -1/],
  ])('%s is refused', (make, message) => {
    expect(make).toThrow(message)
  })
})

describe('with the times of Consul', () => {
  const check = {
    kind: 'probe',
    every: seconds(10),
    timeout: seconds(10),
    deregisterAfter: seconds(60),
  } as const
  const agent = registryAgent({
    services: [{ id: 'web', service: 'web', address: 'web', check }],
    reapEvery: seconds(30),
    renewEvery: seconds(30),
    syncEvery: seconds(60),
  })
  const catalogue = registryCatalogue({ lease: seconds(90) })

  it.each([101, 112, 123])(
    'an instance that crashes after %i s is deregistered 60 to 90 s after its check has become critical',
    async (crash) => {
      const noted = await followed({
        processes: { catalogue, agent, web: Web },
        faults: [at(seconds(crash)).crash('web').until(seconds(250))],
        duration: seconds(250),
      })
      const [critical] = noted('health').findLast(([, { status }]) => status === 'critical')!
      const [[deregistered]] = noted('deregistered')
      expect(critical - seconds(crash)).toBeLessThanOrEqual(seconds(20))
      expect(deregistered - critical).toBeGreaterThan(seconds(60))
      expect(deregistered - critical).toBeLessThanOrEqual(seconds(90))
    },
  )
})

describe('with the times of Eureka', () => {
  /** Others ask the cache shortly before an eviction, and the caller shortly before that answer is over. */
  const asking = (after: number) =>
    follower((env) => new DnsDiscovery(env, 'web', { server: 'cache', refresh: seconds(30) }), after)
  const processes = {
    catalogue: registryCatalogue({ lease: seconds(90), evictEvery: seconds(60), ttl: seconds(30) }),
    cache: nameResolver({ staleFor: 0 }),
    agent: registryAgent({
      services: [{ id: 'web', service: 'web', address: 'web', check: { kind: 'probe', every: seconds(10) } }],
      renewEvery: seconds(30),
      syncEvery: seconds(1_000),
    }),
    web: Web,
    others: asking(29_900),
    caller: asking(59_800),
  }

  it.each([
    ['210 s', undefined, 90, 210],
    ['300 s, where the lease is counted twice,', 'lease-counted-twice', 120, 300],
  ])('callers leave a dead node after %s at worst', async (_name, mutant, crash, worst) => {
    const died = seconds(crash) + 10
    const noted = await followed({
      processes,
      faults: ['web', 'agent'].map((node) => at(died).crash(node).until(seconds(450))),
      duration: seconds(450),
      mutant: registryMutants.find(({ name }) => name === mutant),
    })
    const [left, known] = noted('knows', 'caller').at(-1)!
    expect(known).toBe('')
    expect(left - died).toBeLessThanOrEqual(seconds(worst))
    expect(left - died).toBeGreaterThan(seconds(worst - 1))
  })
})
