import type { OnStep } from './inspection.js'
import { InputError, shown } from '../../engine/input/index.js'
import { type Adapt, withBaselines } from './baselines.js'
import { fieldsOf, type Installed, type Plan, planOf } from './plan.js'
import {
  configure,
  type Mutant,
  mutated,
  type Parameters,
  type Scenario,
  type ScenarioOptions,
} from '../scenario/index.js'
import { withCrowd } from '../scenario/node-ids.js'
import { lightWatchWorks } from '../../engine/kernel/guard/index.js'
import type { Fault } from '../../engine/faults/index.js'
import type { Violation } from '../../checks/check/index.js'
import { NO_LEAKS } from '../../services/runs/leaks.js'
import { SMOKE_TEST } from '../../services/runs/smoke/expectations.js'
import type { Watch } from '../../engine/kernel/index.js'
import type { StateWindow } from '../../engine/trace/index.js'
import { type Outcome, Simulation } from './simulation.js'
import type { SimulationOptions, Steering } from './simulation-options.js'
import { hostsPrograms } from './programs.js'
import type { RunResult } from './run-result.js'
import { type Beginning, beginningOf } from '../../services/runs/set-up.js'
import { afterStory, fromEndOfStory } from './story/plan-times.js'

/** The subject of a run: a scenario with its parameters, its parts, and perhaps a mutant. */
export interface Subject {
  readonly scenario: Scenario
  readonly parameters: Parameters
  readonly mutant?: Mutant
  readonly parts: ScenarioOptions
}

/** Creates the subject of a run. @throws InputError for an invalid parameter, or a mutant of another protocol */
export function subjectOf(
  scenario: Scenario,
  options: { readonly parameters?: Parameters; readonly mutant?: Mutant },
): Subject {
  const { mutant } = options
  const parameters = configure(scenario, options.parameters ?? {})
  const parts = scenario.options(parameters)
  if (mutant === undefined) return { scenario, parameters, parts }
  return { scenario, parameters, mutant, parts: withMutant(parts, mutant, scenario.name) }
}

function withMutant(parts: ScenarioOptions, mutant: Mutant, scenario: string): ScenarioOptions {
  try {
    return mutated(parts, mutant)
  } catch (error) {
    if (!(error instanceof InputError)) throw error
    throw new InputError(`mutant "${mutant.name}" in "${scenario}"`, error.message)
  }
}

/** The time by which a plan of programs may be longer than its scenario, ms. */
const MOST_ADDED = 2 * 3_600_000

/**
 * Returns the parts of a scenario with the duration of a plan.
 *
 * @throws InputError if the duration of the plan is 0, or too long
 */
export function withDurationOf(
  parts: ScenarioOptions,
  { duration }: Plan,
  field = 'duration',
): ScenarioOptions {
  if (duration === undefined) return parts
  const added = hostsPrograms(parts) ? MOST_ADDED : 0
  if (typeof duration === 'number' && duration > 0 && duration <= parts.duration + added)
    return { ...parts, duration }
  throw new InputError(
    field,
    `found ${shown(duration)}; expected a number of ms above 0, at most ${added > 0 ? 'two hours more than ' : ''}the scenario's ${parts.duration}`,
  )
}

/** The data to keep in addition to the verdict, and the faults that the plan may contain. */
export interface SimulateOptions {
  readonly trace?: boolean
  /** Whether to keep a trace of the events alone, which costs far less. */
  readonly events?: boolean
  /** Needs a trace. The run is then never repeated to explain it. */
  readonly onStep?: OnStep | undefined
  readonly traceAround?: readonly number[]
  readonly states?: StateWindow
  readonly decisions?: boolean
  readonly coverage?: boolean
  readonly situations?: boolean
  readonly outsideModel?: boolean
  readonly guard?: boolean
  readonly quiet?: boolean
  readonly steering?: Steering
  readonly observe?: SimulationOptions['observe']
  readonly surveys?: boolean
  /** Whether a failure with real servers counts only if it occurs again. Other programs of the machine may disturb such servers. */
  readonly confirms?: boolean
}

/**
 * Runs a plan once.
 *
 * @throws InputError for an invalid seed or plan
 */
