import type { Outliving, runAlone } from 'seedbed/search'
import type { OuterStateSnapshot } from '../../runs/search/reflection/outer-state.js'
import type { Subject } from '../load/subject.js'
import type { IsolatedRun, IsolatedRunTask } from './runs.js'
import { type WorkerCallOptions, TaskThread } from './threads/thread.js'

/** The path of the compiled entry point of campaign worker threads. Its source is `threads/worker.ts`. */
export const CAMPAIGN_WORKER_FILE = 'cli/campaign-worker.js'

/** Calls a task from `threads/tasks.ts` in a thread that has loaded the scenario. */
export type CallWorker = <Result, News = never>(
  name: string,
  task: object,
  options?: WorkerCallOptions<News>,
) => Promise<Result>

/** Provides fresh instances of a scenario, which no earlier run has affected. */
export interface ScenarioSource {
  /** A snapshot of the scenario's module and closure variables from the campaign's start. Present if isolated reruns happen in this thread. */
  readonly outer?: OuterStateSnapshot | undefined
  /** Performs a run that starts from the snapshot in `outer`. */
  readonly runAlone?: typeof runAlone
  /** Starts a worker thread that runs seeds. Absent if threads would load other code. */
  startWorker?(): Promise<CallWorker>
  /** Starts the thread for `runFirst` ahead of time. */
  prepareFirst(): void
  /**
   * Runs each task in isolation from earlier runs. Only a failure that occurs in isolation is certain to replay.
   *
   * @returns undefined for a task that cannot be run in this way
   */
  runFirst(tasks: readonly IsolatedRunTask[]): Promise<readonly (IsolatedRun | undefined)[]>
  /** Returns the module and closure variables that earlier runs have mutated, which may keep `runFirst` from isolating a run. */
  outliving(): readonly Outliving[]
  /** Terminates all threads that this object has started. */
  close(): Promise<void>
}

/** A scenario that new threads load by its module path or built-in name. */
export class ModuleSource implements ScenarioSource {
  private readonly threads: TaskThread[] = []
  /** A thread that has not run the scenario yet. */
  private unused: TaskThread | undefined

  constructor(public subject: Subject) {}

  async startWorker(): Promise<CallWorker> {
    const thread = this.take()
    await thread.ask('load', this.subject)
    return (name, task, options) => thread.ask(name, { ...this.subject, ...task }, options)
  }

  prepareFirst(): void {
    // Ignore a load error here: `runFirst` will report it.
    this.inspect('load').catch(() => undefined)
  }

  /** Calls a task that does not run the scenario, so that its thread stays fresh for the next task. */
  inspect<Result>(name: string, task: object = {}): Promise<Result> {
    this.unused = this.take()
    return this.unused.ask(name, { ...this.subject, ...task })
  }

  async runFirst(tasks: readonly IsolatedRunTask[]): Promise<IsolatedRun[]> {
    // Generate missing plans in separate threads first. A strategy may run other seeds to build a plan, which would spoil the isolation.
    const unplanned = await this.inNewThreads(tasks.filter(({ plan }) => plan === undefined))
    const plans = new Map(unplanned.map(({ summary, plan }) => [summary.seed, plan]))
    return this.inNewThreads(tasks.map((task) => ({ ...task, plan: task.plan ?? plans.get(task.seed)! })))
  }

  outliving(): readonly Outliving[] {
    return []
  }

  async close(): Promise<void> {
    this.unused = undefined
    await Promise.all(this.threads.splice(0).map((thread) => thread.end()))
  }

  /** Runs tasks in a new thread, and starts another thread whenever a run leaves irreversible side effects. */
  private async inNewThreads(tasks: readonly IsolatedRunTask[]): Promise<IsolatedRun[]> {
    const runs: IsolatedRun[] = []
    while (runs.length < tasks.length)
      runs.push(...(await this.inNewThread<IsolatedRun[]>('first', { tasks: tasks.slice(runs.length) })))
    return runs
  }

  private inNewThread<Result>(name: string, task: object): Promise<Result> {
    const thread = this.take()
    return thread.ask<Result>(name, { ...this.subject, ...task }).finally(() => thread.end())
  }

  private take(): TaskThread {
    const thread = this.unused ?? new TaskThread(CAMPAIGN_WORKER_FILE)
    if (thread !== this.unused) this.threads.push(thread)
    this.unused = undefined
    return thread
  }
}
