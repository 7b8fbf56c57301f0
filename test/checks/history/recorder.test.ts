import { describe, expect, it } from 'vitest'
import { checkLinearizability, register } from 'seedbed/check'
import { HistoryRecorder } from '../../../src/checks/history/index.js'

it('HistoryRecorder records invocations and completions, and leaves uncompleted operations pending', () => {
  const recorder = new HistoryRecorder()
  const a = recorder.invoke('c1', { f: 'get', key: 'x' }, 10)
  const b = recorder.invoke('c2', { f: 'put', key: 'x', value: 1 }, 11)
  recorder.complete(a, 'ok', null, 12)
  expect(recorder.operations()).toEqual([
    {
      id: a,
      process: 'c1',
      input: { f: 'get', key: 'x' },
      invoked: 10,
      outcome: 'ok',
      output: null,
      completed: 12,
    },
    { id: b, process: 'c2', input: { f: 'put', key: 'x', value: 1 }, invoked: 11 },
  ])
})

it('HistoryRecorder returns a snapshot that later events do not change', () => {
  const recorder = new HistoryRecorder()
  const id = recorder.invoke('c1', {}, 0)
  const before = recorder.operations()
  recorder.complete(id, 'info', undefined, 5)
  expect(before[0].outcome).toBeUndefined()
  expect(recorder.operations()[0].outcome).toBe('info')
})

it('HistoryRecorder rejects overlapping operations of one process, and unknown, early or repeated completions', () => {
  const recorder = new HistoryRecorder()
  const id = recorder.invoke('c1', {}, 3)
  expect(() => recorder.invoke('c1', {}, 4)).toThrow(
    'process c1 invoked an operation while its operation 0 is open',
  )
  expect(() => recorder.complete(9, 'ok', null, 4)).toThrow('operation 9 was never invoked')
  expect(() => recorder.complete(id, 'ok', null, 2)).toThrow(
    'operation 0 completed at 2, before it was invoked at 3',
  )
  recorder.complete(id, 'fail', null, 4)
  expect(() => recorder.complete(id, 'ok', null, 5)).toThrow(
    'operation 0 was already completed with outcome fail',
  )
})

describe('HistoryRecorder, when a process reads at the instant its write completes', () => {
  const read = (value: unknown) => {
    const recorder = new HistoryRecorder()
    const write = recorder.invoke('c1', { f: 'write', value: 1 }, 0)
    const other = recorder.invoke('c2', { f: 'read' }, 5)
    recorder.complete(write, 'ok', null, 10)
    const next = recorder.invoke('c1', { f: 'read' }, 10)
    recorder.complete(other, 'ok', null, 10)
    recorder.complete(next, 'ok', value, 20)
    return checkLinearizability(recorder.operations(), register()).verdict
  }

  it('orders the read after the write, so missing the write is a violation', () => {
    expect(read(null)).toBe('violation')
    expect(read(1)).toBe('ok')
  })
})
