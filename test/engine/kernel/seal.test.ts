import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type ClientEnv, run, scenario, story } from 'seedbed'
import { copyIfHasBytes, seal, sealCoarsely } from '../../../src/engine/kernel/seal.js'
import { Lab } from '../../lab.js'

const refusal =
  'only plain data can leave a node (objects, arrays, strings, numbers, booleans, null, bytes); found'

class Vote {
  granted = true
}

describe('seal(), which freezes and hashes messages', () => {
  it('freezes to any depth', () => {
    const message = { type: 'a', list: [{ deep: { deeper: [1] } }] }
    seal(message)
    expect(() => (message.type = 'b')).toThrow(TypeError)
    expect(() => message.list.push(null!)).toThrow(TypeError)
    expect(() => message.list[0].deep.deeper.pop()).toThrow(TypeError)
    expect(() => ((message as Record<string, unknown>).more = 1)).toThrow(TypeError)
  })

  it.each<[unknown, string]>([
    [() => undefined, 'a function as a whole'],
    [{ a: { b: () => undefined } }, 'a function at "a.b"'],
    [{ entries: [1, { at: new Date(0) }] }, 'an instance of Date at "entries.1.at"'],
    [{ votes: new Map() }, 'an instance of Map at "votes"'],
    [{ votes: new Set() }, 'an instance of Set at "votes"'],
    [[new Vote()], 'an instance of Vote at "0"'],
    [{ bytes: new Float64Array(2) }, 'an instance of Float64Array at "bytes"'],
    [{ s: Symbol('s') }, 'a symbol at "s"'],
    [new Proxy(new Vote(), {}), 'an instance of Vote as a whole'],
  ])('rejects non-plain data, and names its path (case %#)', (value, what) => {
    expect(() => seal(value)).toThrow(new TypeError(`${refusal} ${what}`))
  })

  it('rejects a cycle, through objects, arrays or both', () => {
    const self: Record<string, unknown> = { type: 'a' }
    self.me = self
    expect(() => seal(self)).toThrow(`${refusal} a cycle, or nesting deeper than 64 at "me.me.me"`)
    const list: unknown[] = []
    list.push({ list })
    expect(() => seal({ list })).toThrow('a cycle, or nesting deeper than 64 at "list.0.list"')
  })

  it('accepts null prototypes, bigints, undefined fields and shared references', () => {
    const shared = { n: 1 }
    const message = {
      bare: Object.assign(Object.create(null), { a: 1 }),
      big: 12n,
      none: undefined,
      one: shared,
      two: shared,
    }
    expect(() => seal(message)).not.toThrow()
  })

  it('gives equal values the same hash, even if they are already frozen', () => {
    fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const copy: unknown = JSON.parse(JSON.stringify(value))
        const hash = seal(JSON.parse(JSON.stringify(value)))
        expect(seal(copy)).toBe(hash)
        expect(seal(copy)).toBe(hash)
      }),
    )
  })

  it('tells types and names apart, in any place', () => {
    const letters = ['', ...'abcdefghijklmnopqrstuvwxyz']
    const names = new Set(['accept', 'reject', ...letters.flatMap((a) => letters.map((b) => `${a}${b}t`))])
    const values = [
      ...[true, false, null, undefined, '', '1', '1n', 1n, 0.5, NaN, {}, [], [[]], new Uint8Array(0)],
      ...Array.from({ length: 300 }, (_, n) => n - 10),
      ...Array.from(names, (name) => ({ [name]: 1 })),
      ...[
        { ab: 1, c: 1 },
        { a: 1, bc: 1 },
      ],
    ]
    for (const place of [
      (value: unknown) => value,
      (value: unknown) => ({ value }),
      (value: unknown) => [value],
    ])
      expect(new Set(values.map((value) => seal(place(value)))).size).toBe(values.length)
  })

  it('keeps the coarse hash of stored plans apart from the current one, also in its caches', () => {
    const createLog = () => Array.from({ length: 8 }, () => Object.freeze({ accept: true }))
    const [log, expected] = [createLog(), [seal(createLog()), sealCoarsely(createLog())]]
    expect([seal(log), sealCoarsely(log), seal(log)]).toEqual([...expected, expected[0]])
    expect(sealCoarsely({ accept: true })).toBe(sealCoarsely({ reject: 3 }))
  })

  it.each<[unknown, unknown]>([
    [{ n: 1 }, { n: 2 }],
    [{ n: 1 }, { n: '1' }],
    [{ n: 0.1 }, { n: 0.2 }],
    [{ n: 1 }, { n: 4294967297 }],
    [{ n: true }, { n: false }],
    [{ n: null }, { n: undefined }],
    [{ n: null }, {}],
    [
      [1, 2],
      [2, 1],
    ],
    [
      [[1], 2],
      [1, [2]],
    ],
    [
      { a: 'x', b: 'y' },
      { a: 'y', b: 'x' },
    ],
    [{ key: 'ab' }, { key: 'ba' }],
    [[], {}],
    [{ voteGranted: true }, { success: true }],
    [
      { type: 'put', from: 1 },
      { type: 'put', to: 1 },
    ],
  ])('gives %j and %j different hashes', (one, other) => {
    expect(seal(one)).not.toBe(seal(other))
  })

  it('gives different random JSON values different hashes', () => {
    fc.assert(
      fc.property(fc.jsonValue(), fc.jsonValue(), (one, other) => {
        fc.pre(JSON.stringify(one) !== JSON.stringify(other))
        // Zero and minus zero are one number to JSON and to a protocol.
        expect(seal(JSON.parse(JSON.stringify(one)))).not.toBe(seal(JSON.parse(JSON.stringify(other))))
      }),
      { seed: 1 },
    )
  })
})

