import { run } from 'seedbed'
import type { Examination } from './job.js'
import type { Kept } from './kept.js'
import { again, record } from './runs.js'
import { traceWidth } from './story-layout.js'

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
