import { runInNewContext, runInThisContext } from 'node:vm'
import { expect, it } from 'vitest'
import { sameValue } from '../../../src/checks/history/same-value.js'
import { encode } from '../../../src/engine/kernel/encoding.js'
import { getErrorMessage } from '../../../src/engine/kernel/error-message.js'
import { copyIfHasBytes, seal } from '../../../src/engine/kernel/seal.js'

const foreign = (code: string): unknown => runInNewContext(`(${code})`)
const own = (code: string): unknown => runInThisContext(`(${code})`)

it.each(['{ a: [{ b: 1 }] }', '{ bytes: Uint8Array.of(1, 2) }'])(
  'sends %s of another realm like its own',
  (code) => {
    const value = foreign(code)
    expect(seal(value)).toBe(seal(own(code)))
    expect(encode(copyIfHasBytes(value))).toBe(encode(own(code)))
  },
)

it.each(['new Map()', 'new (class A {})()', 'Object.create(Object.create(null))'])(
  'refuses to send %s',
  (code) => {
    expect(() => seal(foreign(code))).toThrow('only plain data')
  },
)

it.each(['new Map([[0, 1]])', 'new Set([1])', 'Uint8Array.of(1).buffer', '{ a: 1 }'])(
  'compares the contents of %s',
  (code) => {
    expect(sameValue(foreign(code), own(code))).toBe(true)
    expect(sameValue(foreign(code), foreign(code.replace('1', '2')))).toBe(false)
  },
)

it('reads the message of an error', () => {
  expect(getErrorMessage(foreign('new Error("full")'))).toBe('full')
})
