import crypto from 'node:crypto'
import dns from 'node:dns/promises'
import fs from 'node:fs'
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { at, run, scenario, settles, story } from 'seedbed'
import { asyncStore, cluster } from 'seedbed/node'
import { alone, notesOf, of } from '../cluster/members.js'

const slow = (from = 50) => at(from).fault('disk-slow', { node: 'n1', by: 2000 })
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
const write = (name = 'a') => {
  const fd = fs.openSync(`/data/${name}`, 'a')
  fs.writeSync(fd, 'x')
  return fd
}
const read = (name = 'a') =>
  fs.existsSync(`/data/${name}`) ? fs.readFileSync(`/data/${name}`, 'latin1') : ''
const isFirstStart = () => Date.now() % 60_000 < 100
const withHandle = (act) => async () => {
  const file = await fs.promises.open('/data/a', 'a')
  await file.write('x')
  await act(file)
}

const FLUSHES = {
  fsync: () => promisify(fs.fsync)(write()),
  fdatasync: () => promisify(fs.fdatasync)(write()),
  'handle.sync': withHandle((file) => file.sync()),
  'handle.datasync': withHandle((file) => file.datasync()),
  'handle.close after a sync': withHandle((file) => (void file.sync(), file.close())),
  writeFile: () => fs.promises.writeFile('/data/a', 'x', { flush: true }),
  appendFile: () => promisify(fs.appendFile)('/data/a', 'x', { flush: true }),
  O_SYNC: () => fs.promises.appendFile('/data/a', 'x', { flag: 'as' }),
  'a stream': () =>
    new Promise((resolve) => fs.createWriteStream('/data/a', { flush: true }).on('close', resolve).end('x')),
  'a folder': () => (fs.symlinkSync('/data/x', '/data/a'), promisify(fs.fsync)(fs.openSync('/data', 'r'))),
}

describe.each(Object.keys(FLUSHES))('an asynchronous flush by %s on a slow disk', (name) => {
  const isSaved = () => (name === 'a folder' ? fs.readdirSync('/data').includes('a') : read() === 'x')
  const servers = alone(async ({ note }) => {
    if (!isFirstStart()) return note('found', isSaved())
    let [last, longestGap] = [0, 0]
    setInterval(
      () => ([longestGap, last] = [Math.max(longestGap, performance.now() - last), performance.now()]),
      50,
    )
    void sleep(100)
      .then(FLUSHES[name])
      .then(() => note('saved', { longestGap, at: Date.now() % 60_000 }))
  })
  const observe = (...faults) => notesOf(servers, { faults: [slow(), ...faults], duration: 12_000 })

  it('lets timers run, and makes the data durable only at its end', async () => {
    const [saved] = await observe()
    // The fault also delays the call that closes the file.
    const flushedAt = saved.at - (['a stream', 'handle.close after a sync'].includes(name) ? 2000 : 0)
    expect(saved.longestGap).toBeCloseTo(50)
    expect(saved.at).toBeGreaterThanOrEqual(2100)
    expect(
      await observe(
        at(saved.at + 1)
          .crash('n1')
          .lasting(10),
      ),
    ).toEqual([saved, true])
    expect(
      await observe(
        at(flushedAt - 100)
          .crash('n1')
          .lasting(10),
      ),
    ).toEqual([false])
  })
})

