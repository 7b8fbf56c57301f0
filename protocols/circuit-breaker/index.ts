export { transitions, type Transitions } from './transitions.js'
export { CircuitBreaker, circuitBreaker, type Outcome } from './circuit-breaker.js'
export { breakerInvariants } from './invariants.js'
export type { BreakerNote } from './note.js'
export {
  type CircuitBreakerOptions,
  cockatielConsecutive,
  cockatielSampling,
  opossum,
  resilience4j,
  standard,
} from './presets.js'
