import { dirname, relative } from 'node:path'
import type { CampaignResult } from 'seedbed/search'
import { quoted, quotedPath } from '../../files/quoted.js'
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
  ...options: string[]
): string {
  if (reference.program !== undefined)
    return getExtension()!.commandFor(
      writeReference({ file: reference.program }, process.cwd()),
      parameters,
      [`--seed ${seed}`, ...options].join(' '),
    )
  const set = Object.entries(parameters).filter(([key, value]) => value !== defaults[key])
  return [
    `npx seedbed run ${quotedPath(writeReference(reference, process.cwd()))} --seed ${seed}`,
    ...set.map(([key, value]) => `--set ${quoted(`${key}=${value}`)}`),
    ...(mutant === undefined ? [] : [`--mutant ${quoted(mutant)}`]),
    ...(strategy === undefined || strategy === 'portfolio' ? [] : [`--strategy ${quoted(strategy)}`]),
    ...options,
  ].join(' ')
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
