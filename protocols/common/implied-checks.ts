/** Helps a ready protocol to list the checks that its options imply. */
import { type Check, type ScenarioOptions, sometimes, type Sometimes } from 'seedbed'
import { PASS } from 'seedbed/check'

/** The time limit of the default check `recovers`, ms. */
const MIN_RECOVERY_TIME = 30_000

/** Returns whether a scenario lists all guarantees among these checks. One that selects some of them has a reason, and gets no others. */
export const listsGuarantees = ({ checks }: ScenarioOptions, wanted: readonly Check[]): boolean =>
  wanted.every(({ name, kind }) => kind === 'conformance' || checks.some((check) => check.name === name))

/** Returns the time limit for an implied liveness check, ms. A scenario with a slow system has raised that of `recovers`. */
export const getRecoveryTime = ({ checks }: ScenarioOptions): number =>
  Math.max(MIN_RECOVERY_TIME, ...checks.map(({ fairPhase = 0 }) => fairPhase))

/**
 * Returns a liveness check if the scenario has clients, and so a recovery phase. A run in which too few servers have survived passes it,
 * because `recovers` reports that.
 */
export function ifRecovering({ clients }: ScenarioOptions, check: Check): Check[] {
  if (clients === undefined) return []
  const monitor: Check['monitor'] = (run) => {
    const inner = check.monitor(run)
    return { ...inner, end: (end) => (end.recovery?.core.length ? inner.end!(end) : PASS) }
  }
  return [{ ...check, monitor }]
}

/** Creates a state that shows that an option was exercised. If no run reaches it, the campaign has a gap with this advice. */
export const optionGoal = (name: string, advice: string, monitor: Sometimes['monitor']): Sometimes => ({
  ...sometimes(name, monitor),
  advice,
})

export const whenNoted =
  (kind: string): Sometimes['monitor'] =>
  () => ({ kinds: [kind], noted: () => true })

/** Returns the checks, of which the first requires these states. It must be a guarantee. */
export const withGoals = ([first, ...others]: readonly Check[], goals: readonly Sometimes[]): Check[] => [
  goals.length === 0 ? first : { ...first, reaches: goals },
  ...others,
]
