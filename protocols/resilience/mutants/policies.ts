import type { Env, Mutant } from 'seedbed'
import {
  Backend,
  bulkheadLimits,
  Gateway,
  gatewayServer,
  hedgingLimits,
  rateLimits,
  retryLimits,
} from '../gateway.js'
import { Bulkhead } from 'seedbed/protocols/bulkhead'
import { RateLimiter } from 'seedbed/protocols/rate-limiter'
import type { Context, Failure, Operation, Result, ServiceMessage } from 'seedbed/protocols/service'
import { REQUESTS_OF_A_LIFE } from '../../service/context.js'
import { fullJitter, Retry, RetryBudget, type RetryOptions, transient } from 'seedbed/protocols/retry'
import { stormServer } from '../storm.js'
import { Hedging } from 'seedbed/protocols/hedging'

type Description = Omit<Mutant, 'scenario' | 'server'>

/** Makes a mutant: the servers of `resilient-calls` with a mistake in their gateway. */
export function mutant(description: Description, gateway: new (env: Env) => Gateway): Mutant {
  return { ...description, scenario: 'resilient-calls', server: gatewayServer.with({ gateway }) }
}

export const placeLost = mutant(
  {
    name: 'place-lost-on-failure',
    family: 'bulkhead',
    summary:
      'a failed call does not free its place: after enough failures there are no places left, and every call is rejected',
    source:
      'failsafe, issue 393: "Bulkhead(Executor) does not always release permits"; cats-effect, pull request 403',
    caughtBy: 'recovers',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeBulkhead(): Bulkhead {
      return new (class extends Bulkhead {
        protected override async execute<T>(next: Operation<T>, context: Context): Promise<Result<T>> {
          const refusal = await this.limit.enter(context)
          if (refusal !== undefined) return refusal
          this.note('enter')
          const result = await next(context)
          this.note('leave')
          if (result.ok) this.limit.leave()
          return result
        }
      })(this.env, bulkheadLimits)
    }
  },
)

export const placeReturnedByTheRejected = mutant(
  {
    name: 'place-returned-by-the-rejected',
    family: 'bulkhead',
    summary: 'a rejected call frees a place that it never had: too many calls run at the same time',
    source: 'elasticsearch, issue 14908: "BulkProcessor can release too many permits on its semaphore"',
    caughtBy: 'bounded-concurrency',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeBulkhead(): Bulkhead {
      return new (class extends Bulkhead {
        protected override async execute<T>(next: Operation<T>, context: Context): Promise<Result<T>> {
          try {
            const refusal = await this.limit.enter(context)
            if (refusal !== undefined) return refusal
            this.note('enter')
            const result = await next(context)
            this.note('leave')
            return result
          } finally {
            this.limit.leave()
          }
        }
      })(this.env, bulkheadLimits)
    }
  },
)

export const fixedWindow = mutant(
  {
    name: 'rate-by-fixed-window',
    family: 'rate-limiter',
    summary:
      'the count starts again with each window: twice the allowed number of calls passes around the border',
    source:
      'plausible/analytics, pull request 6497: "the actual max burst that the app sees is double the burst limit"',
    caughtBy: 'bounded-rate',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeRateLimiter(): RateLimiter {
      return new (class extends RateLimiter {
        private window = -1
        private count = 0

        override take(): boolean {
          const { rate, burst } = this.options
          const window = Math.floor((this.clock() * rate) / (1000 * burst))
          if (window !== this.window) this.count = 0
          this.window = window
          return ++this.count <= burst
        }
      })(this.env, rateLimits)
    }
  },
)

export const rateByWallClock = mutant(
  {
    name: 'rate-by-wall-clock',
    family: 'rate-limiter',
    summary:
      'the bucket fills by the wall clock: it is full at once when the clock jumps ahead, and admits nothing for a while when it jumps back',
    source:
      'MediaWiki-MCP-Server, issue 557: "a clock step can lock out a caller"; PyrateLimiter, pull request 231',
    caughtBy: 'bounded-rate',
    difficulty: 'd2',
  },
  class extends Gateway {
    protected override makeRateLimiter(): RateLimiter {
      return new (class extends RateLimiter {
        protected override clock(): number {
          return this.env.now()
        }
      })(this.env, rateLimits)
    }
  },
)

export const withoutBudget = mutant(
  {
    name: 'retries-without-budget',
    family: 'retry',
    summary: 'every failure is retried without a budget: when all calls fail, the load is four times as high',
    source:
      'Beyer et al., Site Reliability Engineering, ch. 22: "Use server-wide retry budgets"; Bronson et al., HotOS 2021',
    caughtBy: 'bounded-amplification',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override retryOptions(): RetryOptions {
      const { attempts } = retryLimits
      return { attempts, backoff: fullJitter({ base: retryLimits.base, most: retryLimits.most }) }
    }
  },
)

/** A fault of a few seconds causes an endless storm, because neither the clients nor the server limit their work. */
export const stormWithoutEnd: Mutant = {
  name: 'overload-outlives-its-trigger',
  family: 'retry',
  summary:
    'clients retry without a budget, and the server handles requests that have timed out: each of them is sent again, so the queue never gets shorter',
  source:
    'Bronson et al., "Metastable Failures in Distributed Systems", HotOS 2021; crates.io, issue 3537: "a large backlog of expired requests"',
  caughtBy: 'goodput-recovers',
  difficulty: 'd1',
  scenario: 'retry-storm',
  server: stormServer.with({}, { budget: false, shedding: false }),
}

