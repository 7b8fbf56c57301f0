import fs from 'node:fs'
import { at, callers, DiskError, Durable, kvWorkload, linearizable, nemesis, run, services } from 'seedbed'
import { kv } from 'seedbed/check'
import { defaultFaultModel, defineFault, everyFaultBut, onlyFaults, validateFaults } from 'seedbed/faults'
import { asyncStore, cluster, memberClient } from 'seedbed/node'
import { Journal } from 'seedbed/protocols/journal'
import { decisiveLines } from 'seedbed/report'
import { seedRunner } from 'seedbed/search'
import { describe, expect, it } from 'vitest'
import { alone, notesOf, of, ran } from '../members.js'

const fail = (fields = { nth: 1 }) => at(50).fault('io-error', { node: 'n1', ...fields })
const crash = at(500).crash('n1').lasting(10)
const read = (path = '/data/a') => fs.readFileSync(path, 'latin1')
const append = (text) => fs.appendFileSync('/data/a', text, { flush: true })
const attempt = (act) =>
  (async () => act())().then(
    () => 'ok',
    ({ code }) => code,
  )

/** Calls `act` under a fault, and `look` after the restart. Returns their results. */
function observe(prepare, act, look, faults = [fail(), crash]) {
  const servers = alone(async (member) => {
    const opened = await prepare(member)
    if (Date.now() % 60_000 > 100) return member.note('found', await look(opened))
    setTimeout(() => void act(opened).then((found) => member.note('found', found)), 100)
  })
  return notesOf(servers, { faults })
}
const observeFile = (act, faults) =>
  observe(
    () => fs.existsSync('/data/a') || append('a'),
    act,
    () => read(),
    faults,
  )

describe('a failed flush of a file', () => {
  const FLUSHES = {
    fsyncSync: () => (fs.appendFileSync('/data/a', 'b'), fs.fsyncSync(fs.openSync('/data/a'))),
    fdatasync: () =>
      new Promise(
        (_, reject) => (fs.appendFileSync('/data/a', 'b'), fs.fdatasync(fs.openSync('/data/a'), reject)),
      ),
    'handle.sync': async () => {
      const file = await fs.promises.open('/data/a', 'a')
      await file.write('b')
      await file.sync()
    },
    'flush: true': () => fs.promises.appendFile('/data/a', 'b', { flush: true }),
    O_SYNC: () => fs.appendFileSync('/data/a', 'b', { flag: 'as' }),
    'a stream': () =>
      new Promise((resolve, reject) =>
        fs
          .createWriteStream('/data/a', { flags: 'a', flush: true })
          .on('error', reject)
          .on('close', resolve)
          .end('b'),
      ),
  }

  it.each(Object.keys(FLUSHES))(
    'by %s loses bytes that reads see and a retry does not save',
    async (name) => {
      const act = async () => [await attempt(FLUSHES[name]), await attempt(() => append('')), read()]
      expect(await observeFile(act, [fail({}), crash])).toEqual([['EIO', 'ok', 'ab'], 'a'])
    },
  )

  const overwrite = (text, position) => {
    const fd = fs.openSync('/data/a', 'r+')
    fs.writeSync(fd, text, position)
    fs.fsyncSync(fd)
  }
  it.each([
    ['an append may leave zeros', () => append('bc'), ['a', 'a\0\0']],
    ['an overwrite leaves the old bytes', () => overwrite('b', 0), ['a']],
    [
      'an overwrite beyond the end leaves the old bytes before any zeros',
      () => overwrite('bc', 0),
      ['a', 'a\0'],
    ],
  ])('after %s', async (_, act, expected) => {
    const servers = alone(({ note }) => {
      if (fs.existsSync('/data/a')) return note('found', read())
      append('a')
      setTimeout(() => void attempt(act), 100)
    })
    const collect = async (faults, nodeDefaults) => {
      const found = new Set()
      for (let seed = 0; seed < 8; seed++) {
        const { trace } = await run(of(servers), {
          seed,
          trace: true,
          plan: { faults, operations: [], nodeDefaults },
        })
        found.add([...trace].find(({ payload }) => payload?.kind === 'found').payload.data)
      }
      return [...found].sort()
    }
    expect(await collect([fail(), crash])).toEqual(expected)
    expect(await collect([fail(), at(500).fault('exit', { node: 'n1' }).lasting(10)])).toEqual(expected)
    expect(await collect([fail(), crash], { storageModel: 4, fileModel: 2 })).toEqual(['a'])
  })

  it.each(['fsync', 'fdatasync'])('names the call %s', async (name) => {
    const act = async () => {
      fs.appendFileSync('/data/a', 'b')
      const { syscall, message } = await new Promise((resolve) => fs[name](fs.openSync('/data/a'), resolve))
      return [syscall, message]
    }
    expect((await observeFile(act))[0]).toEqual([name, `EIO: i/o error, ${name}`])
  })

  it('leaves zeros before later bytes', async () => {
    const act = async () => [await attempt(() => append('b')), await attempt(() => append('c'))]
    expect(await observeFile(act)).toEqual([['EIO', 'ok'], 'a\0c'])
  })

  it('is repaired by writing the bytes again', async () => {
    const act = () =>
      attempt(() => append('b')).then(() => (fs.truncateSync('/data/a', 1), attempt(() => append('b'))))
    expect(await observeFile(act)).toEqual(['ok', 'ab'])
  })

  it('is reported once to each descriptor that was open', async () => {
    const act = async () => {
      const [one, two] = [fs.openSync('/data/a', 'a'), fs.openSync('/data/a', 'a')]
      fs.writeSync(two, 'b')
      const results = [await attempt(() => fs.fsyncSync(one))]
      for (const fd of [fs.openSync('/data/a'), one, two, two])
        results.push(await attempt(() => fs.fsyncSync(fd)))
      return results
    }
    expect(await observeFile(act)).toEqual([['EIO', 'ok', 'ok', 'EIO', 'ok'], 'a'])
  })

  it.each([
    ['the error', undefined, 'pass'],
    ['its own error', (cause) => Promise.reject(new Error('cannot save', { cause })), 'pass'],
    ['an exit', () => process.exit(1), 'pass'],
    ['a bug', (error) => error.missing.field, 'fail'],
  ])('may stop a member by %s', async (_, stop, verdict) => {
    const servers = alone(({ note }) => {
      if (fs.existsSync('/data/a')) return note('found', read())
      append('a')
      setTimeout(() => void fs.promises.appendFile('/data/a', 'b', { flush: true }).catch(stop), 100)
    })
    const result = await ran(servers, { faults: [fail().until(300)] })
    expect(result.verdict).toBe(verdict)
    const found = [...result.trace].find(({ payload }) => payload?.kind === 'found')
    if (verdict === 'pass') expect(found.payload.data).toBe('a')
  })

  it('appears in the report, with the lost bytes', async () => {
    const servers = alone(() => {
      if (fs.existsSync('/data/a')) return JSON.parse(read())
      append('[1')
      setTimeout(() => void attempt(() => append(',2')).then(() => append(']')), 100)
    })
    const text = decisiveLines(await ran(servers, { faults: [fail(), crash] }))
      .join(' ')
      .replace(/\s+/g, ' ')
    expect(text).toContain('fail the next flush of n1 with EIO')
    expect(text).toContain('flushes /data/a (refused: EIO)')
    expect(text).toContain('lost a write whose flush had failed: /data/a ",2"')
  })
})

