import { join } from 'node:path'
import type { Failure } from 'seedbed/search'
import type { FailureFiles, SavedFailure, SavedShrunkFailure } from '../../campaign/saved-failure.js'
import type { LimitedShrinkResult } from '../../campaign/shrink-within.js'
import { failurePath, shrunkPath, writeFailure } from '../../files/failure-files.js'
import { advise } from '../../files/advise.js'
import type { Reference } from '../../files/reference.js'
import { tryWrite } from './unwritten.js'

/** Writes a failure to a file in a folder and returns its path. Returns undefined if that fails: the command reports it at the end. */
export function saveFailure(failure: Failure, reference: Reference, folder: string): string | undefined {
  return saveFailureAs(failurePath(failure, reference, folder), failure, reference)
}

/** Writes a failure to this file and returns its path. Returns undefined if that fails: the command reports it at the end. */
export function saveFailureAs(path: string, failure: Failure, reference: Reference): string | undefined {
  return tryWrite('--out', path, () => writeFailure(path, failure, reference)) ? path : undefined
}

/** Returns the writer of a campaign's failures into a folder. */
export function createFailureWriter(folder: string, reference: Reference): FailureFiles {
  return {
    keep: (failure, name) =>
      name === undefined
        ? saveFailure(failure, reference, folder)
        : saveFailureAs(join(folder, `${failure.scenario}-${name}.json`), failure, reference),
    keepAs: (path, failure) => saveFailureAs(path, failure, reference),
  }
}

/** Writes a shrunk failure next to the original file, which is not changed. */
export function saveShrunkFailure(
  shrunk: LimitedShrinkResult,
  kept: { readonly failure: Failure; readonly file?: string | undefined },
  reference: Reference,
): SavedShrunkFailure {
  const file = kept.file && saveFailureAs(shrunkPath(kept.file), shrunk.failure, reference)
  return { ...shrunk, ...(file !== undefined && { file }) }
}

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
  return { file: file ?? null, before, after, ...ending }
}
