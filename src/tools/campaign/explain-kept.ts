import { run } from 'seedbed'
import type { Examination } from './job.js'
import type { Kept } from './kept.js'
import { record } from './runs.js'
import { traceWidth } from './story-layout.js'
import { withAssignments } from './with-assignments.js'

/** Reruns a failure's smallest plan, and returns the failure with its explanation. */
export async function explained(kept: Kept, { code, source }: Examination): Promise<Kept> {
  const { seed, parameters, plan, digest } = (kept.shrunk ?? kept).failure
  const options = { seed, parameters, plan, trace: true, outsideModel: true, quiet: true }
  const result = await run(code.scenario, { ...options, ...(code.mutant && { mutant: code.mutant }) })
  // A different digest means that earlier runs have affected this run, so repeat it in isolation.
  const recorded =
    result.digest === digest
      ? await record(await withAssignments(code, result))
      : (await source.runFirst([{ seed, parameters, plan, width: traceWidth() }]))[0]?.recorded
  const story = recorded?.story ?? { race: [], happened: [] }
  return kept.shrunk === undefined ? { ...kept, story } : { ...kept, shrunk: { ...kept.shrunk, story } }
}
