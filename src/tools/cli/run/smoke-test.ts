import type { SavedSmokeTest } from '../../campaign/smoke-test.js'
import { formatFailureFiles, formatSavedFailure } from '../output/describe.js'
import { formatLabel } from '../output/layout.js'
import { withRelativePaths } from '../../files/relative-paths.js'

/** Describes a smoke test that did not pass. */
export function formatSmokeFailure({ verdict, message = '', kept }: SavedSmokeTest): string[] {
  if (verdict === 'fail' && kept !== undefined) return formatSavedFailure(kept)
  return [
    ...formatUndecidedReason(message),
    ...(kept?.file === undefined ? [] : formatFailureFiles(kept.file)),
  ]
}

/** Returns the reason of an undecided run, which may have several lines. */
export function formatUndecidedReason(reason: string): string[] {
  return withRelativePaths(reason)
    .split('\n')
    .map((line, i) => `${formatLabel(i === 0 ? 'undecided' : '')}${line}`)
}

/** Returns the field `smokeTest` of `--json`. */
export function smokeTestToJson({ verdict, message, warnings, kept }: SavedSmokeTest): object {
  return { verdict, message, warnings, ...(kept && { file: kept.file ?? null }) }
}
