import type { Check } from 'seedbed'
import {
  breakerOptions,
  bulkheadLimits,
  CALL_TIMEOUT,
  hedgingLimits,
  rateLimits,
  retryLimits,
} from '../gateway.js'
import {
  boundedProbes,
  closesByItsProbes,
  lateAnswersChangeNothing,
  openRejects,
  opensByItsRate,
  rejectsOnlyForCause,
} from './breaker.js'
import { callsKeepLimits } from './calls.js'
import {
  boundedAmplification,
  boundedAttempts,
  boundedConcurrency,
  boundedRate,
  bulkheadRejectsWhenFull,
  failuresWaitForCopies,
  hedgesWhenDue,
  limitedOnlyAboveRate,
  losersAreCancelled,
  noAttemptAfterDeadline,
  onlyCallersCancel,
  onlyTransientRetried,
  timesOutWhenDue,
} from './notes.js'
import { PASS } from 'seedbed/check'
import { AnsweredCalls } from '../../common/answers.js'
import { checkList } from '../../common/kinds.js'
import { byOptionsOfServers } from '../../common/options-of-servers.js'

/** Options of `goodputRecovers`. Times in ms. @internal */
export interface GoodputOptions {
  /** How soon after the last fault users must get answers again. */
  readonly within: number
  /** How long the check then observes the answers. */
  readonly over: number
  /** The required share of calls with a successful answer in time. */
  readonly share: number
  /** The number of requests per second. With it, requests that cause no call count as failures. Default: unknown. */
  readonly load?: number
}

/**
 * Checks that an overload ends when its cause is gone, so that users get answers again. An overload that keeps itself alive under
 * normal load is called metastable (Bronson, Aghayev, Charapko & Zhu, "Metastable Failures in Distributed Systems", HotOS 2021).
 * @internal
 */
export function goodputRecovers({ within, over, share, load = 0 }: GoodputOptions): Check {
  return {
    name: 'goodput-recovers',
    kind: 'guarantee',
    fairPhase: within + over,
    monitor(run) {
      /** Returns the time since the last fault; negative while there are faults. */
      const calm = (): number => (run.fairPhase === undefined ? -1 : run.now() - run.fairPhase.from)
      const calls = new AnsweredCalls(run, () => calm() >= within)
      return {
        kinds: calls.kinds,
        noted: calls.noted,
        sent: calls.sent,
        received: calls.received,
        waits: () => calm() < within + over,
        end() {
          const { good } = calls
          const ended = Math.max(calls.ended, Math.round((load * (calm() - within)) / 1000))
          if (ended === 0)
            return {
              verdict: 'undecided',
              reason: 'goodput-recovers needs calls between nodes, and there were none in the observed time',
            }
          if (good / ended >= share) return PASS
          return {
            verdict: 'fail',
            message: `from ${(within / 1000).toFixed(0)} s after the last fault on, ${good} of ${ended} calls were answered in time: the overload keeps itself alive`,
          }
        },
      }
    },
  }
}

export * from './breaker.js'

export { resilienceSometimes } from './sometimes.js'

export { callsKeepLimits, type CallLimits } from './calls.js'

export {
  type AttemptLimits,
  boundedAmplification,
  boundedAttempts,
  boundedConcurrency,
  boundedRate,
  bulkheadRejectsWhenFull,
  failuresWaitForCopies,
  hedgesWhenDue,
  limitedOnlyAboveRate,
  losersAreCancelled,
  noAttemptAfterDeadline,
  onlyCallersCancel,
  onlyTransientRetried,
  timesOutWhenDue,
} from './notes.js'
import { isRequestToGateway } from './call-log.js'

/** The limits of the policies of `Gateway`. */
const usual = {
  timeout: CALL_TIMEOUT,
  breaker: breakerOptions,
  retry: retryLimits,
  rate: rateLimits,
  bulkhead: bulkheadLimits,
  hedging: hedgingLimits,
}

/** The fields in which policies keep their limits. Other classes may lack them. */
type ShownPolicies = Readonly<Record<'breaker' | 'rateLimiter' | 'hedging', { options?: object }>> & {
  readonly retry: { options?: { budget?: { ratio?: number; reserve?: number } } }
  readonly bulkhead: { limit?: { limits: { concurrency?: number; queue?: number } } }
}