export async function simulate(
  subject: Subject,
  given: Plan,
  seed: number,
  options: SimulateOptions,
): Promise<RunResult> {
  const plan = fromEndOfStory(given, subject.parts)
  const { scenario, parameters, mutant } = subject
  const { checks } = subject.parts
  const baseline = (other: Plan, adapt: Adapt): Promise<Outcome> =>
    runWithGuard(subjectOf(scenario, subject), other, seed, {
      guard: options.guard ?? true,
      quiet: true,
      adapt,
    })
  const compares = checks.some((check) => check.baseline !== undefined)
  const all = compares ? { ...options, adapt: await withBaselines(subject, plan, baseline) } : options
  const first = await runWithErrorLines(subject, plan, seed, all)
  const isDoubted =
    options.confirms === true &&
    first.hasRealServers === true &&
    first.violations.some(({ check }) => check !== 'determinism')
  const again =
    isDoubted && (await runWithErrorLines(subjectOf(scenario, subject), plan, seed, { ...all, quiet: true }))
  const {
    software,
    nodeDefaults,
    added = [],
    storyEnd,
    hasRealServers: _,
    waiting: __,
    ...outcome
  } = again && again.digest !== first.digest ? unconfirmed(first) : first
  const whole = completed(plan, added, {
    ...(software && { software }),
    ...(nodeDefaults && { nodeDefaults }),
  })
  return {
    scenario: scenario.name,
    seed,
    parameters,
    ...(mutant && { mutant: mutant.name }),
    ...outcome,
    plan: storyEnd ? afterStory(whole, storyEnd, subject.parts) : whole,
  }
}

function unconfirmed(outcome: Outcome): Outcome {
  const reason = `"${outcome.violations[0].check}" failed, but a second run of this seed differed: an installed server was disturbed from outside, or code keeps state between runs, which --verify shows`
  return { ...outcome, verdict: 'undecided', violations: [], undecided: [reason] }
}

/** Returns a plan with everything that was decided during its run. */
function completed(plan: Plan, added: readonly Fault[], used: Installed): Plan {
  const { live, ...fields } = fieldsOf(plan)
  if (live === undefined && Object.keys(used).length === 0) return plan
  return planOf({ ...fields, faults: [...fields.faults, ...added], ...used })
}

/** @throws InputError if `seed` is not a valid seed */
export function checkSeed(seed: unknown): void {
  if (!(Number.isSafeInteger(seed) && (seed as number) >= 0)) {
    throw new InputError('seed', `${shown(seed)} is not a whole number from 0 to ${Number.MAX_SAFE_INTEGER}`)
  }
}

/** Scenarios that a light watch suspects without reason, for example because their handlers use the host's `process.nextTick`. */
const needsFullGuard = new WeakSet<Scenario>()

/**
 * Runs a plan and checks that only the seed decides what happens. Recording the origin of each promise makes a run of services a quarter
 * longer (`npm run bench -- services`). Each run therefore gets a light watch first, and a close watch only if the light one suspects
 * something. The kind of watch changes only runs with ticks, which a light watch always suspects.
 */
async function runWithErrorLines(
  subject: Subject,
  plan: Plan,
  seed: number,
  options: SimulateOptions,
): Promise<Outcome> {
  if (options.onStep) return runWithGuard(subject, plan, seed, { ...options, placesOfCalls: true })
  // A second run of programs costs more than recording the places of calls.
  if (hostsPrograms(subject.parts))
    return runWithWaiting(subject, plan, seed, { ...options, placesOfCalls: true })
  const outcome = await runWithGuard(subject, plan, seed, options)
  if (options.trace !== true || !outcome.violations.some(hasNoPlace)) return outcome
  const again = subjectOf(subject.scenario, subject)
  return runWithGuard(again, plan, seed, { ...options, quiet: true, placesOfCalls: true })
}

/**
 * Runs programs. If a run with a trace fails because something never happened, and a request has no answer, or because of a leak or an error of a connection, it is repeated to find the lines.
 * So other runs need no stack traces.
 */
async function runWithWaiting(
  subject: Subject,
  plan: Plan,
  seed: number,
  options: GuardOptions,
): Promise<Outcome> {
  const outcome = await runWithGuard(subject, plan, seed, options)
  if (options.trace !== true) return outcome
  const first = outcome.violations.findIndex(
    ({ check }) =>
      check === SMOKE_TEST || subject.parts.checks.some(({ name, fairPhase }) => name === check && fairPhase),
  )
  const waits = outcome.waiting !== undefined && first !== -1
  if (!waits && !outcome.violations.some(needsLine)) return outcome
  const { trace: _, states: __, ...same } = options
  const again = subjectOf(subject.scenario, subject)
  const { digest, waiting, violations } = await runWithGuard(again, plan, seed, {
    ...same,
    quiet: true,
    findsWaiting: true,
  })
  if (digest !== outcome.digest) return outcome
  const explained = outcome.violations.map((one, i) =>
    needsLine(one)
      ? violations[i]
      : i === first && waits && waiting?.waiting?.length
        ? { ...one, ...waiting }
        : one,
  )
  return { ...outcome, violations: explained }
}

