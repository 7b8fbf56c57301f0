/** Rules for the options that the cache family and the scenario `page-cache` share. */
import { belowOne, finiteInteger, finiteTime, positiveTime } from './number-limits.js'
import * as rule from './option-rules.js'

export const cacheRules = {
  ttl: positiveTime,
  jitter: belowOne,
  capacity: finiteInteger(1),
  eviction: rule.strict(rule.oneOf('lru', 'fifo')),
  lateFills: rule.strict(rule.oneOf('leases', 'versions', 'none')),
  timeout: positiveTime,
  staleFor: finiteTime,
  retryAfter: finiteTime,
}

export const latency: rule.OptionRule = {
  expected: 'a distribution, such as constant(5) or uniform(1, 5)',
  accepts: (value) => typeof (value as { model?: unknown } | null)?.model === 'string',
}
