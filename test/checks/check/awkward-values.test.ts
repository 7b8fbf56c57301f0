import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { callers, run, scenario, services } from 'seedbed'
import { findFirstDifference } from '../../../src/checks/check/first-difference.js'
import {
  appendLog,
  casRegister,
  type Check,
  checkCausalConsistency,
  checkConvergence,
  checkCounterBounds,
  checkLinearizability,
  checkListAppend,
  checkLogOffsets,
  checkRwRegister,
  checkSequentialConsistency,
  checkSessionGuarantees,
  checkSetFull,
  checkStaleReads,
  checkTotalQueue,
  checkUniqueIds,
  checkLongFork,
  counter,
  counterBounds,
  kv,
  linearizable,
  multiRegister,
  mutex,
  verifyResult,
  verifyTransactions,
  type Model,
  noStaleRead,
  queue,
  register,
  rwRegister,
  sameValue,
  set,
  setFull,
  structureKey,
  type Violation,
} from '../../../src/checks/check/index.js'
import { copyData, findDifference, serializeData } from '../../../src/checks/check/members/replica-data.js'
import { ExactStateKeys } from '../../../src/checks/check/own-model/exact-key.js'
import { formatHistoryValue, toMapKey, valueKey } from '../../../src/checks/check/values.js'
import { formatEventValue } from '../../../src/checks/history/import/history-event.js'
import { historyLines, readHistory, type Operation } from '../../../src/checks/history/index.js'
import { formatValue } from '../../../src/engine/input/index.js'
import { isSameData } from '../../../src/engine/input/same-data.js'
import { showValue } from '../../../src/engine/input/show-value.js'
import { listFormerMessages, quoteViolation } from '../../../src/stored/accepted/former-ids.js'
import { diffStates, prettyPrint } from '../../../src/tools/report/html/whole-values.js'
import { ValueShortener } from '../../../src/tools/report/text/shorten.js'
import { abbreviate, formatPlain } from '../../../src/tools/report/values.js'

const foreign = (code: string): unknown => runInNewContext(`(${code})`)

class Money {
  readonly #cents: number
  constructor(cents: number) {
    this.#cents = cents
  }
  get cents(): number {
    return this.#cents
  }
}
class Price extends Money {
  currency = 'EUR'
}
const secrets = new WeakMap<object, number>()
class Secret {
  constructor(value: number) {
    secrets.set(this, value)
  }
  get value(): number | undefined {
    return secrets.get(this)
  }
}
class Name {
  readonly #text: string
  constructor(text: string) {
    this.#text = text
  }
  toString(): string {
    return this.#text
  }
}
class Password extends Name {
  override toString(): string {
    return '***'
  }
}
class Point {
  constructor(readonly x: number) {
    this.#validate()
  }
  #validate(): void {
    if (this.x < 0) throw new RangeError('negative')
  }
  getTime(): number {
    return 0
  }
}

