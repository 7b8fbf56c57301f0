export * from './domain/index.js'
export { drawHistory, type DrawOptions } from './draw-history.js'
export * from './linearizability/index.js'
export * from './transactions/index.js'
export * from './weaker/index.js'
export * from './members/index.js'
export * from './models/index.js'
export {
  nondeterministic,
  type CollectionView,
  type GrowthView,
  type Lookahead,
  type Model,
  type RegisterView,
} from './model.js'
export {
  ofRun,
  PASS,
  sometimes,
  sometimesFault,
  type Check,
  type CheckResult,
  type FairPhase,
  type Finding,
  type MessageView,
  type Monitor,
  type NodeView,
  type Recovery,
  type RecoveryRequest,
  type RunEnd,
  type RunView,
  type ServerState,
  type Sometimes,
  type SometimesMonitor,
  type Violation,
} from './check.js'
export { invariant, recordInvariant } from './invariant.js'
export { linearizable, type LinearizableOptions } from './linearizability/check-linearizability.js'
export { recovers, type RecoversOptions } from './recovers.js'
export { always, eventually, leadsTo, never } from './properties.js'
export type { LivenessOptions } from './obligation.js'
export { settles } from './settles.js'
export { monitor, type Machine, type MachineState, type Transition } from './monitor.js'
export type { LiveNode, Moment, Note, Predicate } from './moment.js'
export { sameValue, structureKey } from './values.js'
export { ensure } from './ensure.js'
