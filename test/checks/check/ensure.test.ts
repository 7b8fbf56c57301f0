import assert from 'node:assert'
import { describe, expect, it } from 'vitest'
import {
  always,
  at,
  type Check,
  ensure,
  type Env,
  run,
  scenario,
  type ScenarioOptions,
  services,
} from 'seedbed'

/** Sells one item every 10 ms. */
class Shop {
  stock = 2
  constructor(private readonly env: Env) {}
  start(): void {
    this.env.setTimer('sell', 10)
  }
  timeout(): void {
    this.stock--
    this.start()
  }
}
interface Shops {
  readonly east: Shop
  readonly west: Shop
}

const judged = (check: Check, faults: ScenarioOptions['faults'] = []) =>
  run(
    scenario({
      name: 'shops',
      servers: services({ east: Shop, west: Shop }),
      faults,
      duration: 100,
      checks: [check],
    }),
    { seed: 1 },
  )

describe('the ensure() check', () => {
  it('passes while its condition is true', async () => {
    const { verdict } = await judged(
      ensure<Shops>('alike', ({ east, west }) => Math.abs(east.stock - west.stock) <= 1),
    )
    expect(verdict).toBe('pass')
  })

  it.each<[(shops: Shops) => boolean | string, RegExp]>([
    [({ west }) => west.stock >= 0, /^the condition is false after an event of west$/],
    [({ west }) => west.stock >= 0 || `the stock is ${west.stock}`, /^the stock is -1$/],
    [
      ({ west }) => (assert(west.stock >= 0, 'oversold'), true),
      /AssertionError: oversold at ensure\.test\.ts/,
    ],
  ])('fails at the first event that violates its condition (case %#)', async (condition, message) => {
    const { violations } = await judged(ensure('in-stock', condition))
    expect(violations).toMatchObject([
      { check: 'in-stock', at: 30, message: expect.stringMatching(message) as string },
    ])
  })

  it('skips its condition while a server that the condition reads is down', async () => {
    const faults = [at(15).crash('west').until(80)]
    const named = await judged(
      ensure<Shops>('in-stock', ({ west }) => west.stock >= 0),
      faults,
    )
    const listed = await judged(
      ensure(
        'both',
        (shops) => Object.keys(shops).join() === 'east,west' || Object.keys(shops).join() === 'east',
      ),
      faults,
    )
    expect([named.verdict, listed.verdict]).toEqual(['pass', 'pass'])
  })

  it('omits crashed servers when its condition iterates over all servers', async () => {
    const stocked = ensure('stocked', (shops) => Object.values<Shop>(shops).every(({ stock }) => stock > -5))
    const { violations } = await judged(stocked, [at(15).crash('east')])
    expect(violations).toMatchObject([{ at: 70, node: 'west' }])
  })

  it.each<[string, (shops: any) => unknown, string]>([
    [
      'returns nothing',
      ({ east }: Shops) => void east.stock,
      'returned nothing; expected true if the condition holds',
    ],
    ['is async', ({ west }: Shops) => Promise.resolve(west.stock > 0), 'returned a promise'],
    // oxlint-disable-next-line typescript/require-await
    [
      'is async and reads a server that has not started',
      async ({ west }: Shops) => west.stock > 0,
      'returned a promise',
    ],
    ['returns a number', ({ east }: Shops) => east.stock, 'returned 2;'],
    ['returns a list', () => [], 'returned [];'],
    ['returns a function', () => () => true, 'expected true if the condition holds'],
    [
      'misspells a server',
      ({ eest }: { eest: Shop }) => eest.stock > 0,
      '"eest" is not a server; did you mean "east"?',
    ],
  ])('rejects a condition that %s', async (_, condition, message) => {
    await expect(judged(ensure('wrong', condition as () => boolean))).rejects.toThrow(message)
  })

  it('fails if its condition throws', async () => {
    const { violations } = await judged(
      ensure<{ east: { items: string[] } }>('wrong', ({ east }) => east.items.length > 0),
    )
    expect(violations[0].message).toMatch(/^the check wrong threw: TypeError/)
  })

  it('is undecided if its condition could never be evaluated', async () => {
    const servers = services({
      east: (env: Env & { exit(reason: string): never }) => ({ start: () => env.exit('closed') }),
    })
    const closed = scenario({
      name: 'closed',
      servers,
      duration: 100,
      checks: [ensure<Shops>('in-stock', ({ east }) => east.stock > 0)],
    })
    expect((await run(closed, { seed: 1 })).undecided[0]).toContain('in-stock judged nothing')
  })
})

it('always() rejects a predicate that returns a function instead of a boolean', async () => {
  await expect(judged(always('nested', (() => () => false) as never))).rejects.toThrow(
    'expected true or false',
  )
})
