import fc from 'fast-check'
import { expect, it } from 'vitest'
import { hashToKey } from '../../../../src/runs/search/shrink/candidate-key.js'

it('the key of a text is its own, and always the same', () => {
  fc.assert(
    fc.property(fc.string(), fc.string(), (one, other) => {
      expect(hashToKey(one) === hashToKey(other)).toBe(one === other)
      expect(hashToKey(`${one}`)).toBe(hashToKey(one))
    }),
  )
})

it('no two of many similar texts share one', () => {
  const keys = new Set<string>()
  for (let i = 0; i < 20_000; i++)
    keys.add(hashToKey(JSON.stringify({ faults: [{ at: i }], chanceOf: i % 7 })))
  expect(keys.size).toBe(20_000)
})
