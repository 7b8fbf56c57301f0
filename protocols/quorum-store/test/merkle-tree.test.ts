import { describe, expect, it } from 'vitest'
import { MerkleTree } from '../record-store.js'

const records = Array.from({ length: 100 }, (_, n) => [`k${n}`, { value: n, time: n }] as const)

/** The leaves in which two trees differ, found as servers find them, and how many hashes it took. */
function differing(a: MerkleTree, b: MerkleTree) {
  let places: readonly number[] = [0]
  let compared = 0
  for (let level = 0; ; level++) {
    const [ours, theirs] = [a.hashes(level, places), b.hashes(level, places)]
    compared += places.length
    places = places.filter((_, i) => ours[i] !== theirs[i])
    if (level === MerkleTree.leaves || places.length === 0) return { places, compared }
    places = MerkleTree.childrenOf(places)
  }
}

describe('Merkle trees', () => {
  it('of equal records are equal, in any order of the records', () => {
    const other = new MerkleTree(
      [...records].reverse().map(([key, { time, value }]) => [key, { time, value }]),
    )
    expect(differing(new MerkleTree(records), other)).toEqual({ places: [], compared: 1 })
  })

  it('lead to the differing records with few hashes', () => {
    for (const [key] of records) {
      const changed = records.map((one) => (one[0] === key ? ([key, null] as const) : one))
      const missing = records.filter((one) => one[0] !== key)
      for (const others of [changed, missing]) {
        const found = differing(new MerkleTree(records), new MerkleTree(others))
        expect(found).toEqual({ places: [MerkleTree.leafOf(key)], compared: 1 + 16 + 16 })
      }
    }
  })
})
