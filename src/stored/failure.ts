/** Reads failures of format 1, which releases up to 1.6.0 wrote into failure files and regression files. */
import { isObject } from '../engine/input/index.js'
import type { Plan } from '../runs/run/plan.js'
import { upgradePlan } from './plan.js'

/** Returns a failure in the current format. Any other value stays as it is. @throws InputError for an unknown model */
export function upgradeFailure<T>(failure: T): T {
  if (!isObject(failure) || failure.version !== 1) return failure
  const { plan, strategy, plannedBy = strategy, ...fields } = failure as Record<string, unknown>
  return {
    ...fields,
    version: 2,
    // `strategy` named the member of the portfolio, with which the seed gives another run.
    ...(plannedBy !== undefined && { plannedBy }),
    // A file omitted an empty `software`.
    ...(plan !== undefined && {
      plan: isObject(plan)
        ? upgradeOwnPlan({ software: {}, ...plan } as unknown as Plan, fields.violation)
        : plan,
    }),
  } as T
}

/** A failure whose violation is an exit had the option `failOnExit`, so its plan needs no switch that allows exits. */
function upgradeOwnPlan(stored: Plan, violation: unknown): Plan {
  const plan = upgradePlan(stored)
  const isExit = isObject(violation) && /^\S+ threw ExitError: /.test(String(violation.message))
  return isExit && plan.legacy
    ? { ...plan, legacy: plan.legacy.filter((name) => name !== 'exits-allowed') }
    : plan
}
