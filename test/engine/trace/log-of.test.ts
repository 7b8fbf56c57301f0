import { expect, it } from 'vitest'
import { logOf } from '../../../src/engine/trace/log-of.js'

const entries = (...terms: number[]) => terms.map((term) => ({ term, command: 'x' }))

it('finds the log of a server, whatever its form', () => {
  const terms = [
    [1, 2],
    [3, 1],
  ]
  expect(logOf({ log: entries(1, 1, 3), commitIndex: 2 })).toEqual({ first: 1, terms, committed: 2 })
  expect(logOf({ log: entries(0, 1, 1, 3) })).toEqual({ first: 1, terms })
  expect(logOf({ entries: [null, ...entries(1, 1, 3)], committed: 0 })).toEqual({
    first: 1,
    terms,
    committed: 0,
  })
  expect(logOf({ log: { entries: entries(1, 1, 3), snapshotIndex: 7 } })).toEqual({ first: 8, terms })
  expect(logOf({ log: [] })).toEqual({ first: 1, terms: [] })
})

it('takes nothing else for a log', () => {
  expect(logOf({ log: ['started', 'stopped'] })).toBeUndefined()
  expect(logOf({ log: 'text', entries: 3 })).toBeUndefined()
  expect(logOf({ term: 1 })).toBeUndefined()
})
