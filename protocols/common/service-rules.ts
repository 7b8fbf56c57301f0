/** Option rules that the families of services share. */
import * as rule from './option-rules.js'

/** The rules of `ConcurrencyLimits`. */
export const CONCURRENCY_RULES = {
  concurrency: rule.integer(0),
  queue: rule.integer(0),
  discipline: rule.oneOf('fifo', 'lifo'),
  shedExpired: rule.boolean,
}

/** A number whose range a constructor checks. A value that it rejects gets no warning before the error. */
export const checkedNumber: rule.OptionRule = { ...rule.number, tolerates: (value) => Number(value) > 0 }

export const positiveTime: rule.OptionRule = {
  ...rule.numberWhere('a positive number of milliseconds', (ms) => ms > 0),
  tolerates: checkedNumber.tolerates,
}

export const latency: rule.OptionRule = {
  ...rule.object,
  expected: 'a distribution, such as constant(5) or exponential(5)',
}
