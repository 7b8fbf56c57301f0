import { callers, Durable, ensure, run, scenario, services, Sessions } from 'seedbed'
import { CircuitBreaker, standard } from 'seedbed/protocols/circuit-breaker'
import { failure } from 'seedbed/protocols/service'
import { rowTexts } from '../table-text.js'
import { expect, it } from 'vitest'
import { diffValues } from '../../../../src/tools/report/causes/changes.js'

const options = { seed: 0, trace: true, quiet: true, outsideModel: true }
const textOf = (result, most) => rowTexts(result, { ...(most && { most }) }).join('\n')

const shop = (process) =>
  scenario({
    name: 'shop',
    servers: services({ shop: process }),
    clients: callers('shop', { count: 1, requests: 3, request: () => 'buy', keepsTimes: true }),
    duration: 500,
    checks: [ensure('few', ({ shop }) => shop.left() > 7)],
  })

it('a report shows the value of a Durable but not its cached responses, whether in a field or a closure', async () => {
  for (const isField of [true, false]) {
    const result = await run(
      shop((env) => {
        const stock = new Durable(env, 'stock', 10)
        const serve = (request, from, id) => stock.once(id, () => stock.set(stock.value - 1))
        return { ...(isField && { stock }), serve, left: () => stock.value }
      }),
      options,
    )
    expect(textOf(result)).toMatch(/stock 10 → 9 \(on disk\) · answers.*stock 9 → 8 \(on disk\)/s)
    expect(textOf(result)).not.toMatch(/serial|executed|writes/)
  }
})

it('a report shows a Sessions object as the last request of each client', async () => {
  const selling = () => ({
    sold: 0,
    sessions: new Sessions(),
    serve(request, from, id) {
      this.sessions.once(id, () => ++this.sold)
    },
    left() {
      return 10 - this.sold
    },
  })
  expect(textOf(await run(shop(selling), options))).toMatch(
    /sessions \+ \{c1: request 1\}.*sessions.c1 request 1 → request 2/s,
  )
})

it.each([
  [
    [1, 2, 3, 4],
    [2, 3, 4, 5],
    ['remove 1', 'add 5'],
  ],
  [
    [1, 2, 3, 4, 5],
    [3, 4, 5, 6],
    ['remove 1,2', 'add 6'],
  ],
  [[1, 2, 3, 4], [5, 6, 7, 8], ['set 5,6,7,8']],
  [[1, 2, 3, 4], [1, 2, 3, 5], ['set 5']],
])(
  'diffValues() distinguishes a sliding window from replaced items when %j becomes %j',
  (from, to, expected) => {
    expect(diffValues(from, to, 'window').map((one) => `${one.kind} ${String(one.to ?? one.from)}`)).toEqual(
      expected,
    )
  },
)

it('a report shows the state transitions of a circuit breaker, but not its internal bookkeeping', async () => {
  const guarded = (env) => {
    const breaker = new CircuitBreaker(env, {
      ...standard,
      minimumCalls: 2,
      window: { kind: 'count', size: 2 },
    })
    const call = breaker.policy(async () => failure('unavailable'))
    return { breaker, serve: () => call({}), left: () => (breaker.state.name === 'open' ? 0 : 10) }
  }
  const text = textOf(await run(shop(guarded), options))
  expect(text).toContain('breaker.window 0 of 0 failed → 1 of 1 failed')
  expect(text).toContain('breaker admits a call · breaker gets a failure · breaker closed → open')
  expect(text).not.toMatch(/era|buckets/)
})
