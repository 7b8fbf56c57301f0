/** Finds out by further runs whether a failure only shows that the test assumes a fast machine. */
import type { Parameters } from 'seedbed'
import type { TestedSeed } from './worker-tasks.js'

/** The most runs of each series of the experiment. */
export const MAX_TRIES = 60
/** The runs with pauses or stalls that must have the failure. A rare bug may strike in one of them by chance. */
const REPEATS = 3
/** The longest pause of a run, in longest delays. Several delays add up, but with long pauses an earlier assertion may always fail first. */
const PAUSES = [1 / 3, 1, 4]
/** The length of a stall, in longest delays. Periodic work must have the time to exceed a limit. */
const STALL = 16
/** A stall follows one of the last times that the test function has woken up before the failure. */
const LAST_WAKE_UPS = 12
const NONE = { longest: 0 }
const SHORT = { longest: 1 }

/** The evidence that a failure depends on the speed of the machine. */
export interface NeedsSpeed {
  /** The rule that applies. */
  readonly by: 'release' | 'pauses' | 'stalls'
  /** The runs with pauses or stalls, and those of them with the same failure. */
  readonly paused: number
  readonly failed: number
  /** The runs with delays of 1 ms, none of which has it. After stalls, they have no delays. */
  readonly fast: number
}

/** Returns a text that is equal for two failures of one assertion: its places, and its message without values. */
const assertionOf = ({ message }: TestedSeed): string =>
  message.replace(/\S+/g, (word) => (/\d/.test(word) && !/\.go:\d/.test(word) ? '' : word))

/** Returns whether the test itself has reported the failure. A crash or a test that never ends is a bug on a machine of any speed. */
const isReported = ({ end, code, log, message }: TestedSeed): boolean =>
  end === 'failed' &&
  code === 1 &&
  !/^(panic|fatal error): /.test(message) &&
  log.some((line) => line.includes('--- FAIL: '))

/** A series of runs. It yields after each try, and returns its evidence. */
type Series = AsyncGenerator<void, NeedsSpeed | undefined>

/**
 * A delay has two effects: time is lost, and other goroutines overtake the delayed one. The experiment separates them, by three rules. A race that needs
 * a long delay satisfies none of them, so it stays a failure.
 */
export class SpeedExperiment {
  /** The assertions that have failed, by run. All failures of a test share these runs. */
  private readonly known = new Map<string, Promise<string | undefined>>()

  /** @param longest - the longest delay of the search, ms */
  constructor(
    private readonly run: (seed: number, changes: Parameters) => Promise<TestedSeed>,
    private readonly longest: number,
    private readonly tries: number,
  ) {}

  /** Returns the evidence if the failure shows only a limit on time or on work. */
  async explain(one: TestedSeed): Promise<NeedsSpeed | undefined> {
    if (!isReported(one) || one.delays === 0) return undefined
    const isOfOrder = await this.recurs(one, one.seed, SHORT)
    const early = isOfOrder ? undefined : await this.byRelease(one)
    if (early !== undefined) return early
    // The series take turns, because one that finds nothing uses all its tries.
    const open = new Set(isOfOrder ? [this.byStalls(one)] : [this.byPauses(one), this.byStalls(one)])
    while (open.size > 0)
      for (const series of open) {
        const { done, value } = await series.next()
        if (value !== undefined) return value
        if (done) open.delete(series)
      }
    return undefined
  }

  /** The test has looked too early: the same run passes if the delayed goroutines continue just before. Damage that a race has done would remain. */
  private async byRelease(one: TestedSeed): Promise<NeedsSpeed | undefined> {
    if (one.earlyLook === undefined) return undefined
    const { end } = await this.run(one.seed, { release: one.earlyLook })
    return end === 'passed' ? this.unless(one, SHORT, { by: 'release', paused: 0, failed: 0 }) : undefined
  }

  /** A limit on time: pauses of the whole machine only lose time, and cause the failure. Delays of 1 ms only change the order, and do not. */
  private async *byPauses(one: TestedSeed): Series {
    for (let [paused, failed] = [1, 0]; paused <= this.tries; paused++) {
      const pause = Math.ceil(this.longest * PAUSES[paused % PAUSES.length])
      if ((await this.recurs(one, paused, { ...NONE, pause })) && ++failed === REPEATS)
        return this.unless(one, SHORT, { by: 'pauses', paused, failed })
      yield
    }
    return undefined
  }

  /**
   * A limit on work, such as calls or bytes: the check fails if the undisturbed code goes on while the test function stalls, but not if both stall. Any
   * other order of goroutines may do more work, so only a failure without delays counts against this rule.
   */
  private async *byStalls(one: TestedSeed): Series {
    const { wakeUps = 0 } = one
    const places = Math.min(wakeUps, LAST_WAKE_UPS)
    let failed = 0
    let lead = 0
    let misses = 0
    for (let paused = 1; paused <= this.tries && lead > -2 && misses < 2 * places; paused++) {
      // The stall moves back from the failure, and stays where it causes it.
      const stall = { ...NONE, stall: STALL * this.longest, 'stall-after': wakeUps - (misses % places) }
      if (await this.recurs(one, paused, stall)) {
        failed++
        // A stall of the whole machine may cause some work too, such as an election.
        lead += (await this.recurs(one, paused, { ...stall, pause: 1 })) ? -1 : 1
        if (lead === REPEATS) return this.unless(one, NONE, { by: 'stalls', paused, failed })
      } else misses++
      yield
    }
    return undefined
  }

  /** Returns the evidence, unless a run on a fast machine has the failure too. */
  private async unless(
    one: TestedSeed,
    fast: Parameters,
    evidence: Omit<NeedsSpeed, 'fast'>,
  ): Promise<NeedsSpeed | undefined> {
    if (await this.recurs(one, one.seed, fast)) return undefined
    for (let seed = 1; seed <= this.tries; seed++) if (await this.recurs(one, seed, fast)) return undefined
    return { ...evidence, fast: this.tries }
  }

  private async recurs(one: TestedSeed, seed: number, changes: Parameters): Promise<boolean> {
    const key = JSON.stringify([seed, changes])
    const found =
      this.known.get(key) ??
      this.run(seed, changes).then((other) => (other.end === 'failed' ? assertionOf(other) : undefined))
    this.known.set(key, found)
    return (await found) === assertionOf(one)
  }
}
