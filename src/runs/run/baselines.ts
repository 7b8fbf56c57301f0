import type { Check, RunView } from '../../checks/check/index.js'
import type { ScenarioOptions } from '../scenario/index.js'
import { fieldsOf, type Plan, planOf } from './plan.js'
import type { Outcome } from './simulation.js'

/** Changes the parts of a scenario for one run. */
export type Adapt = (parts: ScenarioOptions) => ScenarioOptions

/**
 * Runs the baselines of all checks that have one. They follow from the plan, so a failure replays and shrinks like any other.
 *
 * @returns a function that gives these checks their baselines
 */
export async function withBaselines(
  checks: readonly Check[],
  plan: Plan,
  simulate: (plan: Plan, adapt: Adapt) => Promise<Outcome>,
): Promise<Adapt> {
  const { faults, operations, software, nodeDefaults, startDate, duration = 0 } = fieldsOf(plan)
  const prepared = new Map<number, (check: Check) => Check['monitor']>()
  for (const [index, { baseline }] of checks.entries()) {
    if (baseline === undefined) continue
    let view: RunView | undefined
    const observer: Check = { ...baseline.check, monitor: (run) => baseline.check.monitor((view = run)) }
    const { violations, undecided } = await simulate(
      planOf({
        faults: baseline.faults(faults),
        operations,
        ...(software && { software }),
        ...(nodeDefaults && { nodeDefaults }),
        ...(startDate !== undefined && { startDate }),
      }),
      (parts) => ({
        ...parts,
        duration: Math.max(duration, parts.duration),
        checks: [observer],
        sometimes: [],
      }),
    )
    const where = 'in the run for comparison, '
    prepared.set(index, (check) => (run) => {
      if (violations.length > 0)
        return { end: () => ({ verdict: 'fail', message: where + violations[0].message }) }
      if (undecided.length > 0) return { end: () => ({ verdict: 'undecided', reason: where + undecided[0] }) }
      return check.monitor(run, view)
    })
  }
  return (parts) => ({
    ...parts,
    checks: parts.checks.map((check, index) => {
      const monitor = prepared.get(index)?.(check)
      return monitor === undefined ? check : { ...check, monitor }
    }),
  })
}
