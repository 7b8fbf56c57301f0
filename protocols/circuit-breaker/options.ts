import { warnOnce } from '../../src/engine/input/warn-once.js'
import { appendWarningCode } from '../../src/engine/input/warn.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'
import { type CircuitBreakerOptions, standard } from './presets.js'

const kind = rule.recommended(rule.oneOf('count', 'time'))
const positiveInteger = rule.recommended(rule.integer(1))
const COUNT_WINDOW = { kind, size: positiveInteger }
const TIME_WINDOW = {
  kind,
  ms: rule.recommended(rule.numberWhere('a positive number of milliseconds', (ms) => ms > 0)),
  buckets: positiveInteger,
}

const BREAKER_OPTION_RULES: rule.OptionRules<CircuitBreakerOptions> = {
  window: { ...rule.object, expected: "{ kind: 'count', size } or { kind: 'time', ms, buckets }" },
  minimumCalls: rule.integer(0),
  failureRate: rule.fraction,
  strict: rule.boolean,
  slow: rule.objectOf({ ms: rule.recommended(rule.milliseconds), rate: rule.recommended(rule.fraction) }),
  rateOf: rule.oneOf('answered', 'asked'),
  judgesSuccesses: rule.boolean,
  keepsWindow: rule.boolean,
  openFor: rule.milliseconds,
  probes: rule.integer(1),
  probesJudged: rule.oneOf('each', 'by-rate'),
  whileProbing: rule.oneOf('reject', 'wait'),
  halfOpenFor: rule.milliseconds,
  lateAnswers: rule.oneOf('ignored', 'counted', 'failures-counted'),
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
  const { window, minimumCalls } = options
  const isByCount =
    window.kind === 'count' || (window.kind !== 'time' && Reflect.get(window, 'size') !== undefined)
  readOptions<object>('circuitBreaker.window', window, isByCount ? COUNT_WINDOW : TIME_WINDOW, hasSubclass)
  if (window.kind === 'count' && window.size < minimumCalls) {
    const message = `circuitBreaker: minimumCalls is ${minimumCalls}, but the window holds only ${window.size} calls, so the breaker never opens. Set minimumCalls to at most ${window.size}.`
    warnOnce(appendWarningCode('invalid-option', message))
  }
  return options
}
