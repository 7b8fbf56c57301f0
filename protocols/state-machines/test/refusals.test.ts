import { Refusal } from 'seedbed'
import { counter, kv, lockService, recordLog, type StateMachine } from 'seedbed/protocols/state-machines'
import { describe, expect, it } from 'vitest'

describe.each<[string, () => StateMachine, object[]]>([
  [
    'kv',
    kv,
    [
      { f: 'put', key: {} },
      { f: 'append', key: 'x', value: [] },
    ],
  ],
  [
    'counter',
    counter,
    [
      { f: 'add', value: '1' },
      { f: 'add', value: NaN },
    ],
  ],
  ['recordLog', recordLog, [{ f: 'read', from: 0 }]],
  ['lockService', lockService, [{ f: 'open', time: 5 }, { f: 'close' }, { f: 'check', lock: 'a' }]],
])('%s', (_, make, wrongFields) => {
  it.each([null, undefined, 'get', { f: 'toString' }, ...wrongFields])(
    'refuses %j and changes nothing',
    (command) => {
      const machine = make()
      expect(() => machine.isRead!(command)).not.toThrow()
      expect(() => machine.apply(command)).toThrow(Refusal)
      expect(machine.snapshot()).toEqual(make().snapshot())
    },
  )
})

it('kv refuses to append to a value that has no text', () => {
  const store: StateMachine = kv()
  store.apply({ f: 'put', key: 'x', value: [1n] })
  expect(() => store.apply({ f: 'append', key: 'x', value: 'a' })).toThrow(Refusal)
})

it('lockService keeps an endless lease in its snapshot', () => {
  const [locks, copy] = [lockService(), lockService()]
  locks.apply({ f: 'open', lease: Infinity, time: 0 })
  copy.restore(locks.snapshot())
  expect(copy.apply({ f: 'keepAlive', session: 1, time: 10 })).toBe(true)
})
