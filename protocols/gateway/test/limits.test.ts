import { describe, expect, it } from 'vitest'
import { run, scenario, type Env } from 'seedbed'
import { apiGateway, type CallLimitOptions } from 'seedbed/protocols/gateway'
import { callLimit } from '../limits.js'

/** Asks every 10 ms. Returns when calls went through, ms. */
async function admitted(options: CallLimitOptions, from = 0): Promise<number[]> {
  const times: number[] = []
  class Asker {
    constructor(private readonly env: Env) {}

    async start(): Promise<void> {
      await this.env.sleep(from)
      const limit = callLimit(this.env, options)
      for (; this.env.uptime() < 3_000; await this.env.sleep(10))
        if (limit.take()) times.push(this.env.uptime())
    }
  }
  const asking = scenario({
    name: 'asking',
    servers: { count: 1, process: Asker },
    duration: 3_000,
    checks: [],
  })
  await run(asking, { seed: 1 })
  return times
}

/** The most calls in a window of 1 s. */
const most = (times: readonly number[]): number =>
  Math.max(...times.map((start) => times.filter((at) => at >= start && at < start + 1_000).length))

describe('the most calls of a client in any second', () => {
  it('is the limit of a sliding log', async () => {
    expect(most(await admitted({ kind: 'sliding-log', limit: 10, window: 1_000 }, 900))).toBe(10)
  })

  it('is twice the limit of a fixed window', async () => {
    expect(most(await admitted({ kind: 'fixed-window', limit: 10, window: 1_000 }, 900))).toBe(20)
  })

  it('is the burst of a token bucket plus its rate', async () => {
    expect(most(await admitted({ kind: 'token-bucket', rate: 10, burst: 5 }, 900))).toBe(14)
  })
})

describe('options', () => {
  const options = { keys: [], issuer: 'i', audience: 'a', routes: [] }
  it.each([
    [{ timeout: 0 }, /timeout must be a positive number/],
    [{ leeway: -1 }, /leeway must be a non-negative/],
    [{ limit: { kind: 'leaky' } as never }, /limit.kind is "leaky"; it must be one of token-bucket/],
    [
      { limit: { kind: 'sliding-log', limit: 0, window: 1 } as const },
      /limit: limit must be a positive number/,
    ],
  ])('%j is refused', (wrong, message) => {
    expect(() => apiGateway({ ...options, ...wrong })).toThrow(message)
  })
})
