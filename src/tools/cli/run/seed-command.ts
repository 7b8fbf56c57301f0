import { dirname, relative } from 'node:path'
import type { CampaignResult } from 'seedbed/search'
import { advise, type ReportOptions } from '../../files/advise.js'
import { writeReference } from '../../files/reference.js'
import type { Subject } from '../../load/subject.js'
import { getExtension } from '../extension.js'
import { formatLabel } from '../output/layout.js'
import type { RunJob } from './prepare.js'

/**
 * Returns the command that runs one seed, without a failure file.
 *
 * @param defaults - the parameter values that need no `--set`
 */
export function formatSeedCommand(
  { reference, parameters, mutant, strategy }: Subject,
  seed: number,
  defaults: Subject['parameters'] = {},
  report: ReportOptions = {},
): string {
  if (reference.program !== undefined)
    return getExtension()!.commandFor(
      writeReference({ file: reference.program }, process.cwd()),
      parameters,
      { seed, ...report },
    )
  const set = Object.entries(parameters).filter(([key, value]) => value !== defaults[key])
  return advise.run(writeReference(reference, process.cwd()), {
    seed,
    parameters: Object.fromEntries(set),
    mutant,
    strategy,
    ...report,
  })
}

/** Returns the `rerun` line of a CI log. Its command needs no failure file. */
export function formatRerunInCi(
  { subject, scenario, out }: RunJob,
  seed: number | undefined,
  { failures }: Pick<CampaignResult, 'failures'>,
): string[] {
  if (!process.env.CI || !failures.some((one) => one.seed === seed)) return []
  // `seedbed node` writes its scenario beside the failure files.
  const { file } = subject.reference
  const command =
    file !== undefined && relative(out, dirname(file)) === '' && relative(out, '.') !== ''
      ? `this command with --from ${seed} --seeds 1`
      : formatSeedCommand(subject, seed!, scenario.parameters)
  return [`${formatLabel('rerun')}${command}`]
}
