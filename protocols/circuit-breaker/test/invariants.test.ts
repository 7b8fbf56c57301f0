import { describe, expect, it } from 'vitest'
import { at, type Check, type Env, InputError, type RandomStream, run, scenario, variant } from 'seedbed'
import {
  breakerInvariants,
  CircuitBreaker,
  type CircuitBreakerOptions,
  type Outcome,
  standard,
  transitions,
} from 'seedbed/protocols/circuit-breaker'
import { presets } from '../presets.js'
import { rateLimiter } from 'seedbed/protocols/rate-limiter'
import { Backend, behindGateway, Gateway, resilienceInvariants } from 'seedbed/protocols/resilience'
import { Context, failure, type Result, success } from 'seedbed/protocols/service'
import { breakerPlain, mutants } from 'seedbed/scenarios'

function generateOptions(random: RandomStream): CircuitBreakerOptions {
  return {
    window: random.chance(0.5)
      ? { kind: 'count', size: random.int(4, 9) }
      : { kind: 'time', ms: random.int(20, 300), buckets: random.int(1, 7) },
    minimumCalls: random.int(0, 4),
    failureRate: random.pick([0.2, 0.5, 0.75, 1]),
    strict: random.chance(0.5),
    ...(random.chance(0.5) && { slow: { ms: random.int(10, 40), rate: random.pick([0.5, 1]) } }),
    rateOf: random.pick(['answered', 'asked'] as const),
    judgesSuccesses: random.chance(0.5),
    keepsWindow: random.chance(0.5),
    openFor: random.int(0, 50),
    probes: random.int(1, 4),
    probesJudged: random.pick(['each', 'by-rate'] as const),
    whileProbing: random.pick(['reject', 'wait'] as const),
    halfOpenFor: random.pick([10, 40, Infinity]),
    lateAnswers: random.pick(['ignored', 'counted', 'failures-counted'] as const),
  }
}

/** Sends overlapping calls with random results through a breaker, and rarely a command. */
async function exercise(env: Env, breaker: CircuitBreaker, calls: number): Promise<void> {
  const random = env.random('calls')
  const call = breaker.policy(async () => {
    await env.sleep(random.int(0, 40))
    return random.chance(0.3)
      ? success(1)
      : failure(random.pick(['failed', 'cancelled', 'unavailable', 'deadline-exceeded', 'rejected'] as const))
  })
  for (let n = 0; n < calls; n++) {
    await env.sleep(random.int(0, 10))
    if (n < 100 && random.chance(0.03))
      breaker[random.pick(['forceOpen', 'disable', 'reset', 'reset'] as const)]()
    if (n === 100) breaker.reset()
    void call(Context.background(env))
  }
}

/** Runs two breakers with the same name in a node that restarts. Returns the first violated check, or the verdict. */
async function check(
  create: (env: Env) => CircuitBreaker,
  { seeds = 10, calls = 150, checks = breakerInvariants } = {},
): Promise<string> {
  const process = (env: Env) => ({
    async start() {
      await Promise.all([exercise(env, create(env), calls), exercise(env, create(env), calls)])
    },
  })
  const faults = [at(200).crash('n1').lasting(10)]
  const tested = scenario({
    name: 'breakers',
    servers: { count: 1, process },
    faults,
    duration: 8 * calls,
    checks,
    conformance: checks !== breakerInvariants,
  })
  for (let seed = 0; seed < seeds; seed++) {
    const { verdict, violations } = await run(tested, { seed })
    if (verdict !== 'pass') return violations[0]?.check ?? verdict
  }
  return 'pass'
}

const createGenerated = (env: Env) => new CircuitBreaker(env, generateOptions(env.random('options')))
const SMALL = { minimumCalls: 3, openFor: 20, probes: 2 }

const classifying = (classify: (result: Result<unknown>) => Outcome | undefined) => (env: Env) =>
  new (class extends CircuitBreaker {
    protected override outcomeOf(result: Result<unknown>): Outcome {
      return classify(result) ?? super.outcomeOf(result)
    }
  })(env, SMALL)

