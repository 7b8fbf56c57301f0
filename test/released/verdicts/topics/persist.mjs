// @ts-nocheck
// Stores that `persist` wraps, and accepted failures.
import { cluster, memberClient } from 'seedbed/node'
import { callers, kvWorkload, linearizable, nemesis } from 'seedbed'
import { kv } from 'seedbed/check'
import { requireRelease } from '../release.mjs'

function createSystem(open, seeds = 40) {
  requireRelease('1.2.0')
  const start = async (member) => {
    const db = await open(member)
    return { get: ({ key }) => db.get(key), put: ({ key, value }) => db.put(key, value) }
  }
  const workload = kvWorkload({ operations: 20, keys: 1, mix: { cas: 0, delete: 0 } })
  return {
    servers: cluster(start, { count: 1 }),
    clients: callers(memberClient({ at: 'any', timeout: 60 }), { count: 3, workload }),
    faults: nemesis(),
    duration: 500,
    checks: [linearizable(kv())],
    seeds,
  }
}

/** Bug: the write is not flushed. */
export const writeThroughCache = ({ buggy }) =>
  createSystem(({ persist, store }) => {
    const adapter = {
      cache: new Map(store.keys().map((key) => [key, store.get(key)])),
      get: (key) => adapter.cache.get(key) ?? null,
      async put(key, value) {
        await store.set(key, value, { flush: !buggy })
        adapter.cache.set(key, value)
      },
    }
    return persist(adapter, [])
  })

class Table {
  data = {}
  async load() {
    return this.data
  }
  async open() {
    const data = await this.load()
    data.rows ??= {}
  }
  async get(key) {
    return this.data.rows[key] ?? null
  }
  async put(key, value) {
    ;(this.data.rows ??= {})[key] = value
  }
  async clear() {
    this.data.rows = {}
  }
}

/** One method changes what another returns. Bug: each start clears the table. */
export const helperMethod = ({ buggy }) =>
  createSystem(async ({ persist }) => {
    const table = await persist(new Table(), ['put', 'clear'])
    await (buggy ? table.clear() : table.open())
    return table
  }, 20)

/** Bug: reads use the table of the history. */
export function twoStoresWithOneName({ buggy }) {
  requireRelease('1.3.0')
  return createSystem(async ({ persist }) => {
    const rows = await persist(new Table(), ['put'], { name: 'db' })
    const history = await persist(new Table(), ['put'], { name: 'db' })
    await rows.put('version', 1)
    await history.put('version', 1)
    return {
      get: (key) => (buggy ? history : rows).get(key),
      put: (key, value) => history.put(`${key} ${value}`, true).then(() => rows.put(key, value)),
    }
  }, 20)
}

/** The message of a known failure contains a phrase that seedbed has reworded in its own messages. Bug: another error. */
export function acceptedMessage({ buggy }) {
  requireRelease('1.3.0')
  const start = () => {
    throw new Error(buggy ? 'the worker is stuck' : 'the worker had no successful operation')
  }
  return {
    servers: { count: 1, process: () => ({ start }) },
    duration: 100,
    checks: [],
    seeds: 3,
    accepted: ['no-uncaught-errors: a handler of * threw Error: the worker had no successful operation'],
  }
}
