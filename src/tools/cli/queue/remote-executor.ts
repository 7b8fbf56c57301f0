import { setTimeout as sleep } from 'node:timers/promises'
import type { RunSummary, Signal } from 'seedbed/search'
import { InputError } from '../../../engine/input/index.js'
import type { Executor, ShrinkTask } from '../../campaign/executor.js'
import type { AnnotatedRunSummary, SeedsTask } from '../../campaign/runs.js'
import type { LimitedShrinkResult, ShrinkCallbacks } from '../../campaign/shrink-within.js'
import { printNote } from '../output/print.js'
import { WorkerFileAudit } from './audit.js'
import { listBatchesFrom, findBatch, getJobId, decompressResult, mapPlan, type QueueJob } from './jobs.js'
import type { QueuedCampaign } from './order.js'
import type { QueueStore } from './queue-store.js'
import { concealRecord } from '../../../runs/secrets/references.js'
import { encodeRequests } from '../../../runs/search/stored-requests.js'

const POLL_MS = 200
/** The number of jobs that are added with one request. */
const JOBS_PER_REQUEST = 1_000
/** The time that workers need to notice a new reference run. */
const PROPAGATION_DELAY_MS = 2_000
/** How often the results of one job may be rejected. */
const MAX_REJECTIONS = 5

/**
 * Lets the workers of a queue run the seeds of a campaign and shrink its failures. All seeds are in the queue from the start, so the workers go on
 * without this process. It reads the results in the order of the seeds, and each of them once.
 */
export class RemoteExecutor implements Executor {
  readonly size = 1
  readonly remote = true
  /** The results of the batch that was read last, by seed. */
  private results = new Map<number, RunSummary>()
  private readonly audit: WorkerFileAudit

  constructor(
    private readonly store: QueueStore,
    private order: QueuedCampaign,
  ) {
    this.audit = new WorkerFileAudit(order)
  }

  /** Adds the jobs that the queue does not have yet. Returns whether the campaign is new. */
  async submit(works: readonly QueueJob[] = listBatchesFrom(this.order, this.order.from)): Promise<boolean> {
    const isNew = await this.store.announce(this.order)
    // The files of later seeds may have changed since the campaign was listed.
    if (!isNew) await this.store.revise(this.order)
    const jobs = works.map((data) => {
      const shrinks = 'failure' in data
      // A failure is shrunk before further seeds run. A second attempt helps if only one worker has a problem.
      return {
        name: shrinks ? 'shrink' : 'seeds',
        data: concealRecord(mapPlan(data, encodeRequests)),
        opts: { jobId: getJobId(data), lifo: shrinks, attempts: 2 },
      }
    })
    for (let i = 0; i < jobs.length; i += JOBS_PER_REQUEST)
      await this.store.queueOf(this.order).addBulk(jobs.slice(i, i + JOBS_PER_REQUEST))
    return isNew
  }

  async runSeeds({ seeds }: SeedsTask, onRun: (summary: RunSummary) => void, signal: Signal): Promise<void> {
    for (const seed of seeds) {
      if (!this.results.has(seed)) {
        const summaries = await this.auditedRuns(seed, signal)
        if (summaries === undefined) return
        this.results = new Map(summaries.map(({ files: _, ...summary }) => [summary.seed, summary]))
      }
      onRun(this.results.get(seed)!)
    }
  }

  async shrinkFailure(
    { failure, limits = {} }: ShrinkTask,
    { interrupt }: ShrinkCallbacks,
  ): Promise<LimitedShrinkResult | null> {
    const work = { failure, limits }
    return (await this.resultOf<LimitedShrinkResult | null>(work, () => [work], interrupt)) ?? null
  }

  /**
   * Waits for the runs of the batch that contains a seed. If a worker has used other files than this machine has, the batch runs again.
   *
   * @throws InputError when this happens again and again
   */
  private async auditedRuns(seed: number, signal: Signal): Promise<AnnotatedRunSummary[] | undefined> {
    const rest = (): QueueJob[] => listBatchesFrom(this.order, seed)
    for (let rejections = 1; ; rejections++) {
      const runs = await this.resultOf<AnnotatedRunSummary[]>(findBatch(this.order, seed), rest, signal)
      const found = runs && (await this.audit.examine(runs))
      if (found === undefined) return runs
      const { sample, reason } = found
      if (rejections === MAX_REJECTIONS) throw new InputError('--queue', `${reason}, ${rejections} times`)
      printNote(`${reason}; these results are discarded, and their seeds run again`)
      this.order = { ...this.order, samples: [...this.order.samples, sample] }
      await this.store.revise(this.order)
      await sleep(PROPAGATION_DELAY_MS)
      await this.repeatRejected(rest())
    }
  }

  /** Adds the jobs again whose results come from files that are known to differ. */
  private async repeatRejected(works: readonly QueueJob[]): Promise<void> {
    const rejected: QueueJob[] = []
    for (const work of works) {
      const job = await this.store.queueOf(this.order).getJob(getJobId(work))
      if (typeof job?.returnvalue !== 'string' || !this.audit.rejects(decompressResult(job.returnvalue)))
        continue
      await job.remove()
      rejected.push(work)
    }
    await this.submit(rejected)
  }

  /**
   * Waits for the result of a job. Returns undefined if the signal is aborted before.
   *
   * @param missing - returns the jobs to add if the queue does not have this one, such as after a restart of Redis
   * @throws InputError when workers cannot do the job
   */
  private async resultOf<T>(
    work: QueueJob,
    missing: () => QueueJob[],
    signal?: Signal,
  ): Promise<T | undefined> {
    const queue = this.store.queueOf(this.order)
    while (signal?.aborted !== true) {
      const job = await queue.getJob(getJobId(work))
      if (job === undefined) await this.submit(missing())
      else if (typeof job.returnvalue === 'string') return decompressResult<T>(job.returnvalue)
      else if (job.failedReason !== undefined && (await job.isFailed())) {
        // Remove the failed job, so that rerunning the command retries it.
        await job.remove()
        throw new InputError('--queue', `the workers could not finish the job ${job.id}: ${job.failedReason}`)
      }
      await sleep(POLL_MS)
    }
    return undefined
  }
}
