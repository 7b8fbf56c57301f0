import type { RunResult } from 'seedbed'
import { excuseIdleChecks } from '../../src/runs/search/idle-checks.js'
import { createViolationMatcher } from '../../src/runs/search/shrink/same-violation.js'

/** Returns the changed run with the verdict that `seedbed replay` gives, and a sentence on what has become of the original's violation. */
export function judgeChange(before: RunResult, changed: RunResult): { result: RunResult; outcome: string } {
  const own = before.violations.at(0)
  const result = own === undefined ? changed : excuseIdleChecks(changed, own.check)
  return { result, outcome: describeOutcome(before, result) }
}

function describeOutcome(before: RunResult, { violations, verdict }: RunResult): string {
  const own = before.violations.at(0)
  const other = violations.at(0)?.check
  if (own === undefined) {
    if (other !== undefined) return `With this change, ${other} fails.`
    if (verdict !== 'pass') return 'The changed run is undecided.'
    return before.verdict === 'pass' ? 'The run still passes.' : 'With this change, the run passes.'
  }
  const { check } = own
  if (violations.some(createViolationMatcher(own, before.plan.operations))) return `${check} still fails.`
  if (violations.some((one) => one.check === check)) return `${check} still fails, in another way.`
  // A run ends at its first violation.
  if (other !== undefined) return `${other} fails instead of ${check}.`
  return verdict === 'pass'
    ? `${check} no longer fails.`
    : `The changed run is undecided, so ${check} may still fail.`
}
