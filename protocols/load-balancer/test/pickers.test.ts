import { describe, expect, it } from 'vitest'
import { RandomStream } from 'seedbed'
import { RandomStreams } from 'seedbed/kernel'
import {
  ClientAddress,
  LeastRequest,
  Maglev,
  PeakEwma,
  RingHash,
  RoundRobin,
  TwoChoices,
  WeightedRoundRobin,
  type Picker,
  type UpstreamHost,
} from 'seedbed/protocols/load-balancer'
import { pickers } from '../pickers.js'

const host = (id: string, weight = 1, active = 0) => ({ id, weight, active })
const abc = [host('a'), host('b'), host('c')]
const random = () => new RandomStreams(1).get('picker')
/** Always draws the least number. */
const first = () => new RandomStream('first', () => () => 0)

const pick = (picker: Picker, hosts: readonly UpstreamHost[], key = '', at = 0, members = hosts) =>
  picker.pick(hosts, { key, at, members })?.id
const picks = (picker: Picker, hosts: readonly UpstreamHost[], n: number) =>
  Array.from({ length: n }, () => pick(picker, hosts)).join('')
const keys = Array.from({ length: 500 }, (_, i) => `10.${i}.0.1`)

describe('every picker', () => {
  it.each(Object.entries(pickers))('%s chooses the only host, and has this name', (name, Class) => {
    const picker = new Class(random())
    expect([picker.name, pick(picker, [host('a', 1, 7)], 'key')]).toEqual([name, 'a'])
  })
})

describe('weighted round robin', () => {
  it('spreads the turns of a heavy host', () => {
    const hosts = [host('a', 5), host('b'), host('c')]
    expect(picks(new WeightedRoundRobin(first()), hosts, 14)).toBe('aabacaaaabacaa')
  })

  it('continues its schedule when a new array has the same hosts', () => {
    const hosts = [host('a', 5), host('b'), host('c')]
    const picker = new WeightedRoundRobin(first())
    expect(Array.from({ length: 7 }, () => pick(picker, [...hosts])).join('')).toBe('aabacaa')
  })
})

describe('round robin', () => {
  it('does not always begin with the same host', () => {
    const begins = [1, 2, 3, 4, 5, 6].map((seed) =>
      pick(new RoundRobin(new RandomStreams(seed).get('picker')), abc),
    )
    expect(new Set(begins).size).toBeGreaterThan(1)
  })
})

describe('choices by active requests', () => {
  it('never chooses the busier of two hosts', () => {
    expect(picks(new TwoChoices(random()), [host('a', 1, 2), host('b', 1, 1)], 50)).toBe('b'.repeat(50))
  })

  it('chooses the least busy host, and considers different weights', () => {
    expect(pick(new LeastRequest(random()), [host('a', 1, 2), host('b', 1, 1), host('c', 1, 2)])).toBe('b')
    const shares = picks(new LeastRequest(first()), [host('a', 1, 0), host('b', 3, 8)], 8)
    expect(shares.replaceAll('b', '')).toHaveLength(6)
  })
})

describe('peak EWMA', () => {
  it('reacts to a high latency at once, forgets it slowly, and tries a new host first', () => {
    const picker = new PeakEwma(random())
    const [a, b, c] = abc
    picker.ended(a, { at: 0, took: 10, failed: false })
    picker.ended(b, { at: 0, took: 20, failed: false })
    expect(pick(picker, [a, b])).toBe('a')
    picker.ended(a, { at: 0, took: 200, failed: false })
    picker.ended(a, { at: 0, took: 1, failed: false })
    expect(pick(picker, [a, b])).toBe('b')
    expect(pick(picker, [b, c])).toBe('c')
  })
})

describe('choices by key', () => {
  it.each([
    ['ring hash', () => new RingHash()],
    ['Maglev', () => new Maglev(undefined, { tableSize: 251 })],
    ['client address', () => new ClientAddress()],
  ])('%s does not depend on the order of the hosts', (_name, make) => {
    const [one, other] = [make(), make()]
    const backwards = [...abc].reverse()
    expect(keys.map((key) => pick(one, abc, key))).toEqual(keys.map((key) => pick(other, backwards, key)))
  })

  it('moves only the keys of a host that leaves the ring', () => {
    const picker = new RingHash()
    const before = keys.map((key) => pick(picker, abc, key))
    const after = keys.map((key) => pick(picker, abc.slice(1), key))
    expect(after.filter((to, i) => to !== before[i] && before[i] !== 'a')).toEqual([])
  })

  it('skips a full host', () => {
    const home = pick(new RingHash(), abc, 'key')!
    const loaded = abc.map(({ id }) => host(id, 1, id === home ? 3 : 0))
    expect(pick(new RingHash(), loaded, 'key')).not.toBe(home)
    expect(pick(new RingHash(undefined, { balance: Infinity }), loaded, 'key')).toBe(home)
  })

  it('keeps the clients of a network together, and with an available host', () => {
    const picker = new ClientAddress()
    for (const key of keys) {
      const home = pick(picker, abc, key)
      expect(pick(picker, abc, key.replace(/1$/, '200'))).toBe(home)
      const left = abc.filter(({ id }) => id !== 'a')
      if (home === 'a') expect(['b', 'c']).toContain(pick(picker, left, key, 0, abc))
      else expect(pick(picker, left, key, 0, abc)).toBe(home)
    }
  })

  it.each([
    [() => new Maglev(undefined, { tableSize: 100 }), 'tableSize is 100, but must be a prime'],
    [() => new RingHash(undefined, { balance: 0.5 }), 'balance is 0.5; it must be 1 or more'],
  ])('refuses what makes no sense', (make, message) => {
    expect(make).toThrow(message)
  })
})
