import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { MessageChannel, type Transferable } from 'node:worker_threads'
import type { Failure, RunSummary } from 'seedbed/search'
import { Tinypool } from 'tinypool'
import { InputError } from '../../../engine/input/index.js'
import { builtFile } from '../../../hosting/machine/own-package.js'
import { traceWidth } from '../output/layout.js'
import type { LimitedShrunk, ShrinkWatch } from '../../campaign/shrink-within.js'
import { endThreads, watchPulses } from '../../campaign/threads/pulse.js'
import { supervision } from '../supervised/supervision.js'
import { resourceLimits } from '../../campaign/threads/engine-settings.js'
import type {
  Executor,
  FirstRun,
  FirstTask,
  LocalExecutor,
  NotedSummary,
  SeedTask,
  ShrinkTask,
  ShrinkUpdate,
  Subject,
} from '../../campaign/threads/tasks.js'
import { watchAnother, watched } from './watch.js'

export interface Threads {
  /** Calls an export of `worker.ts` in a free thread. @throws InputError */
  ask<R>(name: string, task: unknown, transferList?: Transferable[]): Promise<R>
  destroy(): Promise<void>
}

/**
 * Starts worker threads. If an event blocks one of them, the command ends.
 *
 * @param where - says how the user finds the position of a blocked thread
 */
export function startThreads(
  size: number,
  where = (seed: number): string => `\`--seed ${seed}\` shows its position`,
): Threads {
  const endWatch = watchPulses(size, (seed, text) => {
    const thrown = `${text}: ${where(seed)}`
    // A debugger may have paused the thread.
    if (supervision === undefined) return
    // The command must not end by itself when its threads have gone.
    setTimeout(() => undefined, 60_000)
    void endThreads(threads.threads).then(() => supervision!.report({ thrown }))
  })
  const threads = new Tinypool({
    filename: builtFile('cli/worker.js'),
    minThreads: size,
    maxThreads: size,
    resourceLimits,
  })
  return {
    async ask<R>(name: string, task: unknown, transferList: Transferable[] = []): Promise<R> {
      try {
        return (await threads.run(task, { name, transferList })) as R
      } catch (error) {
        // Errors lose their class when they are sent between threads.
        throw new InputError('', (error as Error).message)
      }
    },
    destroy: () => (endWatch(), threads.destroy()),
  }
}

/** Shrinks a failure in one of these threads. Returns null if the same violation does not occur any more. */
export async function shrinkIn(
  threads: Threads,
  task: ShrinkTask,
  { interrupt, onRun, onSmaller }: ShrinkWatch,
): Promise<LimitedShrunk | null> {
  const { port1: localPort, port2: workerPort } = new MessageChannel()
  localPort.on('message', (news: ShrinkUpdate) => {
    if ('sofar' in news) onRun?.(news.sofar)
    else onSmaller?.(news.smaller)
    if (interrupt?.aborted === true) localPort.postMessage('no more')
  })
  try {
    return await threads.ask('shrinkFailureInWorker', { ...task, port: workerPort }, [workerPort])
  } finally {
    localPort.close()
  }
}

/** Creates an executor of worker threads. Each loads the scenario itself. */
export async function pool(size: number): Promise<LocalExecutor> {
  const threads = startThreads(size)
  const ask =
    <T, R>(name: string) =>
    (task: T, transferList?: Transferable[]): Promise<R> =>
      threads.ask(name, task, transferList)
  const runSeedsInWorker = ask<object, number>('runSeedsInWorker')
  const runSeeds: Executor['runSeeds'] = async (task, onRun, signal) => {
    const { port1: localPort, port2: workerPort } = new MessageChannel()
    let received = 0
    let failed: { readonly error: unknown } | undefined
    localPort.on('message', (summary: RunSummary) => {
      received++
      try {
        onRun(summary)
      } catch (error) {
        failed = { error }
      }
      if (signal.aborted || failed !== undefined) localPort.postMessage('no more')
    })
    try {
      const sent = await runSeedsInWorker({ ...task, port: workerPort }, [workerPort])
      // The worker's last messages may not have arrived yet.
      while (received < sent) await once(localPort, 'message')
      if (failed !== undefined) throw failed.error
    } finally {
      localPort.close()
    }
  }
  let dismissed: Promise<void> | undefined
  return {
    size,
    runSeeds: watched(runSeeds, watchAnother),
    recordSeed: ask('recordSeed'),
    huntMutant: ask('huntMutant'),
    shrinkFailure: (task, watch) => shrinkIn(threads, task, watch),
    dismiss: () => (dismissed ??= threads.destroy()),
  }
}

