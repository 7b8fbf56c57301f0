// @ts-nocheck
// In-memory stores, and a test of what two restarts find in them.
import { expect, it } from 'vitest'
import { at, run } from 'seedbed'
import { alone, of } from '../members.js'

export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
export class Db {
  rows = {}
  async get(key) {
    return this.rows[key]
  }
  async all() {
    return this.rows
  }
  async put(key, value) {
    this.rows[key] = value
  }
  set(key, value) {
    this.rows[key] = value
  }
  async sync() {}
}
export class Hidden {
  #rows = {}
  async all() {
    return this.#rows
  }
  async put(key, value) {
    this.#rows[key] = value
  }
}
export const db =
  (methods, writes = Object.keys(methods), options) =>
  ({ persist }) =>
    persist(Object.assign(new Db(), methods), ['put', 'set', ...writes], options)
export const closure = (rows = {}) => ({
  async put(key, value) {
    rows[key] = value
  },
  async all() {
    return rows
  },
})
export const undoing = {
  async transaction(work) {
    const before = { ...this.rows }
    try {
      return await work(this)
    } catch (error) {
      this.rows = before
      throw error
    }
  },
}
export const two = async (s) => {
  await s.put('a', 1)
  await s.put('b', 2)
}
export const [none, a, ab] = ['{}', '{"a":1}', '{"a":1,"b":2}']
export const midEvent = (seed) => [
  { at: 50, fault: 'crash', node: 'n1', afterEffects: seed + 1, until: 1500 },
]

/** By default, a restart must find what the member saw before. It may instead list the results that must occur (`finds`) or may occur (`within`). */
export const testRestarts = (cases) =>
  it.each(Object.entries(cases))(
    '%s',
    async (
      _,
      { open = db({}), write = two, read = (store) => store.all(), faults, finds, within, warnsOf },
    ) => {
      const found = new Set()
      for (let seed = 0; seed < (faults === midEvent ? 12 : 3); seed++) {
        let before, after
        const servers = alone(async (member) => {
          const store = await open(member)
          if (Date.now() % 1e5 > 20) return after.push(JSON.stringify(await read(store)))
          after = []
          member.store.set('old', true)
          void sleep(100).then(async () => {
            await write(store)
            before = JSON.stringify(await read(store))
          })
        })
        const plan = [
          ...(faults?.(seed) ?? []),
          at(2000).crash('n1').lasting(10),
          at(4000).crash('n1').lasting(10),
        ]
        const faultModel = { survives: ['crash', 'lying-flush', 'new-disk', 'disk-full'] }
        const { verdict, gaps } = await run(of(servers, { faults: plan, faultModel, duration: 6000 }), {
          seed,
        })
        if (warnsOf) return expect(gaps).toMatchObject([{ code: 'persist-cannot-replay', subject: warnsOf }])
        expect([verdict, gaps, after.length >= 2]).toEqual(['pass', undefined, true])
        expect(finds ?? within ?? [before]).toEqual(expect.arrayContaining(after))
        for (const one of after) found.add(one)
      }
      if (finds) expect(found).toEqual(new Set(finds))
    },
  )
