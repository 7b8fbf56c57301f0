import { expect, it } from 'vitest'
import { historyLines, readHistory, type Operation } from '../../../src/checks/history/index.js'

const history: Operation[] = [
  {
    id: 0,
    process: 'c1',
    input: { f: 'put', key: 'x', value: 'a "b" {c}' },
    invoked: 1,
    outcome: 'ok',
    completed: 4,
  },
  {
    id: 1,
    process: 'c2',
    input: { f: 'get', key: 'x' },
    invoked: 4,
    outcome: 'ok',
    output: null,
    completed: 5,
  },
  {
    id: 2,
    process: 'c1',
    input: { f: 'cas', key: 'x', from: null, to: 3 },
    invoked: 6,
    outcome: 'ok',
    output: false,
    completed: 7,
  },
  {
    id: 3,
    process: 'c2',
    input: { f: 'append', key: 'x', value: 'z' },
    invoked: 8,
    outcome: 'info',
    completed: 9,
  },
  { id: 4, process: 'c3', input: { f: 'get', key: 'y' }, invoked: 8 },
]

it.each(['json', 'edn'] as const)(
  'a history round-trips through %s, except that times become line positions',
  (format) => {
    const strip = ({ invoked: _invoked, completed: _completed, ...rest }: Operation) => rest
    const read = readHistory(historyLines(history, format))
    expect(read.map(strip)).toEqual(history.map(strip))
    // Invoked at the instant of a completion: still concurrent with it.
    expect(read[1].invoked).toBeLessThan(read[0].completed!)
    expect(read[2].invoked).toBeGreaterThan(read[1].completed!)
  },
)

it('historyLines writes a completion for an operation of unknown outcome, so that its process can continue', () => {
  const put = { f: 'put', key: 'x', value: 1 }
  const forgotten: Operation[] = [
    { id: 0, process: 'c1', input: put, invoked: 1, outcome: 'info' },
    { id: 1, process: 'c1', input: put, invoked: 2, outcome: 'ok', completed: 3 },
  ]
  expect(readHistory(historyLines(forgotten, 'json')).map(({ outcome }) => outcome)).toEqual(['info', 'ok'])
})

it('historyLines preserves process order and concurrency among events with the same timestamp', () => {
  const look = { f: 'get', key: 'x' }
  const instant: Operation[] = [
    { id: 0, process: 'c1', input: look, invoked: 1, outcome: 'ok', output: null, completed: 5 },
    { id: 1, process: 'c2', input: look, invoked: 2, outcome: 'ok', output: null, completed: 5 },
    { id: 2, process: 'c1', input: look, invoked: 5, outcome: 'fail', completed: 5 },
    { id: 3, process: 'c1', input: look, invoked: 5, outcome: 'ok', output: null, completed: 6 },
  ]
  const [first, other, second, third] = readHistory(historyLines(instant, 'edn'))
  expect(first.completed).toBeLessThan(second.invoked)
  expect(second.completed).toBeLessThan(third.invoked)
  expect(other.completed).toBeGreaterThan(third.invoked)
})

it.each(['json', 'edn'] as const)(
  'a history exported as %s keeps objects, sets, bigints and error reasons',
  (format) => {
    const odd: Operation[] = [
      {
        id: 0,
        process: 1,
        input: { f: 'write', value: { key: 'a b', 'c d': [2n ** 60n, null] } },
        invoked: 1,
        outcome: 'info',
        output: 'timeout',
        completed: 2,
      },
      {
        id: 1,
        process: 2,
        input: { f: 'read' },
        invoked: 3,
        outcome: 'ok',
        output: new Set([1, 2]),
        completed: 4,
      },
    ]
    const lines = [...historyLines(odd, format)]
    expect(lines[1]).toMatch(/error"?:? ?"timeout"/)
    const [write, read] = readHistory(lines)
    expect(write.input).toEqual(odd[0].input)
    expect([...(read.output as Iterable<number>)]).toEqual([1, 2])
  },
)

it('EDN has bytes as a hexadecimal string, and a name that is no keyword as a string', () => {
  const value = { 7: new Uint8Array([1, 255]), 'a/b/c': Buffer.from('hi'), 'user/id': [1, 255] }
  const lines = [...historyLines([{ ...history[0], input: { f: 'put', value } }], 'edn')]
  expect(lines[0]).toContain('{"7" "0x01ff" "a/b/c" "0x6869" :user/id [1 255]}')
  expect(readHistory(lines)[0].input).toEqual({
    f: 'put',
    value: { ...value, 7: '0x01ff', 'a/b/c': '0x6869' },
  })
})

it('EDN has NaN and the infinities as symbols', () => {
  const lines = [
    ...historyLines([{ ...history[0], input: { f: 'put', value: [NaN, Infinity, -Infinity] } }], 'edn'),
  ]
  expect(lines[0]).toContain('[NaN Infinity -Infinity]')
  expect(readHistory(lines)[0].input).toEqual({ f: 'put', value: ['NaN', 'Infinity', '-Infinity'] })
})

const write = (value: unknown, format: 'json' | 'edn', field: 'input' | 'output' = 'input'): string[] => [
  ...historyLines([{ ...history[1], [field]: field === 'input' ? { f: 'put', value } : value }], format),
]

class Secret {
  readonly #value = 1
  get value(): number {
    return this.#value
  }
}
const cycle: unknown[] = []
cycle.push(cycle)

it.each(['json', 'edn'] as const)(
  '%s rejects values that it cannot hold, and names their place',
  (format) => {
    const values = [new Map([[1, 2]]), new Date(1), /a/, new Error('a'), new URL('http://a/'), new Secret()]
    const others = [1n, () => 1, Symbol('a'), [undefined], cycle, Float64Array.of(1)]
    for (const value of [
      ...values,
      ...others,
      ...(format === 'json' ? [NaN, -Infinity, new Set([1])] : []),
    ]) {
      expect(() => write({ at: value }, format)).toThrow(
        /^operation 1: input\.value\.at\S* must be a value that (JSON|EDN) can hold/,
      )
      expect(() => write([value], format, 'output')).toThrow('operation 1: output[0]')
    }
    expect(() => write(new Map(), format)).toThrow('but got an instance of Map.')
    expect(() => write([undefined], format)).toThrow('but got a collection that contains undefined.')
    expect(() => [...historyLines([{ ...history[0], input: { f: 'put', type: 'a' } }], format)]).toThrow(
      'input.type',
    )
  },
)

it.each(['json', 'edn'] as const)(
  '%s holds instances, bytes, any name and any reason for an error',
  (format) => {
    const point = new (class {
      readonly x = Buffer.of(1, 255)
      toJSON = undefined
    })()
    expect(readHistory(write(point, format))[0].input).toEqual({ f: 'put', value: { x: '0x01ff' } })
    const lines = [
      ...historyLines([{ ...history[3], input: { f: 'add up' }, output: new Error('gone') }], format),
    ]
    expect(readHistory(lines)[0].input).toEqual({ f: 'add up' })
    expect(lines[1]).toContain('"gone"')
  },
)

it('the field abandoned of a file must be a boolean', () => {
  const lines = [...historyLines([{ ...history[3], isAbandoned: true }], 'json')]
  const read = (text: string) => readHistory(lines.map((line) => line.replace(':true', `:${text}`)))[0]
  expect(['true', 'false', 'null'].map((text) => read(text).isAbandoned)).toEqual([
    true,
    undefined,
    undefined,
  ])
  expect(() => read('"true"')).toThrow('abandoned: expected true or false, found "true"')
})