/** Returns the limits with which a gateway has created its policies. A gateway without a retry budget must keep the usual one. */
function limitsOf(gateway: { ownPolicies?: ShownPolicies; callTimeout(): number }): object | undefined {
  const { ownPolicies } = gateway
  if (ownPolicies === undefined) return undefined
  const { retry, breaker, rateLimiter, bulkhead, hedging } = ownPolicies
  const { ratio = usual.retry.ratio, reserve = usual.retry.reserve } = retry.options?.budget ?? {}
  const { concurrency = Infinity, queue = Infinity } = bulkhead.limit?.limits ?? usual.bulkhead
  return {
    timeout: gateway.callTimeout(),
    breaker: breaker.options,
    retry: { ...usual.retry, ratio, reserve },
    rate: rateLimiter.options,
    bulkhead: { concurrency, queue },
    hedging: hedging.options,
  }
}

/** Returns the number of consecutive failures that is certain to open a breaker. A window of time has no such number. */
function countFailuresToOpen({ window, minimumCalls, failureRate, strict }: typeof usual.breaker): number {
  const canOpen = strict ? failureRate < 1 : failureRate <= 1
  return canOpen && window.kind === 'count' && window.size >= minimumCalls ? window.size : Infinity
}

/** Applies a check of the gateway's limits only to runs with a gateway, because the policies of other services have other limits. */
const restrictToGateway = (check: Check): Check => ({
  ...check,
  monitor(run) {
    const monitor = check.monitor(run)
    let hasGateway = false
    const message =
      'had nothing to check: no request reached a Gateway. For a breaker in your own service, use breakerInvariants'
    return {
      ...monitor,
      received(message) {
        hasGateway ||= isRequestToGateway(message)
      },
      noted(node, kind, data) {
        hasGateway ||= 'ownPolicies' in Object(node.process)
        return hasGateway ? monitor.noted?.(node, kind, data) : undefined
      },
      idle: () =>
        hasGateway ? [] : [{ code: 'unreached-state', subject: 'a request to a Gateway', message }],
    }
  },
})

const checksOf = ({ timeout, breaker, retry, rate, bulkhead, hedging }: typeof usual): readonly Check[] => [
  restrictToGateway(boundedAmplification(retry)),
  restrictToGateway(boundedAttempts(retry)),
  onlyTransientRetried,
  noAttemptAfterDeadline,
  restrictToGateway(timesOutWhenDue({ timeout })),
  restrictToGateway(boundedConcurrency(bulkhead)),
  restrictToGateway(bulkheadRejectsWhenFull(bulkhead)),
  restrictToGateway(boundedRate(rate)),
  restrictToGateway(limitedOnlyAboveRate(rate)),
  restrictToGateway(hedgesWhenDue(hedging)),
  losersAreCancelled,
  failuresWaitForCopies,
  onlyCallersCancel,
  ...callsKeepLimits({
    timeout,
    retry,
    breaker: { ...breaker, size: countFailuresToOpen(breaker) },
    rate,
    bulkhead,
    hedging,
  }),
]

const usualChecks = checksOf(usual)

const byOwnLimits = byOptionsOfServers(
  usual,
  (limits) => (limits === usual ? usualChecks : checksOf(limits)),
  limitsOf,
)
const byOwnBreaker = byOptionsOfServers(
  { breaker: usual.breaker },
  ({ breaker }) => (breaker === usual.breaker ? usualChecks : checksOf({ ...usual, breaker })),
  limitsOf,
)

/** The conformance rules for messages that depend on the options of the breaker. */
const USES_BREAKER_OPTIONS: ReadonlySet<string> = new Set(['breaker-tries-again', 'queue-within-limit'])

/**
 * The checks of the gateway's policies. The guarantees take their limits from these policies, and all checks use the breaker's own options.
 * The conformance rules of the other policies require the usual limits, because a wrong limit is a mistake that they must find.
 * @public
 */
export const resilienceInvariants: readonly Check[] = checkList([
  boundedProbes(),
  openRejects(),
  lateAnswersChangeNothing,
  opensByItsRate(),
  closesByItsProbes(),
  rejectsOnlyForCause(),
  ...usualChecks.map((check, i) => {
    if (check.kind === 'guarantee') return byOwnLimits[i]
    return USES_BREAKER_OPTIONS.has(check.name) ? byOwnBreaker[i] : check
  }),
])