describe('the circuit breaker check suite (breakerInvariants)', () => {
  it('accepts breakers with generated options', async () => {
    expect(await check(createGenerated, { seeds: 60 })).toBe('pass')
  })

  it.each(Object.entries(presets))(
    'accepts the preset %s, and rejects a copy that ignores failures',
    async (_name, preset) => {
      const options = { ...preset, openFor: 30 }
      const size = { seeds: 1, calls: 200 + 1.5 * preset.minimumCalls }
      const table = {
        ...transitions,
        closed: { ...transitions.closed, failure: transitions.closed.ignored as never },
      }
      expect(await check((env) => new CircuitBreaker(env, options), size)).toBe('pass')
      expect(
        await check((env) => new CircuitBreaker(env, options, 'broken', table), { ...size, seeds: 5 }),
      ).toBe('opens-by-its-rate')
    },
  )

  it.each([
    ['failed', 'failure'],
    ['rejected', 'ignored'],
    ['cancelled', 'failure'],
  ] as const)('accepts a subclass that classifies the result code "%s" as "%s"', async (code, outcome) => {
    expect(
      await check(
        classifying((result) => (!result.ok && result.code === code ? outcome : undefined)),
        { seeds: 2 },
      ),
    ).toBe('pass')
  })

  it.each(['success', 'ignored'] as const)(
    'rejects a subclass that classifies everything as %s',
    async (outcome) => {
      expect(await check(classifying(() => outcome))).toBe('opens-by-its-rate')
    },
  )

  it('rejects a breaker that overlooks slow calls', async () => {
    const closed: typeof transitions.closed = {
      ...transitions.closed,
      success: (state, event, options) =>
        transitions.closed.success(state, { ...event, slow: false }, options),
    }
    const options = { failureRate: 1, slow: { ms: 5, rate: 0.8 } }
    expect(await check((env) => new CircuitBreaker(env, options, 'broken', { ...transitions, closed }))).toBe(
      'opens-by-its-rate',
    )
  })

  it('rejects a forced-open breaker that admits calls', async () => {
    const table = { ...transitions, 'forced-open': transitions.disabled as never }
    expect(await check((env) => new CircuitBreaker(env, SMALL, 'broken', table))).toBe(
      'breaker-obeys-commands',
    )
  })

  it.each([
    ['half-open-admits-all', 'bounded-probes'],
    ['cancelled-probe-keeps-its-place', 'breaker-rejects-only-for-cause'],
    ['late-answer-counts', 'late-answers-change-nothing'],
    ['breaker-by-wall-clock', 'open-rejects'],
    ['failed-probe-changes-nothing', 'probes-decide'],
    ['first-probe-closes', 'closes-by-its-probes'],
    ['waiting-calls-sleep-on', 'waits-only-for-probes'],
  ])('detects the bug %s with the check %s', async (name, expected) => {
    const tested = variant(breakerPlain, {
      name: 'mine',
      checks: breakerInvariants.filter((one) => one.name === expected),
    })
    const mutant = mutants.find((one) => one.name === name)
    let found: string | undefined
    for (let seed = 0; seed < 30 && found === undefined; seed++)
      found = (await run(tested, { seed, mutant })).violations[0]?.check
    expect(found).toBe(expected)
  })

  it('gives the verdict undecided if the scenario has no breaker', async () => {
    const empty = scenario({
      name: 'empty',
      servers: { count: 1, process: () => ({ start() {} }) },
      duration: 10,
      checks: breakerInvariants,
    })
    expect((await run(empty, { seed: 0 })).verdict).toBe('undecided')
  })
})

describe('the resilience check suite (resilienceInvariants)', () => {
  const checks: readonly Check[] = resilienceInvariants

  it("accepts a user's service with a custom rate limit and random breaker options", async () => {
    const create = (env: Env): CircuitBreaker => {
      const call = rateLimiter(env, { rate: 1000, burst: 50 })(async () => success(1))
      for (let n = 0; n < 50; n++) void call(Context.background(env))
      return createGenerated(env)
    }
    expect(await check(create, { checks })).toBe('pass')
  })

  it('accepts a gateway that has only a breaker, with its own options', async () => {
    class MyGateway extends Gateway {
      protected override makeBreaker(): CircuitBreaker {
        return new CircuitBreaker(this.env, { minimumCalls: 3, openFor: 500 })
      }
    }
    const server = behindGateway(MyGateway, Backend, { breakerOnly: true }).process
    const tested = variant(breakerPlain, { name: 'mine', server, checks, conformance: true })
    for (let seed = 0; seed < 3; seed++) expect((await run(tested, { seed })).violations).toEqual([])
  })
})

describe('circuit breaker options', () => {
  const read = (options?: object): unknown => Reflect.get(new CircuitBreaker({} as Env, options), 'options')

  it('take omitted values from the standard preset', () => {
    expect(read()).toEqual(standard)
    expect(read({ probes: 1, openFor: undefined })).toEqual({ ...standard, probes: 1 })
    expect(read(presets.opossum)).toBe(presets.opossum)
  })

  it.each([
    { window: 10 },
    { window: { kind: 'count', size: 'ten' } },
    { openFor: '5s' },
    { failureRate: 50 },
  ])('throw an InputError for %j', (options) => {
    expect(() => read(options)).toThrow(InputError)
  })
})
