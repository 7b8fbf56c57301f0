import type { Outliving, runAlone, Sharing } from 'seedbed/search'
import type { OuterState } from '../../runs/search/verify/outer-state.js'
import type { Subject } from '../load/subject.js'
import type { FirstRun, FirstTask } from './runs.js'
import { type AskOptions, Thread } from './threads/thread.js'

/** The built file of `threads/worker.ts`. */
export const WORKER = 'cli/campaign-worker.js'

/** Does a task of `threads/tasks.ts` in a thread that has loaded the scenario. */
export type Ask = <Result, News = never>(
  name: string,
  task: object,
  options?: AskOptions<News>,
) => Promise<Result>

/** Provides instances of a scenario that no run has used. */
export interface Source {
  /** The state of this thread at the start of the campaign, if first runs are made here. */
  readonly outer?: OuterState | undefined
  /** Makes a run that begins with that state. */
  readonly runAlone?: typeof runAlone
  /** Starts a thread that runs seeds. Returns undefined if no other thread can. */
  startWorker(): Promise<Ask | undefined>
  /** Announces a call of `runFirst`, so that its thread can start meanwhile. */
  prepareFirst(): void
  /**
   * Runs each task as if it were the first. Only a failure that occurs then is certain to occur in a replay.
   *
   * @returns undefined for a task that cannot be run in this way
   */
  runFirst(tasks: readonly FirstTask[]): Promise<readonly (FirstRun | undefined)[]>
  /** Returns the changed variables that keep `runFirst` from running a task. */
  outliving(): readonly Outliving[]
  /** Looks for servers that depend on shared variables. */
  findSharing(seeds: readonly number[]): Promise<Sharing | undefined>
  /** Ends all its threads. */
  close(): Promise<void>
}

/** A scenario that new threads load by its reference. */
export class ModuleSource implements Source {
  private readonly threads: Thread[] = []
  /** A thread that has made no run. */
  private unused: Thread | undefined

  constructor(public subject: Subject) {}

  async startWorker(): Promise<Ask> {
    const thread = this.take()
    await thread.ask('load', this.subject)
    return (name, task, options) => thread.ask(name, { ...this.subject, ...task }, options)
  }

  prepareFirst(): void {
    // `runFirst` gets the same error.
    this.inspect('load').catch(() => undefined)
  }

  /** Does a task that makes no run, so that its thread can do the next task too. */
  inspect<Result>(name: string, task: object = {}): Promise<Result> {
    this.unused = this.take()
    return this.unused.ask(name, { ...this.subject, ...task })
  }

  async runFirst(tasks: readonly FirstTask[]): Promise<FirstRun[]> {
    // A strategy may run other seeds to make a plan. So the plan runs again in another new thread.
    const unplanned = await this.inNewThreads(tasks.filter(({ plan }) => plan === undefined))
    const plans = new Map(unplanned.map(({ summary, plan }) => [summary.seed, plan]))
    return this.inNewThreads(tasks.map((task) => ({ ...task, plan: task.plan ?? plans.get(task.seed)! })))
  }

  outliving(): readonly Outliving[] {
    return []
  }

  findSharing(seeds: readonly number[]): Promise<Sharing | undefined> {
    return this.inNewThread('sharing', { seeds })
  }

  async close(): Promise<void> {
    this.unused = undefined
    await Promise.all(this.threads.splice(0).map((thread) => thread.end()))
  }

  /** One thread is enough, unless a run leaves changes that cannot be undone. */
  private async inNewThreads(tasks: readonly FirstTask[]): Promise<FirstRun[]> {
    const runs: FirstRun[] = []
    while (runs.length < tasks.length)
      runs.push(...(await this.inNewThread<FirstRun[]>('first', { tasks: tasks.slice(runs.length) })))
    return runs
  }

  private inNewThread<Result>(name: string, task: object): Promise<Result> {
    const thread = this.take()
    return thread.ask<Result>(name, { ...this.subject, ...task }).finally(() => thread.end())
  }

  private take(): Thread {
    const thread = this.unused ?? new Thread(WORKER)
    if (thread !== this.unused) this.threads.push(thread)
    this.unused = undefined
    return thread
  }
}
