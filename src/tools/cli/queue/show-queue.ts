import { InputError, unknownWord } from '../../../engine/input/index.js'
import { Exit } from '../exit-code.js'
import { print, printJson } from '../output/print.js'
import { formatTable } from '../output/table.js'
import { QueueStore } from './queue-store.js'

/** The options of `seedbed campaigns`. */
export interface CampaignsArguments {
  readonly queue: string
  readonly remove?: string
  readonly json?: boolean
}

/** Prints the campaigns and workers of a queue, after it has removed a campaign if that is requested. */
export async function showQueue({ queue, remove, json }: CampaignsArguments): Promise<Exit> {
  const store = await QueueStore.connect(queue)
  try {
    if (remove !== undefined) await removeCampaign(store, remove)
    const campaigns = await Promise.all(
      (await store.campaigns()).map(async (order) => {
        const { id, scenario, mutant, parameters, strategy, from, seeds, node } = order
        const { done } = await store.progressOf(order)
        return { id, scenario, mutant, parameters, strategy, from, seeds, done, node }
      }),
    )
    const workers = await store.workers()
    if (json) {
      printJson({ campaigns, workers })
      return Exit.passed
    }
    const rows = campaigns.map(({ id, scenario, mutant, seeds, done, node }) => {
      return [id, mutant === undefined ? scenario : `${scenario} with ${mutant}`, seeds, done, node]
    })
    print(
      rows.length === 0
        ? '  no campaigns'
        : formatTable(['campaign', 'scenario', 'seeds', 'done', 'Node'], rows),
    )
    print()
    const present = workers.map(({ name, threads }) => [name, threads])
    print(present.length === 0 ? '  no workers' : formatTable(['worker', 'threads'], present))
    for (const { name, refuses } of workers)
      for (const [id, reason] of Object.entries(refuses)) print(`  ${name} refuses ${id}: ${reason}`)
    return Exit.passed
  } finally {
    await store.close()
  }
}

async function removeCampaign(store: QueueStore, id: string): Promise<void> {
  const orders = await store.campaigns()
  const order = orders.find((one) => one.id === id)
  if (order !== undefined) return store.remove(order)
  if (orders.length === 0) throw new InputError('--remove', 'the queue has no campaigns')
  throw unknownWord(
    '--remove',
    id,
    orders.map((one) => one.id),
    'a campaign of this queue',
  )
}
