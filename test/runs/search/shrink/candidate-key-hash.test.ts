import fc from 'fast-check'
import { expect, it } from 'vitest'
import { hashToKey } from '../../../../src/runs/search/shrink/hash-to-key.js'

it('hashToKey gives two strings the same key exactly if they are equal', () => {
  fc.assert(
    fc.property(fc.string(), fc.string(), (one, other) => {
      expect(hashToKey(one) === hashToKey(other)).toBe(one === other)
      expect(hashToKey(`${one}`)).toBe(hashToKey(one))
    }),
  )
})

it('hashToKey has no collisions among 20,000 similar strings', () => {
  const keys = new Set<string>()
  for (let i = 0; i < 20_000; i++)
    keys.add(hashToKey(JSON.stringify({ faults: [{ at: i }], chanceOf: i % 7 })))
  expect(keys.size).toBe(20_000)
})
