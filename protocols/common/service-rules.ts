/** Option rules that the families of services share. */
import * as rule from './option-rules.js'

/** The rules of `ConcurrencyLimits`. */
export const CONCURRENCY_RULES = {
  concurrency: rule.integer(0),
  queue: rule.integer(0),
  discipline: rule.oneOf('fifo', 'lifo'),
  shedExpired: rule.boolean,
}
