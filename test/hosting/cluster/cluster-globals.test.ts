import { createRequire } from 'node:module'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { ensure, run } from 'seedbed'
import { cluster } from 'seedbed/node'
import { seedRunner } from 'seedbed/search'
import { notesOf, of, ran, restart, type Start } from './members.js'

const MODULE = './fixtures/modules/a/name.js'

beforeAll(() => {
  let hidden = 'of the test'
  Object.defineProperty(globalThis, 'accessor', {
    get: () => hidden,
    set: (to) => (hidden = to),
    configurable: true,
  })
})
afterAll(() => Reflect.deleteProperty(globalThis, 'accessor'))

describe.each(['before', 'after', 'without'])(
  'a global that a cluster member sets %s loadModule',
  (order) => {
    it.each(['window', 'fetch', 'BroadcastChannel', 'accessor'])(
      'is invisible to other members, later restarts and the test: %s',
      async (name) => {
        const original = Reflect.get(globalThis, name)
        const servers = cluster(async ({ id, loadModule, note }) => {
          if (order === 'after') await loadModule(MODULE)
          await new Promise((resolve) => setTimeout(resolve, 5))
          const inherited = Reflect.get(globalThis, name)?.id ?? ''
          Reflect.set(globalThis, name, { id })
          if (order === 'before') await loadModule(MODULE)
          setTimeout(() => note('got', inherited + Reflect.get(globalThis, name).id), 100)
        })
        expect(await notesOf(servers, restart())).toEqual(['n1', 'n2', 'n3', 'n1'])
        expect(Reflect.get(globalThis, name)).toBe(original)
      },
    )
  },
)

it('a run has a gap if a member modifies a built-in object after startup, when the change cannot be isolated', async () => {
  const changingAfter = (isLate: boolean) =>
    cluster(async ({ loadModule }) => {
      await loadModule(MODULE)
      const change = () => Object.assign(JSON, { patched: true })
      if (isLate) setTimeout(change, 50)
      else change()
    })
  expect((await run(of(changingAfter(true)), { seed: 0 })).gaps).toMatchObject([
    { code: 'shared-built-in', subject: 'patched' },
  ])
  expect((await run(of(changingAfter(false)), { seed: 0 })).gaps).toBeUndefined()
})

it.each(['window', 'fetch', 'accessor', 'setInterval'])(
  'the global %s is also isolated if only a later seed sets it',
  async (name) => {
    const original = Reflect.get(globalThis, name)
    let sets = false
    let starts = 0
    const scenario = of(
      cluster(async ({ id }) => {
        starts++
        await new Promise((resolve) => setTimeout(resolve, 5))
        if (!sets) return
        Reflect.set(globalThis, name, { id })
        setTimeout(() => {
          if (Reflect.get(globalThis, name).id !== id) throw new Error('the global is shared')
        }, 100)
      }),
    )
    const runSeed = seedRunner(scenario, { strategy: 'random' })
    await runSeed(0)
    starts = 0
    await runSeed(1)
    expect(starts, 'a run without changes is not repeated').toBe(3)
    sets = true
    expect(await runSeed(2)).toMatchObject({ verdict: 'pass' })
    expect(starts, 'this run began without isolation, and was repeated').toBeGreaterThan(6)
    expect(Reflect.get(globalThis, name)).toBe(original)
  },
)

describe('a later seed of a cluster whose module sets a global', () => {
  const globals = globalThis as Record<PropertyKey, any>
  const SYMBOL = Symbol('late')
  afterEach(() => void delete globals.late)

  /** Runs two seeds that must pass. Each member calls `change` in the second, after many events. */
  async function runTwice(change: Start, check = () => true): Promise<void> {
    let isLater = false
    let starts = 0
    const servers = cluster(async (member) => {
      starts++
      if (member.id === 'n3') await new Promise((resolve) => setTimeout(resolve, 50))
      if ('library' in globals) throw new Error('a member sees the global before it has loaded the module')
      await member.loadModule('./fixtures/modules/library.cjs')
      setInterval(() => {}, 5)
      if (isLater) setTimeout(() => change(member), 400)
    })
    const checks = [ensure('globals', check)]
    const runSeed = seedRunner(of(servers, { checks, ...restart('n1', 100) }), { strategy: 'random' })
    expect((await runSeed(0)).violations).toEqual([])
    isLater = true
    expect((await runSeed(1)).violations).toEqual([])
    expect(starts, 'no run is repeated').toBe(8)
  }

  it('hides its name from checks, from other members, from later starts and from the test', async () => {
    await runTwice(
      () => {},
      () => !('library' in globals),
    )
    expect('library' in globals).toBe(false)
  })

  it.each(['late', SYMBOL])('isolates a global that a member adds and soon deletes: %s', async (key) => {
    const read: unknown[] = []
    await runTwice(({ id }) => {
      globals[key] = id
      setTimeout(() => (read.push(globals[key]), delete globals[key]), 200)
    })
    expect(read.sort()).toEqual(['n1', 'n2', 'n3'])
  })

  it('leaves a global that a check adds between two events to the test', async () => {
    let isDue = false
    let checksSince = 0
    const add = (): boolean => {
      if (isDue && checksSince++ === 1) globals.late = 'of the check'
      return true
    }
    await runTwice(() => (isDue = true), add)
    expect(globals.late).toBe('of the check')
  })
})

