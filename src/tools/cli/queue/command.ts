import { Command } from 'commander'
import { MAX_WORKERS } from '../../campaign/threads/engine-settings.js'
import type { Exit } from '../exit-code.js'
import { durationParser, integerParser } from '../options.js'
import { QUEUE_VARIABLE, resolveQueueAddress } from './address.js'
import type { WorkerArguments } from './serve.js'
import type { CampaignsArguments } from './show-queue.js'

const workerHelp = `
Examples:
  seedbed worker --queue redis://localhost:6379
  seedbed worker --queue redis://localhost:6379 --workers 4 --idle 5m

Start it in the folder of the project. It needs the same code and the same version of Node as
\`seedbed run --queue\`, and says why if it rejects a campaign.`

export function createWorkerCommand(done: (exit: Exit) => void): Command {
  return new Command('worker')
    .description('run the seeds of the campaigns in a queue')
    .option('--queue <url>', `the address of a Redis server (default: ${QUEUE_VARIABLE})`)
    .option(
      '--workers <n>',
      'number of threads (default: one per core)',
      integerParser('--workers', 1, MAX_WORKERS),
    )
    .option('--idle <time>', 'end after this time without work, such as 30s or 5m', durationParser('--idle'))
    .addHelpText('after', workerHelp)
    .action(async (options: Partial<WorkerArguments>) => {
      const queue = resolveQueueAddress(options.queue)
      const { serveQueue } = await import('./serve.js')
      done(await serveQueue({ ...options, queue }))
    })
}

const campaignsHelp = `
Examples:
  seedbed campaigns --queue redis://localhost:6379
  seedbed campaigns --queue redis://localhost:6379 --remove 3f2a9c41d07b`

export function createCampaignsCommand(done: (exit: Exit) => void): Command {
  return new Command('campaigns')
    .description('list the campaigns and workers of a queue')
    .option('--queue <url>', `the address of a Redis server (default: ${QUEUE_VARIABLE})`)
    .option('--remove <id>', 'end this campaign, and delete its results')
    .option('--json', 'print one JSON object')
    .addHelpText('after', campaignsHelp)
    .action(async (options: Partial<CampaignsArguments>) => {
      const queue = resolveQueueAddress(options.queue)
      const { showQueue } = await import('./show-queue.js')
      done(await showQueue({ ...options, queue }))
    })
}
