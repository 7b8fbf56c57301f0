import {
  CircuitBreaker,
  type CircuitBreakerOptions,
  transitions,
  type Outcome,
  type Transitions,
} from 'seedbed/protocols/circuit-breaker'
import {
  closed,
  step,
  type BreakerEvent,
  type BreakerState,
  type Step,
} from '../../circuit-breaker/transitions.js'
import { Context, type Result } from 'seedbed/protocols/service'
import { breakerOptions, Gateway, type Work } from '../gateway.js'
import { mutant } from './policies.js'

/** Makes a gateway whose breaker has a different table. Each mistake is one cell. */
export const withTable = (table: Transitions): typeof Gateway =>
  class extends Gateway {
    protected override makeBreaker(): CircuitBreaker {
      return new CircuitBreaker(this.env, breakerOptions, 'breaker', table)
    }
  }

const halfOpen = (cells: Partial<Transitions['half-open']>): Transitions => ({
  ...transitions,
  'half-open': { ...transitions['half-open'], ...cells },
})

/** Treats the answer to an old call as an answer to a current one. */
const countLateAnswer = (state: BreakerState, event: BreakerEvent, options: CircuitBreakerOptions): Step =>
  step(state, event, { ...options, lateAnswers: 'counted' })
const lateAnswersCounted = { success: countLateAnswer, failure: countLateAnswer }

export const halfOpenAdmitsAll = mutant(
  {
    name: 'half-open-admits-all',
    family: 'circuit-breaker',
    summary:
      'a half-open breaker lets every call through, and the service that was about to recover is flooded',
    source: 'opossum, issue 119: half-open "opens the flood-gates to all new requests"',
    caughtBy: 'bounded-probes',
    difficulty: 'd1',
  },
  withTable(
    halfOpen({ ask: (state) => ({ state: { ...state, admitted: state.admitted + 1 }, effect: 'probe' }) }),
  ),
)

export const probeForgottenWhenAnswered = mutant(
  {
    name: 'places-of-all-times',
    family: 'circuit-breaker',
    summary: 'probes count only when they are answered: many pass at the same time',
    source: 'Polly, pull request 223: "Fix to prevent request stampede"; pyfailsafe, pull request 31',
    caughtBy: 'bounded-probes',
    difficulty: 'd1',
  },
  withTable(
    halfOpen({
      ask: (state, { at }, { probes }) =>
        state.probes.counts(at).answered < probes ? { state, effect: 'probe' } : { state, effect: 'reject' },
    }),
  ),
)

export const cancelledProbeKeepsItsPlace = mutant(
  {
    name: 'cancelled-probe-keeps-its-place',
    family: 'circuit-breaker',
    summary:
      'the place of a cancelled probe is never freed: without free places, the breaker stays half-open for ever and rejects everything',
    source: 'resilience4j, issue 544: stuck in HALF_OPEN when the last request throws an ignored exception',
    caughtBy: 'recovers',
    difficulty: 'd2',
  },
  class extends Gateway {
    protected override makeBreaker(): CircuitBreaker {
      const table = halfOpen({ ignored: (state) => ({ state, effect: 'none' }) })
      return new CircuitBreaker(this.env, { ...breakerOptions, halfOpenFor: Infinity }, 'breaker', table)
    }
  },
)

export const probeNeverReturns = mutant(
  {
    name: 'probe-never-returns',
    family: 'circuit-breaker',
    summary:
      'calls have no timeout and the half-open state has no limit: after a probe has lost its answer, the breaker rejects everything for ever',
    source:
      'resilience4j, issue 935: stuck in HALF_OPEN; OmniRoute, issue 13836: six days, 49,607 rejected calls',
    caughtBy: 'recovers',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override callTimeout(): number {
      return 1e9
    }

    override look(work: Work) {
      return super.look(work, Context.background(this.env))
    }

    protected override makeBreaker(): CircuitBreaker {
      return new CircuitBreaker(this.env, { ...breakerOptions, halfOpenFor: Infinity })
    }
  },
)

