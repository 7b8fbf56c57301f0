/** Reruns a passing story (scripted test) with additional faults injected at the moments when nodes run code. */
import type { ScenarioOptions } from '../../scenario/index.js'
import { getHosting } from '../hosting.js'
import { PROBE_INTERVAL_IN_TIMEOUTS } from '../live-clients.js'
import { pickInstalledVersions, type Plan } from '../plan.js'
import { type RunResult, preventsCampaignPass } from '../run-result.js'
import { simulate, type SimulateOptions } from '../simulate.js'
import type { ScenarioInstance } from '../scenario-instance.js'
import { MAX_WORK, estimateWork } from '../work.js'
import { getReschedulableRequests, getExtraFaultContext } from './allowed-faults.js'
import { type FaultSearchBase, ExtraFaultSearch } from './extra-fault-search.js'
import { runAndObserve } from './survey.js'

/** The work budget (estimated CPU time) per seed for runs with two additional faults. */
const MAX_FAULT_PAIR_SEARCH_COST = 2 * MAX_WORK

/**
 * Reruns a scripted test with additional faults, and returns the first run that does not pass. If all pass, returns `passed` with the fault
 * counts.
 *
 * @param passed - the result of the test without additional faults
 * @param options - the options for the returned run
 */
export async function rerunWithExtraFaults(
  subject: () => ScenarioInstance,
  passed: RunResult,
  options: SimulateOptions,
): Promise<RunResult> {
  // A spread would lose `returned` if it is not enumerable.
  const amend = (fields: Partial<RunResult>): RunResult => Object.assign(passed, fields)
  const centre = await createFaultSearchBase(subject, passed)
  const base = await runAndObserve(centre, centre.plan)
  const around = new ExtraFaultSearch(centre, base)
  for await (const result of runFaultVariants(base.result, around, subject().parts)) {
    if (!preventsCampaignPass(result)) continue
    const again = await simulate(subject(), result.plan, passed.seed, options)
    return preventsCampaignPass(again)
      ? again
      : amend({ verdict: 'undecided', undecided: [NOT_REPRODUCIBLE_REASON] })
  }
  if (around.tally.listed > 0)
    return amend({ tried: around.tally, ...findIgnoredAssertions(passed, around, subject().parts) })
  return amend({ verdict: 'undecided', undecided: [NO_ALLOWED_FAULT_REASON] })
}

/** Adds a gap if assertions have failed after an additional fault, and the scenario has no check that could take their place. */
function findIgnoredAssertions(
  { gaps = [] }: RunResult,
  { tally }: ExtraFaultSearch,
  { checks }: ScenarioOptions,
): Pick<RunResult, 'gaps'> {
  if (!tally.failedAssertions || checks.some(({ recoversWithin }) => recoversWithin === undefined)) return {}
  const message =
    'assertions of the story failed after a further fault. Only checks can fail such runs, and the scenario has none of its own. Add a check for what must survive faults'
  return { gaps: [...gaps, { code: 'ignored-assertion', subject: 'story', message }] }
}

async function* runFaultVariants(
  base: RunResult,
  around: ExtraFaultSearch,
  parts: ScenarioOptions,
): AsyncGenerator<RunResult> {
  const hasPairs = parts.story!.furtherFaults === 2
  yield base
  yield* around.runSingles(hasPairs)
  let work = 0
  for await (const result of hasPairs ? around.runPairs() : []) {
    yield result
    if ((work += estimateWork(result, getHosting(parts).isCostly)) >= MAX_FAULT_PAIR_SEARCH_COST) return
  }
}

const NOT_REPRODUCIBLE_REASON =
  'a run with further faults did not pass, but passed when it was repeated: the code keeps state between runs. Use seedbed run --verify or verifyRun of seedbed/search to find that state'

const NO_ALLOWED_FAULT_REASON =
  'the story has the option furtherFaults, but the scenario allows none at its steps. Widen its nemesis or its faultModel, or remove the option'

async function createFaultSearchBase(
  subject: () => ScenarioInstance,
  { seed, plan }: RunResult,
): Promise<FaultSearchBase> {
  const { allowed, requests, parts } = await getExtraFaultContext(subject())
  const { startDate, ignoredChecks } = plan
  const same: Partial<Plan> = {
    ...(ignoredChecks && { ignoredChecks }),
    ...pickInstalledVersions(plan),
    ...(startDate !== undefined && { startDate }),
  }
  return {
    plan: {
      ...same,
      faults: plan.faults.filter(({ fault }) => fault === 'setting'),
      furtherFaults: [],
      operations: getReschedulableRequests(parts, seed),
      supply: { ...requests, from: 0 },
      duration: Math.min(parts.duration, Math.ceil(PROBE_INTERVAL_IN_TIMEOUTS * requests.timeout)),
    },
    longest: parts.duration,
    timeout: requests.timeout,
    mostSteps: { until: Infinity, after: 24 },
    allowed,
    subject,
    seed,
  }
}
