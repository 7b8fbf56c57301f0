import type { Check } from 'seedbed'
import type { BreakerNote, CircuitBreakerOptions, Outcome } from 'seedbed/protocols/circuit-breaker'
import { createBreakerCheck } from '../../circuit-breaker/invariants.js'
import * as rules from '../../circuit-breaker/rules.js'
import { conformance, guarantee } from '../../common/kinds.js'
import { breakerOptions } from '../gateway.js'

/** Options that a check requires in place of the breaker's own. */
type Overrides = Partial<CircuitBreakerOptions>

/** Returns the default classification of a result, which the gateway's conformance rules require. */
function classify({ code }: BreakerNote): Outcome {
  if (code === 'cancelled') return 'ignored'
  return code === 'ok' || code === 'failed' ? 'success' : 'failure'
}

const createCheck = (name: string, rule: rules.BreakerRule, overrides?: Overrides): Check =>
  createBreakerCheck(name, rule, {
    getOptions: (own = breakerOptions) => (overrides ? { ...own, ...overrides } : own),
    classify,
  })

/** Checks that a breaker closes only after enough successful probes, or when it is reset. @internal */
export function closesByItsProbes(options?: Overrides): Check {
  return conformance(createCheck('closes-by-its-probes', rules.closesByItsProbes, options))
}

const reportRejectionOnRecovery: rules.BreakerRule = (seen, log) => {
  const message = rules.rejectsOnlyForCause(seen, log)
  if (log.state === 'closed') return message
  log.needlessRejection ??= message
  const tries = log.state === 'open' && seen.note.state === 'half-open'
  const closes = log.state === 'half-open' && seen.note.state === 'closed'
  return tries || closes ? log.needlessRejection : undefined
}

/**
 * Checks that a breaker rejects calls only when it is open, or half-open with all probes sent. A rejection without a reason in
 * these states counts when the breaker lets calls through again. If it never does, `recovers` fails.
 * @internal
 */
export function rejectsOnlyForCause(options?: Overrides): Check {
  return conformance(createCheck('breaker-rejects-only-for-cause', reportRejectionOnRecovery, options))
}

/** Checks that a half-open breaker never has more active probes than allowed. @internal */
export function boundedProbes(options?: Overrides): Check {
  return guarantee(createCheck('bounded-probes', rules.boundedProbes, options))
}

/** Checks that an open breaker lets no call through before its time is over. @internal */
export function openRejects(options?: Overrides): Check {
  return guarantee(createCheck('open-rejects', rules.openRejects, options))
}

/** Checks that the result of a call from before the last state change has no effect, unless `lateAnswers` counts it. @internal */
export const lateAnswersChangeNothing: Check = conformance(
  createCheck('late-answers-change-nothing', rules.lateAnswersChangeNothing),
)

/** Checks that a closed breaker opens exactly when enough calls in its window have failed or were slow. @internal */
export function opensByItsRate(options?: Overrides): Check {
  return conformance(createCheck('opens-by-its-rate', rules.opensByItsRate, options))
}
