import { expect, it } from 'vitest'
import { checkLinearizability, type Model } from '../../../../src/checks/check/index.js'
import type { Operation } from '../../../../src/checks/history/index.js'

interface Input {
  readonly f: 'add' | 'read'
  readonly value?: number
}

const sum: Model<number, Input, number | undefined> = {
  name: 'sum',
  init: () => 0,
  step: (state, { f, value = 0 }, output) =>
    f === 'add' ? state + value : output === undefined || output === state ? state : undefined,
}

/** Two clients add in overlapping pairs. After some pairs, a read returns a sum that is too small. */
function history(before: number, after: number): Operation<Input, number | undefined>[] {
  const pair = (at: number) =>
    [0, 1].map((process) => ({
      process,
      input: { f: 'add' as const, value: 1 + process },
      output: undefined,
      invoked: at + process,
      completed: at + 2 + process,
    }))
  const read = {
    process: 0,
    input: { f: 'read' as const },
    output: 1,
    invoked: 10 * before - 5,
    completed: 10 * before - 4,
  }
  const all = [...Array.from({ length: before + after }, (_, i) => pair(10 * i)).flat(), read]
  return all
    .sort((a, b) => a.invoked - b.invoked)
    .map((operation, id) => ({ id, outcome: 'ok', ...operation }))
}

it.each([
  [500, 0],
  [300, 300],
])(
  'a non-minimal counterexample still names the wrong read, with %i pairs of additions before it and %i after',
  (before, after) => {
    const { blocked, minimal, summary, prefix, operations } = checkLinearizability(
      history(before, after),
      sum,
    ).counterexample!
    expect(minimal).toBe(false)
    expect(blocked.input).toEqual({ f: 'read' })
    expect(summary).toMatch(/^no valid order exists for these \d+ operations: 0: read → 1 cannot happen/)
    expect(summary.length).toBeLessThan(300)
    expect(prefix).toHaveLength(operations.length - 1)
    expect(checkLinearizability(operations, sum as Model).verdict).toBe('violation')
  },
)