/** Returns the number of threads for large work without `--workers`. */
export const defaultWorkers = (): number => Math.min(availableParallelism(), 4)

/** Creates an executor of `size` threads. With 1, it uses this thread. */
export async function gather(size: number): Promise<LocalExecutor> {
  return size === 1 ? alone() : pool(size)
}

async function alone(): Promise<LocalExecutor> {
  const { runSeeds, recordSeed, huntMutant, shrinkFailure } = await import('../../campaign/threads/tasks.js')
  const { watched, watchThisThread } = await import('./watch.js')
  /** Lets signals and timers be handled between runs. A run with synchronous handlers never yields the thread. */
  const breathing =
    <T, R>(work: (task: T) => Promise<R>) =>
    async (task: T): Promise<R> => {
      await new Promise((resolve) => setImmediate(resolve))
      return work(task)
    }
  return {
    size: 1,
    runSeeds: watched(runSeeds, watchThisThread),
    recordSeed: breathing(recordSeed),
    huntMutant: breathing(huntMutant),
    shrinkFailure,
    dismiss: async () => undefined,
  }
}

/**
 * Runs each seed as if it were the first, in new threads. Only a failure that occurs there is certain to occur again in a replay. One thread is
 * enough, unless a run leaves changes that cannot be undone.
 *
 * @throws InputError when a seed cannot be run
 */
export async function runFirstOf(tasks: readonly FirstTask[]): Promise<FirstRun[]> {
  // A strategy may run other seeds to make a plan. So the plan runs again in another new thread.
  const unplanned = tasks.filter(({ plan }) => plan === undefined)
  const plans = new Map((await inNewThreads(unplanned)).map(({ summary, plan }) => [summary.seed, plan]))
  return inNewThreads(tasks.map((task) => ({ ...task, plan: task.plan ?? plans.get(task.seed)! })))
}

async function inNewThreads(tasks: readonly FirstTask[]): Promise<FirstRun[]> {
  const runs: FirstRun[] = []
  while (runs.length < tasks.length)
    runs.push(...(await inNewThread<FirstRun[]>('runFirst', tasks.slice(runs.length))))
  return runs
}

/** Runs a seed in a new thread, and returns its result and the files that it has used. @throws InputError when it cannot be run */
export function probeOf(task: SeedTask): Promise<NotedSummary> {
  return inNewThread('probe', task)
}

async function inNewThread<R>(name: string, task: unknown): Promise<R> {
  const thread = startThreads(1)
  try {
    return await thread.ask<R>(name, task)
  } finally {
    await thread.destroy()
  }
}

/** Returns the task that runs the plan of a failure in a new thread. The strategy is not needed: it might run other seeds first. */
export function again(
  { seed, parameters, plan }: Pick<Failure, 'seed' | 'parameters' | 'plan'>,
  { reference, mutant, strategy }: Pick<Subject, 'reference' | 'mutant' | 'strategy'>,
): FirstTask {
  const width = traceWidth()
  return { reference, strategy, parameters, seed, plan, width, ...(mutant !== undefined && { mutant }) }
}

/** Returns whether a run in a new thread is the same failure that was found after other runs. */
export function isSame({ digest, violation }: Omit<Failure, 'scenario'>, { summary }: FirstRun): boolean {
  return summary.digest === digest && summary.violations.some(({ check }) => check === violation.check)
}
