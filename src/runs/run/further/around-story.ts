/** Reruns a passing story (scripted test) with additional faults injected at its steps. */
import type { ScenarioOptions } from '../../scenario/index.js'
import { hostingOf } from '../hosting.js'
import { PROBE_PERIOD } from '../live-clients.js'
import type { Plan } from '../plan.js'
import { type RunResult, spoilsPass } from '../run-result.js'
import { simulate, type SimulateOptions } from '../simulate.js'
import type { Subject } from '../subject.js'
import { MOST_WORK, workOf } from '../work.js'
import { movableOperations, surroundingsOf } from './allowed.js'
import { type Centre, Neighbourhood } from './neighbourhood.js'
import { survey } from './survey.js'

/** The work budget (estimated CPU time) per seed for runs with two additional faults. */
const WORK_OF_PAIRS = 2 * MOST_WORK

/**
 * Reruns a story with additional faults, and returns the first run that does not pass. If all pass, returns `passed` with the fault counts.
 *
 * @param passed - the result of the story alone
 * @param options - the options for the returned run
 */
export async function withFurtherFaults(
  subject: () => Subject,
  passed: RunResult,
  options: SimulateOptions,
): Promise<RunResult> {
  const centre = await centreOf(subject, passed)
  const base = await survey(centre, centre.plan)
  const around = new Neighbourhood(centre, base)
  for await (const result of runsOf(base.result, around, subject().parts)) {
    if (!spoilsPass(result)) continue
    const again = await simulate(subject(), result.plan, passed.seed, options)
    return again.verdict === 'pass' ? { ...again, verdict: 'undecided', undecided: [UNREPEATED] } : again
  }
  if (around.tally.listed > 0) return { ...passed, tried: around.tally }
  return { ...passed, verdict: 'undecided', undecided: [NO_FAULT] }
}

async function* runsOf(
  base: RunResult,
  around: Neighbourhood,
  parts: ScenarioOptions,
): AsyncGenerator<RunResult> {
  const hasPairs = parts.story!.furtherFaults === 2
  yield base
  yield* around.runSingles(hasPairs)
  let work = 0
  for await (const result of hasPairs ? around.runPairs() : []) {
    yield result
    if ((work += workOf(result, hostingOf(parts).isCostly)) >= WORK_OF_PAIRS) return
  }
}

const UNREPEATED =
  'a run with further faults did not pass, but passed when it was repeated: the code keeps state between runs. Use --verify to find that state'

const NO_FAULT =
  'the story has the option furtherFaults, but the scenario allows none at its steps. Widen its nemesis or its faultModel, or remove the option'

async function centreOf(subject: () => Subject, { seed, plan }: RunResult): Promise<Centre> {
  const { allowed, requests, parts } = await surroundingsOf(subject())
  const { software, nodeDefaults, startDate } = plan
  const same: Partial<Plan> = {
    ...(software && { software }),
    ...(nodeDefaults && { nodeDefaults }),
    ...(startDate !== undefined && { startDate }),
  }
  return {
    plan: {
      ...same,
      faults: plan.faults.filter(({ fault }) => fault === 'setting'),
      furtherFaults: [],
      operations: movableOperations(parts, seed),
      supply: { ...requests, from: 0 },
      duration: Math.min(parts.duration, Math.ceil(PROBE_PERIOD * requests.timeout)),
    },
    longest: parts.duration,
    timeout: requests.timeout,
    mostSteps: { until: Infinity, after: 24 },
    allowed,
    subject,
    seed,
  }
}
