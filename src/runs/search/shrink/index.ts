export { describePlan, type DescribePlanOptions } from './describe-plan.js'
export { runCandidate } from './shrink-workers.js'
export { planSize, type PlanSize } from './plan-size.js'
export {
  shrink,
  shrinkTraced,
  type Failing,
  type Shrunk,
  type ShrinkOptions,
  type ShrinkProgress,
  type TracedShrinkOptions,
  type TracedShrunk,
} from './shrink.js'
