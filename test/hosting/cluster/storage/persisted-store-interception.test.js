import { promisify } from 'node:util'
import { describe, expect, it } from 'vitest'
import { at, ensure, run } from 'seedbed'
import { alone, notesOf, of, ran, restart } from '../members.js'
import { a, ab, closure, Db, db, sleep, testRestarts, two, undoing } from './stores.js'

async function increment(table) {
  const n = ((await table.get('n')) ?? 0) + 1
  await table.put('n', n)
  return n
}

class Tables {
  users = new Db()
  schema = { orders: new Db() }
  #named = {}
  get logs() {
    return this.collection('logs')
  }
  collection(name) {
    return (this.#named[name] ??= new Db())
  }
  async connect() {
    return { table: (name) => this.collection(name) }
  }
  next() {
    return increment(this.users)
  }
}

const HANDLES = {
  'users.put': (s) => s.users,
  'schema.orders.put': (s) => s.schema.orders,
  'logs.put': (s) => s.logs,
  'collection.put': (s) => s.collection('a'),
  'connect.table.put': async (s) => (await s.connect()).table('a'),
}
const openHandle =
  (path, writes = [path]) =>
  async ({ persist }) =>
    HANDLES[path](await persist(new Tables(), writes))
const adapter = ({ persist, store }, after = () => {}) =>
  persist(
    { get: async (key) => store.get(key), put: async (key, value) => void (store.set(key, value), after()) },
    [],
  )
const callbackStore = (rows = {}) => ({
  all: () => rows,
  get: (key, done) => process.nextTick(done, null, rows[key]),
  put: (key, value, done) => void setTimeout(() => ((rows[key] = value), done?.(null)), 10 / value),
})

describe('a persisted store', () => {
  const through = (open) => async (member) => increment.bind(null, await open(member))
  const ownMethod = db(
    {
      next() {
        return increment(this)
      },
    },
    [],
  )
  const builder = db(
    {
      get(key) {
        return { then: (resolve) => resolve(this.rows[key]) }
      },
    },
    [],
  ) // oxlint-disable-line no-thenable
  const racing = (open) =>
    alone(async (member) => {
      const next = await open(member)
      for (let i = 0; i < 8; i++)
        member.note('tickets', new Set(await Promise.all([next(), sleep(1).then(next)])).size)
    })
  const inOwnMethod = (member) => ownMethod(member).then((s) => () => s.next())

  it.each([
    ['in a method that is not listed as a write', inOwnMethod],
    [
      'in a method that uses a nested table',
      ({ persist }) => persist(new Tables(), ['users.put']).then((s) => () => s.next()),
    ],
    ['through a query builder', through(builder)],
    ...Object.keys(HANDLES).flatMap((path) => [
      [`through the listed ${path}`, through(openHandle(path))],
      [`through the unlisted ${path}`, through(openHandle(path, []))],
    ]),
  ])('exposes a lost update between concurrent increments %s', async (_, open) =>
    expect(await notesOf(racing(open))).toContain(1),
  )

  it('keeps its own methods atomic when a plan from 1.3.0 is replayed', async () => {
    const plan = { faults: [], operations: [], nodeDefaults: { storageModel: 2 } }
    const { trace } = await run(of(racing(inOwnMethod)), { seed: 0, plan, trace: true })
    expect([...trace].flatMap(({ payload }) => (payload?.kind === 'tickets' ? payload.data : []))).toEqual(
      Array(8).fill(2),
    )
  })
})

describe('after a restart, persist restores', () => {
  testRestarts({
    ...Object.fromEntries(
      Object.keys(HANDLES).map((path) => [`the writes of ${path}`, { open: openHandle(path), finds: [ab] }]),
    ),
    'a nested table that is also passed to persist': {
      open: async ({ persist }) => persist((await persist(new Tables(), [])).users, ['put']),
      finds: [ab],
    },
    'a chained batch': {
      open: db(
        {
          batch(staged = {}) {
            return {
              put(key, value) {
                staged[key] = value
                return this
              },
              write: async () => void Object.assign(this.rows, staged),
            }
          },
        },
        ['batch.put', 'batch.write'],
      ),
      write: (s) => (s.batch().put('c', 3), s.batch().put('a', 1).put('b', 2).write()),
      finds: [ab],
    },
    'a document handle with a random id': {
      open: db(
        {
          doc(id = Math.random()) {
            return { save: async (value) => void (this.rows[id] = value) }
          },
        },
        ['doc.save'],
      ),
      write: (s) => s.doc().save(1),
    },
    'only finished transactions that write through a handle': {
      open: db(
        {
          ...undoing,
          table() {
            return closure(this.rows)
          },
        },
        ['transaction', 'table.put'],
      ),
      write: async (s) => {
        await s.transaction(() => s.table().put('a', 1))
        await s.transaction(() =>
          s
            .table()
            .put('b', 2)
            .then(() => sleep(9000)),
        )
      },
      finds: [a],
    },
    'slow callback writes in their order': {
      open: ({ persist }) => persist(callbackStore(), ['put']),
      write: (s) => two({ put: promisify(s.put) }),
      finds: [ab],
    },
    'callback writes that a later write completes': {
      open: db(
        {
          waiting: [],
          add(key, value, done) {
            this.waiting.push(() => ((this.rows[key] = value), done()))
          },
          commit() {
            for (const finish of this.waiting.splice(0)) finish()
          },
        },
        ['add', 'commit'],
      ),
      write: (s) => new Promise((done) => (s.add('a', 1, done), s.commit())),
      finds: [a],
    },
  })
})

describe('a crash right after a member acknowledges a write', () => {
  /** Returns whether any of several acknowledged writes is lost. */
  async function losesWrite(open, write) {
    let isLost = false
    for (let seed = 0; seed < 4; seed++) {
      let isAcknowledged = false
      const servers = alone(async (member) => {
        // The determinism guard may repeat a run.
        if (!member.store.get('began')) isAcknowledged = false
        member.store.set('began', true)
        const store = await open(member, () => void (isAcknowledged = true))
        const get = store.get.length === 2 ? promisify(store.get) : store.get
        if (isAcknowledged) isLost = (await get('a')) !== 1 || isLost
        else setTimeout(() => write(store, () => void (isAcknowledged = true)), 100)
      })
      await notesOf(
        servers,
        {
          duration: 300,
          faults: [
            at(100.05 + seed)
              .crash('n1')
              .lasting(10),
          ],
        },
        seed,
      )
    }
    return isLost
  }
  const unawaited = (s, acknowledge) => (s.put('a', 1), acknowledge())

  it('loses the write if the call of the storage adapter was not awaited', async () =>
    expect(await losesWrite((m) => adapter(m), unawaited)).toBe(true))
  it('loses the write if it was made without its completion callback', async () =>
    expect(
      await losesWrite((m) => m.persist(callbackStore(), ['put'], { callbacks: ['put'] }), unawaited),
    ).toBe(true))
  it('keeps the write if the call of the storage adapter was awaited', async () =>
    expect(
      await losesWrite(
        (m) => adapter(m),
        (s, acknowledge) => s.put('a', 1).then(acknowledge),
      ),
    ).toBe(false))
  it.each(
    Object.entries({
      'a message': (m, acknowledge) => (
        m.onMessage(() => {}),
        adapter(m, () => (m.send('n1', 'saved'), acknowledge()))
      ),
      'a promise of the member': (m, acknowledge, wake) => (
        new Promise((resolve) => (wake = resolve)).then(acknowledge),
        adapter(m, wake)
      ),
    }),
  )('keeps the write if the storage adapter itself reported completion through %s', async (_, open) =>
    expect(await losesWrite(open, (s) => s.put('a', 1))).toBe(false),
  )
})

describe('persist', () => {
  const use = (open, act, checks = []) =>
    ran(
      alone(async (member) => {
        const store = await open(member)
        setTimeout(() => act(store), 10)
        return store
      }),
      { ...restart(), checks },
    )
  const removing = db(
    {
      async remove(key) {
        delete this.rows[key]
      },
    },
    [],
  )

  it.each([
    [
      'a delete method that is not listed as a write',
      removing,
      (s) => two(s).then(() => s.remove('a')),
      /remove\(\).*not listed/,
    ],
    [
      'a method of a nested table that is not listed as a write',
      openHandle('collection.put', []),
      two,
      /put\(\).*not listed/,
    ],
    [
      'a method that changes a closure but is not listed as a write',
      (m) => m.persist(closure(), []),
      two,
      /seems to write/,
    ],
    [
      'a method that changes a separate field but is not listed as a write',
      db(
        {
          term: 0,
          async vote(term) {
            this.term = term
          },
        },
        [],
      ),
      (s) => two(s).then(() => s.vote(7)),
      /"term"/,
    ],
    [
      'a misspelled method path',
      openHandle('users.put', ['users.putt']),
      two,
      /users.putt\(\).*no such method/,
    ],
    [
      'a method that returns a frozen table object',
      db({ table: () => Object.freeze(closure()) }, []),
      (s) => s.table(),
      /frozen/,
    ],
    [
      'a synchronous callback',
      db({ save: (_, done) => done() }),
      (s) => s.save(1, () => {}),
      /calls back synchronously/,
    ],
    ...[{ name: 'disk' }, { size: () => 0 }].map((extra) => [
      `an adapter with the property ${Object.keys(extra)[0]}`,
      ({ store, persist }) => persist({ ...extra, put: async (key, value) => store.set(key, value) }, []),
      (s) => s.put('a', 1),
      /would miss a write that is not awaited/,
    ]),
    [
      'an omitted callback',
      (m) => m.persist(callbackStore(), ['put']),
      (s) => s.get('a', () => s.put('a', 1)),
      /got no callback/,
    ],
  ])('has a gap for %s', async (_, open, act, text) =>
    expect((await use(open, act)).gaps).toContainEqual(
      expect.objectContaining({ message: expect.stringMatching(text) }),
    ),
  )

  it('makes a failure undecided if a write method missing from its list may have caused it', async () => {
    let isRemoved = false
    const act = (s) =>
      two(s)
        .then(() => s.remove('a'))
        .then(() => (isRemoved = true))
    const { verdict } = await use(removing, act, [
      ensure('removed', ({ n1 }) => !isRemoved || !n1.view.rows.a),
    ])
    expect(verdict).toBe('undecided')
  })

  it('has no gap for caches, counters, locks and write-behind buffers', async () => {
    const open = (member) =>
      db(
        {
          cache: {},
          reads: 0,
          locks: new Set(),
          buffer: [],
          async read(key) {
            this.reads++
            return (this.cache[key] = { key, value: this.rows[key] })
          },
          async lock(key) {
            this.locks.add(key)
          },
          async unlock(key) {
            this.locks.delete(key)
          },
          async add(key, value) {
            this.buffer.push([key, value])
          },
          async drain() {
            for (const row of this.buffer.splice(0)) await this.put(...row)
          },
        },
        [],
      )(member)
    const { gaps } = await use(open, async (s) => {
      for (const method of ['lock', 'add', 'drain', 'read', 'unlock']) await s[method]('a', 1)
    })
    expect(gaps).toBeUndefined()
  })
})

describe('a persisted store gets its own data back', () => {
  it('when it is reopened under the same name without a restart', async () => {
    const servers = alone(async ({ persist, note }) => {
      for (let i = 0; i < 2; i++) note('n', await increment(await persist(new Db(), ['put'], { name: 'db' })))
    })
    expect(await notesOf(servers, restart())).toEqual([1, 2, 3, 4])
  })

  it('when one call site opens several stores in a different order after a restart', async () => {
    const servers = alone(async (member) => {
      for (const name of member.store.get('order') ?? ['a', 'b']) {
        const table = await db({ name }, [])(member)
        member.note('found', table.rows.name)
        table.set('name', name)
      }
      member.store.set('order', ['b', 'a'])
    })
    expect((await notesOf(servers, restart())).slice(2)).toEqual(['b', 'a'])
  })
})
