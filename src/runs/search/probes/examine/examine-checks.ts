/**
 * Tests user-defined checks after a campaign has passed. In separate runs, copies of each check read their data through proxies. One copy gets the real
 * data, and shows what the check reads. The others get altered data, until one of them fails. Altered data never gives a violation.
 */
import type { Check } from '../../../../checks/check/index.js'
import { maskValues } from '../../../run/failure-id.js'
import { getHosting } from '../../../run/hosting.js'
import { drawPlan } from '../../../run/plan.js'
import { getRecording, type RecordedRun, withExemption } from '../../../run/run-record.js'
import { withFallbackLoad } from '../../../run/under-load.js'
import { simulate } from '../../../run/simulate.js'
import { type ScenarioInstance, instantiateScenario, renewInstance } from '../../../run/scenario-instance.js'
import type { Mutant, Parameters, Scenario } from '../../../scenario/index.js'
import { OuterStateSnapshot } from '../../reflection/outer-state.js'
import { ScopeInspector } from '../../reflection/scopes.js'
import { SystemFields } from './system-fields.js'
import { CheckExamination } from './examination.js'
import { type Gap, mergeGaps } from '../../../../engine/input/gap.js'
import { watchNewPromises } from '../../../../engine/kernel/guard/foreign-promises.js'

/**
 * Run limits for testing the user's checks, for simulated processes and for real programs. `altered` runs use falsified data. Up to
 * `fields` runs are made to see whether a missing field that a check reads ever appears, and up to `all` for a change or a note.
 */
const MAX_RUNS = {
  processes: { altered: 10, fields: 40, all: 100 },
  programs: { altered: 2, fields: 10, all: 40 },
}

export interface ExamineChecksOptions {
  readonly parameters?: Parameters
  readonly mutant?: Mutant
  readonly signal?: { readonly aborted: boolean }
  /** The snapshot of module and closure state from the start of the campaign. */
  readonly outer?: OuterStateSnapshot | undefined
}

/** The result of examining the checks of a scenario. */
export interface ExaminedChecks {
  /** The unknown fields, the other misuses of data, and the checks that never failed. */
  readonly gaps: readonly Gap[]
  readonly notExamined?: readonly string[]
}

/**
 * Examines the user's checks. It makes one run, and more while a check has not failed or a field is missing.
 *
 * @throws InputError if a check is asynchronous, or changes the state of the system
 * @internal
 */
export async function examineChecks(
  scenario: Scenario,
  options: ExamineChecksOptions,
): Promise<ExaminedChecks> {
  const first = instantiateScenario(scenario, options)
  const own = findUserChecks(first.parts.checks)
  if (own.length === 0) return { gaps: [] }
  // A check may collect values for its test, and the test must not see the values from these extra runs.
  const outer = getHosting(first.parts).isIsolated
    ? OuterStateSnapshot.of(own.map((i) => getUserFunctions(first.parts.checks[i])))
    : (options.outer ?? OuterStateSnapshot.latest(scenario, options.parameters))
  const isolate = <T>(work: () => Promise<T>): Promise<T> => outer?.withOriginalState(work) ?? work()
  const { all, failed } = await isolate(() => runExaminations(first, own, options))

  // The copies report nothing, so the record of the campaign needs a run with the checks themselves.
  let isConfirmed = true
  for (const { plan, seed, violations } of failed) {
    const rerun = await isolate(() => simulate(renewInstance(first), plan, seed, { quiet: true }))
    isConfirmed &&= rerun.violations.some(({ check }) => check === violations[0].check)
  }
  if (!isConfirmed) {
    // A check may fail only behind proxies, for example if it compares identities. That recurs in a second examination. Any other failure counts.
    const second = await isolate(() => runExaminations(renewInstance(first), own, options))
    const unrepeated = [...subtractRuns(failed, second.failed), ...subtractRuns(second.failed, failed)]
    if (!options.signal?.aborted) for (const run of unrepeated) getRecording(scenario)?.record.add(run)
  }
  return {
    gaps: all.flatMap((one) => one.listGaps()),
    notExamined: all.flatMap((one) => one.listNotExamined()),
  }
}

const getKeys = ({ seed, violations }: RecordedRun): string[] =>
  violations.map(({ check, message }, i) => `${seed} ${i} ${check} ${maskValues(message)}`)

