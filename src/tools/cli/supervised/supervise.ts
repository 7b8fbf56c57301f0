import { setTimeout as sleep } from 'node:timers/promises'
import { isatty } from 'node:tty'
import { SHARE_ENV, Worker } from 'node:worker_threads'
import { Exit } from '../exit-code.js'
import { toOneLine, sanitizeText } from '../../report/text/safe-text.js'
import { getResourceLimits } from '../../campaign/threads/engine-settings.js'
import {
  COMMAND_THREAD_TAG,
  formatOverdueMessage,
  type Activity,
  type CommandThreadData,
  type InterimResult,
  type SupervisorMessage,
} from './supervision.js'
import { terminateThreads, watchHeartbeats } from '../../campaign/threads/heartbeat.js'
import { writeAllBytes } from './output-streams.js'

/** Clears the progress line of a terminal. */
const CLEAR_LINE = isatty(2) ? `\r${String.fromCharCode(27)}[K` : ''
/** The time that a command has to end by itself after an interrupt or a timeout, in ms. */
const STOP_GRACE_MS = 600
/** The longer grace period for a command that has found a failure, but has not yet listed its steps. */
const EXPLANATION_GRACE_MS = 5_000
/** The time that the command's thread has to end after its last report, in ms. */
const EXIT_GRACE_MS = 200
/** The delay before a failure is printed on stderr, in ms. A command that ends sooner prints it itself. */
const FAILURE_NOTICE_DELAY_MS = 500
/** The timeout for reading the call stack of the command's thread, and for terminating it. */
const INSPECTOR_TIMEOUT_MS = 20_000

/**
 * Runs the command of this process in its own thread. The main thread always receives signals, even if a scenario blocks the other one, and notices when the command
 * ends without a verdict.
 */
export function supervise(): void {
  const interrupted = new Int32Array(new SharedArrayBuffer(4))
  const columns = isatty(1) ? process.stdout.columns : undefined
  watchHeartbeats(1, (_seed, text) => void supervisor.blocked(text))
  const thread = new Worker(new URL('./command.js', import.meta.url), {
    argv: process.argv.slice(2),
    env: SHARE_ENV,
    resourceLimits: getResourceLimits(),
    stdout: true,
    stderr: true,
    workerData: { seedbed: COMMAND_THREAD_TAG, interrupted, columns } satisfies CommandThreadData,
  })
  const supervisor = new Supervisor(thread, interrupted)
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => supervisor.strike())
}

class Supervisor {
  private struck = false
  private known: InterimResult | undefined
  private empty = ''
  private activity: Activity | null = null
  private overdue: NodeJS.Timeout | undefined
  private stopping: NodeJS.Timeout | undefined
  private outOfTime: NodeJS.Timeout | undefined

  constructor(
    private readonly thread: Worker,
    private readonly interrupted: Int32Array,
  ) {
    thread.on('message', (report: SupervisorMessage) => this.handleReport(report))
    thread.on('error', (error: unknown) => this.giveUp(sanitizeText(toOneLine(String(error))), Exit.badInput))
    thread.on('exit', () => {
      const what = this.activity?.what ?? 'the command'
      this.giveUp(
        `${what} waits for something that can never happen, such as a promise that nothing resolves`,
        Exit.badInput,
      )
    })
  }

  /** A first signal asks the command to end after the run in progress, which may take too long; a second ends it at once. */
  strike(): void {
    if (this.struck) this.stop()
    this.struck = true
    Atomics.store(this.interrupted, 0, 1)
    const { grace = this.known?.isUnexplained ? EXPLANATION_GRACE_MS : undefined } = this.activity ?? {}
    if (grace !== undefined) print(2, `${CLEAR_LINE}seedbed: finishing; a second Ctrl-C ends it at once\n`)
    this.stopAfter(grace ?? STOP_GRACE_MS)
  }

  private stopAfter(delay: number): void {
    clearTimeout(this.stopping)
    // On a busy machine, reports may still be queued when the timer fires. They are read first.
    this.stopping = setTimeout(() => setImmediate(() => this.stop()), delay)
  }

  private stop(): never {
    const { what } = this.activity ?? {}
    this.known ??= { text: this.empty, exit: Exit.interrupted }
    this.giveUp(`interrupted${what === undefined ? '' : ` (${what})`}`, Exit.interrupted)
  }

  private handleReport(report: SupervisorMessage): void {
    if ('known' in report) this.learn(report.known)
    else if ('empty' in report) this.empty = report.empty
    else if ('found' in report)
      setTimeout(() => print(2, `${CLEAR_LINE}seedbed: ${report.found}\n`), FAILURE_NOTICE_DELAY_MS)
    else if ('activity' in report) this.watch(report.activity)
    else if ('thrown' in report) this.giveUp(report.thrown, Exit.badInput)
    else this.end(report.exit, report.open)
  }

  private learn(known: InterimResult): void {
    this.known = known
    clearTimeout(this.outOfTime)
    if (known.within === undefined) return
    const stop = (): void => this.giveUp('the time limit of --shrink-for has been reached', Exit.failed)
    // Allow extra time: after the current run, the command repeats the smallest failure to explain it.
    this.outOfTime = setTimeout(stop, known.within + Math.max(STOP_GRACE_MS, known.within / 4))
  }

  private watch(activity: Activity | null): void {
    this.activity = activity
    clearTimeout(this.overdue)
    const { what, patience, grace } = activity ?? {}
    if (this.struck && grace !== undefined) this.stopAfter(grace)
    if (what === undefined || patience === undefined) return
    this.overdue = setTimeout(() => {
      void this.where().then((where) =>
        print(2, formatOverdueMessage(what, patience, `${where}; it is process ${process.pid}`)),
      )
    }, patience)
  }

  /** Ends the command, because one event blocks its thread. */
  async blocked(text: string): Promise<void> {
    const where = await this.where()
    await Promise.race([
      terminateThreads([this.thread.removeAllListeners('exit')]),
      sleep(INSPECTOR_TIMEOUT_MS),
    ])
    this.giveUp(`${text}: ${where}`, Exit.badInput)
  }

  /** Describes what the command's thread is executing. Times out if the thread is blocked in a system call. */
  private where(): Promise<string> {
    const unknown = 'its position could not be determined'
    return new Promise((resolve) => {
      setTimeout(resolve, INSPECTOR_TIMEOUT_MS, unknown)
      import('./where.js')
        .then(({ describeThreadLocation }) => describeThreadLocation(this.thread))
        .then(resolve, () => resolve(unknown))
    })
  }

  private end(exit: Exit, open: readonly string[]): void {
    if (open.length > 0) print(2, `seedbed: the scenario file left open: ${open.join(', ')}\n`)
    const leave = (): void => process.exit(exit)
    this.thread.removeAllListeners('exit').on('exit', leave)
    setTimeout(leave, EXIT_GRACE_MS)
  }

  /** Prints the results so far and the reason for the early end, then ends the process. */
  private giveUp(reason: string, exit: Exit): never {
    const { text = '', exit: found = exit } = this.known ?? {}
    if (text !== '') print(1, `${text}\n`)
    print(2, `seedbed: ${reason}\n`)
    process.exit(found === Exit.passed ? exit : found)
  }
}

/** Prints synchronously. Errors are ignored, because the exit code still tells the result. */
function print(fd: number, text: string): void {
  try {
    writeAllBytes(fd, Buffer.from(text))
  } catch {
    // The reader has gone, or the disk is full.
  }
}
