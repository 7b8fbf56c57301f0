/**
 * The responses that a breaker considers: the last `size` ones, or those of the last `ms`, which are stored in buckets and dropped
 * bucket by bucket.
 * @internal
 */
export type WindowKind =
  | { readonly kind: 'count'; readonly size: number }
  | { readonly kind: 'time'; readonly ms: number; readonly buckets: number }

/** Options of a `CircuitBreaker`. Rates are from 0 to 1. @public */
export interface CircuitBreakerOptions {
  /** The results that count: `{ kind: 'count', size }` or `{ kind: 'time', ms, buckets }`. Default: 10 s in 10 buckets. */
  readonly window: WindowKind
  /** The number of calls in the window below which the breaker stays closed. A full window by count is always enough. Default: 10. */
  readonly minimumCalls: number
  /** The share of failed calls at which it opens. 0 requires `strict`. Default: 0.5. */
  readonly failureRate: number
  /** Whether the rate must exceed its threshold instead of reaching it. Default: false. */
  readonly strict: boolean
  /** It also opens when this share of the calls took longer than `ms`. Default: none. */
  readonly slow?: { readonly ms: number; readonly rate: number }
  /**
   * The denominator of the rates: completed calls only, or all calls, including rejected and pending ones. Default:
   * `answered`.
   */
  readonly rateOf: 'answered' | 'asked'
  /** Whether a success can also open it, by bringing the window to its minimum or by being slow. Default: true. */
  readonly judgesSuccesses: boolean
  /** Whether the window keeps its contents when the breaker opens and closes again. Default: false. */
  readonly keepsWindow: boolean
  /** How long it stays open before it allows probes, ms. Default: 5000. */
  readonly openFor: number
  /** The number of calls that a half-open breaker lets through. Default: 3. */
  readonly probes: number
  /**
   * `each`: the first failed probe reopens the breaker. `by-rate`: it awaits all probes, and applies the rate
   * thresholds. `by-rate-at-minimum`: the same, but it awaits at most `minimumCalls` probes. Default: `each`.
   */
  readonly probesJudged: 'each' | 'by-rate' | 'by-rate-at-minimum'
  /** What happens to further calls during the probes. A waiting call is handled according to the result. Default: `reject`. */
  readonly whileProbing: 'reject' | 'wait'
  /**
   * The time after which a half-open breaker without a decision opens again, ms. Otherwise a probe that never returns would block
   * it forever. 0 and `Infinity` mean no limit. Default: 10000.
   */
  readonly halfOpenFor: number
  /**
   * How a response counts if its call was made before the last change of state. `decisive` also counts it while the breaker
   * is open; after `openFor`, it then closes or reopens the breaker. Default: `ignored`.
   */
  readonly lateAnswers: 'ignored' | 'counted' | 'failures-counted' | 'decisive'
}

/** The default options: the breaker opens for 5 s when half of at least 10 calls in 10 s have failed, and closes after 3 probes. @public */
export const standard: CircuitBreakerOptions = {
  window: { kind: 'time', ms: 10_000, buckets: 10 },
  minimumCalls: 10,
  failureRate: 0.5,
  strict: false,
  rateOf: 'answered',
  judgesSuccesses: true,
  keepsWindow: false,
  openFor: 5_000,
  probes: 3,
  probesJudged: 'each',
  whileProbing: 'reject',
  halfOpenFor: 10_000,
  lateAnswers: 'ignored',
}

/**
 * The defaults of opossum (nodeshift/opossum, lib/circuit.js). The rate is a share of all calls, and must be exceeded.
 * @public
 */
export const opossum: CircuitBreakerOptions = {
  window: { kind: 'time', ms: 10_000, buckets: 10 },
  minimumCalls: 0,
  failureRate: 0.5,
  strict: true,
  rateOf: 'asked',
  judgesSuccesses: false,
  keepsWindow: true,
  openFor: 30_000,
  probes: 1,
  probesJudged: 'each',
  whileProbing: 'reject',
  halfOpenFor: Infinity,
  lateAnswers: 'decisive',
}

/**
 * `ConsecutiveBreaker(5)` of cockatiel with `halfOpenAfter: 10_000`, as in its README, because it has no defaults
 * (connor4312/cockatiel, src/CircuitBreakerPolicy.ts, src/breaker). It opens after failures in a row, and calls wait for the
 * probe.
 * @public
 */
export const cockatielConsecutive: CircuitBreakerOptions = {
  window: { kind: 'count', size: 5 },
  minimumCalls: 5,
  failureRate: 1,
  strict: false,
  rateOf: 'answered',
  judgesSuccesses: false,
  keepsWindow: false,
  openFor: 10_000,
  probes: 1,
  probesJudged: 'each',
  whileProbing: 'wait',
  halfOpenFor: Infinity,
  lateAnswers: 'failures-counted',
}

/** `SamplingBreaker({ threshold: 0.2, duration: 30_000 })` of cockatiel. Its minimum is 5 failed calls a second. @public */
export const cockatielSampling: CircuitBreakerOptions = {
  ...cockatielConsecutive,
  window: { kind: 'time', ms: 30_000, buckets: 30 },
  minimumCalls: 750,
  failureRate: 0.2,
  strict: true,
}

/**
 * The defaults of resilience4j (CircuitBreakerConfig.java): the last 100 calls, and ten probes that are judged by their rate.
 * @public
 */
export const resilience4j: CircuitBreakerOptions = {
  window: { kind: 'count', size: 100 },
  minimumCalls: 100,
  failureRate: 0.5,
  strict: false,
  slow: { ms: 60_000, rate: 1 },
  rateOf: 'answered',
  judgesSuccesses: true,
  keepsWindow: false,
  openFor: 60_000,
  probes: 10,
  probesJudged: 'by-rate-at-minimum',
  whileProbing: 'reject',
  halfOpenFor: Infinity,
  lateAnswers: 'counted',
}

/** All presets by name. @internal */
export const presets = {
  standard,
  opossum,
  'cockatiel-consecutive': cockatielConsecutive,
  'cockatiel-sampling': cockatielSampling,
  resilience4j,
} as const satisfies Readonly<Record<string, CircuitBreakerOptions>>
