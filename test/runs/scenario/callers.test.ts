import { describe, expect, it } from 'vitest'
import { at, callers, run, scenario, services, type CallersOptions } from 'seedbed'

class Shop {
  serve({ n }: { n: number }) {
    if (n === 2) throw new Error('out of stock')
    return `order ${n}`
  }
}

const shopFor = (
  options: Partial<CallersOptions<{ n: number }>>,
  faults = [at(0).pause('shop').lasting(1)],
) =>
  scenario({
    name: 'shop',
    servers: services({ shop: Shop }),
    clients: callers('shop', { request: ({ n }) => ({ n }), ...options }),
    duration: 1_000,
    faults,
    checks: [],
  })

describe('clients created by callers()', () => {
  it('send requests sequentially, and record the outcome of each', async () => {
    const { history, verdict } = await run(shopFor({ count: 1, requests: 3 }), { seed: 1 })
    expect(verdict).toBe('pass')
    expect(history).toMatchObject([
      { process: 'c1', input: { n: 1 }, outcome: 'ok', output: 'order 1' },
      { process: 'c1', input: { n: 2 }, outcome: 'info', output: 'out of stock' },
      { process: 'c1.1', input: { n: 3 }, outcome: 'ok', output: 'order 3' },
      { process: 'c1.1', input: { n: 4 }, outcome: 'ok', output: 'order 4' },
    ])
  })

  it('record an unknown outcome (info) for a request that times out', async () => {
    const silent = shopFor({ count: 1, requests: 1, timeout: 50 }, [at(0).pause('shop').lasting(999)])
    const { history } = await run(silent, { seed: 1 })
    expect(history[0]).toMatchObject({ outcome: 'info', output: 'no reply from shop within 50 ms' })
  })

  it('generate a new request for each attempt in the recovery phase', async () => {
    const busy = () => {
      let asked = 0
      return { serve: () => (++asked < 5 ? Promise.reject(new Error('busy')) : 'done') }
    }
    const of = scenario({
      name: 'busy',
      servers: services({ shop: busy }),
      clients: callers('shop', { count: 1, requests: 1, request: ({ n }) => n }),
      duration: 100,
      checks: [],
    })
    const { history } = await run(of, { seed: 1 })
    expect(history.map(({ input }) => input)).toEqual([1, 2, 3, 4, 5])
  })

  it.each<[object, string]>([
    [{ requets: 3 }, 'did you mean "requests"?'],
    [{ requests: -1 }, 'callers.requests must be a non-negative integer, but got -1'],
    [{ timeout: 0 }, 'callers.timeout must be a positive number of milliseconds, but got 0'],
    [{ request: 'o-1' }, 'callers.request must be a function that returns a request, but got "o-1"'],
  ])('reject the options %j', (options, sentence) => {
    expect(() => shopFor(options)).toThrow(sentence)
  })
})
