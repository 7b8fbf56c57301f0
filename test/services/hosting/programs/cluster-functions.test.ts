import { AsyncLocalStorage } from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import importedProcess from 'node:process'
import timers from 'node:timers/promises'
import { afterAll, describe, expect, it, vi } from 'vitest'
import {
  at,
  callers,
  CallTimeoutError,
  ensure,
  type Env,
  nemesis,
  Refusal,
  run,
  scenario,
  type ScenarioOptions,
  story,
  typed,
} from 'seedbed'
import { cluster, type ClusterMember, memberClient, stub } from 'seedbed/node'
import { judgeCampaign } from 'seedbed/campaign'
import { commitInvariants } from 'seedbed/protocols/atomic-commit'
import { paxosInvariants } from 'seedbed/protocols/paxos'
import { electionSafety } from 'seedbed/protocols/raft'
import { decisiveLines } from 'seedbed/report'
import { campaign, recordFailure, shrink, verifyRun } from 'seedbed/search'

type Parts = Partial<ScenarioOptions>
type Start = (member: ClusterMember) => unknown

const of = (servers: ScenarioOptions['servers'], parts: Parts = {}) =>
  scenario({ name: 'members', servers, duration: 1000, checks: [], ...parts })
const ran = (servers: ScenarioOptions['servers'], parts?: Parts, seed = 0) =>
  run(of(servers, parts), { seed, trace: true, quiet: true })

/** Returns the data of all notes of a run that passes. */
async function notesOf(servers: ScenarioOptions['servers'], parts?: Parts, seed = 0): Promise<any[]> {
  const { trace, violations, undecided } = await ran(servers, parts, seed)
  expect([...violations, ...undecided]).toEqual([])
  return [...trace!].flatMap(({ kind, payload }: any) =>
    kind === 'note' && !payload.kind.startsWith('seedbed/') ? [payload.data] : [],
  )
}
const alone = (start: Start) => cluster(start, { count: 1 })
const restart = (node = 'n1', time = 500) => ({ faults: [at(time).crash(node).lasting(10)] })

const folder = mkdtempSync(join(tmpdir(), 'functions-'))
afterAll(() => rmSync(folder, { recursive: true }))

