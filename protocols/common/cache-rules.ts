/** Rules for the options that the cache family and the scenario `page-cache` share. */
import { belowOne, finiteInteger, finiteTime, positiveTime } from './number-limits.js'
import * as rule from './option-rules.js'

export const CACHE_RULES = {
  ttl: positiveTime,
  jitter: belowOne,
  capacity: finiteInteger(1),
  eviction: rule.oneOf('lru', 'fifo'),
  lateFills: rule.oneOf('leases', 'versions', 'none'),
  timeout: positiveTime,
  staleFor: finiteTime,
  retryAfter: finiteTime,
}
