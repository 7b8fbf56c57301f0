/** Moves a violation to the step that caused it, if its check reports it only later. */
import type { RunStep, Violation } from '../../checks/check/check.js'
import { getEagerMessage } from './error-origin.js'

/** The findings that the checks of a run have attributed to steps. */
export class LateFindings {
  private readonly findings: { readonly check: string; readonly text: string; readonly step: RunStep }[] = []

  add(check: string, text: string, step: RunStep): void {
    this.findings.push({ check, text, step })
  }

  has(check: string): boolean {
    return this.findings.some((finding) => finding.check === check)
  }

  /**
   * Returns the violation with the time and node of its step, if its message contains an attributed finding. The first attribution counts,
   * because a check that wraps another one learns of the finding later.
   *
   * @param order - that of the current step
   */
  locate(violation: Violation, order: number): Violation {
    const { step } =
      this.findings.find(
        ({ check, text }) => check === violation.check && getEagerMessage(violation).includes(text),
      ) ?? {}
    if (step === undefined) return violation
    if (step.order === order && step.at === violation.at && step.node === violation.node) return violation
    const { at, node, event } = step
    const detectedLater = {
      ...(violation.at !== undefined && { at: violation.at }),
      ...(violation.node !== undefined && { node: violation.node }),
    }
    return { ...violation, at, node, detectedLater, ...(event !== undefined && { stepEventId: event }) }
  }
}

/** Returns when and where a check has reported a violation. A plan must last that long to fail again. */
export const getDetection = (violation: Violation): Pick<Violation, 'at' | 'node'> =>
  violation.detectedLater ?? violation
