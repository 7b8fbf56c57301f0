// @ts-nocheck
// Durable state and linearizability, in campaigns and stories.
import assert from 'node:assert/strict'
import { callers, Durable, ensure, kvWorkload, linearizable, nemesis, services } from 'seedbed'
import { counter, kv } from 'seedbed/check'

const createSystem = (db, clients, check) => ({
  servers: services({ db }),
  clients: callers('db', { count: 2, timeout: 100, ...clients }),
  faults: nemesis({ only: ['crash', 'loss'] }),
  duration: 1000,
  checks: [check],
})
const createStore = (db) =>
  createSystem(
    db,
    { workload: kvWorkload({ keys: 1, operations: 8, mix: { cas: 0, delete: 0 } }) },
    linearizable(kv()),
  )

/** Bug: a retry is counted again. */
export function durableCounter({ buggy }) {
  const db = (env) => ({
    count: new Durable(env, 'count', 0),
    serve({ f, value }, _from, id) {
      if (f === 'read') return this.count.value
      const add = () => this.count.set(this.count.value + value)
      return buggy ? add() : this.count.once(id, add)
    },
  })
  const request = ({ n }) => (n % 2 ? { f: 'add', value: 1 } : { f: 'read' })
  return createSystem(db, { requests: 8, retries: 2, request }, linearizable(counter()))
}

/** Bug: a transfer takes two writes, and a crash can separate them. */
export function durableTransfer({ buggy }) {
  const db = (env) => ({
    accounts: new Durable(env, 'accounts', { a: 50, b: 50 }),
    serve() {
      const { a, b } = this.accounts.value
      if (buggy) this.accounts.update({ a: a - 1 })
      this.accounts.update({ a: a - 1, b: b + 1 })
      return 'moved'
    },
  })
  const check = ensure('conserved', ({ db }) => db.accounts.value.a + db.accounts.value.b === 100)
  return createSystem(db, { requests: 8, request: () => 'move' }, check)
}

/** Bug: the log is not flushed. */
export function writeAheadLog({ buggy }) {
  return createStore((env) => ({
    data: Object.fromEntries(env.disk.recover('log')),
    serve({ f, key, value }) {
      if (f === 'get') return this.data[key] ?? null
      env.disk.append('log', [key, value])
      if (!buggy) env.disk.flush()
      return (this.data[key] = value)
    },
  }))
}

/** Bug: a write does not invalidate the cache. */
export function readCache({ buggy }) {
  return createStore((env) => ({
    data: new Durable(env, 'data', {}),
    cache: {},
    serve({ f, key, value }) {
      if (f === 'get') return (this.cache[key] ??= this.data.value[key] ?? null)
      this.data.update({ [key]: value })
      if (!buggy) delete this.cache[key]
      return value
    },
  }))
}

export const storyLostResponse = ({ buggy }) => ({
  ...durableCounter({ buggy }),
  seeds: 5,
  async script(sim) {
    const added = sim.ask('c1', { f: 'add', value: 1 })
    await sim.lose({ from: 'db', kind: 'reply' })
    await added
    assert.equal(await sim.ask('c2', { f: 'read' }), 1)
  },
})

export const storyRestart = ({ buggy }) => ({
  ...writeAheadLog({ buggy }),
  seeds: 10,
  async script(sim) {
    await sim.ask('c1', { f: 'put', key: 'x', value: 1 })
    const crash = sim.crash('db')
    await sim.advance(50)
    crash.end()
    await sim.advance(50)
    assert.equal(await sim.ask('c2', { f: 'get', key: 'x' }), 1)
  },
})

/** Only the scenario's check judges this story. */
export const storyStaleRead = ({ buggy }) => ({
  ...readCache({ buggy }),
  seeds: 5,
  async script(sim) {
    for (const value of [1, 2]) {
      await sim.ask('c1', { f: 'put', key: 'x', value })
      await sim.ask('c2', { f: 'get', key: 'x' })
    }
  },
})
