import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { ensure, Refusal, run } from 'seedbed'
import { cluster, type ClusterMember } from 'seedbed/node'
import { assertPasses } from 'seedbed/test'
import { load as loadFromA } from './fixtures/modules/a/load.js'
import { load as loadFromB } from './fixtures/modules/b/load.js'
import * as ofTest from './fixtures/modules/counter.js'
import { alone, notesOf, of, ran, restart } from './members.js'

const withCounter = (start: (counter: typeof ofTest, member: ClusterMember) => unknown) =>
  cluster(async (member) =>
    start(await member.loadModule(() => import('./fixtures/modules/counter.js')), member),
  )

describe('loadModule', () => {
  it('gives each start of each member a fresh module instance with deterministic random values', async () => {
    const servers = withCounter(({ next, ID }, { note }) => note('got', [next(), ID]))
    const notes = await notesOf(servers, restart())
    expect(notes.map(([count]) => count)).toEqual([1, 1, 1, 1])
    expect(new Set(notes.map(([, id]) => id)).size).toBe(4)
    expect(await notesOf(servers, restart())).toEqual(notes)
  })

  it('returns the same instance for an import arrow and a string specifier, and does not reload seedbed', async () => {
    const servers = withCounter(async (counter, { loadModule, note }) =>
      note(
        'got',
        counter === (await loadModule('./fixtures/modules/counter.js')) &&
          counter.refuse() instanceof Refusal,
      ),
    )
    expect(await notesOf(servers)).toEqual([true, true, true])
  })

  it('resolves the same relative specifier from the folder of each caller', async () => {
    const servers = alone(async (member) => {
      for (const load of [loadFromA, loadFromB]) member.note('got', (await load(member)).folder)
    })
    expect(await notesOf(servers)).toEqual(['a', 'b'])
  })

  it("deserializes sent and stored objects as instances of the receiving member's classes", async () => {
    const servers = withCounter(({ instances, ID }, { id, send, onMessage, store, note }) => {
      const report = (got: ofTest.Exported[]) =>
        note(
          'got',
          got.map((one) => one.owner() === ID),
        )
      onMessage(report)
      if (id === 'n2') send('n3', instances())
      if (store.get('all')) report(store.get('all')!)
      store.set('all', instances())
    })
    expect((await notesOf(servers, restart())).flat()).toEqual(Array(8).fill(true))
  })

  it.each<[string, (counter: typeof ofTest) => unknown]>([
    ['a global variable', ({ countGlobally }) => countGlobally()],
    ['a polyfill behind import()', async ({ lazy }) => (await lazy()).polyfilled()],
  ])('isolates %s between members, even if it first appears in a later run', async (_, count) => {
    const servers = withCounter((counter, { store }) => {
      const state = { count: 1 as unknown }
      if (store.get('began'))
        setTimeout(() => void Promise.resolve(count(counter)).then((n) => (state.count = n)), 50)
      store.set('began', true)
      return state
    })
    const faults = [...restart('n1').faults, ...restart('n2').faults]
    const tested = of(servers, { faults, checks: [ensure('own', ({ n2 }) => n2.view.count === 1)] })
    for (const plan of [{ faults: [], operations: [] }, undefined, undefined])
      expect((await run(tested, { seed: 0, quiet: true, plan })).violations).toEqual([])
    expect(['counted' in globalThis, 'count' in Reflect]).toEqual([false, false])
  })

  it('reports the source line of an error in a loaded module', async () => {
    expect((await ran(withCounter(({ fail }) => fail()))).violations[0].place).toMatch(/counter\.ts:23$/)
    const { violations } = await ran(alone(({ loadModule }) => loadModule('./fixtures/modules/reexports.js')))
    expect(violations[0].place).toMatch(/reexports\.ts:1$/)
  })

  it.each<[any, string]>([
    [(name: string) => import(name), "Pass the specifier instead: loadModule('./raft.js')"],
    [7, 'must be a string or an arrow'],
    ['@app/raft', 'add it to "paths" in tsconfig.json'],
  ])('rejects the invalid argument %s', async (module, message) => {
    await expect(ran(alone(({ loadModule }) => loadModule(module)))).rejects.toThrow(message)
  })
})

describe('a test that imports a module that its members load with loadModule', () => {
  afterEach(() => {
    vi.restoreAllMocks()
    ofTest.config.quorum = 2
  })
  const leading = withCounter(({ leaders }, { id }) => void leaders.add(id))
  const testWith = (condition = () => true, servers = leading) =>
    assertPasses(of(servers, { checks: [ensure('mine', condition)], untested: ['check-cannot-fail:mine'] }), {
      seeds: 1,
      store: false,
    })

  it("may read the module's constants", async () => {
    await expect(testWith(() => ofTest.Role.Leader === 'leader')).resolves.toBeUndefined()
  })

  it("is rejected if it modifies the module, or reads state that only the members' copies update", async () => {
    ofTest.config.quorum = 1
    await expect(testWith(() => ofTest.leaders.size < 2)).rejects.toThrow(
      /has changed config.quorum.*the test's copy of leaders/s,
    )
  })

  it('is rejected if it spies on the module', async () => {
    vi.spyOn(ofTest.Exported.prototype, 'owner')
    await expect(testWith()).rejects.toThrow('the spy on Exported.prototype.owner')
  })

  it('reloads a file that has changed since the previous test', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'watched-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const file = join(folder, 'server.mjs')
    const servers = alone(({ loadModule }) => loadModule(file))
    writeFileSync(file, 'export const a = 1')
    await testWith(undefined, servers)
    writeFileSync(file, 'throw new Error("edited")')
    await expect(testWith(undefined, servers)).rejects.toThrow('edited')
  })
})
