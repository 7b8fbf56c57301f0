import { createHash } from 'node:crypto'
import { join } from 'node:path'
import type { Parameters } from 'seedbed'
import { advise } from '../../../tools/files/advise.js'
import { type Reference, writeReference } from '../../../tools/files/reference.js'
import { writeWhole } from '../../../tools/files/write-whole.js'
import type { Commands } from '../../races/report/parts.js'
import { originsOf, raceScript } from '../../races/report/script.js'
import type { RaceFinding } from '../../races/result.js'
import { saveFailureAs } from '../../../tools/cli/files/keep-failures.js'
import { tryWrite } from '../../../tools/cli/files/unwritten.js'

/** The files of a finding that could be written, and the commands that use them. */
export interface KeptFinding extends Commands {
  readonly file?: string
  readonly scriptFile?: string
}

/** Writes the failure file and the script of a finding. Their names depend only on its id, the scenario and its parameters. */
export function keepFinding(
  finding: RaceFinding,
  reference: Reference,
  parameters: Parameters,
  folder: string,
): KeptFinding {
  const { id, kind, requests, failure } = finding
  const identity = JSON.stringify([id, writeReference(reference, folder), parameters])
  const words = `${kind} ${requests[0].route.replace(/\{[^}]*\}/g, '')}`.toLowerCase().match(/[a-z\d]+/g)!
  const hash = createHash('sha256').update(identity).digest('hex').slice(0, 6)
  const path = join(folder, `${words.join('-').slice(0, 32).replace(/-$/, '')}-${hash}`)
  const file = failure && saveFailureAs(`${path}.json`, failure, { ...reference, isRaces: true })
  const text = raceScript(finding)
  const scriptFile = `${path}.mjs`
  const hasScript = text !== undefined && tryWrite('--out', scriptFile, () => writeWhole(scriptFile, text))
  const addresses = originsOf(finding).map((origin) => `http://localhost${/:\d+$/.exec(origin)?.[0] ?? ''}`)
  return {
    ...(file !== undefined && { file, replay: advise.replay(file) }),
    ...(hasScript && { scriptFile, script: advise.raceScript(scriptFile, addresses) }),
  }
}