describe('a check that reads a global of the members', () => {
  const globals = globalThis as Record<string, any>
  afterEach(() => void delete globals.probe)
  /** Returns what a check reads at the end of a run. */
  async function readByCheck(start: Start, count = 3): Promise<unknown> {
    let seen: unknown
    const end = () => ((seen = globals.probe), { verdict: 'pass' as const })
    const checks = [{ name: 'reads', monitor: () => ({ end }) }]
    expect((await ran(cluster(start, { count }), { checks })).verdict).toBe('pass')
    return seen
  }
  const ofTest = new Map()

  it.each<[string, Start, unknown]>([
    ['a number', () => void (globals.probe = 3), 3],
    ['equal data', () => void (globals.probe ??= { sizes: new Set([3]) }), { sizes: new Set([3]) }],
    ['one object', () => void (globals.probe = ofTest), ofTest],
  ])('gets %s that all have set, which the test does not keep', async (_, start, value) => {
    expect(await readByCheck(start)).toEqual(value)
    expect('probe' in globals).toBe(false)
  })

  it('gets the current value of the only member', async () => {
    const start = () => void setTimeout(() => globals.probe++, (globals.probe = 5))
    expect(await readByCheck(start, 1)).toBe(6)
  })

  it.each<[string, Start]>([
    ['a registry', ({ id }) => void (globals.probe ??= []).push(id)],
    ['equal counters', () => void setTimeout(() => globals.probe++, (globals.probe ??= 0))],
    ['equal tallies', () => void setTimeout(() => globals.probe.n++, (globals.probe ??= { n: 0 }).n)],
    ['closures', ({ id }) => void (globals.probe = () => id)],
  ])('is a mistake if they have %s', async (_, start) => {
    await expect(readByCheck(start)).rejects.toThrow('a check reads the global probe, but each member')
  })

  it('is a mistake if they have changed a number of the test', async () => {
    globals.probe = 0
    await expect(readByCheck(() => void globals.probe++)).rejects.toThrow('a check reads the global probe')
    expect(globals.probe).toBe(0)
  })
})

describe('a global of a module that the function requires', () => {
  const require = createRequire(import.meta.url)
  const file = require.resolve('./fixtures/modules/polyfill.cjs')
  const globals = globalThis as Record<string, any>
  afterEach(() => void (delete globals.mailbox, delete require.cache[file]))

  it.each(['before', 'after', 'without'])(
    'reaches all members %s loadModule, unlike their own',
    async (order) => {
      const servers = cluster(async ({ id, loadModule, note }) => {
        if (order === 'after') await loadModule(MODULE)
        const inherited = globals.first ?? globals.last ?? ''
        globals.first = id
        require(file)
        globals.last = id
        if (order === 'before') await loadModule(MODULE)
        setTimeout(() => note('got', [inherited + globals.first + globals.last, globals.mailbox]), 100)
      })
      expect(await notesOf(servers)).toEqual(['n1n1', 'n2n2', 'n3n3'].map((own) => [own, []]))
    },
  )

  it("is each member's own if the function empties the cache", async () => {
    const servers = cluster(({ id, note }) => {
      delete require.cache[file]
      require(file)
      globals.mailbox.push(id)
      setTimeout(() => note('got', [...globals.mailbox]), 100)
    })
    for (const seed of [0, 1]) expect(await notesOf(servers, {}, seed)).toEqual([['n1'], ['n2'], ['n3']])
  })
})
