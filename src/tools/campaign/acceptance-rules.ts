import type { RunResult, Violation } from 'seedbed'
import { getFailureId } from '../../runs/run/failure-id.js'
import { findAcceptedId, listCauseIds } from '../../stored/accepted/former-ids.js'
import { hashInput, idOf, type Regression } from '../files/regressions.js'
import type { AcceptedFailures, RunCause } from './findings.js'
import type { CampaignHooks } from './hooks.js'
import type { AnnotatedRunSummary } from './runs.js'

/** Violations of these checks cannot be accepted, because they make every run unreliable. */
const NEVER_ACCEPTED_CHECKS = ['determinism', 'shared-state']
const UNCAUGHT = 'no-uncaught-errors'

export type Violations = Pick<RunResult, 'violations'>

/** Returns whether a run has violations, and all of them are accepted. For scenarios without hosted programs. */
export const hasOnlyAccepted = ({ violations }: Violations, ids: readonly string[]): boolean =>
  violations.length > 0 &&
  violations.every(
    (one) => !NEVER_ACCEPTED_CHECKS.includes(one.check) && findAcceptedId(one, ids) !== undefined,
  )

/** Returns the name of a stored failure in the file of accepted causes. It changes with a fix, so that the bug is not excused if it returns. */
export const getStoredName = ({ failure, fixed }: Regression, id = idOf(failure)): string =>
  id + (fixed ? ' fixed' : '')

const includesStored = (names: readonly string[] | undefined, line: Regression): boolean =>
  [getStoredName(line), getStoredName(line, hashInput(line.failure))].some((name) => names?.includes(name))

/** Decides what the lines of a file of accepted causes excuse. */
export class AcceptanceRules {
  /** @param isAccepting - whether this campaign accepts all failures that it finds */
  constructor(
    private readonly accepted: AcceptedFailures,
    private readonly programs: CampaignHooks | undefined,
    private readonly isAccepting: boolean,
  ) {}

  /**
   * Whether a run that hits an accepted bug is continued, to look for new bugs behind it. For real programs this is off unless failures
   * are being accepted, or the accepted-causes file has frequencies.
   */
  get isActive(): boolean {
    return this.programs === undefined || this.isAccepting || Boolean(this.accepted.frequencies?.size)
  }

  /** Returns whether a run without hosted programs has only known failures. */
  tolerates(result: Violations): boolean {
    return hasOnlyAccepted(result, this.isAccepting ? result.violations.map(getFailureId) : this.accepted.ids)
  }

  /** Returns whether this stored failure failed when its test accepted its failures. */
  hasAccepted(line: Regression): boolean {
    const all = [...(this.accepted.frequencies?.values() ?? [])]
    return this.isAccepting || all.some(({ stored }) => includesStored(stored, line))
  }

  /** Returns the ids of a run that has only known failures, and undefined for any other run. */
  listKnownIds(summary: AnnotatedRunSummary): string[] | undefined {
    const { violations, causes = [] } = summary
    if (this.programs === undefined)
      return this.tolerates(summary) ? violations.map((one) => this.idOf(one)) : undefined
    const isKnown =
      this.programs.isAccepted(summary, this.accepted.ids) || (this.isAccepting && causes.length > 0)
    return isKnown ? causes.map((one) => this.idOfCause(one)) : undefined
  }

  idOf(violation: Violation): string {
    return findAcceptedId(violation, this.isAccepting ? [] : this.accepted.ids) ?? getFailureId(violation)
  }

  /** Returns the id under which the file counts a cause. */
  idOfCause(cause: RunCause): string {
    return (
      listCauseIds(cause).find((id) => !this.isAccepting && this.accepted.frequencies?.has(id)) ?? cause.id
    )
  }

  /** Returns false for causes of programs whose lines have no counts. Such lines end the run. */
  isContinued(summary: AnnotatedRunSummary, own: readonly string[]): boolean {
    const { ids, frequencies } = this.accepted
    return !this.programs?.isAccepted(summary, ids) || own.some((id) => frequencies?.has(id))
  }

  /** Returns the entry for `plan.ignoredChecks`. A line without an owner also covers all later errors of its run. */
  getIgnoredName(violation: Violation, own: readonly string[]): string {
    const hasOwner = this.isAccepting || own.some((id) => this.accepted.frequencies?.get(id)?.owner)
    return violation.check === UNCAUGHT && hasOwner ? getFailureId(violation) : violation.check
  }

  /** The command does not see the stored failures of tests, so it excuses those without a fix. A line without an owner excuses all. */
  excuses(id: string, line: Regression): boolean {
    const { owner, stored } = this.accepted.frequencies?.get(id) ?? {}
    if (owner === undefined) return true
    return owner.test === undefined ? line.fixed === undefined : includesStored(stored, line)
  }

  /** Returns the checks to ignore if one event has violated an accepted check first, and then another one. */
  listMaskingChecks(result: Violations): string[] {
    if (this.programs || this.tolerates(result)) return []
    const known = result.violations.filter((one) => this.tolerates({ violations: [one] }))
    return known[0] === result.violations[0]
      ? known.map((one) => this.getIgnoredName(one, [this.idOf(one)]))
      : []
  }
}
