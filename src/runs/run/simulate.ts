import type { Violation } from '../../checks/check/index.js'
import { invalidValue } from '../../engine/input/index.js'
import { canUseLightGuard } from '../../engine/kernel/guard/index.js'
import type { Watch } from '../../engine/kernel/index.js'
import type { Scenario, ScenarioOptions } from '../scenario/index.js'
import { addExtraClients } from '../scenario/node-ids.js'
import { type OptionsTransform, runBaselines } from './baselines.js'
import { getHosting } from './hosting.js'
import { type RunOutcome, toRunResult } from './run-outcome.js'
import type { Plan } from './plan.js'
import { PlanRuns } from './plan-runs.js'
import {
  type Exemption,
  exemptRun,
  getOriginalScenario,
  getRecording,
  isSameResult,
  withExemption,
} from './run-record.js'
import { preventsCampaignPass, type RunResult } from './run-result.js'
import { Simulation } from './simulation.js'
import type { SimulationOptions } from './simulation-options.js'
import { toStoryRelativeTimes } from './story/plan-times.js'
import { type ScenarioInstance, instantiateScenario, renewInstance } from './scenario-instance.js'
import { runWithPlannedLoad } from './under-load.js'
import { getClusterMetadata, type GlobalsUse } from '../../engine/kernel/member-state.js'

/** The options of one simulation, plus those for the reruns that detect nondeterminism or confirm a failure. */
export interface SimulateOptions extends SimulationOptions {
  /** Whether to check that only the seed decides what happens. Default: true. */
  readonly guard?: boolean
  /**
   * Whether to detect nondeterminism in the thorough mode (`close`) from the start. The cheap mode (`light`) repeats a suspicious run, and
   * the repetition would see any state that the first run left behind.
   */
  readonly watchesClosely?: boolean
  /** Whether a failure that involves an installed server, such as PostgreSQL, counts only if a rerun reproduces it. */
  readonly confirms?: boolean
  /** Transforms the scenario options for a baseline run, with which a check compares the main run. If set, no further baselines are run. */
  readonly adapt?: OptionsTransform
}

type RecordedSimulation = Pick<Simulation, 'guard' | 'run'>

/**
 * Scenarios for which the cheap (`light`) nondeterminism detection gives false alarms, for example because handlers use the real
 * `process.nextTick`.
 */
const scenariosNeedingFullGuard = new WeakSet<Scenario>()

const GLOBALS_WRITERS = ['modules', 'starts'] as const

/** For each scenario with a cluster, whether its modules and its start functions have ever changed a global or a built-in object. */
const changesGlobals = new WeakMap<Scenario, { modules?: boolean; starts?: boolean }>()

/**
 * Runs a plan.
 *
 * @throws InputError for an invalid seed or plan
 */
export async function simulate(
  subject: ScenarioInstance,
  given: Plan,
  seed: number,
  options: SimulateOptions,
): Promise<RunResult> {
  const plan = options.adapt ? given : toStoryRelativeTimes(given, subject.parts)
  const runs = new PlanRuns()
  const outcome = await runWithPlannedLoad(
    { subject, plan, seed, runs, run: runWithoutPrematureNotes },
    options,
  )
  runs.record(subject, plan, seed)
  if (outcome.refusals) getRecording(subject.scenario)?.record.addRefusals(outcome.refusals)
  return toRunResult(subject, plan, seed, outcome)
}

/**
 * Runs a plan without stack traces, which is faster, and again with them if it does not pass. If only the first run fails, it still counts,
 * unless it fails each time: then the code reads stack traces.
 */
export async function runWithStacksOnDemand(
  subject: () => ScenarioInstance,
  runPlan: (stacks: boolean) => Promise<RunResult>,
): Promise<RunResult> {
  const quick = await runPlan(false)
  if (quick.verdict === 'pass') return quick
  const full = await runPlan(true)
  if (!preventsCampaignPass(quick) || isSameResult(quick, full)) return full
  if (!isSameResult(quick, await runPlan(false))) return quick
  exemptRun(subject().scenario, quick, 'altered-system')
  return full
}

/** Runs a plan. If a check fails after notes that a crash has cancelled, it runs the plan again, and hides these notes from the checks. */
async function runWithoutPrematureNotes(
  subject: ScenarioInstance,
  plan: Plan,
  seed: number,
  options: SimulateOptions,
  runs: PlanRuns,
): Promise<RunOutcome> {
  let outcome = await runWithLazyGlobalIsolation(subject, plan, seed, options, runs)
  const withheldNotes: number[] = []
  const again = (): Promise<RunOutcome> => {
    const changed = { ...options, quiet: true, onStep: undefined, withheldNotes }
    return runWithLazyGlobalIsolation(renewInstance(subject), plan, seed, changed, runs)
  }
  // The notes explain only a failure that repeats.
  while (outcome.prematureNotes?.length && isSameResult(outcome, await again())) {
    runs.exempt(outcome, 'altered-system')
    withheldNotes.push(...outcome.prematureNotes)
    outcome = await again()
  }
  return outcome
}

