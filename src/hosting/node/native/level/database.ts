import { inContext } from '../../../machine/effects.js'
import { pathOf } from '../../files/arguments.js'
import type { Incarnation } from '../../incarnation.js'
import type { Options } from './cursor.js'
import { Status, Store } from './store.js'
import { type Bytes, type Change, decoded } from './table.js'

export type Callback = (error?: Error | null, ...results: unknown[]) => void
/** A promise, unless the call had a callback. */
export type Answer = Promise<unknown> | undefined
/** The part of an operation that runs in the thread pool. Returns the results for the callback. */
type Work = () => unknown[] | void

interface Operation {
  readonly work: Work
  /** Whether it changes the files. Such operations wait for each other's flushes. */
  readonly isWrite?: true
  /** Whether it begins only after all other operations have ended. */
  readonly isLast?: true
  /** Shows a successful write to readers, once its flush is complete. */
  readonly publish?: () => void
}

const CALL = 'a LevelDB call'

/** The time of an operation without its flush, ms. */
const LATENCY = 0.1

/** The native object behind one database of a program. Operations that overlap take effect in any order, as in the real thread pool. */
export class Database {
  /** The number of calls of `close`. Each ends the iterators. */
  closings = 0
  private opened: Store | undefined
  private location = ''
  private pending = 0
  private readonly whenIdle: (() => void)[] = []

  /** @param hasCodes - whether errors have the field `code` */
  constructor(
    private readonly thread: Incarnation,
    private readonly hasCodes: boolean,
  ) {}

  /** @throws Error when the database is not open. The native code would crash. */
  get store(): Store {
    if (this.opened === undefined) throw new Error('LevelDB was used while it was not open')
    return this.opened
  }

  open(location: string, options: Options, done?: Callback): Answer {
    const { thread } = this
    const store = this.storeAt(location)
    if (thread !== thread.main) thread.leftovers.add(this)
    return this.change(done, () => {
      if (location === '') throw new Status('IO error: /LOCK: Permission denied', 'LEVEL_IO_ERROR')
      this.opened = store.open(options)
    })
  }

  destroy(location: string, done?: Callback): Answer {
    const store = this.storeAt(location)
    return this.change(done, () => (location === '' ? undefined : store.destroy()))
  }

  close(done?: Callback): Answer {
    this.closings++
    return this.add(done, { work: () => this.disable(), isLast: true })
  }

  /** Closes the database at once. */
  disable(): void {
    this.opened?.close()
    this.opened = undefined
  }

  /** Reads without a snapshot, so it may see a write that is called later. */
  get(key: Bytes, asBuffer: boolean, done: Callback): Answer {
    return this.run(done, () => {
      const value = this.store.table.get(key)
      if (value === undefined) throw new Status('NotFound: ', 'LEVEL_NOT_FOUND')
      return [decoded(value, asBuffer)]
    })
  }

  write(changes: readonly Change[], options: Options | undefined, done?: Callback): Answer {
    const sync = options?.sync === true
    return this.add(done, {
      work: () => this.store.append(changes, sync),
      publish: () => this.opened?.table.apply(changes),
      isWrite: true,
    })
  }

  /** Runs work that only reads. */
  run(done: Callback | undefined, work: Work): Answer {
    return this.add(done, { work })
  }

  /** Runs work that changes the files. */
  change(done: Callback | undefined, work: Work): Answer {
    return this.add(done, { work, isWrite: true })
  }

  private add(done: Callback | undefined, operation: Operation): Answer {
    if (done === undefined)
      return new Promise(
        (resolve, reject) =>
          void this.add((error, result) => (error ? reject(error) : resolve(result)), operation),
      )
    const answer = inContext(done)
    if (operation.isLast && this.pending > 0) this.whenIdle.push(() => this.start(operation, answer))
    else this.start(operation, answer)
    return undefined
  }

  private start({ work, isWrite, publish }: Operation, done: Callback): void {
    const { threads, timers } = this.thread
    const finish = (results: Parameters<Callback>): void => {
      if (results[0] === null) publish?.()
      const deliver = (): void => {
        try {
          done(...results)
        } finally {
          if (--this.pending === 0) this.whenIdle.shift()?.()
        }
      }
      if (threads.storage === undefined) timers.after(LATENCY, deliver)
      else threads.complete(CALL, deliver, this)
    }
    const act = (): void =>
      threads.perform(CALL, () => finish.bind(null, this.resultsOf(work)), isWrite && this)
    const effect = (): void => {
      work()
      publish?.()
    }
    this.pending++
    threads.run(act, { effect, diskCall: CALL })
  }

  private resultsOf(work: Work): Parameters<Callback> {
    try {
      return [null, ...(work() ?? [])]
    } catch (error) {
      const { message, code, name } = error instanceof Status ? error : this.ioError(error as Error)
      return [
        Object.assign(new Error(message), this.hasCodes && code && { code }, name !== 'Error' && { name }),
      ]
    }
  }

  /** Returns an error of `fs` in the words of LevelDB, and throws any other. */
  private ioError(error: NodeJS.ErrnoException): Status {
    if (error.syscall === undefined) throw error
    const [, first, rest] = /: (.)([^,]*)/.exec(error.message)!
    return new Status(
      `IO error: ${error.path ?? this.location}: ${first.toUpperCase()}${rest}`,
      'LEVEL_IO_ERROR',
    )
  }

  private storeAt(location: string): Store {
    this.location = location
    return new Store(this.thread.main, pathOf(location))
  }
}
