import { fc, test } from '@fast-check/vitest'
import { describe, expect, it } from 'vitest'
import { gCounter, lwwRegister, orMap, orSet, pnCounter } from 'seedbed/protocols/gossip'
import type { Crdt } from '../crdts.js'

/** A data type, and what a replica may do to its copy. Times grow with each step, as the clocks of replicas do. */
interface Subject<S = any> {
  readonly type: Crdt<S, unknown>
  readonly updates: readonly ((copy: S, replica: string, time: number) => S)[]
}

const subject = <S>(type: Crdt<S, unknown>, ...updates: Subject<S>['updates']): Subject<S> => ({
  type,
  updates,
})

/** Names that every object has, too: data is no place for surprises. */
const KEYS = ['x', 'constructor']

const subjects: Record<string, Subject> = {
  'G-Counter': subject(gCounter, (copy, replica) => gCounter.increment(copy, replica)),
  'PN-Counter': subject(
    pnCounter,
    (copy, replica) => pnCounter.increment(copy, replica, 2),
    (copy, replica) => pnCounter.decrement(copy, replica),
  ),
  'LWW-Register': subject(
    lwwRegister,
    (copy, replica, time) => lwwRegister.write(copy, replica, time),
    // Two clocks may show the same time.
    (copy, replica) => lwwRegister.write(copy, `again ${replica}`, 1),
  ),
  'OR-Set': subject(
    orSet,
    ...KEYS.flatMap((key) => [
      (copy: typeof orSet.empty, replica: string) => orSet.add(copy, key, replica),
      (copy: typeof orSet.empty) => orSet.remove(copy, key),
    ]),
  ),
  'OR-Map': subject(
    orMap,
    ...KEYS.flatMap((key) => [
      (copy: typeof orMap.empty, replica: string, time: number) =>
        orMap.put(copy, key, `${replica} at ${time}`, { replica, time }),
      (copy: typeof orMap.empty) => orMap.remove(copy, key),
    ]),
  ),
}

/** A replica carries out an update, or takes over the copy of another. */
const step = fc.record({ replica: fc.nat(2), from: fc.nat(2), update: fc.nat(9) })

/** Copies that three replicas can come to have. */
function reached(
  { type, updates }: Subject,
  steps: readonly { replica: number; from: number; update: number }[],
) {
  const copies = [type.empty, type.empty, type.empty]
  for (const [i, { replica, from, update }] of steps.entries())
    copies[replica] =
      replica === from
        ? updates[update % updates.length](copies[replica], `n${replica + 1}`, i + 1)
        : type.merge(copies[replica], copies[from])
  return copies
}

describe.each(Object.entries(subjects))('merging copies of a %s', (_name, one) => {
  const { merge } = one.type

  test.prop([fc.array(step, { maxLength: 25 })], { seed: 1, numRuns: 300 })(
    'is commutative, associative and idempotent',
    (steps) => {
      const [a, b, c] = reached(one, steps)
      expect(merge(a, b)).toEqual(merge(b, a))
      expect(merge(merge(a, b), c)).toEqual(merge(a, merge(b, c)))
      expect(merge(a, a)).toEqual(a)
      expect(merge(merge(a, b), b)).toEqual(merge(a, b))
    },
  )
})

describe('an element that was removed', () => {
  it('stays removed if two replicas had added it and a third has seen only one addition (basho/riak_dt#82)', () => {
    let a = orSet.add(orSet.empty, 'x', 'a')
    let b = orSet.add(orSet.empty, 'x', 'b')
    const c = a
    a = orSet.remove(a, 'x')
    a = orSet.merge(a, b)
    b = orSet.remove(b, 'x')
    const orders = [
      [a, b, c],
      [a, c, b],
      [b, a, c],
      [b, c, a],
      [c, a, b],
      [c, b, a],
    ]
    for (const order of orders) expect(orSet.value(order.reduce(orSet.merge))).toEqual([])
  })

  it('stays removed when a copy from before the removal arrives late (basho/riak_dt#78)', () => {
    const before = orSet.add(orSet.empty, 'x', 'a')
    const after = orSet.remove(before, 'x')
    expect([orSet.merge(after, before), orSet.merge(before, after)].map(orSet.value)).toEqual([[], []])
  })

  it('returns when it is added again, or if another replica has added it in the meantime', () => {
    const before = orSet.add(orSet.empty, 'x', 'a')
    const after = orSet.remove(before, 'x')
    const elsewhere = orSet.add(before, 'x', 'b')
    expect(orSet.value(orSet.merge(orSet.add(after, 'x', 'a'), before))).toEqual(['x'])
    expect(orSet.value(orSet.merge(after, elsewhere))).toEqual(['x'])
  })
})
