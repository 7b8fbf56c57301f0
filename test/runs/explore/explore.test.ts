import { describe, expect, it } from 'vitest'
import { explore, exploring, type ExploreOptions, type Model, worldModel } from 'seedbed/explore'
import { follow, naive, nearest } from './naive.js'
import { randomGraph, randomRules } from './random-models.js'

const seeds = Array.from({ length: 150 }, (_, seed) => seed)
const orders = ['breadth', 'depth'] as const

/** Counts up from 0, and beyond any bound. */
const counting: Model<number, 'up'> = {
  name: 'counting',
  properties: [{ name: 'below-seven', kind: 'always', holds: (n) => n < 7 }],
  initial: () => [0],
  successors: (n, visit) => visit('up', n + 1),
  key: (n) => n,
  describeAction: String,
  describeState: (n) => [String(n)],
}

describe('the model checker explore()', () => {
  it.each(orders)('counts the same states as a naive search, %s-first', (order) => {
    for (const seed of seeds) {
      for (const keys of ['number', 'text'] as const) {
        const model = randomGraph(seed, keys)
        const { distances, generated, depth } = naive(model)
        const found = explore(model, { order, stopAt: 'never' })
        expect(found).toMatchObject({
          model: model.name,
          states: distances.size,
          generated,
          complete: true,
          endedBy: 'exhausted',
        })
        if (order === 'breadth') expect(found.depth).toBe(depth)
        else expect(found.depth).toBeGreaterThanOrEqual(depth)
      }
    }
  })

  it('finds each reachable violation, with a shortest path if breadth-first', () => {
    let violated = 0
    for (const seed of seeds) {
      const model = randomGraph(seed, 'number')
      const least = nearest(model, naive(model), 'good')
      for (const order of orders) {
        const { violations, verdict, endedBy } = explore(model, { order })
        expect(violations.map(({ property }) => property)).toEqual(least === undefined ? [] : ['good'])
        if (least === undefined) continue
        violated++
        expect({ verdict, endedBy }).toEqual({ verdict: 'fail', endedBy: 'violation' })
        const { initial, path } = violations[0]
        const last = follow(model, initial, path)
        expect(model.properties[0].holds(last)).toBe(false)
        if (order === 'breadth') expect(path).toHaveLength(least)
      }
    }
    expect(violated).toBeGreaterThan(50)
  })

  it('has a gap for an unreached "sometimes" property only after a complete search', () => {
    const verdicts = new Set<string>()
    for (const seed of seeds) {
      const model = randomGraph(seed, 'text')
      const all = naive(model)
      if (nearest(model, all, 'good') !== undefined) continue
      const reachable = [...all.distances.keys()].some((text) => model.properties[1].holds(JSON.parse(text)))
      const { verdict, reached, unreached } = explore(model)
      expect({ verdict, reached, unreached }).toEqual(
        reachable
          ? { verdict: 'pass', reached: ['wanted'], unreached: [] }
          : { verdict: 'undecided', reached: [], unreached: ['wanted'] },
      )
      verdicts.add(verdict)
      if (all.distances.size === 1) continue
      const bounded = explore(model, { states: 1 })
      expect(bounded).toMatchObject({ states: 1, endedBy: 'states', complete: false, verdict: 'undecided' })
    }
    expect(verdicts).toEqual(new Set(['pass', 'undecided']))
  })

  it.each(orders)('visits exactly the states within the depth limit, %s-first', (order) => {
    for (const seed of seeds) {
      const model = randomGraph(seed, 'number')
      const { distances } = naive(model)
      for (const depth of [1, 2, 3, 5]) {
        const near = [...distances.values()].filter((distance) => distance < depth)
        const found = explore(model, { order, depth, stopAt: 'never' })
        expect(found.states).toBe(near.length)
        expect(found.complete).toBe(found.endedBy === 'exhausted')
        if (near.length < distances.size) expect(found.endedBy).toBe('depth')
        expect(found.depth).toBeLessThanOrEqual(depth)
      }
    }
  })

  it('gives the same result each time', () => {
    for (const seed of seeds.slice(0, 30))
      for (const options of [{}, { order: 'depth' }, { reduction: true }] as ExploreOptions[])
        expect(explore(randomRules(seed), options)).toEqual(explore(randomRules(seed), options))
  })

  it('stops at the first violation, at a given property or never, depending on stopAt', () => {
    const two: Model<number, 'up'> = {
      ...counting,
      properties: [...counting.properties, { name: 'below-five', kind: 'always', holds: (n) => n < 5 }],
    }
    const lengths = (options: ExploreOptions) =>
      explore(two, options).violations.map(({ property, path }) => [property, path.length])
    expect(lengths({})).toEqual([['below-five', 5]])
    const both = [
      ['below-five', 5],
      ['below-seven', 7],
    ]
    expect(lengths({ stopAt: { property: 'below-seven' } })).toEqual(both)
    expect(lengths({ stopAt: 'never', states: 20 })).toEqual(both)
  })

  it('is undecided if the within() bound of the model cut the search short', () => {
    const bounded: Model<number, 'up'> = { ...counting, properties: [], within: (n) => n < 3 }
    expect(explore(bounded)).toMatchObject({
      states: 4,
      generated: 4,
      depth: 4,
      endedBy: 'within',
      complete: false,
      verdict: 'undecided',
    })
  })

  it('returns an undecided partial result when it is aborted', () => {
    const signal = { aborted: false }
    const endless: Model<number, 'up'> = { ...counting, properties: [] }
    const portions = exploring(endless, { signal })
    const first = portions.next()
    expect(first).toMatchObject({ done: false, value: { waiting: 1 } })
    signal.aborted = true
    const { done, value } = portions.next()
    expect(done).toBe(true)
    expect(value).toMatchObject({ endedBy: 'interrupted', complete: false, verdict: 'undecided' })
  })

  it('distinguishes state keys that differ only in their high bits', () => {
    const high: Model<number, 'up'> = {
      ...counting,
      properties: [],
      initial: () => [0],
      successors: (n, visit) => {
        if (n < 3000) visit('up', n + 1)
      },
      key: (n) => n * 2 ** 40,
    }
    expect(explore(high)).toMatchObject({ states: 3001, complete: true })
  })

  it('rejects options that are invalid or that the model does not support', () => {
    const refused = (options: ExploreOptions) => () => explore(counting, options)
    expect(refused({ symmetry: true })).toThrow(/symmetry: the model "counting" declares no symmetry/)
    expect(refused({ reduction: true })).toThrow(
      /reduction: the model "counting" declares no independent actions/,
    )
    expect(refused({ depth: 0 })).toThrow(/depth must be a positive integer, but got 0/)
    expect(refused({ stopAt: { property: 'below-sven' } })).toThrow(/did you mean "below-seven"\?/)
    expect(() => explore(randomRules(1), { reduction: true, depth: 3 })).toThrow(
      /reduction: cannot be combined with a depth limit/,
    )
  })

  it('rejects state keys that are not safe integers, or that mix numbers and strings', () => {
    for (const key of [0.5, NaN, 2 ** 60])
      expect(() => explore({ ...counting, key: (n) => (n === 2 ? key : n) })).toThrow(
        /the key of a state must be a safe integer/,
      )
    expect(() => explore({ ...counting, key: (n) => (n === 2 ? 'two' : n) })).toThrow(
      /the key of a state must be a safe integer/,
    )
    expect(() => explore({ ...counting, key: (n) => (n === 2 ? 2 : `n${n}`) })).toThrow(
      /only strings or only integers/,
    )
  })
})

