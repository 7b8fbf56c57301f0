import { isMainThread, parentPort, workerData } from 'node:worker_threads'
import { Exit } from '../exit-code.js'

/** The value in `workerData` that identifies the command's thread. */
export const COMMAND_THREAD_TAG = 'command'

/** Data that the main thread passes to the thread of a command. */
export interface CommandThreadData {
  readonly seedbed: typeof COMMAND_THREAD_TAG
  /** Contains 1 once the command should end. Shared memory, so that a run that blocks its thread can read it too. */
  readonly interrupted: Int32Array
  /** The width of the terminal; undefined if stdout is not a terminal. */
  readonly columns: number | undefined
}

/** The partial result to print if the command is stopped early. */
export interface InterimResult {
  /** Text for stdout. */
  readonly text: string
  readonly exit: Exit
  /** The time after which the command is ended, in ms, unless it reports new results before. */
  readonly within?: number
  /** Whether the text lacks the steps of its failure. The command then gets time to list them after an interrupt. */
  readonly isUnexplained?: boolean
}

/** The current work of the command. */
export interface Activity {
  /** A description such as `seed 7 of shop`. */
  readonly what: string
  /** The time after which it is reported as overdue, in ms. Default: never. */
  readonly patience?: number
  /** The time that this work may still take after an interrupt, in ms. Default: less than a second. */
  readonly grace?: number
}

/** Returns the message about work that may never end, such as `seed 7 of shop`. */
export function formatOverdueMessage(what: string, after: number, where: string): string {
  return `seedbed: ${what} has run for ${after / 1000} s and has not ended: ${where}\n`
}

/** A message from the thread of a command to the main thread. */
export type SupervisorMessage =
  | { readonly known: InterimResult }
  /** Text for stdout if the command is interrupted before it has results. */
  | { readonly empty: string }
  /** A failure, as a line for stderr. It is printed unless the command ends within half a second. */
  | { readonly found: string }
  | { readonly activity: Activity | null }
  /** The message of an uncaught error, or about a blocked thread. */
  | { readonly thrown: string }
  /** The command has ended. `open` lists the resources that its scenario file has left open. */
  | { readonly exit: Exit; readonly open: readonly string[] }

/** The connection of a command's thread to the main thread. */
class SupervisorConnection {
  private activity: Activity | null = null

  constructor(private readonly given: CommandThreadData) {}

  get columns(): number | undefined {
    return this.given.columns
  }

  /** Whether the command should end. */
  get interrupted(): boolean {
    return Atomics.load(this.given.interrupted, 0) === 1
  }

  interrupt(): void {
    Atomics.store(this.given.interrupted, 0, 1)
  }

  report(report: SupervisorMessage): void {
    parentPort!.postMessage(report)
  }

  /** Reports the current work of the command; null if there is nothing to watch. */
  begin(activity: Activity | null): void {
    this.activity = activity
    this.report({ activity })
  }

  /** Runs `work`, and meanwhile reports `activity` to the supervising main thread. */
  async during<T>(activity: Activity, work: () => Promise<T>): Promise<T> {
    const before = this.activity
    this.begin(activity)
    try {
      return await work()
    } finally {
      this.begin(before)
    }
  }
}

const threadData = isMainThread ? undefined : (workerData as Partial<CommandThreadData> | null)

/** The connection to the main thread. Undefined in other threads, and if the command runs in the main thread for a debugger. */
export const supervision =
  threadData?.seedbed === COMMAND_THREAD_TAG
    ? new SupervisorConnection(threadData as CommandThreadData)
    : undefined

const SIGNALS = ['SIGINT', 'SIGTERM'] as const

/**
 * An abort signal that the first SIGINT or SIGTERM sets, so that work stops after the current run. It listens for signals
 * itself only if there is no supervisor, as under a debugger.
 */
export class Interrupt {
  private struck = false

  constructor() {
    if (supervision === undefined) for (const signal of SIGNALS) process.on(signal, this.strike)
  }

  get aborted(): boolean {
    return this.struck || supervision?.interrupted === true
  }

  /** Restores the default behaviour of both signals. */
  release(): void {
    for (const signal of SIGNALS) process.off(signal, this.strike)
  }

  private readonly strike = (): void => {
    if (this.struck) process.exit(Exit.interrupted)
    this.struck = true
  }
}
