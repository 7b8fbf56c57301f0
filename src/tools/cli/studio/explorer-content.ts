/** Collects what the studio needs to explore a scenario or a failure. */
import { readFileSync } from 'node:fs'
import { replay } from 'seedbed/search'
import { decodeText } from '../../../engine/input/decode-text.js'
import { mutantNamed } from '../../../../scenarios/by-name.js'
import { InputError } from '../../../engine/input/index.js'
import { isInputError } from '../../files/bad-input.js'
import { advise } from '../../files/advise.js'
import { quotedPath } from '../../files/quoted.js'
import { FAILURES, type Reference } from '../../files/reference.js'
import { readStored, type StoredFailure } from '../../files/stored-failures.js'
import type { SourceFile } from '../../lab/page-data.js'
import type { ScenarioOrigin } from '../../report/picture/link.js'
import { loadFailure } from '../files/loaded.js'
import { findModuleOfTest } from '../runner/through-runner.js'
import { collectSourceFiles } from './source-files.js'
import { listNeededVariables, revealFailure } from '../../../runs/search/failure-secrets.js'

export interface ExplorerContent {
  /** The text of a failure file. */
  readonly failure?: string
  /** The text of the editor. */
  readonly code?: string
  readonly origin?: ScenarioOrigin
}

/** Puts the first file into the editor. It can import the others. */
export const toEditorContent = (
  [first, ...others]: readonly SourceFile[],
  exported?: string,
): ExplorerContent => ({
  code: first.text,
  origin: { files: [{ ...first, text: '' }, ...others], exported },
})

/**
 * Returns a failure with the code of its scenario.
 *
 * @param file - a failure file, the stored failures of a test file, or one of those: `FILE#id`
 * @throws InputError if the studio cannot run it
 */
export async function loadFailureContent(file: string): Promise<ExplorerContent> {
  const all = readStored(file)
  const [stored] = all
  if (all.length > 1) {
    // Tests that fail with the same plan share an id.
    const single = all.find((one) => all.every((other) => other === one || other.file !== one.file))
    const advice = single
      ? `name one of them, as in ${quotedPath(single.file)}`
      : `open the failure file of one test, in ${FAILURES}`
    throw new InputError('', `${file} has ${all.length} failures; ${advice}`)
  }
  const { failure, reference } = stored
  if ((reference.program ?? reference.goPackage ?? reference.isRaces) !== undefined)
    throw createRejection(stored, 'the studio cannot run programs')
  const secrets = listNeededVariables(failure)
  if (secrets.length > 0)
    throw createRejection(stored, `a page must not contain the value of the variable ${secrets[0]}`)
  if (failure.mutant !== undefined && (await mutantNamed(failure.mutant)) === undefined)
    throw createRejection(stored, `the studio has only the mutants of seedbed, and not "${failure.mutant}"`)
  const { name, file: module, member } = reference.test === undefined ? reference : await askTest(stored)
  const scenario = name ?? failure.scenario
  // Parsing a failure may fill in the private values of a recording, so a file is passed on as it is.
  const text =
    reference.test === undefined ? decodeText(readFileSync(file)) : JSON.stringify({ ...failure, scenario })
  try {
    return { failure: text, ...(module !== undefined && toEditorContent(collectSourceFiles(module), member)) }
  } catch (error) {
    throw isInputError(error) ? createRejection(stored, error.message) : error
  }
}

/** Returns the scenario of the test that has found a failure. A failure file names only the test. */
async function askTest(stored: StoredFailure): Promise<Reference> {
  const { module = '', run } = await findModuleOfTest(stored, stored.test!)
  const reject = (reason: string): InputError =>
    createRejection(stored, `the studio cannot load the test "${stored.test!.name}", because ${reason}`)
  if (typeof module === 'string')
    throw reject(`${module}. It needs a scenario that the test imports unchanged from a module without tests`)
  if (run === undefined) throw reject('the plan no longer fits its scenario')
  const { scenario, mutant } = await loadFailure({ ...stored, reference: module })
  const { digest, verdict } = (await replay(revealFailure(stored.failure), scenario, mutant)).result
  if (digest !== run.digest || verdict !== run.verdict)
    throw reject('its scenario runs differently without the test runner, as with mocks or aliases')
  return module
}

const createRejection = ({ file }: StoredFailure, reason: string): InputError =>
  new InputError(file, `${reason}. To see this run: ${advise.replay(file, { report: 'run.html' })}`)
