import { describe, expect, it, onTestFinished } from 'vitest'
import { callers, scenario, services, type Env, type Process } from 'seedbed'
import { findSharing } from '../../../../src/runs/search/probes/sharing.js'

/** A scenario whose servers a and b are made by `module`, called anew as if it were loaded anew. */
const load = (module: () => (env: Env) => Process) => () => {
  const process = module()
  return scenario({
    name: 'sharing',
    servers: services({ a: process, b: process }),
    clients: callers('a', { count: 1, requests: 5, request: ({ n }) => n }),
    duration: 100,
    checks: [],
    defaultChecks: false,
  })
}

const judged = (module: () => (env: Env) => Process) => {
  const again = load(module)
  return findSharing(again(), () => Promise.resolve(again()), { seeds: [1, 2], parameters: {} })
}

/** Server a hands each request on to b, and answers with what `work` returns at both. */
const both = (work: (n: number, id: string) => unknown) => (env: Env) => ({
  serve: async (n: number) =>
    env.id === 'b' ? work(n, 'b') : [work(n, 'a'), await env.call('b', n, { timeout: 50 })],
})

describe('findSharing', () => {
  it.each([
    ['a Map', 'store', () => { const store = new Map<number, string>(); return both((n, id) => (store.has(n) || store.set(n, id), store.get(n))) }], // prettier-ignore
    ['a number', 'total', () => { let total = 0; return both(() => ++total) }], // prettier-ignore
  ])('names the servers and the module variable if they share %s', async (_what, name, module) => {
    expect(await judged(module)).toMatchObject({
      seed: 1,
      nodes: ['b', 'a'],
      variables: [{ name }],
      sentence: expect.stringContaining('on b'),
    })
  })

  it('finds a variable that each copy of a module takes from a global, but allows a cache there', async () => {
    const globals = globalThis as { store?: Map<number, string> }
    onTestFinished(() => void delete globals.store)
    const module = (toValue: (n: number, id: string) => string) => () => {
      const store = (globals.store ??= new Map<number, string>())
      return both((n, id) => (store.has(n) || store.set(n, toValue(n, id)), store.get(n)))
    }
    expect(await judged(module((_n, id) => id))).toMatchObject({ variables: [{ name: 'store' }] })
    delete globals.store
    expect(await judged(module(String))).toBeUndefined()
  })

  it('allows shared caches, constants and write-only counters', async () => {
    const harmless = () => {
      const counts = { served: 0 }
      const squares = new Map<number, number>()
      const names = { a: 'one', b: 'two' } as Record<string, string>
      return both((n, id) => {
        counts.served++
        if (!squares.has(n)) squares.set(n, n * n)
        return `${names[id]} ${squares.get(n)}`
      })
    }
    expect(await judged(harmless)).toBeUndefined()
  })

  it('does not report a module that behaves differently each time it is loaded', async () => {
    let loaded = 0
    const changing = () => {
      const number = ++loaded
      const counts = { served: 0 }
      return both((n) => {
        counts.served++
        return n + number
      })
    }
    expect(await judged(changing)).toBeUndefined()
  })
})
