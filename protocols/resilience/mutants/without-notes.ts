import { Bulkhead } from 'seedbed/protocols/bulkhead'
import { CircuitBreaker, transitions } from 'seedbed/protocols/circuit-breaker'
import { closed } from '../../circuit-breaker/transitions.js'
import { Hedging } from 'seedbed/protocols/hedging'
import { RateLimiter } from 'seedbed/protocols/rate-limiter'
import { Retry, RetryBudget, type RetryOptions } from 'seedbed/protocols/retry'
import type { Context, Operation, Result } from 'seedbed/protocols/service'
import {
  breakerOptions,
  bulkheadLimits,
  Gateway,
  hedgingLimits,
  rateLimits,
  retryLimits,
} from '../gateway.js'
import { mutant } from './policies.js'
import { withTable } from './breaker.js'

export const bulkheadOfOtherCalls = mutant(
  {
    name: 'bulkhead-of-other-calls',
    family: 'bulkhead',
    summary: 'calls of one kind take no place in the bulkhead: any number of them can run at the same time',
    source:
      'smallrye-fault-tolerance, pull request 1095: one kind of bulkhead did not acquire the capacity semaphore',
    caughtBy: 'calls-within-bulkhead',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override makeBulkhead(): Bulkhead {
      return new (class extends Bulkhead {
        protected override execute<T>(next: Operation<T>, context: Context): Promise<Result<T>> {
          return next(context)
        }
      })(this.env, bulkheadLimits)
    }
  },
)

export const queueWithoutLimit = mutant(
  {
    name: 'bulkhead-queue-without-limit',
    family: 'bulkhead',
    summary:
      'the bulkhead has no limit for its queue: when the backend hangs, requests wait instead of being rejected',
    source: 'resilience4j, docs: ThreadPoolBulkhead, queueCapacity',
    caughtBy: 'queue-within-limit',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeBulkhead(): Bulkhead {
      return new Bulkhead(this.env, { concurrency: bulkheadLimits.concurrency })
    }
  },
)

export const breakerThatNeverOpens = mutant(
  {
    name: 'breaker-never-opens',
    family: 'circuit-breaker',
    summary: 'the breaker lets every call through: a backend that does not answer gets all of them',
    source: 'M. Nygard, "Release It!" (2nd ed. 2018), ch. 5, Circuit Breaker',
    caughtBy: 'failing-backend-is-spared',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeBreaker(): CircuitBreaker {
      return new (class extends CircuitBreaker {
        protected override execute<T>(next: Operation<T>, context: Context): Promise<Result<T>> {
          return next(context)
        }
      })(this.env, breakerOptions)
    }
  },
)

export const limiterWithoutEffect = mutant(
  {
    name: 'limiter-without-effect',
    family: 'rate-limiter',
    summary: 'the limiter is configured but not used: every call passes',
    source: 'Kuadrant/limitador, issue 388: after a change of the limit, no request is rejected any more',
    caughtBy: 'calls-within-rate',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override makeRateLimiter(): RateLimiter {
      return new (class extends RateLimiter {
        override readonly policy = <T>(next: Operation<T>): Operation<T> => next
      })(this.env, rateLimits)
    }
  },
)

export const budgetNeverRefills = mutant(
  {
    name: 'budget-never-refills',
    family: 'retry',
    summary:
      'requests add nothing to the retry budget: when the reserve is used up, there are no more retries',
    source: 'joshrotenberg/tower-resilience, pull request 172: successful requests deposit a token',
    caughtBy: 'retries-when-affordable',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override retryOptions(): RetryOptions {
      const budget = new (class extends RetryBudget {
        override deposit(): void {}
      })(retryLimits)
      return { ...super.retryOptions(), budget }
    }
  },
)

export const oneTimeoutForAllAttempts = mutant(
  {
    name: 'one-timeout-for-all-attempts',
    family: 'retry',
    summary:
      'an attempt may use the time of the whole request: when an answer is lost, there is no time for another attempt',
    source:
      'yandex-cloud/yandex-ai-studio-sdk, pull request 235: "a single slow attempt can therefore consume the entire budget"',
    caughtBy: 'calls-have-a-timeout',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override callTimeout(): number {
      return 10 * super.callTimeout()
    }
  },
)