/** Each row creates a value that differs from those of all other rows. Its text follows, and then other forms of the same value. */
const VALUES: [create: () => unknown, text: string, ...equal: unknown[]][] = [
  [() => null, 'null'],
  [() => NaN, 'NaN'],
  [() => -Infinity, '-Infinity'],
  [() => 0, '0', -0],
  [() => 1, '1'],
  [() => 1n, '1n'],
  [() => [null], '[null]'],
  [() => [undefined], '[undefined]', Array.from({ length: 1 }), Object.assign([], { length: 1 })],
  [() => [], '[]', foreign('[]')],
  [() => ({}), '{}', { a: undefined }, Object.create(null), new (class {})()],
  [() => ({ a: null }), '{"a":null}'],
  [() => ({ a: NaN }), '{"a":NaN}', foreign('{ a: NaN }')],
  [() => ({ a: 1n }), '{"a":1n}'],
  [() => new Point(1), '{"x":1}', { x: 1 }],
  [() => new Name('Ada'), 'Name "Ada"'],
  [() => new Name('Bo'), 'Name "Bo"'],
  [() => new Point(2), '{"x":2}'],
  [() => new Map([['k', 1]]), 'Map [["k",1]]', foreign('new Map([["k", 1]])')],
  [() => new Map([['k', 2]]), 'Map [["k",2]]'],
  [
    () => ({ a: new Set([1, 2]) }),
    '{"a":Set [1,2]}',
    { a: new Set([2, 1]) },
    foreign('{ a: new Set([1, 2]) }'),
  ],
  [() => ({ a: new Set([1, 3]) }), '{"a":Set [1,3]}'],
  [() => new Date(0), 'Date "1970-01-01T00:00:00.000Z"', foreign('new Date(0)')],
  [() => new Date(1), 'Date "1970-01-01T00:00:00.001Z"'],
  [() => /a/, 'RegExp "/a/"', foreign('/a/')],
  [() => /a/i, 'RegExp "/a/i"'],
  [() => new URL('x:a'), 'URL "x:a"'],
  [() => new URL('x:b'), 'URL "x:b"'],
  [() => new URLSearchParams('a=1'), 'URLSearchParams "a=1"'],
  [() => Object(7), 'Number 7', foreign('Object(7)')],
  [() => Object(7n), 'BigInt 7n'],
  [() => Uint8Array.of(5), 'Uint8Array [5]', Buffer.of(5), foreign('Uint8Array.of(5)')],
  [() => Uint8Array.of(6), 'Uint8Array [6]'],
  [() => ({ 0: 5 }), '{"0":5}'],
  [() => Uint8Array.of(8).buffer, 'ArrayBuffer [8]', new DataView(Uint8Array.of(0, 8).buffer, 1)],
  [() => new DataView(Uint8Array.of(9).buffer), 'DataView [9]'],
  [() => new Error('a'), 'Error {"name":"Error","message":"a"}', foreign('new Error("a")')],
  [() => new Error('a', { cause: 1 }), 'Error {"name":"Error","message":"a","cause":1}'],
  [() => Object.assign(new Error('a'), { code: 1 }), 'Error {"name":"Error","message":"a","code":1}'],
  [() => Object.assign(new Error('b'), { code: 1 }), 'Error {"name":"Error","message":"b","code":1}'],
  [() => new DOMException('c'), 'DOMException {"name":"Error","message":"c"}'],
]

/** Each row creates values whose contents no comparer can read. */
const HIDDEN: [text: string, create: (contents: number) => unknown][] = [
  ['Money {…}', (n) => new Money(n)],
  ['Price {"currency":"EUR",…}', (n) => new Price(n)],
  ['Password {…}', (n) => new Password(String(n))],
  ['Secret {…}', (n) => new Secret(n)],
  ['WeakMap {…}', (n) => new WeakMap([[secrets, n]])],
  ['WeakSet {…}', () => foreign('new WeakSet()')],
  ['WeakRef {…}', (n) => new WeakRef({ n })],
  ['Headers {…}', (n) => new Headers({ n: String(n) })],
  ['Map [[1,[Money {…}]]]', (n) => new Map([[1, [new Money(n)]]])],
]

const inSequence = (...calls: [input: object, output?: unknown, outcome?: 'fail'][]): Operation[] =>
  calls.map(([input, output, outcome], id) => ({
    id,
    process: 'c1',
    input,
    output,
    outcome: outcome ?? 'ok',
    invoked: 2 * id,
    completed: 2 * id + 1,
  }))
const writeAndRead = (value: unknown, read: unknown): Operation[] =>
  inSequence([{ f: 'write', value }], [{ f: 'read' }, read])
const passes = (history: Operation[], model: Model): boolean =>
  checkLinearizability(history, model).verdict === 'ok'

