/** A scenario as the studio plays it. */
import { type Check, type Scenario, variant } from 'seedbed'

export const NO_PLAN = { faults: [], operations: [] }

/** Returns a scenario with the checks that can judge a run while it goes on. A viewer may delay anything for ever, so progress is not judged. */
export function withLiveChecks(
  given: Scenario,
  change: (check: Check) => Check = (check) => check,
): Scenario {
  const scenario = variant(given, { conformance: false })
  return {
    ...scenario,
    options(parameters) {
      const parts = scenario.options(parameters)
      const checks = parts.checks.filter(({ fairPhase, baseline }) => (fairPhase ?? baseline) === undefined)
      return {
        ...parts,
        story: undefined,
        checks: checks.map(change),
        limits: { ...parts.limits, virtualMs: Infinity },
      }
    },
  }
}
