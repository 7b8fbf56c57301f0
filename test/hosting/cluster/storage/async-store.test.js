import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { at, callers, ensure, nemesis, run } from 'seedbed'
import { uniqueIds } from 'seedbed/check'
import { asyncStore, memberClient } from 'seedbed/node'
import { campaign } from 'seedbed/search'
import { alone, notesOf, of, ran, restart } from '../members.js'
import { sleep, two } from './stores.js'
import { explainRun } from '../../../../src/tools/report/causes/explanation.js'

const key = fc.constantFrom('a', 'a/1', 'a/2', 'b', '', '__proto__')
const value = fc.oneof(fc.nat(), fc.constant(null), fc.record({ rows: fc.array(fc.nat(), { maxLength: 2 }) }))
const call = fc.oneof(
  fc.tuple(fc.constantFrom('get', 'keys', 'entries', 'delete'), key),
  fc.tuple(fc.constant('set'), key, value),
  fc.tuple(fc.constant('batch'), fc.array(fc.oneof(fc.tuple(key), fc.tuple(key, value)), { maxLength: 3 })),
)
const program = fc.array(fc.record({ call, pause: fc.nat(6), isAwaited: fc.boolean() }), { maxLength: 6 })
const faults = fc
  .tuple(fc.integer({ min: 1, max: 40 }), fc.nat(4), fc.integer({ min: 1, max: 30 }), fc.nat(15))
  .map(([crash, afterEffects, full, length]) => [
    { fault: 'crash', node: 'n1', at: crash, until: 500, ...(afterEffects > 0 && { afterEffects }) },
    ...(length > 0 ? [{ fault: 'disk-full', node: 'n1', at: full, until: full + length }] : []),
  ])

/** The model: applies a call to sorted entries, and returns its result and the new entries. */
function applyToModel(entries, [method, first, second]) {
  const matching = entries.filter(([name]) => method !== 'batch' && name.startsWith(first))
  if (method === 'get') return [entries.find(([name]) => name === first)?.[1], entries]
  if (method === 'keys') return [matching.map(([name]) => name), entries]
  if (method === 'entries') return [matching, entries]
  for (const [name, next] of method === 'batch' ? first : [[first, second]])
    entries = [...entries.filter(([other]) => other !== name), ...(next === undefined ? [] : [[name, next]])]
  return [undefined, entries.toSorted(([a], [b]) => (a < b ? -1 : 1))]
}

/** Returns whether some order of the calls explains their results and the data after the restart. A call without an outcome may be absent. */
function isExplained(calls, restored, isOrdered, entries = []) {
  const isDone = calls.every(({ endedAt }) => endedAt === undefined)
  if (isDone && JSON.stringify(entries) === JSON.stringify(restored)) return true
  return calls.some((next, i) => {
    const mustWait = calls.some(({ endedAt }) => endedAt < next.begunAt) || (isOrdered && i > 0)
    if (mustWait) return false
    const others = calls.toSpliced(i, 1)
    const [result, after] = applyToModel(entries, next.call)
    const fits = next.endedAt === undefined || JSON.stringify(result) === JSON.stringify(next.result)
    // A pending write may have met the full disk.
    const mayBeAbsent = next.endedAt === undefined && (!isOrdered || next.isOnFullDisk)
    return (
      (fits && isExplained(others, restored, isOrdered, after)) ||
      (mayBeAbsent && isExplained(others, restored, isOrdered, entries))
    )
  })
}

it('asyncStore behaves like a sorted map, with crashes and full disks', async () => {
  const seen = { rejected: 0, interrupted: 0 }
  const property = fc.asyncProperty(
    program,
    faults,
    fc.boolean(),
    fc.nat(),
    async (steps, plan, ordered, seed) => {
      const full = plan[1] ?? { at: Infinity }
      const servers = alone(async (member) => {
        const { note } = member
        const disk = asyncStore(member, { ordered })
        if (Date.now() % 1000 >= 500) return note('restored', await disk.entries())
        for (const [i, step] of steps.entries()) {
          const [method, ...given] = step.call
          note('begun', { i })
          const done = disk[method](...given).then(
            (result) => note('ended', { i, result }),
            () => note('rejected', { i }),
          )
          await (step.isAwaited ? done : sleep(step.pause))
        }
      })
      const { trace, violations, undecided } = await run(of(servers), {
        seed,
        plan: { faults: plan, operations: [] },
        trace: true,
      })
      expect([...violations, ...undecided]).toEqual([])
      const calls = new Map()
      let restored
      for (const { id, at: time, kind, payload } of trace) {
        if (kind !== 'note') continue
        const { i, result } = payload.data
        const isOnFullDisk = time >= full.at && time <= full.until
        if (payload.kind === 'begun') calls.set(i, { call: steps[i].call, begunAt: id, isOnFullDisk })
        if (payload.kind === 'ended') Object.assign(calls.get(i), { endedAt: id, result })
        if (payload.kind === 'restored') restored = payload.data
        if (payload.kind !== 'rejected') continue
        expect(calls.get(i).isOnFullDisk).toBe(true)
        seen.rejected += calls.delete(i)
      }
      // A crash that waits for further effects may never happen.
      fc.pre(restored !== undefined)
      seen.interrupted += [...calls.values()].some(({ endedAt }) => endedAt === undefined)
      expect(isExplained([...calls.values()], restored, ordered)).toBe(true)
    },
  )
  await fc.assert(property, { seed: 1, numRuns: Number(process.env.STORE_CASES ?? 80) })
  expect(Math.min(seen.rejected, seen.interrupted)).toBeGreaterThan(5)
})