export const lateAnswerCounts = mutant(
  {
    name: 'late-answer-counts',
    family: 'circuit-breaker',
    summary:
      'the answer to a call from before the breaker opened counts as that of a probe: out-of-date information closes or opens the breaker',
    source:
      'Polly, pull request 223: "effects of overhanging executions on circuit-breaker half-open and open states"',
    caughtBy: 'late-answers-change-nothing',
    difficulty: 'd2',
  },
  withTable({ ...halfOpen(lateAnswersCounted), closed: { ...transitions.closed, ...lateAnswersCounted } }),
)

export const breakerByWallClock = mutant(
  {
    name: 'breaker-by-wall-clock',
    family: 'circuit-breaker',
    summary:
      'the open time is measured by the wall clock: when the clock jumps ahead, the breaker tries again too early',
    source:
      'hoglet, pull request 25; fabfuel/circuitbreaker, pull request 31: "Use a monotonic clock source"',
    caughtBy: 'open-rejects',
    difficulty: 'd2',
  },
  class extends Gateway {
    protected override makeBreaker(): CircuitBreaker {
      return new (class extends CircuitBreaker {
        protected override clock(): number {
          return this.env.now()
        }
      })(this.env, breakerOptions)
    }
  },
)

export const countsANoAsFailure = mutant(
  {
    name: 'counts-a-no-as-failure',
    family: 'circuit-breaker',
    summary: 'a rejection such as "not found" counts as a failure: the breaker cuts off a healthy service',
    source:
      'sglang, issue 25811: "circuit breaker treats 4xx client errors as worker failures"; circuitbox, issue 45',
    caughtBy: 'opens-by-its-rate',
    difficulty: 'd0',
  },
  class extends Gateway {
    protected override makeBreaker(): CircuitBreaker {
      return new (class extends CircuitBreaker {
        protected override outcomeOf(result: Result<unknown>): Outcome {
          return result.ok ? 'success' : 'failure'
        }
      })(this.env, breakerOptions)
    }
  },
)

export const lateFailureStopsTheTimer = mutant(
  {
    name: 'late-failure-stops-the-timer',
    family: 'circuit-breaker',
    summary:
      'a late failure stops the timer of an open breaker, and nothing starts it again: the breaker stays open for ever',
    source: 'opossum, issue 385: simultaneous failures cause the circuit never to move into half-open',
    caughtBy: 'recovers',
    difficulty: 'd1',
  },
  withTable({
    ...transitions,
    open: {
      ...transitions.open,
      failure: (state) => ({ state: { ...state, since: Infinity }, effect: 'none' }),
    },
  }),
)

export const failedProbeChangesNothing = mutant(
  {
    name: 'failed-probe-changes-nothing',
    family: 'circuit-breaker',
    summary:
      'a failed probe is judged by the empty window and does not open the breaker: the breaker stays half-open, without free places for probes',
    source: 'opossum, issue 119: "all requests remain perpetually rejected"',
    caughtBy: 'recovers',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeBreaker(): CircuitBreaker {
      const table = halfOpen({ failure: (state) => ({ state, effect: 'none' }) })
      return new CircuitBreaker(this.env, { ...breakerOptions, halfOpenFor: Infinity }, 'breaker', table)
    }
  },
)

export const closesByAnySuccess = mutant(
  {
    name: 'closes-while-open',
    family: 'circuit-breaker',
    summary: 'a late success closes an open breaker, although the call was made before the failures',
    source: 'opossum before 5.0.1, lib/circuit.js: close() on every success; issue 484',
    caughtBy: 'late-answers-change-nothing',
    difficulty: 'd1',
  },
  withTable({
    ...transitions,
    open: {
      ...transitions.open,
      success: (state, _event, options) => ({ state: closed(state, options), effect: 'none' }),
    },
  }),
)

export const waitingCallsSleepOn = mutant(
  {
    name: 'waiting-calls-sleep-on',
    family: 'circuit-breaker',
    summary: 'calls that wait for a probe are not woken when it ends: they are never answered',
    source: 'connor4312/cockatiel, CircuitBreakerPolicy: calls wait for the result of the half-open test',
    caughtBy: 'requests-end-in-time',
    difficulty: 'd1',
  },
  class extends Gateway {
    protected override makeBreaker(): CircuitBreaker {
      return new (class extends CircuitBreaker {
        protected override wakeWaiting(): void {}
      })(this.env, { ...breakerOptions, whileProbing: 'wait' })
    }
  },
)
