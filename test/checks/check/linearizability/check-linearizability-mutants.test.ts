import { describe, expect, it } from 'vitest'
import { checkLinearizability } from '../../../../src/checks/check/index.js'
import { type Checker, compareCheckers, modelRows } from '../judges/compare.js'
import type { Row } from '../judges/row.js'

/** Mistakes that checkers are known to make. The suite is worth nothing unless it catches each of them. */
const broken: Record<string, Checker> = {
  'ignores real time': (history, model) =>
    checkLinearizability(
      history.map((operation) => ({
        ...operation,
        invoked: 0,
        ...(operation.completed !== undefined && { completed: 1 }),
      })),
      model,
    ),
  'drops operations of unknown outcome': (history, model) =>
    checkLinearizability(
      history.filter(({ outcome }) => outcome === 'ok' || outcome === 'fail'),
      model,
    ),
  'takes operations of unknown outcome as done': (history, model) =>
    checkLinearizability(
      history.map((operation) =>
        operation.outcome === 'info' ? { ...operation, outcome: 'ok' } : operation,
      ),
      model,
    ),
  'takes failed operations as done': (history, model) =>
    checkLinearizability(
      history.map((operation) =>
        operation.outcome === 'fail' ? { ...operation, outcome: 'ok' } : operation,
      ),
      model,
    ),
  'closes crashed operations at the next event': (history, model) =>
    checkLinearizability(
      history
        .map((operation) => ({
          ...operation,
          outcome: operation.outcome ?? 'info',
          ...(operation.outcome !== 'ok' && { completed: operation.invoked }),
        }))
        .map((operation) =>
          operation.outcome === 'info' ? { ...operation, outcome: 'ok' as const } : operation,
        ),
      model,
    ),
  'puts returns before calls at the same instant': (history, model) =>
    checkLinearizability(
      history.map((operation) => ({
        ...operation,
        invoked: 2 * operation.invoked + 1,
        ...(operation.completed !== undefined && {
          completed: Math.max(2 * operation.completed, 2 * operation.invoked + 1),
        }),
      })),
      model,
    ),
  'treats unknown as ok': (history, model) => {
    const result = checkLinearizability(history, model, { steps: 2 })
    return { ...result, verdict: result.verdict === 'unknown' ? 'ok' : result.verdict }
  },
  'forgets a partition': (history, model) =>
    checkLinearizability(
      history.filter(({ input }) => model.partition?.(input as never) !== 'y'),
      model,
    ),
}

describe('the differential tests catch a deliberately broken checker that', () => {
  it.each(Object.entries(broken))('%s', (_name, checker) => {
    const isCaught = (row: Row) => compareCheckers(60, 1, [row])[0].disagreement !== undefined
    expect(modelRows(checker).some(isCaught)).toBe(true)
  })
})
