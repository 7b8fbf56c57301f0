import { Command } from 'commander'
import { InputError } from '../../../engine/input/index.js'
import { MAX_WORKERS } from '../../campaign/threads/engine-settings.js'
import type { Exit } from '../exit-code.js'
import { rejectCombination, keyValueParser, integerParser } from '../options.js'
import type { MutantsArguments } from './hunt-mutants.js'
import type { MutateFilesArguments } from './plant-files.js'

type ParsedOptions = Omit<MutantsArguments, 'runs' | 'campaigns'> &
  Partial<MutateFilesArguments & Pick<MutantsArguments, 'campaigns'>>

const HELP_FOOTER = `
Examples:
  seedbed mutants --family raft
  seedbed mutants --only votes-twice --only commits-old-terms --campaigns 10
  seedbed mutants --family raft --out mutant-failures --json
  seedbed mutants ./orders.ts                runs the mutants that a file exports
  seedbed mutants ./store.ts --plant         mutates your code, and lists the mutations that no check catches

Exit code 1 when a mutant was not caught by the check that must catch it. Survivors of --plant do not change the exit code.`

export function createMutantsCommand(done: (exit: Exit) => void): Command {
  const collect = (name: string, before: readonly string[] = []): string[] => [...before, name]
  return new Command('mutants')
    .description('run mutation testing on your checks')
    .argument(
      '[file]',
      'a .ts or .js file that exports mutants and their scenario (default: all mutants of the package)',
    )
    .option('--plant [files...]', 'mutate these files (default: all project files that the scenario loads)')
    .option('--set <key=value>', 'with --plant: set a parameter of the scenario', keyValueParser('--set'))
    .option('--family <name>', 'only mutants of this protocol')
    .option('--only <name>', 'only this mutant; may be given several times', collect)
    .option(
      '--runs <n>',
      'maximum number of runs until a mutant is caught (default: 2000; 100 with --plant)',
      integerParser('--runs', 1, 1e9),
    )
    .option(
      '--campaigns <k>',
      'number of independent campaigns per mutant (default: 1)',
      integerParser('--campaigns', 1, 1000),
    )
    .option('--strategy <name>', 'strategy that generates faults and message order', 'portfolio')
    .option('--workers <n>', 'number of threads', integerParser('--workers', 1, MAX_WORKERS))
    .option('--no-shrink', 'do not shrink the failures')
    .option('--out <dir>', 'write a failure file for each mutant to this folder')
    .option('--json', 'print one line with a JSON object for each mutant')
    .addHelpText('after', HELP_FOOTER)
    .action(async (file: string | undefined, options: ParsedOptions) => {
      const { plant, set, family, only, out, campaigns, runs = 2000 } = options
      rejectCombination(plant, '--plant', { family, only, out, campaigns })
      if (plant !== undefined)
        return done(await (await import('./plant-files.js')).mutateFiles(file, { ...options, plant }))
      if (set !== undefined)
        throw new InputError('--set', 'a mutant has its own parameters; give --plant as well')
      const { huntMutants } = await import('./hunt-mutants.js')
      done(await huntMutants(file, { ...options, runs, campaigns: campaigns ?? 1 }))
    })
}
