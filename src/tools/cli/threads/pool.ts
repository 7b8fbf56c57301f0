import type { Signal } from 'seedbed/search'
import { waitForMacrotask } from '../../../engine/kernel/macrotask.js'
import { SlotPool } from '../../campaign/threads/slots.js'
import { type WorkerCallOptions, TaskThread } from '../../campaign/threads/thread.js'
import type * as ofScenarios from './tasks.js'

type Task = (...given: never[]) => unknown

type TaskProgress<One extends Task> =
  Parameters<One> extends [unknown, (news: infer News) => void, Signal] ? News : never

export interface ThreadPool<Tasks extends Record<keyof Tasks, Task> = typeof ofScenarios> {
  readonly size: number
  /** Runs a task in an idle thread. @throws InputError */
  ask<Name extends keyof Tasks & string>(
    name: Name,
    task: Parameters<Tasks[Name]>[0] & object,
    options?: WorkerCallOptions<TaskProgress<Tasks[Name]>>,
  ): Promise<Awaited<ReturnType<Tasks[Name]>>>
  destroy(): Promise<void>
}

/**
 * Starts worker threads. If an event blocks one of them, its task fails.
 *
 * @param where - says how the user finds the position of a blocked thread
 * @param file - the built module that serves the tasks
 */
export function startThreads<Tasks extends Record<keyof Tasks, Task> = typeof ofScenarios>(
  size: number,
  where?: (seed: number) => string,
  file = 'cli/worker.js',
): ThreadPool<Tasks> {
  const threads = Array.from({ length: size }, () => new TaskThread(file, where))
  const slots = new SlotPool([...threads])
  return {
    size,
    ask: (name, task, options) => slots.use((thread) => thread.ask(name, task, options)),
    destroy: async () => void (await Promise.all(threads.map((thread) => thread.end()))),
  }
}

/** A pool that runs its tasks in the current thread. */
export const currentThreadPool: ThreadPool = {
  size: 1,
  async ask(name, task, { onNews = () => undefined, signal = { aborted: false } } = {}): Promise<never> {
    const tasks = await import('./tasks.js')
    // Let signals and timers be handled between tasks. A run with synchronous handlers never yields the thread.
    await waitForMacrotask()
    return (tasks[name] as (...given: unknown[]) => Promise<never>)(task, onNews, signal)
  },
  destroy: async () => undefined,
}
