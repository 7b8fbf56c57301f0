import { orchestratorAutoscaling } from './autoscaling.js'
import { orchestratorControlPlaneOutage } from './outage.js'
import { orchestratorCronJobs } from './cron-jobs.js'
import { orchestratorDrain } from './drain.js'
import { orchestratorRollingUpdate } from './rolling-update.js'
import { orchestratorStrategies } from './strategies.js'
import { orchestratorTimeTravel } from './time-travel.js'
import { orchestratorTrial } from './trial.js'

export {
  orchestratorAutoscaling,
  orchestratorControlPlaneOutage,
  orchestratorCronJobs,
  orchestratorDrain,
  orchestratorRollingUpdate,
  orchestratorStrategies,
  orchestratorTimeTravel,
  orchestratorTrial,
}

/** All scenarios of the orchestrator. */
export const orchestratorScenarios = [
  orchestratorRollingUpdate,
  orchestratorControlPlaneOutage,
  orchestratorTimeTravel,
  orchestratorTrial,
  orchestratorStrategies,
  orchestratorDrain,
  orchestratorCronJobs,
  orchestratorAutoscaling,
] as const
