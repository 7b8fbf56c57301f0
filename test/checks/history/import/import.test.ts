import { describe, expect, it } from 'vitest'
import { checkLinearizability, register } from '../../../../src/checks/check/index.js'
import {
  HistoryFormatError,
  HistoryReader,
  readHistory,
  type Operation,
} from '../../../../src/checks/history/index.js'
import { structureKey } from '../../../../src/checks/history/same-value.js'
import { Random } from '../../check/random.js'

it.each<[string, (levels: number) => string]>([
  [
    'JSON',
    (n) =>
      `{"process": 0, "type": "invoke", "f": "write", "value": ${'['.repeat(n - 1)}"[{"${']'.repeat(n - 1)}}`,
  ],
  ['EDN', (n) => `{:process 0 :type :invoke :f :write :value ${'#{'.repeat(n - 1)}${'}'.repeat(n - 1)}}`],
  ['tags of EDN', (n) => `{:process 0 :type :invoke :f :write :value ${'#a '.repeat(n - 1)}1}`],
  ['a log', (n) => `0\t:invoke\t:write\t${'{:a '.repeat(n)}1${'}'.repeat(n)}`],
])('readHistory accepts 1,000 levels of nesting in %s, and rejects more', (_format, nested) => {
  expect(readHistory(nested(1000))).toHaveLength(1)
  for (const levels of [1001, 50_000])
    expect(() => readHistory(nested(levels))).toThrow(
      'history:1: found a value that is nested too deeply; expected at most 1000 levels',
    )
})

