// `once` of Sessions and of Durable, beside a model that keeps every id for ever.
import fc from 'fast-check'
import { Durable, Sessions } from 'seedbed'
import { describe, expect, it } from 'vitest'
import { formatOperationId } from '../../../../src/engine/kernel/request-id.js'

const CRASH = new Error('crash')

/** A disk that stores copies. A crash loses the unflushed files, or keeps them, or keeps only the last one. */
function diskWith(files = {}) {
  const machine = { safe: structuredClone(files), written: 0, crashesIn: Infinity }
  let unflushed = []
  const step = () => {
    if (--machine.crashesIn === 0) throw CRASH
  }
  const read = (file) => unflushed.findLast(([name]) => name === file)?.[1] ?? machine.safe[file] ?? []
  const write = (file, kept, records) => {
    machine.written += JSON.stringify(records).length
    unflushed.push([file, [...kept, ...structuredClone(records)]])
    step()
  }
  const keep = (writes) => {
    Object.assign(machine.safe, Object.fromEntries(writes))
    unflushed = []
  }
  machine.restart = (kept = 'none') => {
    keep({ none: [], all: unflushed, last: unflushed.slice(-1) }[kept])
    machine.crashesIn = Infinity
    const disk = {
      recover: (file) => structuredClone(read(file)),
      replace: (file, records) => write(file, [], records),
      append: (file, record) => write(file, read(file), [record]),
      flush: () => (keep(unflushed), step()),
    }
    return { disk }
  }
  return machine
}

const derivations = [(id) => `${id}:credit`, (id) => `${id}-2`, (id) => `credit:${id}`, (id) => `${id}0x`]

/** Requests of a few busy clients and of many others, mostly in order. `late` lets later requests overtake one. */
const requests = fc
  .array(
    fc.record({
      client: fc.oneof(
        fc.constantFrom('c1', 'c2', 'web'),
        fc.nat(150).map((n) => `tool~${n}`),
      ),
      gap: fc.constantFrom(1, 1, 1, 2, 3, 10_000),
      derivation: fc.option(fc.nat(derivations.length - 1), { nil: undefined, freq: 2 }),
      late: fc.array(fc.oneof(fc.constant(0), fc.nat(5), fc.nat(300)), { minLength: 1, maxLength: 3 }),
      crashesIn: fc.oneof({ weight: 3, arbitrary: fc.constant(Infinity) }, fc.integer({ min: 1, max: 5 })),
      kept: fc.constantFrom('none', 'all', 'last'),
    }),
    { maxLength: 400, size: 'max' },
  )
  .map((drawn) => {
    const serials = new Map()
    const arrivals = drawn.flatMap(({ client, gap, derivation, late, ...crash }, i) => {
      const serial = serials.set(client, (serials.get(client) ?? 0) + gap).get(client)
      const original = formatOperationId(client, serial)
      const id = derivation === undefined ? original : derivations[derivation](original)
      return late.map((by) => ({ at: i + by, id, client: id === original && client, serial, ...crash }))
    })
    return arrivals.sort((a, b) => a.at - b.at)
  })

/** Only the answer of a request that its client has followed by a later one may be forgotten. */
class Model {
  answers = new Map()
  latest = new Map()
  expectAnswer({ id, client, serial }, answer) {
    if (!this.answers.has(id)) this.answers.set(id, this.answers.size + 1)
    else if (answer === undefined && this.latest.get(client) > serial) return
    if (answer?.count !== this.answers.get(id)) expect(answer, id).toEqual({ count: this.answers.get(id) })
    if (client) this.latest.set(client, Math.max(serial, this.latest.get(client) ?? 0))
  }
}

describe('Sessions, a table that deduplicates requests', () => {
  it('executes each request id once in any arrival order and repeats its result, also after restoring a snapshot', () => {
    const property = fc.property(requests, (arrivals) => {
      const model = new Model()
      const state = { count: 0 }
      let sessions = new Sessions()
      for (const request of arrivals) {
        const snapshot = request.crashesIn === 1 && sessions.snapshot()
        const text = JSON.stringify(snapshot)
        if (snapshot) (sessions = new Sessions()).restore(snapshot)
        const answer = sessions.once(request.id, () => (state.count++, state))
        model.expectAnswer(request, answer)
        if (answer !== undefined && answer !== state) answer.count = 'changed by the caller'
        if (snapshot) expect(JSON.stringify(snapshot)).toBe(text)
      }
      expect(state.count).toBe(model.answers.size)
    })
    fc.assert(property, { seed: 114, numRuns: 12 })
  })

  it('needs constant space for a client with evenly spaced serial numbers', () => {
    const sessions = new Sessions()
    for (let n = 1; n <= 1000; n++)
      for (const client of ['c1', 'web']) sessions.once(formatOperationId(client, n * 10_000), () => n)
    expect(JSON.stringify(sessions.snapshot()).length).toBeLessThan(250)
  })

  it('copies bytes, arrays and cycles in a stored result, and keeps other objects by reference', () => {
    const sessions = new Sessions()
    const answer = { bytes: new Uint8Array([1]), rows: [[1]], map: new Map(), bare: Object.create(null) }
    sessions.once('a', () => Object.assign(answer, { self: answer }))
    answer.bytes[0] = answer.rows[0][0] = answer.bare.n = 2
    const again = sessions.once('a', () => 'twice')
    expect([again.bytes[0], again.rows, again.bare.n, Object.getPrototypeOf(again.bare)]).toEqual([
      1,
      [[1]],
      undefined,
      null,
    ])
    expect([again.map === answer.map, again.self === again]).toEqual([true, true])
  })
})

