import { pickComparedFields } from './error-origin.js'
import type { Plan } from './plan.js'
import { type RunOutcome, toRunResult } from './run-outcome.js'
import { type FinalExemption, getRecording, isDeferred, isSameResult } from './run-record.js'
import { preventsCampaignPass } from './run-result.js'
import type { ScenarioInstance } from './scenario-instance.js'

/** The simulations of one plan that failed or were undecided. A plan may have several: with and without load, and for diagnosis. */
export class PlanRuns {
  private failed: RunOutcome[] = []

  add(outcome: RunOutcome): RunOutcome {
    if (preventsCampaignPass(outcome) && !this.failed.some((one) => isSameResult(one, outcome)))
      this.failed.push(outcome)
    return outcome
  }

  /** Exempts the simulations that have had this result so far. */
  exempt(outcome: RunOutcome, exemption: FinalExemption): void {
    this.exemptAll((one) => isSameResult(one, outcome), exemption)
  }

  exemptAll(isExempt: (outcome: RunOutcome) => boolean, _: FinalExemption): void {
    this.failed = this.failed.filter((one) => !isExempt(one))
  }

  /** Returns the outcome of the plan. It is not a pass if a simulation without an exemption did not pass. */
  conclude(outcome: RunOutcome): RunOutcome {
    if (preventsCampaignPass(outcome)) return this.add(outcome)
    return this.failed.find(({ verdict }) => verdict === 'fail') ?? this.failed[0] ?? outcome
  }

  /** Adds the simulations to the record of the campaign, if there is one. */
  record(subject: ScenarioInstance, plan: Plan, seed: number): void {
    const { record, exemption } = getRecording(subject.scenario) ?? {}
    if (record === undefined || (exemption !== undefined && !isDeferred(exemption))) return
    for (const outcome of this.failed) {
      const {
        parameters,
        plan: whole,
        digest,
        violations,
        undecided,
      } = toRunResult(subject, plan, seed, outcome)
      const result = { digest, violations: violations.map(pickComparedFields), undecided }
      record.add({ seed, parameters, plan: whole, ...result, exemption })
    }
  }
}