/** Returns whether the last use of a connection or a resource explains a violation. It does not explain the lack of a listener for errors. */
const needsLine = (violation: Violation): boolean =>
  violation.check === NO_LEAKS ||
  (violation.origin?.peer !== undefined && violation.origin.emitter === undefined)

/**
 * Returns whether a violation lacks the line of its error. Errors of failed calls have no stack. The line of their caller is determined
 * only in runs with a trace.
 */
function hasNoPlace({ check, place }: Violation): boolean {
  return check === 'no-uncaught-errors' && place === undefined
}

interface GuardOptions extends SimulateOptions {
  readonly placesOfCalls?: boolean
  readonly findsWaiting?: boolean
  readonly adapt?: Adapt
  readonly beginning?: Beginning | undefined
}

async function runWithGuard(
  subject: Subject,
  plan: Plan,
  seed: number,
  options: GuardOptions,
): Promise<Outcome> {
  const { scenario, parts } = subject
  const beginning = parts.servers.setUp && (await beginningOf(subject, plan))
  const once = (watch: Watch, of: Subject, quiet = options.quiet): Simulation =>
    simulationOf(of, plan, seed, watch, { ...options, beginning, ...(quiet !== undefined && { quiet }) })
  if (options.guard === false) return once('none', subject).run()
  if (options.onStep || hostsPrograms(subject.parts) || needsFullGuard.has(scenario) || !lightWatchWorks())
    return once('close', subject).run()
  const lightly = once('light', subject)
  const first = await outcomeOf(lightly)
  if (first !== undefined && !lightly.guard.suspected) return first
  const closely = (): Simulation => once('close', subjectOf(scenario, subject), true)
  const watched = closely()
  const second = await watched.run()
  if (second.violations.some(({ check }) => check === 'determinism' || check === 'handlers-return'))
    return second
  // Only a close watch stops the node of a promise that fails unawaited, so the two runs differ.
  if (second.violations.some(({ message }) => message.includes('neither returned nor awaited, threw')))
    return second
  const other = watched.guard.hasDeferred && first?.digest !== second.digest ? await closely().run() : first
  if (other?.digest !== second.digest) return asNondeterministic(second)
  needsFullGuard.add(scenario)
  return second
}

/** Returns the result of a simulation; undefined if it throws while it is suspected. */
async function outcomeOf(simulation: Simulation): Promise<Outcome | undefined> {
  try {
    return await simulation.run()
  } catch (error) {
    if (!simulation.guard.suspected) throw error
    return undefined
  }
}

/** Reports that the second run of a seed differs, because something from the first run no longer exists. */
function asNondeterministic(outcome: Outcome): Outcome {
  const message =
    'two runs of this seed differed: a handler has left state that outlives its run, such as a variable of a module; --verify (verifyRun of seedbed/search) shows the first event that differs'
  const violation = { check: 'determinism', message, at: outcome.virtualMs }
  return { ...outcome, verdict: 'fail', violations: [violation, ...outcome.violations] }
}

function simulationOf(
  { parts }: Subject,
  plan: Plan,
  seed: number,
  watch: Watch,
  options: GuardOptions,
): Simulation {
  const { trace = false, states, decisions = false, coverage = false, outsideModel = false } = options
  const { quiet = false, placesOfCalls = false, traceAround } = options
  const adapted = withCrowd(options.adapt?.(parts) ?? parts, plan.crowd)
  return new Simulation(withDurationOf(adapted, plan), plan, seed, {
    trace,
    events: options.events,
    onStep: options.onStep,
    ...(traceAround && { traceAround }),
    ...(states && { states }),
    decisions,
    coverage,
    situations: options.situations === true && !hostsPrograms(parts),
    outsideModel,
    watch,
    quiet,
    placesOfCalls,
    findsWaiting: options.findsWaiting === true,
    steering: options.steering,
    surveys: options.surveys,
    observe: options.observe,
    beginning: options.beginning,
  })
}
