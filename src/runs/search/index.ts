export { campaign, type CampaignOptions, type SeedsRunner, type Signal } from './campaign.js'
export { ENOUGH_RUNS, neverReached, unreached, type CampaignResult } from './campaign-result.js'
export {
  drawPlan,
  seedRunner,
  summarize,
  validateOperations,
  type PlannedOperation,
  type RunSummary,
} from '../run/index.js'
export { clientIds, serverIds } from '../scenario/index.js'
export { parseShard, seedsOfShard, type Shard } from './shard.js'
export {
  FAILURE_VERSION,
  failureOf,
  parseFailure,
  recordFailure,
  validateFailure,
  type Failure,
} from './failure.js'
export { groupFailures, type FailureKind } from './failure-kinds.js'
export { replay, type Replay } from './replay.js'
export { compare, type CompareOptions, type Comparison, type Side } from './compare/compare.js'
export { consistencyLevels, type ConsistencyLevel, type KeptLevels } from './compare/levels.js'
export type { Answered, RunMeasures, Wanted } from './compare/measure-run.js'
export type { Cost } from './compare/compare.js'
export type { Reach } from './compare/measure-run.js'
export { hunt, type Hunt, type HuntOptions } from './hunt.js'
export {
  describePlan,
  planSize,
  shrink,
  type DescribePlanOptions,
  type Failing,
  type PlanSize,
  type ShrinkOptions,
  type ShrinkProgress,
  type Shrunk,
} from './shrink/index.js'
export * from '../run/strategies/index.js'
export {
  afresh,
  outlives,
  runAlone,
  verifyRun,
  type Divergence,
  type RunAlone,
  type Verification,
  type VerifyOptions,
} from './probes/index.js'
export type { Outliving } from './reflection/outer-state.js'
export { type OutageResult, runOutages } from './outages.js'
export type { SmokeResult } from '../run/run-result.js'
export type { RouteAnswers, Traffic } from '../run/traffic.js'
