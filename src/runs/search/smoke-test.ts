/** The smoke test: one fault-free run before a campaign, which checks that the real programs on the nodes work at all. */
import { getHosting } from '../run/hosting.js'
import type { RunResult, SmokeResult } from '../run/run-result.js'
import { instantiateScenario } from '../run/scenario-instance.js'
import type { Mutant, Parameters, Scenario } from '../scenario/index.js'

/** Runs a scenario's real programs once without faults; undefined if it has none. @throws InputError for an invalid parameter @internal */
export async function runSmokeTest(
  scenario: Scenario,
  options: { readonly parameters?: Parameters; readonly mutant?: Mutant } = {},
): Promise<SmokeResult | undefined> {
  const subject = instantiateScenario(scenario, options)
  return getHosting(subject.parts).smokeTest?.run(subject)
}

/** Returns whether the programs of a run seem to have done nothing. @internal */
export function looksEmpty(scenario: Scenario, result: RunResult): 'wholly' | 'partly' | undefined {
  return (
    result.traffic && getHosting(scenario.options(result.parameters)).smokeTest?.looksEmpty(scenario, result)
  )
}

/** Returns whether programs without clients have done their work in a run with hand-written faults. @internal */
export async function worksAsScripted(
  code: { readonly scenario: Scenario; readonly mutant?: Mutant | undefined },
  result: RunResult,
): Promise<boolean> {
  const { smokeTest } = getHosting(code.scenario.options(result.parameters))
  return smokeTest?.worksAsScripted(code, result) ?? false
}
