// The limits, defaults and errors of the ready parts.
import fc from 'fast-check'
import { callers, callQuorum, Durable, Pending, Sessions } from 'seedbed'
import { describe, expect, it } from 'vitest'
import { describeInvalidId } from '../../../../src/engine/kernel/request-id.js'
import { mergeSessions } from '../../../../src/runs/scenario/parts/session-table.js'

function envWithDisk() {
  const files = {}
  const disk = {
    recover: (file) => files[file] ?? [],
    replace: (file, records) => (files[file] = records),
    append: (file, record) => (files[file] = [...(files[file] ?? []), record]),
    flush() {},
  }
  return { disk, files }
}
const request = () => 0
const durable = (value) => new Durable(envWithDisk(), 'state', value)

it.each([
  [() => callers('a', { request, retry: 1 }), 'retry'],
  [() => callers(['a', 2], { request }), 'an array of server names'],
  ...[0, -1, Infinity].map((timeout) => [() => callers('a', { request, timeout }), 'callers.timeout']),
  ...[-1, Infinity].map((pauseAfterError) => [
    () => callers('a', { request, pauseAfterError }),
    'pauseAfterError',
  ]),
  ...[-1, 0.5].map((retries) => [() => callers('a', { request, retries }), 'callers.retries']),
  [() => callers('a', { workload: {}, load: 'peak' }), 'callers.load'],
  [() => callQuorum({}, ['a'], 0, { timeout: 1, needs: 1 }), 'did you mean "need"'],
  [() => callQuorum({}, 'n1', 0, { timeout: 1 }), 'not a list'],
  [() => new Durable(envWithDisk(), { stock: 1 }), 'expected the name of a file'],
  [() => durable(0).set(new Set()), 'an instance of Set'],
  ...[5, null].map((value) => [() => durable(value).update({}), 'Use set']),
  [() => new Pending().wait(7), 'Pending.wait'],
  [() => new Pending().answer(7), 'Pending.answer'],
  [() => new Sessions().once('a', 7), 'expected a function'],
])('callers, callQuorum, Durable, Pending and Sessions reject invalid arguments (case %#)', (use, text) => {
  expect(use).toThrow(text)
})

it('describeInvalidId reports a request id that is not a string', () => {
  expect([7, 'a', undefined].map((id) => describeInvalidId({ id })?.includes('the id 7'))).toEqual([
    true,
    undefined,
    undefined,
  ])
})

it('callQuorum() stops calling a counts() callback that has thrown', async () => {
  let asked = 0
  const counts = () => {
    throw new Error(`question ${++asked}`)
  }
  await expect(
    callQuorum({ call: async () => 0 }, ['a', 'b', 'c'], 0, { timeout: 1, counts }),
  ).rejects.toThrow()
  expect(asked).toBe(1)
})

it('Pending.abandon causes no unhandled rejection for a request that is not awaited', async () => {
  const pending = new Pending()
  void pending.wait('a')
  pending.abandon()
  // The runner fails on an unhandled rejection.
  expect(await new Promise((resolve) => setImmediate(resolve, 'quiet'))).toBe('quiet')
})

describe('Sessions, a table that deduplicates requests', () => {
  it('expires sessions by the latest time seen, and restore() replaces all state', () => {
    const sessions = new Sessions()
    const left = () =>
      sessions
        .snapshot()
        .latest.map(([client]) => client)
        .join()
    for (const [client, time] of [
      ['a', undefined],
      ['b', 1],
      ['c', 2],
    ])
      sessions.record(client, { serial: 1, result: 0, time })
    expect(sessions.time).toBe(0)
    sessions.expire(11, 10)
    expect(left()).toBe('b,c')
    const snapshot = sessions.snapshot()
    sessions.expire(5, 9)
    expect([left(), sessions.time]).toEqual(['c', 11])
    sessions.expire(99, 1)
    sessions.record('d', { serial: 1, result: 0 })
    sessions.restore(snapshot)
    expect([left(), sessions.time]).toEqual(['b,c', 11])
  })

  it('accepts 0 as a serial number and null as a result', () => {
    const sessions = new Sessions()
    sessions.record('c2', { serial: 3, result: 0 })
    expect([0, 1, 0].map((n) => sessions.once(`request ${n} of c1`, () => null))).toEqual([
      null,
      null,
      undefined,
    ])
    expect(sessions.once('request 0 of c2', () => 'again')).toBeUndefined()
  })
})

