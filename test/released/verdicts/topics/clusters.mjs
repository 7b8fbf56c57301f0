// @ts-nocheck
import { fileURLToPath } from 'node:url'
import { cluster, memberClient } from 'seedbed/node'
import { callers, kvWorkload, linearizable, nemesis } from 'seedbed'
import { agreeOnMembers, kv, oneLeader, reachesAll, uniqueIds } from 'seedbed/check'
import { startGossip } from '../members/gossip.mjs'
import { requireRelease } from '../release.mjs'

const resolveMember = (name) => fileURLToPath(new URL(`../members/${name}.mjs`, import.meta.url))
const createClients = (options) => callers(memberClient({ at: 'any' }), { count: 2, ...options })
const createSystem = (servers, only, check) => ({
  servers,
  faults: nemesis({ only }),
  duration: 2000,
  checks: [check],
})

const view = ({ seen }) => ({ seen: [...seen] })
const createSet = (servers, seeds) => ({
  ...createSystem(
    servers,
    ['partition', 'loss'],
    reachesAll(({ seen }, { id }) => seen.includes(id), { isDurable: false, within: 3000 }),
  ),
  clients: createClients({ requests: 4, request: ({ client, n }) => ({ f: 'add', id: `${client}-${n}` }) }),
  seeds,
})
const createIds = (servers, fault) => ({
  ...createSystem(servers, [fault], uniqueIds()),
  clients: createClients({ requests: 5, request: () => ({ f: 'next' }) }),
})
const createStore = (servers, fault) => ({
  ...createSystem(servers, [fault], linearizable(kv())),
  clients: createClients({ workload: kvWorkload({ keys: 1, operations: 6, mix: { cas: 0, delete: 0 } }) }),
})

export function gossip({ buggy }) {
  requireRelease('1.2.0')
  return createSet(
    cluster((member) => startGossip(member, buggy), { view, quorum: 3 }),
    40,
  )
}

export function fileWithStart({ buggy }) {
  requireRelease('1.2.0')
  const start = (member, loaded) => loaded.startGossip(member, buggy)
  return createSet(cluster(resolveMember('gossip'), { start, view, quorum: 3 }), 15)
}

export const fileWithUdp = ({ buggy }) =>
  createSet(cluster(resolveMember('udp'), { env: { BUGGY: String(buggy) }, view, quorum: 3 }), 15)

/** Bug: the ids lack the name of the member. */
export const fileWithIds = ({ buggy }) => ({
  ...createIds(cluster(resolveMember('ids'), { env: { BUGGY: String(buggy) } }), 'loss'),
  seeds: 5,
})

/** Bug: the counter is not flushed. */
export function storedCounter({ buggy }) {
  requireRelease('1.2.0')
  const start = ({ id, store }) => ({
    next() {
      const count = (store.get('count') ?? 0) + 1
      store.set('count', count, { flush: !buggy })
      return `${id}-${count}`
    },
  })
  return createIds(cluster(start), 'crash')
}

/** Bug: the table is only in memory. */
export function persistedTable({ buggy }) {
  requireRelease('1.2.0')
  class Table {
    rows = {}
    put(key, value) {
      this.rows[key] = value
    }
  }
  const start = async ({ persist }) => {
    const table = buggy ? new Table() : await persist(new Table(), ['put'])
    return { get: ({ key }) => table.rows[key] ?? null, put: ({ key, value }) => table.put(key, value) }
  }
  return createStore(cluster(start, { count: 1 }), 'crash')
}

/** All members forward to n1. Bug: a read falls back to the empty local table. */
export function forwardedCalls({ buggy }) {
  requireRelease('1.2.0')
  const start = ({ call, onCall }) => {
    const rows = {}
    const execute = ({ f, key, value }) => (f === 'get' ? (rows[key] ?? null) : (rows[key] = value))
    const forward = (request) => call('n1', request, { timeout: 100 })
    onCall(execute)
    return {
      put: forward,
      get: buggy ? (request) => forward(request).catch(() => execute(request)) : forward,
    }
  }
  return createStore(cluster(start, { quorum: 3 }), 'partition')
}

/** Bug: a member that has timed out can never rejoin. */
export function heartbeats({ buggy }) {
  requireRelease('1.2.0')
  const start = ({ id, peers, send, onMessage }) => {
    const missed = Object.fromEntries(peers.map((peer) => [peer, 0]))
    onMessage((_message, from) => {
      if (!buggy || missed[from] < 3) missed[from] = 0
    })
    setInterval(() => {
      for (const peer of peers) {
        missed[peer]++
        send(peer, 'alive')
      }
    }, 200)
    return { listAlive: () => [id, ...peers.filter((peer) => missed[peer] < 3)] }
  }
  const servers = cluster(start, { quorum: 3, view: ({ listAlive }) => ({ alive: listAlive() }) })
  return {
    ...createSystem(
      servers,
      ['partition'],
      agreeOnMembers(({ alive }) => alive, { within: 2000 }),
    ),
    seeds: 15,
  }
}

/** Bug: a member votes more than once in a term. */
export function election({ buggy }) {
  requireRelease('1.2.0')
  const start = ({ peers, send, onMessage }) => {
    const state = { term: 0, role: 'follower' }
    let timer
    const enter = (term, role) => {
      Object.assign(state, { term, role })
      clearTimeout(timer)
      timer = setTimeout(
        () => {
          enter(term + 1, 'candidate')
          for (const peer of peers) send(peer, { type: 'ask', term: state.term })
        },
        150 + Math.random() * 100,
      )
    }
    onMessage(({ type, term }, from) => {
      if (type === 'vote' && term === state.term) state.role = 'leader'
      if (type !== 'ask' || term < state.term || (term === state.term && !buggy)) return
      if (term > state.term) enter(term, 'follower')
      send(from, { type: 'vote', term })
    })
    enter(0, 'follower')
    return state
  }
  return {
    ...createSystem(
      cluster(start),
      ['duplicate'],
      oneLeader(({ role, term }) => role === 'leader' && term),
    ),
    seeds: 15,
  }
}
