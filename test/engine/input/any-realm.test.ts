import { runInNewContext, runInThisContext } from 'node:vm'
import { expect, it } from 'vitest'
import { sameValue } from '../../../src/checks/history/same-value.js'
import { encode } from '../../../src/engine/kernel/encoding.js'
import { getErrorMessage } from '../../../src/engine/kernel/error-message.js'
import { copyIfHasBytes, seal } from '../../../src/engine/kernel/seal.js'

const foreign = (code: string): unknown => runInNewContext(`(${code})`)
const own = (code: string): unknown => runInThisContext(`(${code})`)

it.each(['{ a: [{ b: 1 }] }', '{ bytes: Uint8Array.of(1, 2) }'])(
  'the message %s is hashed and encoded identically if it comes from another realm',
  (code) => {
    const value = foreign(code)
    expect(seal(value)).toBe(seal(own(code)))
    expect(encode(copyIfHasBytes(value))).toBe(encode(own(code)))
  },
)

it.each(['new Map()', 'new (class A {})()', 'Object.create(Object.create(null))'])(
  'seal rejects the non-plain value %s from another realm',
  (code) => {
    expect(() => seal(foreign(code))).toThrow('only plain data')
  },
)

it.each(['new Map([[0, 1]])', 'new Set([1])', 'Uint8Array.of(1).buffer', '{ a: 1 }'])(
  'sameValue compares %s from another realm by content',
  (code) => {
    expect(sameValue(foreign(code), own(code))).toBe(true)
    expect(sameValue(foreign(code), foreign(code.replace('1', '2')))).toBe(false)
  },
)

it('getErrorMessage returns the message of an error from another realm', () => {
  expect(getErrorMessage(foreign('new Error("full")'))).toBe('full')
})