describe('a member that a function starts', () => {
  const uses: Record<string, () => unknown> = {
    timers: () => new Promise((done) => setTimeout(() => done(performance.now()), 50)),
    'promises of timers': () => timers.setTimeout(50).then(Date.now),
    'a signal': () => once(AbortSignal.timeout(50), 'abort').then(() => String(process.hrtime.bigint())),
    'random numbers': () => [Math.random(), randomUUID(), crypto.randomUUID(), new Date().toISOString()],
    ticks: () => new Promise((done) => process.nextTick(() => setImmediate(() => done(Math.random())))),
    'a context': () => {
      const context = new AsyncLocalStorage()
      return new Promise((done) => context.run(7, () => setTimeout(() => done(context.getStore()), 5)))
    },
  }
  it.each(Object.keys(uses))('gets %s from the seed', async (name) => {
    const servers = alone(async ({ note }) => note('got', await uses[name]()))
    const [first] = await notesOf(servers)
    expect(first).toBeTruthy()
    expect(await notesOf(servers)).toEqual([first])
    expect((await verifyRun(of(servers), { seed: 1 })).reasons).toEqual([])
  })

  it('has the clock of its node', async () => {
    const servers = alone(
      ({ note }) => void setTimeout(() => note('at', [Date.now(), performance.now()]), 70),
    )
    expect(await notesOf(servers)).toEqual([[Date.parse('2030-01-01') + 70, 70]])
  })

  it('loses its instance, its timers and its continuations in a crash', async () => {
    const servers = alone(async ({ note }) => {
      note('began', 'began')
      await timers.setTimeout(600)
      note('ended', 'ended')
    })
    expect(await notesOf(servers, { ...restart(), duration: 1500 })).toEqual(['began', 'began', 'ended'])
  })

  it('has files and sockets of its own', async () => {
    const file = join(tmpdir(), 'name-of-member')
    const servers = cluster(async ({ id, peers, note }) => {
      writeFileSync(file, id)
      http.createServer((_, response) => response.end(readFileSync(file))).listen(80)
      await timers.setTimeout(50)
      const [response] = await once(http.get(`http://${peers[0]}/`), 'response')
      note(
        'got',
        `${id} ${String(await once(response, 'data'))} ${await (await fetch(`http://${peers[1]}/`)).text()}`,
      )
    })
    expect((await notesOf(servers)).sort()).toEqual(['n1 n2 n3', 'n2 n1 n3', 'n3 n1 n2'])
    expect(existsSync(file)).toBe(false)
  })

  it('reads the variables of the test, and ends only itself', async () => {
    process.env.OF_THE_TEST = 'yes'
    const start: Start = ({ note }) => {
      note('env', [process.env.OF_THE_TEST, process.env.OWN])
      setTimeout(() => importedProcess.exit(1), 100)
    }
    const notes = await notesOf(cluster(start, { count: 1, env: { OWN: '1' }, restartAfter: 800 }))
    delete process.env.OF_THE_TEST
    expect(notes).toEqual([
      ['yes', '1'],
      ['yes', '1'],
    ])
  })

  it('ends only itself after the runner has replaced process.exit', async () => {
    const before = Object.getOwnPropertyDescriptor(process, 'exit')!
    const exit = vi.fn<() => never>()
    process.exit = exit
    await ran(alone(() => void setTimeout(() => importedProcess.exit(1), 100)))
    Object.defineProperty(process, 'exit', before)
    expect(exit).not.toHaveBeenCalled()
  })

  it('violates no-uncaught-errors with the line of an error or a rejection', async () => {
    for (const fail of [() => JSON.parse('{'), async () => JSON.parse('{')]) {
      const [violation] = (await ran(alone(() => void setTimeout(fail, 5)))).violations
      expect(violation).toMatchObject({ check: 'no-uncaught-errors' })
      expect(violation.place).toMatch(/^cluster-functions.test.ts:\d+$/)
    }
  })

  it('has the same digest whether or not it prints', async () => {
    const printing = (text: string) => ran(alone(() => console.log(text)))
    expect((await printing('a')).digest).toBe((await printing('b')).digest)
  })

  it('may print through the console of the runner', async () => {
    const servers = alone(() => console.log('a member of cluster-functions.test.ts prints this line'))
    expect(await run(of(servers), { seed: 0 })).toMatchObject({ verdict: 'pass' })
  })

  it('may write to the standard output that a logger has saved', async () => {
    const { stdout } = process
    const { verdict, trace } = await ran(alone(() => stdout.write('ready\n')))
    expect(verdict).toBe('pass')
    expect([...trace!.processes.printed.values()].flat()).toEqual([{ node: 'n1', text: 'ready' }])
  })

  it('does not pass with import(), which its runner answers', async () => {
    const file = join(folder, 'late.mjs')
    writeFileSync(file, '')
    expect((await ran(alone(() => import(file)))).verdict).not.toBe('pass')
  })

  it('leaves the process as it was', async () => {
    const [agent, keys] = [http.globalAgent, Object.keys(globalThis)]
    await notesOf(
      alone(() => void setInterval(() => process.pid, 100)),
      restart(),
    )
    expect(http.globalAgent).toBe(agent)
    expect(Object.keys(globalThis)).toEqual(keys)
  })
})

