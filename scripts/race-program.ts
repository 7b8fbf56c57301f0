import { existsSync, readFileSync } from 'node:fs'
import { transformSync } from 'esbuild'
import { root } from './entries.mjs'

/** A copy of the core alone has no services, and needs no program. */
const hasServices = existsSync(`${root}src/services`)

const textOf = (file: string): string =>
  hasServices ? readFileSync(`${root}src/services/${file}`, 'utf8').replaceAll('\r\n', '\n') : ''

const included = [
  'requests/json.ts',
  'requests/calls/status.ts',
  'requests/recording/answer-text.ts',
  'requests/recording/references.ts',
]
  .map(textOf)
  .join('\n')
const { code } = transformSync(included.replace(/^export |^import .*\n/gm, ''), { loader: 'ts' })
const text = textOf('races/report/race-program.mjs')
  .replace(/^import \{\s+effectiveStatus[^}]*\}.*\n/m, '')
  .replace(
    /^function say\(/m,
    (start) =>
      `// Tells refusals from successes, finds values in pages, and fills in those of a recording.\n${code}\n${start}`,
  )

/** Replaces the constant in `src/services/races/report/script.ts` by the text of the program that tries a finding. */
export const raceProgram = { RACE_PROGRAM: JSON.stringify(text) }
