import fc from 'fast-check'
import { decodeSnapshot, encodedSize, encodeSnapshot, fitsIn } from 'seedbed/kernel'
import { describe, expect, it } from 'vitest'

const seeded = { seed: 1, numRuns: 300 }
const text = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.constantFrom('~', '~u', '~n1', '\u0001\u0001', '\ud83d'),
)
const plainData = fc.anything({
  key: text,
  values: [text, fc.double(), fc.bigInt(), fc.uint8Array(), fc.constantFrom(null, undefined, true)],
})

describe('the text of a snapshot', () => {
  it('keeps all plain data', () => {
    const keeps = (value: unknown) => void expect(decodeSnapshot(encodeSnapshot(value))).toEqual(value)
    fc.assert(fc.property(plainData, keeps), seeded)
    keeps(['~', 1])
  })

  it('is ordinary JSON where that is enough', () => {
    expect(encodeSnapshot({ a: ['~u', 1] })).toBe('{"a":["~u",1]}')
  })
})

describe('the size of a value', () => {
  it('counts bytes', () => {
    expect(['a', '€', '"', 1n].map(encodedSize)).toEqual([3, 5, 4, 5])
  })

  it('is the least limit in which it fits', () => {
    const isExact = (value: unknown) =>
      fitsIn(value, encodedSize(value)) && !fitsIn(value, encodedSize(value) - 1)
    fc.assert(fc.property(plainData, isExact), seeded)
  })
})