describe('data that a process passes to env', () => {
  it('is frozen in a message, so a mutation throws in the sender and in the receiver', async () => {
    const message = { type: 'x', list: [1] }
    const lab: Lab = new Lab({
      n1: (env) => ({
        start() {
          env.send('n2', message)
          message.list.push(2)
        },
      }),
      n2: () => ({
        receive(received: { list: number[] }) {
          received.list[0] = 3
        },
      }),
    })
    await lab.run(10)
    expect(lab.uncaught).toHaveLength(2)
    const [sender, receiver] = lab.uncaught as Error[]
    expect(String(sender)).toContain('object is not extensible')
    expect(sender.stack).toContain('seal.test.ts')
    expect(String(receiver)).toContain('Cannot assign to read only property')
    expect(receiver.stack).toContain('seal.test.ts')
    expect(message).toEqual({ type: 'x', list: [1] })
  })

  it('has its buffers copied into the history and into notes', async () => {
    const bytes = Buffer.from('hi')
    const client = (env: ClientEnv) => ({
      invoke(input: Buffer) {
        env.note('read', { bytes })
        env.ok(bytes)
        for (const one of [bytes, input]) one.fill(0)
      },
    })
    const clients = { count: 1, process: client, workload: { draw: () => [], probe: () => 0 } }
    const parts = { name: 'bytes', servers: { count: 1, process: () => ({}) }, clients, duration: 1 }
    const reading = story(scenario({ ...parts, checks: [], defaultChecks: false }), async (sim) => {
      await sim.ask('c1', Buffer.from('in'))
      const [[{ input, output }], [{ data }]] = [sim.history, sim.notes]
      expect([input, output, data.bytes].map(String)).toEqual(['in', 'hi', 'hi'])
    })
    expect((await run(reading, { seed: 1 })).violations).toEqual([])
  })

  it('is frozen in disk records, notes and operation results', async () => {
    const record = { n: 1 }
    const fact = { n: 1 }
    const answer = { n: 1 }
    const lab = await new Lab({
      n1: (env) => ({
        start() {
          env.disk.append('log', record)
          env.note('fact', fact)
          env.ok(answer)
        },
      }),
    }).run(1)
    expect(lab.uncaught).toEqual([])
    for (const kept of [record, fact, answer]) expect(Object.isFrozen(kept)).toBe(true)
  })
})

describe('seal() on a long array that is sealed repeatedly', () => {
  const entries = (length: number): object[] =>
    Array.from({ length }, (_, i) => ({ term: i, at: i / 3, command: { key: `k${i}`, to: [null, true] } }))

  it('returns the same hash as for a fresh copy, also if nested in another array', () => {
    const log: object[] = []
    for (const entry of entries(20)) {
      log.push(entry)
      const state = { log: [...log] }
      const states = Array.from({ length: 10 }, () => state)
      for (const value of [state, states, states]) expect(seal(value)).toBe(seal(structuredClone(value)))
    }
  })

  it('freezes the inner parts of items that were frozen only at the top', () => {
    const log = entries(10).map((entry) => Object.freeze({ entry }))
    seal(log)
    expect(log.every(({ entry }) => Object.isFrozen(entry))).toBe(true)
  })

  it('notices changed bytes', () => {
    const bytes = new Uint8Array(1)
    const log = [...entries(10), { bytes }]
    const before = [seal(log), seal(log), seal(log)]
    bytes[0] = 1
    expect(before).not.toContain(seal(log))
    expect(copyIfHasBytes(log)).not.toBe(log)
  })
})
