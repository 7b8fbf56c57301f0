import { describe, expect, it } from 'vitest'
import type { Violation } from 'seedbed'
import { groupFailures, type RunSummary } from 'seedbed/search'

const seedsOf = (...violations: Violation[]) =>
  groupFailures(
    violations.map((one, seed) => ({ seed, verdict: 'fail', violations: [one] }) as unknown as RunSummary),
  ).map(({ seeds }) => seeds)

describe('groupFailures', () => {
  it('ignores nodes, numbers, quoted text and evidence', () => {
    const check = 'linearizable'
    expect(
      seedsOf(
        {
          check,
          message: 'the history of key "apple" is not linearizable: after c1 put 1, c2 get cannot happen',
        },
        {
          check,
          message: 'the history of key "pear" is not linearizable: c3 cas was refused, outcome unknown',
        },
      ),
    ).toEqual([[0, 1]])
  })

  it('separates different checks, and different messages of one check', () => {
    expect(
      seedsOf(
        { check: 'locks', message: 'n1 is prepared in transaction 7, which has not locked k1' },
        { check: 'locks', message: 'k1 of n2 is locked by transaction 8, which is aborted there' },
        { check: 'other', message: 'n1 is prepared in transaction 7, which has not locked k1' },
        { check: 'locks', message: 'n3 is prepared in transaction 12, which has not locked k2' },
      ),
    ).toEqual([[0, 3], [1], [2]])
  })

  it('separates errors by their lines', () => {
    const error = (place: string) => ({
      check: 'no-uncaught-errors',
      message: 'TypeError: x is not a function',
      place,
    })
    expect(seedsOf(error('a.ts:1'), error('a.ts:9'), error('a.ts:1'))).toEqual([[0, 2], [1]])
  })

  it('limits the number of groups for messages that differ only in a name', () => {
    const names = ['ann', 'bob', 'eve', 'joe', 'kim', 'liz', 'max']
    expect(seedsOf(...names.map((name) => ({ check: 'paid', message: `${name} paid twice` })))).toHaveLength(
      4,
    )
  })

  it('ignores runs that have not failed', () => {
    expect(
      groupFailures([{ seed: 1, verdict: 'undecided', violations: [] } as unknown as RunSummary]),
    ).toEqual([])
  })
})
