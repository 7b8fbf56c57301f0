import type { RunResult } from 'seedbed'
import { runInSteps } from 'seedbed/search'
import { hostingOf } from '../../runs/run/hosting.js'
import { addAssignments } from '../report/html/assignments.js'
import type { Code } from './code.js'

/** The maximum number of events of a run that is repeated for its assignments. */
const MAX_EVENTS = 20_000

/** Adds the lines that assign fields to the trace of a short run, and returns the same result. Call it before the run is explained. */
export async function withAssignments(
  { scenario, mutant }: Pick<Code, 'scenario' | 'mutant'>,
  result: RunResult,
): Promise<RunResult> {
  const { seed, parameters, plan, events, trace } = result
  const input = { seed, parameters, plan, ...(mutant && { mutant }) }
  // Programs have no fields.
  if (events <= MAX_EVENTS && trace?.gaps.length === 0 && !hostingOf(scenario.options(parameters)).isCostly)
    await addAssignments(result, (onStep) => runInSteps(scenario, input, onStep))
  return result
}