describe('Durable, a value persisted on disk', () => {
  const add = (state, id) => state.once(id, () => (state.set({ count: state.value.count + 1 }), state.value))

  it('executes each request id once in any arrival order, with crashes between any two disk operations', () => {
    const property = fc.property(requests, (arrivals) => {
      const model = new Model()
      const machine = diskWith()
      const open = (kept) => new Durable(machine.restart(kept), 'state', { count: 0 })
      let state = open()
      for (const request of arrivals) {
        machine.crashesIn = request.crashesIn
        let answer
        try {
          answer = add(state, request.id)
          if (request.crashesIn === 5) state = open()
        } catch (error) {
          if (error !== CRASH) throw error
          answer = add((state = open(request.kept)), request.id)
        }
        model.expectAnswer(request, answer)
      }
      expect(open().value.count).toBe(model.answers.size)
    })
    fc.assert(property, { seed: 114, numRuns: 12 })
  })

  it.each([1, 2, 3, 4])(
    'executes each request once despite a crash at disk operation %i of archiving its stored results',
    (step) => {
      const machine = diskWith()
      const open = (kept) => new Durable(machine.restart(kept), 'state', { count: 0 })
      const ids = Array.from({ length: 700 }, (_, n) =>
        formatOperationId(n % 2 ? 'c1' : `c${n % 140}`, 3 * n + (n % 7 ? 0 : 1)),
      )
      let state = open()
      for (const id of ids) {
        const movesNext = Object.keys(machine.safe.state?.[1] ?? {}).length > 64
        machine.crashesIn = movesNext ? step : Infinity
        try {
          add(state, id)
        } catch {
          add((state = open('last')), id)
        }
      }
      state = open()
      for (const id of ids) add(state, id)
      expect(state.value.count).toBe(700)
      for (let serial = 0; serial < 100; serial++) add(state, formatOperationId('c1', serial))
      expect(state.value.count).toBe(700 + 100 - 17)
    },
  )

  it.each([
    ['new clients', (n) => formatOperationId(`c${n}`, 1)],
    ['ids of the user', (n) => `order-${n}`],
    ['100 clients in turn', (n) => formatOperationId(`c${n % 100}`, n)],
    ['uneven numbers of one client', (n) => formatOperationId('c1', 1e9 + n * n)],
  ])('keeps the bytes written per request bounded after a thousand requests with %s', (name, idOf) => {
    const machine = diskWith()
    const state = new Durable(machine.restart(), 'state', { count: 0 })
    const costs = [0, 1, 2].map((round) => {
      const before = machine.written
      for (let n = 0; n < 512; n++) add(state, idOf(round * 512 + n))
      return machine.written - before
    })
    expect(costs[2]).toBeLessThan(1.6 * costs[0])
    if (name.startsWith('100')) expect(machine.safe['state.answers'].length).toBeLessThan(6)
  })

  it.each([2, 100])(
    'reads %i results stored by version 1.1, and treats all earlier serial numbers as executed',
    (count) => {
      const answers = {
        'id order-1': { serial: 0, result: 'sold' },
        'c1:credit': { serial: 4, result: 'paid' },
      }
      for (let n = 1; n <= count; n++) answers[`c${n}`] = { serial: 5, result: 'five' }
      const machine = diskWith({ state: [{ count: 9 }, answers] })
      for (const expected of [{ count: 10 }, { count: 10 }]) {
        const state = new Durable(machine.restart(), 'state', {})
        const ids = [
          'request 3 of c1',
          'request 5 of c2',
          'order-1',
          'request 4 of c1:credit',
          'request 7 of c1',
        ]
        expect(ids.map((id) => add(state, id))).toEqual([undefined, 'five', 'sold', 'paid', expected])
      }
      expect(add(new Durable(machine.restart(), 'state', {}), 'request 6 of c1')).toEqual({ count: 11 })
    },
  )

  it('throws on a write after another instance has written the same file', () => {
    const env = diskWith().restart()
    const [first, second, other] = ['state', 'state', 'other'].map(
      (file) => new Durable(env, file, { count: 0 }),
    )
    add(first, 'a')
    expect(second.value).toEqual({ count: 0 })
    for (const use of [() => second.set({}), () => second.update({}), () => add(second, 'a')])
      expect(use).toThrow('two Durables use the file "state"')
    expect([first.value, other.value, new Durable(env, 'state', {}).value].map(({ count }) => count)).toEqual(
      [1, 0, 1],
    )
    expect(() => first.once('b', () => new Durable(env, 'state', {}).set({}))).toThrow('two Durables')
  })

  it('deletes a row and changes another in one write', () => {
    const machine = diskWith()
    const table = new Durable(machine.restart(), 'table', { a: 1, b: 2, 7: 3 })
    table.update({ b: 5 }, { delete: ['a', 7, 'absent'] })
    expect(machine.safe.table).toStrictEqual([{ b: 5 }])
    for (const options of [{ delete: 'b' }, { remove: ['b'] }])
      expect(() => table.update({}, options)).toThrow("expected { delete: ['key'] }")
  })
})
