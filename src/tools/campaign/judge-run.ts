import type { RunResult } from 'seedbed'
import { summarize } from 'seedbed/search'
import { FoundFailures } from './found-failures.js'
import type { Examination } from './job.js'
import type { Kept } from './kept.js'
import { repetitionOf } from './repetition.js'
import { record, unexplained } from './runs.js'
import { failedBySharing } from './shared-state.js'
import { explainsEarly } from './shrink-within.js'
import { unlessEmpty } from './smoke-test.js'
import { withAssignments } from './with-assignments.js'

export interface JudgedRun {
  readonly result: RunResult
  /** The stored failure. Absent if the run passed, or if a replay would not reproduce its failure. */
  readonly kept?: Kept | undefined
}

async function repeated(job: Examination, run: RunResult): Promise<RunResult> {
  const repetition = repetitionOf(job, run.seed)
  repetition.look(summarize(run))
  const { verdict, violations, undecided } = (await repetition.failure()) ?? run
  return { ...run, verdict, violations, undecided }
}

/** Evaluates a single traced run as a campaign would. A failure is stored, shrunk and confirmed. */
export async function judgeRun(job: Examination, run: RunResult): Promise<JudgedRun> {
  if (run.verdict === 'pass') {
    const shared = await failedBySharing(job.source, [run])
    if (shared !== undefined) return { result: shared }
    const judged = await unlessEmpty(job, run)
    return judged.result.verdict === 'pass' ? { result: await repeated(job, run) } : judged
  }
  const found = new FoundFailures({ ...job, accepted: undefined }, run.seed)
  const summary = summarize(run)
  const isShrunk = run.verdict === 'fail' && job.shrink !== 0
  found.look(
    summary,
    isShrunk && !explainsEarly(job.code, job.shrinkFor)
      ? unexplained(run)
      : await record(await withAssignments(job.code, run)),
  )
  const [{ operations: _, ...confirmed }] = await found.confirmed([summary])
  return { result: { ...run, ...confirmed }, kept: found.kept.get(run.seed) }
}
