import { Command } from 'commander'
import { MOST_WORKERS } from '../../campaign/threads/engine-settings.js'
import type { Exit } from '../exit-code.js'
import { wholeNumber } from '../options.js'
import type { MutantsArguments } from './hunt-mutants.js'

const help = `
Examples:
  seedbed mutants --family raft
  seedbed mutants --only votes-twice --only commits-old-terms --campaigns 10
  seedbed mutants --family raft --out mutant-failures --json
  seedbed mutants ./orders.ts                runs the mutants that a file exports

Exit code 1 when a mutant was not caught by the check that must catch it.`

export function mutantsCommand(done: (exit: Exit) => void): Command {
  const collect = (name: string, before: readonly string[] = []): string[] => [...before, name]
  return new Command('mutants')
    .description('run protocols with a known mistake until the expected check catches it')
    .argument(
      '[file]',
      'a .ts or .js file that exports mutants and their scenario (default: all mutants of the package)',
    )
    .option('--family <name>', 'only mutants of this protocol')
    .option('--only <name>', 'only this mutant; may be given several times', collect)
    .option(
      '--runs <n>',
      'maximum number of runs until a mutant is caught',
      wholeNumber('--runs', 1, 1e9),
      2000,
    )
    .option(
      '--campaigns <k>',
      'number of independent campaigns per mutant',
      wholeNumber('--campaigns', 1, 1000),
      1,
    )
    .option('--strategy <name>', 'strategy that generates faults and message order', 'portfolio')
    .option('--workers <n>', 'number of threads', wholeNumber('--workers', 1, MOST_WORKERS))
    .option('--no-shrink', 'do not shrink the failures')
    .option('--out <dir>', 'write a failure file for each mutant to this folder')
    .option('--json', 'print one line with a JSON object for each mutant')
    .addHelpText('after', help)
    .action(async (file: string | undefined, options: MutantsArguments) => {
      const { huntMutants } = await import('./hunt-mutants.js')
      done(await huntMutants(file, options))
    })
}
