import { describe, expect, it } from 'vitest'
import {
  takeFullSnapshot,
  SnapshotBudget,
  takeSnapshot,
} from '../../../../src/runs/search/reflection/object-snapshot.js'

const numbers = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

/** Each with a change, which must be noticed and taken back. */
const small: [name: string, object: object, change: () => void][] = (() => {
  const map = new Map([['a', 1]])
  const set = new Set([1, 2])
  const list = [1, 2, 3]
  const record: Record<string, number> = { a: 1 }
  const buffer = Buffer.from('seedbed')
  const middle = new Uint8Array(new ArrayBuffer(20), 3, 10)
  const unaligned = new Uint8Array(8).subarray(1, 2)
  return [
    ['one unaligned byte', unaligned, () => unaligned.fill(7)],
    ['a map', map, () => map.set('a', 2).set('b', 3)],
    ['a set', set, () => set.delete(1)],
    ['an array', list, () => list.splice(1, 1)],
    ['an object', record, () => Object.assign(record, { a: 2, b: 2 })],
    ['a Buffer', buffer, () => buffer.write('S')],
    ['a part of an ArrayBuffer', middle, () => middle.fill(7, 9)],
  ]
})()

describe('takeSnapshot', () => {
  it.each(small)('detects and reverts a change to %s', (_name, object, change) => {
    const before = structuredClone(object)
    const contents = takeSnapshot(object)
    expect(contents.isSame()).toBe(true)
    change()
    expect(contents.isSame()).toBe(false)
    contents.restore()
    expect(structuredClone(object)).toEqual(before)
    expect(contents.isSame()).toBe(true)
  })

  it('captures only the first 10,000 entries of a large Map, unlike takeFullSnapshot', () => {
    const map = new Map(numbers(20_000).map((key) => [key, key]))
    const contents = takeSnapshot(map)
    expect(contents.isWhole).toBe(false)
    expect(contents.entries).toHaveLength(10_000)
    map.delete(19_999)
    expect(contents.isSame()).toBe(false)
    contents.restore()
    expect(map.size).toBe(19_999)
    const whole = takeFullSnapshot(map)
    map.clear()
    whole.restore()
    expect(map.size).toBe(19_999)
  })

  it('shares one SnapshotBudget across objects', () => {
    const allowance = new SnapshotBudget(15_000, 1_000)
    const read = numbers(3).map(() => takeSnapshot(new Set(numbers(9_000)), allowance).entries.length)
    expect(read).toEqual([9_000, 6_000, 0])
    takeSnapshot(new Uint8Array(1e6), allowance)
    expect(allowance.words).toBe(0)
  })

  it('detects one changed byte in a megabyte', () => {
    const table = new Uint8Array(1e6)
    const contents = takeSnapshot(table)
    table[654_321] = 1
    expect(contents.isSame()).toBe(false)
  })

  it('treats a transferred buffer as changed, and does not throw on restore', () => {
    const table = new Uint8Array(100)
    const contents = takeSnapshot(table)
    structuredClone(null, { transfer: [table.buffer] })
    expect(contents.isSame()).toBe(false)
    expect(() => contents.restore()).not.toThrow()
  })
})

it('restoring an object snapshot keeps the getters of the object', () => {
  const object: Record<string, number> = {
    old: 1,
    get computed() {
      return 2
    },
  }
  const contents = takeSnapshot(object)
  Object.assign(object, { old: 3, added: 4 })
  contents.restore()
  expect(object).toEqual({ old: 1, computed: 2 })
})