export const budgetForEachRequest = mutant(
  {
    name: 'budget-for-each-request',
    family: 'retry',
    summary: 'each request has its own retry budget, so that there is no common limit',
    source:
      'loveliness, issue 85: "Today\'s retry policy is per-shard … self-DOS"; Finagle, RetryBudget: one for all requests',
    caughtBy: 'bounded-amplification',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeRetry(): Retry {
      return new (class extends Retry {
        private budgets = new WeakMap<Context, RetryBudget>()

        protected override execute<T>(next: Operation<T>, context: Context): Promise<Result<T>> {
          this.budgets.set(
            context,
            new RetryBudget({ ratio: retryLimits.ratio, reserve: retryLimits.reserve }),
          )
          return super.execute(next, context)
        }

        protected override canAfford(context: Context): boolean {
          return this.budgets.get(context)!.withdraw()
        }
      })(this.env, this.retryOptions())
    }
  },
)

export const retriesANo = mutant(
  {
    name: 'retries-a-no',
    family: 'retry',
    summary: 'every request without success is retried, even if it can only fail again or was cancelled',
    source: 'Site Reliability Engineering, ch. 22: "separate retriable and nonretriable error conditions"',
    caughtBy: 'only-transient-retried',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override retryOptions(): RetryOptions {
      return { ...super.retryOptions(), retries: () => true }
    }
  },
)

export const budgetPaysForFinalFailures = mutant(
  {
    name: 'budget-pays-for-final-failures',
    family: 'retry',
    summary:
      'the budget is charged before the kind of the failure is known: answers such as "not found" use it up, and nothing is retried',
    source: 'Site Reliability Engineering, ch. 22: "separate retriable and nonretriable error conditions"',
    caughtBy: 'retries-when-affordable',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeRetry(): Retry {
      return new (class extends Retry {
        protected override mayRetry(failure: Failure, attempt: number, context: Context): boolean {
          const { attempts, retries = transient } = this.options
          return attempt < attempts && this.isWanted(context) && this.canAfford(context) && retries(failure)
        }
      })(this.env, this.retryOptions())
    }
  },
)

export const retriesAfterDeadline = mutant(
  {
    name: 'retries-after-deadline',
    family: 'retry',
    summary: 'attempts continue after the deadline of the request, when no client waits any more',
    source:
      'gax-java, issue 561; java-bigtable-hbase, issue 1858: "Client will retry … even if deadline is exceeded"',
    caughtBy: 'no-attempt-after-deadline',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeRetry(): Retry {
      return new (class extends Retry {
        protected override isWanted(): boolean {
          return true
        }

        protected override isWorthWaiting(): boolean {
          return true
        }
      })(this.env, this.retryOptions())
    }
  },
)

export const oneAttemptTooMany = mutant(
  {
    name: 'retries-taken-for-attempts',
    family: 'retry',
    summary: 'the limit for attempts is used as a limit for retries: there is one attempt too many',
    source: 'grpc/proposal, pull request 37: "Clarify maxRetryAttempts"',
    caughtBy: 'bounded-attempts',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override retryOptions(): RetryOptions {
      const options = super.retryOptions()
      return { ...options, attempts: options.attempts + 1 }
    }
  },
)

export const losersRunOn = mutant(
  {
    name: 'losers-run-on',
    family: 'hedging',
    summary: 'when one copy has the answer, the others are not cancelled: every copy costs its full load',
    source:
      'dotnet/extensions, issue 5699: a hedged request returned "but it never cancelled the primary request"',
    caughtBy: 'losers-are-cancelled',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override makeHedging(): Hedging {
      return new (class extends Hedging {
        protected override cancelOthers(): void {}
      })(this.env, hedgingLimits)
    }
  },
)

export const firstFailureWins = mutant(
  {
    name: 'first-failure-wins',
    family: 'hedging',
    summary:
      'the first answer wins even if it is a failure, and the copy that would have succeeded is cancelled',
    source: 'erpc, pull request 418: "causes premature cancellation of other hedged requests on any error"',
    caughtBy: 'failures-wait-for-copies',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeHedging(): Hedging {
      return new (class extends Hedging {
        protected override isAnswer(): boolean {
          return true
        }
      })(this.env, hedgingLimits)
    }
  },
)

export const cancelOfAnotherLife: Mutant = {
  name: 'cancel-of-another-life',
  family: 'service',
  summary:
    'requests are identified by their number alone, and a restarted caller counts from 1 again: a late cancellation from before the crash ends a new request',
  source:
    'Birrell & Nelson, "Implementing Remote Procedure Calls", 1984, 3.2: a conversation identifier for each life of a caller; apache/iggy, pull request 3753',
  caughtBy: 'only-callers-cancel',
  difficulty: 'd2',
  scenario: 'late-cancels',
  server: gatewayServer.with({
    backend: class extends Backend {
      protected override keyOf({ name }: ServiceMessage): number {
        return name % REQUESTS_OF_A_LIFE
      }
    },
  }),
}
