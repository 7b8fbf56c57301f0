/** Remembers a second bug that shrinking meets. */
import type { Violation } from '../../../checks/check/index.js'
import { getEagerMessage } from '../../run/error-origin.js'
import { getFirstStatement } from '../failure-kinds.js'
import type { ShrinkCandidate } from './candidate-runner.js'
import { createViolationMatcher, getReadAnomaly } from './same-violation.js'

const summarise = (violation: Violation): Violation => ({
  ...(violation.finding !== undefined && { finding: violation.finding }),
  ...(violation.place !== undefined && { place: violation.place }),
  check: violation.check,
  message: getFirstStatement(getEagerMessage(violation)),
})

/** Keeps the latest candidate that violates the same check in a clearly different way. One bug often violates several checks. */
export class OtherFailure {
  candidate: ShrinkCandidate | undefined
  private readonly isAlike: (violation: Violation) => boolean
  private readonly anomaly: string | undefined

  constructor(
    private readonly known: Violation,
    { plan }: ShrinkCandidate,
  ) {
    this.isAlike = createViolationMatcher(summarise(known), plan.operations)
    this.anomaly = getReadAnomaly(known)
  }

  readonly isOther = (violation: Violation): boolean => {
    const { known, anomaly } = this
    if (violation.check !== known.check) return false
    if (!this.isAlike(summarise(violation))) return true
    return anomaly !== undefined && (getReadAnomaly(violation) ?? anomaly) !== anomaly
  }
}
