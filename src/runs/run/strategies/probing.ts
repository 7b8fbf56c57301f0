import { PendingOperations } from '../pending-operations.js'
import { fieldsOf, planOf } from '../plan.js'
import { live } from './live.js'
import { mayMoveOperations } from './scheduled.js'
import type { Strategy } from './strategy.js'

const trouble = live('probing')

/** Schedules the workload during the run: clients send requests when and where a bad state would be visible. See `LiveClients`. */
export const probing: Strategy = {
  name: 'probing',
  needsUsage: true,
  plan(seed, site) {
    const plan = trouble.plan(seed, site)
    const fields = fieldsOf(plan)
    const { parts, usage, sendsAll } = site
    const isFree = !sendsAll && mayMoveOperations(parts) && !(fields.operations instanceof PendingOperations)
    if (usage === undefined || !fields.live || !isFree) return plan
    return planOf({ ...fields, supply: { ...usage.requests, from: 0 } })
  },
}
