import type { Violation } from '../../checks/check/index.js'
import type { HostingPlugIn } from '../../runs/run/hosting.js'
import type { RunOutcome } from '../../runs/run/run-outcome.js'
import type { Survey } from './incidents/survey.js'
import { NO_LEAKS } from './leaks.js'
import { SMOKE_TEST } from './smoke/expectations.js'
import type { SmokeFindings } from './smoke/smoke-test.js'
import type { Waiting } from './waiting.js'

/** The field `observed` of a run of programs. */
export interface Observed {
  readonly smoke?: SmokeFindings
  readonly survey?: Survey
  readonly waiting?: Waiting
}

export const observedIn = ({ observed = {} }: Pick<RunOutcome, 'observed'>): Observed => observed as Observed

/**
 * Repeats a run with a trace to find lines, if it fails because something never happened and a request has no answer, or because of a leak or an
 * error of a connection. So other runs need no stack traces.
 */
export const explain: HostingPlugIn['explain'] = async (outcome, { checks }, { trace, onStep }, again) => {
  const { observed: _, ...rest } = outcome
  const { smoke, survey, waiting: unanswered } = observedIn(outcome)
  const plain = smoke || survey ? { ...rest, observed: { smoke, survey } } : rest
  if (trace !== true || onStep !== undefined) return plain
  const first = outcome.violations.findIndex(
    ({ check }) => check === SMOKE_TEST || checks.some(({ name, fairPhase }) => name === check && fairPhase),
  )
  const waits = unanswered !== undefined && first !== -1
  if (!waits && !outcome.violations.some(needsLine)) return plain
  const second = await again({ trace: false, states: undefined, observes: 'lines' })
  if (second.digest !== outcome.digest) return plain
  const { waiting } = observedIn(second)
  const explained = outcome.violations.map((one, i) =>
    needsLine(one)
      ? second.violations[i]
      : i === first && waits && waiting?.waiting?.length
        ? { ...one, ...waiting }
        : one,
  )
  return { ...plain, violations: explained }
}

/** Returns whether the last use of a connection or a resource explains a violation. It does not explain the lack of a listener for errors. */
const needsLine = (violation: Violation): boolean =>
  violation.check === NO_LEAKS ||
  (violation.origin?.peer !== undefined && violation.origin.emitter === undefined)
