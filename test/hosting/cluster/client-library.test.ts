import { expect, it } from 'vitest'
import { at, callers, kv, kvWorkload, linearizable, nemesis, run, type ScenarioOptions } from 'seedbed'
import { cluster, memberClient } from 'seedbed/node'
import { campaign } from 'seedbed/search'
import { of, type Start } from './members.js'

const NAMES = ['n1', 'n2', 'n3']

/** The next server takes over if the leader is silent. The flaw: a leader answers reads without asking another server. */
const startServer: Start = ({ id, members, peers, send, call, onMessage, onCall }) => {
  const state = {
    role: id === members[0] ? 'leader' : 'follower',
    term: 0,
    data: {} as Record<string, unknown>,
  }
  let heard = 0
  const follow = ({ term, data }: typeof state): boolean => {
    if (term < state.term) return false
    heard = performance.now()
    return Boolean(Object.assign(state, { role: 'follower', term }, data && { data }))
  }
  onMessage((message) => follow(message))
  setInterval(() => {
    if (state.role === 'leader') return peers.forEach((peer) => send(peer, { term: state.term }))
    if (performance.now() - heard < 200) return
    heard = performance.now()
    if (members[++state.term % 3] === id) state.role = 'leader'
  }, 40)
  onCall(async (request) => {
    if ('term' in request) return follow(request) || Promise.reject(new Error('old term'))
    if (state.role !== 'leader') throw new Error('no leader')
    if (request.f === 'get') return state.data[request.key] ?? null
    const data = { ...state.data, [request.key]: request.value }
    await Promise.any(peers.map((peer) => call(peer, { term: state.term, data }, { timeout: 60 })))
    state.data = data
    return null
  })
  return state
}

/** Stays with a server until that fails. */
const startLibrary: Start = ({ call }) => {
  let next = 0
  const ask = async (request: object): Promise<unknown> => {
    for (let attempts = 1; ; attempts++) {
      const asked = next
      try {
        return await call(NAMES[asked % 3], request, { timeout: 80 })
      } catch (error) {
        next = asked + 1
        if (attempts === 4) throw error
      }
    }
  }
  return { get: ask, put: ask }
}

const withLibrary = (start: Start, parts: Partial<ScenarioOptions>, view?: () => object) =>
  of(cluster(start, { names: ['lib1', 'lib2'], beside: cluster(startServer, { view }) }), {
    clients: callers(memberClient(), { workload: kvWorkload({ keys: 1, mix: { cas: 0, delete: 0 } }) }),
    duration: 2000,
    ...parts,
  })

const cut = [at(300).partition(['n1'], ['n2', 'n3']).lasting(1500)]
const countDeposed = async (tested: ReturnType<typeof of>): Promise<number | undefined> =>
  (await run(tested, { seed: 0 })).keySituations!.deposedRequests

it('counts a request to a deposed leader, although the library sends other messages after it', async () => {
  const broadcasts: Start = ({ call }) => {
    const ask = (request: object) => Promise.any(NAMES.map((name) => call(name, request, { timeout: 80 })))
    return { get: ask, put: ask }
  }
  expect(await countDeposed(withLibrary(broadcasts, { faults: cut }))).toBeGreaterThan(0)
})

it('does not count the messages of peers, nor demand requests that cannot reach a leader', async () => {
  const alone: Start = (member) =>
    Object.assign(startServer(member) as object, { get: () => null, put: () => null })
  const faults = [at(300).partition(['n1'], ['n2']).lasting(1500)]
  const clients = callers(memberClient({ at: 'any', among: ['n3'] }), { request: () => ({ f: 'get' }) })
  const { keySituations } = await run(of(cluster(alone), { clients, faults, duration: 2000 }), {
    seed: 0,
  })
  expect(keySituations!.leaderChanges).toBeGreaterThan(0)
  expect(keySituations).not.toHaveProperty('deposedRequests')
})

it('does not take the leaders of two clusters for rivals', async () => {
  const servers = cluster(() => ({ role: 'leader', get: () => null }), {
    names: ['front'],
    beside: cluster(startServer),
  })
  const clients = callers(memberClient({ at: 'any' }), { request: () => ({ f: 'get' }) })
  const { keySituations } = await run(of(servers, { clients }), { seed: 0 })
  expect(keySituations).toEqual({})
})

it.each([
  ['with', undefined],
  ['without', () => ({})],
])('takeovers leads a read through the library to an old leader %s a role', async (_, view) => {
  const parts = { faults: nemesis({ only: ['partition'] }), checks: [linearizable(kv())] }
  const { failed } = await campaign(withLibrary(startLibrary, parts, view), {
    seeds: 10,
    strategy: 'takeovers',
  })
  expect(failed).toBeGreaterThanOrEqual(8)
})

it('takeovers still cuts off a coordinator, whose participants talk only to it', async () => {
  const participants = cluster(({ onCall }) => onCall(() => null))
  const coordinator: Start = ({ call }) => {
    const ask = () => Promise.all(NAMES.map((name) => call(name, {}))).then(() => null)
    return { get: ask, put: ask }
  }
  const servers = cluster(coordinator, { names: ['front'], beside: participants })
  const tested = withLibrary(startLibrary, { servers, faults: nemesis({ only: ['partition'] }) })
  const { plan } = await run(tested, { seed: 0, strategy: 'takeovers' })
  expect(plan.faults).toContainEqual(expect.objectContaining({ groups: [['front'], NAMES] }))
})