describe('the transport of a member', () => {
  /** n1 sends the numbers from 0 to 39, and each receiver notes them. */
  const counting = (to: string) =>
    cluster(({ id, send, onMessage, note }) => {
      onMessage((n) => note('got', n))
      for (let n = 0; n < 40 && id === 'n1'; n++) setTimeout(() => send(to, n), 100 + n)
    })
  const all = Array.from({ length: 40 }, (_, n) => n)
  const sorted = (numbers: number[]) => numbers.toSorted((a, b) => a - b)

  it('loses, duplicates and reorders messages', async () => {
    const plain = await notesOf(counting('n2'))
    expect(plain).not.toEqual(all)
    expect(sorted(plain)).toEqual(all)
    expect((await notesOf(counting('n2'), { faults: [at(0).loss(0.5)] })).length).toBeLessThan(40)
    expect((await notesOf(counting('n2'), { faults: [at(0).duplicate(0.5)] })).length).toBeGreaterThan(40)
  })

  it('delays a message to oneself, and never loses it', async () => {
    const own = await notesOf(counting('n1'), { faults: [at(0).loss(1)] })
    expect(own).not.toEqual(all)
    expect(sorted(own)).toEqual(all)
  })

  it('copies a message with its maps, dates, bytes and classes', async () => {
    class Vote {
      constructor(readonly term: number) {}
    }
    const sent = () => ({
      votes: new Map([['n1', new Vote(2)]]),
      seen: new Set([1]),
      when: new Date(5),
      bytes: [Buffer.from('a'), Uint8Array.of(1)],
      error: new RangeError('late'),
      log: [{ none: undefined }],
    })
    const got: any[] = []
    const servers = cluster(({ id, send, onMessage }) => {
      onMessage((message) => got.push(message))
      const message = sent()
      if (id === 'n1') send('n2', message)
      message.log.push({ none: undefined })
    })
    await notesOf(servers)
    expect(got[0]).toStrictEqual({ ...sent(), error: expect.any(RangeError) })
    expect(got[0].error.message).toBe('late')
    expect(Object.isFrozen(got[0].log)).toBe(false)
  })

  it('answers calls, and rejects them after an error or a time-out', async () => {
    const servers = cluster(async ({ id, call, onCall, note }) => {
      await timers.setTimeout(id === 'n1' ? 1 : 100)
      onCall(async (n, from) => (n > 0 ? `${from} ${n}` : Promise.reject(new Error('too small'))))
      if (id !== 'n1') return
      note('got', await call('n2', 1))
      note('got', await call('n2', 0).catch(String))
      note('got', await call('n3', 1, { timeout: 50 }).catch((error) => error instanceof CallTimeoutError))
    })
    const notes = await notesOf(servers, { faults: [at(50).crash('n3')] })
    expect(notes).toEqual(['n1 1', 'RemoteError: too small', true])
  })

  it('serves callers, who follow a refusal', async () => {
    const servers = cluster(({ id, onCall }) =>
      onCall(() => {
        if (id !== 'n3') throw new Refusal('not the leader', { leader: 'n3' })
        return id
      }),
    )
    const { history } = await ran(servers, { clients: callers('n1', { requests: 2, request: () => 'who' }) })
    expect(new Set(history.map(({ output }) => output))).toEqual(new Set(['n3']))
  })

  it.each<[Start, string]>([
    [({ send }) => send('n2', 1), 'got a message from n\\d, but has never called onMessage'],
    [({ call }) => void call('n2', 1).catch(() => {}), 'got a call from n\\d, but has never called onCall'],
    [
      async ({ send }) =>
        Promise.resolve()
          .then(() => send('n2', { act() {} }))
          .catch(() => {}),
      'send\\(\\) of n1: only plain data',
    ],
    [
      ({ persist }) => persist(new Map(), ['put' as 'set']).catch(() => {}),
      'found "put"; expected the name of a method',
    ],
    [
      () => new Promise(() => void setInterval(() => {}, 100)),
      'the function that starts n\\d has not returned',
    ],
  ])('leaves a run undecided if it is used wrongly: %#', async (start, reason) => {
    expect((await ran(cluster(start))).undecided).toEqual([expect.stringMatching(reason)])
  })
})

