/** Judges later runs of a failure's plan. Shrinking keeps only what the violated check needs, so other checks may have nothing to judge. */
import type { RunResult } from '../run/run-result.js'
import { IMPLICIT_CHECKS } from '../run/violations.js'
import { WARM_UP_CHECK_NAME } from '../run/warm-up.js'
import type { ScenarioOptions } from '../scenario/index.js'

export const hasCheck = (parts: ScenarioOptions, check: string): boolean =>
  [...parts.checks.map(({ name }) => name), ...IMPLICIT_CHECKS].includes(check)

/** Returns why a run has not tested `check`: that check had nothing to judge, or a warm-up without an end has skipped the faults. */
export const findIdleReason = ({ idleReasons, plan }: RunResult, check: string): string | undefined =>
  idleReasons?.find(
    ([name]) => name === check || (name === WARM_UP_CHECK_NAME && plan.faults.length > 0),
  )?.[1]

/** Returns a run as passed if it is undecided only because other checks than `check` had nothing to judge. They stay in `vacuousChecks`. */
export function excuseIdleChecks<Result extends RunResult>(result: Result, check: string): Result {
  const isExcused = result.verdict === 'undecided' && result.vacuousChecks && !result.discarded
  return isExcused && findIdleReason(result, check) === undefined
    ? { ...result, verdict: 'pass', undecided: [] }
    : result
}
