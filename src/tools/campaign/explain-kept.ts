import { run } from 'seedbed'
import type { Examination } from './job.js'
import type { Kept } from './kept.js'
import { record } from './runs.js'
import { traceWidth } from './story-layout.js'
import { withAssignments } from './with-assignments.js'

/** Runs the smallest plan of a failure again, and returns the failure with its story. */
export async function explained(kept: Kept, { code, source }: Examination): Promise<Kept> {
  const { seed, parameters, plan, digest } = (kept.shrunk ?? kept).failure
  const options = { seed, parameters, plan, trace: true, outsideModel: true, quiet: true }
  const result = await run(code.scenario, { ...options, ...(code.mutant && { mutant: code.mutant }) })
  // The runs of this thread may depend on those before them.
  const recorded =
    result.digest === digest
      ? await record(await withAssignments(code, result))
      : (await source.runFirst([{ seed, parameters, plan, width: traceWidth() }]))[0]?.recorded
  const story = recorded?.story ?? { race: [], happened: [] }
  return kept.shrunk === undefined ? { ...kept, story } : { ...kept, shrunk: { ...kept.shrunk, story } }
}