describe('a slow flush', () => {
  const beating = alone(({ note }) => {
    if (!isFirstStart()) return note('found', read())
    setTimeout(() => void FLUSHES.fsync().then(() => note('saved', performance.now())), 100)
    setTimeout(() => note('beat', performance.now()), 200)
  })

  it('is durable at its callback, even if the clock is fast', async () => {
    const fast = at(0).fault('clock-drift', { node: 'n1', rate: 1.25 })
    const notes = await notesOf(beating, {
      faults: [slow(), fast, at(1800).crash('n1').lasting(10)],
      duration: 3000,
    })
    expect(notes).toEqual([expect.closeTo(200, 0), expect.closeTo(2100, -2), 'x'])
  })

  it.each([
    ['a stored plan', { plan: { faults: [slow()], operations: [], nodeDefaults: { storageModel: 4 } } }],
    ['portfolio-8', { strategy: 'portfolio-8' }],
  ])('still stops the node in %s', async (_, options) => {
    const servers = alone(({ note }) => {
      setTimeout(() => void FLUSHES.fsync(), 100)
      setTimeout(() => note('beat', performance.now()), 2200)
    })
    const { trace } = await run(of(servers, { faults: [slow()], duration: 5000 }), {
      seed: 0,
      trace: true,
      ...options,
    })
    expect([...trace].find(({ payload }) => payload?.kind === 'beat').payload.data).toBe(4100)
  })

  it('keeps later writes of its thread out of a crash', async () => {
    const servers = alone(({ note }) => {
      if (!isFirstStart()) return note('found', fs.readdirSync('/data').includes('b'))
      setTimeout(() => (fs.fsyncSync(write()), fs.renameSync('/data/a', '/data/b')), 100)
    })
    const faults = [slow(), at(0).fault('partial-write', { node: 'n1' }), at(500).crash('n1').lasting(10)]
    for (let seed = 0; seed < 20; seed++) expect(await notesOf(servers, { faults }, seed)).toEqual([false])
  })

  it('keeps its data if a later flush fails meanwhile', async () => {
    const servers = alone(({ note }) => {
      if (!isFirstStart()) return note('found', read()[0])
      for (const ms of [100, 300])
        setTimeout(() => fs.fsync(write(), (error) => note('done', error?.code ?? 'ok')), ms)
    })
    const faults = [slow(), at(200).fault('io-error', { node: 'n1' }), at(2500).crash('n1').lasting(10)]
    expect(await notesOf(servers, { faults, duration: 3000 })).toEqual(['EIO', 'ok', 'x'])
  })
})

describe('the thread pool', () => {
  const flush = (_, i) => promisify(fs.fsync)(write(`f${i}`))
  async function measure(count, act, occupy = flush) {
    const servers = alone((member) => {
      setTimeout(() => Array.from({ length: count }, (_, i) => occupy(member, i)), 100)
      setTimeout(() => void act().then(() => member.note('took', performance.now() - 200)), 200)
    })
    return (await notesOf(servers, { faults: [slow()], duration: 12_000 }))[0]
  }

  it.each([
    ['gzip', () => promisify(zlib.gzip)('x')],
    ['pbkdf2', () => promisify(crypto.pbkdf2)('a', 'b', 1, 8, 'sha1')],
    ['dns.lookup', () => dns.lookup('n1')],
  ])('lets %s wait only while four flushes hold it', async (_, act) => {
    expect([await measure(3, act), await measure(4, act), await measure(8, act)]).toEqual([0, 1900, 3900])
  })

  it('starts a fifth flush when a thread is free', async () => {
    expect(await measure(3, () => flush(null, 9))).toBeCloseTo(2000, -2)
    expect(await measure(4, () => flush(null, 9))).toBeCloseTo(3900, -2)
  })

  it('runs four flushes of one descriptor at once', async () => {
    const same = (member) => fs.fsync((member.fd ??= write()), () => {})
    expect(await measure(4, () => promisify(zlib.gzip)('x'), same)).toBe(1900)
  })

  it('is held by stalled writes of asyncStore', async () => {
    const set = (member, i) => asyncStore(member).set(`k${i}`, i)
    expect(await measure(3, () => promisify(zlib.gzip)('x'), set)).toBe(0)
    expect(await measure(4, () => promisify(zlib.gzip)('x'), set)).toBeGreaterThan(1900)
  })

  it.each([
    ['dns.resolve4', () => dns.resolve4('n1')],
    ['WebAssembly.compile', () => WebAssembly.compile(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0))],
  ])('is not needed by %s', async (_, act) => expect(await measure(4, act)).toBe(0))
})

describe('the time limit of settles', () => {
  const SAVES = {
    asyncStore: (member, i) => asyncStore(member).set(`k${i}`, i),
    writeFile: (_, i) => fs.promises.writeFile(`/data/${i}`, 'x', { flush: true }),
    fsync: (_, i) => promisify(fs.fsync)(write(i)),
    fsyncSync: async (_, i) => fs.fsyncSync(write(i)),
    'a write that never ends': () => new Promise(() => {}),
  }
  const checks = [settles('saved', ({ n1 }) => n1.view.pending === 0, { within: 500 })]

  describe.each([3000, 1e9])('after a disk that was slow by %d ms', (by) => {
    it.each(Object.keys(SAVES))('judges %s alike in a plan and in a story', async (name) => {
      const start = (member) => {
        const state = { pending: 40 }
        for (let i = 0; i < 40; i++)
          setTimeout(() => void SAVES[name](member, i).then(() => state.pending--), 100 + i)
        return state
      }
      const servers = cluster(start, { count: 1, view: (state) => ({ ...state }) })
      const saver = { name: 'saver', servers, duration: 200, checks }
      const fields = { node: 'n1', by }
      const planned = scenario({ ...saver, faults: [at(0).fault('disk-slow', fields)] })
      const told = story(
        scenario(saver),
        async (sim) => (sim.inject('disk-slow', fields), await sim.advance(200)),
      )
      for (const subject of [planned, told])
        expect((await run(subject, { seed: 1 })).verdict).toBe(name.endsWith('never ends') ? 'fail' : 'pass')
    })
  })

  it('begins after the grace period of stop', async () => {
    const start = () => {
      const state = { pending: 0 }
      process.on('SIGTERM', () => state.pending++)
      return state
    }
    const servers = cluster(start, { count: 1, view: (state) => ({ ...state }) })
    const faults = [at(100).fault('stop', { node: 'n1', grace: 3000 })]
    const { violations, verdict } = await run(of(servers, { faults, duration: 200, checks }), { seed: 1 })
    expect([violations, verdict]).toEqual([[], 'pass'])
  })
})

