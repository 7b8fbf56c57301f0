/** Calls functions in a worker thread. Pools such as tinypool cannot address one thread, and jest cannot load them. */
import inspector from 'node:inspector'
import { parentPort, type Transferable, Worker, workerData } from 'node:worker_threads'
import type { Signal } from 'seedbed/search'
import { InputError } from '../../../engine/input/index.js'
import { builtFile } from '../../system/own-package.js'
import { listBuffers, restoreBuffers } from './buffers.js'
import { getResourceLimits } from './engine-settings.js'
import { describeHowToLocate, terminateThreads, shareHeartbeat, watchHeartbeats } from './heartbeat.js'
import {
  declareVariable,
  getVariablesVersion,
  listDeclaredVariables,
  type Variable,
} from '../../../runs/secrets/variables.js'

/** A function that a worker thread offers. It may send progress messages through `onNews`. */
type WorkerTask = (task: never, onNews: (news: unknown) => void, signal: Signal) => Promise<unknown>

export interface WorkerCallOptions<News = never> {
  readonly onNews?: (news: News) => void
  /** Aborts the task. The worker sees the abort after its next progress message. */
  readonly signal?: Signal | undefined
  readonly transfer?: readonly Transferable[]
}

interface TaskRequest {
  readonly id: number
  readonly name: string
  readonly task: never
  /** An abort flag in shared memory. The parent thread sets it to 1 to cancel the task. */
  readonly aborted?: Int32Array
  readonly buffers: readonly Uint8Array[]
}

type TaskResponse = { readonly news: never } | { readonly result: unknown } | { readonly error: string }

/** This thread's entry module, if a `TaskThread` has started it as a worker. */
export const servedFile = (workerData as { readonly servedFile?: string } | null)?.servedFile

export class TaskThread {
  private readonly worker: Worker
  private readonly open = new Map<number, (answer: TaskResponse) => void>()
  private readonly endWatch: () => void
  private requests = 0
  /** The reason why the thread accepts no more tasks. */
  private ended: string | undefined

  /**
   * @param file - the compiled entry module of the worker, which must call `serveTasks`
   * @param where - returns advice on how to find the code in which a blocked thread is stuck
   */
  constructor(file: string, where: (seed: number) => string = describeHowToLocate) {
    this.endWatch = watchHeartbeats(1, (seed, text) => {
      // Do not terminate a blocked thread while the inspector is open, because it may only be paused at a breakpoint.
      if (inspector.url() === undefined) void this.end(`${text}: ${where(seed)}`)
    })
    // In jest, `process.env` is a copy that threads do not inherit. A thread writes no coverage, because it runs instrumented
    // copies of the project's files.
    this.worker = new Worker(builtFile(file), {
      resourceLimits: getResourceLimits(),
      workerData: { servedFile: file, variables: listDeclaredVariables() },
      env: {
        ...process.env,
        ...(process.env.NODE_V8_COVERAGE && { NODE_V8_COVERAGE: '' }),
      },
    })
      .on(
        'message',
        ([id, answer, buffers, variables]: [number, TaskResponse, Uint8Array[], Variable[]?]) => {
          restoreBuffers(buffers)
          variables?.forEach(declareVariable)
          this.open.get(id)?.(answer)
        },
      )
      .on('error', (error: unknown) => this.refuse(getErrorMessage(error)))
      .on('exit', () => this.refuse('a worker thread has ended'))
  }

  /** Calls a worker task by name. @throws InputError with the task's error message, because errors lose their class between threads */
  ask<Result, News = never>(
    name: string,
    task: object,
    { onNews, signal, transfer = [] }: WorkerCallOptions<News> = {},
  ): Promise<Result> {
    const id = this.requests++
    const aborted = signal && new Int32Array(new SharedArrayBuffer(4))
    return new Promise<Result>((resolve, reject: (error: Error) => void) => {
      if (this.ended !== undefined) throw new InputError('', this.ended)
      this.open.set(id, (answer) => {
        if ('result' in answer) return resolve(answer.result as Result)
        if ('error' in answer) return reject(new InputError('', answer.error))
        try {
          onNews?.(answer.news)
        } catch (error) {
          reject(error as Error)
        }
        if (signal?.aborted) Atomics.store(aborted!, 0, 1)
      })
      this.worker.postMessage({ id, name, task, aborted, buffers: listBuffers(task) }, transfer)
    }).finally(() => this.open.delete(id))
  }

  /** Terminates the thread immediately. Pending tasks are rejected. */
  async end(reason?: string): Promise<void> {
    this.ended ??= reason
    await terminateThreads([this.worker])
  }

  private refuse(reason: string): void {
    this.ended ??= reason
    this.endWatch()
    for (const settle of this.open.values()) settle({ error: this.ended })
  }
}

const getErrorMessage = (error: unknown): string => String((error as Error | null)?.message ?? error)

/** Handles the task requests of the parent's `TaskThread` object. Call it in the worker. */
export function serveTasks(tasks: Readonly<Record<string, WorkerTask>>): void {
  if (servedFile === undefined) return
  shareHeartbeat()
  ;(workerData as { readonly variables: readonly Variable[] }).variables.forEach(declareVariable)
  let sentVersion = getVariablesVersion()
  parentPort!.on('message', ({ id, name, task, aborted, buffers }: TaskRequest) => {
    restoreBuffers(buffers)
    // The parent prints the results, so it must know the secrets that this thread has read.
    const answer = (content: object): void => {
      const isChanged = sentVersion !== getVariablesVersion()
      sentVersion = getVariablesVersion()
      parentPort!.postMessage([
        id,
        content,
        listBuffers(content),
        isChanged ? listDeclaredVariables() : undefined,
      ])
    }
    const signal = {
      get aborted() {
        return aborted !== undefined && Atomics.load(aborted, 0) === 1
      },
    }
    tasks[name](task, (news) => answer({ news }), signal)
      .then((result) => answer({ result }))
      .catch((error: unknown) => answer({ error: getErrorMessage(error) }))
  })
}
