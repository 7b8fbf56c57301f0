import { EventEmitter, on } from 'node:events'
import type fs from 'node:fs'
import path from 'node:path/posix'
import { inContext } from '../../machine/effects.js'
import { AbortError, Failure, fileError, nodeError } from '../../machine/errors.js'
import type { Incarnation } from '../incarnation.js'
import type { Timeout } from '../../machine/timers.js'
import { encoded, optionsOf, pathOf } from './arguments.js'
import { File, type Inode, statsOf } from '../../machine/files/inodes.js'
import type { Kind } from '../../machine/files/watched-volume.js'

type Listener = (...given: unknown[]) => void

/** Node's default interval of `watchFile`, ms. */
const INTERVAL = 5007

/** The result of `fs.watch`. */
class FSWatcher extends EventEmitter {
  readonly #incarnation: Incarnation
  #stop: (() => void) | undefined
  readonly #unread: [Kind, string][] = []

  constructor(incarnation: Incarnation, given: unknown, options: unknown) {
    super()
    this.#incarnation = incarnation
    const { persistent = true, recursive = false, encoding = 'utf8', signal } = optionsOf(options)
    const { shown, full } = pathOf(given)
    const inode = find(incarnation, full)
    if (typeof inode === 'string') throw Object.assign(fileError(inode, 'watch', shown), { filename: shown })
    const emit = inContext(([kind, name]: readonly [Kind, string]) => {
      if (this.#stop !== undefined) this.emit('change', kind, encoded(Buffer.from(name), { encoding }))
    })
    const deliver = (): void => incarnation.loop.each(this.#unread.splice(0), emit)
    const report = (kind: Kind, name: string): void => {
      const last = this.#unread.at(-1)
      // Linux merges an event with the one before, if that is equal and unread.
      if (kind === 'change' && last?.[0] === kind && last[1] === name) return
      if (this.#unread.push([kind, name]) === 1) incarnation.loop.add('poll', deliver)
    }
    const name = path.basename(shown)
    this.#stop = incarnation.volume.watch({ inode, name, recursive: recursive === true, report })
    if (persistent !== false) this.ref()
    if (signal?.aborted === true) process.nextTick(() => this.close())
    else signal?.addEventListener('abort', () => this.close(), { once: true })
  }

  close(): void {
    if (this.#stop === undefined) return
    this.#stop()
    this.#stop = undefined
    this.unref()
    process.nextTick(() => this.emit('close'))
  }

  ref(): this {
    if (this.#stop !== undefined) this.#incarnation.handles.add(this)
    return this
  }

  unref(): this {
    this.#incarnation.handles.delete(this)
    return this
  }
}

/** Returns the file at a path, or the code of the error. */
function find({ volume }: Incarnation, file: string): Inode | string {
  try {
    return volume.tree.at(file).inode ?? 'ENOENT'
  } catch (error) {
    if (error instanceof Failure) return error.code
    throw error
  }
}

/** Replaces `fs.watch`. */
export function watch(incarnation: Incarnation, file: unknown, ...rest: unknown[]): EventEmitter {
  const [options, listener] = typeof rest[0] === 'function' ? [undefined, rest[0]] : rest
  const watcher = new FSWatcher(incarnation, file, options)
  return listener ? watcher.on('change', listener as Listener) : watcher
}

/** Replaces `fs.promises.watch`. */
export async function* changes(
  incarnation: Incarnation,
  file: unknown,
  options?: { readonly signal?: AbortSignal },
): AsyncGenerator<object, void> {
  const signal = options?.signal
  if (signal?.aborted === true) throw new AbortError(signal)
  const watcher = new FSWatcher(incarnation, file, options)
  try {
    for await (const event of on(watcher, 'change', { signal })) {
      const [eventType, filename] = event as unknown[]
      yield { eventType, filename }
    }
  } finally {
    watcher.close()
  }
}

/** The result of `fs.watchFile`. It compares the attributes of a file at intervals. */
class StatWatcher extends EventEmitter {
  readonly #timer: Timeout

  constructor(incarnation: Incarnation, file: string, options: fs.WatchFileOptions) {
    super()
    const { interval = INTERVAL, persistent = true, bigint } = options
    const missing = Object.assign(new File(0, 0, 0), { mode: 0, links: 0, uid: 0, gid: 0 })
    const look = (): fs.Stats => {
      const found = find(incarnation, file)
      return statsOf(typeof found === 'string' ? missing : found, { bigint })
    }
    let last = look()
    // The attributes of the file when it last existed.
    let known = last
    const poll = (): void => {
      const before = last
      const now = look()
      if (COMPARED.every((key) => now[key] === before[key])) return
      const previous = known
      last = now
      if (Number(now.ino) !== 0) known = now
      this.emit('change', now, previous)
    }
    this.#timer = incarnation.timers.after(Math.max(1, interval), inContext(poll), true)
    if (!persistent) this.unref()
    const reportMissing = inContext(() => void this.emit('change', known, known))
    if (Number(last.ino) === 0) incarnation.threads.run(reportMissing)
  }

  stop(): void {
    this.#timer.close()
    process.nextTick(() => this.emit('stop'))
  }

  ref(): this {
    this.#timer.ref()
    return this
  }

  unref(): this {
    this.#timer.unref()
    return this
  }
}

const COMPARED = ['ino', 'size', 'mode', 'mtimeMs', 'ctimeMs'] as const

/** The watchers of `watchFile` by path. All listeners of a file share one. */
const polled = new WeakMap<Incarnation, Map<string, StatWatcher>>()

/** Replaces `fs.watchFile`. */
export function watchFile(incarnation: Incarnation, file: unknown, ...rest: unknown[]): EventEmitter {
  const { full } = pathOf(file)
  const [options, listener] = typeof rest[0] === 'object' && rest[0] !== null ? rest : [{}, rest[0]]
  if (typeof listener !== 'function') {
    const message = `The "listener" argument must be of type function. Received ${typeof listener}`
    throw nodeError(TypeError, 'ERR_INVALID_ARG_TYPE', message)
  }
  const all = polled.get(incarnation) ?? new Map<string, StatWatcher>()
  const watcher = all.get(full) ?? new StatWatcher(incarnation, full, options as fs.WatchFileOptions)
  polled.set(incarnation, all.set(full, watcher))
  return watcher.on('change', listener as Listener)
}

/** Replaces `fs.unwatchFile`. */
export function unwatchFile(incarnation: Incarnation, file: unknown, listener?: unknown): void {
  const { full } = pathOf(file)
  const watcher = polled.get(incarnation)?.get(full)
  if (watcher === undefined) return
  if (typeof listener === 'function') watcher.off('change', listener as Listener)
  else watcher.removeAllListeners('change')
  if (watcher.listenerCount('change') > 0) return
  watcher.stop()
  polled.get(incarnation)!.delete(full)
}
