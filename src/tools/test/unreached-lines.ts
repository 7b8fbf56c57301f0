import { InputError } from '../../engine/input/index.js'
import type { CampaignResult } from '../../runs/search/campaign-result.js'
import { formatUnreachedLines } from '../campaign/plant/lines-text.js'
import { findUnreachedLines } from '../campaign/plant/plant.js'
import type { TestContext } from './report-failure.js'

/**
 * Returns the list of source lines that no run reached, for the option `lines`. A scenario that no module exports is loaded from the
 * test file.
 */
export async function reportUnreachedLines(
  { job, files }: TestContext,
  result: CampaignResult,
): Promise<string> {
  const { parameters, strategy, mutant } = job.code
  if (typeof strategy !== 'string')
    throw new InputError(
      'lines',
      'line coverage cannot be used with a custom strategy. Pass the name of a built-in strategy, or remove this option',
    )
  const ofTest = {
    reference: { file: files.testFile, test: files.test },
    parameters,
    strategy,
    mutant: mutant?.name,
  }
  const unreached = await findUnreachedLines(
    (await job.source.subjectFor('`lines`')) ?? ofTest,
    result,
  ).catch((error: Error) => {
    throw new InputError('lines', error.message)
  })
  return formatUnreachedLines(unreached).join('\n')
}
