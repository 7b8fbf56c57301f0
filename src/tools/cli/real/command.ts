import { Command } from 'commander'
import type { Exit } from '../exit-code.js'
import { keyValueParser, integerParser } from '../options.js'
import type { RealCommandArguments } from './run-workload.js'

const HELP_FOOTER = `
The faults and checks of the scenario do not apply. A server that is killed starts again.

Examples:
  seedbed real raft-kv --set servers=3 --kills 5
  seedbed check history.jsonl --model kv
  seedbed real raft.ts --lab raft-store

Exit codes:
  0  the workload has run, and its history is written
  1  a process has thrown an error
  2  wrong usage or input
  3  no operation has succeeded`

export function createRealCommand(done: (exit: Exit) => void): Command {
  return new Command('real')
    .description('run a scenario as real processes (experimental)')
    .argument('<scenario>', 'the name or the file of a scenario, or with --lab a solution')
    .option('--set <key=value>', 'set a parameter; may be given several times', keyValueParser('--set'))
    .option('--mutant <name>', 'run the servers with a known bug')
    .option('--lab <lab>', 'the file is a solution of this lab')
    .option('--only <property>', 'with --lab: the property whose workload runs')
    .option(
      '--seed <n>',
      'the seed that selects the requests and the servers to kill',
      integerParser('--seed', 0, Number.MAX_SAFE_INTEGER),
      0,
    )
    .option('--kills <n>', 'number of times to kill a server', integerParser('--kills', 0, 10_000), 0)
    .option('--history <file>', 'the file for the history', 'history.jsonl')
    .addHelpText('after', HELP_FOOTER)
    .action(async (scenario: string, options: RealCommandArguments) => {
      const { runWorkload } = await import('./run-workload.js')
      done(await runWorkload(scenario, options))
    })
}
