import fs from 'node:fs/promises'
import { promisify } from 'node:util'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { at, callers, ensure, nemesis, run } from 'seedbed'
import { uniqueIds } from 'seedbed/check'
import { memberClient } from 'seedbed/node'
import { campaign } from 'seedbed/search'
import { alone, notesOf, of, ran, restart } from '../members.js'
import { Db, db, sleep, undoing } from './stores.js'

const STORES = {
  promises: db({}),
  async callbacks({ persist }) {
    const rows = new Map()
    const store = await persist(
      {
        get: (key, done) => process.nextTick(done, null, rows.get(key)),
        put: (key, value, done) => void (rows.set(key, value), process.nextTick(done)),
      },
      ['put'],
    )
    return { get: promisify(store.get), put: promisify(store.put) }
  },
  'an adapter': ({ persist, store }) =>
    persist({ get: async (key) => store.get(key), put: async (key, value) => store.set(key, value) }, []),
  'fs/promises': () => ({
    get: (key) => fs.readFile(key, 'utf8').then(Number, () => 0),
    put: (key, value) => fs.writeFile(key, String(value)),
  }),
}

function counter(open, isLocked, faults = []) {
  const servers = alone(async (member) => {
    const store = await open(member)
    const next = async () => {
      const id = ((await store.get('last')) ?? 0) + 1
      await store.put('last', id)
      return id
    }
    let tail = Promise.resolve()
    return { next: isLocked ? () => (tail = tail.then(next, next)) : next }
  })
  return of(servers, {
    faults,
    clients: callers(memberClient(), { request: () => ({ f: 'next' }) }),
    checks: [uniqueIds()],
  })
}

it.each(Object.entries(STORES))(
  'a campaign finds a lost update in a store that uses %s, and passes once a lock is added',
  async (_, open) => {
    expect((await campaign(counter(open, false), { seeds: 3 })).failures[0].violations[0].check).toBe(
      'unique-ids',
    )
    expect((await campaign(counter(open, true), { seeds: 3 })).failures).toEqual([])
  },
)

it('persist() keeps every acknowledged write and no partial transaction after any crash', async () => {
  const writes = fc.array(
    fc.record({ size: fc.integer({ min: 1, max: 3 }), pause: fc.nat(8), isAwaited: fc.boolean() }),
    { minLength: 1, maxLength: 8 },
  )
  const crash = fc.record(
    { at: fc.integer({ min: 1, max: 60 }), afterEffects: fc.integer({ min: 1, max: 6 }) },
    { requiredKeys: ['at'] },
  )
  const keysOf = ({ size }, i) => Array.from({ length: size }, (_, part) => `${i}.${part}`)
  const property = fc.asyncProperty(
    writes,
    crash,
    fc.boolean(),
    fc.nat(),
    async (all, when, ordered, seed) => {
      const servers = alone(async (member) => {
        const store = await db(undoing, undefined, { ordered })(member)
        if (member.store.get('began')) return member.note('restored', Object.keys(store.rows))
        member.store.set('began', true)
        for (const [i, write] of all.entries()) {
          const transaction = async (handle) => {
            for (const key of keysOf(write, i)) await handle.put(key, true).then(() => sleep(write.pause))
          }
          const done = (write.size === 1 ? store.put(`${i}.0`, true) : store.transaction(transaction)).then(
            () => member.note('acknowledged', i),
          )
          await (write.isAwaited ? done : sleep(write.pause))
        }
      })
      const notes = await notesOf(
        servers,
        { faults: [{ ...when, fault: 'crash', node: 'n1', until: 800 }, ...restart('n1', 900).faults] },
        seed,
      )
      for (const [i, write] of all.entries()) {
        const kept = keysOf(write, i).filter((key) => notes.at(-1).includes(key))
        expect(notes.includes(i) ? [write.size] : [0, write.size]).toContain(kept.length)
      }
    },
  )
  await fc.assert(property, { seed: 1, numRuns: 150 })
})

it('persist() reorders overlapping writes only with ordered: false', async () => {
  const winners = async (ordered) => {
    const servers = alone(async (member) => {
      const store = await db({}, [], { ordered })(member)
      for (let i = 0; i < 10; i++)
        member.note(
          'last',
          await Promise.all([store.put('a', 1), store.put('a', 2)]).then(() => store.get('a')),
        )
    })
    return new Set(await notesOf(servers))
  }
  expect([await winners(true), await winners(false)]).toEqual([new Set([2]), new Set([1, 2])])
})

it.each(['promises', 'an adapter'])(
  'timers keep firing while a slow disk delays a persisted store that uses %s',
  async (name) => {
    const servers = alone(async (member) => {
      const store = await STORES[name](member)
      await sleep(10)
      setTimeout(() => member.note('timer', performance.now()), 10)
      await store.put('a', 1)
    })
    expect(
      await notesOf(servers, { duration: 2000, faults: [at(1).fault('disk-slow', { node: 'n1', by: 500 })] }),
    ).toEqual([20])
  },
)

it('storage stalls are injected only if nemesis() allows slow disks', async () => {
  const stalls = async (faults) => {
    const plans = []
    for (let seed = 0; seed < 4; seed++) plans.push((await run(counter(db({}), true, faults), { seed })).plan)
    return JSON.stringify(plans).includes('storage stalls')
  }
  expect([await stalls(nemesis()), await stalls(nemesis({ only: ['crash'] })), await stalls([])]).toEqual([
    true,
    false,
    false,
  ])
})

it('persist() records the completion of calls in the trace, except when replaying a plan from 1.2.0', async () => {
  const tested = of(alone(async (member) => (await db({})(member)).get('term')))
  const textOf = async (plan) =>
    [...(await run(tested, { seed: 0, plan, trace: true })).trace].map(({ payload }) => payload).join()
  expect(await textOf()).toContain('get("term") completes')
  expect(await textOf({ faults: [], operations: [], legacy: ['instant-storage'] })).not.toContain('completes')
})

it('persist() restores the right data to stores that are opened in a different order after a restart', async () => {
  const servers = alone(async ({ persist, store, note }) => {
    const openers = { a: () => persist(new Db(), ['set']), b: () => persist(new Db(), ['set']) }
    for (const name of store.get('order') ?? ['a', 'b']) {
      const table = await openers[name]()
      note('found', table.rows.name)
      table.set('name', name)
    }
    store.set('order', ['b', 'a'])
  })
  expect((await notesOf(servers, restart())).slice(2)).toEqual(['b', 'a'])
})

it('a violation becomes undecided if it may result from a write that persist() cannot replay', async () => {
  const servers = alone(async (member) => {
    const store = await db({
      batch() {
        return { write: async () => (this.rows.a = 1) }
      },
    })(member)
    if (!member.store.get('began')) await store.batch().write()
    member.store.set('began', true)
    return store.rows
  })
  const { undecided } = await ran(servers, {
    ...restart(),
    checks: [ensure('kept', ({ n1 }) => n1.view.a === 1)],
  })
  expect(undecided).toEqual([expect.stringMatching(/kept has failed.*cannot replay batch\(\)/)])
})
