import { asTestMistake, invalidArgument } from '../../src/engine/input/input-error.js'
import { positiveTime, timeOrInfinity } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'
import { type CircuitBreakerOptions, standard } from './presets.js'

const kind = rule.required(rule.oneOf('count', 'time'))
const positiveInteger = rule.required(rule.integer(1))
const COUNT_WINDOW = { kind, size: positiveInteger }
const TIME_WINDOW = {
  kind,
  ms: rule.required(positiveTime),
  buckets: positiveInteger,
}

const BREAKER_OPTION_RULES: rule.OptionRules<CircuitBreakerOptions> = {
  window: { ...rule.object, expected: "{ kind: 'count', size } or { kind: 'time', ms, buckets }" },
  minimumCalls: rule.integer(0),
  failureRate: rule.fraction,
  strict: rule.boolean,
  slow: rule.objectOf({ ms: rule.required(timeOrInfinity), rate: rule.required(rule.fraction) }),
  rateOf: rule.oneOf('answered', 'asked'),
  judgesSuccesses: rule.boolean,
  keepsWindow: rule.boolean,
  openFor: timeOrInfinity,
  probes: rule.integer(1),
  probesJudged: rule.oneOf('each', 'by-rate', 'by-rate-at-minimum'),
  whileProbing: rule.oneOf('reject', 'wait'),
  halfOpenFor: timeOrInfinity,
  lateAnswers: rule.oneOf('ignored', 'counted', 'failures-counted', 'decisive'),
}

/** Validates the options of a breaker, and takes missing ones from `standard`. */
export function readBreakerOptions(
  given: Partial<CircuitBreakerOptions> | undefined,
  hasSubclass: boolean,
): CircuitBreakerOptions {
  const read = readOptions('circuitBreaker', given, BREAKER_OPTION_RULES, hasSubclass)
  // A complete object is not copied, because it may have getters or change later.
  const isComplete = Object.keys(standard).every((name) => name in read)
  const options = isComplete ? (read as CircuitBreakerOptions) : { ...standard, ...read }
  const { window, strict, failureRate, slow } = options
  const isByCount =
    window.kind === 'count' || (window.kind !== 'time' && Reflect.get(window, 'size') !== undefined)
  readOptions<object>('circuitBreaker.window', window, isByCount ? COUNT_WINDOW : TIME_WINDOW, hasSubclass)
  // Every window reaches a rate of 0, so the breaker would open without a failure.
  if (!strict && (failureRate === 0 || slow?.rate === 0)) {
    const name = failureRate === 0 ? 'failureRate' : 'slow.rate'
    const remedy = 'To tolerate no such call, add strict: true.'
    throw asTestMistake(invalidArgument('circuitBreaker', name, 'above 0', 0, remedy))
  }
  return options
}
