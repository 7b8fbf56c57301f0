export {
  decorrelatedJitter,
  exponential,
  fixed,
  fullJitter,
  type Backoff,
  Retry,
  retry,
  transient,
  type RetryOptions,
  RetryBudget,
  type RetryBudgetOptions,
} from './retry.js'
