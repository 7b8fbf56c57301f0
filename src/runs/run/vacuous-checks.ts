import type { CheckResult } from '../../checks/check/check.js'
import type { RunResult } from './run-result.js'

/** The checks of a run that had nothing to check. */
export class VacuousChecks {
  private readonly names: string[] = []
  private readonly reasons: (readonly [check: string, reason: string])[] = []

  add(check: string, result: CheckResult): void {
    if (result.verdict !== 'undecided' || !result.isVacuous) return
    this.names.push(check)
    for (const name of [check, ...(result.speaksFor ?? [])]) this.reasons.push([name, result.reason])
  }

  /** Returns no fields unless these checks are the only cause of the reasons. */
  toFields(undecided: readonly string[]): Pick<RunResult, 'vacuousChecks' | 'idleReasons'> {
    const { names, reasons } = this
    return names.length > 0 && names.length === undecided.length
      ? { vacuousChecks: names, idleReasons: reasons }
      : {}
  }
}
