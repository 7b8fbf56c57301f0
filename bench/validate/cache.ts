import { type Env, run, scenario } from 'seedbed'
import { RandomStreams } from 'seedbed/kernel'
import { Coalescing, ReadThroughCache } from 'seedbed/protocols/cache'
import { cacheEntries, type Eviction } from '../../protocols/cache/entries.js'
import type { CallLimitOptions } from 'seedbed/protocols/gateway'
import { callLimit } from '../../protocols/gateway/limits.js'
import { Context, openLoop, poisson, success } from 'seedbed/protocols/service'
import { type Row, type Section, shareOf, table } from './section.js'

/** Measures caches, shared calls and call limits. */
export async function cacheSection(): Promise<Section> {
  return {
    title: 'Caches, shared calls and limits',
    body: [
      evictionText,
      table(evictionRows(), ' %', 1, 'Che'),
      savedText,
      table(await savedRows(), ' %', 1, 'expected'),
      limitText,
      await limitTable(),
    ].join('\n\n'),
  }
}

const KEYS = 10_000

/** Returns the share of requests for each key according to Zipf's law: it is proportional to 1 / n^exponent for key n. */
function zipf(exponent: number): number[] {
  const weights = Array.from({ length: KEYS }, (_, n) => (n + 1) ** -exponent)
  const total = weights.reduce((sum, weight) => sum + weight, 0)
  return weights.map((weight) => weight / total)
}

/** Returns the number of requests that find their key in a full cache. */
function hits(eviction: Eviction, capacity: number, shares: readonly number[], requests: number): number {
  const entries = cacheEntries<true>(eviction, capacity)
  const random = new RandomStreams(1).get('keys')
  let sum = 0
  const upTo = shares.map((share) => (sum += share))
  let found = 0
  for (let n = -requests / 4; n < requests; n++) {
    const key = String(firstAbove(upTo, random.next()))
    if (entries.get(key) === undefined) entries.set(key, true)
    else if (n >= 0) found++
  }
  return found
}

function firstAbove(ascending: readonly number[], value: number): number {
  let [low, high] = [0, ascending.length - 1]
  while (low < high) {
    const middle = (low + high) >> 1
    if (ascending[middle] > value) high = middle
    else low = middle + 1
  }
  return low
}

/**
 * Returns the expected hit rate with Che's approximation: all keys stay for the same time, which is chosen so that the cache is
 * full.
 */
function expectedHits(eviction: Eviction, capacity: number, shares: readonly number[]): number {
  const isThere = (share: number, time: number): number =>
    eviction === 'lru' ? 1 - Math.exp(-share * time) : (share * time) / (1 + share * time)
  const size = (time: number): number => shares.reduce((sum, share) => sum + isThere(share, time), 0)
  let [low, high] = [0, 1e9]
  for (let step = 0; step < 100; step++) {
    const middle = (low + high) / 2
    if (size(middle) < capacity) low = middle
    else high = middle
  }
  return shares.reduce((sum, share) => sum + share * isThere(share, low), 0)
}

/** A long time, ms, so that rounding to whole microseconds has no effect. */
const TIME = 1_000

/**
 * Returns the share of requests for one key that need no call: the value is cached for TIME, or a call that takes TIME is shared.
 * On average `load` requests arrive within TIME.
 */
async function saved(by: 'cache' | 'coalescing', load: number, requests: number): Promise<number> {
  let [asked, calls] = [0, 0]
  class Reader {
    constructor(private readonly env: Env) {}

    start(): Promise<void> {
      const context = Context.background(this.env)
      const value = success({ value: 0, version: 1 })
      const cache = new ReadThroughCache(this.env, { ttl: TIME, jitter: 0 }, async () => {
        calls++
        return value
      })
      const shared = new Coalescing(this.env, { timeout: 2 * TIME })
      const call = async () => {
        calls++
        await this.env.sleep(TIME)
        return value
      }
      return openLoop(this.env, { arrivals: poisson((load * 1_000) / TIME) }, () => {
        asked++
        return by === 'cache' ? cache.get('k', context) : shared.join('k', context, call)
      })
    }
  }
  const trial = scenario({
    name: 'saved-calls',
    servers: { count: 1, process: Reader },
    duration: (requests * TIME) / load,
    limits: { events: 1e9, virtualMs: 1e12 },
    checks: [],
  })
  await run(trial, { seed: 1, guard: false })
  return (asked - calls) / asked
}

