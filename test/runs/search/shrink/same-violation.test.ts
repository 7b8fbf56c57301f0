import { describe, expect, it } from 'vitest'
import { createCheckErrorViolation } from '../../../../src/runs/run/violations.js'
import {
  createViolationMatcher,
  createStoredViolationMatcher,
} from '../../../../src/runs/search/shrink/same-violation.js'
import { pickComparedFields } from '../../../../src/runs/run/error-origin.js'

const same = (check: string, one: string, other: string): boolean =>
  createViolationMatcher({ check, message: one, at: 1 })({ check, message: other, at: 2 })

describe('two violations are the same', () => {
  it('when one check reports them in the same words, wherever and with whatever values', () => {
    expect(same('election-safety', 'n1 and n2 lead term 3', 'n2 and n3 lead term 4')).toBe(true)
    expect(createViolationMatcher({ check: 'a', message: '' })({ check: 'b', message: '' })).toBe(false)
    expect(same('orders', '"c1-3" was charged twice', '"c1-4" and "c2-9" were charged twice')).toBe(true)
    expect(same('orders', 'order 3 was charged twice', 'order 3 was charged twice, by shop and till')).toBe(
      true,
    )
  })

  it('when one is in the singular, and the other in the plural with more words', () => {
    expect(same('orders', 'order 3 was charged twice', 'orders 3 and 4 were charged twice by shop')).toBe(
      true,
    )
    expect(same('orders', 'order 3 has no invoice', 'orders 3 and 4 have no invoice in shop')).toBe(true)
  })

  it('but not when one check reports several bugs in different words', () => {
    expect(same('orders', 'c1-3 was charged twice', 'c1-3 was never shipped')).toBe(false)
    expect(same('stock', 'the stock of 5 is negative', 'the stock of 5 was never counted')).toBe(false)
  })

  it('when one word of many differs, such as a state', () => {
    const message = (state: string) => `n4 made branch 2 cancelled when it already was ${state}`
    expect(same('at-most-once', message('suspended'), message('confirmed'))).toBe(true)
    expect(
      same('orders', 'order 3 of customer 5 was charged twice', 'order 3 of customer 5 was shipped twice'),
    ).toBe(false)
  })

  it('whatever values of operations their messages name', () => {
    const operations = ['alice', 'bob'].map((user, id) => ({ id, client: 'c1', at: 0, input: { user } }))
    const isSame = createViolationMatcher({ check: 'users', message: 'alice was charged twice' }, operations)
    expect(isSame({ check: 'users', message: 'bob was charged twice' })).toBe(true)
    expect(isSame({ check: 'users', message: 'alice was locked out' })).toBe(false)
  })

  it('but not when the check itself threw', () => {
    expect(same('low', 'it is no longer true', 'the check low threw: TypeError: x')).toBe(false)
    expect(same('low', 'the check low threw: TypeError: x 1', 'the check low threw: TypeError: y')).toBe(true)
    expect(same('low', 'the check low threw: TypeError: x', 'the check low threw: RangeError: x')).toBe(false)
  })

  it('without a look at a message that the check has yet to find', () => {
    const violation = {
      check: 'linearizable',
      get message(): string {
        throw new Error('it takes a minute to say')
      },
    }
    expect(createViolationMatcher(violation)(violation)).toBe(true)
  })

  it('when handlers threw the same error at the same line', () => {
    const check = 'no-uncaught-errors'
    const threw = (error: string) => `a handler of n1 threw ${error}`
    expect(same(check, threw('Error: no entry 5 of "a"'), threw('Error: no entry 17 of "b"'))).toBe(true)
    expect(same(check, threw('Error: no entry 5'), 'a handler of n2 threw Error: no entry 5')).toBe(true)
    expect(same(check, threw('Error: no entry 5'), threw('Error: a full disk'))).toBe(false)
    const at = (place: string) => ({ check, message: `${threw('TypeError: x')} at ${place}`, at: 1, place })
    expect(createViolationMatcher(at('a.ts:3'))(at('a.ts:3'))).toBe(true)
    expect(createViolationMatcher(at('a.ts:3'))(at('a.ts:9'))).toBe(false)
    // Failure files of earlier versions name no place.
    expect(createViolationMatcher({ check, message: threw('TypeError: x') })(at('a.ts:3'))).toBe(true)
  })
})

it('a run still fails as its file says when another version reports it in other words, errors excepted', () => {
  const found = { check: 'orders', message: 'c1-3 was charged twice' }
  expect(createStoredViolationMatcher({ check: 'orders', message: 'double charge' })(found)).toBe(true)
  const threw = (error: string) => ({
    check: 'no-uncaught-errors',
    message: `a handler of n1 threw ${error}`,
  })
  expect(createStoredViolationMatcher(threw('Error: a full disk'))(threw('Error: no entry'))).toBe(false)
})

it('the error of a check is recognised by its field, and in a failure file by its words', () => {
  const check = 'no double charge'
  const thrown = createCheckErrorViolation(check, new TypeError('x'), undefined)
  const { origin: _, ...stored } = thrown
  const reworded = pickComparedFields({ ...thrown, message: 'other words' })
  for (const known of [thrown, stored]) {
    expect(createStoredViolationMatcher(known)(reworded)).toBe(true)
    expect(createStoredViolationMatcher(known)({ check, message: 'c1-3 was charged twice' })).toBe(false)
  }
})

it('errors of connections are the same only for the same peer, also in a failure file', () => {
  const error = { check: 'no-uncaught-errors', message: 'app threw Error: read ECONNRESET' }
  const to = (peer: string) => pickComparedFields({ ...error, origin: { peer } })
  for (const known of [to('db'), { ...error, stack: 'on a connection to db, opened by pg' }])
    expect([to('db'), to('cache')].map(createViolationMatcher(known))).toEqual([true, false])
})
