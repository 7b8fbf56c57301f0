import { Command, Option } from 'commander'
import type { Exit } from '../exit-code.js'
import { keyValueParser, integerParser } from '../options.js'
import type { ExploreArguments } from './explore-model.js'

const HELP_FOOTER = `
Examples:
  seedbed explore two-phase-spec --set n=3
  seedbed explore paxos-spec --variant duplicate-ballots
  seedbed explore two-phase-spec --set n=9 --symmetry
  seedbed explore paxos-spec --set ballots=3 --states 1000000
  seedbed explore ./my-model.ts --json

Exit codes:
  0  every reachable state was explored and satisfies the properties
  1  a property is violated
  2  wrong usage or input
  3  undecided: a limit was reached before all states were explored, or the model has a gap

\`seedbed list\` names the models and their variants.`

export function createExploreCommand(done: (exit: Exit) => void): Command {
  return new Command('explore')
    .description('explore every state of a model')
    .argument('<model>', 'the name of a model, or the path of a .ts or .js file that exports one')
    .option(
      '--set <key=value>',
      'set a parameter of the model; may be given several times',
      keyValueParser('--set'),
    )
    .option('--variant <name>', 'explore the model with a known bug')
    .addOption(
      new Option('--order <order>', 'breadth-first or depth-first')
        .choices(['breadth', 'depth'])
        .default('breadth'),
    )
    .option('--depth <n>', 'maximum depth', integerParser('--depth', 1, 1e9))
    .option('--states <n>', 'maximum number of distinct states', integerParser('--states', 1, 1e9))
    .option(
      '--memory <mb>',
      'memory for stored states, in MB (default: 256)',
      integerParser('--memory', 1, 1e6),
    )
    .option('--symmetry', 'treat states as equal if they differ only in the names of interchangeable parts')
    .option('--reduction', 'skip equivalent orders of independent actions')
    .option('--every', 'continue after a violation, and find one for each property')
    .option('--json', 'print one JSON object')
    .addHelpText('after', HELP_FOOTER)
    .action(async (model: string, options: ExploreArguments) => {
      const { exploreModel } = await import('./explore-model.js')
      done(await exploreModel(model, options))
    })
}