/**
 * Returns the maximum number of calls that a client can make in one second when it asks every ms, with several gateways that
 * count separately.
 */
async function admitted(options: CallLimitOptions, gateways = 1): Promise<number> {
  const times: number[] = []
  class Asker {
    constructor(private readonly env: Env) {}

    async start(): Promise<void> {
      await this.env.sleep(900)
      const limits = Array.from({ length: gateways }, () => callLimit(this.env, options))
      for (; this.env.uptime() < 4_000; await this.env.sleep(1))
        for (const limit of limits) if (limit.take()) times.push(this.env.uptime())
    }
  }
  const trial = scenario({
    name: 'greedy',
    servers: { count: 1, process: Asker },
    duration: 4_000,
    checks: [],
  })
  await run(trial, { seed: 1, guard: false })
  return Math.max(...times.map((from) => times.filter((at) => at >= from && at < from + 1_000).length))
}

const REQUESTS = 400_000

const sample = `${REQUESTS.toLocaleString('en')} requests`

/** Returns a row in percent, with a bound of one point. */
function row(what: string, published: number, share: number): Row {
  const { value, low, high } = shareOf(share * REQUESTS, REQUESTS)
  return {
    what,
    published: published * 100,
    measured: { value: value * 100, low: low * 100, high: high * 100 },
    sample,
    within: 0.01 / published,
  }
}

function evictionRows(): Row[] {
  const rows: Row[] = []
  for (const eviction of ['lru', 'fifo'] as const)
    for (const exponent of [0.8, 1]) {
      const shares = zipf(exponent)
      for (const capacity of [100, 1_000])
        rows.push(
          row(
            `${eviction.toUpperCase()}, exponent ${exponent}, room for ${capacity}`,
            expectedHits(eviction, capacity, shares),
            hits(eviction, capacity, shares, REQUESTS) / REQUESTS,
          ),
        )
    }
  return rows
}

async function savedRows(): Promise<Row[]> {
  const rows: Row[] = []
  for (const [by, what] of [
    ['cache', 'answered by the cache'],
    ['coalescing', 'shared the call of another'],
  ] as const)
    for (const load of [1, 10])
      rows.push(row(`${what}, λT = ${load}`, load / (1 + load), await saved(by, load, REQUESTS)))
  return rows
}

/** Returns exact maxima instead of averages: a client that asks without pause gets exactly this number. */
async function limitTable(): Promise<string> {
  const log = { kind: 'sliding-log', limit: 100, window: 1_000 } as const
  const rows: readonly [string, string, number, number][] = [
    ['sliding log, 100 a second', 'limit', 100, await admitted(log)],
    ['fixed window, 100 a second', '2 · limit', 200, await admitted({ ...log, kind: 'fixed-window' })],
    [
      'token bucket, rate 100, burst 20',
      'burst + rate · t',
      120,
      await admitted({ kind: 'token-bucket', rate: 100, burst: 20 }),
    ],
    ['sliding log in each of 3 gateways', '3 · limit', 300, await admitted(log, 3)],
  ]
  return [
    '| limit | most in a second | | measured | |',
    '| --- | --- | --: | --: | --- |',
    ...rows.map(
      ([what, formula, most, measured]) =>
        `| ${what} | ${formula} | ${most} | ${measured} | ${measured <= most && measured >= 0.99 * most ? '✓' : '**missed**'} |`,
    ),
  ].join('\n')
}

const evictionText = `**The hit rate of a full cache.** ${KEYS.toLocaleString('en')} keys, requested according to Zipf's law. Che's approximation gives each entry the same time in the cache, T, so that the
expected number of entries is its capacity. The share of requests that find their key is Σ pᵢ (1 − e^(−pᵢT)) for LRU, and Σ pᵢ · pᵢT / (1 + pᵢT) for FIFO. Bound: one
point.`

const savedText = `**Requests saved by a time to live and by shared calls.** Requests for one key are random, λT of them within T on average. A value that is cached for T answers
λT / (1 + λT) of them. A call that takes T, and is shared by all requests in that time, saves the same number. Bound: one point.`

const limitText = `**Calls admitted by limits.** A client asks every millisecond. The table shows the maximum number of its calls that are admitted within one second:`
