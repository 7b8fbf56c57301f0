import { describe, expect, it } from 'vitest'
import type { Env, InputError } from 'seedbed'
import { explore, worldModel, type WorldModel, type WorldModelOptions, type WorldView } from 'seedbed/explore'
import { enumerateAdder } from './enumerate-adder.js'

/** Adds up on its disk how often it is asked, and says so. */
class Adder {
  sum = 0
  constructor(protected readonly env: Env) {}
  start(): void {
    this.sum = this.env.disk.read<number>('sum').length
  }
  receive(): void {
    this.sum++
    this.env.disk.append('sum', this.sum)
    this.env.disk.flush()
    this.env.send('c1', { type: 'done', sum: this.sum })
  }
}

/** Asks once for each operation, and forgets. */
class Asker {
  constructor(private readonly env: Env) {}
  invoke(): void {
    this.env.send('n1', { type: 'add' })
  }
}

const adders = (budgets: WorldModelOptions['budgets'], asks = 2): WorldModel =>
  worldModel({
    name: 'adder',
    servers: { count: 1, process: Adder },
    clients: { process: Asker, operations: Array.from({ length: asks }, () => ['add']) },
    budgets,
    history: false,
    properties: [],
  })

/** Ticks; counts its ticks. */
class Ticker {
  ticks: string[] = []
  constructor(protected readonly env: Env) {}
  start(): void {
    this.env.setTimer('tick', 10)
    this.env.setTimer('never', 10)
  }
  timeout(name: string): void {
    this.ticks.push(name)
    this.env.setTimer('tick', 10)
  }
}
const tickers = (
  budgets: WorldModelOptions['budgets'],
  process: WorldModelOptions['servers']['process'] = Ticker,
) => explore(worldModel({ name: 'tickers', servers: { count: 2, process }, budgets, properties: [] }))