describe('operations on one open file', () => {
  const all = (write) => (file) => Promise.all([...'abc'].map((record) => write(file, record)))
  const CONCURRENT = {
    write: all((file, record) => file.write(record)),
    writev: all((file, record) => file.writev([Buffer.from(record)])),
    appendFile: all((file, record) => file.appendFile(record)),
    'fs.write': all(({ fd }, record) => promisify(fs.write)(fd, record)),
    'fs.appendFile': all(({ fd }, record) => promisify(fs.appendFile)(fd, record)),
    truncate: (file) => Promise.all([file.truncate(0), file.write('abc')]),
  }
  const ORDERED = {
    'awaited writes': async (file) => {
      for (const record of 'abc') await file.write(record)
    },
    'a stream': (file) =>
      new Promise((resolve) => {
        const stream = file.createWriteStream()
        for (const record of 'abc') stream.write(record)
        stream.end(resolve)
      }),
  }
  const listContents = async (act, { env, legacy, faults = [] } = {}) => {
    const start = async ({ note }) => {
      if (isFirstStart()) await act(await fs.promises.open('/data/a', 'a'))
      if (faults.length === 0 || !isFirstStart()) note('content', read())
    }
    const contents = new Set()
    for (let seed = 0; seed < 12; seed++) {
      const plan = { faults, operations: [], legacy }
      const { trace } = await run(of(cluster(start, { count: 1, env })), { seed, plan, trace: true })
      contents.add([...trace].find(({ payload }) => payload?.kind === 'content').payload.data)
    }
    return [...contents].sort()
  }

  it.each(Object.keys(CONCURRENT))(
    'change places, except with one thread or in a stored plan: %s',
    async (name) => {
      const act = CONCURRENT[name]
      expect((await listContents(act)).length).toBeGreaterThan(1)
      expect(await listContents(act, { env: { UV_THREADPOOL_SIZE: '1' } })).toEqual(['abc'])
      expect(await listContents(act, { legacy: ['ordered-descriptors'] })).toEqual(['abc'])
    },
  )

  it.each(Object.keys(ORDERED))('keep their order in %s', async (name) => {
    expect(await listContents(ORDERED[name])).toEqual(['abc'])
  })

  it('let a flush overtake a write that it has not awaited', async () => {
    const faults = [{ at: 500, fault: 'crash', node: 'n1', restartAfter: 10 }]
    const act = (file) => Promise.all([file.write('abc'), file.sync()])
    expect(await listContents(act, { faults })).toEqual(['', 'abc'])
    expect(await listContents((file) => file.write('abc').then(file.sync), { faults })).toEqual(['abc'])
  })
})

it.each([
  [undefined, 4],
  ['2', 2],
  ['6', 6],
  ['0', 1],
  ['many', 1],
])('UV_THREADPOOL_SIZE=%s lets %i calls wait for the disk at once', async (size, count) => {
  const servers = alone(async ({ note }) => {
    if (size !== undefined) process.env.UV_THREADPOOL_SIZE = size
    await sleep(100)
    let done = 0
    for (let i = 0; i < 8; i++) fs.stat('/data', () => done++)
    await sleep(3900)
    note('done', done)
  })
  const faults = [slow()]
  const [done] = await notesOf(servers, { faults, duration: 8000 })
  expect(done).toBeLessThanOrEqual(count)
  expect(done).toBeGreaterThan(count / 2)
})

it('Atomics.wait blocks its member until the timeout', async () => {
  const servers = alone(({ note }) => {
    setTimeout(() => note('timer', performance.now()), 10)
    note('wait', [Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300), performance.now()])
  })
  expect(await notesOf(servers)).toEqual([['timed-out', 300], 300])
})
