import { type Mutant, run, type RunResult, type Scenario } from 'seedbed'
import { type Failure, serverIds } from 'seedbed/search'
import { causesOfRun, groupOf, type RunCause } from './causes-of-run.js'

/** Returns the causes of a failed run of a scenario with programs. The run needs a trace. */
export function causesIn(result: RunResult, scenario: Scenario, mutant?: Mutant): Promise<RunCause[]> {
  const { seed, parameters, plan } = result
  const same = { seed, parameters, outsideModel: true, quiet: true, ...(mutant && { mutant }) }
  return causesOfRun(result, {
    faults: plan.faults,
    servers: serverIds(scenario.options(parameters)),
    run: (faults) => run(scenario, { ...same, plan: { ...plan, faults } }),
  })
}

/**
 * Returns whether a shrunk failure has lost its cause, and shows only other known ones. Shrinking keeps the check and its words, which causes may share.
 *
 * @param others - the groups of the other causes of the campaign
 */
export async function showsOthers(
  { seed, parameters, plan }: Pick<Failure, 'seed' | 'parameters' | 'plan'>,
  others: readonly string[],
  { scenario, mutant }: { readonly scenario: Scenario; readonly mutant?: Mutant | undefined },
): Promise<boolean> {
  const options = { seed, parameters, plan, outsideModel: true, quiet: true, ...(mutant && { mutant }) }
  const result = await run(scenario, { ...options, trace: true, traceAround: [Infinity] })
  const causes = await causesIn(result, scenario, mutant)
  return causes.length > 0 && causes.every(({ group, server }) => others.includes(groupOf(group, server)))
}
