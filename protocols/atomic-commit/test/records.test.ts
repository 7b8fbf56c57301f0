import type { RunEnd } from 'seedbed'
import { nobodyWaitsInVain, Records } from 'seedbed/protocols/atomic-commit'
import { readsSeeCommits } from '../invariants/records.js'
import { describe, expect, it } from 'vitest'

describe('the transactional resource Records', () => {
  it('rejects work that needs a locked record, and takes none of its other locks', () => {
    const records = new Records({ a: 1, b: 2 })
    records.execute('t1', { add: { b: 1 } })
    expect(records.execute('t2', { read: ['a'], add: { b: 1 } })).toEqual({ ok: false })
    expect([...records.locks]).toEqual([['b', 't1']])
  })

  it('applies changes only at commit, and then releases the locks', () => {
    const records = new Records({ a: 1, b: 2 })
    records.execute('t1', { add: { a: 4, b: -2 } })
    const prepared = records.prepare('t1')
    expect(prepared).toEqual({ vote: 'yes', changes: { a: 4, b: -2 } })
    expect([...records.values]).toEqual([['a', 1], ['b', 2]]) // prettier-ignore
    records.commit('t1', { a: 4, b: -2 })
    expect([...records.values]).toEqual([['a', 5], ['b', 0]]) // prettier-ignore
    expect(records.locks.size).toBe(0)
  })

  it('votes no and releases its locks if a record would become negative', () => {
    const records = new Records({ a: 1, b: 2 })
    records.execute('t1', { add: { a: 4, b: -3 } })
    expect(records.prepare('t1')).toEqual({ vote: 'no' })
    expect(records.locks.size).toBe(0)
  })

  it('locks the records of a prepared transaction again on recovery', () => {
    const records = new Records()
    records.recover('t1', { a: 1, b: 2 })
    expect(records.execute('t2', { read: ['b'] })).toEqual({ ok: false })
    expect(records.execute('t3', { read: ['a'] })).toEqual({ ok: false })
  })
})

const add = (
  by: number,
  invoked: number,
  completed: number | undefined,
  outcome?: 'ok' | 'fail' | 'info',
) => ({
  input: [{ participant: 'n2', work: { add: { a: by } } }],
  invoked,
  completed,
  outcome,
  output: { n2: {} },
})

/** Returns the verdict for a read from 50 to 60 ms with this result. */
function judged(shown: number | null, others: readonly object[], injected = 1): string {
  const output = shown === null ? {} : { n2: { a: shown } }
  const reader = { input: [{ participant: 'n2', work: { read: ['a'] } }], outcome: 'ok', output }
  const history = [...others, { ...reader, invoked: 50, completed: 60 }].map((one, id) => ({ id, ...one }))
  const faults = { crash: { injected, effective: injected } }
  return readsSeeCommits.monitor({} as never).end!({ history, faults } as unknown as RunEnd).verdict
}

describe('the check reads-see-commits', () => {
  it('requires a read to include earlier commits, and no failed transaction', () => {
    const before = [add(3, 0, 10, 'ok'), add(5, 20, 30, 'fail')]
    expect([3, 0, 8].map((shown) => judged(shown, before))).toEqual(['pass', 'fail', 'fail'])
  })

  it('lets a read include or omit transactions that are concurrent or have an unknown outcome', () => {
    const open = [add(3, 0, 55, 'ok'), add(5, 20, 30, 'info'), add(7, 70, 80, 'ok')]
    expect([0, 3, 8, 9].map((shown) => judged(shown, open))).toEqual(['pass', 'pass', 'pass', 'fail'])
  })

  it('reports a read without a value only in a run without faults', () => {
    expect([judged(null, []), judged(null, [], 0)]).toEqual(['pass', 'fail'])
  })
})

describe('the check nobody-waits-in-vain', () => {
  it('fails if a client operation gets no response', () => {
    const end = (outcome: string) =>
      nobodyWaitsInVain.monitor({} as never).end!({ history: [{ id: 0, outcome }] } as unknown as RunEnd)
        .verdict
    expect([end('ok'), end('fail'), end('info')]).toEqual(['pass', 'pass', 'fail'])
  })
})