describe('worldModel(), which builds an explorable model from processes', () => {
  it.each([
    { asks: 1, crashes: 0, betweenEffects: false, duplication: 0, loss: 0 },
    { asks: 3, crashes: 0, betweenEffects: false, duplication: 0, loss: 0 },
    { asks: 2, crashes: 2, betweenEffects: false, duplication: 0, loss: 0 },
    { asks: 2, crashes: 2, betweenEffects: true, duplication: 0, loss: 0 },
    { asks: 2, crashes: 1, betweenEffects: true, duplication: 2, loss: 0 },
    { asks: 3, crashes: 0, betweenEffects: false, duplication: 1, loss: 2 },
    { asks: 3, crashes: 2, betweenEffects: true, duplication: 1, loss: 1 },
  ])('has the same number of states as an independent enumeration for %o', ({ asks, ...budgets }) => {
    const { states, depth, endedBy } = explore(adders(budgets, asks))
    expect({ states, depth, endedBy }).toEqual({ ...enumerateAdder(asks, budgets), endedBy: 'exhausted' })
  })

  it('has the same number of states depth-first and with partial-order reduction', () => {
    const budgets = { crashes: 2, betweenEffects: true, duplication: 1, loss: 1 }
    const { states, generated } = explore(adders(budgets))
    expect(explore(adders(budgets), { order: 'depth' })).toMatchObject({ states, generated })
    const reduced = explore(adders(budgets), { reduction: true })
    expect(reduced.states).toBe(states)
    expect(reduced.generated).toBeLessThan(generated)
  })

  it('is explored in the same way every time', () => {
    const once = () => {
      const model = adders({ crashes: 1, betweenEffects: true })
      const { states, generated } = explore(model)
      const [initial] = model.initial()
      const seen: string[] = []
      model.successors(initial, (action, next) =>
        seen.push(`${model.describeAction(action)} ⇒ ${model.describeState(next).join(' | ')}`),
      )
      return { states, generated, seen }
    }
    const first = once()
    expect(once()).toEqual(first)
    expect(first.seen.length).toBeGreaterThan(1)
  })

  it('limits how often a timer fires, per node or in total', () => {
    expect(tickers({}).states).toBe(1)
    expect(tickers({ timers: { tick: 2 } }).states).toBe(9)
    expect(tickers({ timers: { tick: { total: 2 } } }).states).toBe(6)
    expect(tickers({ timers: { tick: { each: 1, total: 2 } } }).states).toBe(4)
    expect(tickers({ timers: { tick: 1, never: 1 } }).states).toBe(25)
  })

  it('matches timer budgets by wildcard, and prefers the most specific pattern', () => {
    expect(tickers({ timers: { 't*': { total: 2 } } }).states).toBe(6)
    // "tick" again and again, "never" once: ticks "", t, tt, n, nt, tn at one node.
    expect(tickers({ timers: { '*': { each: 2 } } }).states).toBe(6 ** 2)
    expect(tickers({ timers: { '*': 0, tick: 2 } }).states).toBe(9)
    expect(tickers({ timers: { '*': 0, 'ti*': 2, 't*': 1 } }).states).toBe(9)
  })

  it('explores each listed value for every random number', () => {
    class Dice extends Ticker {
      override timeout(): void {
        const dice = this.env.random('dice')
        this.ticks.push(`${dice.int(1, 2)}${dice.int(1, 2)}`)
      }
    }
    const thrown = (random: number[]) =>
      explore(
        worldModel({
          name: 'dice',
          servers: { count: 1, process: Dice },
          budgets: { timers: { tick: 1 } },
          random,
          properties: [],
        }),
      ).states
    expect([thrown([0]), thrown([0, 0.5])]).toEqual([2, 5])
  })

  it('can deliver a message repeatedly with network: "set"', () => {
    const found = (network: 'set' | 'multiset') =>
      explore(
        worldModel({
          name: 'set',
          servers: { count: 1, process: Adder },
          clients: { process: Asker, operations: [['add']] },
          network,
          history: false,
          properties: [],
          within: ({ nodes }) => (nodes[0].process as Adder).sum < 3,
        }),
      )
    expect(found('multiset')).toMatchObject({ states: 3, endedBy: 'exhausted' })
    expect(found('set')).toMatchObject({ states: 5, endedBy: 'within' })
  })

  it('reports an exception in a handler as a violation of no-uncaught-errors', () => {
    class Fragile extends Ticker {
      override timeout(): void {
        throw new Error('broken')
      }
    }
    const { violations } = tickers({ timers: { tick: 1 } }, Fragile)
    expect(violations.map(({ property, path }) => [property, path.length])).toEqual([
      ['no-uncaught-errors', 1],
    ])
  })

  it('names the line that threw', () => {
    class Fragile extends Ticker {
      override timeout(): void {
        throw new Error('broken')
      }
    }
    const seen = new Set<string>()
    const look = {
      name: 'looks',
      holds: ({ failures }: WorldView) => failures.every(({ error }) => seen.add(error)),
    }
    explore(
      worldModel({
        name: 'fragile',
        servers: { count: 1, process: Fragile },
        budgets: { timers: { tick: 1 } },
        properties: [look],
      }),
    )
    expect([...seen]).toEqual([expect.stringMatching(/^broken at world-model\.test\.ts:\d+$/)])
  })

  it('passes env.note() events to the ghost state, which properties can read', () => {
    class Noting extends Ticker {
      override timeout(): void {
        this.env.note('ticked', { at: this.env.id })
      }
    }
    const { violations, states } = explore(
      worldModel({
        name: 'ghosts',
        servers: { count: 2, process: Noting },
        budgets: { timers: { tick: 1 } },
        ghosts: {
          initial: [] as string[],
          after: (order, { id }, notes) => (notes.length > 0 ? [...order, id] : order),
        },
        properties: [{ name: 'n1 first', holds: ({ ghosts }) => ghosts[0] !== 'n2' }],
      }),
      { stopAt: 'never' },
    )
    expect([violations.length, states]).toEqual([1, 5])
  })

  it('describes a process state with circular references', () => {
    class Pair extends Ticker {
      readonly other: { readonly of: Pair } = { of: this }
    }
    const world = worldModel({
      name: 'pairs',
      servers: { count: 1, process: Pair },
      budgets: { timers: { tick: 1 } },
      properties: [],
    })
    expect(world.describeState(world.initial()[0])).toEqual([
      'n1: ticks [], other {"of":{"ticks":[],"other":"…"}}, timers tick',
    ])
  })

  it('rejects invalid options, and names the field', () => {
    const field = (options: Partial<WorldModelOptions>): string => {
      try {
        worldModel({ name: 'x', servers: { count: 1, process: Ticker }, properties: [], ...options })
      } catch (error) {
        return (error as InputError).message
      }
      return 'accepted'
    }
    expect(field({ budgets: { crashes: -1 } })).toBe(
      'budgets.crashes must be a non-negative integer, but got -1.',
    )
    expect(field({ budgets: { timers: { tick: { total: 0.5 } } } })).toMatch(
      /^budgets\.timers\.tick\.total must be .* got 0\.5/,
    )
    expect(field({ servers: { count: 0, process: Ticker } })).toMatch(/^servers\.count must be .* got 0/)
    expect(field({ timing: 'synchronous', network: 'set' })).toMatch(
      /^timing: "synchronous" requires the network/,
    )
    expect(field({ random: [1] })).toMatch(/^random\[0\] must be a number in \[0, 1\), but got 1/)
  })
})
