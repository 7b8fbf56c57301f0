import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Env } from 'seedbed'
import {
  type BreakerNote,
  CircuitBreaker,
  circuitBreaker,
  type CircuitBreakerOptions,
  opossum,
  resilience4j,
  standard,
} from 'seedbed/protocols/circuit-breaker'
import { presets } from '../presets.js'
import { Context, failure, success } from 'seedbed/protocols/service'
import { type Ending, Model } from './model.js'

/** A breaker and its model. Both get the same calls, and must handle them in the same way. */
class Pair {
  readonly model: Model
  readonly breaker: CircuitBreaker
  readonly notes: BreakerNote[] = []
  /** The functions that end the running calls. */
  readonly running = new Map<number, (ending: Ending) => void>()
  readonly env = {
    uptime: () => this.model.now,
    note: (_: string, note: BreakerNote) => void this.notes.push(note),
  } as unknown as Env
  private readonly contexts: Context[] = []
  private readonly events: string[] = []

  constructor(options: CircuitBreakerOptions) {
    this.model = new Model(options)
    this.breaker = new CircuitBreaker(this.env, options)
  }

  async call(): Promise<number> {
    const id = this.contexts.push(Context.background(this.env)) - 1
    const operation = this.breaker.policy(async () => {
      this.events.push(`${id} starts`)
      const ending = await new Promise<Ending>((end) => this.running.set(id, end))
      if (ending === 'throws') throw new Error(ending)
      return ending === 'ok' ? success(id) : failure(ending)
    })
    operation(this.contexts[id]).then(
      (result) => this.events.push(`${id} ${result.ok ? 'ok' : result.reason}`),
      (error: Error) => this.events.push(`${id} ${error.message}`),
    )
    this.model.call(id)
    await this.compare()
    return id
  }

  async end(id: number, ending: Ending): Promise<void> {
    if (!this.running.has(id)) return
    this.running.get(id)!(ending)
    this.running.delete(id)
    this.model.end(id, ending)
    await this.compare()
  }

  cancel(id: number): void {
    this.contexts[id]?.cancel()
    this.model.cancelled.add(id)
  }

  async byHand(command: 'forceOpen' | 'disable' | 'reset'): Promise<void> {
    this.breaker[command]()
    this.model.byHand(command)
    await this.compare()
  }

  private async compare(): Promise<void> {
    for (let turn = 0; turn < 8; turn++) await Promise.resolve()
    const found = [this.breaker.state.name, ...this.events.splice(0).sort()].join(', ')
    const due = [this.model.state, ...this.model.events.splice(0).sort()].join(', ')
    if (found !== due) throw new Error(`found ${found}; the model has ${due}`)
  }
}

const upTo = (max: number, min = 0) => fc.integer({ min, max })
const rates = fc.oneof(
  fc.constantFrom(0.25, 0.5, 1),
  upTo(100).map((percent) => percent / 100),
)
const endings = fc.constantFrom<Ending>(
  'ok',
  'ok',
  'failed',
  'cancelled',
  'unavailable',
  'rejected',
  'deadline-exceeded',
  'throws',
)

const anyOptions: fc.Arbitrary<CircuitBreakerOptions> = fc
  .record({
    window: fc.oneof(
      upTo(6, 1).map((size) => ({ kind: 'count' as const, size })),
      fc.constantFrom(1, 2, 3, 4).map((buckets) => ({ kind: 'time' as const, ms: 12, buckets })),
    ),
    minimumCalls: upTo(4),
    failureRate: rates,
    strict: fc.boolean(),
    slow: fc.option(fc.record({ ms: upTo(4), rate: rates }), { freq: 2 }),
    rateOf: fc.constantFrom('answered', 'asked'),
    judgesSuccesses: fc.boolean(),
    keepsWindow: fc.boolean(),
    openFor: upTo(4),
    probes: upTo(3, 1),
    probesJudged: fc.constantFrom('each', 'by-rate', 'by-rate-at-minimum'),
    whileProbing: fc.constantFrom('reject', 'wait'),
    halfOpenFor: fc.constantFrom(0, 2, 5, Infinity),
    lateAnswers: fc.constantFrom('ignored', 'counted', 'failures-counted', 'decisive'),
  })
  .filter(({ strict, failureRate, slow }) => strict || (failureRate > 0 && slow?.rate !== 0))
  .map(({ slow, ...others }) => (slow === null ? others : { ...others, slow }))

/** Generates what happens to a breaker. `series` makes calls that end at once, and `tick` lets time pass. */
function stepsOf(lengths: fc.Arbitrary<number>, times: fc.Arbitrary<number>, count: number) {
  const step = fc.oneof(
    { weight: 4, arbitrary: fc.record({ calls: upTo(4, 1) }) },
    { weight: 6, arbitrary: fc.record({ end: upTo(9), ending: endings }) },
    {
      weight: 3,
      arbitrary: fc.record({ series: lengths, pattern: fc.array(endings, { minLength: 1, maxLength: 3 }) }),
    },
    { weight: 5, arbitrary: fc.record({ tick: times }) },
    { weight: 1, arbitrary: fc.record({ cancel: upTo(1) }) },
    {
      weight: 1,
      arbitrary: fc.record({ byHand: fc.constantFrom('forceOpen', 'disable', 'reset', 'reset', 'reset') }),
    },
  )
  return fc.array(step, { maxLength: count, size: 'max' })
}

type Steps = ReturnType<typeof stepsOf> extends fc.Arbitrary<infer T> ? T : never

