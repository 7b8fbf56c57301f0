/** Runs the seeds of a test in its own thread and in workers. Only passing runs come from workers, so a failure does not depend on them. */
import { performance } from 'node:perf_hooks'
import { appendWarningCode } from '../../../engine/input/index.js'
import { declareVariable } from '../../../runs/secrets/variables.js'
import { getClusterMetadata } from '../../../engine/kernel/member-state.js'
import { mayFollowOtherTests } from '../current-test.js'
import type { Executor, RunSeeds } from '../executor.js'
import type { ApiCampaignJob } from '../options.js'
import { SlotPool } from '../threads/slots.js'
import type { FromWorker } from './channel.js'
import { describeRunner } from './describe-runner.js'
import { buildLaunchCommand, type LaunchCommand } from './launch.js'
import { WorkerProcess } from './worker-process.js'
import type { CampaignCall } from './call.js'

/** A test that ends sooner starts no workers, ms. */
const START_DELAY_MS = 500

/** The number of passing seeds that each worker must repeat with the same digest. */
const COMPARED_SEEDS = 2

export class WorkerExecutor implements Executor {
  private readonly runners: SlotPool<RunSeeds>
  private readonly workers: WorkerProcess[] = []
  private readonly digests = new Map<number, string>()
  private startAt = performance.now() + START_DELAY_MS
  private isClosed = false

  /** @param job - its executor runs in this thread */
  constructor(
    private readonly job: ApiCampaignJob,
    private readonly call: CampaignCall,
    readonly size: number,
  ) {
    this.runners = new SlotPool([this.runHere])
    job.source.closers.push(() => {
      this.isClosed = true
      return Promise.all(this.workers.map((worker) => worker.close()))
    })
  }

  readonly runSeeds: RunSeeds = (...given) => this.runners.use((runner) => runner(...given))

  readonly shrinkFailure: Executor['shrinkFailure'] = (...given) => this.job.executor.shrinkFailure(...given)

  private readonly runHere: RunSeeds = (task, onRun, signal) =>
    this.job.executor.runSeeds(
      task,
      (run) => {
        onRun(run)
        if (run.verdict === 'pass' && this.digests.size < COMPARED_SEEDS)
          this.digests.set(run.seed, run.digest)
        if (!signal.aborted && this.digests.size === COMPARED_SEEDS) this.startWorkers()
      },
      signal,
    )

  private startWorkers(): void {
    if (performance.now() < this.startAt || this.isClosed) return
    this.startAt = Infinity
    for (let i = 1; i < this.size; i++)
      this.addWorker().catch(({ message }: Error) => {
        const text = `runs without workers, because ${message}. \`workers: 1\` hides this warning`
        if (!this.isClosed) this.job.source.warnings.add(appendWarningCode('single-thread', text))
      })
  }

  /** @throws Error with the reason why the worker cannot be used */
  private async addWorker(): Promise<void> {
    const worker = new WorkerProcess(this.buildCommand(), this.call.id)
    this.workers.push(worker)
    const obstacle = await this.findObstacle(worker)
    if (obstacle === undefined) return this.runners.add((...given) => this.runIn(worker, ...given))
    void worker.close()
    throw new Error(obstacle)
  }

  private buildCommand(): LaunchCommand {
    const { test, index } = this.call
    const runner = test.file === undefined ? undefined : describeRunner(test, test.file, '')
    if (runner === undefined) throw new Error('seedbed cannot start its test runner')
    // Without a title, a worker would repeat the other tests, or the other campaigns of a script.
    if (test.title === undefined && (runner.name !== 'node' || index > 0))
      throw new Error('it is neither a test that can run alone nor the first campaign of a script')
    if (mayFollowOtherTests(test) && this.job.source.outer?.ofUser().hasHiddenState)
      throw new Error(
        'an earlier test may have changed a mock or a private field that the scenario reaches, which a worker would not see. Give this test its own file',
      )
    const launch = buildLaunchCommand(runner, test.file!, test.title)
    return runner.name === 'node' ? { ...launch, args: [...launch.args, ...process.argv.slice(2)] } : launch
  }

  /** A worker skips earlier tests, which may have changed variables. It also lacks some options of the runner, and may load edited files. */
  private async findObstacle(worker: WorkerProcess): Promise<string | undefined> {
    const snapshot = await worker.ready
    if (snapshot === undefined) return 'its runner does not reach this call if it runs the test alone'
    const difference = this.job.source.compareWithWorker(snapshot)
    if (difference !== undefined) return `${difference} than in a worker, which runs the test alone`
    const left = new Map(this.digests)
    const onRun = (message: FromWorker): void => {
      const { seed, digest } = this.accept(message)
      if (left.get(seed) === digest) left.delete(seed)
    }
    await worker.run({ seeds: [...left.keys()] }, onRun, { aborted: false })
    return left.size === 0 ? undefined : 'a seed gives another run in a worker, which runs the test alone'
  }

  /** Takes over what a worker has learnt in a run, and returns the run. */
  private accept({ run, imports = [], variables = [] }: FromWorker): NonNullable<FromWorker['run']> {
    const { scenario, parameters } = this.job.code
    for (const imported of imports)
      getClusterMetadata(scenario.options(parameters).servers.process)?.addWorkerImport(imported)
    variables.forEach(declareVariable)
    return run!
  }

  private async runIn(worker: WorkerProcess, ...[task, onRun, signal]: Parameters<RunSeeds>): Promise<void> {
    const left = [...task.seeds]
    const onMessage = (message: FromWorker): void => {
      left.shift()
      onRun(this.accept(message))
    }
    while (left.length > 0 && !signal.aborted) {
      await worker.run({ seeds: left }, onMessage, signal)
      const seeds = left.splice(0, worker.isConnected ? 1 : Infinity)
      if (seeds.length > 0) await this.runHere({ ...task, seeds }, onRun, signal)
    }
  }
}