describe('the storage of a member', () => {
  /** Returns what a member finds after a crash, in some seeds. */
  async function afterCrash(start: Start, time = 500): Promise<Set<string>> {
    const found = new Set<string>()
    for (let seed = 0; seed < 12; seed++)
      found.add(JSON.stringify((await notesOf(alone(start), restart('n1', time), seed))[1]))
    return found
  }

  it('keeps flushed values, and may lose the others', async () => {
    const writing = (options?: { flush: boolean }) =>
      afterCrash(({ store, note }) => {
        note('found', [store.keys(), store.get('votes')?.get('n1')])
        store.set('gone', 1)
        store.delete('gone')
        store.set('votes', new Map([['n1', 2]]), options)
      })
    expect(await writing()).toEqual(new Set(['[["votes"],2]']))
    expect(await writing({ flush: false })).toContain('[[],null]')
  })

  class Log {
    readonly #entries: unknown[] = []
    get entries() {
      return this.#entries
    }
    add(entry: unknown, done?: () => void) {
      this.#entries.push(entry)
      done?.()
    }
    addAll(entries: unknown[]) {
      for (const entry of entries) this.add(entry)
    }
    async save(entry: unknown) {
      this.#entries.push(entry)
    }
    sync() {}
  }
  const logging = (write: (log: Log) => unknown, options?: { flushedBy: 'sync' }, time?: number) =>
    afterCrash(async ({ persist, note }) => {
      const log = await persist(new Log(), ['add', 'addAll', 'save'], options)
      note('found', log.entries)
      await write(log)
    }, time)

  it('repeats the writes of an in-memory store once', async () => {
    const write = async (log: Log) => [log.addAll([1, 2]), log.add(3, () => {}), await log.save(4)]
    expect(await logging(write)).toEqual(new Set(['[1,2,3,4]']))
  })

  it('may lose a write whose promise is open, or that was not flushed', async () => {
    expect(await logging((log) => log.save(1), undefined, 0.5)).toContain('[]')
    const write = (log: Log) => [log.add(1), log.sync(), log.add(2)]
    const found = await logging(write, { flushedBy: 'sync' })
    expect(found).toContain('[1]')
    expect(found).not.toContain('[]')
  })
})

describe('members with several roles', () => {
  const committing = (votes: boolean[], needs: 'every' | 'some') => {
    const participants = cluster(
      ({ id, members, onCall }) => {
        const own = { votes: {} as Record<string, boolean>, decisions: {} as Record<string, string> }
        onCall(({ outcome }) =>
          outcome ? (own.decisions.t = outcome) : (own.votes.t = votes[members.indexOf(id)]),
        )
        return own
      },
      { names: ['p1', 'p2'] },
    )
    const coordinate = ({ call }: ClusterMember) => {
      const decisions = new Map<string, string>()
      const ask = (request: object) => Promise.all(['p1', 'p2'].map((to) => call(to, request)))
      void ask({}).then((all) => {
        decisions.set('t', all[needs](Boolean) ? 'commit' : 'abort')
        return ask({ outcome: decisions.get('t') })
      })
      return decisions
    }
    return cluster(coordinate, {
      names: ['coordinator'],
      view: (decisions) => ({ votes: null, decisions }),
      beside: participants,
    })
  }

  it('are judged by the checks of commit protocols', async () => {
    const parts = { checks: commitInvariants }
    expect(await notesOf(committing([true, false], 'every'), parts)).toEqual([])
    expect((await ran(committing([true, false], 'some'), parts)).violations[0].message).toMatch(/p2.*no/)
  })

  it('stand beside processes', async () => {
    const bank = (env: Env) => ({
      serve: (n: number) => `${env.id} ${n}`,
      start: () => env.send('n1', 'open'),
    })
    const start: Start = async ({ call, onMessage, note }) => {
      onMessage((message) => note('got', message))
      await timers.setTimeout(50)
      note('got', await call('bank', 3))
    }
    expect(await notesOf(cluster(start, { count: 1, beside: { bank } }))).toEqual(['open', 'bank 3'])
  })

  it('stand beside a ready-made server', async () => {
    const start: Start = () => {
      http.createServer().listen(80)
      return { get: async () => (await fetch('http://prices/')).json() }
    }
    const servers = cluster(start, {
      count: 2,
      beside: { prices: stub({ 'GET /': { body: { price: 3 } } }) },
    })
    const clients = callers(memberClient(), { requests: 3, request: () => ({ f: 'get' }) })
    const { reasons, result } = await judgeCampaign(of(servers, { clients }), { seeds: 3 })
    expect([reasons, result.traffic?.unreached]).toEqual([[], []])
  }, 120_000)

  it('do not pass if the view of one role is broken', async () => {
    const beside = cluster(() => ({}), { names: ['b'], view: (one: any) => ({ term: one.raft.term }) })
    const { undecided } = await ran(cluster(() => ({}), { names: ['a'], beside }))
    expect(undecided).toEqual([expect.stringContaining('the view of b threw TypeError')])
  })

  it('are called by the client that needs their function', async () => {
    const beside = cluster(() => ({ get: () => 'got' }), { names: ['reader'] })
    const servers = cluster(() => ({ put: () => 'put' }), { names: ['writer'], beside })
    const clients = callers(memberClient(), { request: ({ n }) => ({ f: n % 2 ? 'get' : 'put' }) })
    const { history, verdict, trace } = await ran(servers, { clients })
    expect(JSON.stringify([...trace!].filter(({ at }) => at > 50))).not.toContain('has no function')
    expect(verdict).toBe('pass')
    expect(new Set(history.map(({ output }) => output))).toEqual(new Set(['got', 'put']))
  })

  it.each<[object, string]>([
    [{ names: ['a', 'a'] }, 'cluster.names: found ["a","a"]; expected from 1 to 100 different names'],
    [{ names: ['a'], count: 1 }, 'cluster.count: cannot be used with names'],
    [{ beside: cluster(() => ({})) }, 'cluster.beside.n1: names such as n1 belong to members'],
    [{ preload: [] }, '"preload" is not an option of cluster'],
  ])('refuse the options %j', (options, message) => {
    expect(() => cluster(() => ({}), options)).toThrow(message)
  })
})

