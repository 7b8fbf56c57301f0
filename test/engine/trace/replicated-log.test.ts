import { expect, it } from 'vitest'
import { findReplicatedLog } from '../../../src/engine/trace/replicated-log.js'

const entries = (...terms: number[]) => terms.map((term) => ({ term, command: 'x' }))

it('findReplicatedLog recognises common layouts of a Raft-style log in a server state', () => {
  const terms = [
    [1, 2],
    [3, 1],
  ]
  expect(findReplicatedLog({ log: entries(1, 1, 3), commitIndex: 2 })).toEqual({
    first: 1,
    terms,
    committed: 2,
  })
  expect(findReplicatedLog({ log: entries(0, 1, 1, 3) })).toEqual({ first: 1, terms })
  expect(findReplicatedLog({ entries: [null, ...entries(1, 1, 3)], committed: 0 })).toEqual({
    first: 1,
    terms,
    committed: 0,
  })
  expect(findReplicatedLog({ log: { entries: entries(1, 1, 3), snapshotIndex: 7 } })).toEqual({
    first: 8,
    terms,
  })
  expect(findReplicatedLog({ log: [] })).toEqual({ first: 1, terms: [] })
})

it('findReplicatedLog returns undefined for a state without log entries that have terms', () => {
  expect(findReplicatedLog({ log: ['started', 'stopped'] })).toBeUndefined()
  expect(findReplicatedLog({ log: 'text', entries: 3 })).toBeUndefined()
  expect(findReplicatedLog({ term: 1 })).toBeUndefined()
})
