import { getOriginalScenario, getRecording, type RecordedRun, RunRecord, withRecord } from './run-record.js'
import type { ScenarioInstance } from './scenario-instance.js'

type Results<T> = Map<
  string,
  { readonly value: T; readonly failed: readonly RecordedRun[]; readonly refusals: readonly string[] }
>

/**
 * Memoises `observe` by scenario, mutant (deliberately buggy variant) and parameters. The cache affects only speed: if a run of `observe`
 * fails, it counts for each campaign that uses the result.
 */
export function memoiseByScenario<T, S extends ScenarioInstance = ScenarioInstance>(
  observe: (subject: S) => Promise<T>,
): (subject: S) => Promise<T> {
  const known = new WeakMap<object, WeakMap<object, Results<T>>>()
  return async (subject) => {
    const scenario = getOriginalScenario(subject.scenario)
    const { mutant = scenario, parameters, legacy } = subject
    const mutants = known.get(scenario) ?? new WeakMap<object, Results<T>>()
    const results = mutants.get(mutant) ?? (new Map() as Results<T>)
    known.set(scenario, mutants.set(mutant, results))
    const key = JSON.stringify([parameters, legacy])
    if (!results.has(key)) {
      const record = new RunRecord()
      const value = await observe({ ...subject, scenario: withRecord(scenario, record) })
      results.set(key, { value, failed: record.take(), refusals: record.refusals })
    }
    const { value, failed, refusals } = results.get(key)!
    const record = getRecording(subject.scenario)?.record
    for (const run of failed) record?.add(run)
    record?.addRefusals(refusals)
    return value
  }
}
