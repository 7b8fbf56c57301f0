import { type Failure, planSize } from 'seedbed/search'
import { otherPath, shrunkPath } from '../files/failure-files.js'
import type { LimitedShrinkResult } from './shrink-within.js'
import type { FailureRecord } from './failure-record.js'

/** A failure, and its file if it could be written. */
export interface SavedFailure extends FailureRecord {
  readonly failure: Failure
  readonly file?: string | undefined
  /** The shrunk failure. Only the first failure of each kind is shrunk, and only if this was requested. */
  readonly shrunk?: SavedShrunkFailure
  /** The reason why the result of shrinking was discarded. */
  readonly unshrunk?: string
}

/** A shrunk failure, and its file if it could be written. */
export interface SavedShrunkFailure extends LimitedShrinkResult {
  readonly file?: string
  /** The file of `other`. */
  readonly otherFile?: string | undefined
}

/** Wraps an unshrunk failure as the result of shrinking that was interrupted immediately. */
export function createUnshrunkResult({
  failure,
  story,
}: Pick<SavedFailure, 'failure' | 'story'>): LimitedShrinkResult {
  const size = planSize(failure.plan)
  const stop = { by: 'interrupt', afterMs: 0 } as const
  const ending = { minimal: false, exhausted: true, stopped: true, runs: 0, stop }
  return { failure, story, before: size, after: size, ...ending }
}

/** Writes the failures of a campaign as soon as they are known. Each function returns the path, or undefined if it could not write. */
export interface FailureFiles {
  /** Writes a failure file under its default name. @param name - a label to use in the file name instead of the seed, such as `smoke-test` */
  keep(failure: Failure, name?: string): string | undefined
  keepAs(path: string, failure: Failure): string | undefined
}

/** Writes the results of shrinking beside the file of the original failure. */
export function saveShrunkFailure(
  shrunk: LimitedShrinkResult,
  original: string | undefined,
  files: FailureFiles | undefined,
): SavedShrunkFailure {
  if (!original) return shrunk
  const file = files?.keepAs(shrunkPath(original), shrunk.failure)
  const otherFile = shrunk.other && files?.keepAs(otherPath(original), shrunk.other)
  return { ...shrunk, ...(file !== undefined && { file }), ...(otherFile !== undefined && { otherFile }) }
}
