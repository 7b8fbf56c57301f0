import { EventEmitter } from 'node:events'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { callers, ensure, external, scenario, services, type Env } from 'seedbed'
import { campaign } from 'seedbed/search'
import { listAssigned } from '../../../../src/runs/search/reflection/closures.js'

type Work = (n: number, id: string) => unknown

/** Server a hands each request on to b, and responds with what `work` returns at both. */
function createScenario(work: Work, checks: any[] = []) {
  const process = (env: Env) => ({
    serve: async (n: number) =>
      env.id === 'b' ? work(n, 'b') : [work(n, 'a'), await env.call('b', n, { timeout: 50 })],
  })
  return scenario({
    name: 'sharing',
    servers: services({ a: process, b: process }),
    clients: callers('a', { count: 1, requests: 5, request: ({ n }) => n }),
    duration: 100,
    checks,
    defaultChecks: false,
  })
}

async function judge(work: Work, checks?: any[]) {
  const { failures, gaps, notExamined } = await campaign(createScenario(work, checks), { seeds: 2 })
  return { message: failures[0]?.violations[0].message, gaps, notExamined }
}

const carries = (name: string) => ({
  message: expect.stringMatching(`^${name} (of sharing.test.ts )?carries data between servers`),
})

// prettier-ignore
const SHARED: [what: string, name: string, create: () => Work][] = [
  ['a Map', 'store', () => { const store = new Map(); return (n, id) => (store.has(n) || store.set(n, id), store.get(n)) }],
  ['a number', 'total', () => { let total = 0; return () => ++total }],
  ['a variable that is set once', 'holder', () => { let holder: string; return (_, id) => (holder ??= id) }],
  ['a variable in a pattern', 'last', () => { let last = ''; return (_, id) => { const before = last; [last] = [id]; return before } }],
  ['a lock that is free after each request', 'lock', () => { const lock = new Set(); return (n, id) => id === 'a' ? lock.add(n).size : lock.delete(n) }],
  ['one of two closures of the same code', 'count', () => { const create = () => { let count = 0; return () => ++count }; const [unused, next] = [create(), create()]; return () => (unused(), next()) }],
  ['a private field', 'ids', () => { const ids = new (class { #last = 0; next() { return ++this.#last } })(); return () => ids.next() }],
  ['a static private field', 'Ids', () => { class Ids { static #last = 0; static next() { return ++Ids.#last } } return () => Ids.next() }],
  ['a variable that only a field initialiser changes', 'made', () => { let made = 0; class Job { id = ++made } return () => new Job().id }],
  ['a field of a function', 'next', () => { function next(): number { return ++next.last } next.last = 0; return next }],
  ['a bound method', 'push', () => { const list: number[] = [], push = list.push.bind(list); return (n) => push(n) }],
  ['a proxy', 'state', () => { const state = new Proxy({ count: 0 }, {}); return () => ++state.count }],
  ['the implementation of a spy', 'last', () => { let last = 0; return vi.fn(() => ++last) }],
  ['an environment variable', 'process.env.HOLDER', () => { onTestFinished(() => void delete process.env.HOLDER); return (_, id) => (process.env.HOLDER ??= id) }],
  ['a function of a large library', 'last', () => { let last = 0; const library = { ...Object.fromEntries(Array.from({ length: 50 }, (_, i) => [i, () => i])), next: () => ++last }; return () => library.next() }],
  ['bytes', 'bytes', () => { const bytes = new Uint8Array(1); return () => ++bytes[0] }],
  ['a Date', 'clock', () => { const clock = new Date(0); return () => clock.setTime(clock.getTime() + 1) }],
  ['a field with a symbol', 'box', () => { const key = Symbol('count'), box = { [key]: 0 }; return () => ++box[key] }],
  ['a WeakSet', 'taken', () => { const key = {}, taken = new WeakSet(); return () => taken.has(key) || !taken.add(key) }],
  ['an EventEmitter', 'bus', () => { const bus = new EventEmitter(); return (_, id) => bus.removeAllListeners(id).on(id, () => {}).eventNames().length }],
  ['a variable beside counters for metrics', 'holder', () => { const served = { all: 0 }; let holder: string; return (_, id) => (served.all++, holder ??= id) }],
]

describe('the test for shared state', () => {
  it.each(SHARED)('names the variable if servers share %s', async (_, name, create) => {
    expect(await judge(create())).toMatchObject(carries(name))
  })

  it('reports a lock again that an earlier campaign has left taken', async () => {
    let holder: string
    const claim: Work = (_, id) => (holder ??= id)
    expect([await judge(claim), await judge(claim)]).toMatchObject([carries('holder'), carries('holder')])
  })

  it('allows an object that is declared as external, but no other variable beside it', async () => {
    const create = (step: number): Work => {
      let lastId = 0
      const createId = () => ++lastId
      const bank = external({ charge: createId })
      let other = 0
      return () => (bank.charge() < createId() ? (other += step) : 'the ids repeat')
    }
    expect(await judge(create(0))).toEqual({})
    expect(await judge(create(1))).toMatchObject(carries('other'))
  })

  it('allows caches, constants and spies, and leaves their contents in place', async () => {
    const squares = new Map<number, number>()
    const getPrice = vi.fn(() => 3)
    let names: Record<string, string> | undefined
    const work: Work = (n, id) => {
      names ??= { a: 'one', b: 'two' }
      if (!squares.has(n)) squares.set(n, n * n)
      return `${names[id]} ${squares.get(n)} ${getPrice()}`
    }
    expect(await judge(work)).toEqual({})
    expect([squares.size, names]).toEqual([3, { a: 'one', b: 'two' }])
  })

  it('allows a cache that overrides the methods of Map', async () => {
    class Cache extends Map<number, number> {
      readonly order: number[] = []
      override set(key: number, value: number): this {
        if (this.order.push(key) > 2) this.delete(this.order.shift()!)
        return super.set(key, value)
      }
    }
    const cache = new Cache()
    expect(await judge((n) => cache.get(n) ?? cache.set(n, n * n).get(n))).toEqual({})
    expect([...cache.keys()]).toEqual(cache.order)
  })

  it('allows a variable that servers set for a check', async () => {
    const last = { id: '' }
    const check = ensure('known', () => ['', 'a', 'b'].includes(last.id))
    expect((await judge((n, id) => ((last.id = id), n), [check])).message).toBeUndefined()
  })

  it('reports no violation if only a part of some state can be restored', async () => {
    const list = Array.from({ length: 20_000 }, () => '')
    let { length } = list
    const { message, gaps } = await judge((_, id) => (list.push(id), list[length++]))
    expect([message, gaps]).toMatchObject([undefined, [{ code: 'shared-state-untested' }]])
  })

  it('lists an object that is too large to restore', async () => {
    const table = new Map<unknown, number>(Array.from({ length: 20_000 }, (_, i) => [i, i]))
    expect((await judge((n, id) => table.set(id, n).has(id))).notExamined).toEqual([
      'shared state in table of sharing.test.ts, which is too large to restore',
    ])
  })

  it('lists a large object whose first entries never change', async () => {
    const seats = Array.from({ length: 15_000 }, () => ({ holder: '' }))
    expect((await judge((_, id) => (seats[14_000].holder ||= id))).notExamined).toEqual([
      'shared state in seats of sharing.test.ts, which is too large to restore',
    ])
  })

  it('still reports a violation beside a large constant', async () => {
    const squares = Array.from({ length: 15_000 }, (_, i) => i * i)
    let total = 0
    expect(await judge((n) => (total += 1 + squares[n]))).toMatchObject(carries('total'))
  })

  it("does not search the window behind jsdom's performance", async () => {
    const clock = { now: performance.now.bind(performance), window: Array.from({ length: 15_000 }) }
    vi.stubGlobal('performance', clock)
    onTestFinished(() => void vi.unstubAllGlobals())
    expect((await judge(() => typeof clock.now)).notExamined ?? []).toEqual([])
  })
})

it.each([
  ['a = 1; b += 2; c ??= 3; d++; --e; f >>>= 1', 'a b c d e f'],
  ['this.#a = 1; ++this.#b; Lock.#c ||= 1', '#a this #b #c'],
  ['[a, b] = [b, a]; ({ c } = d); for (e of f) g()', 'a b c e'],
  ['const a = 1; let b = 2; c.d = 3; e == f; g <= h; i => j; k[l] = 1; const { m } = n', ''],
])('listAssigned reads %s', (source, names) => {
  expect(listAssigned(source).join(' ')).toBe(names)
})
