import type { Job, Worker } from 'bullmq'
import type { AnnotatedRunSummary } from '../../campaign/runs.js'
import { keyOf } from '../../load/file-states.js'
import { printNote } from '../output/print.js'
import { toStorableSummary } from '../run/journal.js'
import { formatCliError } from '../sentence.js'
import { startThreads, type ThreadPool } from '../threads/pool.js'
import { readOverdueMs, withSeedWatchdog } from '../threads/watch.js'
import { compressResult, mapPlan, type QueueJob } from './jobs.js'
import { type QueuedCampaign, resolveSubject } from './order.js'
import type { QueueStore } from './queue-store.js'
import { revealRecord } from '../../../runs/secrets/references.js'
import { decodeRequests } from '../../../runs/search/stored-requests.js'

/** A job fails when this many workers have died with it, because it is then the likely cause. */
const MAX_WORKER_CRASHES = 5

/** Processes the jobs of one campaign. It has its own threads, so that they never hold another campaign's code. */
export class CampaignWorker {
  /** The number of seeds that it has run. */
  runs = 0
  private readonly worker: Worker<QueueJob, string>
  /** The jobs in progress, with the tokens of their locks. */
  private readonly taken = new Map<Job<QueueJob, string>, string | undefined>()
  private ended = false

  static async begin(store: QueueStore, order: QueuedCampaign, threads: number): Promise<CampaignWorker> {
    return new CampaignWorker(store, order, startThreads(threads))
  }

  private constructor(
    private readonly store: QueueStore,
    readonly order: QueuedCampaign,
    private readonly threads: ThreadPool,
  ) {
    this.worker = new store.bullmq.Worker<QueueJob, string>(order.id, (job, token) => this.take(job, token), {
      ...store.options,
      concurrency: threads.size,
      // This thread runs no seeds, so it renews its locks also during a long run.
      lockDuration: readOverdueMs(),
      stalledInterval: Math.ceil(readOverdueMs() / 3),
      maxStalledCount: MAX_WORKER_CRASHES - 1,
    })
    // Errors can be ignored: after a lost connection or lock, BullMQ runs the job again.
    this.worker.on('error', () => undefined)
    this.worker.on('failed', (job, error) =>
      printNote(`the job ${job?.id} has failed: ${formatCliError(error)}`),
    )
  }

  /** Stops at once, and returns the unfinished jobs to the queue. */
  async end(): Promise<void> {
    this.ended = true
    await this.worker.pause(true)
    await Promise.allSettled([...this.taken].map(([job, token]) => job.moveToWait(token)))
    await Promise.all([this.worker.close(true), this.threads.destroy()])
  }

  private async take(job: Job<QueueJob, string>, token: string | undefined): Promise<string> {
    this.taken.set(job, token)
    try {
      return compressResult(await this.resultOf(mapPlan(revealRecord(job.data), decodeRequests)))
    } catch (error) {
      // This error tells BullMQ that the job is waiting again and has not failed.
      throw this.ended ? new this.store.bullmq.WaitingError() : error
    } finally {
      this.taken.delete(job)
    }
  }

  private async resultOf(work: QueueJob): Promise<object | null> {
    const subject = resolveSubject(this.order)
    if ('failure' in work) return this.threads.ask('shrink', { ...subject, ...work })
    const seeds = Array.from({ length: work.seeds }, (_, i) => work.from + i)
    const summaries: AnnotatedRunSummary[] = []
    // The files of the first seed are part of the campaign's id. Only other files need a check.
    const known = new Set(this.order.samples[0].files.map(keyOf))
    const keep = ({ files = [], ...summary }: AnnotatedRunSummary): void => {
      const others = files.filter((file) => !known.has(keyOf(file)))
      summaries.push({ ...toStorableSummary(summary), ...(others.length > 0 && { files: others }) })
    }
    const runSeeds = withSeedWatchdog(
      subject,
      (task, onNews) => this.threads.ask('seedsWithFiles', { ...subject, ...task }, { onNews }),
      false,
    )
    await runSeeds({ seeds }, keep, { aborted: false })
    this.runs += seeds.length
    return summaries
  }
}
