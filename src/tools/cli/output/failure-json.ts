import type { SavedFailure, SavedShrunkFailure } from '../../campaign/saved-failure.js'
import { advise } from '../../files/advise.js'

/** Returns the fields that `--json` prints about the files and the events of a failure. */
export function savedFailureToJson(kept: SavedFailure | undefined): object {
  if (kept === undefined) return { file: null }
  const { file, shrunk } = kept
  const { waiting } = (shrunk ?? kept).failure.violation
  return {
    file: file ?? null,
    ...(shrunk && { shrunk: shrunkFailureToJson(shrunk) }),
    ...(waiting && { waiting }),
    happened: (shrunk ?? kept).story?.happened ?? [],
    ...(file !== undefined && { replay: advise.replay(shrunk?.file ?? file) }),
  }
}

/** Returns the fields that `--json` prints for a shrunk failure. */
export function shrunkFailureToJson(shrunk: SavedShrunkFailure): object {
  const { file, before, after, minimal, keptOnPurpose, mayBeAnotherBug, exhausted, runs, stop } = shrunk
  const ending = { minimal, keptOnPurpose, mayBeAnotherBug, exhausted, runs, stopped: stop?.by }
  return { file: file ?? null, before, after, ...ending, other: otherFailureToJson(shrunk) }
}

/** Returns the fields that `--json` prints for the second failure that shrinking has met. */
export const otherFailureToJson = ({ other, otherFile }: SavedShrunkFailure): object | undefined =>
  other && { message: other.violation.message, file: otherFile ?? null }
