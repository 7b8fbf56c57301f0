import { stripVTControlCharacters } from 'node:util'
import type { Reason } from '../../../runs/search/verdict.js'
import { writeWhole } from '../../files/write-whole.js'
import { toJunitXml, type TestCase } from '../../report/junit.js'
import { tryWrite } from '../files/unwritten.js'
import type { RunJob } from './prepare.js'

/**
 * Writes the file of `--junit`, if it is requested. It has one test case, whose name does not depend on the result, so that CI services can follow it.
 *
 * @param text - the output for people
 */
export function writeJunit(
  { junit, scenario, subject }: RunJob,
  name: string,
  reasons: readonly Reason[],
  text: () => string,
): void {
  if (junit === undefined) return
  const first = reasons.at(0)
  const outcome: TestCase['outcome'] = first && {
    element: first.verdict === 'fail' ? 'failure' : 'error',
    message: first.message.split('\n', 1)[0],
    text: stripVTControlCharacters(text()),
  }
  const { parameters, mutant } = subject
  const properties = Object.entries({ ...parameters, ...(mutant && { mutant }) }).map(([key, value]) => [
    key,
    String(value),
  ])
  const xml = toJunitXml('seedbed', [{ name: scenario.name, properties, cases: [{ name, outcome }] }])
  tryWrite('--junit', junit, () => writeWhole(junit, xml))
}