/**
 * Runs a plan. For speed, cluster members share their global objects as long as no run of the scenario has modified one. A run that does is
 * repeated with separate globals, so the result is unaffected.
 */
async function runWithLazyGlobalIsolation(
  subject: ScenarioInstance,
  plan: Plan,
  seed: number,
  options: SimulateOptions,
  runs: PlanRuns,
): Promise<RunOutcome> {
  if (getClusterMetadata(subject.parts.servers.process) === undefined)
    return runWithDiagnostics(subject, plan, seed, options, runs)
  const scenario = getOriginalScenario(subject.scenario)
  const isRepeatable = options.quiet === true && !options.trace && !options.onStep
  const known = changesGlobals.get(scenario) ?? {}
  changesGlobals.set(scenario, known)
  const globalsUse: GlobalsUse = {
    modules: { skipsIsolation: isRepeatable && known.modules === false },
    starts: { skipsIsolation: isRepeatable && known.starts === false },
  }
  const outcome = await runWithDiagnostics(subject, plan, seed, { ...options, globalsUse }, runs)
  for (const writer of GLOBALS_WRITERS) known[writer] ||= globalsUse[writer].hasChanges ?? known[writer]
  if (!GLOBALS_WRITERS.some((writer) => globalsUse[writer].skipsIsolation && globalsUse[writer].hasChanges))
    return outcome
  const again = (changes?: SimulationOptions): Promise<RunOutcome> =>
    runWithDiagnostics(renewInstance(subject), plan, seed, { ...options, ...changes }, runs)
  // Shared globals explain only a failure that repeats.
  if (preventsCampaignPass(outcome) && isSameResult(outcome, await again({ globalsUse })))
    runs.exempt(outcome, 'altered-system')
  return again()
}

/**
 * Runs a plan, and repeats it where needed to diagnose or confirm a failure. Most runs need only step 3 below. Every simulation is created
 * here, and added to `runs`.
 */
async function runWithDiagnostics(
  subject: ScenarioInstance,
  plan: Plan,
  seed: number,
  options: SimulateOptions,
  runs: PlanRuns,
): Promise<RunOutcome> {
  const { scenario, parts } = subject
  const { guard, onStep } = options
  const hosting = getHosting(parts)

  // 1. Set-up steps, such as migrations. All runs begin with their result, so they run only once.
  const beginning = await parts.servers.setUp?.run(subject, plan)

  // 2. Baselines. Some checks compare the run with another one, such as the same requests without faults.
  const baseline = (other: Plan, adapt: OptionsTransform, exemption: Exemption): Promise<RunResult> =>
    simulate(instantiateScenario(withExemption(scenario, exemption), subject), other, seed, {
      guard,
      quiet: true,
      adapt,
      placesOfCalls: false,
    })
  const adapt = options.adapt ?? (await runBaselines(subject, plan, baseline))

  // 3. The run itself. Nondeterminism is detected in the cheap `light` mode if possible. The thorough `close` mode records each promise's
  // origin, which takes 25 % more time.
  let watch = chooseGuardMode(subject, options)
  const placesOfCalls = options.placesOfCalls ?? (onStep !== undefined || hosting.isCostly)
  const simulation = (of: ScenarioInstance, changes?: SimulationOptions): RecordedSimulation => {
    const adapted = withPlanDuration(addExtraClients(adapt(of.parts), plan.crowd), plan)
    const created = new Simulation(
      adapted,
      plan,
      seed,
      watch,
      Object.assign({}, options, { beginning, placesOfCalls }, changes),
    )
    return { guard: created.guard, run: async () => runs.add(await created.run()) }
  }
  const again = (changes?: SimulationOptions): RecordedSimulation =>
    simulation(renewInstance(subject), { quiet: true, ...changes })
  const first = simulation(subject)
  let outcome = await first.run().catch((error: unknown) => {
    if (!first.guard.suspected) throw error
    return undefined
  })

  // 4. A rerun in the thorough `close` mode, if the cheap mode suspects nondeterminism. Only the thorough mode can name the cause.
  if (outcome === undefined || first.guard.suspected) {
    watch = 'close'
    const second = again()
    const light = outcome
    outcome = await second.run()
    if (!second.guard.hasStrayError && !outcome.violations.some(isGuardViolation)) {
      // 5. If no cause was found, compare the hashes of both runs. Only the thorough mode waits for `process.nextTick` callbacks, so a run
      // that uses them is compared with a second thorough run instead.
      const other = second.guard.hasDeferred && light?.digest !== outcome.digest ? await again().run() : light
      if (other?.digest !== outcome.digest) return markNondeterministic(outcome)
      if (light && light !== other) runs.exempt(light, 'altered-system')
      scenariosNeedingFullGuard.add(getOriginalScenario(scenario))
    }
  }

  // 6. A rerun that records where each `env.call` was made, if an uncaught error lacks a source line. The errors of failed calls have no
  // stack, and always recording these lines would slow all runs.
  if (
    (options.trace === true || options.events === true) &&
    !placesOfCalls &&
    outcome.violations.some(isErrorWithoutLocation)
  )
    outcome = await again({ placesOfCalls: true }).run()

  // 7. A rerun to find the source lines at which real programs hang or leak. It needs a stack trace for each promise, which is slow.
  if (hosting.explain !== undefined)
    outcome = await hosting.explain(outcome, parts, options, (changes) => again(changes).run())

  // 8. A rerun to confirm a failure with an installed server, such as PostgreSQL, which other processes on the machine may have disturbed.
  if (
    options.confirms === true &&
    isRealServerFailure(outcome) &&
    (await again().run()).digest !== outcome.digest
  )
    outcome = markUnconfirmed(outcome)

  return outcome
}

