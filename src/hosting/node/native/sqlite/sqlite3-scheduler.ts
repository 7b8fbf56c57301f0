/** Decides when the calls of the package sqlite3 run in the thread pool. */
import type { Incarnation } from '../../incarnation.js'

type Act = () => void

/** The work of a call in its thread. It returns the function that delivers the result. */
export type Task = () => Act

const CALL = 'an SQLite call'

/** The order of the calls on one database. */
export interface Scheduler {
  /** Whether `serialize` is in effect. */
  isSerial: boolean
  /** Adds a call on the database. @param isExclusive - whether it must run alone, as `exec` and `close` do */
  add(task: Task, isExclusive: boolean): void
  /** Adds a call on a prepared statement. It waits only for earlier calls on that statement. */
  addTo(statement: object, task: Task): void
}

export function createScheduler({ threads, effects, main }: Incarnation): Scheduler {
  // SQLite keeps its locks during a flush, so no other connection may see the data yet.
  const inThread = (task: Task): void =>
    threads.run(() => threads.complete(CALL, () => threads.perform(CALL, task, main)))
  return new (effects.env.legacy.has('ordered-sqlite') ? OrderedScheduler : ParallelScheduler)(inThread)
}

/** Runs different statements at the same time, so that the seed decides their order, unless `serialize` is in effect. */
class ParallelScheduler implements Scheduler {
  isSerial = false
  private readonly waiting: { readonly task: Task; readonly isExclusive: boolean }[] = []
  /** The calls on each busy statement. The first is running. */
  private readonly callsByStatement = new Map<object, Task[]>()
  private running = 0
  /** Whether the running calls exclude others. */
  private isLocked = false

  constructor(private readonly inThread: (task: Task) => void) {}

  add(task: Task, isExclusive: boolean): void {
    // As in the package, a serial statement excludes later ones only if it has had to wait itself.
    if (this.running > 0 && (this.isLocked || isExclusive || this.isSerial))
      return void this.waiting.push({ task, isExclusive: isExclusive || this.isSerial })
    this.isLocked = isExclusive
    this.start(task)
  }

  addTo(statement: object, task: Task): void {
    const calls = this.callsByStatement.get(statement) ?? []
    this.callsByStatement.set(statement, calls)
    const startNext = (): void => {
      calls.shift()
      if (calls.length > 0) this.start(calls[0], startNext)
      else this.callsByStatement.delete(statement)
    }
    if (calls.push(task) === 1) this.start(task, startNext)
  }

  private start(task: Task, then?: Act): void {
    this.running++
    this.inThread(() => {
      const deliver = task()
      return () => {
        try {
          deliver()
        } finally {
          this.running--
          then?.()
          this.startWaiting()
        }
      }
    })
  }

  private startWaiting(): void {
    const { waiting } = this
    while (waiting.length > 0 && (this.running === 0 || !(this.isLocked || waiting[0].isExclusive))) {
      const { task, isExclusive } = waiting.shift()!
      this.isLocked = isExclusive
      this.start(task)
    }
  }
}

/** Runs all calls one after the other. Stored plans of earlier releases need it. */
class OrderedScheduler implements Scheduler {
  isSerial = false
  private readonly ofDatabase: Task[] = []
  private readonly ofStatements: Task[] = []
  private isRunning = false

  constructor(private readonly inThread: (task: Task) => void) {}

  add(task: Task): void {
    this.ofDatabase.push(task)
    this.run()
  }

  addTo(_: object, task: Task): void {
    this.ofStatements.push(task)
    this.run()
  }

  private run(): void {
    if (this.isRunning || this.ofStatements.length + this.ofDatabase.length === 0) return
    this.isRunning = true
    this.inThread(() => {
      const task = this.ofStatements.shift() ?? this.ofDatabase.shift()!
      this.isRunning = false
      this.run()
      return task()
    })
  }
}
