import { setTimeout as sleep } from 'node:timers/promises'
import type { Exit } from '../exit-code.js'
import { printNote } from '../output/print.js'
import { Progress } from '../output/progress.js'
import { formatThousands } from '../output/table.js'
import { runManySeeds, type SeedOptions } from '../run/many.js'
import type { RunJob } from '../run/prepare.js'
import { Interrupt } from '../supervised/supervision.js'
import { QueueStore } from './queue-store.js'
import { type QueuedCampaign, createQueuedCampaign } from './order.js'
import { ProgressEstimator } from './pace.js'
import { RemoteExecutor } from './remote-executor.js'

const PROGRESS_POLL_MS = 1_000
/** The interval between progress lines if stderr is not a terminal, in ms. */
const LOG_INTERVAL_MS = 10_000

/** Puts a campaign into a queue, or finds it there, and waits for its results. It is removed when they have been printed. */
export async function runOnQueue(
  job: RunJob,
  url: string,
  asked: SeedOptions & { readonly seeds: number },
): Promise<Exit> {
  const store = await QueueStore.connect(url)
  const interrupt = new Interrupt()
  const end = new AbortController()
  try {
    const order = await createQueuedCampaign(job.subject, asked.from, asked.seeds)
    const executor = new RemoteExecutor(store, order)
    const state = (await executor.submit()) ? 'has started' : 'is in the queue already'
    printNote(`campaign ${order.id} ${state}. It goes on after Ctrl-C, and the same command shows it again`)
    // Errors of Redis also reach the campaign, which reports them.
    showProgress(store, order, end.signal).catch(() => undefined)
    const exit = await runManySeeds(job, { ...asked, executor, onAllDone: () => end.abort() })
    if (!interrupt.aborted) await store.remove(order)
    return exit
  } finally {
    end.abort()
    interrupt.release()
    await store.close()
  }
}

/** Shows progress, rate and remaining time, and the reasons of workers that reject the campaign. */
async function showProgress(store: QueueStore, order: QueuedCampaign, signal: AbortSignal): Promise<void> {
  const progress = new Progress()
  signal.addEventListener('abort', () => progress.clear())
  const pace = new ProgressEstimator()
  const reported = new Set<string>()
  let lastLine = performance.now()
  for (;;) {
    await sleep(PROGRESS_POLL_MS, undefined, { signal })
    const [{ done }, workers] = await Promise.all([store.progressOf(order), store.workers()])
    if (signal.aborted) return
    for (const { name, refuses } of workers) {
      const note = `worker ${name} rejects the campaign: ${refuses[order.id]}`
      if (order.id in refuses && !reported.has(note)) printNote(note)
      reported.add(note)
    }
    const willing = workers.filter(({ refuses }) => !(order.id in refuses)).length
    const now = performance.now()
    const line = [
      `${formatThousands(done)}/${formatThousands(order.seeds)} runs`,
      ...(done === order.seeds ? ['examining failures'] : pace.describe(done, order.seeds, now)),
      willing === 0
        ? 'waiting for `seedbed worker`'
        : `${formatThousands(willing)} ${willing === 1 ? 'worker' : 'workers'}`,
    ].join(' · ')
    progress.show(() => line)
    if (process.stderr.isTTY || now - lastLine < LOG_INTERVAL_MS) continue
    lastLine = now
    process.stderr.write(`${line}\n`)
  }
}
