import { PendingOperations } from '../pending-operations.js'
import { getPlanFields, createPlan } from '../plan.js'
import { createLiveStrategy } from './live.js'
import { canRescheduleRequests } from './scheduled.js'
import type { Strategy } from './strategy.js'

const faultStrategy = createLiveStrategy('probing')

/** Schedules the workload during the run: clients send requests when and where a bad state would be visible. See `LiveClients`. */
export const probingStrategy: Strategy = {
  name: 'probing',
  needsUsage: true,
  plan(seed, site) {
    const plan = faultStrategy.plan(seed, site)
    const fields = getPlanFields(plan)
    const { parts, usage, sendsAll } = site
    const isFree =
      !sendsAll && canRescheduleRequests(parts) && !(fields.operations instanceof PendingOperations)
    if (usage === undefined || !fields.live || !isFree) return plan
    return createPlan({ ...fields, supply: { ...usage.requests, from: 0 } })
  },
}