/** Returns the runs with those of their violations that `others` lack. */
function subtractRuns(runs: readonly RecordedRun[], others: readonly RecordedRun[]): RecordedRun[] {
  const known = new Set(others.flatMap(getKeys))
  return runs
    .map((run) => ({ ...run, violations: run.violations.filter((_, i) => !known.has(getKeys(run)[i])) }))
    .filter(({ violations }) => violations.length > 0)
}

/** Examines the checks at the positions `own`. `failed` has one run for each check that has rejected the real data of a seed. */
async function runExaminations(
  first: ScenarioInstance,
  own: readonly number[],
  options: ExamineChecksOptions,
): Promise<{ all: CheckExamination[]; failed: RecordedRun[] }> {
  const failed: RecordedRun[] = []
  const most = MAX_RUNS[getHosting(first.parts).isCostly ? 'programs' : 'processes']
  const system = new SystemFields()
  const all = own.map((i) => {
    const check = first.parts.checks[i]
    const code = OuterStateSnapshot.of(getUserFunctions(check))
    return new CheckExamination(check, code, system, most.altered, first.parts.story !== undefined)
  })
  const awaitsData = (one: CheckExamination): boolean =>
    one.canRunAgain && mergeGaps([[one.findLackOfData() ?? []].flat()], first.parts.untested).length > 0
  for (let seed = 0; seed < most.all && !options.signal?.aborted; seed++) {
    const isOpen = (one: CheckExamination): boolean =>
      seed === 0 ||
      (one.isOpen && seed < most.altered) ||
      (one.misuses.waits && seed < most.fields) ||
      awaitsData(one)
    if (!all.some(isOpen)) break
    const subject = seed === 0 ? first : instantiateScenario(first.scenario, options)
    const { parts, parameters } = subject
    const checks = parts.checks.flatMap((check, i): Check[] => {
      const one = all[own.indexOf(i)]
      // Drop a check that is not being tested, unless it sets the length of the fault-free recovery phase at the end of the run.
      if (one === undefined || !isOpen(one))
        return check.fairPhase !== undefined && !check.baseline ? [check] : []
      return [{ name: check.name, fairPhase: check.fairPhase, monitor: (run) => one.monitor(check, run) }]
    })
    system.isUnderWay = false
    const looks: Check = { name: 'fields', monitor: () => ({ changed: (node) => system.look(node) }) }
    const scenario = withExemption(subject.scenario, 'altered-checks')
    const examined = { ...subject, scenario, parts: { ...parts, checks: [looks, ...checks], sometimes: [] } }
    const plan = drawPlan(parts, seed)
    const notePromise = (): void => all.find((one) => one.isRunning)?.misuses.notePromise(notePromise)
    const stopWatching = watchNewPromises(notePromise)
    await simulate(examined, plan, seed, { quiet: true }).catch(() => undefined)
    stopWatching()
    const run = { seed, parameters, plan: withFallbackLoad(plan, parts), digest: '', undecided: [] }
    for (const one of all) {
      const error = one.misuses.findError()
      if (error !== undefined) throw error
      one.afterRun()
      const violations = one.takeViolations()
      if (violations.length > 0) failed.push({ ...run, violations })
    }
  }
  return { all, failed }
}

/** Returns the callbacks that the user passed to a built-in check, or the whole check if it is a hand-written object. */
const getUserFunctions = (check: Check): object[] => check.origin?.functions ?? [check]

/** Returns the indices of the checks that contain user code. */
function findUserChecks(checks: readonly Check[]): number[] {
  const select = (isOwn: (code: object) => boolean): number[] =>
    checks.flatMap((check, i) => {
      const functions = check.origin?.functions ?? [Reflect.get(check, 'monitor') as object]
      return check.baseline === undefined && functions.some(isOwn) ? [i] : []
    })
  const ofUser = ScopeInspector.use((scopes) =>
    select((code) =>
      ['user', 'native'].includes(scopes.authorOf(scopes.fileOf(unwrapBoundFunction(code, scopes)))),
    ),
  )
  return ofUser ?? select(() => true)
}

/** Returns the target of a bound function, which has no source file itself. Built-in scenarios bind the monitors of their conformance rules. */
function unwrapBoundFunction(code: object, scopes: ScopeInspector): object {
  const target = scopes.hiddenFieldsOf(code).find(([name]) => name.includes('TargetFunction'))?.[1]
  return typeof target === 'function' ? unwrapBoundFunction(target, scopes) : code
}
