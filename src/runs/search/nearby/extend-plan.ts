/** Extends a shrunk plan past its original failure. Shrinking ends a plan at the violation, which leaves no time for an additional fault to act. */
import type { ExtraFaultContext } from '../../run/further/allowed-faults.js'
import type { FaultSearchBase } from '../../run/further/extra-fault-search.js'
import type { Plan } from '../../run/index.js'
import { PROBE_INTERVAL_IN_TIMEOUTS } from '../../run/live-clients.js'
import { getFixedSettings, applyFixedSettings } from '../../scenario/fixed-settings.js'
import { findLaterRequests } from './later-requests.js'

/**
 * Returns the plan with extra time at its end, in which clients send requests to test the system. Existing faults keep their end times.
 *
 * @param plan - a plan with times relative to the end of the scenario's scripted part (`story`)
 */
export function extendPlan(
  plan: Plan,
  seed: number,
  { parts, requests }: ExtraFaultContext,
): Pick<FaultSearchBase, 'plan' | 'longest' | 'timeout'> {
  const { duration: end = parts.duration } = plan
  const { timeout } = requests
  const longest = Math.max(end, parts.duration)
  const own = plan.operations.filter(({ at }) => at <= end)
  const from = end + 1
  // Continue the workload only if its requests are independent. Otherwise one may need an earlier request that shrinking has removed.
  const later = requests.areIndependent ? findLaterRequests(own, parts, seed) : []
  return {
    longest,
    timeout,
    plan: {
      ...plan,
      faults: applyFixedSettings(plan, getFixedSettings(parts)).faults.map((fault) =>
        fault.fault === 'setting' || fault.fault === 'operate' || fault.at >= end
          ? fault
          : { ...fault, until: Math.min(fault.until ?? end, end) },
      ),
      operations: [...own, ...later.map((operation) => ({ ...operation, at: from }))],
      supply: { ...requests, from, onlyProbes: true },
      duration: Math.min(longest, Math.ceil(end + PROBE_INTERVAL_IN_TIMEOUTS * timeout)),
    },
  }
}
