export {
  countedAs,
  familyOf,
  faultFamilies,
  faultKinds,
  type Fault,
  type FaultFamily,
  type FaultKind,
} from './fault.js'
export { partitionShapes, type PartitionShape } from './kinds/partitions.js'
export { describeEffect, describeFault } from './describe-fault.js'
export { at, FaultsAt, type Written } from './at.js'
export {
  defaultFaultModel,
  everyFaultBut,
  onlyFaults,
  outsideModel,
  refuseOutsideModel,
  validateFaultModel,
  type FaultModel,
} from './fault-model.js'
export { nemesis, type Nemesis, type NemesisOptions, type NemesisSite } from './nemesis.js'
export { defineFault, type FaultDefinition } from './custom/definition.js'
export { operator, type Command, type OperatorOptions } from './operator.js'
export { twins, type TwinsOptions } from './twins.js'
export { combine, readFaults, type FaultSource } from './combine.js'
export type { NamedNodes } from './named-nodes.js'
export { validateFaults, type PlanBounds } from './validate.js'
export { Injector, type FaultCount, type FaultCounts } from './injector.js'
export type { Site } from './kinds/site.js'
