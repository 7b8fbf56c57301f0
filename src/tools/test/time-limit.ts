import { performance } from 'node:perf_hooks'
import timers from 'node:timers'
import type { CurrentTest } from '../campaign/current-test.js'
import type { TitledTest } from './test-title.js'

/** The fraction of the available time after which a failing test stops working. The rest is reserved for reporting the failure. */
const FAILING_TIMEOUT_FRACTION = 0.8

/** Saved before a test can install fake timers. */
const { setTimeout, clearTimeout } = timers

/** The private fields of a timer. Node links the pending timers of one duration, from the newest to the oldest. */
interface LinkedTimer {
  readonly _idleStart?: number
  readonly _idleNext?: LinkedTimer | null
}

/**
 * Returns how much of its timeout the test has spent, in ms, or 0 if that is unknown. It reads the runner's timer, because the start
 * times that runners record include hooks and earlier attempts. A newer timer of the same duration makes the result too small.
 */
function measureSpentTime({ timeout, task }: CurrentTest): number {
  // Node warns of a longer duration.
  if (!timeout || timeout >= 2 ** 31) return 0
  const probe = setTimeout(() => {}, timeout)
  const { _idleStart: now = 0, _idleNext: newest } = probe as LinkedTimer
  clearTimeout(probe)
  const spent = now - (newest?._idleStart ?? now)
  // Some versions of vitest leave the timers of earlier tests pending.
  const age = performance.timeOrigin + performance.now() - (task?.result?.startTime ?? 0)
  return Math.max(0, Math.min(spent, age))
}

/** Adds a missing timeout. After an `await` in `node:test`, and among concurrent tests, only the runner's own object has it. */
export function withTimeoutOf(titled: TitledTest | undefined, test: CurrentTest): CurrentTest {
  const handle: { readonly timeout?: number | null } = titled?.handle ?? {}
  return { ...test, timeout: test.timeout ?? handle.timeout ?? undefined }
}

/** Aborts a test just before the runner's timeout, so that the test can report how far it got. */
export class TimeLimit {
  /** Whether the test has found a failure. */
  isFailing = false
  private readonly begun: number
  private readonly ofRunner: number
  private readonly ofFailure: number
  private readonly ofPass: number

  /** @param timeout - the test's `timeout` option. As in test runners, 0 means no limit */
  constructor(
    private readonly test: CurrentTest,
    timeout: number | undefined,
    private readonly isSimTest: boolean,
  ) {
    this.ofRunner = Math.max((isSimTest ? timeout : test.timeout) || Infinity, timeout ?? 0)
    const spent = measureSpentTime(test)
    this.begun = performance.now() - spent
    this.ofFailure = spent + FAILING_TIMEOUT_FRACTION * Math.min(timeout || Infinity, this.ofRunner - spent)
    this.ofPass = this.ofRunner - Math.min((this.ofRunner - spent) / 20, 2000)
  }

  private get elapsed(): number {
    return performance.now() - this.begun
  }

  get aborted(): boolean {
    return (
      this.test.signal?.aborted === true ||
      this.isLate ||
      this.elapsed >= (this.isFailing ? this.ofFailure : this.ofPass)
    )
  }

  /** Whether the runner has ended the test, and so will not show its error. */
  get isLate(): boolean {
    return this.test.isOver?.() === true
  }

  /** The time until the runner ends the test, ms. */
  get remaining(): number {
    return this.ofRunner - this.elapsed
  }

  get advice(): string {
    const option = this.isSimTest
      ? 'the option `timeout` of simTest'
      : this.test.runner === 'node'
        ? 'the option `timeout` of test()'
        : 'the third argument of test()'
    return `For more time, set ${option}, in ms`
  }

  /** Appends advice on raising the timeout to an undecided test's message, if the test ran out of time. */
  withAdvice(message: string): string {
    if (!this.aborted || this.test.signal !== undefined) return message
    return `${message}\n  The test had to end after ${Math.round(this.elapsed / 100) / 10} s. ${this.advice}`
  }
}
