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
import { callers, nemesis, run } from 'seedbed'
import { cluster, memberClient } from 'seedbed/node'
import { judgeCampaign } from 'seedbed/campaign'
import { verifyRun } from 'seedbed/search'
import { alone, notesOf, of, ran, restart, type Start } from './members.js'

const folder = mkdtempSync(join(tmpdir(), 'functions-'))
afterAll(() => rmSync(folder, { recursive: true }))

describe('a cluster member started by a function', () => {
  const uses: Record<string, () => unknown> = {
    timers: () => new Promise((done) => setTimeout(() => done(performance.now()), 50)),
    'timers/promises': () => timers.setTimeout(50).then(Date.now),
    'AbortSignal.timeout': () =>
      once(AbortSignal.timeout(50), 'abort').then(() => String(process.hrtime.bigint())),
    'random numbers': () => [Math.random(), randomUUID(), crypto.randomUUID(), new Date().toISOString()],
    'nextTick and setImmediate': () =>
      new Promise((done) => process.nextTick(() => setImmediate(() => done(Math.random())))),
    AsyncLocalStorage: () => {
      const context = new AsyncLocalStorage()
      return new Promise((done) => context.run(7, () => setTimeout(() => done(context.getStore()), 5)))
    },
  }
  it.each(Object.keys(uses))('behaves deterministically when it uses %s', async (name) => {
    const servers = alone(async ({ note }) => note('got', await uses[name]()))
    const [first] = await notesOf(servers)
    expect(first).toBeTruthy()
    expect(await notesOf(servers)).toEqual([first])
    expect((await verifyRun(of(servers), { seed: 1 })).reasons).toEqual([])
  })

  it('does not wrap process.exit, stdout.write or prepareStackTrace again in each run', async () => {
    const functions = () => [
      Reflect.get(process, 'exit'),
      Reflect.get(process.stdout, 'write'),
      Reflect.get(Error, 'prepareStackTrace'),
    ]
    await notesOf(alone(() => ({})))
    await notesOf(alone(() => ({})))
    const before = functions()
    await notesOf(alone(() => ({})))
    expect(functions()).toEqual(before)
  })

  it('reads the simulated clock through Date.now() and performance.now()', async () => {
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

  it("inherits the test's environment variables, and process.exit stops only the member", async () => {
    process.env.OF_THE_TEST = 'yes'
    const start: Start = ({ note }) => {
      note('env', [process.env.OF_THE_TEST, process.env.OWN])
      setTimeout(() => importedProcess.exit(1), 100)
    }
    const notes = await notesOf(
      cluster(start, { count: 1, env: { OWN: '1' }, restartAfter: 800, mayFail: true }),
    )
    delete process.env.OF_THE_TEST
    expect(notes).toEqual([
      ['yes', '1'],
      ['yes', '1'],
    ])
  })

  it('does not call a process.exit mock that the test runner has installed', async () => {
    const before = Object.getOwnPropertyDescriptor(process, 'exit')!
    const exit = vi.fn<() => never>()
    process.exit = exit
    await ran(alone(() => void setTimeout(() => importedProcess.exit(1), 100)))
    Object.defineProperty(process, 'exit', before)
    expect(exit).not.toHaveBeenCalled()
  })

  it('violates no-uncaught-errors, with the source line, if it throws or rejects', async () => {
    for (const fail of [() => JSON.parse('{'), async () => JSON.parse('{')]) {
      const [violation] = (await ran(alone(() => void setTimeout(fail, 5)))).violations
      expect(violation).toMatchObject({ check: 'no-uncaught-errors' })
      expect(violation.place).toMatch(/^cluster-functions.test.ts:\d+$/)
    }
  })

  it('has the same run digest whatever it prints', async () => {
    const printing = (text: string) => ran(alone(() => console.log(text)))
    expect((await printing('a')).digest).toBe((await printing('b')).digest)
  })

  it("may call the test runner's console.log without failing the run", async () => {
    const servers = alone(() => console.log('a member of cluster-functions.test.ts prints this line'))
    expect(await run(of(servers), { seed: 0 })).toMatchObject({ verdict: 'pass' })
  })

  it('has its output captured when it writes to a saved reference to process.stdout', async () => {
    const { stdout } = process
    const { verdict, trace } = await ran(alone(() => stdout.write('ready\n')))
    expect(verdict).toBe('pass')
    expect([...trace!.processes.printed.values()].flat()).toEqual([{ node: 'n1', text: 'ready' }])
  })

  it('does not pass if it calls import(), which the test runner resolves outside the simulation', async () => {
    const file = join(folder, 'late.mjs')
    writeFileSync(file, '')
    expect((await ran(alone(() => import(file)))).verdict).not.toBe('pass')
  })

  it('leaves http.globalAgent and the set of globals unchanged after the run', async () => {
    const [agent, keys] = [http.globalAgent, Object.keys(globalThis)]
    await notesOf(
      alone(() => void setInterval(() => process.pid, 100)),
      restart(),
    )
    expect(http.globalAgent).toBe(agent)
    expect(Object.keys(globalThis)).toEqual(keys)
  })
})

describe('a cluster member loaded from a file', () => {
  const file = join(folder, 'counter.mjs')
  writeFileSync(file, 'let made = 0\nexport class Counter { number = ++made }')

  it('gets fresh module state at each start, can call its peers, and keeps its stored values', async () => {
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

  it('passes a campaign without warnings although it opens no socket', async () => {
    const servers = cluster(file, {
      quorum: 3,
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

it('the violation for an Env process that calls setTimeout suggests cluster()', async () => {
  const { violations } = await ran({
    count: 1,
    process: () => ({ start: () => void setTimeout(() => {}, 5) }),
  })
  expect(violations[0].message).toContain("start it with cluster of 'seedbed/node'")
})
