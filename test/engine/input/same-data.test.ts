import { expect, it } from 'vitest'
import { isSameData } from '../../../src/engine/input/same-data.js'

it('isSameData compares nested data by value, and distinguishes undefined from missing fields', () => {
  const data = () => ({ a: [1, NaN, { b: null }], c: 'd', e: undefined })
  expect(isSameData(data(), data())).toBe(true)
  const others = [
    { ...data(), c: 'e' },
    { ...data(), f: undefined },
    { ...data(), a: [1, NaN] },
    { a: data().a, c: 'd', f: undefined },
    [],
    null,
  ]
  for (const other of others)
    expect([isSameData(data(), other), isSameData(other, data())]).toEqual([false, false])
  expect(isSameData({}, [])).toBe(false)
})

it('isSameData compares binary data by its bytes', () => {
  const bytes = (last: number) => Uint8Array.of(9, 1, last).subarray(1)
  const view = (last: number) => new DataView(bytes(last).buffer, 1)
  expect([isSameData(bytes(2), Buffer.from([1, 2])), isSameData(view(2), bytes(2).slice().buffer)]).toEqual([
    true,
    true,
  ])
  expect([
    isSameData(bytes(2), bytes(3)),
    isSameData(view(2), view(3)),
    isSameData(bytes(2), bytes(2).subarray(1)),
  ]).not.toContain(true)
})
