import { Command } from 'commander'
import type { Exit } from '../exit-code.js'
import type { AdoptArguments } from './adopt-files.js'

const HELP_FOOTER = `
Examples:
  seedbed adopt downloads/pay-seed-7.json                       a test has written it
  seedbed adopt downloads/pay-seed-7.json --into pay.test.ts    \`seedbed run\` has written it

Exit codes:
  0  all failures are stored
  2  a file cannot be used; none is stored`

export function createAdoptCommand(done: (exit: Exit) => void): Command {
  return new Command('adopt')
    .description('store failures from CI beside their tests')
    .argument('<failures...>', 'failure files')
    .option('--into <file>', 'the test file (default: the one that has found the failure)')
    .option('--test <name>', 'the name of the test, if that file has several for the scenario')
    .addHelpText('after', HELP_FOOTER)
    .action(async (files: string[], options: AdoptArguments) => {
      const { adoptFiles } = await import('./adopt-files.js')
      done(await adoptFiles(files, options))
    })
}
