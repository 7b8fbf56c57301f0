import { Command } from 'commander'
import type { Exit } from '../exit-code.js'
import { keyValueParser, integerParser } from '../options.js'
import type { ComparedParameter, CompareArguments } from './compare-sides.js'

const HELP_FOOTER = `
Examples:
  seedbed compare replicated-kv              several ways to replicate a store
  seedbed compare cap                        one store in two modes during a partition
  seedbed compare raft-kv --by servers=3,5,7
  seedbed compare ./orders.ts --by retries=0,3 --seeds 200 --report retries.html

Each value runs with the same seeds. An operation counts as answered if it succeeds within --within ms of its planned start.
Messages and response times come from the first seed without faults, before the recovery phase.`

export function createCompareCommand(done: (exit: Exit) => void): Command {
  return new Command('compare')
    .description('run a scenario with several values of a parameter and compare the results for clients')
    .argument('<scenario>', 'the name of a scenario, or the path of a .ts or .js file that exports one')
    .option(
      '--by <name=values>',
      'the parameter and its values, separated by commas (default: the choices of the scenario)',
      parseByOption,
    )
    .option('--seeds <n>', 'number of seeds for each value', integerParser('--seeds', 1, 1e6), 50)
    .option('--from <n>', 'the first seed', integerParser('--from', 0, Number.MAX_SAFE_INTEGER - 1e6), 0)
    .option('--within <ms>', 'response timeout', integerParser('--within', 1, 1e9), 500)
    .option('--set <key=value>', 'set another parameter; may be given several times', keyValueParser('--set'))
    .option('--strategy <name>', 'strategy that generates faults and message order', 'swarm')
    .option('--report <file>', 'write the table and a picture of one seed as one HTML file')
    .option('--json', 'print one JSON object')
    .addHelpText('after', HELP_FOOTER)
    .action(async (scenario: string, options: CompareArguments) => {
      const { runComparison } = await import('./compare-sides.js')
      done(await runComparison(scenario, options))
    })
}

/** Parses `store` or `store=raft,chain`. */
function parseByOption(text: string): ComparedParameter {
  const at = text.indexOf('=')
  return at < 0 ? { name: text } : { name: text.slice(0, at), values: text.slice(at + 1).split(',') }
}
