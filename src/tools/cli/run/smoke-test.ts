import type { SavedSmokeTest } from '../../campaign/smoke-test.js'
import { fileLines, keptLines } from '../output/describe.js'
import { label } from '../output/layout.js'
import { withRelativePaths } from '../../files/relative-paths.js'

/** Describes a smoke test that did not pass. */
export function smokeFailureLines({ verdict, message = '', kept }: SavedSmokeTest): string[] {
  if (verdict === 'fail' && kept !== undefined) return keptLines(kept)
  return [...reasonLines(message), ...(kept?.file === undefined ? [] : fileLines(kept.file))]
}

/** Returns the reason of an undecided run, which may have several lines. */
export function reasonLines(reason: string): string[] {
  return withRelativePaths(reason)
    .split('\n')
    .map((line, i) => `${label(i === 0 ? 'undecided' : '')}${line}`)
}

/** Returns the field `smokeTest` of `--json`. */
export function smokeJson({ verdict, message, warnings, kept }: SavedSmokeTest): object {
  return { verdict, message, warnings, ...(kept && { file: kept.file ?? null }) }
}
