/** The id of the goroutine that initializes a program and waits for its tests. */
const MAIN = 1
/** The most time by which a timer fires late, ms. */
const LATENESS = 2

/** A goroutine at a point. */
export interface Passer {
  readonly goroutine: number
  /** Whether it belongs to the test program, and not to a process that the test has started. */
  readonly isOfTests: boolean
  /** Whether the package `testing` has started it. This is known only after it has entered the tested code. */
  readonly isTest: boolean | undefined
}

/** Recognises the goroutine of the test function, and observes when it wakes up to look at the tested code. */
export class TestFunction {
  /** The number of times that its timers have woken it. */
  wakeUps = 0
  /** The oldest goroutine of a tester that a timer has woken. A test function is older than the goroutines that it starts. */
  private oldest = Infinity
  /** The latest point of any goroutine. */
  private latest = { at: 0, isOwn: false }
  /** The time at which it last woke up while no other goroutine was running, and the end of its latest delay, ms. */
  private wokenAt: number | undefined
  private delayedUntil = -1

  /** Records a point. Returns whether the test function has passed it. */
  passed({ goroutine, isOfTests, isTest }: Passer, now: number): boolean {
    const hasWoken = now > this.latest.at
    if (hasWoken && isOfTests && isTest !== false && goroutine !== MAIN)
      this.oldest = Math.min(this.oldest, goroutine)
    const isOwn = isOfTests && (isTest ?? goroutine === this.oldest)
    if (isOwn && hasWoken && now > this.delayedUntil + LATENESS) {
      this.wokenAt = now
      this.wakeUps++
    }
    this.latest = { at: now, isOwn }
    return isOwn
  }

  delayed(until: number): void {
    this.delayedUntil = until
  }

  /** Returns when the current look of the test function has begun, ms: its timer has woken it, and it is the running goroutine. */
  lookAt(now: number): number | undefined {
    return this.latest.isOwn && this.latest.at === now ? this.wokenAt : undefined
  }
}
