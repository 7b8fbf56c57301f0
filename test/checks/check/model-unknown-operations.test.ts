import { describe, expect, it } from 'vitest'
import {
  checkCausalConsistency,
  checkConvergence,
  checkLinearizability,
  checkSequentialConsistency,
  checkSessionGuarantees,
  kv,
  modelByName,
  modelNames,
  register,
  type Model,
} from '../../../src/checks/check/index.js'
import type { Operation, Outcome } from '../../../src/checks/history/index.js'

const called = (input: unknown, outcome: Outcome = 'ok', output?: unknown): Operation => ({
  id: 0,
  process: 'c1',
  input,
  invoked: 1,
  outcome,
  ...(outcome === 'ok' && { completed: 2, output }),
})
const checks = { checkLinearizability, checkSequentialConsistency }
const ofRegisters = { checkCausalConsistency, checkSessionGuarantees, checkConvergence }

describe('an operation that a built-in model does not support', () => {
  it.each(modelNames)(
    'makes the model %s throw an error that lists the supported operations, for any outcome',
    (name) => {
      for (const outcome of ['ok', 'info', 'fail'] as const)
        for (const check of Object.values(checks))
          expect(() =>
            check([called({ f: 'frobnicate', key: 'x', value: 1 }, outcome, 1)], modelByName(name)),
          ).toThrow(
            new RegExp(
              `^the model ${name} knows [a-z, -]+; found "frobnicate" \\(operation 0 by c1: frobnicate`,
            ),
          )
    },
  )
  it.each(Object.entries(ofRegisters))('makes %s throw', (_name, check) => {
    for (const name of ['register', 'cas-register', 'kv'])
      expect(() => check([called({ f: 'frobnicate', key: 'x', value: 1 })], modelByName(name))).toThrow(
        `the model ${name} knows `,
      )
  })
  it('is rejected even if another model supports it, such as write for kv', () => {
    const history = [called({ f: 'write', key: 'x', value: 1 }), called({ f: 'read', key: 'x' }, 'ok', 2)]
    expect(() => checkLinearizability(history, kv())).toThrow('found "write"')
    const transaction = { f: 'txn', value: [['read', 'x', null]] }
    expect(() => checkLinearizability([called(transaction)], modelByName('multi-register'))).toThrow(
      'transactions of the steps r and w; found "read"',
    )
  })
})

describe('a custom model', () => {
  type Input = { f: string; value?: unknown }
  /** Says of everything but a read that it writes, and knows no more than `step` does. */
  const own = (unknown: () => undefined): Model<unknown, Input, unknown> => {
    const { lookahead, register: view } = register() as Model
    return {
      name: 'own',
      init: () => null,
      step: (state, { f, value }, output) =>
        f === 'write'
          ? value
          : f !== 'read'
            ? unknown()
            : output === undefined || output === state
              ? state
              : undefined,
      lookahead: { ...lookahead!, jump: () => undefined, observes: () => false },
      register: { ...view!, kind: ({ f }) => (f === 'read' ? 'read' : 'write') },
    }
  }
  const refuses = own(() => undefined)
  const throws = own(() => {
    throw new Error('what is that?')
  })

  it('has each operation checked by its step function, even if its optimisation hints disagree', () => {
    const history = [called({ f: 'increment', value: 1 })]
    expect(checkLinearizability(history, refuses).verdict).toBe('violation')
    const { register: _register, ...searched } = refuses
    expect(checkLinearizability(history, searched).verdict).toBe('violation')
    expect(checkSequentialConsistency(history, refuses).verdict).toBe('violation')
    for (const check of Object.values(ofRegisters).slice(0, 2))
      expect(() => check(history, refuses)).toThrow('operation 0: expected a read or a write')
  })
  it('that throws causes an error naming the operation, even if its outcome is unknown', () => {
    for (const outcome of ['ok', 'info'] as const)
      expect(() => checkLinearizability([called({ f: 'increment', value: 1 }, outcome)], throws)).toThrow(
        'the model own threw at increment 1: what is that?',
      )
  })
  it('that overrides the step function of a built-in model is checked with the override', () => {
    const stale = { ...(modelByName('set') as Model<readonly string[]>), name: 'lossy' }
    const history = [
      called({ f: 'add', value: 3 }),
      { ...called({ f: 'read' }, 'ok', []), id: 1, invoked: 3, completed: 4 },
    ]
    expect(checkLinearizability(history, stale).verdict).toBe('violation')
    // It forgets every element, so only the empty list is a right answer.
    const step: Model['step'] = (state, { f }, output) =>
      f === 'read' && output?.length > 0 ? undefined : state
    expect(checkLinearizability(history, { ...stale, step }).verdict).toBe('ok')
  })
})
