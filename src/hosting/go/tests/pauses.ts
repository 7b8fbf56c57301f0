import type { RandomStream } from '../../../engine/kernel/index.js'

/** The chance that a line begins pauses in a run: one that the test function passes, and any other. */
const [OF_TEST, OF_OTHERS] = [0.4, 0.1]
/** The highest chance that such a line begins a pause. It applies if the line was last passed at least the length of a pause ago. */
const CHANCE = 0.4

/**
 * Stops the whole machine at times, with the tester and its network. The running goroutine continues until it waits, and all others start after the
 * pause. So time is lost, but no goroutine is interrupted between two of its steps.
 */
export class Pauses {
  /** The times at which the lines were last passed, ms; null for those that begin no pauses. The test function has its own entries. */
  private readonly lines = new Map<number, number | null>()
  private running = { goroutine: -1, at: -1 }
  private until = -1

  /** @param longest - ms */
  constructor(
    private readonly random: RandomStream,
    private readonly longest: number,
  ) {}

  /** Returns how long a goroutine waits at a point, ms. @param mayWait - false after an unlock, where it has already begun its work */
  waitOf(goroutine: number, now: number, mayWait: boolean): number {
    const isRunning = this.running.goroutine === goroutine && this.running.at === now
    if (now < this.until && mayWait && !isRunning) return Math.ceil(this.until - now)
    this.running = { goroutine, at: now }
    return 0
  }

  /** Begins a pause of the full length. Returns that length, ms. */
  begin(now: number): number {
    this.until = now + this.longest
    return this.longest
  }

  /** May begin a pause at a line of the tested code. Rare lines begin as many as busy ones. */
  passed(line: number, now: number, isOfTest: boolean): void {
    const { lines, random, longest } = this
    const key = 2 * line + Number(isOfTest)
    if (!lines.has(key)) lines.set(key, random.chance(isOfTest ? OF_TEST : OF_OTHERS) ? 0 : null)
    const last = lines.get(key) ?? null
    if (last === null) return
    lines.set(key, now)
    // Only time after the latest pause counts, so the machine runs between two of them.
    const share = Math.min(1, (now - Math.max(last, this.until)) / longest)
    if (share > 0 && random.chance(CHANCE * share))
      this.until = now + random.int(Math.ceil(longest / 2), longest)
  }
}
