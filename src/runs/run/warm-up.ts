import { interpretAsBoolean } from '../../checks/check/return-values.js'
import { type Check, PASS, type RunView } from '../../checks/check/index.js'
import { selectMembers, getMemberState, createVacuousResult } from '../../checks/check/members/members.js'
import { listFaultSources } from '../../engine/faults/combine.js'
import type { Fault } from '../../engine/faults/index.js'
import type { NemesisOptions } from '../../engine/faults/nemesis.js'
import type { ScenarioOptions } from '../scenario/index.js'

export const WARM_UP_CHECK_NAME = 'nemesis.after'

type WarmUpCondition = NonNullable<NemesisOptions['after']>

/**
 * The fault-free start of a run that `nemesis({ after })` requests. Faults are skipped at injection time, so that this also holds for
 * mutated and shrunk plans.
 */
export class WarmUp {
  /** The time at which all `after` predicates first returned true, ms. */
  private formedAt: number
  private readonly earliestEnd: number

  /** Creates the warm-up; undefined if no nemesis has the `after` option. */
  static of(parts: ScenarioOptions): WarmUp | undefined {
    const nemeses = typeof parts.faults === 'function' ? (parts.faults.builtIn ?? []) : []
    const conditions = nemeses.flatMap(({ after }) => after ?? [])
    return conditions.length > 0 ? new WarmUp(parts, conditions) : undefined
  }

  private constructor(
    private readonly parts: ScenarioOptions,
    private readonly conditions: readonly WarmUpCondition[],
  ) {
    this.earliestEnd = Math.max(0, ...conditions.filter((one) => typeof one === 'number'))
    this.formedAt = conditions.some((one) => typeof one === 'function') ? Infinity : 0
  }

  /** The time from which faults are injected, ms; Infinity while that is unknown. */
  get end(): number {
    return Math.max(this.earliestEnd, this.formedAt)
  }

  /** Returns whether a fault falls within the warm-up and must be skipped. Operator commands and hand-written faults never are. */
  skips({ fault, at }: Fault): boolean {
    if (at >= this.end || fault === 'operate') return false
    return !listFaultSources(this.parts.faults).some(
      (one) => 'fault' in one && one.fault === fault && one.at === at,
    )
  }

  /** Evaluates the `nemesis({ after })` conditions after each event. If they never hold, no fault was injected, so the run must not pass. */
  readonly check: Check = {
    name: WARM_UP_CHECK_NAME,
    monitor: (run) => ({
      changed: () => {
        if (this.formedAt === Infinity && run.fairPhase === undefined && this.holdsIn(run))
          this.formedAt = run.now()
      },
      end: () =>
        this.end < (this.parts.story ? Infinity : this.parts.duration)
          ? PASS
          : createVacuousResult(
              WARM_UP_CHECK_NAME,
              'it did not hold within the duration, so no fault was injected',
            ),
    }),
  }

  private holdsIn(run: RunView): boolean {
    const states = selectMembers(run, {})
      .filter(({ isAbsent }) => !isAbsent)
      .map(getMemberState)
    return (
      !states.includes(undefined) &&
      this.conditions.every((one) => typeof one === 'number' || interpretAsBoolean(one(states)))
    )
  }
}

/** Combines fault filters: a fault is skipped if any filter skips it. */
export function combineFaultFilters(
  ...all: readonly (Pick<WarmUp, 'skips'> | undefined)[]
): (fault: Fault) => boolean {
  const skips = (fault: Fault): boolean => all.some((one) => one?.skips(fault))
  return skips
}
