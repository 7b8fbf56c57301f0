export {
  ObjectMap,
  type Change,
  type Kind,
  type KubeObject,
  type Manifest,
  type ObjectOf,
  type ObjectRef,
  type Snapshot,
} from './objects.js'
export { orchestratorStore, type Changes } from './store.js'
export { ApiServer, orchestratorApi, type ListQuery, type Removal, type WatchQuery } from './api-server.js'
export { ApiServerClient } from './informer.js'
export { Follower, type FollowerOptions } from './controller.js'
export { controllerManager, type ControllerClasses } from './controller-manager.js'
export { Autoscaler } from './autoscaler.js'
export { DeploymentController } from './deployments.js'
export { rollingLimits, type RollingLimits } from './rolling-limits.js'
export { hasMoreErrors, type CanaryPipeline } from './release-pipeline.js'
export { StatefulSetController } from './stateful-sets.js'
export { PodScheduler } from './placement.js'
export { JobController, type CronJobController, type GarbageCollector } from './maintenance/cron-jobs.js'
export { NodeLifecycle } from './node-lifecycle.js'
export { kubelet, Kubelet, type KubeletOptions, type PodAnswer, type PodRequest } from './kubelet.js'
export { apiInvariants } from './invariants.js'
export { controllerTrial, type ControllerTrialOptions } from './trial/controller-trial.js'
export type { Drainer } from './maintenance/drainer.js'
export { databaseOperator } from './database-operator.js'
