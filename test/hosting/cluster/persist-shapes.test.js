import { a, closure, Db, db, Hidden, sleep, two, testRestarts } from './stores.js'

let serial = 0

testRestarts({
  'public fields': {},
  '#private': { open: ({ persist }) => persist(new Hidden(), ['put']) },
  '#private, result ignored': {
    open: async ({ persist }, s = new Hidden()) => (await persist(s, ['put']), s),
  },
  'closure, result ignored': { open: async ({ persist }, s = closure()) => (await persist(s, ['put']), s) },
  'closure whose variable the member reads': {
    open: async ({ persist }, rows = {}) => ({ ...(await persist(closure(rows), ['put'])), all: () => rows }),
  },
  'field taken before persist': {
    open: async ({ persist }, s = new Db(), { rows } = s) => (
      await persist(s, ['put']),
      { put: (...g) => s.put(...g), all: () => rows }
    ),
  },
  'a Map': {
    open: ({ persist }) => persist(new Map(), ['set']),
    write: (s) => s.set('a', 1).set('b', 2),
    read: (s) => [s.size, ...s],
  },
  'promise without async': {
    open: db({
      put(k, v) {
        this.rows[k] = v
        return Promise.resolve()
      },
    }),
  },
  'store has a function of the member': {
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
  'open() refuses a second call': {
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
  'new release has other methods': {
    open: (m) => {
      const v = m.store.get('old') ? 2 : 1
      return db({ all: async () => v }, [])(m)
    },
    finds: ['2'],
  },
  'time and id after an await': {
    open: db({
      async put(k) {
        await Promise.resolve()
        this.rows[k] = [Date.now(), new Date(), crypto.randomUUID(), Math.random()]
      },
    }),
  },
  'id from a counter of the module': {
    warnsOf: 'put',
    open: db({
      async put(k) {
        this.rows[k] = ++serial
      },
    }),
  },
  'store sets the id of its argument': {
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
  'argument changed after the write': {
    write: async (s, row = [1]) => {
      await s.put('a', row)
      row.push(2)
    },
    finds: ['{"a":[1]}'],
  },
  'async result changed': {
    write: async (s) => {
      await s.put('a', [1])
      ;(await s.get('a')).push(2)
    },
  },
  'field changed without a write': {
    write: async (s) => {
      await s.put('a', 1)
      s.rows.b = 2
    },
    finds: [a],
  },
  'sync result changed without a write': {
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
  'nested writes': {
    open: db({
      async both() {
        await two(this)
      },
    }),
    write: (s) => s.both(),
  },
  'unlisted method calls writes': {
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
  'two nested writes overlap': {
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
  'own sleep, then the change': {
    warnsOf: 'put',
    open: db({
      async put(k, v) {
        await sleep(30 / v)
        this.rows[k] = v
      },
    }),
    write: (s) => Promise.all([s.put('a', 1), s.put('a', 2)]),
  },
  'the change, then own sleep': {
    open: db({
      async put(k, v) {
        this.rows[k] = v
        await sleep(30 / v)
      },
    }),
    write: (s) => Promise.all([s.put('a', 1), s.put('a', 2)]),
  },
  'update(key, fn)': {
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
  'update(draft => …)': {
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
  'callback changes a row of a Map': {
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