it('a failed read of a file loses nothing', async () => {
  const act = async () => [
    await attempt(read),
    await attempt(read),
    await attempt(() => fs.promises.readFile('/data/a')),
  ]
  expect(await observeFile(act, [fail({ on: 'read', nth: 2 }), crash])).toEqual([['ok', 'EIO', 'ok'], 'a'])
})

describe('the storage of a member', () => {
  it('loses a value of `store` that is still readable', async () => {
    const act = async (store) => [
      await attempt(() => store.set('a', 1)),
      store.get('a'),
      await attempt(() => store.set('b', 2)),
    ]
    expect(
      await observe(
        ({ store }) => store,
        act,
        (store) => store.keys(),
      ),
    ).toEqual([['EIO', 1, 'ok'], ['b']])
  })

  it('rejects a write or a read of `asyncStore`', async () => {
    const act = async (store) => [
      await attempt(() => store.set('a', 1)),
      await attempt(() => store.set('b', 2)),
      await attempt(() => store.get('b')),
      await store.keys(),
    ]
    const faults = [fail(), fail({ on: 'read', nth: 1 }), crash]
    expect(await observe(asyncStore, act, (store) => store.keys(), faults)).toEqual([
      ['EIO', 'ok', 'EIO', ['b']],
      ['b'],
    ])
  })

  class Rows {
    rows = []
    async add(row) {
      this.rows.push(row)
    }
    async sync() {}
  }

  it('rejects a write of `persist`', async () => {
    const act = async (db) => [await attempt(() => db.add(1)), await attempt(() => db.add(2))]
    const open = ({ persist }) => persist(new Rows(), ['add'])
    expect(await observe(open, act, (db) => db.rows)).toEqual([['EIO', 'ok'], [2]])
  })

  it('loses the writes of `persist` that its failed method should have flushed', async () => {
    const act = async (db) => [
      await attempt(() => db.add(1)),
      await attempt(() => db.sync()),
      await attempt(() => db.sync()),
    ]
    const open = ({ persist }) => persist(new Rows(), ['add'], { flushedBy: 'sync' })
    expect(await observe(open, act, (db) => db.rows)).toEqual([['ok', 'EIO', 'ok'], []])
  })
})

