/** Adapts a scenario for interactive use in the studio. */
import { type Check, type Scenario, variant } from 'seedbed'

export const EMPTY_PLAN = { faults: [], operations: [] }

/** Keeps only the checks that can be evaluated during a run. Liveness checks are removed, because the user may delay anything indefinitely. */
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
