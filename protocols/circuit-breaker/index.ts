export {
  CallWindow,
  type Counts,
  type BreakerEffect,
  type BreakerEvent,
  type BreakerState,
  type Closed,
  type Disabled,
  type ForcedOpen,
  type HalfOpen,
  type Open,
  type Step,
  closed,
  halfOpen,
  open,
  step,
  transitions,
  type Transitions,
} from './transitions.js'
export { CircuitBreaker, circuitBreaker, type Outcome } from './circuit-breaker.js'
export { breakerInvariants } from './invariants.js'
export type { BreakerNote } from './note.js'
export {
  type CircuitBreakerOptions,
  type WindowKind,
  cockatielConsecutive,
  cockatielSampling,
  opossum,
  presets,
  resilience4j,
  standard,
} from './presets.js'
