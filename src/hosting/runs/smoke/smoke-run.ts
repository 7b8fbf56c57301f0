import { expectationsOf } from './expectations.js'
import { isHosting } from '../../../engine/kernel/process.js'
import { drawPlan, getPlanFields, createPlan } from '../../../runs/run/plan.js'
import { run } from '../../../runs/run/run.js'
import type { RunResult, SmokeResult } from '../../../runs/run/run-result.js'
import { Requests, statusesOf } from './requests.js'
import type { Mutant, Scenario } from '../../../runs/scenario/index.js'
import type { ScenarioInstance } from '../../../runs/run/scenario-instance.js'
import { observedIn } from '../observed.js'

/** Runs the requests of seed 0 without faults, and judges whether the programs start and answer. */
export async function runSmokeTest({
  scenario,
  parts,
  parameters,
  mutant,
}: ScenarioInstance): Promise<SmokeResult | undefined> {
  // The workload of a story may need what the story prepares.
  if (!isHosting(parts.servers.process) || parts.story !== undefined) return undefined
  if (expectationsOf(parts.checks).skip) return { verdict: 'skipped', endsCampaign: false, warnings: [] }
  const plan = createPlan({
    ...getPlanFields(drawPlan({ ...parts, faults: [] }, 0)),
    smoke: true,
    splits: [],
  })
  const kept = { trace: true, traceAround: [Infinity], quiet: true, ...(mutant && { mutant }) }
  const result = await run(scenario, { seed: 0, parameters, plan, ...kept })
  const { verdict, violations, undecided, traffic } = result
  const found = { verdict, ...observedIn(result).smoke!, traffic: traffic! }
  if (verdict === 'pass') return found
  return { ...found, message: violations[0]?.message ?? undecided.join('\n'), run: result }
}

/**
 * Returns whether the programs of a run seem to have done nothing: `wholly` if no request succeeded, `partly` if a route had no success or a
 * server had no request. Faults may be the reason.
 */
export function looksEmpty(
  scenario: Scenario,
  { parameters, history, traffic }: RunResult,
): 'wholly' | 'partly' | undefined {
  if (traffic === undefined) return undefined
  const { checks, story } = scenario.options(parameters)
  const { statuses, skip } = expectationsOf(checks)
  if (skip || story !== undefined) return undefined
  const requests = new Requests(history, traffic, statuses)
  if (history.length > 0 && !requests.hasSucceeded) return 'wholly'
  const isPartly = history.length === 0 || requests.unsuccessful().length > 0 || traffic.unreached.length > 0
  return isPartly ? 'partly' : undefined
}

/**
 * Returns whether programs without clients have done their work in a run with written faults. Such a program is often a test that expects these
 * faults, so the rules of the smoke test judge the plan of the run.
 */
export async function worksAsScripted(
  { scenario, mutant }: { readonly scenario: Scenario; readonly mutant?: Mutant | undefined },
  { seed, parameters, plan, traffic }: RunResult,
): Promise<boolean> {
  const { faults = [], clients, checks } = scenario.options(parameters)
  if (clients !== undefined || !Array.isArray(faults) || faults.length === 0) return false
  const isSuccess = (status: number): boolean =>
    status < 400 || expectationsOf(checks).statuses.includes(status)
  if (traffic?.unreached.length !== 0 || !traffic.answers.every((route) => statusesOf(route).some(isSuccess)))
    return false
  const same = { seed, parameters, quiet: true, ...(mutant && { mutant }) }
  return (await run(scenario, { ...same, plan: { ...plan, smoke: true } })).verdict === 'pass'
}
