import { EventEmitter } from 'node:events'
import path from 'node:path/posix'
import { PassThrough, Writable } from 'node:stream'
import { inspect, types } from 'node:util'
import v8 from 'node:v8'
import workerThreads, { type WorkerOptions } from 'node:worker_threads'
import { inContext } from '../../machine/effects.js'
import { nodeError } from '../../machine/errors.js'
import { current, type Incarnation } from '../incarnation.js'
import { unsupportedCall } from '../../machine/refusal.js'
import { Port } from './port.js'
import { Thread } from './thread.js'
import { Workers } from './workers.js'
import { pathOfUrl } from '../../../tools/system/paths.js'

const environments = new WeakMap<Incarnation, Map<unknown, unknown>>()

/** Returns the values of `setEnvironmentData` in a thread. */
export function environmentOf(thread: Incarnation): Map<unknown, unknown> {
  if (thread instanceof Thread) return thread.start.environment
  if (!environments.has(thread)) environments.set(thread, new Map())
  return environments.get(thread)!
}

/** Returns the file or the code that a worker runs. */
function sourceOf(given: unknown, options: WorkerOptions): { file: string; code: string | undefined } {
  const evaluated = path.resolve('[worker eval]')
  if (options.eval === true) return { file: evaluated, code: String(given) }
  if (given instanceof URL && given.protocol === 'data:')
    throw unsupportedCall(
      current()!,
      'Worker with a data: URL',
      'pass a file, or the code with the option eval',
    )
  if (given instanceof URL) return { file: pathOfUrl(given), code: undefined }
  if (typeof given !== 'string') {
    const message = `The "filename" argument must be of type string or an instance of URL. Received ${inspect(given)}`
    throw nodeError(TypeError, 'ERR_INVALID_ARG_TYPE', message)
  }
  if (path.isAbsolute(given) || /^\.\.?\//.test(given)) return { file: path.resolve(given), code: undefined }
  const message = `The worker script or module filename must be an absolute path or a relative path starting with './' or '../'. Received "${given}"`
  throw nodeError(TypeError, 'ERR_WORKER_PATH', message)
}

/** Copies a worker's error for its parent. Unlike a message, it keeps its name and its fields. */
function copyOf(error: unknown): unknown {
  try {
    const copy: unknown = structuredClone(error)
    if (!types.isNativeError(error)) return copy
    if ((copy as Error).name !== error.name) Object.assign(copy as Error, { name: error.name })
    return Object.assign(copy as Error, error)
  } catch {
    return inspect(error)
  }
}

const profile = (method: string): Promise<never> =>
  Promise.reject(
    unsupportedCall(current()!, `${method} of a Worker`, 'a simulated thread has no engine of its own'),
  )

/** The `Worker` of `node:worker_threads`, as its parent sees it. */
export class Worker extends EventEmitter {
  readonly stdin: Writable | null = null
  readonly stdout = new PassThrough()
  readonly stderr = new PassThrough()
  readonly resourceLimits = {}
  readonly threadName: string
  readonly performance = { eventLoopUtilization: (): object => ({ idle: 0, active: 0, utilization: 0 }) }
  readonly #parent = current()!
  readonly #thread: Thread
  readonly #port: Port
  #hasExited = false

  constructor(source: unknown, options: WorkerOptions = {}) {
    super()
    const parent = this.#parent
    this.threadName = options.name ?? ''
    const [port, inner] = Port.pair(parent, undefined)
    const start = sourceOf(source, options)
    port.postMessage(options.workerData, options.transferList)
    this.#port = port.on('message', (message) => this.emit('message', message)).unref()
    const inParent = inContext((act: () => void) => act())
    const tell = (act: () => void): void => void parent.loop.add('poll', () => inParent(act))
    const { env } = parent.globals.process as NodeJS.Process
    const thread = (this.#thread = Workers.of(parent).start({
      ...start,
      name: this.threadName,
      args: options.argv?.map(String) ?? [],
      env: typeof options.env === 'object' ? (options.env ?? env) : env,
      sharesEnv: options.env === workerThreads.SHARE_ENV,
      input: options.stdin === true,
      environment: structuredClone(environmentOf(parent)),
      port: inner,
      takes: (stream, text) => {
        if (options[stream] === true) tell(() => this[stream].write(`${text}\n`))
        return options[stream] === true
      },
      online: () => tell(() => this.emit('online')),
      ended: (code, failure) => {
        const error = failure && copyOf(failure.error)
        if (failure !== undefined) tell(() => port.drain(() => this.emit('error', error)))
        tell(() => port.drain(() => this.#exit(code)))
      },
    }))
    if (options.stdin === true) this.stdin = inputOf(thread)
    // A worker ends with the worker that has started it.
    if (parent !== parent.main) parent.leftovers.add({ disable: () => thread.end(1) })
    this.ref()
  }

  get threadId(): number {
    return this.#hasExited ? -1 : this.#thread.id
  }

  postMessage(...given: Parameters<Port['postMessage']>): void {
    this.#port.postMessage(...given)
  }

  terminate(): Promise<number | undefined> {
    if (this.#hasExited) return Promise.resolve(undefined)
    this.ref()
    this.#thread.end(1)
    return new Promise((resolve) => this.once('exit', resolve))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.terminate()
  }

  cpuUsage(): Promise<NodeJS.CpuUsage> {
    return Promise.resolve(this.#thread.process.cpuUsage())
  }

  getHeapStatistics(): Promise<v8.HeapInfo> {
    return Promise.resolve(v8.getHeapStatistics())
  }

  getHeapSnapshot(): Promise<never> {
    return profile('getHeapSnapshot')
  }

  startCpuProfile(): Promise<never> {
    return profile('startCpuProfile')
  }

  startHeapProfile(): Promise<never> {
    return profile('startHeapProfile')
  }

  ref(): void {
    if (!this.#hasExited) this.#parent.handles.add(this)
  }

  unref(): void {
    this.#parent.handles.delete(this)
  }

  #exit(code: number): void {
    this.#hasExited = true
    this.unref()
    this.stdout.end()
    this.stderr.end()
    this.emit('exit', code)
    this.removeAllListeners()
  }
}

/** Returns a stream to the standard input of a thread. An open one keeps a thread running that reads it. */
function inputOf(thread: Thread): Writable {
  const stdin = thread.process.stdin as unknown as PassThrough
  stdin.once('resume', () => thread.handles.add(stdin)).once('end', () => thread.handles.delete(stdin))
  const send = (act: () => unknown, done: () => void): void => {
    thread.loop.add('poll', act)
    done()
  }
  return new Writable({
    write: (chunk, _encoding, done) => send(() => stdin.write(chunk), done),
    final: (done) => send(() => stdin.end(), done),
  })
}