/** The comparers of checks. Collections get wrapped values, because `null` means that they are empty. */
const COMPARERS: Record<string, (a: unknown, b: unknown) => boolean> = {
  sameValue,
  valueKey: (a, b) => valueKey(a) === valueKey(b),
  toMapKey: (a, b) => new Set([toMapKey(a), toMapKey(b)]).size === 1,
  sameState: (a, b) => serializeData(a) === serializeData(b),
  register: (a, b) => passes(writeAndRead(a, b), register({ initial: 'none' })),
  cas: (a, b) =>
    passes(inSequence([{ f: 'write', value: a }], [{ f: 'cas', from: b, to: 1 }, true]), casRegister()),
  queue: (a, b) => passes(inSequence([{ f: 'enqueue', value: [a] }], [{ f: 'dequeue' }, [b]]), queue()),
  set: (a, b) => passes(inSequence([{ f: 'add', value: a }], [{ f: 'read' }, [b]]), set()),
  log: (a, b) => passes(inSequence([{ f: 'append', value: a }], [{ f: 'read' }, [b]]), appendLog()),
  sequential: (a, b) =>
    checkSequentialConsistency(writeAndRead(a, b), register({ initial: 'none' })).verdict === 'ok',
  uniqueIds: (a, b) =>
    checkUniqueIds(inSequence([{ f: 'generate' }, [a]], [{ f: 'generate' }, [b]])).verdict === 'violation',
}

const PAIRS = VALUES.flatMap((a, i) => VALUES.slice(0, i).map((b) => [a, b] as const))
const listEqualPairs = (isEqual: (a: unknown, b: unknown) => boolean): string[] =>
  PAIRS.filter(([[a], [b]]) => isEqual(a(), b())).map(([a, b]) => `${b[1]} and ${a[1]}`)

describe.each(Object.entries(COMPARERS))('the comparer %s', (_, isEqual) => {
  it('takes copies and other forms of a value for equal', () => {
    const wrong = VALUES.filter(
      ([create, , ...equal]) => ![create(), ...equal].every((one) => isEqual(create(), one)),
    )
    expect(wrong.map(([, text]) => text)).toEqual([])
  })

  it('tells all values apart', () => expect(listEqualPairs(isEqual)).toEqual([]))

  it('rejects what it cannot compare', () => {
    for (const [text, create] of HIDDEN)
      expect(() => isEqual(create(1), create(2)), text).toThrow('hides its contents')
    const createCycle = (): unknown => ((list: unknown[]) => (list.push(list), list))([])
    expect(() => isEqual(createCycle(), createCycle())).toThrow('it is circular')
    expect(() => isEqual([Promise.resolve(1)], [Promise.resolve(2)])).toThrow('a promise has no structure')
  })

  it('never takes two functions or symbols for equal', () => {
    for (const create of [() => () => 1, () => Symbol('a')]) {
      let result: unknown
      try {
        result = isEqual({ a: create() }, { a: create() })
      } catch (error) {
        result = (error as Error).message
      }
      expect(String(result)).toMatch(/^false$|has no structure/)
    }
  })
})

describe('the other comparers', () => {
  const exact = new ExactStateKeys()
  it.each<[string, (a: unknown, b: unknown) => boolean]>([
    ['isSameData', isSameData],
    ['ExactStateKeys', (a, b) => exact.of(a) === exact.of(b)],
  ])('%s tells all values apart, also hidden ones', (_, isEqual) => {
    expect(listEqualPairs(isEqual)).toEqual([])
    // As the state of a model, an object with private fields equals only itself.
    const copied = VALUES.filter(([, text]) => isEqual === isSameData || !/^(URL|Name)/.test(text))
    expect(copied.filter(([create]) => !isEqual(create(), create()))).toEqual([])
    expect(HIDDEN.filter(([, create]) => isEqual(create(1), create(2)))).toEqual([])
  })

  it('structureKey keeps the keys of plain data, which are part of digests', () => {
    expect(structureKey({ b: [1, NaN, 2n, null, undefined, true], a: Uint8Array.of(5), c: undefined })).toBe(
      '{s1:a{s1:0n5;}s1:b[n1;nNaN;i2;zut]}',
    )
    expect(listEqualPairs((a, b) => structureKey(a) === structureKey(b))).toEqual([
      'Uint8Array [5] and {"0":5}',
    ])
  })

  it('a diff ends at parts that differ, and copies keep the difference', () => {
    for (const [[one], [other]] of PAIRS) {
      const { path, a, b } = findFirstDifference({ part: one() }, { part: other() })
      expect([path[0].key, sameValue(a, b)]).toEqual(['part', false])
    }
    expect(
      listEqualPairs((a, b) => new Set(findDifference('data', copyData(a), copyData(b)).slice(1)).size === 1),
    ).toEqual([])
  })
})

