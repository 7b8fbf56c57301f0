import { EventEmitter } from 'node:events'
import { describe, expect, it, onTestFinished } from 'vitest'
import { at, ensure, nemesis, scenario, type ScenarioOptions, story } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { cluster, type ClusterMember } from 'seedbed/node'
import { unwrapFunction } from '../../../src/engine/kernel/guard/wrappers.js'

type Start = (member: ClusterMember) => unknown

const of = (start: Start, parts: Partial<ScenarioOptions> = {}, count = 3) =>
  scenario({ name: 'members', servers: cluster(start, { count }), duration: 500, checks: [], ...parts })

async function judged(members: ReturnType<typeof of>, seeds = 5) {
  const { verdict, result } = await judgeCampaign(members, { seeds })
  const [violation] = result.failures.flatMap(({ violations }) => violations)
  return { verdict, check: violation?.check, message: violation?.message, gaps: result.gaps }
}
const passes = { verdict: 'pass', check: undefined, message: undefined, gaps: undefined }
const shares = (text: string) => ({
  verdict: 'fail',
  check: 'shared-state',
  message: expect.stringMatching(text),
})

describe('a module-level variable shared by cluster members', () => {
  it('is reported if it is a counter, with the advice to use loadModule', async () => {
    let lastId = 0
    const nextId = () => ++lastId
    const found = await judged(of(({ note }) => note('id', nextId())))
    expect(found).toMatchObject(shares('^lastId of cluster-sharing.test.ts carries data between servers'))
    expect(found.message).toContain('await loadModule(')
  })

  it('is reported even if each run resets it first', async () => {
    let leader = ''
    const start: Start = ({ id, note }) => {
      if (id === 'n1') leader = id
      setTimeout(() => note('leader', leader), 100)
    }
    expect(await judged(of(start))).toMatchObject(shares('^leader .* between servers'))
  })

  it('is reported if it carries data across a crash', async () => {
    const terms = new Map<string, number>()
    const start: Start = ({ id, note }) => {
      setTimeout(() => terms.set(id, 1), 50)
      setTimeout(() => note('term', terms.get(id) ?? 0), 10)
      setTimeout(() => terms.delete(id), 400)
    }
    const found = await judged(of(start, { faults: [at(100).crash('n1').lasting(10)], duration: 600 }))
    expect(found).toMatchObject(shares('^terms .* across a crash'))
  })

  it('is reported if it is a static field, a private field or an EventEmitter', async () => {
    class Registry {
      static all: string[] = []
      add(id: string) {
        return Registry.all.push(id)
      }
    }
    expect(await judged(of(({ id, note }) => note('n', new Registry().add(id))))).toMatchObject(
      shares('^Registry'),
    )
    const book = new (class {
      #ids = new Set()
      add = (id: string) => this.#ids.add(id).size
    })()
    expect(await judged(of(({ id, note }) => note('n', book.add(id))))).toMatchObject(shares('^book'))
    const bus = new EventEmitter()
    const listen: Start = ({ id, note }) =>
      note(
        'n',
        bus
          .removeAllListeners(id)
          .on(id, () => {})
          .eventNames().length,
      )
    expect(await judged(of(listen))).toMatchObject(shares('^bus'))
  })

  it('is reported if it is a global that a member sets after its start', async () => {
    const start: Start = ({ id, note }) => {
      if (id === 'n1') setTimeout(() => Object.assign(globalThis, { leaderOfTest: id }), 10)
      setTimeout(() => note('leader', Reflect.get(globalThis, 'leaderOfTest')), 100)
    }
    expect(await judged(of(start))).toMatchObject(shares('^globalThis.leaderOfTest'))
    Reflect.deleteProperty(globalThis, 'leaderOfTest')
  })

  it('is reported if it is a global that the test has set, and that loaded modules reuse', async () => {
    onTestFinished(() => void Reflect.deleteProperty(globalThis, 'ids'))
    const start =
      (use: (ids: Set<string>, id: string) => unknown): Start =>
      async ({ id, loadModule, note }) =>
        note('n', use((await loadModule<any>('./fixtures/modules/ids.js')).ids, id))
    Reflect.set(globalThis, 'ids', new Set())
    const found = await judged(of(start((ids, id) => ids.add(id).size)))
    expect(found).toMatchObject(shares('^globalThis.ids carries data between servers'))
    Reflect.set(globalThis, 'ids', new Set())
    expect(await judged(of(start((ids, id) => ids.add(id).has(id) && id)))).toEqual(passes)
  })

  it('is reported even if a revoked proxy is also in scope', async () => {
    const { proxy, revoke } = Proxy.revocable({}, {})
    const ids = new Set<string>()
    revoke()
    expect(await judged(of(({ id, note }) => note(typeof proxy, ids.add(id).size)))).toMatchObject(
      shares('carries data between servers'),
    )
  })

  it('is reported if it changes in a process.nextTick callback', async () => {
    let lastId = 0
    const start: Start = ({ note }) => process.nextTick(() => note('id', ++lastId))
    expect(await judged(of(start))).toMatchObject(shares('^lastId'))
  })

  it('is reported if it is a WeakMap', async () => {
    const seen = new WeakMap<object, number>()
    const start: Start = ({ note }) => note('n', seen.set(seen, (seen.get(seen) ?? 0) + 1).get(seen))
    expect(await judged(of(start))).toMatchObject(shares('^seen'))
  })

  it('is reported even if it is created anew for each run', async () => {
    const build = () => {
      const seen = new Set<string>()
      return { servers: cluster(({ id, note }) => note('n', seen.add(id).size)), duration: 100, checks: [] }
    }
    expect(await judged(scenario({ name: 'built', build }) as never)).toMatchObject(shares('^seen'))
  })

  it('is reported in place of a violation that it causes, but does not hide an unrelated one', async () => {
    const owners = new Set<string>()
    const start: Start = ({ id, note }) => (note('n', owners.add(id).size), { owners: owners.size })
    const checks = (most: number) => [ensure('few', ({ n3 }) => n3.view.owners <= most)]
    expect(await judged(of(start, { checks: checks(1) }))).toMatchObject(shares('^owners'))
    owners.clear()
    expect(await judged(of(start, { checks: checks(0) }))).toMatchObject({ verdict: 'fail', check: 'few' })
  })

  it('is accepted if it is a cache, or only collects results', async () => {
    const squares = new Map<number, number>()
    const started: string[] = []
    let ticks = 0
    const start: Start = ({ id, note }) => {
      started.push(id)
      setInterval(() => ticks++, 100)
      note('square', squares.get(3) ?? squares.set(3, 9).get(3))
    }
    expect(await judged(of(start, { faults: nemesis() }))).toEqual(passes)
    expect(started).toContain('n3')
    expect(ticks).toBeGreaterThan(0)
  })

  it('is accepted if a test script uses it to control the members', async () => {
    let isFailing = false
    const members = of(({ note }) => void setInterval(() => note('fails', isFailing), 100))
    const told = story(members, async (sim) => {
      isFailing = false
      await sim.advance(150)
      isFailing = true
      await sim.advance(150)
    })
    expect(await judged(told)).toEqual(passes)
  })
})

