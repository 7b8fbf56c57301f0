import { expect, it } from 'vitest'
import { getCandidateKey } from '../../../../src/runs/search/shrink/candidate-key.js'

it('getCandidateKey ignores field order and fields without effect', () => {
  const key = (plan: object, seed = 7) =>
    getCandidateKey({ seed, parameters: {}, plan: { faults: [], operations: [], ...plan } })
  expect(key({ calm: true, duration: 5, delays: [], chanceOf: 7 })).toBe(key({ duration: 5, calm: true }))
  expect(new Set([{}, { chanceOf: 8 }, { splits: [] }, { calm: true }].map((plan) => key(plan))).size).toBe(4)
})
