import fc from 'fast-check'
import { decodeSnapshot, encodedSize, encodeSnapshot, fitsIn } from '../../../src/engine/kernel/encoding.js'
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

describe('encodeSnapshot', () => {
  it('round-trips all plain data through decodeSnapshot', () => {
    const keeps = (value: unknown) => void expect(decodeSnapshot(encodeSnapshot(value))).toEqual(value)
    fc.assert(fc.property(plainData, keeps), seeded)
    keeps(['~', 1])
  })

  it('returns ordinary JSON for values that JSON can represent', () => {
    expect(encodeSnapshot({ a: ['~u', 1] })).toBe('{"a":["~u",1]}')
  })
})

describe('encodedSize', () => {
  it('counts the UTF-8 bytes of the encoded value', () => {
    expect(['a', '€', '"', 1n].map(encodedSize)).toEqual([3, 5, 4, 5])
  })

  it('is the smallest limit that fitsIn accepts', () => {
    const isExact = (value: unknown) =>
      fitsIn(value, encodedSize(value)) && !fitsIn(value, encodedSize(value) - 1)
    fc.assert(fc.property(plainData, isExact), seeded)
  })
})