describe('asyncStore', () => {
  it('copies values when it is called, and keeps their classes across a restart', async () => {
    class Entry {
      bytes = Buffer.from('x')
      terms = new Map([[1, 2]])
    }
    const servers = alone(async (member) => {
      const { get, set } = asyncStore({ ...member })
      const old = await get('entry')
      if (old) return member.note('found', [old instanceof Entry, Buffer.isBuffer(old.bytes), old.terms.size])
      const entry = new Entry()
      const saved = set('entry', entry)
      entry.terms.set(3, 4)
      await saved
      ;(await get('entry')).terms.clear()
    })
    expect(await notesOf(servers, restart())).toEqual([[true, true, 1]])
  })

  const counter = (next) =>
    of(
      alone((member) => ({ next: next(asyncStore(member)) })),
      {
        faults: nemesis({ only: ['crash'] }),
        clients: callers(memberClient(), { request: () => ({ f: 'next' }) }),
        checks: [uniqueIds()],
      },
    )
  const increment = (disk) => async () => {
    const id = ((await disk.get('last')) ?? 0) + 1
    await disk.set('last', id)
    return id
  }

  it('shows a lost update between two calls, unless a queue orders them', async () => {
    const queued =
      (disk, tail = Promise.resolve()) =>
      () =>
        (tail = tail.then(increment(disk)))
    expect((await campaign(counter(increment), { seeds: 3 })).failures[0].violations[0].check).toBe(
      'unique-ids',
    )
    expect((await campaign(counter(queued), { seeds: 3 })).failures).toEqual([])
  })

  it('loses a write that the member has not awaited, and no read returns that write', async () => {
    const servers = alone(async (member) => {
      const disk = asyncStore(member)
      member.note('found', (await disk.get('vote')) ?? 'nothing')
      await sleep(100)
      void disk.set('vote', 'n2')
      member.note('read', await disk.get('vote'))
    })
    const faults = [
      { fault: 'disk-slow', node: 'n1', at: 50, until: 160, by: 200 },
      at(150).crash('n1').lasting(10),
    ]
    expect(await notesOf(servers, { faults })).toEqual(['nothing', 'nothing', 'n2'])
  })

  it.each([
    ['an adapter', (disk) => ({ put: (name, row) => disk.set(name, row) })],
    [
      'a queue',
      (disk, tail = Promise.resolve()) => ({
        put: (name, row) => (tail = tail.then(() => disk.set(name, row))),
      }),
    ],
    ['no adapter', (disk) => ({ put: disk.set })],
  ])('makes reports show the line of the implementation, with %s', async (_, adapt) => {
    const servers = alone((member) => {
      const state = { isDone: false }
      const storage = adapt(asyncStore(member))
      setTimeout(() => void two(storage).then(() => (state.isDone = true)), 10)
      return state
    })
    const { past, lineOf } = explainRun(
      await ran(servers, { checks: [ensure('busy', ({ n1 }) => !n1.view.isDone)] }),
    )
    const files = [...past.steps]
      .filter(({ event }) => event.kind === 'timeout')
      .map((step) => lineOf(step)?.file)
    expect(files.filter((file) => file === 'stores.js')).toHaveLength(2)
  })

  it.each([
    [(disk) => disk.get(1), 'get() of n1: a key must be a string, but got 1'],
    [(disk) => disk.entries(null), 'entries() of n1: a key must be a string, but got null'],
    [(disk) => disk.set('a', { onDone() {} }), 'set() of n1: '],
    [
      (disk) => disk.batch([{ key: 'a' }]),
      'batch() of n1: changes must be an array of [key, value], but got',
    ],
    [
      (disk) =>
        disk.batch([
          ['a', 1],
          [2, 2],
        ]),
      'batch() of n1: a key must be a string, but got 2',
    ],
    [async (_, member) => asyncStore(member, { orderd: false }), 'did you mean "ordered"?'],
    [async (_, member) => asyncStore(member, { ordered: false }), "as in the member's first call"],
  ])(
    'reports an invalid call even if the member catches it, and stores nothing: %s',
    async (act, message) => {
      const servers = alone(async (member) => {
        const disk = asyncStore(member)
        await act(disk, member).catch(() => {})
        return { keys: await disk.keys() }
      })
      const checks = [ensure('empty', ({ n1 }) => n1.view.keys.length === 0)]
      const { verdict, undecided } = await ran(servers, { checks })
      expect([verdict, undecided[0]]).toEqual(['undecided', expect.stringContaining(message)])
    },
  )

  it('rejects an argument that is no member', () =>
    expect(() => asyncStore(undefined)).toThrow('the argument of the function in cluster('))
})