/** Elects a leader for each term. It must keep its term, because it votes by entering one. */
class Elector {
  role = 'follower'
  term: number
  constructor(
    private readonly member: ClusterMember,
    private readonly flush: boolean,
  ) {
    this.term = member.store.get('term') ?? 0
    member.onCall(({ term }) => term > this.term && this.enter(term))
    setInterval(() => void this.stand(), 200 + Math.random() * 200)
  }
  enter(term: number) {
    this.role = 'follower'
    this.member.store.set('term', (this.term = term), { flush: this.flush })
    return true
  }
  async stand() {
    const term = this.term + 1
    this.enter(term)
    const ask = (peer: string) => this.member.call(peer, { type: 'vote', term }).catch(() => false)
    const votes = await Promise.all(this.member.peers.map(ask))
    if (this.term === term && votes.includes(true)) this.role = 'leader'
  }
}

describe('the tools of protocols', () => {
  const election = (flush: boolean) =>
    scenario({
      name: 'election',
      servers: cluster((member) => new Elector(member, flush), {
        view: ({ role, term }) => ({ role, term }),
      }),
      faults: nemesis(),
      duration: 2000,
      checks: [electionSafety],
    })

  it('find a vote that was not flushed, shrink it and show the messages', async () => {
    const { failures, strategies } = await campaign(election(false), { seeds: 200, bail: true })
    expect(Object.keys(strategies)).not.toContain('incidents')
    const { failure } = (await shrink(
      await recordFailure(election(false), { seed: failures[0].seed }),
      election(false),
    ))!
    const small = await run(election(false), { seed: failure.seed, plan: failure.plan, trace: true })
    expect(small.violations[0].message).toMatch(/were both elected leader/)
    const text = decisiveLines(small).join('\n')
    expect(text).toMatch(/vote \{term: \d+\}/)
    expect(text).toContain('role follower → leader')
    expect(text).not.toMatch(/seedbed\/|member\//)
  }, 120_000)

  it('pass the repair', async () => {
    expect(await campaign(election(true), { seeds: 60 })).toMatchObject({ passed: 60 })
  }, 120_000)

  it('drive members in a story', async () => {
    const told = story(election(true), async (sim) => {
      const leader = await sim.until(() => sim.servers.find(({ process }) => process?.view.role === 'leader'))
      const { term } = leader.process!.view
      sim.restart(leader)
      await sim.until(() => leader.process?.view.role === 'follower')
      expect(leader.process!.view.term).toBe(term)
    })
    expect(await run(told, { seed: 0 })).toMatchObject({ verdict: 'pass' })
  })

  it('accept a Paxos whose members propose their own values', async () => {
    const servers = cluster(() => {
      const state = { promised: null as unknown, accepted: null as unknown, chosen: null as unknown }
      setTimeout(() => (state.promised = 1), 10)
      setTimeout(() => (state.accepted = { ballot: 1, value: 'a' }), 20)
      setTimeout(() => {}, 30)
      setTimeout(() => (state.chosen = 'a'), 40)
      return state
    })
    expect((await ran(servers, { checks: paxosInvariants })).violations).toEqual([])
  })

  it('read the instance if there is no view', async () => {
    const servers = cluster(({ id }) => {
      const acceptor = { promised: null, accepted: null, chosen: null as string | null }
      setTimeout(() => (acceptor.chosen = id), 10)
      return acceptor
    })
    expect((await ran(servers, { checks: paxosInvariants })).violations[0].check).toBe('agreement')
    const checks = [ensure('nothing-chosen', ({ n2 }) => n2.view.chosen === null)]
    expect(decisiveLines(await ran(servers, { checks })).join('\n')).toContain('chosen null → n2')
  })
})

describe('a member that loads a file', () => {
  const file = join(folder, 'counter.mjs')
  writeFileSync(file, 'let made = 0\nexport class Counter { number = ++made }')

  it('has its own modules, a transport and storage', async () => {
    const servers = cluster(file, {
      count: 2,
      async start({ id, peers, call, onCall, store, note }, { Counter }) {
        const counter = new Counter()
        store.set('starts', (store.get('starts') ?? 0) + 1)
        onCall(() => counter)
        if (id === 'n1') note('got', [store.get('starts'), await call(peers[0], 'count')])
        return counter
      },
    })
    expect(await notesOf(servers, restart())).toEqual([
      [1, { number: 1 }],
      [2, { number: 1 }],
    ])
  })

  it('passes a campaign without using a socket', async () => {
    const servers = cluster(file, {
      start({ peers, call, onCall }, { Counter }) {
        onCall(() => new Counter().number)
        return { count: () => call(peers[0], 'count') }
      },
    })
    const clients = callers(memberClient(), { requests: 3, request: () => ({ f: 'count' }) })
    for (const parts of [{ clients }, {}]) {
      const { reasons, result } = await judgeCampaign(of(servers, { ...parts, faults: nemesis() }), {
        seeds: 12,
      })
      expect([reasons, result.smokeTest?.warnings ?? []]).toEqual([[], []])
    }
  }, 120_000)
})

it('tells a process that sets its own timer how to run unchanged', async () => {
  const { violations } = await ran({
    count: 1,
    process: () => ({ start: () => void setTimeout(() => {}, 5) }),
  })
  expect(violations[0].message).toContain("start it with cluster of 'seedbed/node'")
})

it('gives the types of an instance to views, checks and stories', async () => {
  class Counter {
    count = 0
    add({ by }: { by: number }) {
      return (this.count += by)
    }
    name() {
      return 'counter'
    }
  }
  const beside = cluster(() => ({ isOn: true }), { names: ['lamp'] })
  const servers = cluster(async () => new Counter(), {
    count: 1,
    view: ({ count }) => ({ twice: 2 * count }),
    beside,
  })
  const { ensure } = typed(servers)
  // @ts-expect-error -- the view has no such field
  ensure('wrong', ({ n1 }) => n1.view.count === 0)
  // @ts-expect-error -- nor has the instance
  cluster(() => new Counter(), { view: ({ total }) => ({ total }) })
  const counting = scenario({
    name: 'counting',
    servers,
    clients: callers(memberClient(), { request: () => ({ f: 'add', by: 1 }) }),
    duration: 100,
    checks: [ensure('twice', ({ n1, lamp }) => lamp.view.isOn && n1.view.twice === 2 * n1.exports.count)],
  })
  const told = story(counting, async (sim) => {
    const count: number = await sim.ask('c1', { f: 'add', by: 2 })
    const name: string = await sim.ask('c1', { f: 'name' })
    // @ts-expect-error -- `add` takes a number
    await sim.ask('c1', { f: 'add', by: null })
    expect([count, name, sim.node('n1').process?.view.twice]).toEqual([2, 'counter', 4])
  })
  expect(await run(told, { seed: 0 })).toMatchObject({ verdict: 'pass' })
})