describe('env.disk', () => {
  /** Lets a process act on the records 1 and 2, and returns the records after its restart. */
  async function listRecords(act, faults = [fail(), crash]) {
    const n1 = (env) => ({
      start() {
        if (env.now() > 100) return env.note('found', env.disk.read('a'))
        env.disk.replace('a', [1, 2])
        env.disk.flush()
        env.setTimer('act', 100)
      },
      timeout: () => act(env.disk, () => expect(() => env.disk.flush()).toThrow(DiskError), env),
    })
    return (await notesOf(services({ n1 }), { faults }))[0]
  }

  it.each([
    ['an append', (disk) => disk.append('a', 3), () => {}, [1, 2]],
    ['a truncation', (disk) => disk.truncate('a', 1), () => {}, [1, 2]],
    ['a replacement', (disk) => disk.replace('a', [3]), () => {}, [1, 2]],
    ['an append before another', (disk) => disk.append('a', 3), (disk) => disk.append('a', 4), [1, 2, 4]],
    [
      'an append that is repeated',
      (disk) => disk.append('a', 3),
      (disk) => (disk.truncate('a', 2), disk.append('a', 3)),
      [1, 2, 3],
    ],
    ['a replacement before another', (disk) => disk.replace('a', [3]), (disk) => disk.replace('a', [4]), [4]],
  ])('loses only %s, whose flush has failed', async (_, before, after, records) => {
    const act = (disk, failFlush) => {
      before(disk)
      failFlush()
      after(disk)
      disk.flush()
      disk.append('a', 'unflushed')
    }
    expect(await listRecords(act)).toEqual(records)
  })

  it.each([
    ['Durable', (_, __, env) => new Durable(env, 'a', 0).set(3)],
    ['Journal', (disk) => new Journal(disk, 'a', () => {}).commit(3)],
  ])('stops a process with a %s, which restarts when the fault ends', async (_, act) => {
    expect(await listRecords(act, [fail().until(300)])).toEqual([1, 2])
  })

  it('fails a read', async () => {
    const act = (disk) => expect(() => disk.recover('a')).toThrow('EIO: the disk failed to read "a"')
    expect(await listRecords(act, [fail({ on: 'read', nth: 1 }), crash])).toEqual([1, 2])
  })
})

describe('the search', () => {
  const faultModel = { survives: [...defaultFaultModel.survives, 'io-error'] }
  const HANDLERS = {
    stops: () => process.exit(1),
    retries: (file, error) => (error.code === 'EIO' ? fs.fsyncSync(file) : process.exit(1)),
  }
  const createStore = (handler, parts = { faultModel }) => {
    const start = () => {
      const file = fs.openSync('/data/log', 'a')
      const lines = read('/data/log').split('\n')
      fs.ftruncateSync(file, fs.fstatSync(file).size - lines.pop().length)
      fs.fsyncSync(file)
      const data = Object.fromEntries(lines.map((line) => JSON.parse(line.replaceAll('\0', ''))))
      const put = ({ key, value }) => {
        try {
          fs.appendFileSync(file, `${JSON.stringify([key, value])}\n`)
          fs.fsyncSync(file)
        } catch (error) {
          HANDLERS[handler](file, error)
        }
        data[key] = value
      }
      return { get: ({ key }) => data[key] ?? null, put }
    }
    const clients = callers(memberClient(), {
      workload: kvWorkload({ operations: 20, mix: { cas: 0, delete: 0 } }),
    })
    return of(cluster(start, { count: 1, mayFail: true }), {
      clients,
      faults: nemesis(),
      duration: 2000,
      checks: [linearizable(kv())],
      ...parts,
    })
  }
  const listFailures = async (subject) => {
    const runSeed = seedRunner(subject)
    const failures = []
    for (let seed = 0; seed < 100; seed++) failures.push({ ...(await runSeed(seed)), seed })
    return failures.filter(({ verdict }) => verdict !== 'pass')
  }

  it('finds a store that retries its flush, and the plan replays', async () => {
    const failures = await listFailures(createStore('retries'))
    expect(failures.length).toBeGreaterThan(2)
    const [{ seed }] = failures
    const { plan, digest } = await run(createStore('retries'), { seed })
    expect((await run(createStore('retries'), { seed, plan: JSON.parse(JSON.stringify(plan)) })).digest).toBe(
      digest,
    )
  })

  it('passes a store that stops, and any store whose model does not name the fault', async () => {
    expect(await listFailures(createStore('stops'))).toEqual([])
    expect(await listFailures(createStore('retries', {}))).toEqual([])
  })
})

it('only a model that names the fault includes it', () => {
  for (const { survives } of [defaultFaultModel, everyFaultBut(), onlyFaults('disks')])
    expect(survives).not.toContain('io-error')
})

it('rejects an unknown operation', () => {
  const faults = [{ at: 1, fault: 'io-error', node: 'n1', on: 'write' }]
  expect(() => validateFaults(faults, { nodes: ['n1'], duration: 10 })).toThrow(
    /on.*"write".*"flush" or "read"|on.*"flush" or "read".*"write"/,
  )
})

it('a custom fault may still be named io-error', () => {
  expect(defineFault({ kind: 'io-error', inject() {} }).kind).toBe('io-error')
})
