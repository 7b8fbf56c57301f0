import type { Mutant, Scenario } from '../../scenario/index.js'
import { estimateWork } from '../../run/work.js'
import {
  type ShrinkCandidate,
  type RunDetailLevel,
  type CandidateFindings,
  CandidateRunner,
} from './candidate-runner.js'
import { pickComparedFields } from '../../run/error-origin.js'

/** Worker threads that run shrink candidates. @internal */
export interface ShrinkWorkers {
  /** Returns whether a thread would take a task now. */
  hasIdle(): boolean
  /** Calls `runCandidate` in an idle thread. The task and the result are plain data. The promise may still be pending when shrinking ends. */
  run(task: unknown): Promise<unknown>
}

interface ShrinkWorkerTask {
  readonly candidate: ShrinkCandidate
  readonly only: string | undefined
  readonly detail: RunDetailLevel
}

interface ShrinkWorkerResult extends CandidateFindings {
  readonly work: number
}

/** Runs one shrink candidate in a worker thread. Returns its violations and cost as plain data, or null if its plan is invalid. @internal */
export async function runCandidate(
  scenario: Scenario,
  mutant: Mutant | undefined,
  task: unknown,
): Promise<unknown> {
  const { candidate, only, detail } = task as ShrinkWorkerTask
  const result = await new CandidateRunner(scenario, mutant, only).runIfValid({ candidate }, detail)
  if (result === undefined) return null
  const { violations, undecided, outsideModel } = result
  return {
    violations: violations.map(pickComparedFields),
    undecided,
    outsideModel,
    work: estimateWork(result, false),
  } satisfies ShrinkWorkerResult
}

/** A shrink candidate and its cache key, which is equal only for candidates with the same run. */
export interface KeyedCandidate {
  readonly candidate: ShrinkCandidate
  readonly key: string
}

/** Runs upcoming candidates speculatively in worker threads. A result is used only when shrinking reaches its candidate. */
export class SpeculativeRunner {
  private readonly sent = new Map<
    string,
    { readonly judge: CandidateRunner; readonly answer: Promise<ShrinkWorkerResult | null> }
  >()

  constructor(
    private readonly others: ShrinkWorkers,
    private readonly detail: RunDetailLevel,
  ) {}

  /** Returns a worker's result if this candidate was already sent. Otherwise sends upcoming candidates to idle workers, and the caller must run this one. */
  answerOrSend(
    judge: CandidateRunner,
    key: string,
    upcoming: Iterable<KeyedCandidate>,
  ): Promise<ShrinkWorkerResult | null> | null {
    const sent = this.sent.get(key)
    if (sent?.judge === judge) return sent.answer
    if (!this.others.hasIdle()) return null
    this.sent.clear()
    for (const next of upcoming) {
      if (next.key === key || this.sent.has(next.key)) continue
      const answer = this.others.run({
        candidate: next.candidate,
        only: judge.only,
        detail: this.detail,
      } satisfies ShrinkWorkerTask)
      // Ignore worker errors: a run that threw is repeated in this thread, and throws again there.
      this.sent.set(next.key, {
        judge,
        answer: answer.catch(() => null) as Promise<ShrinkWorkerResult | null>,
      })
      if (!this.others.hasIdle()) break
    }
    return null
  }
}
