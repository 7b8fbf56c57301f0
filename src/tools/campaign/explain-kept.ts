/** Decides when a failure gets its story. Explaining a run costs far more than making it, so most failures are explained once, after shrinking. */
import { type Parameters, run, type Scenario } from 'seedbed'
import { hostingOf } from '../../runs/run/hosting.js'
import type { Examination } from './job.js'
import type { Kept } from './kept.js'
import { again, record } from './runs.js'
import { traceWidth } from './story-layout.js'

/**
 * Returns whether each version of a failure gets its story at once. A time limit may leave no time at the end, and a run of programs takes
 * longer than its story.
 */
export const explainsEarly = (
  { scenario, parameters }: { readonly scenario: Scenario; readonly parameters: Parameters },
  timeLimit: number | undefined,
): boolean => timeLimit !== undefined || hostingOf(scenario.options(parameters)).isCostly

/** Returns a failure with the story of its smallest plan. It needs a run if shrinking has not made that story. */
export async function explained(kept: Kept, { code, source }: Examination): Promise<Kept> {
  const { failure, story: known } = kept.shrunk ?? kept
  if (known !== undefined) return kept
  const { seed, parameters, plan, digest } = failure
  const options = { seed, parameters, plan, trace: true, outsideModel: true, quiet: true }
  const result = await run(code.scenario, { ...options, ...(code.mutant && { mutant: code.mutant }) })
  // The runs of this thread may depend on those before them.
  const recorded =
    result.digest === digest
      ? await record(result)
      : (await source.runFirst([{ ...again(failure, traceWidth()), known: undefined }]))[0]?.recorded
  const story = recorded?.story ?? { race: [], happened: [] }
  return kept.shrunk === undefined ? { ...kept, story } : { ...kept, shrunk: { ...kept.shrunk, story } }
}
