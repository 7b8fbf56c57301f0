/** Decides when the calls of the package sqlite3 run in the thread pool. */
import { getBehaviour } from '../../behaviour.js'
import type { Incarnation } from '../../incarnation.js'

type Act = () => void

/** The order of the calls on one database. */
export interface Scheduler {
  /** Whether `serialize` is in effect. */
  isSerial: boolean
  /** Adds a call on the database. @param isExclusive - whether it must run alone, as `exec` and `close` do */
  add(act: Act, isExclusive: boolean): void
  /** Adds a call on a prepared statement. It waits only for earlier calls on that statement. */
  addTo(statement: object, act: Act): void
}

export function createScheduler({ threads, effects }: Incarnation): Scheduler {
  const inThread = (act: Act): void => threads.run(() => threads.complete('an SQLite call', act))
  return new (getBehaviour(effects.env).runsSqliteInParallel ? ParallelScheduler : OrderedScheduler)(inThread)
}

/** Runs different statements at the same time, so that the seed decides their order, unless `serialize` is in effect. */
class ParallelScheduler implements Scheduler {
  isSerial = false
  private readonly waiting: { readonly act: Act; readonly isExclusive: boolean }[] = []
  /** The calls on each busy statement. The first is running. */
  private readonly callsByStatement = new Map<object, Act[]>()
  private running = 0
  /** Whether the running calls exclude others. */
  private isLocked = false

  constructor(private readonly inThread: (act: Act) => void) {}

  add(act: Act, isExclusive: boolean): void {
    // As in the package, a serial statement excludes later ones only if it has had to wait itself.
    if (this.running > 0 && (this.isLocked || isExclusive || this.isSerial))
      return void this.waiting.push({ act, isExclusive: isExclusive || this.isSerial })
    this.isLocked = isExclusive
    this.start(act)
  }

  addTo(statement: object, act: Act): void {
    const calls = this.callsByStatement.get(statement) ?? []
    this.callsByStatement.set(statement, calls)
    const startNext = (): void => {
      calls.shift()
      if (calls.length > 0) this.start(calls[0], startNext)
      else this.callsByStatement.delete(statement)
    }
    if (calls.push(act) === 1) this.start(act, startNext)
  }

  private start(act: Act, then?: Act): void {
    this.running++
    this.inThread(() => {
      try {
        act()
      } finally {
        this.running--
        then?.()
        this.startWaiting()
      }
    })
  }

  private startWaiting(): void {
    const { waiting } = this
    while (waiting.length > 0 && (this.running === 0 || !(this.isLocked || waiting[0].isExclusive))) {
      const { act, isExclusive } = waiting.shift()!
      this.isLocked = isExclusive
      this.start(act)
    }
  }
}

/** Runs all calls one after the other. Stored plans of earlier releases need it. */
class OrderedScheduler implements Scheduler {
  isSerial = false
  private readonly ofDatabase: Act[] = []
  private readonly ofStatements: Act[] = []
  private isRunning = false

  constructor(private readonly inThread: (act: Act) => void) {}

  add(act: Act): void {
    this.ofDatabase.push(act)
    this.run()
  }

  addTo(_: object, act: Act): void {
    this.ofStatements.push(act)
    this.run()
  }

  private run(): void {
    if (this.isRunning || this.ofStatements.length + this.ofDatabase.length === 0) return
    this.isRunning = true
    this.inThread(() => {
      const act = this.ofStatements.shift() ?? this.ofDatabase.shift()!
      this.isRunning = false
      this.run()
      act()
    })
  }
}