describe('a saved reference to a Node function, called by a cluster member,', () => {
  const { now } = Date
  const realNow = unwrapFunction(now) as typeof now
  const realTimer = unwrapFunction(setTimeout) as typeof setTimeout

  it('is simulated if it was saved after seedbed/node was imported', async () => {
    expect(await judged(of(({ note }) => note('now', now())))).toEqual(passes)
  })

  it('violates determinism if it is the real Date.now, even if all runs are identical', async () => {
    const found = await judged(of(({ note }) => note('is late', realNow() > 0)))
    expect(found).toMatchObject({ verdict: 'fail', check: 'determinism' })
    expect(found.message).toMatch(
      /called the real Date.now\(\) \(cluster-sharing.test.ts:\d+\).*Import 'seedbed\/node' before/,
    )
  })

  it('violates determinism if it is the real setTimeout', async () => {
    const found = await judged(of(() => void realTimer(() => {}, 1)))
    expect(found).toMatchObject({
      check: 'determinism',
      message: expect.stringContaining("Import 'seedbed/node' before"),
    })
  })
})

it('a shared flag is reported even if each run sets the same value, and few seeds read it', async () => {
  const state = { isReady: false }
  const start: Start = ({ id, note }) => {
    if (id === 'n1') state.isReady = true
    else if (Math.random() < 0.04) note('ready', state.isReady)
  }
  expect(await judged(of(start), 40)).toMatchObject(shares('^state'))
})

it('an object of the option replace is reported even if few seeds read it', async () => {
  const servers = cluster(
    async ({ loadModule, id, note }) => {
      const { state } = await loadModule('state')
      if (id === 'n1') state.last = Math.random()
      else if (Math.random() < 0.04) note('last', state.last)
    },
    { replace: { state: { state: { last: 0 } } } },
  )
  const rare = scenario({ name: 'members', servers, duration: 1000, checks: [] })
  const [{ seed, violations }] = (await judgeCampaign(rare, { seeds: 30 })).result.failures
  expect([seed > 6, violations[0].check]).toEqual([true, 'shared-state'])
})

it('a static field is reported even if it makes a seed fail that passes alone', async () => {
  class Visits {
    static readonly all: string[] = []
  }
  const start: Start = ({ id, note }) => {
    note('visits', Visits.all.push(id))
    if (Visits.all.length > 4) throw new Error('too many')
  }
  expect(await judged(of(start), 5)).toMatchObject({ check: 'shared-state' })
})
