import { Command } from 'commander'
import type { Exit } from '../../../tools/cli/exit-code.js'
import type { InitArguments } from './init.js'

const help = `
Reads package.json, the compose file, Dockerfiles and .env.example in the current folder, and writes a scenario with the
programs, their servers, variables, migrations and seed scripts. It saves the requests that succeed as a flow, and shows
the first cause if no write reaches the database. The project's code runs only in the simulation. No edit is overwritten.

Examples:
  seedbed init
  seedbed init shop.scenario.mjs    after an edit: tries again, and adds new requests to the flow
  seedbed init --compose docker/compose.dev.yaml --env-file .env.sample
  seedbed init api=src/server.ts worker=src/worker.ts`

export function initCommand(done: (exit: Exit) => void): Command {
  const collect = (file: string, before: readonly string[] = []): string[] => [...before, file]
  return new Command('init')
    .description('write a scenario for the service in this folder, and run it once without faults')
    .argument(
      '[programs...]',
      'files to run in place of those that are found, as file or name=file; or a scenario',
    )
    .option('--compose <file>', 'the compose file; may be given several times', collect)
    .option('--env-file <file>', 'the file with the variables')
    .option('--with <servers>', 'servers that the scenario gets in any case, as for seedbed node', collect)
    .option('--out <file>', 'the file for the scenario (default: <name of the package>.scenario.mjs)')
    .option('--no-run', 'only write the scenario; its requests are then guesses')
    .option('--json', 'print one JSON object')
    .addHelpText('after', help)
    .action(async (programs: string[], options: InitArguments) => {
      const { init } = await import('./init.js')
      done(await init(programs, options))
    })
}
