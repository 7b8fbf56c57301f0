/** Selects the line of the user's code that a test runner shows below a failure. */
import type { RunResult, Scenario } from 'seedbed'
import { parseStackFrame, formatFrameLocation } from '../../engine/input/index.js'
import { explainRun } from '../report/causes/explanation.js'
import { findSourceFrames } from '../report/causes/source-lines.js'

/**
 * Returns the stack frame to show for a violation: where the error was thrown, else the violating step, else the check's definition.
 *
 * @param result - a run with a trace
 */
export function findCodeFrame(result: RunResult, scenario: Scenario): string | undefined {
  const explanation = explainRun(result)
  if (explanation === undefined) return undefined
  const { violation, trace, run, past } = explanation
  const thrown = findFrameAt(violation.place, result.trace!.processes.errorStack)
  if (thrown !== undefined) return thrown
  const last = past.ends.at(-1)
  // A check such as linearizability blames the client that received a wrong response. Show the code that sent that response instead.
  const steps = violation.at === undefined ? [last?.received?.sender, last] : [last]
  const findFrame = findSourceFrames(trace, run)
  const observed = steps.map((step) => step && findFrame(step)).find(Boolean)
  const { origin } =
    scenario.options(result.parameters).checks.find(({ name }) => name === violation.check) ?? {}
  return observed ?? findFrameAt(origin?.place, origin?.stack)
}

/** Returns the full stack frame for `file:line`. Test runners need its directory and column. */
function findFrameAt(place: string | undefined, stack = ''): string | undefined {
  return stack.split('\n').find((text) => {
    const frame = parseStackFrame(text)
    return frame !== undefined && formatFrameLocation(frame) === place
  })
}
