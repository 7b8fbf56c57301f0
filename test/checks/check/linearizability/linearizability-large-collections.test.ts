// @module-tag long
import { describe, expect, it } from 'vitest'
import {
  checkLinearizability,
  modelByName,
  verifyResult,
  verifyViolation,
} from '../../../../src/checks/check/index.js'
import type { Operation } from '../../../../src/checks/history/index.js'
import { recordedLog, recordedQueue, recordedSet } from '../recorded-clients.js'

/** Fewer steps than a search would need by far. */
const steps = 500_000

describe.each([
  ['set', 3_000, recordedSet, 'added'],
  ['append-log', 2_000, recordedLog, 'appended'],
] as const)(
  'checkLinearizability on a history of %s with %d elements and full reads',
  (name, elements, recorded, how) => {
    const model = modelByName(name)

    it('accepts a valid history without any search steps', () => {
      const history = recorded({ seed: 1, elements })
      const result = checkLinearizability(history, model, { steps })
      expect(result).toMatchObject({ verdict: 'ok', steps: 0, algorithm: 'growth' })
      expect(verifyResult(history, model, result)).toBeUndefined()
    })
    it('names a lost element in a minimal counterexample', () => {
      const history = recorded({ seed: 2, elements, lost: 700 })
      const result = checkLinearizability(history, model, { steps })
      const { summary, essential, minimal } = result.counterexample!
      expect(summary).toBe(`700 was ${how} and is missing from every later read`)
      expect(essential.map(({ operation }) => operation.input.value as unknown)).toEqual([700, undefined])
      expect(minimal).toBe(true)
      expect(verifyResult(history, model, result)).toBeUndefined()
      // Without the addition that was lost, the rest is no contradiction, and is not taken for one.
      const rest = result.counterexample!.operations.filter(({ input }) => input.value !== 700)
      expect(verifyViolation(rest, history, model)).toBe('the operations have a linearization')
    })
  },
)

describe('checkLinearizability on a queue of 200 elements with an unanswered dequeue', () => {
  it('accepts a valid history with the collection algorithm instead of a search', () => {
    const history = recordedQueue({ seed: 1, elements: 200 })
    const result = checkLinearizability(history, modelByName('queue'), { steps })
    expect(result).toMatchObject({ verdict: 'ok', algorithm: 'collection' })
    expect(verifyResult(history, modelByName('queue'), result)).toBeUndefined()
  })
  it('names a lost element in the counterexample', () => {
    const history = recordedQueue({ seed: 1, elements: 200, lost: 17 })
    const { counterexample } = checkLinearizability(history, modelByName('queue'), { steps })
    expect(counterexample!.summary).toMatch(
      /^17 was inserted before \d+ but never removed, although \d+ was$/,
    )
    expect(counterexample!.operations.length).toBeLessThanOrEqual(4)
  })
})

/** One operation after the other, each with its answer. */
const inTurn = (...calls: [object, unknown?][]): Operation[] =>
  calls.map(([input, output], id) => ({
    id,
    process: id,
    input,
    output,
    invoked: 2 * id,
    completed: 2 * id + 1,
    outcome: 'ok',
  }))
const add = (value: unknown): [object] => [{ f: 'add', value }]
const append = (value: unknown): [object] => [{ f: 'append', value }]
const enqueue = (value: unknown): [object] => [{ f: 'enqueue', value }]
const dequeue = (value: unknown): [object, unknown] => [{ f: 'dequeue' }, value]
const read = (...values: unknown[]): [object, unknown] => [{ f: 'read' }, values]

it.each([
  ['set', [add(1), read(1, 2)], '2 was found in the set without ever being added'],
  ['set', [add(1), read(1), read()], '1 was added and is missing from a later read'],
  ['append-log', [append(1), append(2), read(2, 1)], '1 was there before 2 was appended, and comes after it'],
  ['append-log', [append(1), read(1, 1)], '1 is there twice, at 0 and 1, and was appended once'],
  ['append-log', [append(1), read(1, 2)], '2 was read, but was never appended'],
  ['queue', [enqueue(1), dequeue(2)], '2 was removed without ever being inserted'],
  ['queue', [enqueue(1), dequeue(1), dequeue(1)], '1 was removed twice after a single insertion'],
  ['queue', [enqueue(1), enqueue(2), dequeue(2), dequeue(1)], '1 was inserted before 2 but removed after it'],
  [
    'stack',
    [[{ f: 'push', value: 1 }], [{ f: 'pop' }, null]],
    'a removal returned nothing, although 1 was present',
  ],
] as const)(
  'the summary of a violation of the %s model names the offending element (case %#)',
  (name, calls, reason) => {
    const { counterexample } = checkLinearizability(
      inTurn(...(calls as unknown as [object, unknown?][])),
      modelByName(name),
    )
    expect(counterexample?.summary).toBe(reason)
  },
)