/**
 * Chooses how to detect nondeterminism: `light` is cheap but repeats a suspicious run, and `close` is thorough. A debugger (`onStep`) needs
 * `close`, so that it does not step through the run twice. Real programs need it too, because they always look suspicious to `light`.
 */
function chooseGuardMode(
  { scenario, parts }: ScenarioInstance,
  { guard, onStep, watchesClosely }: SimulateOptions,
): Watch {
  if (guard === false) return 'none'
  if (watchesClosely === true) return 'close'
  const isClose =
    onStep !== undefined ||
    getHosting(parts).isCostly ||
    scenariosNeedingFullGuard.has(getOriginalScenario(scenario))
  return isClose || !canUseLightGuard() ? 'close' : 'light'
}

const isGuardViolation = ({ check }: Violation): boolean =>
  check === 'determinism' || check === 'handlers-return'

const isErrorWithoutLocation = ({ check, place }: Violation): boolean =>
  check === 'no-uncaught-errors' && place === undefined

const isRealServerFailure = ({ hasRealServers, violations }: RunOutcome): boolean =>
  hasRealServers === true && violations.some(({ check }) => check !== 'determinism')

/** Adds a `determinism` violation for a seed whose second run differed from its first. */
function markNondeterministic(outcome: RunOutcome): RunOutcome {
  const message =
    'two runs of this seed differed: a handler has left state that outlives its run, such as a variable of a module; --verify (verifyRun of seedbed/search) shows the first event that differs'
  const violation = { check: 'determinism', message, at: outcome.virtualMs }
  return { ...outcome, verdict: 'fail', violations: [violation, ...outcome.violations] }
}

function markUnconfirmed(outcome: RunOutcome): RunOutcome {
  const reason = `"${outcome.violations[0].check}" failed, but a second run of this seed differed: an installed server was disturbed from outside, or code keeps state between runs, which seedbed run --verify or verifyRun of seedbed/search shows`
  return { ...outcome, verdict: 'undecided', violations: [], undecided: [reason] }
}

/** The maximum time by which a plan with a long simulated outage may exceed the scenario's duration, ms. */
const MAX_EXTRA_DURATION_MS = 2 * 3_600_000

/**
 * Returns the scenario options with the plan's duration.
 *
 * @throws InputError if the duration of the plan is 0, or too long
 */
export function withPlanDuration(
  parts: ScenarioOptions,
  { duration, furtherFaults }: Plan,
  field = 'duration',
): ScenarioOptions {
  if (duration === undefined) return parts
  const added = getHosting(parts).hasLongIncidents ? MAX_EXTRA_DURATION_MS : 0
  const own = Math.max(parts.duration, (furtherFaults && parts.story?.replaced?.duration) ?? 0)
  if (typeof duration === 'number' && duration > 0 && duration <= own + added) return { ...parts, duration }
  const limit = `${added > 0 ? 'two hours more than ' : ''}the scenario's ${own}`
  throw invalidValue(field, `a positive number of milliseconds, at most ${limit}`, duration)
}