describe('objects with hidden contents', () => {
  const [one, two] = [new Money(1), new Money(2)]
  const writes: [object][] = [[{ f: 'write', value: one }], [{ f: 'write', value: two }]]

  it('pass if each read returns the very object that was written', () => {
    for (const [, create] of HIDDEN)
      expect(((value) => passes(writeAndRead(value, value), register()))(create(1))).toBe(true)
    expect(passes(inSequence(...writes, [{ f: 'read' }, two]), register())).toBe(true)
  })

  it('give an error, and no verdict, where two of them may be equal', () => {
    expect(() => passes(inSequence(...writes, [{ f: 'read' }, one]), register())).toThrow('Money hides')
    expect(() => passes(writeAndRead(one, new Money(1)), register())).toThrow('Money hides')
    const refused = inSequence(writes[0], [{ f: 'cas', from: new Money(1), to: 1 }, false])
    expect(() => passes(refused, casRegister())).toThrow('Money hides')
  })

  it('differ from a value whose visible parts differ', () => {
    expect([sameValue(one, 1), sameValue(one, new Price(1))]).toEqual([false, false])
  })

  it("are judged by a user's model that can read them, in inputs, outputs and states", () => {
    const model: Model<Money, { value?: Money }, Money> = {
      name: 'money',
      init: () => new Money(0),
      step: (state, { value }, output) =>
        value
          ? new Money(value.cents)
          : output === undefined || output.cents === state.cents
            ? state
            : undefined,
    }
    const verdicts = [0, 1, 2].map((cents) =>
      passes(inSequence(...writes, [{ f: 'read' }, new Money(cents)]), model),
    )
    expect(verdicts).toEqual([false, false, true])
  })
})

