import { describe, expect, it } from 'vitest'
import { createCheckErrorViolation } from '../../../../src/runs/run/violations.js'
import {
  createViolationMatcher,
  createStoredViolationMatcher,
} from '../../../../src/runs/search/shrink/same-violation.js'
import { pickComparedFields } from '../../../../src/runs/run/error-origin.js'

const same = (check: string, one: string, other: string): boolean =>
  createViolationMatcher({ check, message: one, at: 1 })({ check, message: other, at: 2 })

describe('createViolationMatcher', () => {
  it('matches messages of one check that differ only in nodes, values or trailing details', () => {
    expect(same('election-safety', 'n1 and n2 lead term 3', 'n2 and n3 lead term 4')).toBe(true)
    expect(createViolationMatcher({ check: 'a', message: '' })({ check: 'b', message: '' })).toBe(false)
    expect(same('orders', '"c1-3" was charged twice', '"c1-4" and "c2-9" were charged twice')).toBe(true)
    expect(same('orders', 'order 3 was charged twice', 'order 3 was charged twice, by shop and till')).toBe(
      true,
    )
  })

  it('matches the singular and plural forms of a message', () => {
    expect(same('orders', 'order 3 was charged twice', 'orders 3 and 4 were charged twice by shop')).toBe(
      true,
    )
    expect(same('orders', 'order 3 has no invoice', 'orders 3 and 4 have no invoice in shop')).toBe(true)
  })

  it('distinguishes differently worded messages of one check', () => {
    expect(same('orders', 'c1-3 was charged twice', 'c1-3 was never shipped')).toBe(false)
    expect(same('stock', 'the stock of 5 is negative', 'the stock of 5 was never counted')).toBe(false)
  })

  it.each([
    ['kfj3xqzw8abc', 'pqr7uvw2mno'],
    ['3fab1c2d-beef-4cde-abcd-0fed12cba345', '9dca7e1f-face-4bad-bcde-1eab45fdc678'],
    ['ord_StGXR8_Z5jdHi6B-myT', 'ord_IRFa-VaY2b-qWx'],
    ['kfjxqzw', 'pqr7uvw'],
  ])('does not read the ids %s and %s as words', (one, other) => {
    for (const check of ['orders', 'no-uncaught-errors']) {
      expect(same(check, `order ${one} is lost`, `order ${other} is lost`)).toBe(true)
      expect(same(check, `order ${one} is lost`, `order ${other} is duplicated`)).toBe(false)
    }
  })

  it.each([
    ['order-7f3a is lost', 'payment-7f3a is lost'],
    ['order17 is lost', 'payment17 is lost'],
    ['ERR_HTTP2_STREAM_ERROR', 'ERR_HTTP2_SESSION_ERROR'],
    ['n1:leader is stuck', 'n1:follower is stuck'],
    ['n1 is dead', 'n1 is deaf'],
  ])('distinguishes "%s" from "%s"', (one, other) => {
    expect(same('orders', one, other)).toBe(false)
  })

  it('tolerates one differing word only in a long message', () => {
    const message = (state: string) => `n4 made branch 2 cancelled when it already was ${state}`
    expect(same('at-most-once', message('suspended'), message('confirmed'))).toBe(true)
    expect(
      same('orders', 'order 3 of customer 5 was charged twice', 'order 3 of customer 5 was shipped twice'),
    ).toBe(false)
  })

  it('ignores words that are input values of operations', () => {
    const operations = ['alice', 'bob'].map((user, id) => ({ id, client: 'c1', at: 0, input: { user } }))
    const isSame = createViolationMatcher({ check: 'users', message: 'alice was charged twice' }, operations)
    expect(isSame({ check: 'users', message: 'bob was charged twice' })).toBe(true)
    expect(isSame({ check: 'users', message: 'alice was locked out' })).toBe(false)
  })

  it('distinguishes an exception in a check from its violation, and from other exception types', () => {
    expect(same('low', 'it is no longer true', 'the check low threw: TypeError: x')).toBe(false)
    expect(same('low', 'the check low threw: TypeError: x 1', 'the check low threw: TypeError: y')).toBe(true)
    expect(same('low', 'the check low threw: TypeError: x', 'the check low threw: RangeError: x')).toBe(false)
  })

  it('does not evaluate a lazy message getter', () => {
    const violation = {
      check: 'linearizable',
      get message(): string {
        throw new Error('it takes a minute to say')
      },
    }
    expect(createViolationMatcher(violation)(violation)).toBe(true)
  })

  it('matches uncaught errors only if their text and source line agree', () => {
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

it('a stored violation matches a reworded message of the same check, except for uncaught errors', () => {
  const found = { check: 'orders', message: 'c1-3 was charged twice' }
  expect(createStoredViolationMatcher({ check: 'orders', message: 'double charge' })(found)).toBe(true)
  const threw = (error: string) => ({
    check: 'no-uncaught-errors',
    message: `a handler of n1 threw ${error}`,
  })
  expect(createStoredViolationMatcher(threw('Error: a full disk'))(threw('Error: no entry'))).toBe(false)
})

it('an exception in a check is recognised by its origin field, or by its message in a failure file', () => {
  const check = 'no double charge'
  const thrown = createCheckErrorViolation(check, new TypeError('x'), undefined)
  const { origin: _, ...stored } = thrown
  const reworded = pickComparedFields({ ...thrown, message: 'other words' })
  for (const known of [thrown, stored]) {
    expect(createStoredViolationMatcher(known)(reworded)).toBe(true)
    expect(createStoredViolationMatcher(known)({ check, message: 'c1-3 was charged twice' })).toBe(false)
  }
})

it('connection errors match only if they have the same peer, also in a failure file', () => {
  const error = { check: 'no-uncaught-errors', message: 'app threw Error: read ECONNRESET' }
  const to = (peer: string) => pickComparedFields({ ...error, origin: { peer } })
  for (const known of [to('db'), { ...error, stack: 'on a connection to db, opened by pg' }])
    expect([to('db'), to('cache')].map(createViolationMatcher(known))).toEqual([true, false])
})

it('compares the findings of violations, whatever their messages say', () => {
  const lost = { check: 'set', message: 'an element is missing', finding: 'lost' }
  expect(createViolationMatcher(lost)({ ...lost, message: 'reworded entirely' })).toBe(true)
  expect(createViolationMatcher(lost)({ ...lost, finding: 'stale' })).toBe(false)
  const error = { check: 'no-uncaught-errors', message: 'old wording', finding: 'n1 threw Error: full' }
  expect(createStoredViolationMatcher(error)({ ...error, message: 'reworded entirely' })).toBe(true)
  expect(createStoredViolationMatcher(error)({ ...error, finding: 'n1 threw Error: empty' })).toBe(false)
})