export const hedgesTooLate = mutant(
  {
    name: 'hedges-too-late',
    family: 'hedging',
    summary: 'a copy is sent when the first request is about to time out: slow answers stay slow',
    source: 'grpc/proposal, pull request 37: the first hedged call is sent when hedgingDelay has elapsed',
    caughtBy: 'slow-calls-are-hedged',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override makeHedging(): Hedging {
      return new Hedging(this.env, { ...hedgingLimits, after: 4 * hedgingLimits.after })
    }
  },
)

export const firstProbeCloses = mutant(
  {
    name: 'first-probe-closes',
    family: 'circuit-breaker',
    summary: 'the first probe that succeeds closes a half-open breaker, although more are required',
    source:
      'rubyist/circuitbreaker, issue 63: "One single success request would cause state switch HalfOpen to Closed"',
    caughtBy: 'closes-by-its-probes',
    difficulty: 'd1',
  },
  withTable({
    ...transitions,
    'half-open': {
      ...transitions['half-open'],
      success: (state, { era }, options) => ({
        state: era === state.era ? closed(state, options) : state,
        effect: 'none',
      }),
    },
  }),
)

export const rejectionsKeepItOpen = mutant(
  {
    name: 'rejections-keep-it-open',
    family: 'circuit-breaker',
    summary:
      'each rejected call restarts the open time: the breaker tries again only when calls stop for a while',
    source:
      'M. Nygard, "Release It!" (2nd ed. 2018), ch. 5, Circuit Breaker: after a suitable time the next call is tried',
    caughtBy: 'breaker-rejects-only-for-cause',
    difficulty: 'd1',
  },
  withTable({
    ...transitions,
    open: {
      ...transitions.open,
      ask(state, event, options) {
        const step = transitions.open.ask(state, event, options)
        return step.effect === 'reject' ? { ...step, state: { ...state, since: event.at } } : step
      },
    },
  }),
)

export const retriesWithoutPause = mutant(
  {
    name: 'retries-without-pause',
    family: 'retry',
    summary:
      'the backoff is computed, but the caller does not wait: a service in trouble gets all attempts at once',
    source: 'failsafe, issue 242: "Delays appear to not be respected"',
    caughtBy: 'bounded-attempts',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeRetry(): Retry {
      return new (class extends Retry {
        protected override pause(): number {
          return 0
        }
      })(this.env, this.retryOptions())
    }
  },
)

export const timesOutTooSoon = mutant(
  {
    name: 'times-out-too-soon',
    family: 'retry',
    summary: 'calls time out long before their time is over, and are retried',
    source:
      'M. Nygard, "Release It!" (2nd ed. 2018), ch. 5, Timeouts: one that is too short turns success into failure',
    caughtBy: 'times-out-when-due',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override callTimeout(): number {
      return super.callTimeout() / 6
    }
  },
)

export const queueCountsThoseAtWork = mutant(
  {
    name: 'queue-counts-those-at-work',
    family: 'bulkhead',
    summary: 'running calls also count as waiting: calls are rejected while the queue has room',
    source:
      'open-liberty, issue 2746: with 10 places and a queue of 10, the last of 20 tasks is sometimes rejected',
    caughtBy: 'bulkhead-rejects-when-full',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override makeBulkhead(): Bulkhead {
      const { concurrency, queue } = bulkheadLimits
      return new Bulkhead(this.env, { concurrency, queue: queue - concurrency })
    }
  },
)

export const fractionsOfTokensLost = mutant(
  {
    name: 'fractions-of-tokens-lost',
    family: 'rate-limiter',
    summary:
      'the bucket gets only whole tokens, and the rest of the time is lost: a busy caller gets less than its rate',
    source: 'firecracker, pull request 3370: "the implementation still leaks tokens"',
    caughtBy: 'limited-only-above-rate',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override makeRateLimiter(): RateLimiter {
      return new (class extends RateLimiter {
        private left = this.options.burst
        private at = this.clock()

        override take(): boolean {
          const { rate, burst } = this.options
          this.left = Math.min(burst, this.left + Math.floor(((this.clock() - this.at) * rate) / 1000))
          this.at = this.clock()
          return this.left > 0 && this.left-- > 0
        }
      })(this.env, rateLimits)
    }
  },
)

export const hedgesAtOnce = mutant(
  {
    name: 'hedges-at-once',
    family: 'hedging',
    summary: 'the second copy is sent with the first: the load doubles, although most answers arrive in time',
    source:
      'Dean & Barroso, "The Tail at Scale" (2013): a second request waits for the 95th percentile of latency',
    caughtBy: 'hedges-when-due',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override makeHedging(): Hedging {
      return new Hedging(this.env, { ...hedgingLimits, after: 0 })
    }
  },
)