describe('values with public fields beside hidden contents', () => {
  class Cached {
    #text: string | undefined
    constructor(readonly cents: number) {}
    toString(): string {
      return (this.#text ??= `${this.cents} cents`)
    }
  }
  const [five, six] = [new Cached(5), new Cached(6)]
  const linear = (history: Operation[], model: Model) => {
    const result = checkLinearizability(history, model)
    expect(result.counterexample?.description !== undefined).toBe(result.verdict === 'violation')
    return result
  }
  const addAndRead = (a: unknown, b: unknown) => inSequence([{ f: 'add', value: a }], [{ f: 'read' }, [b]])
  const queued = (a: unknown, b: unknown): any =>
    inSequence([{ f: 'enqueue', value: a }], [{ f: 'dequeue' }, b])
  const transactions = (...steps: unknown[][]): any =>
    inSequence(...steps.map((step): [object, unknown] => [{ f: 'txn', value: [step] }, [step]]))

  // Each writes a, and then reads b.
  describe.each<[string, (a: unknown, b: unknown) => { verdict: string }]>([
    ['register', (a, b) => linear(writeAndRead(a, b), register())],
    ['a copy of register', (a, b) => linear(writeAndRead(a, b), { ...register() })],
    [
      'cas',
      (a, b) =>
        linear(inSequence([{ f: 'write', value: a }], [{ f: 'cas', from: b, to: 1 }, true]), casRegister()),
    ],
    ['set', (a, b) => linear(addAndRead(a, b), set())],
    ['queue', (a, b) => linear(queued(a, b), queue())],
    ['log', (a, b) => linear(inSequence([{ f: 'append', value: a }], [{ f: 'read' }, [b]]), appendLog())],
    ['sequential', (a, b) => checkSequentialConsistency(writeAndRead(a, b), register())],
    ['causal', (a, b) => checkCausalConsistency(writeAndRead(a, b), register())],
    ['sessions', (a, b) => checkSessionGuarantees(writeAndRead(a, b), register())],
    [
      'convergence',
      (a, b) =>
        checkConvergence(
          inSequence([{ f: 'write', value: a }], [{ f: 'read' }, a], [{ f: 'read' }, b]),
          register(),
        ),
    ],
    [
      'stale reads',
      (a, b) =>
        checkStaleReads(
          inSequence([{ f: 'write', value: b }], [{ f: 'write', value: a }], [{ f: 'read' }, b]),
        ),
    ],
    ['set-full', (a, b) => checkSetFull(addAndRead(a, b) as never)],
    ['total-queue', (a, b) => checkTotalQueue(queued(a, b))],
    [
      'log-offsets',
      (a, b) =>
        checkLogOffsets(
          inSequence([{ f: 'send', key: 'k', value: a }, 0], [{ f: 'poll', key: 'k' }, [[0, b]]]) as never,
        ),
    ],
    ['list-append', (a, b) => checkListAppend(transactions(['append', 'k', a], ['r', 'k', [b]]))],
    ['rw-register', (a, b) => checkRwRegister(transactions(['w', 'k', a], ['r', 'k', b]))],
  ])('%s', (_, check) => {
    it('gives a verdict if public fields differ', () => {
      expect(check(five, five).verdict).toBe('ok')
      expect(check(five, six).verdict).toBe('violation')
      expect(check([five, 1], [new Cached(5), 2]).verdict).toBe('violation')
    })

    it('gives none if only hidden contents could differ', () => {
      for (const other of [new Cached(5), { cents: 5 }])
        expect(() => check(five, other)).toThrow('Cached hides')
    })
  })

  it('are unique ids if public fields differ', () => {
    const check = (...ids: unknown[]) =>
      checkUniqueIds(inSequence(...ids.map((id): [object, unknown] => [{ f: 'next' }, id]))).verdict
    expect([check(five, six), check(five, six, five)]).toEqual(['ok', 'violation'])
    expect(() => check(five, six, { cents: 5 })).toThrow('Cached hides')
  })

  it('violate a register whether or not two written values are equal', () => {
    const history = inSequence(
      [{ f: 'write', value: five }],
      [{ f: 'write', value: new Cached(5) }],
      [{ f: 'read' }, six],
    )
    expect(linear(history, register()).verdict).toBe('violation')
  })

  it('differ for sameValue if a later part does', () => {
    expect(sameValue({ price: five, id: 1 }, { price: new Cached(5), id: 2 })).toBe(false)
  })
})

describe('the formatters', () => {
  it.each([showValue, formatHistoryValue, formatEventValue])(
    '%o shows each value with its type',
    (format) => {
      expect(VALUES.map(([create]) => format(create()))).toEqual(VALUES.map(([, text]) => text))
      expect(HIDDEN.map(([, create]) => format(create(1)))).toEqual(HIDDEN.map(([text]) => text))
      const cycle = new Map<number, unknown>()
      expect([cycle.set(1, cycle), [Symbol('a'), () => 1]].map((value) => format(value))).toEqual([
        'an object that holds itself',
        '[Symbol(a),a function]',
      ])
    },
  )

  it.each<[string, (value: unknown) => string]>([
    ['abbreviate', (value) => abbreviate(value)],
    ['formatPlain', (value) => formatPlain(value)],
    ['prettyPrint', prettyPrint],
    ['ValueShortener', (value) => new ValueShortener([value]).show(value, 200, 0)],
    ['diffStates', (value) => diffStates({}, { value }).join()],
  ])('%s of reports shows different values differently, but only counts bytes', (_, format) => {
    expect(listEqualPairs((a, b) => format(a) === format(b) && format(a).search(/1 bytes$/) === -1)).toEqual(
      [],
    )
    for (const [text, create] of HIDDEN) expect(format(create(1)), text).toContain('…}')
  })

  it('formatValue keeps its text, which is part of digests and ids', () => {
    expect(formatValue([NaN, 1n, new Map([[1, 2]]), Uint8Array.of(1)])).toBe('[null,"1",{},"1 bytes"]')
  })
})

// The expected texts are the messages of version 1.4.0.
describe('a violation shows an awkward value, and keeps its id', () => {
  const judge = (check: Check, history: Operation[]): Violation =>
    check.monitor({} as never).end!({ history } as never) as unknown as Violation
  const overwritten = (read: unknown): Operation[] =>
    inSequence(
      [{ f: 'write', value: 'tea' }, undefined, 'fail'],
      [{ f: 'write', value: null }],
      [{ f: 'write', value: 1 }],
      [{ f: 'read' }, read],
    )

  it.each<[string, Check, Operation[], string]>([
    [
      'read NaN, a value',
      linearizable(register()),
      writeAndRead(null, NaN),
      'the history is not linearizable: no valid order exists for this operation: at the beginning, c1: read → null cannot happen',
    ],
    [
      '[1n] was read',
      linearizable(appendLog()),
      inSequence([{ f: 'append', value: [1n] }, undefined, 'fail'], [{ f: 'read' }, [[1n]]]),
      'the history is not linearizable: ["1"] was read, but was never appended',
    ],
    [
      'read NaN, which',
      noStaleRead(),
      overwritten(NaN),
      'stale: operation 3 read null, which operation 2 (write 1) had overwritten if it was the initial value; no operation had written it',
    ],
    [
      'read "tea", which',
      noStaleRead(),
      overwritten('tea'),
      'stale: operation 3 read "tea", which operation 2 (write 1) had overwritten if it was the initial value; no operation had written it',
    ],
    [
      'read [NaN] in x',
      rwRegister(),
      inSequence([{ f: 'txn', value: [['r', 'x', null]] }, [['r', 'x', [NaN]]]]),
      'a transaction read a value that was never written: garbage-read: T0 read [null] in x, which was never written',
    ],
  ])('%s', (shown, check, history, released) => {
    const violation = judge(check, history)
    expect(violation.message).toContain(shown)
    expect(listFormerMessages(violation)[0]).toBe(released)
    expect(listFormerMessages(quoteViolation('earlier, ', violation))[0]).toBe(`earlier, ${released}`)
  })

  it('an error of a check keeps its text, which is its id', () => {
    expect(() => judge(setFull(), inSequence([{ f: 'read' }, NaN]))).toThrow(
      'operation 0 read null; expected a list',
    )
  })
})

describe('keys', () => {
  type Call = readonly [input: unknown, output?: unknown]
  const toHistory = (calls: readonly Call[]): Operation[] =>
    calls.map(([input, output], id) => ({
      id,
      process: 0,
      input,
      output,
      outcome: 'ok',
      invoked: 2 * id,
      completed: 2 * id + 1,
    }))
  const txn = (...steps: unknown[][]): Call => [{ f: 'txn', value: steps }, steps]
  const lostPut = (a: unknown, b: unknown) =>
    toHistory([[{ f: 'put', key: a, value: 1 }], [{ f: 'get', key: b }, null]])

  /** Each function returns `violation` if the keys are equal, and `ok` if they differ. */
  const CHECKERS: Record<string, (a: unknown, b: unknown) => string> = {
    linearizability(a, b) {
      const history = lostPut(a, b)
      const result = checkLinearizability(history, kv())
      return verifyResult(history, kv(), result) ?? result.verdict
    },
    sequential: (a, b) => checkSequentialConsistency(lostPut(a, b), kv()).verdict,
    causal: (a, b) => checkCausalConsistency(lostPut(a, b), kv()).verdict,
    sessions: (a, b) => checkSessionGuarantees(lostPut(a, b), kv()).verdict,
    staleReads: (a, b) => checkStaleReads(lostPut(a, b)).verdict,
    convergence: (a, b) => checkConvergence(toHistory([[{ f: 'get', key: a }, 1], [{ f: 'get', key: b }, 2]]), kv()).verdict,
    multiRegister: (a, b) => checkLinearizability(toHistory([txn(['w', a, 1]), txn(['r', b, null])]), multiRegister()).verdict,
    mutex: (a, b) => checkLinearizability(toHistory([[{ f: 'acquire', owner: a }], [{ f: 'release', owner: b }, false]]), mutex()).verdict,
    rwRegister(a, b) {
      const history = toHistory([txn(['w', a, 1]), txn(['r', b, null])])
      const result = checkRwRegister(history, { level: 'strict-serializable' })
      return verifyTransactions(history, 'rw-register', result) ?? result.verdict
    },
    longFork: (a, b) => checkLongFork(toHistory([txn(['r', a, 1], ['r', 'y', null]), txn(['r', b, null], ['r', 'y', 1])])).verdict,
    logOffsets: (a, b) => checkLogOffsets(toHistory([[{ f: 'send', key: a, value: 1 }, 0], [{ f: 'poll', key: b }, [[0, 2]]]])).verdict,
  } // prettier-ignore

  const KEYS: (() => unknown)[] = [
    () => 1, () => '1', () => 1n, () => 0, () => null, () => ['a', 1], () => 'a,1', () => '["a",1]',
    () => ({ a: 1 }), () => ({ a: 2 }), () => new Set([1]), () => new Date(1), () => new Date(2),
  ] // prettier-ignore

  it.each(Object.entries(CHECKERS))('are compared by value: %s', (name, check) => {
    // Reads of different keys leave nothing to compare.
    const apart = name === 'convergence' ? 'unknown' : 'ok'
    expect(check({ a: 1, b: 2 }, { b: 2, a: 1 })).toBe('violation')
    for (const [i, a] of KEYS.entries())
      expect(KEYS.slice(i, i + 3).map((b) => check(a(), b()))).toEqual(
        ['violation', apart, apart].slice(0, KEYS.length - i),
      )
  })

  /** A write of 1 with the key `a`, and reads that see it only with the same key. */
  const withKeys = (f: string, initial: unknown, ...keys: string[]) =>
    toHistory([
      [{ f, key: 'a', value: 1 }],
      ...keys.map((key) => [{ f: 'read', key }, key === 'a' ? 1 : initial] as never),
    ])

  it.each([checkLinearizability, checkSequentialConsistency, checkCausalConsistency, checkSessionGuarantees])(
    'decide nothing unless the model says that they name objects: $name',
    (check: (history: Operation[], model: Model) => { verdict: string }) => {
      const byKey: Model = { ...register(), partition: (input) => input.key }
      const retry: Call = [{ f: 'write', key: 'a', value: 1 }]
      const shared = toHistory([retry, [{ f: 'read', key: 'b' }, 1]])
      const retried = toHistory([retry, [{ f: 'read', key: 'b' }, null]]).flatMap((one) =>
        one.id === 0 ? [{ ...one, id: 2, process: 1, outcome: 'info' as const }, one] : one,
      )
      const histories = [withKeys('write', null, 'b'), withKeys('write', null, 'b', 'a'), shared]
      for (const history of [...histories, ...(check === checkLinearizability ? [retried] : [])])
        expect(check(history, register())).toMatchObject({
          verdict: 'unknown',
          undecided: expect.stringMatching(/request id.*partition: \(input\) => input\.key/),
        })
      expect(histories.map((history) => check(history, byKey).verdict)).toEqual(['ok', 'ok', 'violation'])
      expect(check(withKeys('write', 2, 'b'), register()).verdict).toBe('violation')
    },
  )

  it('name objects in a file with independent keys', () => {
    const lines = [...historyLines(withKeys('write', null, 'b', 'a'), 'json')]
    const verdicts = [false, true].map(
      (independent) => checkLinearizability(readHistory(lines, { independent }), register()).verdict,
    )
    expect(verdicts).toEqual(['unknown', 'ok'])
  })

  it('give no ok without a model if they may be request ids', () => {
    const lost = withKeys('add', 0, 'b')
    expect(checkCounterBounds(lost as never).verdict).toBe('unknown')
    expect(
      checkCounterBounds([{ ...lost[0], id: 2, process: 1, outcome: 'info' }, ...lost] as never).verdict,
    ).toBe('unknown')
    expect(checkCounterBounds(withKeys('add', 0, 'b', 'a') as never).verdict).toBe('ok')
  })

  it.each([counterBounds({ initial: 0 }), linearizable(counter())])(
    'fail no correct counter with $name if they are request ids',
    async (check) => {
      const runWith = (keyOf: (n: number) => string, step: number) => {
        let total = 0
        return run(
          scenario({
            name: 'keyed',
            servers: services({
              total: () => ({ serve: ({ f }: any) => (f === 'add' ? void (total += step) : total) }),
            }),
            clients: callers('total', {
              count: 1,
              requests: 4,
              request: ({ n }) =>
                n % 2 ? { f: 'read', key: keyOf(n) } : { f: 'add', value: 1, key: keyOf(n) },
            }),
            duration: 500,
            checks: [check],
          }),
          { seed: 0 },
        )
      }
      expect(await runWith((n) => `r${n}`, 1)).toMatchObject({
        verdict: 'undecided',
        undecided: [expect.stringContaining('such as a request id, rename the field')],
      })
      expect((await runWith((n) => `r${n}`, 2)).verdict).toBe('fail')
      expect((await runWith(() => 'a', 2)).violations[0].message).not.toContain('request id')
    },
  )

  it.each([checkLinearizability, checkSequentialConsistency, checkCausalConsistency, checkConvergence])(
    'are not merged by a model of one object: $name',
    (check: (history: Operation[], model: Model) => { verdict: string }) => {
      const withKeys = (...keys: unknown[]) =>
        toHistory([
          [{ f: 'write', key: keys[0], value: 1 }],
          [{ f: 'read', key: keys[1] }, 1],
          [{ f: 'read', key: keys[2] }, 1],
        ])
      expect(() => check(withKeys([1], undefined, [2]), register())).toThrow(
        'operation 1: expected a field key',
      )
      expect(check(withKeys([1], [1], [1]), register()).verdict).toBe('ok')
      const byKey: Model = { ...register(), partition: (input) => input.key }
      expect(check(withKeys([1], [1], [2]), byKey).verdict).toBe(
        check === checkConvergence ? 'unknown' : 'violation',
      )
    },
  )

  it.each(['linearizability', 'multiRegister', 'mutex'])(
    'with hidden contents are no reason to pass: %s',
    (name) => {
      expect(() => CHECKERS[name](new Money(1), new Money(1))).toThrow('hides its contents')
    },
  )
})

it('typed arrays are equal, and have one key, exactly if they have the same numbers', () => {
  const long = (last: number) => Buffer.concat([Buffer.alloc(20_000, 0x80), Buffer.of(last)])
  const groups = [
    [Uint8Array.of(1, 2), Buffer.of(1, 2), Float64Array.of(1, 2)],
    [Uint8Array.of(1, 2).buffer, new DataView(Uint8Array.of(0, 1, 2).buffer, 1)],
    [Int16Array.of(257, 2), Float32Array.of(257, 2)],
    [BigInt64Array.of(257n, 2n)],
    [Float64Array.of(1.5, 2)],
    [{ 0: 1, 1: 2 }],
    ['\u0001\u0002'],
    [long(0x81), long(0x81)],
    [long(0x82)],
  ]
  const values = groups.flatMap((group, i) => group.map((value) => ({ value, i })))
  for (const one of values)
    for (const other of values) {
      expect(sameValue(one.value, other.value)).toBe(one.i === other.i)
      expect(valueKey(one.value) === valueKey(other.value)).toBe(one.i === other.i)
    }
})
