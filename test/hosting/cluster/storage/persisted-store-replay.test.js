import { describe } from 'vitest'
import { a, closure, Db, db, Hidden, sleep, two, testRestarts } from './stores.js'

let serial = 0

describe('after a restart, a persisted store', () => {
  testRestarts({
    'restores data in public fields': {},
    'restores data in #private fields': { open: ({ persist }) => persist(new Hidden(), ['put']) },
    'restores #private fields if the return value of persist is ignored': {
      open: async ({ persist }, s = new Hidden()) => (await persist(s, ['put']), s),
    },
    'restores data in a closure if the return value of persist is ignored': {
      open: async ({ persist }, s = closure()) => (await persist(s, ['put']), s),
    },
    'restores a closure variable that the member reads directly': {
      open: async ({ persist }, rows = {}) => ({
        ...(await persist(closure(rows), ['put'])),
        all: () => rows,
      }),
    },
    'restores a field that was destructured before persist was called': {
      open: async ({ persist }, s = new Db(), { rows } = s) => (
        await persist(s, ['put']),
        { put: (...g) => s.put(...g), all: () => rows }
      ),
    },
    'restores its entries if it is a Map': {
      open: ({ persist }) => persist(new Map(), ['set']),
      write: (s) => s.set('a', 1).set('b', 2),
      read: (s) => [s.size, ...s],
    },
    'restores the writes of a non-async method that returns a promise': {
      open: db({
        put(k, v) {
          this.rows[k] = v
          return Promise.resolve()
        },
      }),
    },
    'runs a method that changes a variable of the member once per call': {
      open: async ({ persist }) => {
        let n = 0
        const s = await persist(
          {
            async put() {
              n++
            },
          },
          ['put'],
        )
        return { put() {}, all: async (m = n) => (await s.put(), n - m) }
      },
    },
    'can be opened although its open() throws on a second call': {
      open: async (m) => {
        const s = await db(
          {
            async open() {
              if (this.isOpen) throw new Error('open')
              this.isOpen = true
            },
          },
          [],
        )(m)
        await s.open()
        return s
      },
    },
    'uses the methods of the new version of the code': {
      open: (m) => {
        const v = m.store.get('old') ? 2 : 1
        return db({ all: async () => v }, [])(m)
      },
      finds: ['2'],
    },
    'restores timestamps and random ids generated after an await': {
      open: db({
        async put(k) {
          await Promise.resolve()
          this.rows[k] = [Date.now(), new Date(), crypto.randomUUID(), Math.random()]
        },
      }),
    },
    'warns that it cannot replay a write that uses a module-level counter': {
      warnsOf: 'put',
      open: db({
        async put(k) {
          this.rows[k] = ++serial
        },
      }),
    },
    'restores an id that a write method assigned to its argument': {
      open: db({
        async insert(row) {
          row.id = 1
        },
      }),
      write: async (s, row = {}) => {
        await s.insert(row)
        await s.put('a', row.id)
      },
      finds: [a],
    },
    'does not restore a change made to an argument after the write': {
      write: async (s, row = [1]) => {
        await s.put('a', row)
        row.push(2)
      },
      finds: ['{"a":[1]}'],
    },
    'has the same data as before if the caller mutated an async result': {
      write: async (s) => {
        await s.put('a', [1])
        ;(await s.get('a')).push(2)
      },
    },
    'does not restore a field changed outside a write method': {
      write: async (s) => {
        await s.put('a', 1)
        s.rows.b = 2
      },
      finds: [a],
    },
    'does not restore a change made to the result of a synchronous read': {
      open: db(
        {
          peek(k) {
            return this.rows[k]
          },
        },
        [],
      ),
      write: (s) => {
        s.set('a', [1])
        s.peek('a').push(2)
      },
      finds: ['{"a":[1]}'],
    },
    'restores the writes that another write method made': {
      open: db({
        async both() {
          await two(this)
        },
      }),
      write: (s) => s.both(),
    },
    'restores the writes made by a method that is not listed as a write': {
      open: db(
        {
          async both() {
            await two(this)
          },
        },
        [],
      ),
      write: (s) => s.both(),
    },
    'warns that it cannot replay interleaved nested writes': {
      warnsOf: 'addAll',
      open: db({
        async add(x) {
          ;(this.rows.log ??= []).push(x)
        },
        async addAll(xs) {
          for (const x of xs) await this.add(x)
        },
      }),
      write: (s) => Promise.all([s.addAll([1, 2]), s.addAll([3, 4])]),
    },
    'warns that it cannot replay concurrent writes that sleep before changing data': {
      warnsOf: 'put',
      open: db({
        async put(k, v) {
          await sleep(30 / v)
          this.rows[k] = v
        },
      }),
      write: (s) => Promise.all([s.put('a', 1), s.put('a', 2)]),
    },
    'restores concurrent writes that sleep after changing data': {
      open: db({
        async put(k, v) {
          this.rows[k] = v
          await sleep(30 / v)
        },
      }),
      write: (s) => Promise.all([s.put('a', 1), s.put('a', 2)]),
    },
    'restores values computed by an update(key, fn) callback': {
      open: db({
        async update(k, fn) {
          this.rows[k] = fn(this.rows[k])
        },
      }),
      write: async (s) => {
        await s.update('a', () => ({ n: 1 }))
        await s.update('a', (row) => (row.n++, row))
      },
    },
    'restores the changes that a callback made to a draft object': {
      open: db({
        async update(fn) {
          fn(this.rows)
        },
      }),
      write: (s) =>
        s.update((rows) => {
          rows.a = 1
        }),
    },
    'warns that it cannot replay a callback that mutates a value in a Map': {
      warnsOf: 'update',
      open: db({
        async update(fn) {
          fn(new Map(Object.entries(this.rows)))
        },
      }),
      write: async (s) => {
        await s.put('a', [1])
        await s.update((rows) => {
          rows.get('a').push(2)
        })
      },
    },
  })
})