describe('readHistory', () => {
  it('reads the log of a compare-and-set register', () => {
    const history = readHistory([
      'INFO  jepsen.util - 4\t:invoke\t:read\tnil',
      'INFO  jepsen.util - 3   :invoke :cas    [1 2]',
      'INFO  jepsen.util - 4\t:ok\t:read\tnil',
      'INFO  jepsen.util - 3\t:fail\t:cas\t[1 2]',
      'INFO  jepsen.util - 5\t:invoke\t:write\t7',
      'INFO  jepsen.util - 5\t:info\t:write\t:timed-out',
      'INFO  jepsen.util - 6\t:invoke\t:read\tnil',
      'INFO  jepsen.util - 6\t:fail\t:read\t:timed-out',
    ])
    expect(history).toEqual([
      { id: 0, process: 4, input: { f: 'read' }, invoked: 1, outcome: 'ok', completed: 3, output: null },
      {
        id: 1,
        process: 3,
        input: { f: 'cas', from: 1, to: 2 },
        invoked: 2,
        outcome: 'ok',
        completed: 4,
        output: false,
      },
      { id: 2, process: 5, input: { f: 'write', value: 7 }, invoked: 5, outcome: 'info', completed: 6 },
      { id: 3, process: 6, input: { f: 'read' }, invoked: 7, outcome: 'fail', completed: 8 },
    ])
  })
  it('reads EDN maps, records and vectors, and skips nemesis events', () => {
    const lines = [
      '[{:process :nemesis, :type :info, :f :start, :value nil}',
      '{:process 0, :type :invoke, :f :append, :key "x", :value "a b", :time 12}',
      '#jepsen.history.Op{:index 1, :process 0, :type :ok, :f :append, :key "x", :value "a b"}',
      '{:process 0, :type :invoke, :f :get, :key "x", :value nil}',
      '{:process 0, :type :ok, :f :get, :key "x", :value "a b"}]',
    ]
    expect(readHistory(lines)).toEqual([
      {
        id: 0,
        process: 0,
        input: { f: 'append', key: 'x', value: 'a b' },
        invoked: 2,
        outcome: 'ok',
        completed: 3,
      },
      {
        id: 1,
        process: 0,
        input: { f: 'get', key: 'x' },
        invoked: 4,
        outcome: 'ok',
        completed: 5,
        output: 'a b',
      },
    ])
  })
  it('reads JSON with one object per line', () => {
    const text =
      '{"process":0,"type":"invoke","f":"cas","value":[1,2]}\n{"process":0,"type":"ok","f":"cas","value":[1,2]}\n'
    expect(readHistory(text)).toMatchObject([{ input: { f: 'cas', from: 1, to: 2 }, output: true }])
  })
  it('splits values into key and value with independent: true', () => {
    const lines = [
      '{:process 0, :type :invoke, :f :cas, :value [9 [1 2]]}',
      '{:process 0, :type :ok, :f :cas, :value [9 [1 2]]}',
    ]
    expect(readHistory(lines, { independent: true })[0].input).toEqual({ f: 'cas', key: 9, from: 1, to: 2 })
  })
  it.each([
    ['INFO  jepsen.util - 1\t:begin\t:read\tnil', 'log:1: expected "process :type :f value"'],
    [
      '{:process 0, :type :wrong, :f :read, :value nil}',
      'log:1: type: expected invoke, ok, fail or info, found "wrong"',
    ],
    [
      '{:process 0, :type :invoke, :f :read, :value',
      'log:1: the operation that begins here has no closing }',
    ],
    ['{"process":0,"type":"ok","f":"read"}', 'log:1: process 0 completes read, but has no open operation'],
    [
      '{"process":0,"type":"invoke","f":"cas","value":3}',
      'log:1: cas: expected a value of [from to], found 3',
    ],
    ['{"process":0', 'log:1: the operation that begins here has no closing }'],
    ['{"process":0, "f', 'log:1: expected a closing " before the end of the line'],
    ['0 :invoke :write [1 2', 'log:1: expected a value in EDN, found "[1 2"'],
    ['0\t:invoke\t:write\t1]]', 'log:1: expected a value in EDN'],
    ['0 :invoke [:a :write] 1', 'log:1: f: expected the name of an operation, found ["a","write"]'],
    ['hello', 'log:1: expected a history'],
  ])('throws a HistoryFormatError with the line number for %s', (line, message) => {
    expect(() => readHistory([line], { source: 'log' })).toThrow(HistoryFormatError)
    expect(() => readHistory([line], { source: 'log' })).toThrow(message)
  })
  it('rejects an invocation by a process with a pending operation, naming both lines', () => {
    const line = '{"process":0,"type":"invoke","f":"read"}'
    expect(() => readHistory([line, line], { source: 'x' })).toThrow(
      'x:2: process 0 invokes read, but the operation it invoked on line 1 is open',
    )
  })

  const expected = [
    { process: 0, input: { f: 'write', value: 1 }, outcome: 'ok' },
    { process: 1, input: { f: 'read' }, outcome: 'ok', output: 1 },
    { process: 2, input: { f: 'read' }, outcome: 'fail' },
  ]
  const edn = [
    '{:process 0, :type :invoke, :f :write, :value 1}',
    '{:process 0, :type :ok, :f :write, :value 1}',
    '{:process :nemesis, :type :info, :f :kill, :value {"n1" #{:a ")"}, [9007199254740993] #"\\d+[(]"}}',
    '{:process 1, :type :invoke, :f :read, :value nil, :error #object[java.lang.Object 0x1f "{"]}',
    '#jepsen.history.Op{:process 1, :type :ok, :f :read, :value 1, :time 1797544800000000000}',
    '{:process 2, :type :invoke, :f :read, :value nil}',
    '{:process 2, :type :fail, :f :read, :value nil, :error [:timeout \\{]}',
  ]
  const json = [
    '{"process":0,"type":"invoke","f":"write","value":1}',
    '{"process":0,"type":"ok","f":"write","value":1}',
    '{"process":"nemesis","type":"info","f":"kill","value":"]}"}',
    '{"process":1,"type":"invoke","f":"read","value":null}',
    '{"process":1,"type":"ok","f":"read","value":1,"time":1797544800000000000}',
    '{"process":2,"type":"invoke","f":"read","value":null}',
    '{"process":2,"type":"fail","f":"read","value":null}',
  ]
  const log = [
    '0\t:invoke\t:write\t1',
    '0\t:ok\t:write\t1',
    ':nemesis\t:info\t:start\t"Cut off {:n5 #{:n3}}"',
    '1\t:invoke\t:read\tnil',
    ':nemesis\t:info\t[:storage :kill]\t{:error #error {\n :cause "x"}}',
    '1\t:ok\t:read\t1',
    '2\t:invoke\t:read\tnil',
    '2\t:fail\t:read\tnil\t:timeout',
  ]
  const old = (line: string) => `INFO  jepsen.util - ${line}`
  const onScreen = (line: string) => `INFO [2026-02-26 11:42:48,813] jepsen worker 1 - jepsen.print ${line}`
  const current = (line: string) =>
    `2026-02-26 11:42:48,813{GMT}\tINFO\t[jepsen worker 1] jepsen.print: ${line}`
  it.each([
    ['EDN, one map a line', edn.join('\n')],
    ['EDN as one vector on one line', `[${edn.join(' ')}]`],
    ['EDN as a list with comments', `; run 3\n(${edn.join(' ; [ "\n\n')}\n)\n; done`],
    ['EDN over many lines', `[${edn.join('\n').replaceAll(', ', ',\n ')}]`],
    ['JSON, one object a line', json.join('\n')],
    ['JSON as one array on one line', `[${json.join(',')}]`],
    [
      'JSON, pretty-printed',
      JSON.stringify(
        json.map((line): unknown => JSON.parse(line)),
        null,
        2,
      ),
    ],
    ['history.txt', log.join('\n')],
    [
      'a log until 2016, with other lines',
      ['lein test', old('Cut [off'), ...log.map(old)].join('\nINFO  jepsen.core - Worker 1 done\n'),
    ],
    [
      "Jepsen's screen output",
      log.map(onScreen).join('\nWARN [2026-02-26 11:42:48,813] main - jepsen.util retry\n'),
    ],
    ['screen output with spaces', log.map(onScreen).join('\n').replaceAll('\t', '  ')],
    ['jepsen.log', log.map(current).join('\n  at java.lang.Thread.run\n')],
    [
      'jepsen.log as JSON',
      log.map((message) => JSON.stringify({ message, logger_name: 'jepsen.util' })).join('\n'),
    ],
  ])('reads %s', (_what, text) => {
    expect(readHistory(text)).toMatchObject(expected)
    for (const end of ['\r\n', '\r']) expect(readHistory(text.replaceAll('\n', end))).toMatchObject(expected)
    // Pieces may end anywhere.
    const reader = new HistoryReader()
    for (const character of text) reader.read(character)
    reader.end()
    expect(reader.operations()).toEqual(readHistory(text))
  })

  it('uses line numbers as times, or event numbers if a line has several events', () => {
    const times = (text: string) => readHistory(text).map(({ invoked, completed }) => [invoked, completed])
    expect(times(edn.join('\n'))).toEqual([
      [1, 2],
      [4, 5],
      [6, 7],
    ])
    expect(times(`\n\n${edn.slice(0, 5).join('\n')}${edn.slice(5).join('')}`)).toEqual([
      [1, 2],
      [4, 5],
      [6, 7],
    ])
  })

  it.each([
    ['EDN', '{:process 0, :type :invoke, :f :write, :value X}'],
    ['JSON', '{"process":0,"type":"invoke","f":"write","value":X}'],
  ])('reads integers beyond 2^53 in %s as bigints', (_format, line) => {
    const value = (number: string) =>
      (readHistory(line.replace('X', number))[0].input as { value: unknown }).value
    expect(value('9007199254740993')).toBe(9007199254740993n)
    expect(value('-9007199254740993')).toBe(-9007199254740993n)
    expect(value('[1, 9007199254740992]')).toEqual([1, 9007199254740992n])
    expect(value('"9007199254740993"')).toBe('9007199254740993')
    expect(value('9007199254740991')).toBe(9007199254740991)
  })

  it.each([
    ['kv', ':read :write', 'get put'],
    ['register', ':r :w', 'read write'],
    ['register', ':get :put', 'read write'],
    ['cas-register', ':read :compareAndSet', 'read cas'],
    ['unordered-queue', ':poll :offer', 'dequeue enqueue'],
    ['stack', ':pop :shove', 'pop shove'],
  ])('translates operation names of other tools for the model %s: %s', (model, found, own) => {
    const lines = found.split(' ').map((f, i) => `{:process ${i}, :type :invoke, :f ${f}, :value [1 2]}`)
    const names = (history: readonly Operation[]) =>
      history.map(({ input }) => (input as { f: string }).f).join(' ')
    expect(names(readHistory(lines, { model }))).toBe(own)
  })

  it('reads transactions without process, name or invocation, as Elle does', () => {
    const lines = [
      '{:index 0 :type :invoke, :value [[:append 5 8] [:r 3 nil]]}',
      '{:index 1 :type :ok,     :value [[:append 5 8] [:r 3 [1]]]}',
    ]
    const output = [
      ['append', 5, 8],
      ['r', 3, [1]],
    ]
    expect(readHistory(lines)).toMatchObject([{ input: { f: 'txn' }, output, completed: 2 }])
    expect(readHistory(lines.slice(1))).toMatchObject([
      { input: { f: 'txn' }, output, invoked: 0, completed: 1 },
    ])
  })

  it('reads a failed compare-and-set as returning false only in old Jepsen logs whose other failures have reasons', () => {
    const refused = [old('1 :invoke :cas [1 2]'), old('1 :fail :cas [1 2]')]
    const failed = [old('2 :invoke :write 1'), old('2 :fail :write 1')]
    expect(readHistory(refused)).toMatchObject([{ outcome: 'ok', output: false }])
    expect(readHistory([...refused, ...failed])).toMatchObject([{ outcome: 'fail' }, { outcome: 'fail' }])
    expect(readHistory(refused.map((line) => line.replace(' - ', ': ')))).toMatchObject([{ outcome: 'fail' }])
  })

  it.each([
    ['[{:process 0, :type :invoke, :f :read}', 'history:1: the history that begins here has no closing ]'],
    ['[{:process 0, :type :invoke, :f :read}]\n{:process 0}', 'history:2: expected nothing after the end'],
    ['{:process 0, :type :invoke, :f :read)', 'history:1: expected }, found )'],
    [
      '{:type :invoke, :f :read}\n{:type :invoke, :f :read}',
      'history:2: read is invoked while the operation of line 1 is open; expected the field process',
    ],
    [
      '0 :invoke :read nil\n0 :ok :read 3\nread nil',
      'history:3: expected "process :type :f value", found "read nil"',
    ],
  ])('rejects the malformed history %s', (text, message) => {
    expect(() => readHistory(text)).toThrow(message)
  })
})

