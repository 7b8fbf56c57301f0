import { Command } from 'commander'
import type { Exit } from '../exit-code.js'
import { integerParser } from '../options.js'
import type { ShrinkArguments } from './shrink-loaded.js'
import { createCampaignOption } from '../campaign-options.js'

const HELP_FOOTER = `
Examples:
  seedbed shrink seedbed-failures/raft-kv-seed-7.json
  seedbed shrink failure.json --out small.json --runs 20000

After Ctrl-C, SIGTERM or the time limit, the smallest plan so far is written. Shrink that file to continue.

Exit codes:
  0  the small failure was written
  1  the failure does not occur any more; nothing was written
  2  the file cannot be used`

export function createShrinkCommand(done: (exit: Exit) => void): Command {
  return new Command('shrink')
    .description('reduce a failure to a small plan')
    .argument('<failure>', 'a failure file written by `run`, `mutants` or a test')
    .option(
      '--out <file>',
      'the file for the result (default: NAME.min.json beside the failure; a .min.json file is replaced)',
    )
    .option(
      '--runs <n>',
      'maximum number of runs (default: 3000, and without --shrink-for fewer if runs are long)',
      integerParser('--runs', 1, 1e9),
    )
    .addOption(createCampaignOption('shrinkFor', 'time limit, such as 30s or 5m (default: none)'))
    .option('--json', 'print one JSON object')
    .addHelpText('after', HELP_FOOTER)
    .action(async (file: string, options: ShrinkArguments) => {
      const stored = (await import('../../files/stored-failures.js')).readFailureFile(file)
      const { runInTestRunner } = await import('../runner/through-runner.js')
      const { loadFailure } = await import('../files/loaded.js')
      const { shrinkStoredFailure } = await import('./shrink-loaded.js')
      const exit = await runInTestRunner(stored, { command: 'shrink', options })
      done(exit ?? (await shrinkStoredFailure(stored, () => loadFailure(stored), options)))
    })
}
