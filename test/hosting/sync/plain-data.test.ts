import { expect, it } from 'vitest'
import { plainData } from '../../../src/hosting/sync/device.js'

const [a, b] = [1, 2].map((id) => ({ id, done: false }))
const [turnedA, turnedB] = [1, 2].map((id) => ({ done: false, id }))
const mapOf = (...keys: unknown[]) => new Map(keys.map((key) => [key, typeof key]))

it.each([
  ['sets of objects', new Set([a, turnedB]), new Set([turnedA, b])],
  ['nested objects', new Set([[{ a }], [{ a: turnedB }]]), new Set([[{ a: turnedA }], [{ a: b }]])],
  ['sets of maps', new Set([mapOf('a', 'c'), mapOf('b')]), new Set([mapOf('c', 'a'), mapOf('b')])],
  ['objects as keys', mapOf(a), mapOf(turnedA)],
  ['keys with the same text', mapOf(1, '1'), mapOf('1', 1)],
])('states are equal in any order of fields and entries: %s', (_what, one, other) => {
  expect(plainData(one)).toEqual(plainData(other))
})

it.each([
  ['the order of a list', new Set([[a, b]]), new Set([[b, a]])],
  ['sets as keys', mapOf(new Set([1])), mapOf(new Set([2]))],
])('states differ in %s', (_what, one, other) => {
  expect(plainData(one)).not.toEqual(plainData(other))
})
