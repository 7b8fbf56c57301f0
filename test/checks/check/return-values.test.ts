import { expect, it } from 'vitest'
import { type ClientEnv, run, scenario } from 'seedbed'
import {
  checkCausalConsistency,
  checkCounterBounds,
  checkLinearizability,
  counter,
  fencedLock,
  kv,
  linearizable,
  type Model,
  queue,
  register,
  sameValue,
  set,
} from 'seedbed/check'
import { historyLines, type Operation, readHistory } from 'seedbed/history'

const sequence = (...calls: [input: object, output?: unknown][]): Operation[] =>
  calls.map(([input, output], id) => ({
    id,
    process: 0,
    input,
    output,
    outcome: 'ok',
    invoked: 2 * id,
    completed: 2 * id + 1,
  }))

it.each<[string, string, Model]>([
  ['put', 'get', kv({ initial: '' })],
  ['write', 'read', register()],
  ['enqueue', 'dequeue', queue()],
  ['add', 'contains', set()],
  ['add', 'read', counter()],
])(
  'the linearizable check treats an undefined response as empty: after "%s", it is an invalid result of "%s"',
  async (write, read, model) => {
    const violated = async (...names: string[]) => {
      const forgetful = scenario({
        name: 'forgetful',
        servers: { count: 1, process: () => ({}) },
        clients: {
          count: 1,
          process: (env: ClientEnv) => ({ invoke: () => env.ok(undefined) }),
          workload: {
            probe: () => ({ f: write, key: 'x', value: 1 }),
            draw: () => names.map((f, i) => ({ client: 'c1', at: 10 * i, input: { f, key: 'x', value: 1 } })),
          },
        },
        duration: 100,
        checks: [linearizable(model)],
      })
      return (await run(forgetful, { seed: 1 })).violations.map(({ check }) => check)
    }
    expect(await violated(read, write)).toEqual([])
    expect(await violated(write, read)).toEqual(['linearizable'])
  },
)

it.each([[false], [[]]])(
  'checkers do not coerce the output %j to a counter value or a fencing token',
  (answer) => {
    expect(checkCounterBounds(sequence([{ f: 'read' }, answer])).verdict).toBe('violation')
    expect(checkLinearizability(sequence([{ f: 'acquire' }, answer]), fencedLock()).verdict).toBe('violation')
  },
)

it('causal consistency compares values by their structure', () => {
  const history = sequence(
    [{ f: 'read' }, {}],
    [{ f: 'write', value: { a: 1, b: 2 } }],
    [{ f: 'read' }, { b: 2, a: 1 }],
  )
  expect(checkCausalConsistency(history, register({ initial: {} })).verdict).toBe('ok')
})

it('sameValue compares dates by their timestamp', () => {
  expect([1, 2].map((ms) => sameValue({ at: new Date(1) }, { at: new Date(ms) }))).toEqual([true, false])
})

it('exporting and importing a history keeps the output of an add that differs from its input', () => {
  const lines = historyLines(sequence([{ f: 'add', value: 1 }, 8]), 'json')
  expect(readHistory(lines, { model: 'counter' })).toMatchObject([{ input: { value: 1 }, output: 8 }])
})
