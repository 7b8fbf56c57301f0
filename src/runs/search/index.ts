export { campaign, campaignRuns, type CampaignOptions, type SeedsRunner, type Signal } from './campaign.js'
export { ENOUGH_RUNS, neverReached, unjudged, unreached, type CampaignResult } from './campaign-result.js'
export {
  drawPlan,
  seedPlanner,
  seedRunner,
  summarize,
  tracingRunner,
  validateOperations,
  type PlannedOperation,
  type RunSummary,
} from '../run/index.js'
export { clientIds, serverIds } from '../scenario/index.js'
export { parseShard, seedsOfShard, type Shard } from './shard.js'
export {
  FAILURE_VERSION,
  failureIn,
  failureOf,
  storedPlan,
  parseFailure,
  recordFailure,
  validateFailure,
  type Failure,
} from './failure.js'
export { FailureKinds, groupFailures, type FailureKind } from './failure-kinds.js'
export { replay, replayOnce, runInSteps, type Replay } from './replay.js'
export { parseFix, type Nearby, searchNearby } from './nearby/search.js'
export { compare, type CompareOptions, type Comparison, type Side } from './compare/compare.js'
export { consistencyLevels, type ConsistencyLevel, type KeptLevels } from './compare/levels.js'
export type { Answered, RunMeasures, Wanted } from './compare/measure-run.js'
export type { Cost } from './compare/compare.js'
export type { Reach } from './compare/measure-run.js'
export { hunt, type Hunt, type HuntOptions } from './hunt.js'
export * from './shrink/index.js'
export * from '../run/strategies/index.js'
export * from './verify/index.js'
export * from './deprecated.js'
export { type OutageResult, runOutages } from './outages.js'
export { looksEmpty, runSmokeTest, worksAsScripted } from './smoke-test.js'
export type { SmokeResult } from '../run/run-result.js'
export type { RouteAnswers, Traffic } from '../run/traffic.js'
export { examineChecks } from './examine/examine-checks.js'
