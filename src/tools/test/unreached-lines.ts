import { InputError } from '../../engine/input/index.js'
import type { CampaignResult } from '../../runs/search/campaign-result.js'
import { formatUnreachedLines } from '../campaign/plant/lines-text.js'
import { findUnreachedLines } from '../campaign/plant/plant.js'
import type { TestContext } from './report-failure.js'

/** Returns the list of source lines that no run reached, for the option `lines`. */
export async function reportUnreachedLines({ job }: TestContext, result: CampaignResult): Promise<string> {
  if (typeof job.code.strategy !== 'string')
    throw new InputError(
      'lines',
      'line coverage cannot be used with a custom strategy. Pass the name of a built-in strategy, or remove this option',
    )
  const subject = await job.source.subjectFor('`lines`')
  if (subject === undefined)
    throw new InputError(
      'lines',
      `needs a module that exports the scenario, because it compiles that code itself, but ${job.source.obstacle}. Move the scenario to its own module, or remove this option. For a test with a script, export story(scenario, script) there`,
    )
  const unreached = await findUnreachedLines(subject, result).catch((error: Error) => {
    throw new InputError('lines', error.message)
  })
  return formatUnreachedLines(unreached).join('\n')
}
