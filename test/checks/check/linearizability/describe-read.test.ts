import { describe, expect, it } from 'vitest'
import {
  appendLog,
  checkCausalConsistency,
  checkLinearizability,
  checkStaleReads,
  checkTotalQueue,
  counter,
  kv,
  type Model,
  queue,
  set,
} from '../../../../src/checks/check/index.js'
import { type Operation, readHistory } from '../../../../src/checks/history/index.js'
import { Random } from '../random.js'

type Value = string | null
interface Input {
  f: string
  key: string
  value?: Value
  from?: Value
  to?: Value
}
type Access = Operation<Input, unknown>

const inSequence = (...calls: [f: string, value: Value][]): Access[] =>
  calls.map(([f, value], id) => ({
    ...{ id, process: `c${id}`, invoked: 2 * id, completed: 2 * id + 1, outcome: 'ok' },
    ...(f === 'get' ? { input: { f, key: 'k0' }, output: value } : { input: { f, key: 'k0', value } }),
  }))

const describeViolation = (history: Access[], model: Model = kv()): string =>
  checkLinearizability(history, model).counterexample?.description ?? ''

function drawHistory(seed: number): Access[] {
  const random = new Random(seed)
  const drawValue = (): Value => random.pick(['a', 'a', 'a', 'b', 'ab', null, null])
  return Array.from({ length: 5 }, (_, id) => {
    const f = random.pick(['get', 'get', 'get', 'get', 'put', 'put', 'put', 'append', 'delete', 'cas'])
    const input = { f, key: 'k0', value: random.pick(['a', 'b']), from: drawValue(), to: drawValue() }
    const outcome = random.pick(['ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'info', 'fail'] as const)
    const output = f === 'get' ? drawValue() : random.pick([true, false])
    const completed = 2 * id + random.pick([1, 1, 1, 2, 9])
    return { id, process: `c${id}`, input, outcome, output, invoked: 2 * id, completed }
  })
}

/** Returns the value that an operation writes in a state, or undefined if it writes nothing. */
function execute({ input, outcome, output }: Access, state: Value): Value | undefined {
  if (input.f === 'put') return input.value
  if (input.f === 'delete') return null
  if (input.f === 'append') return (state ?? '') + input.value!
  return input.f === 'cas' && (outcome === 'ok' ? output : state === input.from) ? input.to : undefined
}

const isBefore = (a: Access, b: Access): boolean => a.outcome === 'ok' && a.completed! < b.invoked

/** Lists who can write a value before an operation, by executing all subsets of the history in all orders. */
function listWriters(history: Access[], value: unknown, read: Access, state: Value = null): Access[] {
  return history.flatMap((one) => {
    const written = one.outcome === 'fail' || isBefore(read, one) ? undefined : execute(one, state)
    if (written === undefined) return []
    const rest = history.filter((other) => other !== one)
    return [...(written === value ? [one] : []), ...listWriters(rest, value, read, written)]
  })
}

const formatAccess = ({ input, output }: Access): string | undefined =>
  ({
    get: `read of ${JSON.stringify(output)}`,
    put: `write of "${input.value}"`,
    append: `append of "${input.value}"`,
    delete: 'delete',
    cas: output === true ? `compare-and-set to ${JSON.stringify(input.to)}` : undefined,
  })[input.f]

describe('the description of a history that is not linearizable', () => {
  const missed = inSequence(['put', 'a'], ['get', null])

  it('states the read and the write that it missed', () => {
    expect(describeViolation(missed)).toBe(`c1 read null from k0 after c0's write of "a" had completed`)
  })

  it('names a stale read if a later read shows that the write was not lost', () => {
    expect(describeViolation(inSequence(['put', 'a'], ['get', null], ['get', 'a']))).toContain(
      '(a stale read)',
    )
  })

  it('uses generic wording for a custom model, even if its operations are named get and put', () => {
    const model = kv()
    const own: typeof model = { ...model, step: (...call) => model.step(...call) }
    expect(describeViolation(missed, own)).toBe(
      `c1's get k0 → null is impossible after c0's put k0 = "a"; no other order of the 2 operations is valid`,
    )
  })

  it('makes only claims that hold in the whole history, for random histories', () => {
    const claims = new Set<string>()
    for (let seed = 0; seed < 4000; seed++) {
      const history = drawHistory(seed)
      const text = describeViolation(history)
      const [, reader, value, other, access] =
        /^c(\d) read (\S+) from k0(?: after c(\d)'s (.*) had completed)?/.exec(text) ?? []
      if (reader === undefined) continue
      const [read, newer, context] = [history[Number(reader)], history[Number(other)], `${seed}: ${text}`]
      expect([read.outcome, formatAccess(read)], context).toEqual(['ok', `read of ${value}`])
      const writers = listWriters(history, read.output, read)
      const wasPresent = read.output === null || writers.length > 0
      const failed = history[Number(/, but c(\d)'s .* was reported as failed$/.exec(text)?.[1])]
      claims.add(newer?.input.f ?? (failed ? 'failed' : 'unwritten'))
      if (newer === undefined) {
        expect(wasPresent, context).toBe(false)
        const asIfSuccessful = history.map((one): Access => ({
          ...one,
          outcome: 'ok',
          output: true,
          invoked: 0,
        }))
        if (failed) expect(failed.outcome === 'fail' || failed.output === false, context).toBe(true)
        else expect(listWriters(asIfSuccessful, read.output, read), context).toEqual([])
        continue
      }
      expect([formatAccess(newer), isBefore(newer, read)], context).toEqual([access, true])
      expect(
        writers.filter((one) => !isBefore(one, newer)),
        context,
      ).toEqual([])
      if (!text.includes('stale')) continue
      claims.add('stale')
      const isSeenLater = history.some(
        (one) =>
          isBefore(read, one) &&
          one.outcome === 'ok' &&
          one.output === newer.input.value &&
          listWriters(history, one.output, one).every((writer) => writer === newer),
      )
      expect([wasPresent, isSeenLater], context).toEqual([true, true])
    }
    expect([...claims].sort()).toEqual([
      'append',
      'cas',
      'delete',
      'failed',
      'get',
      'put',
      'stale',
      'unwritten',
    ])
  })
})

describe('the claim that nothing has written a value', () => {
  const UNWRITTEN = /no operation had written/
  const event = (process: number, type: string, f: string, value: unknown, key = 'k0'): string =>
    JSON.stringify({ process, type, f, key, value })
  const call = (type: string, ...rest: [f: string, value: unknown, key?: string]): string[] => [
    event(1, 'invoke', ...rest),
    event(1, type, ...rest),
  ]
  const read = [event(2, 'invoke', 'get', null), event(2, 'ok', 'get', 'tea')]
  const overwrite = [event(3, 'invoke', 'put', 'x'), event(3, 'ok', 'put', 'x')]
  const load = (...lines: string[][]): Access[] => readHistory(lines.flat().join('\n')) as Access[]

  it.each([
    ['put', 'tea', 'write of "tea"'],
    ['append', 'ea', 'append of "ea"'],
    ['cas', [null, 'tea'], 'compare-and-set to "tea"'],
  ])('gives way to the failed %s of an imported history', (f, value, access) => {
    expect(describeViolation(load(call('fail', f, value), read))).toBe(
      `process 2 read "tea" from k0, but process 1's ${access} was reported as failed`,
    )
  })

  it.each([
    ['no write', [overwrite, read], true],
    ['a failed write of another value', [call('fail', 'put', 'milk'), overwrite, read], true],
    ['a failed write', [call('fail', 'put', 'tea'), overwrite, read], false],
    ['a write to another key', [call('ok', 'put', 'tea', 'k1'), overwrite, read], false],
    ['a later write', [overwrite, read, call('ok', 'put', 'tea')], false],
    ['a later pending write', [overwrite, read, [event(1, 'invoke', 'put', 'tea')]], false],
    [
      'an indeterminate cas to another key',
      [call('info', 'cas', ['y', 'tea'], 'k1'), overwrite, read],
      false,
    ],
  ])('after %s', (_, lines, isProved) => {
    const history = load(...lines)
    const texts = [describeViolation(history), checkStaleReads(history).problems[0].description]
    expect(texts.map((text) => text !== '' && UNWRITTEN.test(text))).toEqual([isProved, isProved])
  })

  it('is not made about the initial value, or about a cas that cannot have succeeded', () => {
    expect(describeViolation(load(overwrite, read), kv({ initial: 'tea' }))).toMatch(
      /after process 3's write of "x"/,
    )
    expect(describeViolation(load(call('info', 'cas', ['y', 'tea']), read))).toMatch(/is impossible/)
  })

  const linearize = (model: Model) => (history: Operation[]) =>
    checkLinearizability(history, model).counterexample!.description
  it.each<[string, string, unknown, (history: any) => string | undefined]>([
    ['enqueue', 'dequeue', 7, linearize(queue())],
    ['add', 'read', [7], linearize(set())],
    ['append', 'read', [7], linearize(appendLog())],
    ['enqueue', 'dequeue', 7, (history) => checkTotalQueue(history).problems[0].description],
    ['put', 'get', 7, (history) => checkCausalConsistency(history, kv()).contradictions[0].description],
  ])('of other checkers names a failed %s of that value, and of no other', (write, f, output, check) => {
    const after = (value: number): string | undefined =>
      check([
        {
          id: 0,
          process: 1,
          input: { f: write, key: 'k', value },
          outcome: 'fail',
          invoked: 0,
          completed: 1,
        },
        { id: 1, process: 2, input: { f, key: 'k' }, output, outcome: 'ok', invoked: 2, completed: 3 },
      ])
    expect(after(7)).toBe(`${after(8)}. Operation 0 had this value, but was reported as failed`)
  })
})

describe('an operation that took effect twice', () => {
  const afterAdding = (output: number): string =>
    checkLinearizability(
      [
        { id: 0, process: 'c0', input: { f: 'add', value: 5 }, outcome: 'ok', invoked: 0, completed: 1 },
        { id: 1, process: 'c1', input: { f: 'read' }, output, outcome: 'ok', invoked: 2, completed: 3 },
      ],
      counter(),
    ).counterexample!.description!

  it('is named if a read has its string twice', () => {
    const history = inSequence(['put', 'b'], ['append', 'a'], ['append', 'ab'], ['get', 'baabab'])
    expect(describeViolation(history)).toContain('which has "ab" twice, although c2 appended it once')
  })

  it('is not claimed of a string that was appended twice, or is part of another', () => {
    const history = inSequence(['append', 'a'], ['append', 'a'], ['append', 'ab'], ['get', 'abaa'])
    expect(describeViolation(history)).not.toContain('twice')
  })

  it('is named for a counter, but only if it explains the response', () => {
    expect(afterAdding(10)).toMatch(/it is possible if c0's add.* took effect twice/)
    expect(afterAdding(7)).not.toMatch(/twice|initial state/)
    expect(afterAdding(0)).not.toContain('twice')
  })
})