describe('partial-order reduction', () => {
  it('reaches all states with fewer transitions', () => {
    let saved = 0
    for (let seed = 0; seed < 1500; seed++) {
      const model = randomRules(seed)
      const { distances, generated } = naive(model)
      for (const order of orders) {
        const found = explore(model, { order, reduction: true, stopAt: 'never' })
        expect([seed, found.states]).toEqual([seed, distances.size])
        expect(found.generated).toBeLessThanOrEqual(generated)
        saved += generated - found.generated
        const least = nearest(model, naive(model), 'not-all-one')
        expect(found.violations).toHaveLength(least === undefined ? 0 : 1)
      }
    }
    expect(saved).toBeGreaterThan(1000)
  })

  it('rejects a model whose actions lead to several states', () => {
    const model: Model<number, 'up'> = {
      ...counting,
      properties: [],
      successors: (n, visit) => {
        visit('up', n + 1)
        visit('up', n + 2)
      },
      independent: () => false,
    }
    expect(() => explore(model, { reduction: true, states: 9 })).toThrow(/takes the action up twice/)
  })
})

describe('the memory budget of explore()', () => {
  /** A tree of words. Each state has `padding` numbers that its key omits. */
  const createWords = (
    padding: number,
    longest = Infinity,
  ): Model<{ word: string; data: number[] }, string> => ({
    name: 'words',
    properties: [
      { name: 'not-found', kind: 'always', holds: ({ word }) => word !== '\u00ffa\u20ac\u20ac\u20ac\u20ac' },
    ],
    initial: () => [{ word: '', data: [] }],
    successors({ word }, visit) {
      if (word.length >= longest) return
      for (const letter of 'a\u00ff\u20ac')
        visit(letter, { word: word + letter, data: new Array<number>(padding).fill(0) })
    },
    key: ({ word }) => word,
    describeAction: String,
    describeState: ({ word }) => [word],
  })

  it.each(orders)('ends an endless model as undecided, %s-first', (order) => {
    const result = explore({ ...createWords(10), properties: [] }, { order, memory: 0.1 })
    expect(result).toMatchObject({ verdict: 'undecided', endedBy: 'memory', complete: false })
    expect(result.states).toBeGreaterThan(50)
  })

  it('computes waiting states again if they do not fit, with the same result', () => {
    const model = createWords(100, 6)
    const result = explore(model, { memory: 0.25, stopAt: 'never' })
    expect(result).toMatchObject({ states: 1093, endedBy: 'exhausted' })
    expect(result).toEqual(explore(model, { stopAt: 'never' }))
  })

  it('finds the same states of random models if few waiting states fit', () => {
    let compared = 0
    for (const seed of seeds.slice(0, 20))
      for (const reduction of [false, true]) {
        const options = { reduction, stopAt: 'never' } as const
        const result = explore(randomRules(seed), { ...options, memory: 0.02 })
        if (result.endedBy === 'memory') continue
        compared++
        expect(result).toEqual(explore(randomRules(seed), options))
      }
    expect(compared).toBeGreaterThan(20)
  })

  it('counts the states of processes', () => {
    class Growing {
      log: string[] = []
      constructor(private readonly env: { send(to: string, message: unknown): void }) {}
      start(): void {
        this.env.send('n1', 'again')
      }
      receive(): void {
        this.log.push('x'.repeat(100))
        this.start()
      }
    }
    const model = worldModel({ name: 'growing', servers: { count: 1, process: Growing }, properties: [] })
    const { endedBy, states } = explore(model, { memory: 0.2 })
    expect(endedBy).toBe('memory')
    expect(states).toBeLessThan(50)
  })

  it('rejects a budget that is no positive number', () => {
    expect(() => explore(counting, { memory: 0 })).toThrow(/memory must be a positive number of MB/)
  })
})

it('explores a copy of a world model with other keys like the original', () => {
  class Greeter {
    heard = 0
    constructor(private readonly env: { send(to: string, message: unknown): void }) {}
    start(): void {
      this.env.send('n1', 'hello')
    }
    receive(): void {
      this.heard++
    }
  }
  const model = worldModel({ name: 'greeters', servers: { count: 3, process: Greeter }, properties: [] })
  expect(explore({ ...model, key: (state) => `own ${model.key(state)}` }).states).toBe(8)
  expect(explore(model).states).toBe(8)
})
