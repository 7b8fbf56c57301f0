/** Decides whether a liveness check missed its deadline only for lack of requests. For example, a circuit breaker needs traffic to close. */
import { appendWarningCode } from '../../engine/input/index.js'
import type { ScenarioOptions } from '../scenario/index.js'
import type { PlanRuns } from './plan-runs.js'
import type { RecoveryLoadOptions } from './recovery-load.js'
import { type RunOutcome, withWarning, appendToViolation } from './run-outcome.js'
import type { SimulationOptions } from './simulation-options.js'

/** The options that change when a run is repeated to find out why a liveness check missed its deadline. */
export type RerunOptions = Pick<SimulationOptions, 'load' | 'ignoredChecks'>
export type PlanRerunner = (variation: RerunOptions) => Promise<RunOutcome>

/**
 * Reruns a plan with continued client traffic if a liveness check has missed its deadline. If the rerun passes, only this check is excused;
 * the others must still pass without the traffic.
 *
 * @param quiet - the outcome without that traffic
 * @param load - undefined if the clients cannot send more requests
 * @param excused - the checks that have already passed with added requests
 */
export async function retryIfOverdue(
  quiet: RunOutcome,
  attempt: PlanRerunner,
  runs: PlanRuns,
  parts: ScenarioOptions,
  load: RecoveryLoadOptions | undefined,
  excused: readonly string[] = [],
): Promise<RunOutcome> {
  const { overdue, violations } = quiet
  if (overdue === undefined || overdue.check !== violations[0]?.check || overdue.load === false) return quiet
  const { check } = overdue
  const loaded = load && (await attempt({ load }).catch(() => undefined))
  if (load === undefined || loaded === undefined)
    return appendToViolation(
      quiet,
      '. Clients stop after their first response, so the system got no further requests',
    )
  if (loaded.verdict === 'undecided') runs.exempt(loaded, 'added-load')
  if (loaded.verdict !== 'pass')
    return appendToViolation(quiet, '. The check also fails if the clients go on')
  if (overdue.load !== true) {
    // Test whether the check still holds once the traffic stops. A circuit breaker that has closed stays closed, which is fine. A batch
    // without a flush timer is stuck again after the next single request, which is a bug.
    const ignoredChecks = parts.checks.map(({ name }) => name).filter((name) => name !== check)
    const tapered = await attempt({ load: { ...load, tapersOff: true }, ignoredChecks }).catch(
      () => undefined,
    )
    if (tapered?.overdue?.check === check)
      return appendToViolation(
        quiet,
        '. More requests help only until they stop. If that is intended, give the check { load: true }',
      )
  }
  runs.exempt(quiet, 'added-load')
  const passing = [...excused, check]
  const ofOtherChecks = await retryIfOverdue(
    await attempt({ ignoredChecks: passing }),
    attempt,
    runs,
    parts,
    load,
    passing,
  )
  if (ofOtherChecks.verdict === 'fail') return ofOtherChecks
  const passed = (ofOtherChecks.doubts ?? [])
    .filter((text) => !loaded.doubts?.includes(text))
    .reduce(withWarning, loaded)
  const warning = appendWarningCode(
    'liveness-needs-load',
    `the check ${check} holds only if clients keep sending requests. Give it { load: true } if that is intended, or { load: false } to make it a violation`,
  )
  return overdue.load === true ? passed : withWarning(passed, warning)
}
