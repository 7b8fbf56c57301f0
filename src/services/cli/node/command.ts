import { Command } from 'commander'
import { entriesByWord } from '../../../../servers/by-word.js'
import { FAILURES } from '../../../tools/files/reference.js'
import {
  createJunitOption,
  createStatsOption,
  createCampaignOption,
  addSettingOptions,
} from '../../../tools/cli/campaign-options.js'
import type { Exit } from '../../../tools/cli/exit-code.js'
import {
  durationParser,
  DEFAULT_NODE_SEEDS,
  keyValueParser,
  integerParser,
} from '../../../tools/cli/options.js'
import type { NodeArguments } from './run-programs.js'

const help = `
Each program runs on its own node. Its host name is the name of its file, or the one that you give. Visitors send GET / to
every HTTP port, or the requests of --ask. First a smoke test runs without faults: the programs must start, and a request
must succeed. Then faults are injected. A program fails if it has an uncaught error, ends again and again after its
restart, does not answer a request, or answers with errors long after the faults.

Examples:
  seedbed node shop.js payments.js --env PAYMENTS=http://payments:3001
  seedbed node shop=services/shop/index.ts --ask http://shop:3000/health
  seedbed node shop.js --with postgres=schema.sql,redis,s3=bucket
  seedbed node shop.js --with ./nats.ts
  seedbed node 'shop.js --port 3000'
  seedbed node ./cmd/shop
  seedbed node shop.js --ask 'POST http://shop:3000/orders {"order":"{id}"}'
  seedbed node shop.js --accept

Each distinct cause of failures is listed once, the worst first. After --accept, only new causes fail.
The scenario is written to <out>/<first program>.scenario.mjs. You can edit it and add your own checks.`

export function nodeCommand(done: (exit: Exit) => void): Command {
  const collect = (text: string, before: readonly string[] = []): string[] => [...before, text]
  const command = new Command('node')
    .description('run ordinary Node or Go programs as the nodes of a simulation')
    .argument(
      '<programs...>',
      'JavaScript or TypeScript files or Go packages, as file or name=file, with arguments in quotes',
    )
    .option(
      '--env <key=value>',
      'set an environment variable for all programs; may be given several times',
      keyValueParser('--env'),
    )
    .option(
      '--ask <request>',
      'a request of the visitors: [METHOD] URL [JSON]; may be given several times',
      collect,
    )
    .option('--header <header>', 'a header of all requests: NAME: VALUE; may be given several times', collect)
    .option(
      '--expect <statuses>',
      'statuses from 400 to 499 that count as success, separated by commas',
      collect,
    )
    .option(
      '--optional <names>',
      'programs that need not do any work and hosts that need not exist, separated by commas',
      collect,
    )
    .option('--may-exit', 'let programs end themselves with a non-zero status, and restart them')
    .option('--untested <entry>', 'an intended gap, as code:subject; may be given several times', collect)
    .option(
      '--with <servers>',
      `servers beside the programs, separated by commas: ${Object.keys(entriesByWord).join(', ')}, or a file or package that exports a server`,
      collect,
    )
    .option(
      '--duration <time>',
      'the time during which faults strike, such as 30s or 2m (default: 10s after the start)',
      durationParser('--duration'),
    )
    .option('--seeds <n>', 'number of seeds', integerParser('--seeds', 1, 1e9), DEFAULT_NODE_SEEDS)
    .option('--from <n>', 'the first seed', integerParser('--from', 0, 1e9), 0)
    .addOption(createCampaignOption('workers'))
    .option('--out <dir>', 'the folder for the scenario and failure files', FAILURES)
    .option('--report <file>', 'write a report as one HTML file')
    .addOption(createJunitOption())
    .addOption(createStatsOption())
    .addOption(
      createCampaignOption(
        'accepted',
        'the file with accepted causes (default: <first program>.accepted-causes.txt in this folder)',
      ),
    )
    .option('--accept', 'add the causes of this campaign to that file')
  return addSettingOptions(command)
    .option('--json', 'print one JSON object')
    .addHelpText('after', help)
    .action(async (programs: string[], options: NodeArguments) => {
      const { runPrograms } = await import('./run-programs.js')
      done(await runPrograms(programs, options))
    })
}