it('mergeSessions lists each executed serial number once if the sessions overlap', () => {
  const sessionOf = (numbers) =>
    numbers.reduce(
      (earlier, serial) => mergeSessions(earlier, { serial, executed: [serial, serial, 1] }),
      undefined,
    )
  const gaps = fc.array(fc.constantFrom(1, 2, 2, 2, 5), { minLength: 2, maxLength: 12 })
  const property = fc.property(gaps, fc.nat(), fc.nat(), (drawn, a, b) => {
    const numbers = drawn.map((_, i) => drawn.slice(0, i + 1).reduce((sum, gap) => sum + gap))
    const end = 1 + (a % (numbers.length - 1))
    const { executed } = mergeSessions(
      sessionOf(numbers.slice(0, end)),
      sessionOf(numbers.slice(b % (end + 1))),
    )
    const found = []
    for (let i = 0; i < executed.length; i += 3)
      for (let n = executed[i]; n <= executed[i + 1] && found.length < 99; n += executed[i + 2]) found.push(n)
    expect(found).toEqual(numbers)
    if (new Set(drawn).size === 1) expect(executed).toHaveLength(3)
  })
  fc.assert(property, { seed: 114, numRuns: 300 })
})

describe('Durable, a value persisted on disk', () => {
  const filled = (env, from, to) => {
    const state = new Durable(env, 'state', 0)
    for (let n = from; n < to; n++) state.once(`order-${n}`, () => n)
    return state
  }

  it('discards the results of nested once() calls if the outer call throws', () => {
    const state = filled(envWithDisk(), 0, 63)
    const failing = () => {
      state.once('first', () => 1)
      state.once('second', () => 2)
      throw new Error('no')
    }
    expect(() => state.once('outer', failing)).toThrow('no')
    expect(state.once('first', () => 'new')).toBe('new')
  })

  it('appends to its archive of results, and ignores an archive left by a deleted state file', () => {
    const env = envWithDisk()
    filled(env, 0, 400)
    expect(env.files['state.answers']).toHaveLength(7)
    delete env.files.state
    filled(env, 1000, 1070)
    expect(new Durable(env, 'state', 0).once('order-1', () => 'new')).toBe('new')
  })

  it('still detects a duplicate request after the serial numbers of its client were archived', () => {
    const env = envWithDisk()
    const state = new Durable(env, 'state', 0)
    for (let n = 1; env.files['state.answers'] === undefined; n++)
      state.once(`request ${n * n} of c1`, () => n)
    expect(new Durable(env, 'state', 0).once('request 4 of c1', () => 'again')).toBeUndefined()
  })

  it('resumes appending to its archive of results after compacting it', () => {
    const env = envWithDisk()
    const state = new Durable(env, 'state', 0)
    const lengths = []
    for (let n = 0; n < 640; n++) {
      state.once(`request ${n} of c${n % 100}`, () => n)
      if (n % 64 === 1) lengths.push(env.files['state.answers']?.length)
    }
    expect(lengths.slice(1)).toEqual([2, 3, 4, 5, 2, 3, 2, 3, 2])
  })

  it('does not overwrite the archive of results after another instance has written the same file', () => {
    const env = envWithDisk()
    const outdated = filled(env, 0, 64)
    filled(env, 64, 200)
    expect(() => outdated.once('late', () => 0)).toThrow('two Durables')
    expect(new Durable(env, 'state', 0).once('order-100', () => 'again')).toBe(100)
  })
})
