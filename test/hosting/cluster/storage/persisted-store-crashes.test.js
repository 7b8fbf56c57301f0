import { EventEmitter } from 'node:events'
import { at } from 'seedbed'
import { describe } from 'vitest'
import { a, ab, closure, db, midEvent, none, sleep, two, undoing, testRestarts } from './stores.js'

describe('after a crash, a persisted store', () => {
  testRestarts({
    'restores a committed transaction': {
      open: db(undoing),
      write: (s) =>
        s.transaction(async (t) => {
          await t.put('a', 1)
          await sleep(50)
          await t.put('b', (await t.get('a')) + 1)
        }),
      finds: [ab],
    },
    'restores a transaction that writes through a separate handle': {
      open: db({
        async transaction(work, staged = {}) {
          await work(closure(staged))
          Object.assign(this.rows, staged)
        },
      }),
      write: (s) => s.transaction(two),
      finds: [ab],
    },
    'does not restore a transaction that was rolled back': {
      open: db(undoing),
      write: async (s) => {
        await s.put('a', 1)
        await s
          .transaction(async (t) => {
            await t.put('b', 2)
            throw new Error('no')
          })
          .catch(() => {})
      },
      finds: [a],
    },
    'discards a transaction that the crash interrupted': {
      open: db(undoing),
      write: (s) =>
        s.transaction(async (t) => {
          await t.put('a', 1)
          await sleep(9000)
        }),
      finds: [none],
    },
    'does not deadlock if it held its own lock during the crash': {
      open: db(
        {
          put(k, v) {
            return (this.tail = Promise.resolve(this.tail)
              .then(() => sleep(50))
              .then(() => {
                this.rows[k] = v
              }))
          },
          async all() {
            await this.tail
            return 1
          },
        },
        [],
      ),
      write: async (s) => {
        await sleep(1880)
        await s.put('a', 1)
      },
      finds: ['1'],
    },
    'restores all or none of an interrupted write method': {
      open: db({
        async both() {
          this.rows.a = 1
          await sleep(100)
          this.rows.b = 2
        },
      }),
      write: async (s) => {
        await sleep(1850)
        await s.both()
      },
      within: [none, ab],
    },
    'restores a prefix of the synchronous writes of an interrupted handler': {
      write: (s) => {
        s.set('a', 1)
        s.set('b', 2)
      },
      faults: midEvent,
      finds: [none, a, ab],
    },
    'restores a prefix of the concurrent writes of an interrupted handler': {
      write: (s) => Promise.all([s.put('a', 1), s.put('b', 2)]),
      faults: midEvent,
      finds: [none, a, ab],
    },
    'restores all or none of an interrupted synchronous transaction': {
      open: db({
        transaction(work) {
          work(this)
        },
      }),
      write: (s) =>
        s.transaction(() => {
          s.set('a', 1)
          s.set('b', 2)
        }),
      faults: midEvent,
      finds: [none, ab],
    },
    'restores writes that call back synchronously': {
      open: db(
        {
          save(k, v, done) {
            this.rows[k] = v
            done()
          },
        },
        ['save'],
        { callbacks: [] },
      ),
      write: (s) => new Promise((done) => s.save('a', 1, () => s.save('b', 2, done))),
    },
    'restores writes that call back through process.nextTick': {
      open: db({
        save(k, v, done) {
          this.rows[k] = v
          process.nextTick(done)
        },
      }),
      write: (s) => new Promise((done) => s.save('a', 1, () => s.save('b', 2, done))),
    },
    'restores a write made by one of its event listeners': {
      open: async ({ persist }) => {
        const s = await persist(
          Object.assign(new EventEmitter(), {
            rows: {},
            all() {
              return this.rows
            },
            async put(k, v) {
              this.rows[k] = v
              this.emit(k)
            },
          }),
          ['put'],
        )
        const off = () => s.put('c', 3)
        return s
          .on('a', () => s.put('b', 2))
          .on('a', off)
          .off('a', off)
      },
      write: (s) => s.put('a', 1),
      finds: [ab],
    },
    'returns the restored rows through an async generator': {
      open: db(
        {
          async *scan() {
            for (const k in this.rows) yield await this.get(k)
          },
        },
        [],
      ),
      read: async (s, rows = []) => {
        for await (const row of s.scan()) rows.push(row)
        return rows
      },
    },
    'restores writes that an earlier blocking read waited for': {
      open: db(
        {
          wait() {
            return new Promise((wake) => (this.wake = wake))
          },
          async put(k, v) {
            this.rows[k] = v
            this.wake?.()
          },
        },
        [],
      ),
      write: (s) => Promise.all([s.wait(), two(s)]),
    },
    'restores unawaited writes in call order': {
      write: (s) => {
        s.put('a', 0)
        s.put('a', 1)
      },
      finds: [a],
    },
    'restores a value computed from a read that followed an unawaited write': {
      write: async (s) => {
        s.put('a', 1)
        await s.put('b', (await s.get('a')) + 1)
      },
      finds: [ab],
    },
    'restores a value computed from a field that an unawaited write had set': {
      write: async (s) => {
        s.put('a', 1)
        await s.put('b', s.rows.a + 1)
      },
      finds: [ab],
    },
    'shows that concurrent writes completed in call order': {
      write: async (s, ends = []) => {
        await Promise.all([1, 2, 3].map((n) => s.put('a', n).then(() => ends.push(n))))
        await s.put('a', ends)
      },
      finds: ['{"a":[1,2,3]}'],
    },
    'loses the writes after the last call of its flushedBy method': {
      open: db({}, [], { flushedBy: 'sync' }),
      write: async (s) => {
        await s.put('a', 1)
        await s.sync()
        await s.put('b', 2)
      },
      finds: [a],
    },
    'loses a write that the disk falsely reported as flushed': {
      write: async (s) => {
        await s.put('a', 1)
        await sleep(700)
        await s.put('b', 2)
      },
      faults: () => [at(700).fault('lying-flush', { node: 'n1' }).lasting(1400)],
      finds: [a],
    },
    'is empty if the disk was replaced': {
      faults: () => [at(1500).fault('new-disk', { node: 'n1' }).lasting(10)],
      finds: [none],
    },
    'does not restore a write that a full disk rejected': {
      write: async (s) => {
        await s.put('b', 2).catch(() => sleep(200))
        await s.put('a', 1)
      },
      faults: () => [at(50).fault('disk-full', { node: 'n1' }).lasting(200)],
      finds: [a],
    },
  })
})
