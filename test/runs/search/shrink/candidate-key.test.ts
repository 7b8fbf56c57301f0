import { expect, it } from 'vitest'
import { getCandidateKey } from '../../../../src/runs/search/shrink/candidate-key.js'

it('getCandidateKey ignores field order and fields without effect', () => {
  const key = (plan: object, seed = 7) =>
    getCandidateKey({ seed, parameters: {}, plan: { faults: [], operations: [], ...plan } })
  expect(key({ calm: true, duration: 5, delays: [], chanceOf: 7 })).toBe(key({ duration: 5, calm: true }))
  expect(new Set([{}, { chanceOf: 8 }, { splits: [] }, { calm: true }].map((plan) => key(plan))).size).toBe(4)
})

it('getCandidateKey tells requests apart by their bytes', () => {
  const key = (...bytes: number[]) => {
    const operations = [{ id: 1, client: 'c1', at: 0, input: { value: Buffer.from(bytes) } }]
    return getCandidateKey({ seed: 1, parameters: {}, plan: { faults: [], operations } })
  }
  expect(key(1, 2)).toBe(key(1, 2))
  expect(new Set([key(1, 2), key(2, 1), key(1, 2, 0), key()]).size).toBe(4)
})