it("readHistory orders Jepsen's screen output by its times", () => {
  const line = (second: number, event: string) =>
    `INFO [2026-02-26 11:42:0${second},000] jepsen worker 1 - jepsen.util ${event}`
  const lines = [
    line(3, '1 :invoke :read nil'),
    line(4, '1 :ok :read 1'),
    line(1, '0 :invoke :write 1'),
    line(2, '0 :ok :write 1'),
  ]
  expect(readHistory(lines).map(({ process }) => process)).toEqual([0, 1])
})

it('HistoryReader revises the detection of independent keys as more lines arrive', () => {
  const reader = new HistoryReader({ independent: 'auto' })
  const inputs = ['0 :invoke :write [1 2]', '1 :invoke :read [1 nil]', '2 :invoke :read nil'].map((line) => {
    reader.line(line)
    return reader.operations()[0].input as unknown
  })
  const plain = { f: 'write', value: [1, 2] }
  expect(inputs).toEqual([plain, { f: 'write', key: 1, value: 2 }, plain])
})

describe('the values that readHistory returns', () => {
  const readValue = (line: string): unknown => (readHistory(line)[0].input as { value: unknown }).value
  const readEdn = (value: string, rest = '') =>
    readValue(`{:value ${value} :process 0 :type :invoke :f :write${rest}}`)

  it.each<[string, unknown]>([
    ['#:user{:id 1}', { 'user/id': 1 }],
    ['{1 :a "1" :b}', new Map<unknown, string>([[1, 'a'], ['1', 'b']])],
    ['{#{2 1} 1, #{3} 2, {:b 1 :a 2} 3}', { '#{1,2}': 1, '#{3}': 2, '{"a":2,"b":1}': 3 }],
    [String.raw`[#"\d\"" #'a/b #<Atom@1f: 1> ##Inf #_ 2]`, [String.raw`#"\d\""`, "#'a/b", '#<Atom@1f: 1>', '##Inf']],
  ])('has the right one for %s', (text, value) => expect(readEdn(text)).toEqual(value)) // prettier-ignore

  const NAMES = [
    'tag',
    'val',
    'key',
    'sym',
    'set',
    'list',
    'map',
    'char',
    'isLosslessNumber',
    'value',
    '__proto__',
  ]
  const SCALARS = [null, true, 7, -1.5, 't', '#a', 'a\\"b', '1234567890123456789', 9007199254740993n]

  /** Returns a value, and its text in EDN and in JSON. */
  function generate(random: Random, depth: number): [value: unknown, edn: string, json: string] {
    const kind = depth === 0 ? 0 : random.below(5)
    if (kind === 0) {
      const value = random.pick(SCALARS)
      const text = typeof value === 'string' ? JSON.stringify(value) : String(value)
      return [value, value === null ? 'nil' : text, text]
    }
    const parts = Array.from({ length: 1 + random.below(3) }, () => generate(random, depth - 1))
    if (kind === 1) return [parts[0][0], `#my.Tag ${parts[0][1]}`, parts[0][2]]
    const join = (column: 1 | 2, label = (_: number) => '') =>
      parts.map((part, i) => label(i) + part[column]).join(', ')
    if (kind === 2) return [parts.map(([value]) => value), `[${join(1)}]`, `[${join(2)}]`]
    const names = [...NAMES, ...NAMES].slice(random.chance(0.4) ? 0 : random.below(NAMES.length))
    const value = Object.fromEntries(parts.map(([field], i) => [names[i], field]))
    return [value, `{${join(1, (i) => `:${names[i]} `)}}`, `{${join(2, (i) => `"${names[i]}":`)}}`]
  }

  it('are the generated ones, whatever else their line has', () => {
    for (let seed = 0; seed < 200; seed++) {
      const [value, edn, json] = generate(new Random(seed), 3)
      const found = [
        ...['', ' :time 1767225600000000001', String.raw` :error [\a #"\d" #b 1]`].map((rest) =>
          readEdn(edn, rest),
        ),
        ...['', ',"time":1767225600000000001'].map((rest) =>
          readValue(`{"process":0,"type":"invoke","f":"write","value":${json}${rest}}`),
        ),
        readValue(`0\t:invoke\t:write\t${edn}`),
      ]
      expect(found.map(structureKey), edn).toEqual(found.map(() => structureKey(value)))
    }
  })
})

