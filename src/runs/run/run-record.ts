/**
 * Records the runs of a campaign that fail or are undecided. Each of them counts for the verdict, unless its caller names an `Exemption`.
 * The record travels with a copy of the scenario, so it sees every run of that copy, and none of a concurrent campaign.
 */
import type { Scenario, ScenarioOptions } from '../scenario/index.js'
import { getFailureId, maskValues } from './failure-id.js'
import { mergeRefusals } from './refusals.js'
import type { RunResult } from './run-result.js'

/** A reason why a run does not count as it is. "Extra runs" in docs/explanations/semantics.md has the same list. */
export type Exemption = FinalExemption | DeferredExemption

/** An exemption whose run leaves the record. */
export type FinalExemption =
  /** Its result reaches the verdict as that of a seed, an outage or a baseline, or it only explains such a result. */
  | 'reported'
  /** The user has accepted all its violations. */
  | 'known-failure'
  /** seedbed has altered the system, for example its variables or its globals. */
  | 'altered-system'
  /** The plan is outdated, belongs to another test, or exceeds the fault model. */
  | 'outside-scenario'
  /** The requests that seedbed adds after the faults exhaust the system, a liveness check needs them, or they ask each server. */
  | 'added-load'

/** An exemption whose run stays in the record. */
type DeferredExemption =
  /** The run has other checks, or gives them altered data. Its plan runs again with the user's checks, and that run counts. */
  | 'altered-checks'
  /** The scenario may be unable to draw this plan. The run gets a warning and a failure file. */
  | 'similar-plan'
  /** The workload runs without its story, and may need what that prepares. A violation gets a warning. */
  | 'without-story'
  /** A long run has failed, and a run that would confirm or refute that costs too much. The run is a gap, and gets a failure file. */
  | 'warped'

export const isDeferred = (exemption: Exemption): exemption is DeferredExemption =>
  ['altered-checks', 'similar-plan', 'without-story', 'warped'].includes(exemption)

/** The fields that identify the result of a run. */
export type RunIdentity = Pick<RunResult, 'digest' | 'violations' | 'undecided'>

/** A run that failed or was undecided. It is plain data, which threads send and journals store. */
export interface RecordedRun extends RunIdentity, Pick<RunResult, 'seed' | 'parameters' | 'plan'> {
  readonly exemption?: DeferredExemption | undefined
}

/** Returns a key that is equal for runs that fail in the same way. */
export const getFailureKind = ({ violations, undecided }: RunIdentity): string =>
  violations.map(getFailureId).join('\n') || maskValues(undecided[0] ?? '')

export const isSameResult = (one: RunIdentity, other: RunIdentity): boolean =>
  one.digest === other.digest && getFailureKind(one) === getFailureKind(other)

/** The maximum number of distinct failures in a record. Counted runs and each exemption have separate limits. */
const MAX_KINDS = 200

const getKey = (run: RunIdentity, exemption: Exemption | undefined): string =>
  `${exemption} ${getFailureKind(run)}`

/** Keeps one run for each kind of failure: the one with the lowest seed, so that the order of threads does not matter. */
export class RunRecord {
  private readonly runs = new Map<string, RecordedRun>()
  /** The commands that servers have refused as not simulated. It covers all runs, also those that pass or are exempt. */
  refusals: readonly string[] = []

  addRefusals(refusals: readonly string[] | undefined): void {
    if (refusals?.length) this.refusals = mergeRefusals(this.refusals, refusals)
  }

  add(run: RecordedRun): void {
    const key = getKey(run, run.exemption)
    const other = this.runs.get(key)
    const alike = [...this.runs.values()].filter(({ exemption }) => exemption === run.exemption)
    if (other ? run.seed < other.seed : alike.length < MAX_KINDS) this.runs.set(key, run)
  }

  remove(result: RunIdentity, exemption: Exemption | undefined): void {
    const key = getKey(result, exemption)
    if (this.runs.get(key)?.digest === result.digest) this.runs.delete(key)
  }

  /** Empties the record. Returns its runs by seed. */
  take(): RecordedRun[] {
    const runs = [...this.runs].sort(([a, one], [b, other]) => one.seed - other.seed || (a < b ? -1 : 1))
    this.runs.clear()
    return runs.map(([, run]) => run)
  }
}

interface Recording {
  readonly record: RunRecord
  readonly exemption: Exemption | undefined
  readonly original: Scenario
  /** The function `options` of the copy. A scenario that is derived from the copy has another one. */
  readonly options: Scenario['options']
}

/** A global symbol, because the command and the library each have a copy of this module. */
const RECORDING = Symbol.for('seedbed.recording')

export const getRecording = (scenario: Scenario): Recording | undefined =>
  (scenario as { [RECORDING]?: Recording })[RECORDING]

/** Returns the scenario of which this one is a recording copy, or else itself. Caches use it as their key. */
export function getOriginalScenario(scenario: Scenario): Scenario {
  const recording = getRecording(scenario)
  return recording?.options === scenario.options ? recording.original : scenario
}

/** Returns a copy of a scenario whose runs are recorded. */
export function withRecord(scenario: Scenario, record: RunRecord, exemption?: Exemption): Scenario {
  const original = getOriginalScenario(scenario)
  const options: Scenario['options'] = (parameters) => original.options(parameters)
  const recording: Recording = { record, exemption, original, options }
  return Object.assign({}, scenario, { options, [RECORDING]: recording })
}

/** Returns a copy of a scenario whose runs are all exempt. Without an exemption, it returns the scenario. */
export function withExemption(scenario: Scenario, exemption: Exemption | undefined): Scenario {
  const recording = getRecording(scenario)
  return recording && exemption ? withRecord(scenario, recording.record, exemption) : scenario
}

/** Exempts a run of this scenario that has just ended. */
export function exemptRun(scenario: Scenario, result: RunIdentity, _: FinalExemption): void {
  const recording = getRecording(scenario)
  recording?.record.remove(result, recording.exemption)
}

/** Returns the exemption of a plan without faults: none, unless the system or its checks may rely on scripted faults. */
export const getFaultFreeExemption = ({ faults = [] }: ScenarioOptions): Exemption | undefined =>
  (typeof faults === 'function' ? faults.mixes : [faults].flat().length === 0) ? undefined : 'similar-plan'