/** Takes the steps with a breaker and its model. Returns the states that they reached. */
async function follow(options: CircuitBreakerOptions, steps: Steps): Promise<string[]> {
  const pair = new Pair(options)
  for (const step of steps)
    if ('calls' in step) for (let n = 0; n < step.calls; n++) await pair.call()
    else if ('end' in step)
      await pair.end([...pair.running.keys()].at(-1 - (step.end % pair.running.size))!, step.ending)
    else if ('series' in step)
      for (let n = 0; n < step.series; n++)
        await pair.end(await pair.call(), step.pattern[n % step.pattern.length])
    else if ('tick' in step) pair.model.now += step.tick
    else if ('cancel' in step) pair.cancel(pair.model.waiting[step.cancel])
    else await pair.byHand(step.byHand)
  return pair.notes.map(({ state }) => state)
}

describe('a circuit breaker', () => {
  it('matches a reference model for generated options and calls', async () => {
    const property = fc.asyncProperty(
      anyOptions,
      stepsOf(upTo(4, 1), upTo(5, 1), 80),
      async (options, steps) => {
        await follow(options, steps)
      },
    )
    await fc.assert(property, { seed: 1, numRuns: 300 })
  })

  it.each(Object.entries(presets))('matches a reference model with the preset %s', async (_name, options) => {
    const { minimumCalls, openFor, probes } = options
    const lengths = fc.constantFrom(1, probes, minimumCalls)
    const times = fc.constantFrom(1, 1_000, openFor - 1, openFor, openFor, 2 * openFor)
    const reached = new Set<string>()
    const property = fc.asyncProperty(stepsOf(lengths, times, 40), async (steps) => {
      for (const state of await follow(options, steps)) reached.add(state)
    })
    await fc.assert(property, { seed: 1, numRuns: minimumCalls > 100 ? 8 : 30 })
    expect([...reached]).toContain('half-open')
  })

  it.each([7, 14, 28, 29, 55, 56, 57, 58])(
    'opens when the failure rate equals a threshold of %i percent, unless strict is set',
    async (percent) => {
      for (const strict of [false, true]) {
        const pair = new Pair({ ...standard, minimumCalls: 100, failureRate: percent / 100, strict })
        for (let n = 0; n < 100; n++) await pair.end(await pair.call(), n < percent ? 'unavailable' : 'ok')
        expect(pair.breaker.state.name).toBe(strict ? 'closed' : 'open')
      }
    },
  )

  it('records each event with its state and the number of state changes, and exposes its state in toView', async () => {
    const pair = new Pair({ ...standard, minimumCalls: 1 })
    await pair.end(await pair.call(), 'ok')
    await pair.end(await pair.call(), 'unavailable')
    await pair.byHand('disable')
    const common = { breaker: 'breaker', at: 0 }
    expect(pair.notes.slice(1)).toEqual([
      { ...common, event: 'success', state: 'closed', era: 0, of: 0, code: 'ok' },
      { ...common, event: 'admit', state: 'closed', era: 0 },
      { ...common, event: 'failure', state: 'open', era: 1, of: 0, code: 'unavailable' },
      { ...common, event: 'disable', state: 'disabled', era: 2 },
    ])
    expect(pair.breaker.toView()).toEqual({
      role: 'breaker disabled',
      breaker: { state: 'disabled', of: ['closed', 'open', 'half-open', 'disabled'] },
    })
  })

  it("created by circuitBreaker() returns the call's result, and records events under the given name", async () => {
    const { env, notes } = new Pair(standard)
    const call = circuitBreaker(env, standard, 'stock')(async () => success(1))
    expect(await call(Context.background(env))).toEqual(success(1))
    expect(notes.map(({ breaker }) => breaker)).toEqual(['stock', 'stock'])
  })
})

describe('an adapted preset', () => {
  /** Makes calls that end at once, and returns the state. */
  const answer = async (pair: Pair, count: number, ending: Ending): Promise<string> => {
    for (let n = 0; n < count; n++) await pair.end(await pair.call(), ending)
    return pair.breaker.state.name
  }

  it('takes a rate of 0 only if it must be exceeded', async () => {
    expect(() => new Pair({ ...resilience4j, failureRate: 0 })).toThrow('failureRate must be above 0')
    expect(() => new Pair({ ...standard, slow: { ms: 1, rate: 0 } })).toThrow('slow.rate must be above 0')
    const pair = new Pair({ ...opossum, failureRate: 0 })
    expect([await answer(pair, 20, 'ok'), await answer(pair, 1, 'throws')]).toEqual(['closed', 'open'])
  })

  it.each([{ minimumCalls: 5 }, { window: { kind: 'count', size: 5 }, probes: 5 }] as const)(
    'of resilience4j decides after 5 calls with %j',
    async (options) => {
      const pair = new Pair({ ...resilience4j, ...options })
      expect([await answer(pair, 4, 'throws'), await answer(pair, 1, 'throws')]).toEqual(['closed', 'open'])
      pair.model.now += resilience4j.openFor
      expect([await answer(pair, 4, 'ok'), await answer(pair, 1, 'ok')]).toEqual(['half-open', 'closed'])
    },
  )

  it('of opossum closes by a late success once openFor is over', async () => {
    const pair = new Pair({ ...opossum, failureRate: 0.1, openFor: 500 })
    const late = [await pair.call(), await pair.call()]
    await answer(pair, 1, 'throws')
    await pair.end(late[0], 'ok')
    expect(pair.breaker.state.name).toBe('open')
    pair.model.now += 500
    await pair.end(late[1], 'ok')
    expect(pair.breaker.state.name).toBe('closed')
  })
})
