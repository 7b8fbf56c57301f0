import { Command } from 'commander'
import { MAX_WORKERS } from '../../../tools/campaign/threads/engine-settings.js'
import { FAILURES } from '../../../tools/files/reference.js'
import type { Exit } from '../../../tools/cli/exit-code.js'
import { keyValueParser, integerParser } from '../../../tools/cli/options.js'
import type { RacesArguments } from './search-races.js'

const help = `
Sends the requests of an OpenAPI document, a Postman collection, a .http file or a .har file to the programs of a scenario:
at the same time, and with lost connections. It reports results that no serial order of the same requests has.
No check is needed.

Examples:
  seedbed races                                   uses the scenario that \`seedbed init\` has written
  seedbed races shop.scenario.mjs --requests docs/openapi.yaml --report races.html
  seedbed races --requests flow.har               uses a recording of a browser
  seedbed races --only /orders --header 'X-Api-Key: test'
  seedbed races --accept                          later searches fail only for new findings
  seedbed races --junit races.xml --shard 1/2     the first of two jobs in CI

Exit codes:
  0  no new finding
  1  a finding that is not accepted
  2  wrong usage or input
  3  undecided: too little was tested, such as fewer than half of the writing routes`

export function racesCommand(done: (exit: Exit) => void): Command {
  const collect = (text: string, before: readonly string[] = []): string[] => [...before, text]
  return new Command('races')
    .description('find races in a service, without a check')
    .argument(
      '[scenario]',
      'the file of a scenario with programs (default: the only *.scenario.* file in this folder)',
    )
    .option(
      '--requests <file|url>',
      'a document with requests; may be given several times (default: they are searched)',
      collect,
    )
    .option('--url <url>', 'the address to which its paths are added, such as http://api:3000/v1')
    .option(
      '--header <header>',
      "a header for all requests, as 'Name: value'; may be given several times",
      collect,
    )
    .option(
      '--value <name=value>',
      'the value of the fields and parameters with this name; may be given several times',
      keyValueParser('--value'),
    )
    .option(
      '--set <key=value>',
      'a parameter of the scenario; may be given several times',
      keyValueParser('--set'),
    )
    .option(
      '--only <text>',
      'race only the routes that contain this text; may be given several times',
      collect,
    )
    .option(
      '--pairs <n>',
      'the largest number of other requests that race with each request (default: 3)',
      integerParser('--pairs', 0, 1_000),
    )
    .option('--no-interrupt', 'do not reset connections')
    .option('--all', 'also confirm and show minor findings, and fail for them')
    .option(
      '--seed <n>',
      'the seed of the simulation (default: 0)',
      integerParser('--seed', 0, Number.MAX_SAFE_INTEGER),
    )
    .option(
      '--workers <n>',
      'number of threads (default: up to 4 for a large service)',
      integerParser('--workers', 1, MAX_WORKERS),
    )
    .option('--shard <i/n>', 'race only one of n parts of the routes, such as 2/4')
    .option(
      '--accepted <file>',
      'the file with accepted findings (default: <name>.accepted-races.txt beside the scenario)',
    )
    .option(
      '--accept',
      'add the findings to that file, and the routes that were not raced if they are too many',
    )
    .option('--out <folder>', 'the folder for failure files and scripts', FAILURES)
    .option('--report <file>', 'write a report as one HTML file')
    .option('--junit <file>', 'write the result as JUnit XML')
    .option('--json', 'print one JSON object')
    .addHelpText('after', help)
    .action(async (scenario: string | undefined, options: RacesArguments) => {
      const { searchRaces } = await import('./search-races.js')
      done(await searchRaces(scenario, options))
    })
}
