import { fail } from './errors.js'
import { Signal, type Steps } from './steps.js'

/** The state of a session that has sent retryable writes or transactions. */
class Session {
  /** The highest `txnNumber` so far. */
  number = -1
  /** The number of the last transaction that has committed without a write. The oplog knows only the others. */
  readOnly: number | undefined
  isBusy = false
  readonly free = new Signal()
}

/** The sessions of a server. Each runs one write or one statement of a transaction at a time. */
export class Sessions {
  private readonly all = new Map<string, Session>()

  committedReadOnly(id: string): void {
    const session = this.all.get(id)!
    session.readOnly = session.number
  }

  hasCommittedReadOnly(id: string): boolean {
    const { readOnly, number } = this.all.get(id)!
    return readOnly === number
  }

  /**
   * Runs a command when its session is free. A repeated write therefore waits for its first attempt.
   *
   * @param logged - returns the highest number of the session in the oplog
   * @param act - learns whether the number is new
   */
  *inTurn<T>(id: string, number: number, logged: () => number, act: (isNew: boolean) => Steps<T>): Steps<T> {
    const session = this.all.get(id) ?? new Session()
    this.all.set(id, session)
    while (session.isBusy) yield session.free.wait
    const highest = Math.max(session.number, logged())
    if (number < highest)
      fail(
        225,
        `Cannot use txnNumber ${number} on session ${id} because a newer txnNumber ${highest} has already started on this session.`,
      )
    session.number = number
    session.isBusy = true
    try {
      return yield* act(number > highest)
    } finally {
      session.isBusy = false
      session.free.fire()
    }
  }
}
