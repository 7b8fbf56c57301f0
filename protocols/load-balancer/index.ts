export { balanced, type BalancedOptions } from './balancer.js'
export {
  type Picker,
  type PickOutcome,
  type PickRequest,
  type UpstreamHost,
  SlowStart,
  type SlowStartOptions,
} from './picker.js'
export {
  LeastRequest,
  PeakEwma,
  RandomHost,
  RoundRobin,
  TwoChoices,
  WeightedRoundRobin,
  type PeakEwmaOptions,
} from './pickers.js'
export { ClientAddress, Maglev, RingHash, type MaglevOptions, type RingHashOptions } from './hash-pickers.js'
export {
  leastSuccessRate,
  OutlierDetector,
  type HostHealth,
  type OutlierOptions,
} from './outlier-detector.js'
export { frontEnd, type FrontEndOptions } from './front-end.js'
export { balancerInvariants, outlierInvariants } from './invariants.js'