describe('typed intervals', () => {
  it('have a key, a value and a response, in words or JSON', () => {
    const history = readHistory(`
      // A comment.
      A 0-1 write(x, "a -> b")
      A: 1-2.5 read x → nil
      B 3-4 cas x 1 2 -> false
      B 5-6 read -> [a, 1]
      C 7- enqueue tea`)
    expect(history.map(({ process, input, outcome, output }) => [process, input, outcome, output])).toEqual([
      ['A', { f: 'write', key: 'x', value: 'a -> b' }, 'ok', undefined],
      ['A', { f: 'read', key: 'x' }, 'ok', null],
      ['B', { f: 'cas', key: 'x', from: 1, to: 2 }, 'ok', false],
      ['B', { f: 'read' }, 'ok', ['a', 1]],
      ['C', { f: 'enqueue', value: 'tea' }, undefined, undefined],
    ])
  })

  it.each([
    [['A 0-2 write 1', 'B 3-4 read -> null'], 'violation'],
    [['B 3-4 read -> 1', 'A 0-2 write 1'], 'ok'],
    [['A 0-2 write 1', 'B 2-4 read -> null'], 'ok'],
    [['A 0-2 write 1', 'A 2-4 read -> null'], 'violation'],
    [['A 0-1 write(1).', 'B 2-3 read() -> 1;', 'B 4-5 read -> 1.'], 'ok'],
    [['A 0-1 write x = 1;', 'B 2-3 read(x) -> nil.'], 'violation'],
    [['A 0-1 write(x, 1)', 'B 2-3 read(y) -> nil', 'B 4- read(x)'], 'ok'],
    [['A 0- write 1', 'B 1-2 read -> null', 'B 3-4 read -> 1'], 'ok'],
  ])('%j are ordered by their times, and within each process: %s', (lines, verdict) => {
    expect(checkLinearizability(readHistory(lines), register()).verdict).toBe(verdict)
  })

  it.each([
    ['B read -> 1', 'expected an operation such as "A 1-4 read x -> 3"'],
    ['B 1-2 read ->', 'expected an operation such as'],
    ['B 1-2 read(2)', 'read has ended, so it needs its response after an arrow'],
    ['B 1-2 dequeue 2', 'needs its response'],
    ['B 1-2 extract(2)', 'needs its response'],
    ['B 1-2 read', 'needs its response'],
    ['B 1-2 read = 1', 'expected an operation such as'],
    ['B 1-2 write(1) = ok', 'expected an operation such as'],
    ['B 1-2 write(1) ok', 'expected an operation such as'],
    ['B 1-2 cas 1 2 = true', 'expected an operation such as'],
    ['B 1-2 write [[1], 2]', 'expected an operation such as'],
    ['B 1-2 write 1; 2', 'expected an operation such as'],
    ['B 1-2 read -> 1 // stale', 'expected one response'],
    ['B 1-2 read -> {1, 2}', 'expected one response'],
    ['B 2-1 read -> 1', 'ends at 1, before it begins at 2'],
    ['B 2- read -> 1', 'needs an end'],
    ['B 1-2 write x 1 2', 'write: expected at most a key and 1 more'],
    ['A 1-3 read -> 1', 'A begins at 1, before its previous operation has ended'],
  ])('reject %j with its line', (line, message) => {
    const read = () => readHistory(['A 0-2 write 1', line])
    expect(read).toThrow(message)
    expect(read).toThrow('history:2')
  })
})

it.each(['x 1 y'.repeat(20), `${'a '.repeat(20)}#text 0 ; {[`, `${'b'.repeat(30)}\n"c" \\`])(
  'reads the long text %j from EDN and JSON, as a value and as a key',
  (text) => {
    const quoted = JSON.stringify(text)
    const edn = `{:process 0, :type :invoke, :f :write, :value {${quoted} [${quoted} "" ${quoted}]}}`
    const value = { [text]: [text, '', text] }
    const json = JSON.stringify({ process: 0, type: 'invoke', f: 'write', value })
    for (const line of [edn, json]) expect(readHistory(line)[0].input).toEqual({ f: 'write', value })
  },
)
